package texts

import "testing"

func TestPlural(t *testing.T) {
	for _, c := range []struct{ code, predicate, want string }{
		{English, "votes for N3.", "A and B vote for N3."},
		{English, "applies index 1 to its state machine.", "A and B apply index 1 to their state machine."},
		{English, "does not vote for N3.", "A and B do not vote for N3."},
		{English, "does not vote: it has already voted.", "A and B do not vote: each has already voted."},
		{English, "cannot vote: its log is longer.", "A and B cannot vote: each one's log is longer."},
		{English, "does not vote: N3 is older than it is.", "A and B do not vote: for each, N3 is older than it is."},
		{English, "does not vote: the term is over.", "A and B do not vote: the term is over."},
		{English, "is now in term 2.", "A and B are now in term 2."},
		{English, "passes “set x 1” on.", "A and B pass “set x 1” on."},
		{English, "locks “a its b” now.", "Each of A and B locks “a its b” now."},
		{English, "crashes. It loses its memory.", "A and B crash. They lose their memory."},
		{English, "already has all entries.", "A and B already have all entries."},
		{English, "steps down and becomes a follower.", "Each of A and B steps down and becomes a follower."},
		{English, "timed out: it votes for itself.", "A and B timed out: each votes for itself."},
		{English, "timed out. It stays in term 1.", "A and B timed out. Each stays in term 1."},
		{English, "missed its turn. It waits.", "Each of A and B missed its turn. Each waits."},
		{"zh", "不投票：它已经投过了。", "A and B 不投票：它们已经投过了。"},
	} {
		if got := For(c.code).Plural("A and B", c.predicate); got != c.want {
			t.Errorf("%q, want %q", got, c.want)
		}
	}
}
