package runner

import (
	"strings"
	"testing"

	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

func TestAMeasurementTellsTheStagesOfAnOutageInTheirOrder(t *testing.T) {
	got := newViewer(t).send(frame.MeasureFailover{Script: "nodes 3\nclients 2\npace 50/s\n"}).(frame.Failover)
	if got.CrashAt != earliestCrash || got.UntilElection <= 0 || got.UntilLeader <= got.UntilElection || got.UntilAnswer <= got.UntilLeader {
		t.Errorf("the trial is %+v", got)
	}
	s, err := scenario.ParseFor(got.Script, registry.Known())
	if err != nil || len(s.Actions) != 1 || s.Actions[0].At != got.CrashAt || s.Duration != got.CrashAt+got.UntilAnswer+failoverTail {
		t.Errorf("%v; the script of %+v", err, got)
	}
}

func TestAMeasurementGivesUpOnAClusterThatDoesNotAnswer(t *testing.T) {
	for setup, crashes := range map[string]bool{"nodes 3\nloss 100%\n": false, "nodes 2\n": true} {
		got := newViewer(t).send(frame.MeasureFailover{Script: setup + "pace 50/s\n"}).(frame.Failover)
		if got.UntilAnswer >= 0 || got.UntilLeader >= 0 || (got.CrashAt >= 0) != crashes || got.Script == "" || strings.Contains(got.Script, " crash ") != crashes {
			t.Errorf("%q: the trial is %+v", setup, got)
		}
	}
}
