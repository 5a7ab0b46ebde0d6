package availability

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// observeAfterElection returns a Meter that has seen all nodes start and N1 lead at time 0, and then the events. The window
// ends at time 100.
func observeAfterElection(nodeCount int, lossRate int64, events ...trace.Event) (*Meter, Window) {
	setup := scenario.Setup{Nodes: nodeCount, Clients: 2}
	setup.Parameters[scenario.LossRate] = lossRate
	m := NewMeter(Cluster{&spec.Protocol{Roles: []spec.RoleInfo{{}, {IsLeader: true}}}, &setup}, nil)
	for _, id := range consensus.FirstNodes(nodeCount).Members() {
		m.Observe(&trace.Event{Kind: trace.Boot, Node: id})
	}
	m.Observe(&trace.Event{Kind: trace.Role, Node: 1, Sub: 1})
	for i := range events {
		m.Observe(&events[i])
	}
	return m, Window{To: 100, Events: m.eventCount}
}

func TestAnOutageBeginsWhenTheLeaderLosesItsMajority(t *testing.T) {
	for nodeCount, tolerated := range map[int]consensus.Time{2: 0, 3: 1, 4: 1, 5: 2, 6: 2} {
		var crashes []trace.Event // one per unit of time
		for i := 1; i < nodeCount; i++ {
			crashes = append(crashes, trace.Event{Kind: trace.Crash, T: consensus.Time(i), Node: consensus.NodeID(i + 1)})
		}
		m, w := observeAfterElection(nodeCount, 0, crashes...)
		if _, got, _ := m.Leaderless(w); got != (Outage{From: tolerated + 1, To: w.To, Ongoing: true}) {
			t.Errorf("%d nodes tolerate %d crashes, but the outage is %+v", nodeCount, tolerated, got)
		}
	}
}

func TestOnlyTotalLossIsAnOutage(t *testing.T) {
	for lossRate, want := range map[int64]consensus.Duration{scenario.Million - 1: 0, scenario.Million: 100} {
		m, w := observeAfterElection(3, lossRate)
		if got, _, _ := m.Leaderless(w); got != want {
			t.Errorf("a loss rate of %d ppm: leaderless for %d, want %d", lossRate, got, want)
		}
	}
}

func TestAnOutageIsVisibleFromItsFirstEvent(t *testing.T) {
	m, w := observeAfterElection(3, 0, trace.Event{Kind: trace.Crash, T: 100, Node: 1})
	_, _, after := m.Leaderless(w)
	w.Events--
	if _, _, before := m.Leaderless(w); before.Ongoing || after != (Outage{From: 100, To: 100, Ongoing: true}) {
		t.Errorf("the last outage is %+v before the crash, and %+v after it", before, after)
	}
}

func clientEvent(kind trace.Kind, client int, t consensus.Time) trace.Event {
	return trace.Event{Kind: kind, T: t, Node: consensus.Client(client)}
}

