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

	// Nodes is the size of the cluster. It tolerates Crashes nodes that are down, and Liars nodes that lie.
	Nodes, Crashes, Liars int

	Sent, Lost int // messages; the network can lose copies too
	Bytes      int // size of the sent messages without their headers

	// Decisions is the number of indexes (slots) that some node knows to be committed (chosen). Commands is the
	// number of client commands among them. Each command counts once.
	Decisions, Commands int
	// Hops is the length of the chain of messages between nodes, from a client's request until some node knew the
	// decision. Two hops are a round trip. It is the median of the last recentMax decided commands, and 0 if there
	// are none.
	Hops int
	// Commit is the time from a client's request until its command was decided: the median of the
	// same commands, -1 when there are none.
	Commit consensus.Duration

	FirstLeader   consensus.Time // when a node first became the leader; -1 also for algorithms without lasting leaders
	FirstDecision consensus.Time // when a node first knew a decision
	Elections     int            // how often a node became the leader
	// Leaderless is the total time without a leader although one could have been elected. A leader counts if it is
	// up and reaches a quorum. A node reaches itself and every node with which it can exchange messages in both
	// directions. Leaderless is -1 for algorithms without lasting leaders.
	Leaderless consensus.Duration

	Done, GivenUp int                // client requests that were answered, and that a client gave up
	Median, Worst consensus.Duration // from a client's request to its answer
	Outage        consensus.Duration // the longest time in which a client waited and none got an answer
	Gone          int                // writes that were acknowledged, and that no leader has any more

	// Fault is the time of the last fault: a crash, a cut, a partition or a dropped message. The next five durations
	// begin then.
	Fault         consensus.Time
	NoticedAfter  consensus.Duration // until a node became a candidate, or a leader without an election
	LeaderAfter   consensus.Duration // until a leader reached a quorum
	DecisionAfter consensus.Duration // until the next command of a client was decided
	ServedAgainIn consensus.Duration // until the first answer after that decision, or to a request made after the fault
	AskedAfter    consensus.Duration // until the request of that answer was last sent; 0 if that was before the fault

	// Jitter is the largest random delay of a message. Chance is how much randomness alone can change the duration
	// of an election: the widths of the timeout ranges, plus the jitter of a round trip.
	Jitter, Chance consensus.Duration
}

// recentMax bounds the number of decisions for Hops and Commit.
const recentMax = 100

// trafficBefore returns the counts of the first n events.
func (s *Run) trafficBefore(n int) traffic {
	x := &s.index.metrics
	if n >= s.Len() {
		return x.now
	}
	k := min(n/trafficEvery, len(x.checkpoints)-1)
	if k < 0 {
		return traffic{}
	}
	c := x.checkpoints[k]
	for i := k * trafficEvery; i < n; i++ {
		c.add(s.Event(i))
	}
	return c
}

