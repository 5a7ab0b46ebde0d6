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

const ms = consensus.Millisecond

// meterUnderLoad returns a Meter for a load of some requests per second. An Invoke is a read if its A is 1.
func meterUnderLoad(pace int64) *Meter {
	setup := scenario.Setup{Nodes: 1}
	setup.Parameters[scenario.Pace] = 1000 * pace
	return NewMeter(Cluster{&spec.Protocol{Leadership: spec.LeaderNone}, &setup}, func(e *trace.Event) bool { return e.A == 1 })
}

func TestOutagesAtOneRequestPerSecond(t *testing.T) {
	at := func(kind trace.Kind, isRead uint32) func(int, consensus.Time) trace.Event {
		return func(client int, milliseconds consensus.Time) trace.Event {
			return trace.Event{Kind: kind, Node: consensus.Client(client), T: milliseconds * ms, A: isRead}
		}
	}
	write, read, serve, fail := at(trace.Invoke, 0), at(trace.Invoke, 1), at(trace.Response, 0), at(trace.GiveUp, 0)
	type events = []trace.Event

	for name, c := range map[string]struct {
		events events
		want   [][2]consensus.Time // in milliseconds
	}{
		"one write asks the wrong node": {events{write(1, 0), write(2, 1000), serve(2, 1010)}, nil},
		"one write fails":               {events{write(1, 0), fail(1, 10), write(1, 1000), serve(1, 1010)}, nil},
		"one write takes long":          {events{write(1, 0), serve(1, 900)}, [][2]consensus.Time{{0, 900}}},
		"the next write takes long too": {events{write(1, 0), write(2, 1000), serve(2, 1500)}, [][2]consensus.Time{{0, 1500}}},
		"two writes fail": {
			events{write(1, 0), fail(1, 10), write(1, 1000), fail(1, 1010), write(1, 2000), serve(1, 2010)},
			[][2]consensus.Time{{0, 2010}},
		},
		"two writes wait": {events{write(1, 0), write(2, 100), write(3, 1000), serve(3, 1010)}, [][2]consensus.Time{{0, 1010}}},
		"a read does not overtake a write": {
			events{write(1, 0), write(2, 5), serve(1, 10), read(1, 1000), serve(1, 1010), write(1, 2000), write(3, 3000), write(4, 4000), serve(4, 4010)},
			[][2]consensus.Time{{10, 4010}},
		},
		"a write is left over from an outage": {
			events{write(1, 0), write(2, 1000), serve(1, 1100), write(1, 2000), serve(1, 2010)},
			[][2]consensus.Time{{0, 1100}},
		},
		"an overtaken write does not move the beginning": {
			events{write(1, 0), write(2, 1000), serve(2, 1010), write(2, 1900), serve(2, 5000)},
			[][2]consensus.Time{{1900, 5000}},
		},
		"a write is in flight at the last response": {
			events{write(1, 0), write(2, 5), serve(1, 10), write(1, 1000), serve(1, 5000)},
			[][2]consensus.Time{{10, 5000}},
		},
		"a read comes between two silences": {
			events{read(1, 0), serve(1, 2000), write(1, 3000), serve(1, 5000)},
			[][2]consensus.Time{{0, 5000}},
		},
		"a write comes between them": {
			events{write(1, 0), serve(1, 2000), write(1, 3000), serve(1, 5000)},
			[][2]consensus.Time{{0, 2000}, {3000, 5000}},
		},
		"nobody asks between them": {
			events{read(1, 0), serve(1, 2000), write(1, 3501), serve(1, 5000)},
			[][2]consensus.Time{{0, 2000}, {3501, 5000}},
		},
	} {
		m := meterUnderLoad(1)
		var before []Findings // just before each event
		for i, e := range c.events {
			before = append(before, m.Findings(Window{To: e.T, Events: i}))
			m.Observe(&e)
		}
		for i, e := range c.events {
			if got := m.Findings(Window{To: e.T, Events: i}); !slices.Equal(got, before[i]) {
				t.Errorf("%s: later events turn %+v into %+v", name, before[i], got)
			}
		}

		w := Window{To: c.events[len(c.events)-1].T, Events: len(c.events)}
		got := m.Findings(w).Of(FoundOutage)
		if len(got) != len(c.want) {
			t.Errorf("%s: got %+v, want %v", name, got, c.want)
			continue
		}
		for i, o := range got {
			hasReads := slices.ContainsFunc(c.events, func(e trace.Event) bool { return e.Kind == trace.Response && e.T > o.From && e.T < o.To })
			if o.From != c.want[i][0]*ms || o.To != c.want[i][1]*ms || o.HasReads != hasReads {
				t.Errorf("%s: got %+v, want %v", name, o.Outage, c.want[i])
			}
			if late := (Window{From: o.To - 1, To: w.To, Events: w.Events}); m.Widened(late).From != o.From {
				t.Errorf("%s: a window that begins late in %+v is widened to %+v", name, o.Outage, m.Widened(late))
			}
		}
		if longest := m.LongestOutage(w); len(got) == 0 && longest.Duration() >= OutageMin {
			t.Errorf("%s: there is no outage, but the longest is %+v", name, longest)
		}
	}
}

