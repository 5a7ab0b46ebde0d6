package catalog_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/machine/kv"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// Clients give up while the nodes still work on their requests, so old requests and replies arrive during new ones. The test
// listens at the nodes. That narrows each operation's interval, and includes the responses that no client waits for.
// A set hides a second execution, and all sets have the same result. So clients also swap values and append records.
func TestSampledAnAbandonedRequestAffectsNoOther(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		runs, abandoned, answered, late := 0, 0, 0, 0
		seeds := tier.Sample(4, 12)
		if a.Protocol.Store == spec.StoreRegisters {
			seeds *= 5 // They cannot append, and few swaps succeed.
		}
		forRandomRuns(t, a.Protocol, uint64(seeds), func(t *testing.T, _ sim.Config, s scenario.Script) {
			s = withImpatientClients(t, a.Protocol, s)
			c, err := catalog.Config(s.Setup)
			if err != nil {
				t.Fatal(err)
			}
			l := &ledger{t: t, protocol: a.Protocol, machine: c.Machine.Info, requests: map[requestID]*requestRecord{}}
			c.Algorithm.New = func(config consensus.Config) consensus.Engine {
				return &tappedNode{Engine: a.New(config), id: config.ID, ledger: l}
			}
			w, err := sim.New(c)
			if err != nil {
				t.Fatal(err)
			}
			if err := w.Schedule(s.Actions); err != nil {
				t.Fatal(err)
			}
			// These designs are linearizable only until their first leader is replaced.
			l.endsAtFailover = a.Protocol.Leadership != spec.LeaderNone &&
				(!a.Protocol.IsSafe() || a.Protocol.HasFixedTiers() || s.Setup.OptionValue(a.Protocol, "local-reads") != 0)
			w.RunUntil(s.Duration, 0)
			_, events := w.Drain()
			for i := range events {
				switch e := &events[i]; {
				case e.Kind == trace.Violation && !a.Protocol.Invariants[e.Invariant()].NotGuaranteed:
					t.Error(tracetest.Print(e, a.Protocol, nil))
				case e.Kind == trace.GiveUp:
					abandoned++
					if q := l.requests[requestID{e.Node, e.Seq()}]; q != nil && q.results != nil {
						late++
					}
				case e.Kind == trace.Response && !l.hasEnded():
					answered++
					if q := l.requests[requestID{e.Node, e.Seq()}]; q == nil || !slices.Contains(q.results, w.Text(e.TextID())) {
						t.Errorf("no node sent this response: %s", tracetest.Print(e, a.Protocol, nil))
					}
				}
			}
			ops := l.history()
			if s.Setup.Machine == "topic" {
				l.checkRecords(w)
			} else if a.Protocol.AllowsDuplicates() {
				l.checkOffsets(w)
			} else if v := oracle.Check(ops, oracle.ModelOf(c.Machine)); v.Outcome == oracle.Broken || v.Outcome == oracle.Undecided {
				ops = slices.DeleteFunc(ops, func(o oracle.Op) bool { return c.Machine.Info.Part(o.Command) != v.Key })
				t.Errorf("found no order that explains the responses for key %q (%v): %v", v.Key, v.Outcome, ops)
			}
			if runs++; t.Failed() {
				t.Logf("the script with impatient clients:\n%s", s.String())
			}
		})
		t.Logf("%s: %d requests answered and %d abandoned, %d of those with a late response", a.Protocol.Name, answered, abandoned, late)
		if runs >= seeds && min(answered, late) < 2*runs {
			t.Errorf("%s: too few responses to prove anything", a.Protocol.Name)
		}
	}
}

