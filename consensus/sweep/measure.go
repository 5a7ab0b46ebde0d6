package sweep

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

// Never is the value of a run that ended before the measured thing had happened. It is larger than all other values,
// and JavaScript can hold it exactly.
const Never = 1 << 52

// Measure is a quantity that can be measured in a run. Name is its word in the text of a sweep.
type Measure struct {
	Name, Label, Unit string
	compute           func(*run, window) Point
}

// Measures lists all measures. docs/experiments.md defines them.
var Measures = []*Measure{
	{"leaderless", "Time without a leader", "ms", (*run).leaderlessTime},
	{"elections", "Changes of leader", "", (*run).electionCount},
	{"split-votes", "Split votes", "%", (*run).splitVotePercent},
	{"election-bytes", "Bytes in elections", "", (*run).electionBytes},
	{"commit", "Time to commit", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Apply, 50) }},
	{"latency", "Time to the answer", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Answer, 50) }},
	{"tail", "Time to the answer, 99th percentile", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Answer, 99) }},
	{"outage", "Longest time without an answer", "ms", (*run).longestOutage},
	{"progress", "Runs that go on", "%", (*run).progressPercent},
	{"answered", "Requests answered", "%", (*run).answeredPercent},
	{"throughput", "Throughput", "/s", (*run).throughput},
	{"messages", "Messages for an entry", "", (*run).messagesPerAnswer},
}

func findMeasure(name string) (*Measure, error) {
	if i := slices.IndexFunc(Measures, func(m *Measure) bool { return m.Name == name }); i >= 0 {
		return Measures[i], nil
	}
	return nil, phrase.Errorf("there is no measure {1}; the measures are {2}", strconv.Quote(name), measureNames())
}

func measureNames() string {
	var names []string
	for _, m := range Measures {
		names = append(names, m.Name)
	}
	return strings.Join(names, ", ")
}

func (r *run) eventsIn(w window) []trace.Event {
	first := sort.Search(len(r.events), func(i int) bool { return r.events[i].T >= w.from })
	end := sort.Search(len(r.events), func(i int) bool { return r.events[i].T > w.to })
	return r.events[first:end]
}

// countEvents returns how many events of a window match, and the time of the first match. Without a match, that time is
// the beginning of the window.
func (r *run) countEvents(w window, matches func(*trace.Event) bool) (count int64, firstAt consensus.Time) {
	firstAt = w.from
	events := r.eventsIn(w)
	for i := len(events) - 1; i >= 0; i-- {
		if matches(&events[i]) {
			count, firstAt = count+1, events[i].T
		}
	}
	return count, firstAt
}

func isAnswer(e *trace.Event) bool { return e.Kind == trace.Answer }

func isSentBetweenNodes(e *trace.Event) bool {
	return e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode()
}

// leaderlessTime adds up the periods in which no leader reaches a quorum. Point.At is the beginning of the longest period.
func (r *run) leaderlessTime(w window) Point {
	setup, protocol := &r.script.Setup, r.world.Protocol()
	optionValue := func(i int) int64 { return setup.OptionValue(protocol, protocol.Options[i].Name) }
	quorums := protocol.Quorums(setup.Nodes, optionValue, consensus.RuleSet(0))
	state := trace.NewState(setup.Nodes, setup.Clients)
	total, hasLeader := Point{At: w.from}, false
	var changedAt, longest consensus.Time
	for _, e := range r.eventsIn(window{0, w.to}) {
		switch e.Kind {
		case trace.Role, trace.Boot, trace.Crash, trace.Cut, trace.Heal, trace.Partition, trace.Added, trace.Pause, trace.Wake:
			state.Apply(&e)
		default:
			continue
		}
		if r.hasWorkingLeader(state, quorums.DecisionSize) == hasLeader {
			continue
		}
		hasLeader = !hasLeader
		if hasLeader && e.T > w.from {
			changedAt = max(changedAt, w.from)
			total.Value += int64(e.T - changedAt)
			if e.T-changedAt > longest {
				longest, total.At = e.T-changedAt, changedAt
			}
		}
		changedAt = e.T
	}
	if !hasLeader {
		return Point{Never, max(changedAt, w.from)}
	}
	return total
}

// hasWorkingLeader reports whether some leader can exchange messages with a quorum, itself included.
func (r *run) hasWorkingLeader(state *trace.State, quorum int) bool {
	isRunning := func(n *trace.Node) bool { return n.Up && !n.Pause.Running() }
	for i := range state.Nodes {
		leader, reachable := &state.Nodes[i], 0
		if !isRunning(leader) || !r.world.Protocol().Roles[leader.Role].IsLeader {
			continue
		}
		for k := range state.Nodes {
			a, b := leader.ID, state.Nodes[k].ID
			connected := !state.Partitioned(a, b) && !state.Cuts[a].Has(b) && !state.Cuts[b].Has(a)
			if isRunning(&state.Nodes[k]) && connected {
				reachable++
			}
		}
		if reachable >= quorum {
			return true
		}
	}
	return false
}

