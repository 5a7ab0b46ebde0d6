package catalog_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// checkChange compares what a machine says about a response with what the command did to its state.
func checkChange(t *testing.T, m consensus.MachineType, command, response string, hasChanged bool) {
	t.Helper()
	name, _, _ := strings.Cut(command, " ")
	name, change := m.Info.Name+" "+name, m.ChangeOf(command)
	isConfirmed := change.IsConfirmedBy != nil && change.IsConfirmedBy(response)
	mayRepeat := (change.Replaces || name == "lock watch" || name == "lookaside invalidate") && response == "ok" ||
		name == "lock lock" && strings.HasPrefix(response, "token")
	onlyRemembers := name == "cache GET" || m.Info.Name == "lookaside" && response != "ok" && response != "stored" && !strings.Contains(response, "token")
	if isConfirmed != (hasChanged && !onlyRemembers || mayRepeat) {
		t.Fatalf("%q is answered %q: confirmed is %v, changed is %v", command, response, isConfirmed, hasChanged)
	}
}

// A primary is cut off at "|", executes the remaining commands 100 ms apart, and discards them after 2.5 s.
func TestOnlyChangesThatStillMatterAreLost(t *testing.T) {
	for _, c := range []struct {
		machine, commands string
		lost              int
	}{
		{"kv", "set a 1, |, cas a 2 3, delete b, set a", 0},
		{"kv", "|, set a 1, cas a 1 2, set a", 2},
		{"kv", "set a 1, |, set a 2, delete a", 1},
		{"cache", "SET k x, |, GET k, SET k y NX, DEL j, INCR k", 0},
		{"cache", "|, set k 1, set k 2, SET k 3 NX, SET k 4 PX 0", 1},
		{"cache", "|, SET k 1 PX 1500, INCR k", 0},
		{"cache", "|, SET k 1 PX 50, INCR k", 1},
		{"cache", "|, SET k 1 PX 500, SET k 2, INCR k", 2},
		{"cache", "|, SET k 1 EX 60", 1},
		{"cache", "SET k 1, |, SET k 2 PX 50", 1},
		{"cache", "SET k 1 PX 500, |, SET k 2 PX 50", 0},
		{"cache", "SET k 1 EX 60, |, SET k 2 PX 50", 1},
		{"bank", "|, transfer alice bob 101, txn alice?, open bob, txn alice-1 bob+1 bob?", 1},
		{"files", "|, create /a, append /a, delete /a, mkdir /b/c", 1},
		{"files", "|, mkdir /a, create /a/b, delete /a", 2},
		{"lock", "|, session s for 500, lock p s, create a 1 ephemeral s, create b 1", 1},
		{"lock", "|, session s for 500, lock p s, session s for 9000, unlock p t", 2},
		{"queue", "produce t m, |, fetch t g, fetch t g, ack t h", 0},
		{"queue", "produce t m, |, fetch t g, ack t g", 1},
		{"lookaside", "|, get A, fetch A, fill A ttl 100, update red, update green", 1},
		{"topic", "|, produce, produce a, produce a", 2},
		{"chunk", "|, append, append a", 1},
	} {
		script := "engine redis; machine " + c.machine
		for i, command := range strings.Split(c.commands, ", ") {
			action := "request c1 via n4: " + command
			if command == "|" {
				action = "partition n4"
			}
			script += fmt.Sprintf("; at %dms %s", 200+100*i, action)
		}
		if got := reportsOf(t, script+"; at 2500ms heal all"); strings.Count(got, "lost") != c.lost {
			t.Errorf("%s: %s: got %q, want %d lost", c.machine, c.commands, got, c.lost)
		}
	}
	const expires = "engine redis; machine cache; at 190ms partition n4; at 200ms request c1 via n4: SET k 1 EX 3"
	if got := reportsOf(t, expires); got != "missing, confirmed" {
		t.Errorf("a missing key expires: got %q", got)
	}
}