// Metrics returns the numbers of the run up to the cursor. The cost does not depend on the length
// of the run, except for a large jump: then many latencies have to be sorted again.
func (s *Run) Metrics(at Cursor) Metrics {
	v := Metrics{T: at.T, FirstLeader: -1, FirstDecision: -1, Leaderless: -1, Commit: -1, Median: -1, Worst: -1,
		Fault: -1, LeaderAfter: -1, DecisionAfter: -1, ServedAgainIn: -1, AskedAfter: -1, NoticedAfter: -1}
	if s.head == nil {
		return v
	}
	n := max(0, min(at.Events, s.Len()))
	at.Events = n
	q := s.Quorums(s.State(n))
	v.Nodes, v.Crashes = q.Among.Len(), q.Among.Len()-max(q.Lead, q.Decide)
	if s.Protocol.IsByzantine() {
		v.Liars = max(0, min(consensus.LiarsMax(v.Nodes), 2*q.Decide-v.Nodes-1)) // two quorums must share an honest node
	}
	c := s.trafficBefore(n)
	v.Sent, v.Lost, v.Bytes = int(c.sent), int(c.lost), int(c.bytes)

	x := &s.index.metrics
	v.Decisions = sort.Search(len(x.decisions), func(i int) bool { return int(x.decisions[i].event) >= n })
	if v.Decisions > 0 {
		v.Commands = int(x.decisions[v.Decisions-1].commands)
		v.FirstDecision = s.Event(int(x.decisions[0].event)).T
		v.Hops, v.Commit = medians(x.decisions[:v.Decisions])
	}

	if !s.Protocol.Leaderless && slices.ContainsFunc(s.Protocol.Roles, func(r consensus.RoleInfo) bool { return r.Leads }) {
		v.Leaderless = s.vacancy(n, at.T)
		marks := s.index.marks[MarkElection]
		v.Elections = countBefore(marks, n)
		if v.Elections > 0 {
			v.FirstLeader = s.Event(int(marks[0])).T
		}
	}

	gaveUp := s.index.gaveUp
	v.GivenUp = countBefore(gaveUp, n) - countBefore(s.index.refused, n)
	if v.Done = s.sortLatencies(n); v.Done > 0 {
		v.Median, v.Worst = x.sorted[(v.Done-1)/2], x.sorted[v.Done-1]
	}
	v.Outage = s.longestOutage(n, at.T)
	v.Gone = len(s.lostWrites(at))
	s.fillNoise(&v, n)
	s.fillSinceFault(&v, n)
	return v
}

// medians returns the median hops and the median time of the last commands that were decided.
func medians(decisions []decision) (int, consensus.Duration) {
	hops, times := make([]uint8, 0, recentMax), make([]consensus.Duration, 0, recentMax)
	for _, d := range slices.Backward(decisions[max(0, len(decisions)-2*recentMax):]) {
		if d.hops > 0 && len(hops) < recentMax {
			hops = append(hops, d.hops)
		}
		if d.latency >= 0 && len(times) < recentMax {
			times = append(times, d.latency)
		}
	}
	if len(hops) == 0 {
		hops = append(hops, 0)
	}
	if len(times) == 0 {
		times = append(times, -1)
	}
	slices.Sort(hops)
	slices.Sort(times)
	return int(hops[len(hops)/2]), times[(len(times)-1)/2]
}

// vacancy returns the total time without a leader although one could have been elected, before event n and time t.
func (s *Run) vacancy(n int, t consensus.Time) consensus.Duration {
	changes := s.index.metrics.leaderships
	k := sort.Search(len(changes), func(i int) bool { return int(changes[i].event) >= n }) - 1
	if k < 0 {
		return 0
	}
	v := changes[k].vacant
	if changes[k].state == vacant {
		v += max(0, t-changes[k].at)
	}
	return v
}

// insertionsMax returns up to how many single insertions or deletions are faster than sorting n latencies again.
func insertionsMax(n int) int { return 32 + n/256 }

// sortLatencies sorts the latencies of the answers before event n, and returns their number.
func (s *Run) sortLatencies(n int) int {
	x := &s.index.metrics
	want := sort.Search(len(x.answers), func(i int) bool { return int(x.answers[i].event) >= n })
	have := len(x.sorted)
	if want-have > insertionsMax(want) || have-want > insertionsMax(have) {
		x.sorted = x.sorted[:0]
		for i := range want {
			x.sorted = append(x.sorted, x.answers[i].latency)
		}
		slices.Sort(x.sorted)
		return want
	}
	for ; have < want; have++ {
		at, _ := slices.BinarySearch(x.sorted, x.answers[have].latency)
		x.sorted = slices.Insert(x.sorted, at, x.answers[have].latency)
	}
	for ; have > want; have-- {
		at, _ := slices.BinarySearch(x.sorted, x.answers[have-1].latency)
		x.sorted = slices.Delete(x.sorted, at, at+1)
	}
	return want
}

// fillSinceFault fills in the durations that begin with the last fault before event n.
func (s *Run) fillSinceFault(v *Metrics, n int) {
	faults := s.index.marks[MarkFault]
	count := countBefore(faults, n)
	if count == 0 {
		return
	}
	fault := int(faults[count-1])
	v.Fault = s.Event(fault).T
	s.fillElection(v, fault, n)
	s.fillRecovery(v, fault, n)
}

