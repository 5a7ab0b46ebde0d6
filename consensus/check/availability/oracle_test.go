package availability

import (
	"math/rand/v2"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

const modelNodes = 5

// model is a cluster that changes at random. It shares no code with trace.State or Quorums. Its index is the NodeID.
type model [modelNodes + 1]struct {
	isUp, isPaused, leads bool
	group                 int
	cut, lossy            [modelNodes + 1]bool
	members               consensus.Membership
}

func (m *model) hasUsableLeader() bool {
	for id, n := range m {
		hasMajority := func(voters consensus.NodeSet) bool {
			margin := 0
			for _, v := range voters.Members() {
				if p := m[v]; p.isUp && !p.isPaused && p.group == n.group && !n.cut[v] && !p.cut[id] && !n.lossy[v] && !p.lossy[id] {
					margin++
				} else {
					margin--
				}
			}
			return margin > 0 || voters.Len() == 0
		}
		if n.leads && !n.isPaused && hasMajority(n.members.Voters) && hasMajority(n.members.Outgoing) {
			return true
		}
	}
	return false
}

// change makes one random change, and returns its events.
func (m *model) change(r *rand.Rand) (events []trace.Event) {
	id := consensus.NodeID(1 + r.IntN(modelNodes))
	peer := (id+consensus.NodeID(r.IntN(modelNodes-1)))%modelNodes + 1
	n, e, isFault := &m[id], trace.Event{Node: id}, r.IntN(3) == 0
	switch choice := r.IntN(7); {
	case !n.isUp:
		n.isUp, e.Kind = true, trace.Boot
		return append([]trace.Event{e}, m.reconfigure(id, r)...)
	case n.isPaused:
		n.isPaused, e.Kind = false, trace.Wake
	case choice == 0 && isFault:
		n.isUp, n.leads, e.Kind = false, false, trace.Crash
	case choice == 1 && isFault:
		n.isPaused, e.Kind, e.B = true, trace.Pause, 1
	case choice == 2:
		if n.cut[peer], e.Kind, e.Peer = isFault, trace.Heal, peer; isFault {
			e.Kind = trace.Cut
		}
	case choice == 3:
		if n.lossy[peer], e.Kind, e.Peer, e.Sub, e.A = isFault, trace.Parameter, peer, uint8(scenario.LossRate), scenario.Million-1; isFault {
			e.A++
		}
	case choice == 4:
		groups := make([]consensus.NodeSet, 1+r.IntN(3))
		for i, k := range r.Perm(modelNodes) {
			m[k+1].group = i % len(groups)
			groups[i%len(groups)].Add(consensus.NodeID(k + 1))
		}
		for i, group := range groups {
			events = append(events, trace.Event{Kind: trace.Partition, Sub: uint8(i), A: uint32(group[0])})
		}
		return events
	case choice == 5:
		return m.reconfigure(id, r)
	default:
		if n.leads, e.Kind = !n.leads, trace.Role; n.leads {
			e.Sub = 1
		}
	}
	return []trace.Event{e}
}

func (m *model) reconfigure(id consensus.NodeID, r *rand.Rand) (events []trace.Event) {
	someNodes := func() consensus.NodeSet { return consensus.FirstNodes(modelNodes).Masked(r.Int64N(1 << modelNodes)) }
	if m[id].members = (consensus.Membership{Voters: someNodes()}); r.IntN(2) == 0 {
		m[id].members.Outgoing = someNodes()
	}
	var out consensus.Effects
	out.NoteMembers(&m[id].members, 1)
	for _, note := range out.Notes {
		events = append(events, trace.Event{Kind: trace.Members, Node: id, Sub: note.Sub, Term: note.Term, A: note.A})
	}
	return events
}

// The model changes at even times, and is sampled at every time. Windows begin and end at odd times.
func TestLeaderlessPeriodsMatchSampling(t *testing.T) {
	const changes = 200
	protocol := &spec.Protocol{Roles: []spec.RoleInfo{{}, {IsLeader: true}}, Operations: []spec.OperationInfo{{ChangesMembers: true}}}
	for seed := range uint64(100) {
		r, cluster, meter := rand.New(rand.NewPCG(seed, 0)), new(model), NewMeter(Cluster{protocol, &scenario.Setup{Nodes: modelNodes}}, nil)
		var isLed [changes]bool
		var eventCounts [changes]int
		lastFault := -1
		for i := range changes {
			for _, e := range cluster.change(r) {
				e.T = consensus.Time(2 * i)
				meter.Observe(&e)
				if IsFault(&e) {
					lastFault = i
				}
			}
			isLed[i], eventCounts[i] = cluster.hasUsableLeader(), meter.eventCount
			if lastFault >= 0 {
				want := consensus.Duration(max(-1, 2*slices.Index(isLed[lastFault:], true)))
				if got := meter.Failover(meter.eventCount).LeaderAfter; got != want {
					t.Fatalf("seed %d, change %d: a leader is usable %v after the fault, want %v", seed, i, got, want)
				}
			}
		}
		for end := 1; end < changes; end++ {
			w := Window{From: consensus.Time(2*r.IntN(end) + 1), To: consensus.Time(2*end + 1), Events: eventCounts[end]}
			outages, wantTotal := []Outage{{From: w.From, To: w.From}}, consensus.Duration(0)
			for now := w.From; now < w.To; now++ {
				if isLed[now/2] {
					continue
				}
				if wantTotal++; outages[len(outages)-1].To != now {
					outages = append(outages, Outage{From: now})
				}
				o := &outages[len(outages)-1]
				o.To, o.Ongoing = now+1, now+1 == w.To
			}
			wantLongest, wantLast := slices.MaxFunc(outages, func(a, b Outage) int { return int(a.Duration() - b.Duration()) }), outages[len(outages)-1]
			if total, longest, last := meter.Leaderless(w); total != wantTotal || longest != wantLongest || last != wantLast {
				t.Fatalf("seed %d, window %v: total %v, longest %v, last %v; want %v, %v, %v", seed, w, total, longest, last, wantTotal, wantLongest, wantLast)
			}
		}
	}
}

// longestUnanswered tries every period that lies between two events of clients, or lasts until the end of the window.
func longestUnanswered(events []trace.Event, w Window) (longest consensus.Duration) {
	isOpenAfter, waiting := make([]bool, len(events)), map[consensus.NodeID]bool{}
	for i, e := range events {
		if waiting[e.Node] = true; e.Kind == trace.Response || e.Kind == trace.GiveUp {
			delete(waiting, e.Node)
		}
		isOpenAfter[i] = len(waiting) > 0
	}
	events = append(slices.Clone(events), trace.Event{T: w.To})
	for from := range isOpenAfter {
		for to := from + 1; to < len(events) && isOpenAfter[from]; to++ {
			e := events[to]
			if isIdleTooLong := !isOpenAfter[to-1] && e.T > events[to-1].T+500*consensus.Millisecond; isIdleTooLong {
				break
			}
			longest = max(longest, e.T-max(events[from].T, w.From))
			if e.Kind == trace.Response {
				break
			}
		}
	}
	return longest
}

// Many events share their time. Each window is measured after the whole run, as when the page seeks backward.
func TestUnansweredPeriodsMatchBruteForce(t *testing.T) {
	for seed := range uint64(300) {
		r, meter := rand.New(rand.NewPCG(seed, 0)), NewMeter(Cluster{&spec.Protocol{Leadership: spec.LeaderNone}, &scenario.Setup{Nodes: 1}}, nil)
		events, isWaiting, now := make([]trace.Event, 40), map[int]bool{}, consensus.Time(0)
		for i := range events {
			client, kind := 1+r.IntN(1+int(seed%3)), trace.Invoke
			if isWaiting[client] {
				kind = []trace.Kind{trace.Retry, trace.Response, trace.GiveUp}[r.IntN(3)]
			}
			now += consensus.Time(r.IntN(2)*r.IntN(20)) * 50 * consensus.Millisecond
			events[i], isWaiting[client] = clientEvent(kind, client, now), kind == trace.Invoke || kind == trace.Retry
			meter.Observe(&events[i])
		}
		for end, next := range events {
			w := Window{From: consensus.Time(r.Int64N(int64(next.T) + 1)), To: next.T, Events: end}
			if got, want := meter.LongestOutage(w), longestUnanswered(events[:end], w); got.Duration() != want {
				t.Fatalf("seed %d, window %+v: got %+v, want a length of %v", seed, w, got, want)
			}
		}
	}
}