func TestRedisServesGETAsARead(t *testing.T) {
	for _, lines := range []string{
		"at 300ms partition n4; at 400ms request c1 via n4: GET k",
		"at 300ms partition n5; at 310ms request c2 via n4: SET k 1; at 400ms request c1 via n5: get k",
	} {
		s, err := scenario.ParseFor(strings.ReplaceAll("engine redis; clients 2; machine cache; "+lines+"; at 2500ms heal all", "; ", "\n"), catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		w, err := catalog.Start(s)
		if err != nil {
			t.Fatal(err)
		}
		history, response := linearizability.NewMonitor(w), ""
		for i, e := range (cluster{w, t}).run(4 * consensus.Second) {
			history.Observe(&e, uint32(i))
			if e.Kind == trace.Response {
				response = w.Text(e.TextID())
			} else if e.Kind == trace.Account || e.Kind == trace.Entry && e.Peer == consensus.Client(1) {
				t.Errorf("%s: %s", lines, tracetest.Print(&e, w.Protocol(), nil))
			}
		}
		history.CheckPending()
		if response != "(nil)" || len(history.Violations()) > 0 {
			t.Errorf("%s: the response is %q, with the violations %v", lines, response, history.Violations())
		}
	}
}

func TestFinalReadsAgreeWithTheAccount(t *testing.T) {
	seeds := tier.Scaled(t, uint64(12), 1000)
	for _, machine := range []string{"kv", "cache", "topic"} {
		var before, after [trace.FateLost + 1]int
		for _, p := range catalog.Known().Protocols {
			if m, _ := catalog.Machine(machine); !hasStableLeader(p) || scenario.CheckMachine(p, m.Info) != nil {
				continue
			}
			for seed := range seeds {
				r := startReader(t, p, machine, seed)
				r.advance(5 * consensus.Second)
				r.compare(&before)
				r.actOn(r.state.NodesWhere(func(n *trace.Node) bool { return n.Up }), "crash")
				r.actOn(r.nodes().Minus(r.state.Removed), "restart")
				r.advance(3 * consensus.Second)
				r.compare(&after)
			}
		}
		t.Logf("%s, %v: %v before the restart, %v after it", machine, trace.FateNames, before, after)
		if min(before[trace.FateConfirmed], before[trace.FateMissing], before[trace.FateLost], after[trace.FateConfirmed], after[trace.FateLost]) == 0 {
			t.Errorf("%s: these runs prove little", machine)
		}
	}
}

// reader is a run with a fourth client, which reads everything from the leader.
type reader struct {
	cluster
	state       *trace.State
	account     trace.Writes
	writes      map[requestID]*naiveWrite
	clock       int
	response    trace.Event // the last one
	isUnsettled bool        // a role or a fate has changed
	isBroken    bool        // wiped disks have broken a guarantee, so a state machine may differ from its log
}

// startReader starts a lossyRun whose nodes stay down. In every third run, the only fault is a leader that is cut off and then crashes.
func startReader(t *testing.T, p *spec.Protocol, machine string, seed uint64) *reader {
	s, losesLeader := lossyRun(t, p, seed, true), seed%3 == 0
	s.Setup.Machine, s.Setup.Clients = machine, 4
	s.Actions = slices.DeleteFunc(s.Actions, func(a scenario.Action) bool {
		return a.Kind == scenario.Restart && a.At == s.Duration/2 || losesLeader && a.Kind != scenario.Request
	})
	for i := range s.Actions {
		switch a := &s.Actions[i]; {
		case a.Kind != scenario.Request:
		case machine == "topic":
			a.Text = fmt.Sprintf("produce r%d %d", i, i)
		case machine == "cache" && strings.HasPrefix(a.Text, "set"):
			a.Text += []string{"", "", " NX", " PX 300"}[i%4]
		}
	}
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	r := &reader{cluster: cluster{w, t}, state: trace.NewState(s.Setup.Nodes, s.Setup.Clients), writes: map[requestID]*naiveWrite{}}
	r.advance(1500 * consensus.Millisecond)
	if leader := r.leaderAmong(r.nodes()); losesLeader && leader != consensus.None {
		r.act("partition n%d", leader)
		r.advance(400 * consensus.Millisecond)
		if r.Up(leader) {
			r.act("crash n%d", leader)
		}
		r.act("heal all")
	}
	return r
}

func (r *reader) advance(d consensus.Duration) {
	r.RunUntil(r.Now()+d, 0)
	_, events := r.Drain()
	for i := range events {
		e := &events[i]
		r.clock++
		r.state.Apply(e)
		r.account.Observe(e, r.Machine(), r.Text)
		switch id := (requestID{e.Node, e.Seq()}); e.Kind {
		case trace.Invoke:
			if words := strings.Fields(r.Text(e.TextID())); len(words) > 2 {
				r.writes[id] = &naiveWrite{key: words[1], value: words[2], began: r.clock}
			}
		case trace.Response:
			r.response = *e
			if r.Text(e.TextID()) == "(nil)" {
				delete(r.writes, id)
			} else if w := r.writes[id]; w != nil {
				w.confirmed = r.clock
			}
		case trace.Role, trace.Account:
			r.isUnsettled = true
		case trace.Violation:
			r.isBroken = r.isBroken || !r.Protocol().Invariants[e.Invariant()].NotGuaranteed
		}
	}
}

// readAll returns the value of each key, or nil unless a sole leader that has applied its log answers every read.
func (r *reader) readAll() map[string]string {
	leaders := r.state.NodesWhere(func(n *trace.Node) bool { return n.Up && r.Protocol().Roles[n.Role].IsLeader }).Members()
	if len(leaders) != 1 || r.state.Node(leaders[0]).Applied < r.state.Node(leaders[0]).LastIndex() {
		return nil
	}
	format, count := "get k%d", 6
	if r.Machine().Name == "topic" {
		format, count = "fetch %d", len(r.writes)
	}
	values := map[string]string{}
	r.isUnsettled = false
	for i := range count {
		r.response = trace.Event{}
		r.act("request c4 via n%d: "+format, leaders[0], i)
		for end := r.Now() + consensus.Second; r.response.Kind == trace.None && r.Now() < end; {
			r.advance(10 * consensus.Millisecond)
		}
		if r.response.Peer != leaders[0] || r.response.Node != consensus.Client(4) || r.isUnsettled || r.isBroken {
			return nil
		}
		if words := strings.Fields(r.Text(r.response.TextID())); strings.HasSuffix(words[0], ":") {
			values[words[1]] = words[2]
		} else {
			values[fmt.Sprint("k", i)] = words[0]
		}
	}
	return values
}

// compare checks that no absent write can be read, and that each confirmed one can unless it was replaced or has expired.
func (r *reader) compare(counts *[trace.FateLost + 1]int) {
	values := r.readAll()
	for _, reported := range r.account.All {
		w, isAbsent := r.writes[requestID{reported.Client, reported.Seq}], reported.Fate > trace.FateConfirmed
		if w == nil && isAbsent {
			r.fatalf("%q changed nothing, but is %v", r.Text(reported.TextID), reported.Fate)
		}
		if values == nil || w == nil || w.confirmed == 0 {
			continue
		}
		isExplained := slices.ContainsFunc(r.account.All, func(other trace.ClientWrite) bool {
			v, command := r.writes[requestID{other.Client, other.Seq}], r.Text(other.TextID)
			if v == nil || !v.mayFollow(w) || v != w && strings.HasSuffix(command, "NX") {
				return false
			}
			return values[v.key] == v.value || strings.Contains(command, "PX") || v.confirmed > 0 && v.began > w.confirmed
		})
		if isAbsent && values[w.key] == w.value || !isAbsent && !isExplained {
			r.fatalf("%q is %v, but the client reads %q", r.Text(reported.TextID), reported.Fate, values[w.key])
		}
		counts[reported.Fate]++
	}
}