// fillElection fills in LeaderAfter and NoticedAfter from the events between a fault and event n.
func (s *Run) fillElection(v *Metrics, fault, n int) {
	x := &s.index.metrics
	if v.Leaderless >= 0 {
		i := sort.Search(len(x.leaderships), func(i int) bool { return int(x.leaderships[i].event) > fault }) - 1
		if i >= 0 && x.leaderships[i].state == hasLeader {
			v.LeaderAfter = 0
		}
		for i++; v.LeaderAfter < 0 && i < len(x.leaderships) && int(x.leaderships[i].event) < n; i++ {
			if x.leaderships[i].state == hasLeader {
				v.LeaderAfter = x.leaderships[i].at - v.Fault
			}
		}
	}
	v.NoticedAfter = v.LeaderAfter
	if i := countBefore(x.candidacies, fault+1); i < len(x.candidacies) && int(x.candidacies[i]) < n {
		if t := s.Event(int(x.candidacies[i])).T - v.Fault; v.LeaderAfter < 0 || t < v.LeaderAfter {
			v.NoticedAfter = t
		}
	}
}

// fillRecovery fills in DecisionAfter, ServedAgainIn and AskedAfter from the events between a fault and event n.
func (s *Run) fillRecovery(v *Metrics, fault, n int) {
	x := &s.index.metrics
	i := sort.Search(len(x.decisions), func(i int) bool { return int(x.decisions[i].event) > fault })
	var commandsBefore uint32
	if i > 0 {
		commandsBefore = x.decisions[i-1].commands
	}
	i += sort.Search(len(x.decisions)-i, func(k int) bool { return x.decisions[i+k].commands > commandsBefore })
	decided := n
	if i < len(x.decisions) && int(x.decisions[i].event) < n {
		decided = int(x.decisions[i].event)
		v.DecisionAfter = s.Event(decided).T - v.Fault
	}
	// Without consensus, a new request can be answered without a new decision: it reads, or it replaces a lost write.
	first := sort.Search(len(x.answers), func(k int) bool { return int(x.answers[k].event) > fault })
	for _, a := range x.answers[first:] {
		event := int(a.event)
		if event >= n {
			return
		}
		if t := s.Event(event).T; event > decided || t-a.latency > v.Fault {
			v.ServedAgainIn, v.AskedAfter = t-v.Fault, max(0, s.Event(s.lastAsked(event)).T-v.Fault)
			return
		}
	}
}

// fillNoise fills in the Jitter and the Chance after n events. A timeout that is drawn from a range has two
// options, NAME-timeout-min and NAME-timeout-max.
func (s *Run) fillNoise(v *Metrics, n int) {
	st := s.State(n)
	v.Jitter = consensus.Duration(s.Dial(st, scenario.Jitter, consensus.None, consensus.None))
	v.Chance = 2 * v.Jitter
	low := map[string]int64{}
	for i := range s.Protocol.Options {
		o := &s.Protocol.Options[i]
		if name, ok := strings.CutSuffix(o.Name, "timeout-min"); ok {
			low[name] = s.Option(st, i)
		} else if name, ok := strings.CutSuffix(o.Name, "timeout-max"); ok {
			v.Chance += consensus.Duration(max(0, s.Option(st, i)-low[name]))
		}
	}
}

// lastAsked returns the event with which a client last sent the request that event n answers.
func (s *Run) lastAsked(n int) int {
	client := s.Event(n).Node
	ops, requests := s.index.ops, s.index.requestsOf(client)
	k := sort.Search(len(requests), func(i int) bool { return int(ops[requests[i]].invoked) > n })
	if k == 0 {
		return n
	}
	invoked := ops[requests[k-1]].invoked
	retries := s.index.metrics.retries
	for i := sort.Search(len(retries), func(i int) bool { return int(retries[i].event) >= n }) - 1; i >= 0 && retries[i].event > invoked; i-- {
		if retries[i].client == client {
			return int(retries[i].event)
		}
	}
	return int(invoked)
}
