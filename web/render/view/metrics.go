package view

import (
	"slices"
	"sort"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// Metrics are numbers about a run up to a moment. They count the messages between nodes, not
// those of clients. Durations and times are virtual; -1 means that there is no value (yet).
type Metrics struct {
	T consensus.Time // the moment

	// Nodes is the size of the cluster. It keeps working with ToleratedCrashes nodes down, or ToleratedByzantineNodes
	// lying.
	Nodes, ToleratedCrashes, ToleratedByzantineNodes int

	MessagesSent, MessagesLost int // lost messages include copies that the network made
	BytesSent                  int // without headers

	// Decisions is the number of indexes (slots) that some node knows to be committed (chosen). Commands is the
	// number of client commands among them. Each command counts once.
	Decisions, Commands int
	// Hops is the length of the chain of messages between nodes, from a client's request until some node knew the
	// decision. Two hops are a round trip. It is the median of the last recentDecisionsMax decided commands, and 0 if
	// there are none.
	Hops int
	// CommitLatency is the time from a client's request until its command was decided: the median of the
	// same commands, -1 when there are none.
	CommitLatency consensus.Duration

	FirstLeaderAt   consensus.Time // when a node first became the leader; -1 also for algorithms without lasting leaders
	FirstDecisionAt consensus.Time // when a node first knew a decision
	Elections       int            // how often a node became the leader
	// LeaderlessTime is the total time without a leader although one could have been elected. A leader counts if it is
	// up and reaches a quorum. A node reaches itself and every node with which it can exchange messages in both
	// directions. LeaderlessTime is -1 for algorithms without lasting leaders.
	LeaderlessTime consensus.Duration

	Answered, GivenUp           int                // client requests that were answered, and that a client gave up
	MedianLatency, WorstLatency consensus.Duration // from a client's request to its response
	LongestOutage               consensus.Duration // the longest time in which clients asked and none got a response
	LostWrites                  int                // writes that were acknowledged, and that no leader has any more

	// FaultAt is the time of the last fault: a crash, a cut, a partition or a dropped message. The next five durations
	// are measured from it.
	FaultAt       consensus.Time
	NoticedAfter  consensus.Duration // until a node became a candidate, or a leader without an election
	LeaderAfter   consensus.Duration // until a leader reached a quorum
	DecisionAfter consensus.Duration // until the next command of a client was decided
	ServedAfter   consensus.Duration // until the first response after that decision, or to a request made after the fault
	LastSentAfter consensus.Duration // until the request of that answer was last sent; 0 if that was before the fault

	// Jitter is the largest random delay of a message. ElectionNoise is how much randomness alone can change the
	// duration of an election: the widths of the timeout ranges, plus the jitter of a round trip.
	Jitter, ElectionNoise consensus.Duration
}

// recentDecisionsMax bounds the number of decisions for Hops and CommitLatency.
const recentDecisionsMax = 100

// trafficBefore counts the messages in the first eventCount events.
func (run *Run) trafficBefore(eventCount int) traffic {
	x := &run.index.metrics
	if eventCount >= run.Len() {
		return x.totalTraffic
	}
	k := min(eventCount/trafficSpacing, len(x.trafficCheckpoints)-1)
	if k < 0 {
		return traffic{}
	}
	counts := x.trafficCheckpoints[k]
	for i := k * trafficSpacing; i < eventCount; i++ {
		counts.add(run.Event(i))
	}
	return counts
}

// Metrics returns the numbers of the run up to the cursor. The cost does not depend on the length
// of the run, except for a large jump: then many latencies have to be sorted again.
func (run *Run) Metrics(at Cursor) Metrics {
	metrics := Metrics{
		T: at.T, FirstLeaderAt: -1, FirstDecisionAt: -1, LeaderlessTime: -1,
		CommitLatency: -1, MedianLatency: -1, WorstLatency: -1,
		FaultAt: -1, LeaderAfter: -1, DecisionAfter: -1, ServedAfter: -1, LastSentAfter: -1, NoticedAfter: -1,
	}
	if run.headState == nil {
		return metrics
	}
	at.Events = max(0, min(at.Events, run.Len()))
	run.fillTolerance(&metrics, at.Events)
	counts := run.trafficBefore(at.Events)
	metrics.MessagesSent, metrics.MessagesLost, metrics.BytesSent = int(counts.sent), int(counts.lost), int(counts.bytes)
	run.fillDecisions(&metrics, at.Events)
	run.fillLeadership(&metrics, at)
	run.fillRequests(&metrics, at)
	run.fillNoise(&metrics, at.Events)
	run.fillSinceFault(&metrics, at.Events)
	return metrics
}

// fillTolerance fills in the size of the cluster after eventCount events, and how many crashes and Byzantine nodes it
// tolerates.
func (run *Run) fillTolerance(metrics *Metrics, eventCount int) {
	quorums := run.Quorums(run.State(eventCount))
	metrics.Nodes = quorums.Acceptors.Len()
	metrics.ToleratedCrashes = metrics.Nodes - max(quorums.ElectionSize, quorums.DecisionSize)
	if run.Protocol.IsByzantine() {
		overlap := 2*quorums.DecisionSize - metrics.Nodes // two quorums share this many nodes, and one must be honest
		metrics.ToleratedByzantineNodes = max(0, min(consensus.ByzantineMax(metrics.Nodes), overlap-1))
	}
}

// fillDecisions fills in the numbers about the decisions in the first eventCount events.
func (run *Run) fillDecisions(metrics *Metrics, eventCount int) {
	decisions := run.index.metrics.decisions
	metrics.Decisions = sort.Search(len(decisions), func(i int) bool { return int(decisions[i].event) >= eventCount })
	if metrics.Decisions == 0 {
		return
	}
	metrics.Commands = int(decisions[metrics.Decisions-1].commandsSoFar)
	metrics.FirstDecisionAt = run.Event(int(decisions[0].event)).T
	metrics.Hops, metrics.CommitLatency = recentMedians(decisions[:metrics.Decisions])
}

// fillLeadership fills in the numbers about leaders, if the algorithm has lasting leaders.
func (run *Run) fillLeadership(metrics *Metrics, at Cursor) {
	hasLeaderRole := slices.ContainsFunc(run.Protocol.Roles, func(r consensus.RoleInfo) bool { return r.IsLeader })
	if run.Protocol.Leaderless || !hasLeaderRole {
		return
	}
	metrics.LeaderlessTime = run.leaderlessTime(at.Events, at.T)
	elections := run.index.eventsByMark[MarkElection]
	metrics.Elections = countBefore(elections, at.Events)
	if metrics.Elections > 0 {
		metrics.FirstLeaderAt = run.Event(int(elections[0])).T
	}
}

// fillRequests fills in the numbers about the requests of clients.
func (run *Run) fillRequests(metrics *Metrics, at Cursor) {
	metrics.GivenUp = countBefore(run.index.giveUpEvents, at.Events) - countBefore(run.index.refusalEvents, at.Events)
	latencies := run.sortLatencies(at.Events)
	metrics.Answered = len(latencies)
	if len(latencies) > 0 {
		metrics.MedianLatency = latencies[(len(latencies)-1)/2]
		metrics.WorstLatency = latencies[len(latencies)-1]
	}
	metrics.LongestOutage = run.longestOutage(at.Events, at.T)
	metrics.LostWrites = len(run.lostWrites(at))
}

// recentMedians returns the median hops and the median latency of the last commands that were decided.
func recentMedians(decisions []decision) (medianHops int, medianLatency consensus.Duration) {
	hops, latencies := make([]uint8, 0, recentDecisionsMax), make([]consensus.Duration, 0, recentDecisionsMax)
	const lookback = 2 * recentDecisionsMax // some decisions are not commands of clients
	for _, d := range slices.Backward(decisions[max(0, len(decisions)-lookback):]) {
		if d.hops > 0 && len(hops) < recentDecisionsMax {
			hops = append(hops, d.hops)
		}
		if d.latency >= 0 && len(latencies) < recentDecisionsMax {
			latencies = append(latencies, d.latency)
		}
	}
	if len(hops) == 0 {
		hops = append(hops, 0)
	}
	if len(latencies) == 0 {
		latencies = append(latencies, -1)
	}
	slices.Sort(hops)
	slices.Sort(latencies)
	return int(hops[len(hops)/2]), latencies[(len(latencies)-1)/2]
}

// leaderlessTime returns Metrics.LeaderlessTime up to time t, after eventCount events.
func (run *Run) leaderlessTime(eventCount int, t consensus.Time) consensus.Duration {
	changes := run.index.metrics.leadershipChanges
	k := sort.Search(len(changes), func(i int) bool { return int(changes[i].event) >= eventCount }) - 1
	if k < 0 {
		return 0
	}
	total := changes[k].vacantTime
	if changes[k].state == vacant {
		total += max(0, t-changes[k].changedAt)
	}
	return total
}

// insertionsMax estimates how many single insertions or deletions cost as much as sorting n latencies again.
func insertionsMax(n int) int { return 32 + n/256 }

// sortLatencies returns the latencies of the responses in the first eventCount events, in ascending order. The next call
// reuses the slice.
func (run *Run) sortLatencies(eventCount int) []consensus.Duration {
	x := &run.index.metrics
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

// fillSinceFault fills in the durations that begin with the last fault in the first eventCount events.
func (run *Run) fillSinceFault(metrics *Metrics, eventCount int) {
	faults := run.index.eventsByMark[MarkFault]
	faultCount := countBefore(faults, eventCount)
	if faultCount == 0 {
		return
	}
	faultEvent := int(faults[faultCount-1])
	metrics.FaultAt = run.Event(faultEvent).T
	run.fillElection(metrics, faultEvent, eventCount)
	run.fillRecovery(metrics, faultEvent, eventCount)
}

// fillElection fills in LeaderAfter and NoticedAfter from the events in (faultEvent, endEvent).
func (run *Run) fillElection(metrics *Metrics, faultEvent, endEvent int) {
	x := &run.index.metrics
	if metrics.LeaderlessTime >= 0 {
		metrics.LeaderAfter = run.timeUntilLeader(faultEvent, endEvent)
	}
	metrics.NoticedAfter = metrics.LeaderAfter
	if i := countBefore(x.candidacyEvents, faultEvent+1); i < len(x.candidacyEvents) && int(x.candidacyEvents[i]) < endEvent {
		if t := run.Event(int(x.candidacyEvents[i])).T - metrics.FaultAt; metrics.LeaderAfter < 0 || t < metrics.LeaderAfter {
			metrics.NoticedAfter = t
		}
	}
}

// timeUntilLeader returns the time from a fault until a leader reaches a quorum; -1 if none does before endEvent.
func (run *Run) timeUntilLeader(faultEvent, endEvent int) consensus.Duration {
	changes := run.index.metrics.leadershipChanges
	next := sort.Search(len(changes), func(i int) bool { return int(changes[i].event) > faultEvent })
	if next > 0 && changes[next-1].state == hasLeader {
		return 0
	}
	for _, change := range changes[next:] {
		if int(change.event) >= endEvent {
			break
		}
		if change.state == hasLeader {
			return change.changedAt - run.Event(faultEvent).T
		}
	}
	return -1
}

// nextCommandDecision returns the first event after a fault that decides a new command, or endEvent if that
// comes first.
func (x *metricsIndex) nextCommandDecision(faultEvent, endEvent int) int {
	i := sort.Search(len(x.decisions), func(i int) bool { return int(x.decisions[i].event) > faultEvent })
	var commandsBefore uint32
	if i > 0 {
		commandsBefore = x.decisions[i-1].commandsSoFar
	}
	i += sort.Search(len(x.decisions)-i, func(k int) bool { return x.decisions[i+k].commandsSoFar > commandsBefore })
	if i == len(x.decisions) {
		return endEvent
	}
	return min(int(x.decisions[i].event), endEvent)
}

// fillRecovery fills in DecisionAfter, ServedAfter and LastSentAfter from the events in (faultEvent, endEvent).
func (run *Run) fillRecovery(metrics *Metrics, faultEvent, endEvent int) {
	x := &run.index.metrics
	decisionEvent := x.nextCommandDecision(faultEvent, endEvent)
	if decisionEvent < endEvent {
		metrics.DecisionAfter = run.Event(decisionEvent).T - metrics.FaultAt
	}
	// Without consensus, a new request can be answered without a new decision: it reads, or it replaces a lost write.
	first := sort.Search(len(x.responses), func(k int) bool { return int(x.responses[k].event) > faultEvent })
	for _, a := range x.responses[first:] {
		event := int(a.event)
		if event >= endEvent {
			return
		}
		if t := run.Event(event).T; event > decisionEvent || t-a.latency > metrics.FaultAt {
			metrics.ServedAfter = t - metrics.FaultAt
			metrics.LastSentAfter = max(0, run.Event(run.lastSendOfRequest(event)).T-metrics.FaultAt)
			return
		}
	}
}

// fillNoise fills in Jitter and ElectionNoise after eventCount events. A timeout that is drawn from a range has two
// options, NAME-timeout-min and NAME-timeout-max.
func (run *Run) fillNoise(metrics *Metrics, eventCount int) {
	st := run.State(eventCount)
	metrics.Jitter = consensus.Duration(run.Parameter(st, scenario.Jitter, consensus.None, consensus.None))
	metrics.ElectionNoise = 2 * metrics.Jitter
	minByTimeout := map[string]int64{}
	for i := range run.Protocol.Options {
		o := &run.Protocol.Options[i]
		if name, ok := strings.CutSuffix(o.Name, "timeout-min"); ok {
			minByTimeout[name] = run.Option(st, i)
		} else if name, ok := strings.CutSuffix(o.Name, "timeout-max"); ok {
			metrics.ElectionNoise += consensus.Duration(max(0, run.Option(st, i)-minByTimeout[name]))
		}
	}
}

// lastSendOfRequest returns the event with which a client last sent the request that responseEvent answers.
func (run *Run) lastSendOfRequest(responseEvent int) int {
	client := run.Event(responseEvent).Node
	allRequests, requests := run.index.requests, run.index.requestsOf(client)
	k := sort.Search(len(requests), func(i int) bool { return int(allRequests[requests[i]].invokeEvent) > responseEvent })
	if k == 0 {
		return responseEvent
	}
	invoked := allRequests[requests[k-1]].invokeEvent
	retries := run.index.metrics.retries
	retriesBefore := sort.Search(len(retries), func(i int) bool { return int(retries[i].event) >= responseEvent })
	for i := retriesBefore - 1; i >= 0 && retries[i].event > invoked; i-- {
		if retries[i].client == client {
			return int(retries[i].event)
		}
	}
	return int(invoked)
}
