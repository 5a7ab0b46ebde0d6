package report

import (
	"testing"

	"parley/consensus/lab/judge/suite"
)

func TestOneUndecidedRunMakesATestUnknown(t *testing.T) {
	r := Report{Tests: []Test{{Test: suite.Test{RunCount: 2}, results: []*suite.Examined{{UnknownReason: "why"}, {}}}}}
	if verdict, reason := r.Tests[0].Verdict(); verdict != Unknown || reason != "why" || !r.HasUnknown() {
		t.Errorf("the verdict is %s: %s", verdict, reason)
	}
}

func TestABugWithoutAClueIsListedToo(t *testing.T) {
	var r Report
	for _, key := range []string{"truncated raft.log-matching", "raft.log-matching", "truncated raft.log-matching"} {
		r.Tests = append(r.Tests, Test{results: []*suite.Examined{{Bug: suite.Bug{Key: key}}}})
	}
	r.Stop()
	if len(r.Bugs) != 2 || r.Tests[1].BugNumber != 2 || r.Tests[2].BugNumber != 1 {
		t.Errorf("%+v", r)
	}
}
