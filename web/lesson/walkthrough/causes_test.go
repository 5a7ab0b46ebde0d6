package walkthrough

import (
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/web/lesson"
)

// A walkthrough names the cause of the decisive event, once and before that event.
func TestWalkthroughsTellTheCauseFirst(t *testing.T) {
	for _, c := range []struct{ rule, cause, effect string }{
		{"raft.apply-once", "N1 applies “cas seat free bert”, but its response never reaches Bert.", "N1 crashes"},
		{"raft.append-new", "The delayed AppendEntries from N1 only now reaches N2.", "N2 deletes its entries"},
		{"raft.keep-vote", "N2 hears from the leader N1. N2 forgets", "N3 timed out"},
		{"raft.consistency-check", "N3 has x=2 but N1 has x=1", "The same conflict"},
	} {
		_, script, _ := library.Find(lesson.ScenarioWithout(c.rule))
		run, end := play(t, script)
		outcome, _ := ViolationOutcome(run, script, end.T)
		files, _ := Generate(run, outcome)
		_, rest, _ := strings.Cut(files["en.txt"], c.cause)
		if !strings.Contains(rest, c.effect) || strings.Contains(rest, c.cause) {
			t.Errorf("%s: want %q once, then %q:\n%s", c.rule, c.cause, c.effect, files["en.txt"])
		}
	}
}
