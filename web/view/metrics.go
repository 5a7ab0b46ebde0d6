package view

import (
	"slices"
	"sort"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
)

// Metrics are numbers about a run up to a moment. They count the messages between nodes, not
// those of clients. Durations and times are virtual; -1 means that there is no value (yet).
type Metrics struct {
	T consensus.Time // the moment

	// Nodes is the size of the cluster. The other two count the nodes that may be down, and that may lie.
	Nodes, ToleratedCrashes, ToleratedLiars int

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
	MedianLatency, WorstLatency consensus.Duration // from a client's request to its answer
	LongestOutage               consensus.Duration // the longest time in which a client waited and none got an answer
	LostWrites                  int                // writes that were acknowledged, and that no leader has any more

	// FaultAt is the time of the last fault: a crash, a cut, a partition or a dropped message. The next five durations
	// are measured from it.
	FaultAt       consensus.Time
	NoticedAfter  consensus.Duration // until a node became a candidate, or a leader without an election
	LeaderAfter   consensus.Duration // until a leader reached a quorum
	DecisionAfter consensus.Duration // until the next command of a client was decided
	ServedAfter   consensus.Duration // until the first answer after that decision, or to a request made after the fault
	LastSentAfter consensus.Duration // until the request of that answer was last sent; 0 if that was before the fault

	// Jitter is the largest random delay of a message. ElectionNoise is how much randomness alone can change the
	// duration of an election: the widths of the timeout ranges, plus the jitter of a round trip.
	Jitter, ElectionNoise consensus.Duration
}

// recentDecisionsMax bounds the number of decisions for Hops and CommitLatency.
const recentDecisionsMax = 100

// trafficBefore counts the messages in the first n events.
func (s *Run) trafficBefore(n int) traffic {
	x := &s.index.metrics
	if n >= s.Len() {
		return x.totalTraffic
	}
	k := min(n/trafficSpacing, len(x.trafficCheckpoints)-1)
	if k < 0 {
		return traffic{}
	}
	counts := x.trafficCheckpoints[k]
	for i := k * trafficSpacing; i < n; i++ {
		counts.add(s.Event(i))
	}
	return counts
}

// Metrics returns the numbers of the run up to the cursor. The cost does not depend on the length
// of the run, except for a large jump: then many latencies have to be sorted again.
func (s *Run) Metrics(at Cursor) Metrics {
	metrics := Metrics{T: at.T, FirstLeaderAt: -1, FirstDecisionAt: -1, LeaderlessTime: -1, CommitLatency: -1, MedianLatency: -1, WorstLatency: -1,
		FaultAt: -1, LeaderAfter: -1, DecisionAfter: -1, ServedAfter: -1, LastSentAfter: -1, NoticedAfter: -1}
	if s.head == nil {
		return metrics
	}
	eventCount := max(0, min(at.Events, s.Len()))
	at.Events = eventCount
	quorums := s.Quorums(s.State(eventCount))
	metrics.Nodes, metrics.ToleratedCrashes = quorums.Acceptors.Len(), quorums.Acceptors.Len()-max(quorums.ElectionSize, quorums.DecisionSize)
	if s.Protocol.IsByzantine() {
		metrics.ToleratedLiars = max(0, min(consensus.LiarsMax(metrics.Nodes), 2*quorums.DecisionSize-metrics.Nodes-1)) // two quorums must share an honest node
	}
	counts := s.trafficBefore(eventCount)
	metrics.MessagesSent, metrics.MessagesLost, metrics.BytesSent = int(counts.sent), int(counts.lost), int(counts.bytes)

	x := &s.index.metrics
	metrics.Decisions = sort.Search(len(x.decisions), func(i int) bool { return int(x.decisions[i].event) >= eventCount })
	if metrics.Decisions > 0 {
		metrics.Commands = int(x.decisions[metrics.Decisions-1].commandsSoFar)
		metrics.FirstDecisionAt = s.Event(int(x.decisions[0].event)).T
		metrics.Hops, metrics.CommitLatency = recentMedians(x.decisions[:metrics.Decisions])
	}

	if !s.Protocol.Leaderless && slices.ContainsFunc(s.Protocol.Roles, func(r consensus.RoleInfo) bool { return r.IsLeader }) {
		metrics.LeaderlessTime = s.leaderlessTime(eventCount, at.T)
		elections := s.index.marks[MarkElection]
		metrics.Elections = countBefore(elections, eventCount)
		if metrics.Elections > 0 {
			metrics.FirstLeaderAt = s.Event(int(elections[0])).T
		}
	}

	gaveUp := s.index.giveUpEvents
	metrics.GivenUp = countBefore(gaveUp, eventCount) - countBefore(s.index.refusalEvents, eventCount)
	if metrics.Answered = s.sortLatencies(eventCount); metrics.Answered > 0 {
		metrics.MedianLatency, metrics.WorstLatency = x.sortedLatencies[(metrics.Answered-1)/2], x.sortedLatencies[metrics.Answered-1]
	}
	metrics.LongestOutage = s.longestOutage(eventCount, at.T)
	metrics.LostWrites = len(s.lostWrites(at))
	s.fillNoise(&metrics, eventCount)
	s.fillSinceFault(&metrics, eventCount)
	return metrics
}