// electionCount counts how often a node becomes the leader.
func (r *run) electionCount(w window) Point {
	n, firstAt := r.countEvents(w, r.isElection)
	return Point{n * One, firstAt}
}

// splitVotePercent returns 100% if no node wins the first term that begins in the window, and otherwise 0%.
func (r *run) splitVotePercent(w window) Point {
	p := Point{At: w.from}
	var firstTerm consensus.Term
	var terms [consensus.NodesMax + 1]consensus.Term
	for _, e := range r.eventsIn(w) {
		if e.Kind == trace.Term {
			terms[e.Node] = e.Term
			if firstTerm == 0 && e.Term > 0 {
				firstTerm, p = e.Term, Point{100 * One, e.T}
			}
		} else if r.isElection(&e) && terms[e.Node] == firstTerm {
			return Point{0, p.At}
		}
	}
	return p
}

// electionBytes adds up the sizes of the messages from and to candidates.
func (r *run) electionBytes(w window) Point {
	p := Point{At: w.from}
	var isCandidate [consensus.NodesMax + 1]bool
	for _, e := range r.eventsIn(w) {
		switch {
		case e.Kind == trace.Role:
			isCandidate[e.Node] = r.world.Protocol().Roles[e.Sub].CollectsVotes && !r.isElection(&e)
		case e.Kind == trace.Crash:
			isCandidate[e.Node] = false
		case isSentBetweenNodes(&e) && (isCandidate[e.Node] || isCandidate[e.Peer]):
			p.Value += int64(e.C) * One
		}
	}
	return p
}

// waitPercentile returns a percentile of the times from a request until it is applied somewhere, or answered. It counts
// the requests that were made in the window, and were applied or answered before the run ended.
func (r *run) waitPercentile(w window, endKind trace.Kind, percent int) Point {
	var waits []Point
	var openRequests [consensus.ClientsMax]*trace.Event // by client: its Invoke
	events := r.eventsIn(window{w.from, r.script.Duration})
	for i := range events {
		e, client := &events[i], events[i].Node
		if e.Kind == trace.Apply {
			client = e.Peer
		}
		if !client.IsClient() {
			continue
		}
		switch request := &openRequests[client-consensus.ClientFirst]; {
		case e.Kind == trace.Invoke && e.T <= w.to:
			*request = e
		case e.Kind == endKind && *request != nil && (*request).B == e.B:
			waits = append(waits, Point{int64(e.T - (*request).T), (*request).T})
			*request = nil
		}
	}
	if len(waits) == 0 {
		return Point{Never, w.from}
	}
	slices.SortStableFunc(waits, func(a, b Point) int { return cmp.Compare(a.Value, b.Value) })
	return waits[Rank(len(waits), percent)]
}

// Rank returns the index of a percentile among n sorted values, by the nearest-rank method. percent is from 0 to 100.
func Rank(n, percent int) int { return max((n*percent+99)/100-1, 0) }

// longestOutage returns the longest time between two answers. It is Never if the second half of the window has no answer.
func (r *run) longestOutage(w window) Point {
	longest, gapStart := Point{At: w.from}, w.from
	endGap := func(t consensus.Time) {
		if int64(t-gapStart) > longest.Value {
			longest = Point{int64(t - gapStart), gapStart}
		}
		gapStart = t
	}
	for _, e := range r.eventsIn(w) {
		if isAnswer(&e) {
			endGap(e.T)
		}
	}
	if gapStart < (w.from+w.to)/2 {
		return Point{Never, gapStart}
	}
	endGap(w.to)
	return longest
}

// progressPercent is 100% if the second half of the window has an answer, and otherwise 0%.
func (r *run) progressPercent(w window) Point {
	p := r.longestOutage(w)
	if p.Value == Never {
		return Point{0, p.At}
	}
	return Point{100 * One, p.At}
}

// answeredPercent compares the answers with the requests that the load should have made. It may have made fewer,
// because it waits while all clients are busy.
func (r *run) answeredPercent(w window) Point {
	answers, _ := r.countEvents(w, isAnswer)
	requestsMade, _ := r.countEvents(w, func(e *trace.Event) bool { return e.Kind == trace.Invoke && e.Node.IsClient() })
	const pacePeriod = 1000 * int64(consensus.Second) // The dial counts thousandths of a request per second.
	requestsDue := mulDiv(r.script.Setup.Dials[scenario.Pace], int64(w.to-w.from), pacePeriod)
	return Point{min(mulDiv(answers, 100*One, max(requestsMade, requestsDue, 1)), 100*One), r.longestOutage(w).At}
}

// throughput returns the number of answers per second.
func (r *run) throughput(w window) Point {
	answers, firstAt := r.countEvents(w, isAnswer)
	return Point{mulDiv(answers*One, int64(consensus.Second), int64(w.to-w.from)), firstAt}
}

// messagesPerAnswer divides the messages between nodes by the answered requests.
func (r *run) messagesPerAnswer(w window) Point {
	answers, firstAt := r.countEvents(w, isAnswer)
	if answers == 0 {
		return Point{Never, firstAt}
	}
	sent, _ := r.countEvents(w, isSentBetweenNodes)
	return Point{sent * One / answers, firstAt}
}