// withImpatientClients replaces the load and the network of a run. Every write has its own value.
func withImpatientClients(t *testing.T, p *spec.Protocol, s scenario.Script) scenario.Script {
	r := consensus.Rand(s.Setup.Seed)
	var b strings.Builder
	machine := "kv"
	if r.Below(3) == 0 && p.Store != spec.StoreRegisters {
		machine = "topic"
	}
	if p.AllowsDuplicates() {
		machine = "chunk"
	}
	// With instant disks, no crash can undo a step that the ledger has seen.
	fmt.Fprintf(&b, "engine %s\nmachine %s\nnodes %d\nclients 3\nlatency 6ms jitter 5ms disk 0s\nloss 3%%\ncopies 15%%\nreorder 25%%\n",
		p.Name, machine, s.Setup.Nodes)
	// A client stays with one node, which therefore sees both the abandoned request and the next.
	servers := p.NodesWith(spec.Serves, s.Setup.Nodes, nil).Members()
	const durationMs = 1600
	stretch := 1
	if p.Leadership == spec.LeaderNone && r.Below(2) == 0 {
		stretch = 6 // so that a proposer can back off and try again before its client moves on
	}
	node := func() int64 { return 1 + r.Below(int64(s.Setup.Nodes)) }
	lastValues := map[[2]int64]int{} // by client and key
	for at := 300; at < durationMs; at += 10 {
		if at%100 == 0 {
			patience := 10 + r.Below(70) // for all attempts together
			if at >= durationMs-400 {
				patience *= 4 // so that even the slowest algorithm completes some requests
			}
			if !p.LacksSessions || r.Below(3) == 0 {
				patience = 1 + patience/scenario.AttemptsMax
			}
			fmt.Fprintf(&b, "at %dms patience %dms\nat %[1]dms pause n%[3]d %dms\n", at*stretch, patience*int64(stretch), node(), 1+r.Below(60))
		}
		client, key := 1+r.Below(3), "xxy"[r.Below(3)]
		command := fmt.Sprintf("get %c", key)
		switch writer, choice := [2]int64{client, int64(key)}, r.Below(3); {
		case machine == "topic":
			command = fmt.Sprint("produce ", at)
		case machine == "chunk":
			command = fmt.Sprint("append ", at)
		case choice == 0:
			command, lastValues[writer] = fmt.Sprintf("set %c %d", key, at), at
		case choice == 1:
			command = fmt.Sprintf("cas %c %d %d", key, lastValues[writer], at)
		}
		fmt.Fprintf(&b, "at %dms request c%d via n%d: %s\n", at*stretch, client, servers[min(int(client), len(servers))-1], command)
	}
	impatient, err := scenario.ParseFor(b.String(), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	impatient.Duration, impatient.Setup.Seed = consensus.Duration(stretch)*durationMs*consensus.Millisecond, s.Setup.Seed
	strongReads := []string{"sync-before-read", "ask-first", "read-repair"}
	impatient.Setup.Options = slices.DeleteFunc(slices.Clone(s.Setup.Options), func(o scenario.Option) bool {
		return slices.Contains(strongReads, o.Name) || o.Name == "learners" // a node that does not learn has no results
	})
	for _, name := range strongReads {
		if p.OptionIndex(name) >= 0 {
			impatient.Setup.Options = append(impatient.Setup.Options, scenario.Option{Name: name, Value: 1})
		}
	}
	keepsFaults := r.Below(3) == 0
	for _, a := range s.Actions {
		if keepsFaults && (a.Kind == scenario.Crash || a.Kind == scenario.Restart || a.Kind == scenario.Partition || a.Kind == scenario.Heal) {
			impatient.Actions = append(impatient.Actions, a)
		}
	}
	slices.SortStableFunc(impatient.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return impatient
}

// ledger records what all nodes do with requests.
type ledger struct {
	t              *testing.T
	protocol       *spec.Protocol
	machine        *consensus.MachineInfo
	endsAtFailover bool

	steps, elections int
	position         int // in the history
	requests         map[requestID]*requestRecord
	answered         []oracle.Op // one for each distinct result of a request
}

type requestID struct {
	client consensus.NodeID
	seq    uint32
}

type requestRecord struct {
	oracle.Op
	results   []string
	isApplied bool
	index     uint32 // at which it was applied; 0 without a log
}

// tappedNode reports to a ledger. The network duplicates no requests, so the node sometimes takes its last one again in
// place of a message.
type tappedNode struct {
	consensus.Engine
	id          consensus.NodeID
	ledger      *ledger
	lastRequest consensus.Request
}

func (n *tappedNode) Step(in *consensus.Input, out *consensus.Effects) {
	if in.Kind == consensus.InputRequest {
		n.lastRequest = in.Request
		n.lastRequest.Command = slices.Clone(in.Request.Command)
	} else if in.Kind == consensus.InputMessage && n.lastRequest.Valid() && n.ledger.steps%20 == 0 {
		in = &consensus.Input{Kind: consensus.InputRequest, Now: in.Now, Request: n.lastRequest}
	}
	n.Engine.Step(in, out)
	n.ledger.record(n.id, in, out)
}

func (l *ledger) nextPosition() int {
	l.position++
	return l.position
}

func (l *ledger) hasEnded() bool { return l.endsAtFailover && l.elections > 1 }

func (l *ledger) record(node consensus.NodeID, in *consensus.Input, out *consensus.Effects) {
	l.steps++
	if id := (requestID{in.Request.Client, in.Request.Seq}); in.Kind == consensus.InputRequest && l.requests[id] == nil {
		l.requests[id] = &requestRecord{Op: oracle.Op{Client: id.client, Seq: id.seq, Command: string(in.Request.Command), CallPosition: l.nextPosition()}}
	}
	for _, note := range out.Notes {
		if note.Kind == consensus.NoteRole && l.protocol.Roles[note.Sub].IsLeader {
			l.elections++
		}
		if note.Kind != consensus.NoteApply || !note.Peer.IsClient() || note.Sub != 0 || l.hasEnded() {
			continue
		}
		switch q := l.requests[requestID{note.Peer, note.B}]; {
		case q == nil || note.C != uint32(consensus.Hash([]byte(q.Command))):
			l.t.Errorf("at %v, another command is applied as request %d of %v", in.Now, note.B, note.Peer)
		case q.isApplied && !l.machine.IsRead(q.Command) && (note.A == 0 || note.A != q.index):
			l.t.Errorf("at %v, %q is applied again", in.Now, q.Command)
		default:
			// A logged write has no effect until it is applied. Starting it only now makes the check stricter, and spares the
			// oracle all the orders of a large batch.
			if !q.isApplied && note.A != 0 && !l.machine.IsRead(q.Command) {
				q.CallPosition = l.nextPosition()
			}
			q.isApplied, q.index = true, note.A
		}
	}
	for _, reply := range out.Replies {
		switch q, result := l.requests[requestID{reply.Client, reply.Seq}], string(reply.Result); {
		case q == nil:
			l.t.Errorf("at %v, a reply has no request: %+v", in.Now, reply)
		case reply.Status != consensus.StatusDone || slices.Contains(q.results, result) || l.hasEnded():
		case result == "" && l.requests[requestID{reply.Client, reply.Seq + 1}] != nil: // see Sessions.Apply
		case l.protocol.AllowsDuplicates(): // Each attempt has its own result.
			q.results = append(q.results, result)
		case !l.machine.IsRead(q.Command) && !q.isApplied:
			l.t.Errorf("at %v, %q is acknowledged, but no node has applied it", in.Now, q.Command)
		case !l.machine.IsRead(q.Command) && q.results != nil:
			l.t.Errorf("at %v, %q has the result %q, after %q", in.Now, q.Command, result, q.results)
		case l.protocol.CommitsLocally && reply.Leader != node: // A replica may always serve stale data.
			q.results = append(q.results, result)
		default:
			op := q.Op
			op.HasResponse, op.Result, op.ReturnPosition = true, result, l.nextPosition()
			q.results, l.answered = append(q.results, result), append(l.answered, op)
		}
	}
}

// checkRecords checks that no node has a record twice, or another record at an offset that a client was given.
func (l *ledger) checkRecords(w *sim.World) {
	for _, id := range consensus.FirstNodes(w.Setup().Nodes).Members() {
		state, _ := w.Inspect(id)
		seen := map[string]bool{}
		for _, record := range state.Machine {
			if seen[record.Value] {
				l.t.Errorf("%v has the record %s twice", id, record.Value)
			}
			seen[record.Value] = true
			for _, o := range l.answered {
				if (o.Result == record.Name) != (o.Command == "produce "+record.Value) && !l.hasEnded() {
					l.t.Errorf("%q has the result %s, but %v has %s at offset %s", o.Command, o.Result, id, record.Value, record.Name)
				}
			}
		}
	}
}

// checkOffsets checks that every result, even a late one, names an offset at which the current replicas have that record.
func (l *ledger) checkOffsets(w *sim.World) {
	master, isUp := w.Inspect(1)
	for _, id := range l.protocol.NodesWith(spec.Stores, w.Setup().Nodes, nil).Members() {
		replica, _ := w.Inspect(id)
		if !isUp || replica.Term < master.Term {
			continue
		}
		records := map[string]string{}
		for offset, e := range replica.Entries {
			records[fmt.Sprint("offset ", offset)] = string(e.Command)
		}
		for _, q := range l.requests {
			for _, result := range q.results {
				if records[result] != q.Command {
					l.t.Errorf("%q has the result %s, but %v has %q there", q.Command, result, id, records[result])
				}
			}
		}
	}
}

// history returns the answered requests, and the unanswered writes whose value one of the returned requests has seen or may
// have swapped. The other requests cannot explain any response, and each would double the search.
func (l *ledger) history() []oracle.Op {
	ops := slices.Clone(l.answered)
	lastWord := func(s string) string { return s[strings.LastIndex(s, " ")+1:] }
	unanswered := map[string]oracle.Op{} // by value
	for _, q := range l.requests {
		if q.results == nil && !l.machine.IsRead(q.Command) {
			unanswered[lastWord(q.Command)] = q.Op
		}
	}
	for i := 0; i < len(ops); i++ {
		value := lastWord(ops[i].Result)
		if words := strings.Fields(ops[i].Command); words[0] == "cas" && (value == kv.OK || !ops[i].HasResponse) {
			value = words[2]
		}
		if write, ok := unanswered[value]; ok {
			ops = append(ops, write)
			delete(unanswered, value)
		}
	}
	slices.SortStableFunc(ops, func(a, b oracle.Op) int { return a.CallPosition - b.CallPosition })
	return ops
}
