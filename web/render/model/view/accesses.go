package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// An Access is a coordinator's attempt to read or write a register whose highest timestamp wins.
type Access struct {
	Client    consensus.NodeID  // None in the zero value, which stands for no access
	Replicas  consensus.NodeSet // those that the coordinator has counted, including itself
	Needed    int               // R or W
	Written   Register          // has no entry for a read
	IsIgnored bool              // every replica that received the write already had a higher timestamp
}

// accessIndex is the part of Index that matches replies with accesses. A node's tally would not do: it covers only one of
// several concurrent requests, and is cleared in the step that completes it.
type accessIndex struct {
	all       []accessRecord
	byMessage map[accessMessage]int
	lastReads map[NetworkLink][2]uint32 // by coordinator and client: the request's number, and the coordinator's boot count
	isOpening bool                      // the current step began the last access
}

type accessRecord struct {
	client  consensus.NodeID
	key     trace.KeyID
	value   int32 // see Run.RegisterValue; 0 for a read
	needed  int
	replies []uint32 // the event that began it, and then the delivery of each reply that counted
}

// accessMessage identifies a coordinator's message together with its retransmissions.
type accessMessage struct {
	from consensus.NodeID
	kind consensus.MessageKind
	hash uint32
}

// add indexes event i, after registerIndex.add.
func (x *accessIndex) add(run *Run, i int, e *trace.Event) {
	n := run.headState.Node(e.Node)
	registers := &run.Index.registers
	x.isOpening = x.isOpening && ContinuesStep(run, i)
	begin := func(key trace.KeyID, value, needed int) {
		x.all = append(x.all, accessRecord{e.Peer, key, int32(value), needed, []uint32{uint32(i)}})
		x.isOpening = true
	}

	switch {
	case n == nil:
	case e.Kind == trace.Register:
		if value := len(registers.valueEvents); value > 0 && int(registers.valueEvents[value-1]) == i {
			begin(registers.values[value].key, value, run.Quorums(run.headState).DecisionSize)
		}
	case e.Kind == trace.Rule:
		request := run.Index.lastRequest(e.Peer)
		link := NetworkLink{e.Node, e.Peer}
		read := [2]uint32{e.Seq(), uint32(n.BootCount)}
		if request == nil || request.Seq != e.Seq() || x.lastReads[link] == read {
			return
		}

		if command := run.Command(e.Peer, e.Seq()); run.Machine.IsRead(command) {
			x.lastReads[link] = read
			begin(registers.keyIDs.ID(run.Machine.Part(command)), 0, run.Quorums(run.headState).ElectionSize)
		}
	case e.Kind == trace.Send && x.isOpening && e.Peer.IsNode():
		x.byMessage[accessMessage{e.Node, e.MessageKind(), e.D}] = len(x.all) - 1
	case e.Kind == trace.Deliver && e.Flags&consensus.FlagReply != 0:
		sent, _ := run.MessageEvents(run.Index.CauseOf(e.ID))

		// A duplicate has a send number of its own, so the request is traced back to the original. The numbers must
		// decrease, which ends the loop on any trace.
		for sent >= 0 && run.Event(sent).Kind == trace.Duplicate && run.Event(sent).OriginalID() < run.Event(sent).ID {
			sent, _ = run.MessageEvents(run.Event(sent).OriginalID())
		}
		if sent < 0 {
			return
		}

		if k, ok := x.byMessage[accessMessage{e.Node, run.Event(sent).MessageKind(), run.Event(sent).D}]; ok {
			a := &x.all[k]

			// A coordinator that has restarted since the access began no longer waits for it, and a replica counts only once.
			if len(a.replies) < a.needed && run.Event(int(a.replies[0])).T >= n.UpOrDownSince && !a.replicas(run, i).Has(e.Peer) {
				a.replies = append(a.replies, uint32(i))
			}
		}
	}
}

func (a *accessRecord) replicas(run *Run, eventCount int) consensus.NodeSet {
	nodes := consensus.SetOf(run.Event(int(a.replies[0])).Node)
	for _, i := range a.replies[1:CountBefore(a.replies, eventCount)] {
		nodes.Add(run.Event(int(i)).Peer)
	}
	return nodes
}

// LastAccesses returns the access that began last within eventCount events. If that is a read, it also returns the last
// write to the same key. Needed is the level that was set when the access began.
func (run *Run) LastAccesses(eventCount int) (write, read Access) {
	all := run.Index.accesses.all
	all = all[:sort.Search(len(all), func(i int) bool { return int(all[i].replies[0]) >= eventCount })]
	for i, a := range slices.Backward(all) {
		if a.key != all[len(all)-1].key || a.value == 0 && i < len(all)-1 {
			continue
		}
		access := Access{Client: a.client, Replicas: a.replicas(run, eventCount), Needed: a.needed}
		if a.value == 0 {
			read = access
			continue
		}
		received := run.Index.registers.values[a.value].acceptances
		access.Written = run.RegisterValue(a.value, eventCount)
		access.IsIgnored = !slices.ContainsFunc(received, func(k uint32) bool { return int(k) < eventCount && run.Event(int(k)).IsAcceptance() })
		return access, read
	}
	return write, read
}
