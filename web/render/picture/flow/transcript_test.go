package flow_test

import (
	"slices"
	"testing"

	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/flow"
)

// A short transcript forgets most steps on its way, and a long one none.
func TestAShortTranscriptIsTheEndOfALongOne(t *testing.T) {
	for _, engine := range []string{"raft", "kafka"} {
		script := "engine " + engine + "\nnodes 5\npace 50/s\nat 1s crash n2\nat 2s restart n2\nat 3s partition n1 n2 | n3 n4 n5\n"
		run := viewtest.Open(t, script).Until(4000 * ms).Run
		for until := 1000 * ms; until <= 4000*ms; until += 500 * ms {
			all, _ := flow.Transcript(run, 0, until, 100_000)
			end, isWhole := flow.Transcript(run, 0, until, 3)
			if want := all[len(all)-3:]; isWhole || !slices.Equal(end, want) {
				t.Errorf("%s at %v: got %v, want %v", engine, until, end, want)
			}
		}
	}
}
