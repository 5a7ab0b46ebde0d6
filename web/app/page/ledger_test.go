package page_test

import (
	"math"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/wording"
)

// never is the number of an event that has not happened.
const never = math.MaxInt

// A ledger is what the oracle knows about a run. It reads raw events, and takes only names from the code that it judges.
type ledger struct {
	run     *view.Run
	now     consensus.Time
	event   int
	isPaxos bool              // a majority in one ballot decides, and not a leader
	storing consensus.NodeSet // the nodes whose copies count

	entries []*entry
	logs    [consensus.NodesMax + 1]map[consensus.Index]*entry // registers are indexed by the hash of their key
	flushed [consensus.NodesMax + 1]consensus.Index
	changes int // counts decisions and crashes, which may make an unchanged line false

	down       consensus.NodeSet
	hasBallot  bool
	askedAt    [consensus.NodesMax + 1]consensus.Time              // its last request to another node, or change of role
	sentAt     map[uint32]int                                      // by message
	heardUpTo  [consensus.NodesMax + 1][consensus.NodesMax + 1]int // by receiver and sender: the latest Send that has arrived
	promisedAt map[string]map[consensus.NodeID]int                 // by ballot
}

// An entry is a command at an index. In Paxos, it is the same in every ballot.
type entry struct {
	index              consensus.Index
	cell               trace.Cell
	names              []string
	stays              []stay
	acceptors          map[consensus.Term]consensus.NodeSet
	decidedAt, knownAt int
}

// A stay is the events during which a node has an entry.
type stay struct {
	node        consensus.NodeID
	from, until int
}

func (e *entry) isDecided() bool { return e.decidedAt != never }

// hasBallotWith reports whether exactly count nodes have accepted the entry in one ballot.
func (e *entry) hasBallotWith(count int) bool {
	for _, acceptors := range e.acceptors {
		if acceptors.Len() == count {
			return true
		}
	}
	return false
}

// holders returns the nodes that have the entry after any of the events from first to last.
func (e *entry) holders(first, last int) (nodes consensus.NodeSet) {
	for _, s := range e.stays {
		if s.from <= last && s.until > first {
			nodes.Add(s.node)
		}
	}
	return nodes
}

func newLedger(run *view.Run) *ledger {
	l := &ledger{
		run: run, isPaxos: slices.Contains([]string{"synod", "multipaxos", "caspaxos"}, run.Protocol.Name),
		storing: run.Quorums(run.Head()).Acceptors,
		sentAt:  map[uint32]int{}, promisedAt: map[string]map[consensus.NodeID]int{},
	}
	if run.Protocol.Name == "redis" { // Sentinels vote, and servers store.
		l.storing = run.Head().InitialNodes
	}
	for i := range l.logs {
		l.logs[i] = map[consensus.Index]*entry{}
	}
	return l
}

func (l *ledger) record(i int, e *trace.Event) {
	l.event, l.now = i, e.T
	if !e.Node.IsNode() {
		return
	}

	switch e.Kind {
	case trace.Entry:
		l.store(e, !e.WasLearned())
	case trace.Register:
		if e.IsAcceptance() {
			l.store(e, true)
		}
	case trace.Truncate:
		l.remove(e.Node, e.Index(), math.MaxUint32)
	case trace.Flush:
		l.flushed[e.Node] = consensus.Index(e.A)
	case trace.Commit, trace.Chosen:
		l.learn(e)
	case trace.Crash:
		l.down.Add(e.Node)
		l.changes++
		if l.run.Protocol.VolatileLog && trace.Exit(e.A) == trace.ExitCrashed {
			l.remove(e.Node, l.flushed[e.Node]+1, math.MaxUint32)
		}
	case trace.Boot:
		l.down.Remove(e.Node)
	case trace.Role:
		l.askedAt[e.Node] = e.T
	case trace.Term:
		l.promise(e.Node, l.run.TermText(e.Term))
	case trace.Send:
		l.sentAt[e.ID] = i
		if e.Peer.IsNode() && e.Flags&consensus.FlagReply == 0 {
			l.askedAt[e.Node] = e.T
			l.hasBallot = l.hasBallot || e.Term != 0
		}
	case trace.Deliver:
		if e.Peer.IsNode() {
			l.heardUpTo[e.Node][e.Peer] = max(l.heardUpTo[e.Node][e.Peer], l.sentAt[e.ID])
		}
	}
}