func TestBoundariesOfAnUnansweredPeriod(t *testing.T) {
	const invoke, response, giveUp = trace.Invoke, trace.Response, trace.GiveUp
	e := clientEvent
	for name, c := range map[string]struct {
		events []trace.Event // after C1's request at time 0
		want   Outage
	}{
		"the last client is served":  {[]trace.Event{e(response, 1, 10)}, Outage{From: 0, To: 10}},
		"one client still waits":     {[]trace.Event{e(invoke, 2, 5), e(response, 1, 10)}, Outage{From: 10, To: 100, Ongoing: true}},
		"two equally long waits":     {[]trace.Event{e(invoke, 2, 5), e(response, 1, 10), e(response, 2, 20)}, Outage{From: 0, To: 10}},
		"a new request at once":      {[]trace.Event{e(giveUp, 1, 10), e(invoke, 1, 10), e(response, 1, 30)}, Outage{From: 0, To: 30}},
		"a new request just after":   {[]trace.Event{e(giveUp, 1, 10), e(invoke, 1, 11), e(response, 1, 30)}, Outage{From: 0, To: 30}},
		"the new request also fails": {[]trace.Event{e(giveUp, 1, 10), e(invoke, 1, 11), e(giveUp, 1, 30)}, Outage{From: 0, To: 100, Ongoing: true}},
	} {
		m, w := observeAfterElection(3, 0, append([]trace.Event{e(invoke, 1, 0)}, c.events...)...)
		if got := m.LongestOutage(w); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOnlyWorkAfterTheFaultEndsAFailover(t *testing.T) {
	apply := func(t consensus.Time, seq uint32) trace.Event {
		return trace.Event{Kind: trace.Apply, T: t, Node: 1, Peer: consensus.Client(1), B: seq}
	}
	for name, c := range map[string]struct {
		event trace.Event
		want  consensus.Duration
	}{
		"a request at the time of the fault":   {clientEvent(trace.Invoke, 1, 10), -1},
		"a request just after it":              {clientEvent(trace.Invoke, 1, 11), 20},
		"an old command is applied again":      {apply(20, 1), -1},
		"a new command is applied":             {apply(20, 2), 20},
		"a partition heals, which is no fault": {trace.Event{Kind: trace.Partition, T: 20}, -1},
	} {
		m, w := observeAfterElection(3, 0, apply(5, 1), trace.Event{Kind: trace.Crash, T: 10, Node: 3}, c.event, clientEvent(trace.Response, 1, 30))
		if got := m.Failover(w.Events); got.FaultAt != 10 || got.ServedAfter != c.want {
			t.Errorf("%s: got %+v, want it served after %d", name, got, c.want)
		}
	}
}

func TestReadsDoNotShortenTheLongestOutage(t *testing.T) {
	const step = 100 * consensus.Millisecond
	for failedWrites, want := range map[int]consensus.Duration{unluckyMax - 1: step, unluckyMax: 20 * step} {
		m, _ := observeAfterElection(3, 0)
		m.isRead = func(e *trace.Event) bool { return e.Node == consensus.Client(2) }

		// C2 reads all the time. C1's first writes fail, and its last is served at the end.
		for i := range 20 {
			now := consensus.Time(i) * step
			events := []trace.Event{clientEvent(trace.Invoke, 2, now), clientEvent(trace.Response, 2, now+step)}
			if i <= failedWrites {
				events = slices.Insert(events, 0, clientEvent(trace.Invoke, 1, now))
			}
			if i < failedWrites {
				events = append(events, clientEvent(trace.GiveUp, 1, now+step))
			}
			for j := range events {
				m.Observe(&events[j])
			}
		}
		m.Observe(new(clientEvent(trace.Response, 1, 20*step)))

		if got := m.LongestOutage(Window{To: 30 * step, Events: m.eventCount}); got.Duration() != want {
			t.Errorf("after %d failed writes: got %+v, want a length of %v", failedWrites, got, want)
		}
	}
}

func TestFiveSecondsAreLongHoweverPatientTheClients(t *testing.T) {
	for length, want := range map[consensus.Duration]bool{5*consensus.Second - 1: false, 5 * consensus.Second: true} {
		m, _ := observeAfterElection(3, 0)
		m.patiences.set(0, 60*consensus.Second)
		m.Observe(new(clientEvent(trace.Invoke, 1, consensus.Second)))

		findings := m.Findings(Window{To: consensus.Second + length, Events: m.eventCount})
		if findings.Total() != length || findings.HasLong(FoundOutage) != want {
			t.Errorf("a wait of %v: got %+v", length, findings)
		}
	}
}

func TestTheOutagesOfOneFaultAddUp(t *testing.T) {
	const s = consensus.Second
	for secondFault, want := range map[trace.Kind]bool{trace.Boot: true, trace.Crash: false} {
		m, _ := observeAfterElection(5, 0)
		m.cluster.Setup.Parameters[scenario.Patience] = int64(60 * s)
		for _, e := range []trace.Event{
			{Kind: trace.Crash, T: s, Node: 2}, clientEvent(trace.Invoke, 1, s), clientEvent(trace.Response, 1, 4*s),
			{Kind: secondFault, T: 6 * s, Node: 3}, clientEvent(trace.Invoke, 1, 6*s), clientEvent(trace.Response, 1, 9*s),
		} {
			m.Observe(&e)
		}
		if findings := m.Findings(Window{To: 10 * s, Events: m.eventCount}); findings.Total() != 6*s || findings.HasLong(FoundOutage) != want {
			t.Errorf("with %v between them: got %+v", secondFault, findings)
		}
	}
}
