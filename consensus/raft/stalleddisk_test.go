package raft_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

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
