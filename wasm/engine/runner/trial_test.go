package runner

import (
	"strings"
	"testing"

	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/scenario"
)

func TestATrialTellsTheStagesOfAnOutageInTheirOrder(t *testing.T) {
	got := newViewer(t).send(frame.Try{Script: "nodes 3\nclients 2\npace 50/s\n"}).(frame.Tried)
	if got.Fault != trialFault || got.Noticed <= 0 || got.Leader <= got.Noticed || got.Served <= got.Leader {
		t.Errorf("the trial is %+v", got)
	}
	s, err := scenario.ParseFor(got.Script, registry.Known())
	if err != nil || len(s.Actions) != 1 || s.Actions[0].At != got.Fault || s.For != got.Fault+got.Served+trialAfter {
		t.Errorf("%v; the script of %+v", err, got)
	}
}

func TestATrialGivesUpOnAClusterThatDoesNotAnswer(t *testing.T) {
	for setup, crashes := range map[string]bool{"nodes 3\nloss 100%\n": false, "nodes 2\n": true} {
		got := newViewer(t).send(frame.Try{Script: setup + "pace 50/s\n"}).(frame.Tried)
		if got.Served >= 0 || got.Leader >= 0 || (got.Fault >= 0) != crashes || got.Script == "" || strings.Contains(got.Script, " crash ") != crashes {
			t.Errorf("%q: the trial is %+v", setup, got)
		}
	}
}
