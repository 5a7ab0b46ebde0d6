package metrics

import (
	"slices"
	"sort"
	"strings"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// Metrics are measurements of a run up to a moment. Message counts exclude client traffic. Times and durations are
// virtual, and -1 means no value.
type Metrics struct {
	T consensus.Time // the moment

	LeaderWord string // see spec.Protocol.LeaderWord
	Engine     string // see scenario.Setup
	TakesTurns bool   // the nodes lead in turn, without elections

	// Nodes is the size of the cluster. It keeps working with ToleratedCrashes nodes down, or ToleratedByzantineNodes
	// lying.
	Nodes, ToleratedCrashes, ToleratedByzantineNodes int

	MessagesSent, MessagesLost int // lost messages include copies that the network made
	BytesSent                  int // without headers
	// CommandMessages and CommandBytes count the delivered messages, except those of heartbeats and elections.
	CommandMessages, CommandBytes int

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
	// LeaderlessTime is the total time without a usable leader, or -1 for algorithms without lasting leaders.
	LeaderlessTime consensus.Duration

	Answered, GivenUp           int                // client requests that were answered, and that a client gave up
	MedianLatency, WorstLatency consensus.Duration // from a client's request to its response
	LongestOutage               consensus.Duration // see [availability.Meter.LongestOutage]
	view.AbsentCounts
	GhostWrites int // writes without a response that took effect after a new leader had served a read without them

	LastFault             availability.Fault
	availability.Failover                    // the recovery from the last fault
	DecisionAfter         consensus.Duration // from that fault until the next command of a client was decided

	// Jitter is the largest random delay of a message. ElectionNoise is how much randomness alone can change the
	// duration of an election: the widths of the timeout ranges, plus the jitter of a round trip.
	Jitter, ElectionNoise consensus.Duration
}

// recentDecisionsMax bounds the number of decisions for Hops and CommitLatency.
const recentDecisionsMax = 100

// At measures the run up to the cursor. Its cost is independent of the run's length, except after a long seek, when
// latencies are sorted again.
func At(run *view.Run, at view.Cursor) Metrics {
	metrics := Metrics{
		T: at.T, FirstLeaderAt: -1, FirstDecisionAt: -1, LeaderlessTime: -1,
		CommitLatency: -1, MedianLatency: -1, WorstLatency: -1,
		Failover: availability.NoFailover, DecisionAfter: -1,
	}
	if run.Head() == nil {
		return metrics
	}

	metrics.LeaderWord = run.Protocol.LeaderWord
	metrics.Engine = run.Setup.Engine
	metrics.TakesTurns = run.Protocol.Leadership == spec.LeaderRotating
	at.Events = max(0, min(at.Events, run.Len()))
	fillTolerance(run, &metrics, at.Events)

	counts := run.TrafficBefore(at.Events)
	metrics.MessagesSent = int(counts.Sent)
	metrics.MessagesLost = int(counts.Lost)
	metrics.BytesSent = int(counts.Bytes)
	metrics.CommandMessages = int(counts.CommandMessages)
	metrics.CommandBytes = int(counts.CommandBytes)

	fillDecisions(run, &metrics, at.Events)
	fillLeadership(run, &metrics, at)
	fillRequests(run, &metrics, at)
	fillNoise(run, &metrics, at.Events)
	fillFailover(run, &metrics, at.Events)
	return metrics
}

// fillTolerance fills in the size of the cluster after eventCount events, and how many crashes and Byzantine nodes it
// tolerates.
func fillTolerance(run *view.Run, metrics *Metrics, eventCount int) {
	quorums := run.Quorums(run.State(eventCount))
	metrics.Nodes = quorums.Acceptors.Len()
	metrics.ToleratedCrashes = metrics.Nodes - max(quorums.ElectionSize, quorums.DecisionSize)
	if run.Protocol.IsByzantine() {
		overlap := 2*quorums.DecisionSize - metrics.Nodes // two quorums share this many nodes, and one must be honest
		metrics.ToleratedByzantineNodes = max(0, min(spec.ByzantineMax(metrics.Nodes), overlap-1))
	}
}

// fillDecisions fills in the numbers about the decisions in the first eventCount events.
func fillDecisions(run *view.Run, metrics *Metrics, eventCount int) {
	decisions := run.Index.Decisions
	metrics.Decisions = sort.Search(len(decisions), func(i int) bool { return int(decisions[i].Event) >= eventCount })
	if metrics.Decisions == 0 {
		return
	}
	metrics.Commands = int(decisions[metrics.Decisions-1].CommandsSoFar)
	metrics.FirstDecisionAt = run.Event(int(decisions[0].Event)).T
	metrics.Hops, metrics.CommitLatency = recentMedians(decisions[:metrics.Decisions])
}

// fillLeadership fills in the numbers about leaders, if the algorithm has lasting leaders.
func fillLeadership(run *view.Run, metrics *Metrics, at view.Cursor) {
	hasLeaderRole := slices.ContainsFunc(run.Protocol.Roles, func(r spec.RoleInfo) bool { return r.IsLeader })
	if run.Protocol.Leadership == spec.LeaderNone || !hasLeaderRole {
		return
	}
	metrics.LeaderlessTime, _, _ = run.Index.Meter.Leaderless(availability.Window{To: at.T, Events: at.Events})
	elections := run.Index.EventsByMark[view.MarkElection]
	metrics.Elections = view.CountBefore(elections, at.Events)
	if metrics.Elections > 0 {
		metrics.FirstLeaderAt = run.Event(int(elections[0])).T
	}
}

// fillRequests fills in the numbers about the requests of clients.
func fillRequests(run *view.Run, metrics *Metrics, at view.Cursor) {
	metrics.GivenUp = view.CountBefore(run.Index.GiveUpEvents, at.Events) - view.CountBefore(run.Index.RefusalEvents, at.Events)
	latencies := run.Index.SortedLatencies(at.Events)
	metrics.Answered = len(latencies)
	if len(latencies) > 0 {
		metrics.MedianLatency = latencies[(len(latencies)-1)/2]
		metrics.WorstLatency = latencies[len(latencies)-1]
	}
	metrics.LongestOutage = run.Index.Meter.LongestOutage(availability.Window{To: at.T, Events: at.Events}).Duration()
	metrics.AbsentCounts = run.CountAbsentWrites(at.Events)
	metrics.GhostWrites = len(run.Index.GhostsBefore(at.Events))
}

// recentMedians returns the median hops and the median latency of the last commands that were decided.
func recentMedians(decisions []view.Decision) (medianHops int, medianLatency consensus.Duration) {
	hops := make([]uint8, 0, recentDecisionsMax)
	latencies := make([]consensus.Duration, 0, recentDecisionsMax)
	const lookback = 2 * recentDecisionsMax // some decisions are not commands of clients
	for _, d := range slices.Backward(decisions[max(0, len(decisions)-lookback):]) {
		if d.Hops > 0 && len(hops) < recentDecisionsMax {
			hops = append(hops, d.Hops)
		}
		if d.Latency >= 0 && len(latencies) < recentDecisionsMax {
			latencies = append(latencies, d.Latency)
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

// fillFailover fills in the durations that begin with the last fault in the first eventCount events.
func fillFailover(run *view.Run, metrics *Metrics, eventCount int) {
	metrics.Failover = run.Index.Meter.Failover(eventCount)
	metrics.LastFault = run.Index.Meter.LastFault(eventCount)
	faults := run.Index.EventsByMark[view.MarkFault]
	faultCount := view.CountBefore(faults, eventCount)
	if faultCount == 0 {
		return
	}
	decisions := run.Index.Decisions[:metrics.Decisions]
	i := sort.Search(len(decisions), func(i int) bool { return decisions[i].Event > faults[faultCount-1] })
	var commandsBefore uint32
	if i > 0 {
		commandsBefore = decisions[i-1].CommandsSoFar
	}
	if i = sort.Search(len(decisions), func(i int) bool { return decisions[i].CommandsSoFar > commandsBefore }); i < len(decisions) {
		metrics.DecisionAfter = run.Event(int(decisions[i].Event)).T - metrics.FaultAt
	}
}

// fillNoise fills in Jitter and ElectionNoise after eventCount events. A timeout that is drawn from a range has two
// options, NAME-timeout-min and NAME-timeout-max.
func fillNoise(run *view.Run, metrics *Metrics, eventCount int) {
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

// HasProgressed reports whether a leader was elected or an entry was committed between a moment and the cursor.
func HasProgressed(run *view.Run, since consensus.Time, at view.Cursor) bool {
	first := run.CountEventsUntil(since)
	return slices.ContainsFunc([]view.MarkKind{view.MarkElection, view.MarkCommit}, func(kind view.MarkKind) bool {
		return view.CountBefore(run.Index.EventsByMark[kind], at.Events) > view.CountBefore(run.Index.EventsByMark[kind], first)
	})
}
