package suite

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
)

func TestOnlyTheLinesThatMatterBecomeMarkers(t *testing.T) {
	f := Bug{Title: "lost", Script: "nodes 3", Summary: []SummaryLine{
		{At: 1000, Text: "calm"}, {At: 2000, Text: "cause", Important: true}, {At: 3000, Text: "effect", Important: true},
	}}
	script, err := f.MarkedScript(strings.ToUpper)
	want := []scenario.Marker{{At: 2000, Caption: "CAUSE"}, {At: 3000, Caption: "EFFECT"}}
	if err != nil || script.Title != "LOST" || !slices.Equal(script.Markers, want) {
		t.Errorf("%q with %+v, %v", script.Title, script.Markers, err)
	}
}