func (l *ledger) store(e *trace.Event, isAcceptance bool) {
	index, cell := consensus.Index(e.A), trace.Cell{Client: e.Peer, Seq: e.B}
	if l.run.Protocol.Store == spec.StoreLog {
		cell.Term = e.Term
	}
	i := slices.IndexFunc(l.entries, func(other *entry) bool { return other.index == index && other.cell == cell })
	if i < 0 {
		i = len(l.entries)
		quoted := strings.Trim(viewtest.Plain(wording.HeadlineCommand(l.run, cell)), "“”")
		label := viewtest.Plain(wording.EntryLabel(l.run, cell))
		l.entries = append(l.entries, &entry{
			index: index, cell: cell, names: []string{quoted, label, strings.Replace(label, "=", " = ", 1)},
			acceptors: map[consensus.Term]consensus.NodeSet{}, decidedAt: never, knownAt: never,
		})
	}

	stored := l.entries[i]
	l.remove(e.Node, index, index)
	l.logs[e.Node][index] = stored
	stored.stays = append(stored.stays, stay{e.Node, l.event, never})

	if l.isPaxos && isAcceptance {
		stored.acceptors[e.Term] = stored.acceptors[e.Term].Union(consensus.SetOf(e.Node))
		if 2*stored.acceptors[e.Term].Len() > l.storing.Len() {
			l.decide(stored)
		}
	}
}

func (l *ledger) remove(node consensus.NodeID, first, last consensus.Index) {
	for index, e := range l.logs[node] {
		if index >= first && index <= last {
			i := slices.IndexFunc(e.stays, func(s stay) bool { return s.node == node && s.until == never })
			e.stays[i].until = l.event
			delete(l.logs[node], index)
		}
	}
}

func (l *ledger) learn(e *trace.Event) {
	for index, known := range l.logs[e.Node] {
		if index == e.Index() || index < e.Index() && e.Kind == trace.Commit {
			known.knownAt = min(known.knownAt, l.event)
			if !l.isPaxos {
				l.decide(known)
			}
		}
	}
}

func (l *ledger) decide(e *entry) {
	if !e.isDecided() {
		e.decidedAt = l.event
		l.changes++
	}
}

func (l *ledger) promise(node consensus.NodeID, ballot string) {
	if l.promisedAt[ballot] == nil {
		l.promisedAt[ballot] = map[consensus.NodeID]int{}
	}
	if l.promisedAt[ballot][node] == 0 {
		l.promisedAt[ballot][node] = l.event
	}
}

// named returns the entries that go by a name.
func (l *ledger) named(name string) []*entry {
	return slices.DeleteFunc(slices.Clone(l.entries), func(e *entry) bool { return !slices.Contains(e.names, name) })
}

// decidedPrefix returns the index up to which everything is decided.
func (l *ledger) decidedPrefix() (last int) {
	for slices.ContainsFunc(l.entries, func(e *entry) bool { return int(e.index) == last+1 && e.isDecided() }) {
		last++
	}
	return last
}

func (l *ledger) copies(e *entry) int { return e.holders(l.event, l.event).Intersect(l.storing).Len() }

func (l *ledger) hasCopies(name string, count int) bool {
	return slices.ContainsFunc(l.named(name), func(e *entry) bool { return l.copies(e) == count })
}

// hasHeard reports whether news of an event at one node can have reached another.
func (l *ledger) hasHeard(node, from consensus.NodeID, event int) bool {
	return node == from || l.heardUpTo[node][from] > event
}

// possibleAcks counts the nodes from which a leader has heard since they stored an entry.
func (l *ledger) possibleAcks(leader consensus.NodeID, e *entry) int {
	var nodes consensus.NodeSet
	for _, s := range e.stays {
		if l.hasHeard(leader, s.node, s.from) {
			nodes.Add(s.node)
		}
	}
	return nodes.Len()
}

// promises counts the nodes that have promised a ballot, and those of them from which its proposer has heard since.
func (l *ledger) promises(ballot string, proposer consensus.NodeID) (given, received int) {
	for node, event := range l.promisedAt[ballot] {
		if l.hasHeard(proposer, node, event) {
			received++
		}
	}
	return len(l.promisedAt[ballot]), received
}

// isAsking reports whether a node is up, and has not been silent for longer than any algorithm waits before it asks again.
func (l *ledger) isAsking(node consensus.NodeID) bool {
	return !l.down.Has(node) && l.now-l.askedAt[node] < 2*second
}
