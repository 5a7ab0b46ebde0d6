package scene

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

// AcceptanceIndex records which node has accepted which value in which ballot, in a run whose log consists of slots
// (Protocol.HasSlots). A value is chosen as soon as a quorum of acceptors has accepted it in one ballot. It does not matter
// whether any node knows that, or what the acceptors accept later (Paxos Made Simple, section 2.2).
type AcceptanceIndex struct {
	run         *view.Run
	eventsRead  int
	forkCount   int            // the value of Run.Forks when the events were read
	acceptances [][]acceptance // by slot-1, in the order of events
}

// acceptance records that a node accepted a value in a ballot.
type acceptance struct {
	eventIndex uint32
	ballot     consensus.Term
	value      commandID
	node       consensus.NodeID
}

// commandID identifies the value of a slot.
type commandID struct {
	seq, hash uint32
	client    consensus.NodeID
}

// CatchUp reads the new events of a run.
func (x *AcceptanceIndex) CatchUp(run *view.Run) {
	if run != x.run || run.Forks() != x.forkCount {
		*x = AcceptanceIndex{run: run, forkCount: run.Forks()}
	}
	if !run.Protocol.HasSlots {
		return
	}
	for eventCount := run.Len(); x.eventsRead < eventCount; x.eventsRead++ {
		e := run.Event(x.eventsRead)
		if e.Kind == trace.Entry && !e.WasLearned() && e.Slot() > 0 && e.Node.IsNode() {
			x.addAcceptance(e, x.eventsRead)
		}
	}
}

// addAcceptance records the acceptance of event i. It ignores a slot that is too large to be genuine.
func (x *AcceptanceIndex) addAcceptance(e *trace.Event, i int) {
	slot := e.Slot()
	if slot > trace.LogMax || slot > consensus.Index(len(x.acceptances))+trace.GapMax {
		return
	}
	for len(x.acceptances) < int(slot) {
		x.acceptances = append(x.acceptances, nil)
	}
	x.acceptances[slot-1] = append(x.acceptances[slot-1], acceptance{
		eventIndex: uint32(i), ballot: e.Term, value: commandID{seq: e.Seq(), hash: e.ValueHash(), client: e.Peer}, node: e.Node,
	})
}

// Choice is the progress of a slot.
type Choice struct {
	Ballot      consensus.Term    // the ballot of the chosen value, or else the highest with an acceptance; 0: none
	Acceptors   consensus.NodeSet // the nodes that accepted that value in that ballot
	Chosen      bool              // the acceptors are a quorum
	ChosenTwice bool              // a quorum has accepted another value too: agreement is broken
}

// Choice returns the progress of a slot after the first eventCount events.
func (x *AcceptanceIndex) Choice(slot consensus.Index, eventCount int, quorums consensus.Quorums) (c Choice) {
	if slot == 0 || int(slot) > len(x.acceptances) {
		return c
	}
	type proposal struct {
		ballot consensus.Term
		value  commandID
	}
	acceptors := map[proposal]consensus.NodeSet{}
	var best proposal
	for _, a := range x.acceptances[slot-1] {
		if int(a.eventIndex) >= eventCount || !quorums.Acceptors.Has(a.node) {
			continue
		}
		p := proposal{a.ballot, a.value}
		nodes := acceptors[p]
		nodes.Add(a.node)
		acceptors[p] = nodes
		switch isQuorum := nodes.Len() >= quorums.DecisionSize; {
		case c.Chosen:
			c.ChosenTwice = c.ChosenTwice || isQuorum && a.value != best.value
		case isQuorum:
			best, c.Chosen = p, true
		case p.ballot >= best.ballot:
			best = p
		}
	}
	c.Ballot, c.Acceptors = best.ballot, acceptors[best]
	return c
}
