package scene

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Slots records which node has accepted which value in which ballot, in a run whose log consists of slots
// (Protocol.Slots). A value is chosen as soon as a quorum of acceptors has accepted it in one ballot. It does not matter
// whether any node knows that, or what the acceptors accept later (Paxos Made Simple, section 2.2).
type Slots struct {
	run   *view.Run
	n     int            // events read so far
	forks int            // the value of Run.Forks when the events were read
	slots [][]acceptance // by slot-1, in the order of events
}

// acceptance says that a node accepted a value in a ballot.
type acceptance struct {
	event  uint32
	ballot consensus.Term
	value  value
	node   consensus.NodeID
}

// value identifies a command.
type value struct {
	seq, hash uint32
	client    consensus.NodeID
}

// Follow reads the new events of a run.
func (x *Slots) Follow(run *view.Run) {
	if run != x.run || run.Forks() != x.forks {
		*x = Slots{run: run, forks: run.Forks()}
	}
	if !run.Protocol.Slots {
		return
	}
	for n := run.Len(); x.n < n; x.n++ {
		// Sub 1 means that the value was learned or read from disk, not accepted now.
		if e := run.Event(x.n); e.Kind == trace.Entry && e.Sub == 0 && e.A > 0 && e.Node.IsNode() {
			x.add(e, x.n)
		}
	}
}

// add records the acceptance of event i. It ignores a slot that is too large to be genuine.
func (x *Slots) add(e *trace.Event, i int) {
	slot := consensus.Index(e.A)
	if slot > trace.LogMax || slot > consensus.Index(len(x.slots))+trace.GapMax {
		return
	}
	for len(x.slots) < int(slot) {
		x.slots = append(x.slots, nil)
	}
	x.slots[slot-1] = append(x.slots[slot-1], acceptance{
		event: uint32(i), ballot: e.Term, value: value{seq: e.B, hash: e.C, client: e.Peer}, node: e.Node,
	})
}

// Choice is the progress of a slot.
type Choice struct {
	Ballot consensus.Term    // the ballot in which a value was chosen, or else the highest in which a node accepted one; 0: none
	By     consensus.NodeSet // the nodes that accepted that value in that ballot
	Chosen bool              // they are a quorum
	Twice  bool              // a quorum has accepted another value too: agreement is broken
}

// Choice returns the progress of a slot after the first n events.
func (x *Slots) Choice(slot consensus.Index, n int, q consensus.Quorums) (c Choice) {
	if slot == 0 || int(slot) > len(x.slots) {
		return c
	}
	type proposal struct {
		ballot consensus.Term
		value  value
	}
	acceptors := map[proposal]consensus.NodeSet{}
	var shown proposal
	for _, a := range x.slots[slot-1] {
		if int(a.event) >= n || !q.Among.Has(a.node) {
			continue
		}
		p := proposal{a.ballot, a.value}
		by := acceptors[p]
		by.Add(a.node)
		acceptors[p] = by
		switch quorum := by.Len() >= q.Decide; {
		case c.Chosen:
			c.Twice = c.Twice || quorum && a.value != shown.value
		case quorum:
			shown, c.Chosen = p, true
		case p.ballot >= shown.ballot:
			shown = p
		}
	}
	c.Ballot, c.By = shown.ballot, acceptors[shown]
	return c
}
