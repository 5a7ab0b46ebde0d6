package report

import (
	"testing"

	"parley/internal/frame"
)

func TestOneUndecidedRunMakesATestUnknown(t *testing.T) {
	r := Report{Tests: []Test{{Test: frame.Test{RunCount: 2}, results: []*frame.Examined{{UnknownReason: "why"}, {}}}}}
	if verdict, reason := r.Tests[0].Verdict(); verdict != Unknown || reason != "why" || !r.HasUnknown() {
		t.Errorf("the verdict is %s: %s", verdict, reason)
	}
}