// service is a made-up system that is down at known times. It knows nothing of how outages are measured.
type service struct {
	downtimes   [][2]consensus.Time
	servesReads bool // while it is down, a replica answers reads, but only after patience
	failsWrites bool // while it is down, writes fail at once
	patience    consensus.Duration
}

// end returns when and how a request ends. One that meets a downtime is repeated after each patience.
func (s service) end(now consensus.Time, isRead bool) (consensus.Time, trace.Kind) {
	const latency = 10 * ms
	for _, down := range s.downtimes {
		switch {
		case now < down[0] || now >= down[1]:
		case isRead && s.servesReads:
			return max(now, down[0]+s.patience) + latency, trace.Response
		case !isRead && s.failsWrites:
			return now + latency, trace.GiveUp
		default:
			return s.end(now+s.patience, isRead)
		}
	}
	return now + latency, trace.Response
}

// run gives each request of a load to an idle client, as soon as there is one. At most two reads follow each other.
func (s service) run(r *rand.Rand, m *Meter, interval consensus.Duration, clients int, until consensus.Time) {
	ends, due, reads := make([]trace.Event, clients), interval, 0
	for now := consensus.Time(0); now < until; now += 10 * ms {
		for _, i := range r.Perm(clients) {
			if ends[i].Node != consensus.None && ends[i].T <= now {
				m.Observe(&ends[i])
				ends[i] = trace.Event{}
			}
			if ends[i].Node != consensus.None || now < due {
				continue
			}

			invoke := clientEvent(trace.Invoke, i+1, now)
			if reads = (reads + 1) * r.IntN(2) % 3; reads > 0 {
				invoke.A = 1
			}
			m.Observe(&invoke)

			end, kind := s.end(now, reads > 0)
			ends[i], due = clientEvent(kind, i+1, end), max(due+interval, now)
		}
	}
}

func TestThereIsOneOutageForEachDowntimeAtAnyPace(t *testing.T) {
	const second, cycle = consensus.Second, 40 * consensus.Second
	for seed := range uint64(400) {
		r, pace := rand.New(rand.NewPCG(seed, 0)), 1+int64(seed%20)
		s := service{servesReads: r.IntN(2) == 0, failsWrites: r.IntN(2) == 0, patience: consensus.Duration(10+r.IntN(600)) * 10 * ms}
		for i := range consensus.Time(1 + r.IntN(3)) {
			from := i*cycle + consensus.Time(200+r.IntN(300))*10*ms
			s.downtimes = append(s.downtimes, [2]consensus.Time{from, from + consensus.Time(1500+r.IntN(500))*10*ms})
		}

		m, interval := meterUnderLoad(pace), second/consensus.Duration(pace)
		until := consensus.Time(len(s.downtimes)) * cycle
		s.run(r, m, interval, 1+r.IntN(6), until)

		got := m.Findings(Window{To: until, Events: m.eventCount}).Of(FoundOutage)
		if len(got) != len(s.downtimes) {
			t.Fatalf("seed %d, %d/s: got %+v for %+v", seed, pace, got, s)
		}

		// Clients notice either end only with their next write, or when they try again. The first half second may have reads.
		for i, down := range s.downtimes {
			delay := 3*interval + s.patience + 500*ms
			if o := got[i]; o.From < down[0] || o.From > down[0]+delay || o.To < down[1] || o.To > down[1]+delay {
				t.Errorf("seed %d, %d/s: got %+v for %v of %+v", seed, pace, o.Outage, down, s)
			}
		}
	}
}