// recentMedians returns the median hops and the median latency of the last commands that were decided.
func recentMedians(decisions []decision) (int, consensus.Duration) {
	hops, latencies := make([]uint8, 0, recentDecisionsMax), make([]consensus.Duration, 0, recentDecisionsMax)
	for _, d := range slices.Backward(decisions[max(0, len(decisions)-2*recentDecisionsMax):]) {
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

// leaderlessTime returns Metrics.LeaderlessTime up to event n and time t.
func (s *Run) leaderlessTime(n int, t consensus.Time) consensus.Duration {
	changes := s.index.metrics.leadershipChanges
	k := sort.Search(len(changes), func(i int) bool { return int(changes[i].event) >= n }) - 1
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

// sortLatencies sorts the latencies of the answers before event n, and returns their number.
func (s *Run) sortLatencies(n int) int {
	x := &s.index.metrics
	want := sort.Search(len(x.answers), func(i int) bool { return int(x.answers[i].event) >= n })
	have := len(x.sortedLatencies)
	if want-have > insertionsMax(want) || have-want > insertionsMax(have) {
		x.sortedLatencies = x.sortedLatencies[:0]
		for i := range want {
			x.sortedLatencies = append(x.sortedLatencies, x.answers[i].latency)
		}
		slices.Sort(x.sortedLatencies)
		return want
	}
	for ; have < want; have++ {
		at, _ := slices.BinarySearch(x.sortedLatencies, x.answers[have].latency)
		x.sortedLatencies = slices.Insert(x.sortedLatencies, at, x.answers[have].latency)
	}
	for ; have > want; have-- {
		at, _ := slices.BinarySearch(x.sortedLatencies, x.answers[have-1].latency)
		x.sortedLatencies = slices.Delete(x.sortedLatencies, at, at+1)
	}
	return want
}

// fillSinceFault fills in the durations that begin with the last fault before event n.
func (s *Run) fillSinceFault(metrics *Metrics, n int) {
	faults := s.index.marks[MarkFault]
	count := countBefore(faults, n)
	if count == 0 {
		return
	}
	fault := int(faults[count-1])
	metrics.FaultAt = s.Event(fault).T
	s.fillElection(metrics, fault, n)
	s.fillRecovery(metrics, fault, n)
}

// fillElection fills in LeaderAfter and NoticedAfter from the events between a fault and event n.
func (s *Run) fillElection(metrics *Metrics, fault, n int) {
	x := &s.index.metrics
	if metrics.LeaderlessTime >= 0 {
		i := sort.Search(len(x.leadershipChanges), func(i int) bool { return int(x.leadershipChanges[i].event) > fault }) - 1
		if i >= 0 && x.leadershipChanges[i].state == hasLeader {
			metrics.LeaderAfter = 0
		}
		for i++; metrics.LeaderAfter < 0 && i < len(x.leadershipChanges) && int(x.leadershipChanges[i].event) < n; i++ {
			if x.leadershipChanges[i].state == hasLeader {
				metrics.LeaderAfter = x.leadershipChanges[i].changedAt - metrics.FaultAt
			}
		}
	}
	metrics.NoticedAfter = metrics.LeaderAfter
	if i := countBefore(x.candidacies, fault+1); i < len(x.candidacies) && int(x.candidacies[i]) < n {
		if t := s.Event(int(x.candidacies[i])).T - metrics.FaultAt; metrics.LeaderAfter < 0 || t < metrics.LeaderAfter {
			metrics.NoticedAfter = t
		}
	}
}

// fillRecovery fills in DecisionAfter, ServedAfter and LastSentAfter from the events between a fault and event n.
func (s *Run) fillRecovery(metrics *Metrics, fault, n int) {
	x := &s.index.metrics
	i := sort.Search(len(x.decisions), func(i int) bool { return int(x.decisions[i].event) > fault })
	var commandsBefore uint32
	if i > 0 {
		commandsBefore = x.decisions[i-1].commandsSoFar
	}
	i += sort.Search(len(x.decisions)-i, func(k int) bool { return x.decisions[i+k].commandsSoFar > commandsBefore })
	decisionEvent := n
	if i < len(x.decisions) && int(x.decisions[i].event) < n {
		decisionEvent = int(x.decisions[i].event)
		metrics.DecisionAfter = s.Event(decisionEvent).T - metrics.FaultAt
	}
	// Without consensus, a new request can be answered without a new decision: it reads, or it replaces a lost write.
	first := sort.Search(len(x.answers), func(k int) bool { return int(x.answers[k].event) > fault })
	for _, a := range x.answers[first:] {
		event := int(a.event)
		if event >= n {
			return
		}
		if t := s.Event(event).T; event > decisionEvent || t-a.latency > metrics.FaultAt {
			metrics.ServedAfter, metrics.LastSentAfter = t-metrics.FaultAt, max(0, s.Event(s.lastSendOfRequest(event)).T-metrics.FaultAt)
			return
		}
	}
}

// fillNoise fills in Jitter and ElectionNoise after n events. A timeout that is drawn from a range has two
// options, NAME-timeout-min and NAME-timeout-max.
func (s *Run) fillNoise(metrics *Metrics, n int) {
	st := s.State(n)
	metrics.Jitter = consensus.Duration(s.Dial(st, scenario.Jitter, consensus.None, consensus.None))
	metrics.ElectionNoise = 2 * metrics.Jitter
	minByTimeout := map[string]int64{}
	for i := range s.Protocol.Options {
		o := &s.Protocol.Options[i]
		if name, ok := strings.CutSuffix(o.Name, "timeout-min"); ok {
			minByTimeout[name] = s.Option(st, i)
		} else if name, ok := strings.CutSuffix(o.Name, "timeout-max"); ok {
			metrics.ElectionNoise += consensus.Duration(max(0, s.Option(st, i)-minByTimeout[name]))
		}
	}
}

// lastSendOfRequest returns the event with which a client last sent the request that answerEvent answers.
func (s *Run) lastSendOfRequest(answerEvent int) int {
	client := s.Event(answerEvent).Node
	allRequests, requests := s.index.requests, s.index.requestsOf(client)
	k := sort.Search(len(requests), func(i int) bool { return int(allRequests[requests[i]].invokeEvent) > answerEvent })
	if k == 0 {
		return answerEvent
	}
	invoked := allRequests[requests[k-1]].invokeEvent
	retries := s.index.metrics.retries
	retriesBefore := sort.Search(len(retries), func(i int) bool { return int(retries[i].event) >= answerEvent })
	for i := retriesBefore - 1; i >= 0 && retries[i].event > invoked; i-- {
		if retries[i].client == client {
			return int(retries[i].event)
		}
	}
	return int(invoked)
}
