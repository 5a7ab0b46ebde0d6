package presenter_test

import (
	"reflect"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/web/render/export"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

func TestRowsReplaceTheRingIfNodesAreNotPeers(t *testing.T) {
	const end = 20 * consensus.Millisecond
	for _, a := range catalog.Algorithms() {
		run := viewtest.Open(t, "engine "+a.Protocol.Name).Until(end).Run
		render := func(stage scenario.Stage) []any {
			s := scene.Still(run, run.CursorAt(end))
			s.Stage = stage
			animation, err := export.MovingPicture(s, export.Range{Until: end}, nil, export.Size{}, display.Light)
			if err != nil {
				t.Fatal(err)
			}
			return []any{scene.SVG("ring", s, 640, 480, display.Document{}), scene.Legend(&s, false), animation}
		}
		rows := render(scenario.StageRows)
		for _, stage := range []scenario.Stage{"", scenario.StageRing} {
			if resolved := view.ResolveStage(run, stage); (resolved == scenario.StageRows) != a.Protocol.HasFixedTiers() {
				t.Errorf("%s: stage %q resolves to %q", a.Protocol.Name, stage, resolved)
			}
			if got, want := reflect.DeepEqual(render(stage), rows), a.Protocol.HasFixedTiers(); got != want {
				t.Errorf("%s: stage %q is drawn as rows: got %v, want %v", a.Protocol.Name, stage, got, want)
			}
		}
	}
}
