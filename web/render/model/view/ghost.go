package view

import (
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A ghost is a write that seemed to have failed, and then takes effect after all: one leader proposed it, a later leader
// served a read that did not see it, and then a leader found it in phase 1. That is linearizable, because its client got
// no response, but it surprises people. Only algorithms that offer a fence (spec.PurposeFence) can have ghosts.

// Ghost identifies such a write and the read that missed it, as indexes into Index.Requests.
type Ghost struct{ DecisionEvent, Write, Read uint32 }

// ghostIndex is the part of Index that finds ghosts.
type ghostIndex struct {
	ghosts    []Ghost
	proposals map[[2]uint32]proposal // by client and request number: the writes that are in a log, and not decided yet
	lastReads map[string]servedRead  // by part of the state; nil if the algorithm cannot have ghosts
	decisions int                    // how many of Index.Decisions were looked at
}

// proposal records where a write first appeared in a log.
type proposal struct {
	event, request uint32
	wasRetried     bool // its client has sent it again since
}

// servedRead is a read that got a response from a node with this term.
type servedRead struct {
	request uint32
	term    consensus.Term
}

// add indexes event i, after Index.trackRequest and metricsIndex.add.
func (x *ghostIndex) add(run *Run, i int, e *trace.Event) {
	client := e.Node
	if e.Kind == trace.Entry {
		client = e.Peer
	}
	if isOfRequest := e.Kind == trace.Entry || e.Kind == trace.Retry || e.Kind == trace.Response; isOfRequest {
		x.trackRequest(run, i, e, client)
	}
	for _, d := range run.Index.Decisions[x.decisions:] {
		x.decisions++
		cell := run.headState.Node(e.Node).At(d.LogIndex)
		key := [2]uint32{uint32(cell.Client), cell.Seq}
		p, ok := x.proposals[key]
		if !ok {
			continue
		}
		delete(x.proposals, key)
		first := run.Event(int(p.event))
		read, wasRead := x.lastReads[run.Machine.Part(run.Command(cell.Client, cell.Seq))]
		wasMissed := wasRead && read.term > first.Term && run.Index.Requests[read.request].InvokeEvent > p.event
		isAbandoned := !p.wasRetried || run.Index.Requests[p.request].EndsBefore(i)
		if wasMissed && isAbandoned && first.Index() == d.LogIndex {
			x.ghosts = append(x.ghosts, Ghost{uint32(i), p.request, read.request})
		}
	}
}

// trackRequest indexes an Entry, a Retry or a Response that concerns a client's latest request.
func (x *ghostIndex) trackRequest(run *Run, i int, e *trace.Event, client consensus.NodeID) {
	last := run.Index.lastRequest(client)
	if last == nil || last.Seq != e.Seq() {
		return
	}

	requests := run.Index.RequestsOf(client)
	request := requests[len(requests)-1]
	key := [2]uint32{uint32(client), last.Seq}
	command := run.Command(client, last.Seq)
	p, isProposed := x.proposals[key]
	isFirstProposal := e.Kind == trace.Entry && !isProposed && e.Index() > run.Index.decidedUpTo

	switch server := run.headState.Node(e.Peer); {
	case e.Kind == trace.Retry && isProposed:
		p.wasRetried = true
		x.proposals[key] = p
	case isFirstProposal && last.EndEvent == 0 && !run.Machine.IsRead(command):
		x.proposals[key] = proposal{event: uint32(i), request: request}
	case e.Kind == trace.Response && server != nil && run.Role(server.Role).IsLeader && run.Machine.IsRead(command):
		x.lastReads[run.Machine.Part(command)] = servedRead{request, server.Term}
	}
}

// GhostsBefore returns the ghosts that have taken effect in the first eventCount events.
func (x *Index) GhostsBefore(eventCount int) []Ghost {
	all := x.ghosts.ghosts
	return all[:sort.Search(len(all), func(i int) bool { return int(all[i].DecisionEvent) >= eventCount })]
}
