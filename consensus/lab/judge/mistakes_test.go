package judge

import (
	"testing"

	"parley/consensus/lab/judge/suite"
	"parley/internal/tier"
)

// TestTextbookMistakes finds common mistakes that make Raft unsafe, each with a short run. Most of them show only if a new
// leader appends no entry of its own, as is usual in MIT 6.5840.
func TestTextbookMistakes(t *testing.T) {
	for traits, want := range map[string]finding{
		"half-elects":                       {"elections", "too-few-votes", 6},
		"no-noop keeps-old-match":           {"replication", "too-few-copies", 15},
		"no-noop acks-log-end":              {"replication", "too-few-copies", 12},
		"truncation-not-persisted":          {"persistence", "term-not-stored", 14},
		"no-noop checks-term-of-last-entry": {"figure-8", "old-entry-committed", 16},
		"no-noop empty-log-term-0":          {"snapshots", "raft.leader-completeness", snapshotEvery + 6},
	} {
		t.Run(traits, func(t *testing.T) {
			t.Parallel()
			want.check(t, studentWith(t, "graduate "+traits))
		})
	}
}

// anyBug returns the first bug in any test of a graduate, at the default effort. Its Key is empty if there is none.
func anyBug(t *testing.T, traits string) suite.Bug {
	j := must(New(studentWith(t, "graduate "+traits)))
	for i, test := range j.listTests(1) {
		for number := range test.RunCount {
			result := must(j.Do(suite.Examine{Task: suite.TryRun, TestIndex: uint32(i), RunIndex: number}))
			if result.Bug.Key != "" {
				return result.Bug
			}
		}
	}
	return suite.Bug{}
}

// TestExtendedOtherMistakes records what the judge finds, and what it misses. When it starts to find a mistake, update the table.
func TestExtendedOtherMistakes(t *testing.T) {
	tier.Extended.Require(t)
	const (
		found    = "found"
		harmless = "harmless"  // it departs from the paper, but breaks no guarantee
		notFound = "not found" // it passes, although it is harmful or not known to be harmless
	)
	for mistake, want := range map[string]string{
		// Terms and elections.
		"asks-with-current-term":        found,
		"compares-terms-only":           found,
		"compares-with-commit":          found,
		"keeps-old-votes":               found,
		"needs-term-and-length":         found,
		"no-self-vote":                  found,
		"reply-raises-term-only":        found,
		"term-or-length":                found,
		"vote-request-raises-term-only": found,
		"ignores-term-of-replies":       harmless, // The next request brings that term.
		"any-request-resets-timer":      notFound,
		"votes-in-old-terms":            notFound,

		// Replication.
		"commits-old":         found,
		"commits-on-reject":   found,
		"heartbeat-unchecked": found,
		"overwrites-in-place": found,
		"reply-adds-to-next":  found,
		"half-commits":        harmless, // Half of the nodes overlap with every majority of voters.
		"match-starts-at-end": harmless, // Those entries are from earlier terms, so their copies are never counted.
		"commits-to-log-end":  notFound,

		// Persistence.
		"candidate-not-persisted":      found,
		"leader-append-not-persisted":  found,
		"start-commits-log":            found,
		"heartbeat-term-not-persisted": harmless, // The first vote or entry in that term persists it.

		// Snapshots.
		"compact-drops-whole-log":     found,
		"install-not-persisted":       found,
		"install-skips-load":          found,
		"snapshot-drops-suffix":       found,
		"snapshot-reply-matches-log":  found,
		"start-forgets-base-term":     found,
		"start-skips-load":            found,
		"voter-forgets-base":          found,
		"counts-old-snapshot-replies": harmless, // This and the next three concern only committed entries.
		"obeys-old-snapshot":          harmless,
		"snapshot-assumed-received":   harmless,
		"snapshot-reply-matches-base": harmless,
		"compact-takes-current-term":  notFound,
		"install-takes-current-term":  notFound,
		"snapshot-keeps-any-suffix":   notFound,
		"snapshot-keeps-term":         notFound,
	} {
		t.Run(mistake, func(t *testing.T) {
			t.Parallel()
			if bug := anyBug(t, "no-noop "+mistake); (bug.Key != "") != (want == found) {
				t.Errorf("listed as %s, but the judge reports %q\n%s", want, bug.Key, bug.Script)
			}
		})
	}
}

func TestExtendedCorrectGraduatesPass(t *testing.T) {
	tier.Extended.Require(t)
	for _, traits := range []string{
		"", "no-noop",
		"swapped-timers", "fast", "narrow", "second", "wide",
		"one-entry", "pipelines", "lazy", "batches", "steps-back-by-one",
		"applies-on-timer", "compacts-at-once", "all-answer", "never-redirects", "names-no-leader",
		"silent", "no-log-notes",
		"no-noop one-entry", "no-noop pipelines", "no-noop lazy", "no-noop compacts-at-once", "no-noop silent",
	} {
		t.Run(traits, func(t *testing.T) {
			t.Parallel()
			if bug := anyBug(t, traits); bug.Key != "" {
				t.Errorf("%s%s", told(bug), bug.Script)
			}
		})
	}
}
