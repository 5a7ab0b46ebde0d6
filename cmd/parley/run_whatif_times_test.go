package main

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

func TestWhatIfNamesThePresetWithTheRealTimes(t *testing.T) {
	s, err := scenario.ParseFor("engine hdfs\nfor 100ms", catalog.Known())
	if err != nil {
		t.Fatal(err)
	}

	var out strings.Builder
	if err := printWhatIf(t.Context(), s, &out); err != nil || !strings.Contains(out.String(), "preset hadoop") {
		t.Errorf("%v\n%s", err, &out)
	}
}
