package scene

import (
	"slices"
	"testing"

	"parley/consensus/sim/scenario"
)

func TestPartsMatchScenarioViews(t *testing.T) {
	var names []string
	for _, p := range parts {
		names = append(names, p.name)
		isStage := NewStage(scenario.Stage(p.name)) != nil || p.name == "ring" || p.name == "rows"
		if isStage != scenario.IsStage(p.name) {
			t.Errorf("part %q must be a picture.Stage exactly if it is in scenario.Stages", p.name)
		}
		if (p.height == nil) != (isStage && p.name != "ring") || (p.picture == nil) == (p.write == nil) {
			t.Errorf("part %q needs a height unless it is a stage, and either a picture or a text", p.name)
		}
	}
	if !slices.Equal(names, scenario.Views) {
		t.Errorf("parts = %v, but scenario.Views = %v", names, scenario.Views)
	}
}
