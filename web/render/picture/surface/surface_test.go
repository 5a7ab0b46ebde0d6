package surface

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

const ms = consensus.Millisecond

// The marks of a drawing hold event numbers. So a surface picks only while the run still has those events.
func TestASceneIsCurrentUntilItsRunLosesEvents(t *testing.T) {
	var last lastScene
	s, boot := view.Scene{Run: new(view.Run)}, []trace.Event{{T: 90 * ms, Kind: trace.Boot, Node: 2}}
	presenterFor := func(*spec.Protocol) view.Presenter { return view.DefaultModel{} }
	s.Run.Open(nil, nil, scenario.Defaults(), presenterFor)
	check := func(name string, err error, want bool) {
		if err != nil || last.IsCurrent() != want {
			t.Errorf("%s: current: %v, want %v; error: %v", name, last.IsCurrent(), want, err)
		}
		last.setScene(s)
	}
	check("no scene", nil, false)
	check("the run goes on", s.Run.AddEvents(uint32(s.Run.Len()), boot, 0, nil), true)
	check("it forks", s.Run.AddEvents(0, boot, 0, nil), false)
	check("it is drawn again", nil, true)
	s.Run.Open(nil, nil, s.Run.Setup, presenterFor)
	check("it is replaced", nil, false)
}
