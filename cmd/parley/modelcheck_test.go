package main

import (
	"regexp"
	"testing"

	"parley/consensus/lab/modelcheck"
	"parley/consensus/sim/scenario"
)

func TestModelcheckCoversContestedElections(t *testing.T) {
	check := func(nodes int, rulesOff ...string) modelcheckResult {
		setup := scenario.Defaults()
		setup.Nodes, setup.RulesOff = nodes, rulesOff
		limits := modelcheck.Bounds{Timeouts: 2, Requests: 1, Crashes: 1, States: 15000}
		result, err := new(modelcheckOptions).checkElectionsSeparately(t.Context(), setup, limits, func(float64, string, ...any) {})
		if err != nil {
			t.Fatal(err)
		}
		return result
	}
	both := regexp.MustCompile(`^All \d+ states are safe.
Bounds: nodes 2, timeouts 1, requests 1, crashes 1, operations 0.

Contested elections, checked separately:
All \d+ states are safe.
Bounds: nodes 2, timeouts 2, requests 0, crashes 0, operations 0.$`)
	if r := check(2); !both.MatchString(r.text) || r.Elections == nil {
		t.Errorf("two nodes: %+v", r)
	}
	if r := check(3, "raft.vote-once"); r.Broke != "raft.election-safety" {
		t.Errorf("a bug that takes two candidates: %+v", r)
	}
}

func TestModelcheckKeepsRequestsInOtherClusters(t *testing.T) {
	for _, flag := range []string{"--nodes=2", "--options=parallel-write=on", "--engine=multipaxos"} {
		parley("", "modelcheck", "-states", "15000", flag).mustMatch(t, statusOK, "timeouts 2, requests 1")
	}
}
