package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

const (
	// trafficSpacing is the number of events between two stored counts of messages.
	trafficSpacing = 512
	// hopsMax bounds the number of hops of one decision.
	hopsMax = 63
)

// metricsIndex is the part of Index from which Metrics are computed.
type metricsIndex struct {
	trafficCheckpoints []traffic // element k counts the first k*trafficSpacing events
	totalTraffic       traffic

	causeOfStep     [consensus.NodesMax + 1]uint32   // by node: the message that caused its last step; 0: something else did
	Decisions       []Decision                       // in the order of their events
	decidedUpTo     consensus.Index                  // everything up to here is decided
	decidedAhead    map[consensus.Index]bool         // the indexes above decidedUpTo that are decided too
	lastDecidedSeq  [consensus.ClientsMax + 1]uint32 // by client number: the last request whose command was decided
	responses       []response                       // in the order of their events
	CandidacyEvents []uint32                         // the events with which nodes became candidates
	CutOffEvents    []uint32                         // those of CandidacyEvents at which the node reached no quorum
	sortedLatencies []consensus.Duration             // the latencies of responses[:len(sortedLatencies)], ascending
}

// traffic counts messages between nodes.
type traffic struct {
	Sent, Lost uint32
	Bytes      uint64

	// The delivered messages that serve commands. Lost ones are left out, because retries to an unreachable node grow with
	// time, as heartbeats do.
	CommandMessages uint32
	CommandBytes    uint64
}

// add counts an event if it sends, delivers or loses a message between nodes.
func (t *traffic) add(run *Run, e *trace.Event) {
	if e.IsClientMessage() {
		return
	}
	switch e.Kind {
	case trace.Send:
		t.Sent++
		t.Bytes += uint64(e.MessageSize())
	case trace.Loss:
		t.Lost++
	case trace.Deliver:
		m := run.Index.Message(e.ID)
		if m == nil || m.isElection || run.IsHeartbeat(e.ID) {
			return
		}
		if send := run.Event(int(m.SendEvent) - 1); send.Kind == trace.Send { // not a copy that the network made
			t.CommandMessages++
			t.CommandBytes += uint64(send.MessageSize())
		}
	}
}

// isPartOfElection reports whether the message m of a Send event establishes a lasting leader. That includes what follows
// from the votes, such as a no-op, until the leader sends a command.
func isPartOfElection(run *Run, e *trace.Event, m *MessageRecord) bool {
	sender := run.headState.Node(e.Node)
	if sender == nil || e.IsClientMessage() || !run.traits.electsLastingLeader {
		return false
	}
	role := run.Role(sender.Role)
	if role.CollectsVotes {
		return true
	}

	cause := run.Index.Message(m.causeMessage)
	if cause == nil || !cause.isElection {
		return false
	}
	carriesCommand := m.Payload.Client.IsClient()
	if run.HasPlugin() { // its messages are opaque
		carriesCommand = sender.At(sender.LastIndex()).Client.IsClient()
	}
	return !role.IsLeader || !carriesCommand
}

// Decision records when a node first knew that an index is decided.
type Decision struct {
	Event         uint32
	LogIndex      consensus.Index
	CommandsSoFar uint32             // how many decisions up to this one are commands, each counted once
	Hops          uint8              // 0: not counted
	Latency       consensus.Duration // since the client's request; -1: not a client's command
}

// response records that a client got a response.
type response struct {
	event   uint32
	latency consensus.Duration
}

// add updates the metrics with event i.
func (x *metricsIndex) add(run *Run, i int, e *trace.Event) {
	if i%trafficSpacing == 0 {
		x.trafficCheckpoints = append(x.trafficCheckpoints, x.totalTraffic)
	}
	x.totalTraffic.add(run, e)
	switch e.Kind {
	case trace.Send:
		if m := run.Index.Message(e.ID); m != nil {
			m.isElection = isPartOfElection(run, e, m)
		}
	case trace.Deliver:
		x.setStepCause(e.Node, e.ID)
	case trace.TimerFire, trace.Boot, trace.Crash:
		x.setStepCause(e.Node, 0)
	case trace.Signal:
		if n := run.headState.Node(e.Node); n != nil && !n.Writing { // otherwise its last step is not complete
			x.setStepCause(e.Node, 0)
		}
	case trace.Role:
		if run.Role(e.Role()).CollectsVotes && !run.traits.anyNodeProposes {
			x.CandidacyEvents = append(x.CandidacyEvents, uint32(i))
			if n := run.headState.Node(e.Node); n != nil && !run.Cluster().CanDecide(run.headState, n) {
				x.CutOffEvents = append(x.CutOffEvents, uint32(i))
			}
		}
	case trace.Commit:
		if n := run.headState.Node(e.Node); n != nil {
			for x.decidedUpTo < min(e.Index(), n.LastIndex()) {
				x.recordDecision(run, i, n, x.decidedUpTo+1)
			}
		}
	case trace.Chosen:
		if n := run.headState.Node(e.Node); n != nil && e.Index() > x.decidedUpTo && n.At(e.Index()).HasEntry {
			x.recordDecision(run, i, n, e.Index())
		}
	case trace.Apply:
		if run.traits.hasRegisters { // there is no log, so each result counts as a decision
			x.addDecision(run, i, 0, trace.Cell{HasEntry: true, Client: e.Peer, Seq: e.Seq()})
		}
	case trace.Response:
		if request := run.Index.lastRequest(e.Node); request != nil && int(request.EndEvent) == i+1 {
			x.responses = append(x.responses, response{uint32(i), e.T - run.Event(int(request.InvokeEvent)).T})
		}
	}
}

