package raft_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// eventsOf returns the events of a script's whole run.
func eventsOf(t *testing.T, text string) []trace.Event {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	world, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}

	world.RunUntil(script.Duration, 0)
	_, events := world.Drain()
	return events
}

// firstAfter returns the time in milliseconds of the first event after a time that matches, or -1.
func firstAfter(events []trace.Event, milliseconds int64, matches func(*trace.Event) bool) int64 {
	for i := range events {
		if at := int64(events[i].T / consensus.Millisecond); at >= milliseconds && matches(&events[i]) {
			return at
		}
	}
	return -1
}

func isResponse(e *trace.Event) bool { return e.Kind == trace.Response }
func isElection(e *trace.Event) bool { return e.Kind == trace.Role && e.Role() == raft.Leader }

// N1 leads, and its writes become slow after five seconds.
func TestPresetsWithASlowLeaderDisk(t *testing.T) {
	const load = "\nclients 3\npace 20/s\nlatency 1ms jitter 200us\npatience 5s\nat 10ms timeout n1\nat 5s disk n1 "
	for _, test := range []struct {
		setup, writeTime      string
		keepsOffice, isServed bool
	}{
		{"preset etcd", "10s", false, true},
		{"preset etcd", "500ms", true, true},
		{"preset etcd\noption heartbeats-wait off", "10s", true, true},
		{"preset hashicorp", "10s", true, false},
		{"preset hashicorp", "500ms", true, true},
		{"preset hashicorp\noption heartbeat-thread off", "10s", false, true},
	} {
		script, err := scenario.ParseFor(test.setup+load+test.writeTime, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		world, err := catalog.Start(script)
		if err != nil {
			t.Fatal(err)
		}

		world.RunUntil(6*consensus.Second, 0)
		world.Drain()
		world.RunUntil(14*consensus.Second, 0)
		_, events := world.Drain()
		isServed := false
		for _, e := range events {
			isServed = isServed || e.Kind == trace.Response
		}

		follower, _ := world.Inspect(2)
		keepsOffice := follower.Term == 1 && follower.Role == raft.Follower
		if keepsOffice != test.keepsOffice || isServed != test.isServed {
			t.Errorf("%q, writes of %s: N1 keeps its office: %t; clients are served: %t", test.setup, test.writeTime, keepsOffice, isServed)
		}
	}
}

func TestAWaitCountsFromWhenHeartbeatsBeginToWait(t *testing.T) {
	script, err := scenario.ParseFor(`nodes 3
		clients 1
		option parallel-write on
		option heartbeat 100ms
		option election-timeout-min 1s
		option election-timeout-max 2s
		at 10ms timeout n1
		at 5s disk n1 1s
		at 5s request c1 via n1: set x 1
		at 5050ms option heartbeats-wait on`, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	world, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}

	world.RunUntil(5149*consensus.Millisecond, 0)
	_, events := world.Drain()
	for _, e := range events {
		if e.Kind == trace.Rule && world.Protocol().Rules[e.RuleNumber()-1].ID == "raft.heartbeats-wait" {
			t.Errorf("N1 falls silent at %d ns, before it has waited for a heartbeat interval", e.T)
		}
	}
}

func TestADiskThatSlowsDownStepByStepCostsTheOffice(t *testing.T) {
	events := eventsOf(t, `preset etcd
		nodes 3
		clients 32
		pace 10/s
		patience 10s
		for 14s
		at 0s timeout n1
		at 5s disk n1 700ms
		at 7s disk n1 1400ms
		at 10s disk n1 2100ms`)
	if at := firstAfter(events, 1000, isElection); at < 8000 || at > 13_000 {
		t.Errorf("the next leader is elected at %d ms, want it once a write outlasts the election timeout", at)
	}
}

func TestWritesBelowTheElectionTimeoutCostNoOffice(t *testing.T) {
	for _, pace := range []string{"1/s", "2/s", "5/s", "20/s"} {
		events := eventsOf(t, "preset etcd\nnodes 3\nclients 32\npatience 10s\npace "+pace+"\nfor 20s\nat 0s timeout n1\nat 1s disk n1 850ms")
		if at := firstAfter(events, 1000, isElection); at >= 0 {
			t.Errorf("at %s, another leader is elected at %d ms", pace, at)
		}
	}
}

func TestAStalledWriteIsWaitedForOnce(t *testing.T) {
	events := eventsOf(t, `preset hashicorp
		nodes 3
		clients 4
		pace 10/s
		for 27s
		at 0s timeout n1
		at 5s disk n1 20s
		at 20s disk n1 1ms`)
	if at := firstAfter(events, 5500, isResponse); at < 25_000 || at > 25_500 {
		t.Errorf("clients are served again at %d ms, want it when the write of 5 s ends", at)
	}
}

// N1's write of x is under way from 1 s to 1.5 s, and that of y waits for it.
const queuedWrite = `nodes 3
	clients 3
	latency 1ms jitter 0s
	patience 5s
	option parallel-write on
	option heartbeats-wait on
	option heartbeat 200ms
	option election-timeout-min 1s
	option read-index on
	for 3s
	at 0s timeout n1
	at 1s disk n1 500ms
	at 1s request c1 via n1: set x 1
	at 1250ms request c2 via n1: set y 1
	at 1300ms request c3 via n1: get z
`

func TestALeaderThatWaitsForItsDiskCommitsAndSendsNothing(t *testing.T) {
	events := eventsOf(t, queuedWrite)
	if at := firstAfter(events, 1000, func(e *trace.Event) bool { return e.Kind == trace.Commit }); at != 1501 {
		t.Errorf("x is committed at %d ms, want it when N1's own copy is durable", at)
	}
	if at := firstAfter(events, 1250, func(e *trace.Event) bool { return e.Kind == trace.Send && e.Node == 1 }); at != 1501 {
		t.Errorf("N1 sends again at %d ms, want silence until its write ends, even for a read", at)
	}
}

func TestALeaderSendsWhatHasWaitedForItsDisk(t *testing.T) {
	events := eventsOf(t, queuedWrite)
	if at := firstAfter(events, 1250, func(e *trace.Event) bool { return e.Kind == trace.Entry && e.Node == 2 }); at != 1502 {
		t.Errorf("N2 gets y at %d ms, want it as soon as N1's write ends", at)
	}

	// A read needs a heartbeat, and no entry takes its place here.
	events = eventsOf(t, strings.Replace(queuedWrite, "set y 1", "get y", 1))
	if at := firstAfter(events, 1250, func(e *trace.Event) bool { return e.Kind == trace.Response && e.Node == consensus.Client(3) }); at < 1502 || at > 1510 {
		t.Errorf("the read is served at %d ms, want it as soon as N1's write ends", at)
	}
}
