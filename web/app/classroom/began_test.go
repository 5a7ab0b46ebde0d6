package classroom

import (
	"testing"

	"parley/live/frame"
)

func TestWhichRunsAreKnownNeverToHaveBegun(t *testing.T) {
	if !neverBegan(1, nil) {
		t.Error("a room without earlier runs has dropped none")
	}

	// Run 1 may have been dropped from the list, and run 4 has no recording.
	earlier := []frame.Earlier{{Number: 2, Title: "Raft"}, {Number: 4}}
	for run, want := range map[uint32]bool{1: false, 2: false, 3: true, 4: false, 5: true} {
		if got := neverBegan(run, earlier); got != want {
			t.Errorf("run %d: got %v, want %v", run, got, want)
		}
	}
}
