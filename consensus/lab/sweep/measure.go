package sweep

import (
	"cmp"
	"slices"
	"sort"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/sorting"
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
	{"elections", "Leader changes", "", (*run).electionCount},
	{"split-votes", "Split votes", "%", (*run).splitVotePercent},
	{"election-bytes", "Election traffic", "", (*run).electionBytes},
	{"commit", "Commit latency", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Apply, 50) }},
	{"latency", "Latency", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Response, 50) }},
	{"tail", "Latency, 99th percentile", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Response, 99) }},
	{"outage", "Longest outage", "ms", (*run).longestOutage},
	{"failover", "Failover time", "ms", (*run).failoverTime},
	{"progress", "Runs that make progress", "%", (*run).progressPercent},
	{"answered", "Requests served", "%", (*run).answeredPercent},
	{"failed", "Failed requests", "%", (*run).failedPercent},
	{"throughput", "Throughput", "/s", (*run).throughput},
	{"messages", "Messages per entry", "", (*run).messagesPerResponse},
}

func findMeasure(name string) (*Measure, error) {
	if i := slices.IndexFunc(Measures, func(m *Measure) bool { return m.Name == name }); i >= 0 {
		return Measures[i], nil
	}
	return nil, phrase.Errorf("unknown metric {1}; the metrics are {2}", strconv.Quote(name), measureNames())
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
			count++
			firstAt = events[i].T
		}
	}
	return count, firstAt
}

func isResponse(e *trace.Event) bool { return e.Kind == trace.Response }

func isSentBetweenNodes(e *trace.Event) bool {
	return e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode()
}

// meterWindow returns a window for r.meter, which may have observed events after its end.
func (r *run) meterWindow(w window) availability.Window {
	return availability.Window{From: w.from, To: w.to, Events: len(r.eventsIn(window{0, w.to}))}
}

// leaderlessTime adds up the periods without a usable leader. Point.At is the beginning of the longest period. The value
// is Never if the window ends in such a period.
func (r *run) leaderlessTime(w window) Point {
	total, longest, last := r.meter.Leaderless(r.meterWindow(w))
	if last.Ongoing {
		return Point{Never, last.From}
	}
	return Point{int64(total), longest.From}
}

// failoverTime returns the time from the last fault of the window until a client is served. It is 0 without a fault.
func (r *run) failoverTime(w window) Point {
	switch f := r.meter.Failover(r.meterWindow(w).Events); {
	case f.FaultAt < w.from:
		return Point{0, w.from}
	case f.ServedAfter < 0:
		return Point{Never, f.FaultAt}
	default:
		return Point{int64(f.ServedAfter), f.FaultAt}
	}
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
	var terms [consensus.NodesMax + 1]consensus.Term // by node
	for _, e := range r.eventsIn(w) {
		if e.Kind == trace.Term {
			terms[e.Node] = e.Term
			if firstTerm == 0 && e.Term > 0 {
				firstTerm = e.Term
				p = Point{100 * One, e.T}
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
			isCandidate[e.Node] = r.world.Protocol().Roles[e.Role()].CollectsVotes && !r.isElection(&e)
		case e.Kind == trace.Crash:
			isCandidate[e.Node] = false
		case isSentBetweenNodes(&e) && (isCandidate[e.Node] || isCandidate[e.Peer]):
			p.Value += int64(e.MessageSize()) * One
		}
	}
	return p
}

// waitPercentile returns a percentile of requestWaits, or Never if there are none.
func (r *run) waitPercentile(w window, endKind trace.Kind, percent int) Point {
	waits := r.requestWaits(w, endKind)
	if len(waits) == 0 {
		return Point{Never, w.from}
	}
	sorting.StableFunc(waits, func(a, b Point) int { return cmp.Compare(a.Value, b.Value) })
	return waits[Rank(len(waits), percent)]
}

// requestWaits returns the time from each request of the window to its first event of endKind, which is Apply or Response.
// It leaves out requests that have no such event before the run ends.
func (r *run) requestWaits(w window, endKind trace.Kind) (waits []Point) {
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
		clientIndex := client - consensus.ClientFirst
		switch request := openRequests[clientIndex]; {
		case e.Kind == trace.Invoke && e.T <= w.to:
			openRequests[clientIndex] = e
		case e.Kind == endKind && request != nil && request.Seq() == e.Seq():
			waits = append(waits, Point{int64(e.T - request.T), request.T})
			openRequests[clientIndex] = nil
		}
	}
	return waits
}

// Rank returns the index of a percentile among n sorted values, by the nearest-rank method. percent is from 0 to 100.
func Rank(n, percent int) int { return max((n*percent+99)/100-1, 0) }

// longestOutage returns the meter's longest outage. It is Never if the second half of the window has no response.
func (r *run) longestOutage(w window) Point {
	longest := r.meter.LongestOutage(r.meterWindow(w))
	if responses, _ := r.countEvents(window{(w.from + w.to) / 2, w.to}, isResponse); responses == 0 {
		return Point{Never, longest.From}
	}
	return Point{int64(longest.Duration()), longest.From}
}

// progressPercent is 100% if the second half of the window has a response, and otherwise 0%.
func (r *run) progressPercent(w window) Point {
	p := r.longestOutage(w)
	if p.Value == Never {
		return Point{0, p.At}
	}
	return Point{100 * One, p.At}
}

// answeredPercent returns the responses as a share of the requests that the load should have made. The load may have made
// fewer, because it waits while all clients are busy.
func (r *run) answeredPercent(w window) Point {
	responses, _ := r.countEvents(w, isResponse)
	requestsMade, _ := r.countEvents(w, func(e *trace.Event) bool { return e.Kind == trace.Invoke && e.Node.IsClient() })
	const pacePeriod = 1000 * int64(consensus.Second) // The parameter Pace counts thousandths of a request per second.
	requestsDue := mulDiv(r.script.Setup.Parameters[scenario.Pace], int64(w.to-w.from), pacePeriod)
	percent := mulDiv(responses, 100*One, max(requestsMade, requestsDue, 1))
	return Point{min(percent, 100*One), r.longestOutage(w).At}
}

// failedPercent returns the share of the requests that end without a result, among all that end in the window.
func (r *run) failedPercent(w window) Point {
	responses, _ := r.countEvents(w, isResponse)
	failures, firstAt := r.countEvents(w, func(e *trace.Event) bool { return e.Kind == trace.GiveUp })
	return Point{mulDiv(failures, 100*One, max(responses+failures, 1)), firstAt}
}

// throughput returns the number of responses per second.
func (r *run) throughput(w window) Point {
	responses, firstAt := r.countEvents(w, isResponse)
	return Point{mulDiv(responses*One, int64(consensus.Second), int64(w.to-w.from)), firstAt}
}

// messagesPerResponse divides the messages between nodes by the answered requests.
func (r *run) messagesPerResponse(w window) Point {
	responses, firstAt := r.countEvents(w, isResponse)
	if responses == 0 {
		return Point{Never, firstAt}
	}
	sent, _ := r.countEvents(w, isSentBetweenNodes)
	return Point{sent * One / responses, firstAt}
}
