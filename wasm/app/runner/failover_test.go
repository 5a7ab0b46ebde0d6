package runner

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

func TestAMeasurementTellsTheStagesOfAnOutageInTheirOrder(t *testing.T) {
	got := newViewer(t).send(frame.MeasureFailover{Script: "nodes 3\nclients 2\npace 50/s\n"}).(frame.Failover)
	if got.CrashAt != earliestCrash || got.UntilElection <= 0 || got.UntilLeader <= got.UntilElection || got.UntilResponse <= got.UntilLeader {
		t.Errorf("the trial is %+v", got)
	}
	s, err := scenario.ParseFor(got.Script, catalog.Known())
	if err != nil || len(s.Actions) != 1 || s.Actions[0].At != got.CrashAt || s.Duration != got.CrashAt+got.UntilResponse+failoverTail {
		t.Errorf("%v; the script of %+v", err, got)
	}
}

func TestAMeasurementGivesUpOnAClusterThatDoesNotAnswer(t *testing.T) {
	for setup, crashes := range map[string]bool{"nodes 3\nloss 100%\n": false, "nodes 2\n": true} {
		got := newViewer(t).send(frame.MeasureFailover{Script: setup + "pace 50/s\n"}).(frame.Failover)
		if got.UntilResponse >= 0 || got.UntilLeader >= 0 || (got.CrashAt >= 0) != crashes || got.Script == "" || strings.Contains(got.Script, " crash ") != crashes {
			t.Errorf("%q: the trial is %+v", setup, got)
		}
		if s, _ := scenario.ParseFor(got.Script, catalog.Known()); crashes && s.Duration != got.CrashAt+failoverTimeout {
			t.Errorf("%q: the script ends at %v, and does not show the wait", setup, s.Duration)
		}
	}
}

// An answer that was on its way at the crash does not end the outage, even if another client's request is applied meanwhile.
func TestAnOldAnswerEndsNoMeasurement(t *testing.T) {
	const first, second = consensus.ClientFirst, consensus.ClientFirst + 1
	m := failoverMeter{Failover: frame.Failover{CrashAt: 100, UntilResponse: notYet}}
	for _, e := range []trace.Event{
		{T: 90, Kind: trace.Apply, Peer: first, B: 1}, {T: 110, Kind: trace.Apply, Peer: second, B: 1},
		{T: 120, Kind: trace.Response, Node: first}, {T: 150, Kind: trace.Response, Node: second},
	} {
		m.observe(&e)
	}
	if m.UntilResponse != 50 {
		t.Errorf("the outage has lasted %d ns", m.UntilResponse)
	}
}