// setStepCause records the message that causes the current step of a node. 0 means that no message does.
func (x *metricsIndex) setStepCause(node consensus.NodeID, message uint32) {
	if node.IsNode() {
		x.causeOfStep[node] = message
	}
}

// recordDecision records that node n learns at event i that logIndex is decided. logIndex must be above decidedUpTo.
func (x *metricsIndex) recordDecision(run *Run, i int, n *trace.Node, logIndex consensus.Index) {
	if !x.decidedAhead[logIndex] {
		x.addDecision(run, i, logIndex, n.At(logIndex))
		x.markDecided(logIndex)
	}
}

// addDecision adds the decision of event i for an entry.
func (x *metricsIndex) addDecision(run *Run, i int, logIndex consensus.Index, entry trace.Cell) {
	d := Decision{Event: uint32(i), LogIndex: logIndex, Latency: -1}
	if k := len(x.Decisions); k > 0 {
		d.CommandsSoFar = x.Decisions[k-1].CommandsSoFar
	}
	if entry.HasEntry && entry.Client.IsClient() {
		if client := entry.Client - consensus.ClientFirst; entry.Seq > x.lastDecidedSeq[client] {
			x.lastDecidedSeq[client] = entry.Seq
			d.CommandsSoFar++
		}
		d.Hops = x.countHops(run, run.Event(i).Node, entry)
		if request := run.Index.FindRequest(entry.Client, entry.Seq); request != nil {
			d.Latency = run.Event(i).T - run.Event(int(request.InvokeEvent)).T
		}
	}
	x.Decisions = append(x.Decisions, d)
}

// markDecided adds an index above decidedUpTo to the decided ones, and advances decidedUpTo as far as possible.
func (x *metricsIndex) markDecided(logIndex consensus.Index) {
	x.decidedAhead[logIndex] = true
	for x.decidedAhead[x.decidedUpTo+1] {
		x.decidedUpTo++
		delete(x.decidedAhead, x.decidedUpTo)
	}
}

// countHops follows the causes of a node's last step back to a client's request, and returns the
// number of messages between nodes on the way.
func (x *metricsIndex) countHops(run *Run, node consensus.NodeID, entry trace.Cell) (hops uint8) {
	clientRequest := run.Index.FindRequest(entry.Client, entry.Seq)
	if clientRequest == nil {
		return 0
	}
	for m := run.Index.Message(x.causeOfStep[node]); m != nil && hops < hopsMax; m = run.Index.Message(m.causeMessage) {
		sendEvent := int(m.SendEvent) - 1
		if sendEvent < int(clientRequest.InvokeEvent) || run.Event(sendEvent).IsClientMessage() {
			break
		}
		hops++
	}
	return hops
}

// TrafficBefore counts the messages in the first eventCount events.
func (run *Run) TrafficBefore(eventCount int) traffic {
	x := &run.Index.metricsIndex
	if eventCount >= run.Len() {
		return x.totalTraffic
	}
	k := min(eventCount/trafficSpacing, len(x.trafficCheckpoints)-1)
	if k < 0 {
		return traffic{}
	}
	counts := x.trafficCheckpoints[k]
	for i := k * trafficSpacing; i < eventCount; i++ {
		counts.add(run, run.Event(i))
	}
	return counts
}

// insertionsMax estimates how many single insertions or deletions cost as much as sorting n latencies again.
func insertionsMax(n int) int { return 32 + n/256 }

// SortedLatencies returns the latencies of the responses in the first eventCount events, in ascending order. The next call
// reuses the slice.
func (x *Index) SortedLatencies(eventCount int) []consensus.Duration {
	wantedCount := sort.Search(len(x.responses), func(i int) bool { return int(x.responses[i].event) >= eventCount })
	sortedCount := len(x.sortedLatencies)
	if wantedCount-sortedCount > insertionsMax(wantedCount) || sortedCount-wantedCount > insertionsMax(sortedCount) {
		x.sortedLatencies = x.sortedLatencies[:0]
		for i := range wantedCount {
			x.sortedLatencies = append(x.sortedLatencies, x.responses[i].latency)
		}
		slices.Sort(x.sortedLatencies)
		return x.sortedLatencies
	}
	for ; sortedCount < wantedCount; sortedCount++ {
		at, _ := slices.BinarySearch(x.sortedLatencies, x.responses[sortedCount].latency)
		x.sortedLatencies = slices.Insert(x.sortedLatencies, at, x.responses[sortedCount].latency)
	}
	for ; sortedCount > wantedCount; sortedCount-- {
		at, _ := slices.BinarySearch(x.sortedLatencies, x.responses[sortedCount-1].latency)
		x.sortedLatencies = slices.Delete(x.sortedLatencies, at, at+1)
	}
	return x.sortedLatencies
}
