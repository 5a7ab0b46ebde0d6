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
	measure           func(*run, window) Point
}

// Measures lists all measures. docs/experiments.md defines them.
var Measures = []*Measure{
	{"leaderless", "Time without a leader", "ms", (*run).leaderless},
	{"elections", "Changes of leader", "", (*run).elections},
	{"split-votes", "Split votes", "%", (*run).splitVote},
	{"election-bytes", "Bytes in elections", "", (*run).electionBytes},
	{"commit", "Time to commit", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Apply, 50) }},
	{"latency", "Time to the answer", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Answer, 50) }},
	{"tail", "Time to the answer, 99th percentile", "ms", func(r *run, w window) Point { return r.waitPercentile(w, trace.Answer, 99) }},
	{"outage", "Longest time without an answer", "ms", (*run).outage},
	{"progress", "Runs that go on", "%", (*run).progress},
	{"answered", "Requests answered", "%", (*run).answered},
	{"throughput", "Throughput", "/s", (*run).throughput},
	{"messages", "Messages for an entry", "", (*run).messages},
}

func measureNamed(name string) (*Measure, error) {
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

// within returns the events of a window.
func (r *run) within(w window) []trace.Event {
	first := sort.Search(len(r.events), func(i int) bool { return r.events[i].T >= w.from })
	end := sort.Search(len(r.events), func(i int) bool { return r.events[i].T > w.to })
	return r.events[first:end]
}

// count returns how many events of a window match, and the time of the first match. Without a match, that time is the
// beginning of the window.
func (r *run) count(w window, matches func(*trace.Event) bool) (n int64, first consensus.Time) {
	first = w.from
	events := r.within(w)
	for i := len(events) - 1; i >= 0; i-- {
		if matches(&events[i]) {
			n, first = n+1, events[i].T
		}
	}
	return n, first
}

func isAnswer(e *trace.Event) bool { return e.Kind == trace.Answer }

func isSentBetweenNodes(e *trace.Event) bool {
	return e.Kind == trace.Send && e.Node.IsNode() && e.Peer.IsNode()
}

// leaderless adds up the times in which no leader reaches a quorum. The point is at the beginning of the longest.
func (r *run) leaderless(w window) Point {
	setup, protocol := &r.script.Setup, r.world.Protocol()
	quorums := protocol.Quorums(setup.Nodes, func(i int) int64 { return setup.Option(protocol, protocol.Options[i].Name) }, 0)
	state := trace.NewState(setup.Nodes, setup.Clients)
	p, led := Point{At: w.from}, false
	var since, longest consensus.Time
	for _, e := range r.within(window{0, w.to}) {
		switch e.Kind {
		case trace.Role, trace.Boot, trace.Crash, trace.Cut, trace.Heal, trace.Partition, trace.Added, trace.Pause, trace.Wake:
			state.Apply(&e)
		default:
			continue
		}
		if r.hasWorkingLeader(state, quorums.Decide) == led {
			continue
		}
		led = !led
		if led && e.T > w.from {
			since = max(since, w.from)
			p.Value += int64(e.T - since)
			if e.T-since > longest {
				longest, p.At = e.T-since, since
			}
		}
		since = e.T
	}
	if !led {
		return Point{Never, max(since, w.from)}
	}
	return p
}

// hasWorkingLeader reports whether some leader can exchange messages with a quorum, itself included.
func (r *run) hasWorkingLeader(state *trace.State, quorum int) bool {
	works := func(n *trace.Node) bool { return n.Up && !n.Pause.Running() }
	for i := range state.Nodes {
		leader, reached := &state.Nodes[i], 0
		if !works(leader) || !r.world.Protocol().Roles[leader.Role].Leads {
			continue
		}
		for k := range state.Nodes {
			a, b := leader.ID, state.Nodes[k].ID
			if works(&state.Nodes[k]) && !state.Partitioned(a, b) && !state.Cuts[a].Has(b) && !state.Cuts[b].Has(a) {
				reached++
			}
		}
		if reached >= quorum {
			return true
		}
	}
	return false
}

// elections counts how often a node becomes the leader.
func (r *run) elections(w window) Point {
	n, first := r.count(w, r.isElection)
	return Point{n * One, first}
}

// splitVote returns 100% if no node wins the first term that begins in the window, and otherwise 0%.
func (r *run) splitVote(w window) Point {
	p := Point{At: w.from}
	var first consensus.Term
	var terms [consensus.NodesMax + 1]consensus.Term
	for _, e := range r.within(w) {
		if e.Kind == trace.Term {
			terms[e.Node] = e.Term
			if first == 0 && e.Term > 0 {
				first, p = e.Term, Point{100 * One, e.T}
			}
		} else if r.isElection(&e) && terms[e.Node] == first {
			return Point{0, p.At}
		}
	}
	return p
}

// electionBytes adds up the sizes of the messages from and to candidates.
func (r *run) electionBytes(w window) Point {
	p := Point{At: w.from}
	var seeks [consensus.NodesMax + 1]bool
	for _, e := range r.within(w) {
		switch {
		case e.Kind == trace.Role:
			seeks[e.Node] = r.world.Protocol().Roles[e.Sub].Seeks && !r.isElection(&e)
		case e.Kind == trace.Crash:
			seeks[e.Node] = false
		case isSentBetweenNodes(&e) && (seeks[e.Node] || seeks[e.Peer]):
			p.Value += int64(e.C) * One
		}
	}
	return p
}

// waitPercentile returns a percentile of the times from a request until it is applied somewhere, or answered. It counts
// the requests that were made in the window, and were applied or answered before the run ended.
func (r *run) waitPercentile(w window, until trace.Kind, percent int) Point {
	var waits []Point
	var open [consensus.ClientsMax]*trace.Event // by client: its Invoke
	events := r.within(window{w.from, r.script.For})
	for i := range events {
		e, client := &events[i], events[i].Node
		if e.Kind == trace.Apply {
			client = e.Peer
		}
		if !client.IsClient() {
			continue
		}
		switch request := &open[client-consensus.ClientFirst]; {
		case e.Kind == trace.Invoke && e.T <= w.to:
			*request = e
		case e.Kind == until && *request != nil && (*request).B == e.B:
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

// outage returns the longest time between two answers. It is Never if the second half of the window has no answer.
func (r *run) outage(w window) Point {
	p, last := Point{At: w.from}, w.from
	endGap := func(t consensus.Time) {
		if int64(t-last) > p.Value {
			p = Point{int64(t - last), last}
		}
		last = t
	}
	for _, e := range r.within(w) {
		if isAnswer(&e) {
			endGap(e.T)
		}
	}
	if last < (w.from+w.to)/2 {
		return Point{Never, last}
	}
	endGap(w.to)
	return p
}

// progress is 100% if the second half of the window has an answer, and otherwise 0%.
func (r *run) progress(w window) Point {
	p := r.outage(w)
	if p.Value == Never {
		return Point{0, p.At}
	}
	return Point{100 * One, p.At}
}

// answered compares the answers with the requests that were due. The load waits while all clients are busy, so
// fewer requests may have been made.
func (r *run) answered(w window) Point {
	answers, _ := r.count(w, isAnswer)
	made, _ := r.count(w, func(e *trace.Event) bool { return e.Kind == trace.Invoke && e.Node.IsClient() })
	due := scale(r.script.Setup.Dials[scenario.Pace], int64(w.to-w.from), 1000*int64(consensus.Second))
	return Point{min(scale(answers, 100*One, max(made, due, 1)), 100*One), r.outage(w).At}
}

// throughput returns the number of answers per second.
func (r *run) throughput(w window) Point {
	answers, first := r.count(w, isAnswer)
	return Point{scale(answers*One, int64(consensus.Second), int64(w.to-w.from)), first}
}

// messages divides the messages between nodes by the answered requests.
func (r *run) messages(w window) Point {
	answers, first := r.count(w, isAnswer)
	if answers == 0 {
		return Point{Never, first}
	}
	sent, _ := r.count(w, isSentBetweenNodes)
	return Point{sent * One / answers, first}
}
