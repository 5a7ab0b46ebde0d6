package practice

import (
	"cmp"
	"maps"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/lab/practice/skill"
	"parley/consensus/spec"
)

// A student answers problem i of a try.
type student func(r *consensus.Rand, try []solved, i int) problem.Answer

// study returns how many of the tries earn the skill within the given number of problems.
func study(kind problem.Kind, problems pool, answer student, problemsMax, tries int) (earned int) {
	r := consensus.Rand(1)
	for range tries {
		var progress skill.Progress
		for asked := 0; ; {
			c, ok := progress.Next(kind.Cases())
			if asked += c.Size(); !ok || asked > problemsMax {
				break
			}
			try, isRight := pick(&r, problems[c.Level]...), true
			for i := range try {
				isRight = isRight && answer(&r, try, i) == try[i].Right
			}
			progress.Record(c, isRight)
		}
		if progress.IsEarned(kind) {
			earned++
		}
	}
	return earned
}

func testStudents(t *testing.T, kind problem.Kind, problems pool, tries int) {
	const problemsMax = 20
	if earned := study(kind, problems, knows, 5, tries); earned != tries {
		t.Errorf("knowing the rule earns the skill with five problems in %d of %d tries", earned, tries)
	}
	students := map[string]student{"repeats the first answer": repeats, "inverts the first answer": inverts}
	for name, selects := range kindTests[kind].shortcuts {
		students[name] = func(_ *consensus.Rand, try []solved, i int) problem.Answer {
			return selectOptions(&try[i].Problem, func(o problem.Option) bool { return selects(try[i].Problem, o) })
		}
	}
	for _, s := range slices.Concat(slices.Concat(problems[:]...)...) {
		for _, m := range s.Mistakes {
			students[m.Name] = believes(m.Name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(students)) {
		earned := study(kind, problems, passesEasiest(students[name]), problemsMax, tries)
		t.Logf("%4d of %d: %s", earned, tries, name)
		if 20*earned >= tries {
			t.Errorf("%q earns the skill in 5%% of the tries or more", name)
		}
	}
	for _, c := range kind.Cases() {
		for name, selects := range refutedBy[c.Name()] {
			isWrong := func(s solved) bool {
				return s.Right != selectOptions(&s.Problem, func(o problem.Option) bool { return selects(s.Problem, o) })
			}
			if !slices.ContainsFunc(problems[0], func(try []solved) bool { return !isWrong(try[0]) }) {
				t.Errorf("%q solves no warm-up, so refuting it proves nothing", name)
			}
			for seed, pair := range problems[c.Level] {
				if !slices.ContainsFunc(pair, isWrong) {
					t.Errorf("%s, seed %d: %q solves the pair", c.Name(), seed, name)
				}
			}
		}
	}
	// Luck has no such bound: a pair with two plausible answers is a coin toss, and a missed case comes back.
	t.Logf("%4d of %d: guesses", study(kind, problems, guesses, problemsMax, tries), tries)
	t.Logf("%4d of %d: knows the two answers of each pair, and guesses their order", study(kind, problems, guessesOrder, problemsMax, tries), tries)
}

func knows(_ *consensus.Rand, try []solved, i int) problem.Answer { return try[i].Right }

// passesEasiest gives a student the single problem, so that only the pairs stand in the way.
func passesEasiest(answer student) student {
	return func(r *consensus.Rand, try []solved, i int) problem.Answer {
		if len(try) == 1 {
			return try[0].Right
		}
		return answer(r, try, i)
	}
}

// believes returns a student who is right wherever a mistake doesn't apply.
func believes(mistake string) student {
	return func(_ *consensus.Rand, try []solved, i int) problem.Answer {
		for _, m := range try[i].Mistakes {
			if m.Name == mistake {
				return m.Answer
			}
		}
		return try[i].Right
	}
}

// repeats solves the first problem, and selects the same in the second.
func repeats(_ *consensus.Rand, try []solved, i int) problem.Answer {
	return try[i].selectAs(try[0])
}

// inverts solves the first problem, and selects everything else in the second.
func inverts(r *consensus.Rand, try []solved, i int) problem.Answer {
	if i == 0 {
		return try[0].Right
	}
	return (1<<len(try[i].Findings) - 1) &^ repeats(r, try, i)
}

// guesses gives any answer that the page accepts.
func guesses(r *consensus.Rand, try []solved, i int) problem.Answer {
	options := len(try[i].Findings)
	if p := try[i].Problem; p.Kind.IsPaxos() {
		var a problem.Answer
		for !p.IsAnswered(a) {
			a = p.Select(a, between(r, 0, options-1))
		}
		return a
	}
	return problem.Answer(between(r, 1, 1<<options-1))
}

// guessesOrder is the most that a student can make of a pair without reading the fact that decides.
func guessesOrder(r *consensus.Rand, try []solved, i int) problem.Answer {
	if i == 0 {
		return try[0].selectAs(pick(r, try...))
	}
	return try[i].Right
}

// selectAs selects the options that are right in another problem.
func (s solved) selectAs(other solved) problem.Answer {
	right := other.rightOptions()
	return selectOptions(&s.Problem, func(o problem.Option) bool { return slices.Contains(right, o) })
}

// shortcuts are wrong rules by name. Each reports whether to select an option.
type shortcuts map[string]func(p problem.Problem, o problem.Option) bool

// refutedBy has, by the name of a case, nearly correct rules that each of its pairs must refute.
var refutedBy = map[string]shortcuts{
	"two-elections": {"looks one election ahead": func(p problem.Problem, o problem.Option) bool { return isExposed(p.Rows, o) }},
	"delayed-request": {"never reads the sender's term": func(p problem.Problem, o problem.Option) bool {
		return isHeldAfter(p, o, matchesPrevious(p) && bringsNewEntries(p))
	}},
	"shared-round": {
		"a higher promise cancels an acceptance": choosesAmong(func(_ acceptors, row problem.Row) consensus.Term { return row.Term }),
		"only the highest ballot can be chosen":  choosesAmong(func(a acceptors, _ problem.Row) consensus.Term { return a.highest().Term }),
	},
	"ballot-per-slot": {"settles a slot by each row's last ballot": func(p problem.Problem, o problem.Option) bool {
		p = cloneSlots(p)
		for _, row := range p.Rows {
			var last consensus.Term
			for i, e := range slices.Backward(row.Entries) {
				if e.Term > 0 {
					last = cmp.Or(last, e.Term)
					row.Entries[i].Term = last
				}
			}
		}
		return recoversBy(hasHigherBallot)(p, o)
	}},
}

// choosesAmong returns the shortcut that counts a row's acceptance only if it has the given ballot.
func choosesAmong(ballot func(acceptors, problem.Row) consensus.Term) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool {
		counted := problem.Problem{Rows: make([]problem.Row, len(p.Rows))}
		for i, row := range p.Rows {
			if lastTerm(row) == ballot(p.Rows, row) {
				counted.Rows[i] = row
			}
		}
		return choosesBy(func(row problem.Row) int { return int(lastTerm(row)) })(counted, o)
	}
}

// winsBy returns the shortcut in which votes follow a test.
func winsBy(grants func(voter, candidate problem.Row) bool) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool {
		return countRows(p.Rows, func(voter problem.Row) bool { return grants(voter, p.Rows[o.Node-1]) }) > len(p.Rows)/2
	}
}

var electionShortcuts = shortcuts{
	"last term only": winsBy(func(v, c problem.Row) bool { return lastTerm(v) <= lastTerm(c) }),
	"length before last term": winsBy(func(v, c problem.Row) bool {
		return len(v.Entries) < len(c.Entries) || len(v.Entries) == len(c.Entries) && lastTerm(v) <= lastTerm(c)
	}),
	"both last term and length": winsBy(func(v, c problem.Row) bool { return lastTerm(v) <= lastTerm(c) && len(v.Entries) <= len(c.Entries) }),
	"all but the worst log": func(p problem.Problem, o problem.Option) bool {
		return compareLogs(p.Rows[o.Node-1], slices.MinFunc(p.Rows, compareLogs)) > 0
	},
}

var lossShortcuts = shortcuts{
	"on a minority, or its column has two colors": func(p problem.Problem, o problem.Option) bool {
		return !isOnMajority(p.Rows, o) || copies(p.Rows, int(o.Index), o.Term)+copies(p.Rows, int(o.Index), 0) < len(p.Rows)
	},
	"on a minority, or its column has a later term": func(p problem.Problem, o problem.Option) bool {
		return !isOnMajority(p.Rows, o) || hasLaterRival(p.Rows, o)
	},
	"on at most three nodes": func(p problem.Problem, o problem.Option) bool { return copies(p.Rows, int(o.Index), o.Term) <= 3 },
}

func isHeld(p problem.Problem, o problem.Option) bool {
	return termAt(p.Rows[0], int(o.Index)) == o.Term
}

// isHeldAfter reports whether the follower has an entry, if the request does or does not replace all after prevLogIndex.
func isHeldAfter(p problem.Problem, o problem.Option, replaces bool) bool {
	if replaces && o.Index > p.Request.PrevIndex {
		return termAt(problem.Row{Entries: p.Request.Entries}, int(o.Index-p.Request.PrevIndex)) == o.Term
	}
	return isHeld(p, o)
}

func matchesPrevious(p problem.Problem) bool {
	return isHeld(p, problem.Option{Index: p.Request.PrevIndex, Term: p.Request.PrevTerm})
}

var appendShortcuts = shortcuts{
	"nothing changes":         isHeld,
	"ignores prevLogTerm":     func(p problem.Problem, o problem.Option) bool { return isHeldAfter(p, o, bringsNewEntries(p)) },
	"truncates after a match": func(p problem.Problem, o problem.Option) bool { return isHeldAfter(p, o, matchesPrevious(p)) },
	"overwrites, but keeps the tail": func(p problem.Problem, o problem.Option) bool {
		return isHeldAfter(p, o, matchesPrevious(p) && int(o.Index) <= int(p.Request.PrevIndex)+len(p.Request.Entries))
	},
}

// adoptsBy returns the shortcut that adopts the first reported proposal with the highest rank.
func adoptsBy(rank func(ballot consensus.Term, reports int) int) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool {
		a, value, best := acceptors(p.Rows), "", 0
		for _, id := range p.Promised.Members() {
			e := a.accepted(id)
			reporters, _ := a.holders(e.Value, p.Promised)
			if n := rank(e.Term, reporters.Len()); e.Term > 0 && (value == "" || n > best) {
				value, best = e.Value, n
			}
		}
		return o.Value == value
	}
}

var proposalShortcuts = shortcuts{
	"rarest value among the replies": adoptsBy(func(_ consensus.Term, reports int) int { return -reports }),
	"highest round, then most votes": adoptsBy(func(b consensus.Term, reports int) int { return 10*roundOf(b) + reports }),
	"highest proposer":               adoptsBy(func(b consensus.Term, _ int) int { return int(b % spec.BallotsPerRound) }),
	"lowest ballot":                  adoptsBy(func(b consensus.Term, _ int) int { return -int(b) }),
}

// choosesBy returns the shortcut in which a value is chosen if a majority holds it with the same key.
func choosesBy(key func(problem.Row) int) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool {
		votes := map[[2]any]int{}
		for _, row := range p.Rows {
			for _, e := range row.Entries {
				vote := [2]any{e.Value, key(row)}
				if votes[vote]++; votes[vote] > len(p.Rows)/2 {
					return o.Value == e.Value
				}
			}
		}
		return o.Value == ""
	}
}

var chosenShortcuts = shortcuts{
	"a majority, unless some holder has another ballot": func(p problem.Problem, o problem.Option) bool {
		a := acceptors(p.Rows)
		for _, value := range colors {
			if holders, ballot := a.holders(value, a.all()); holders.Len() >= a.majority() && holders == a.voters(ballot) {
				return o.Value == value
			}
		}
		return o.Value == ""
	},
	"always none":                  func(_ problem.Problem, o problem.Option) bool { return o.Value == "" },
	"a majority in one round":      choosesBy(func(row problem.Row) int { return roundOf(row.Entries[0].Term) }),
	"a majority with one promise":  choosesBy(func(row problem.Row) int { return int(row.Term) }),
	"a majority from one proposer": choosesBy(func(row problem.Row) int { return int(row.Entries[0].Term % spec.BallotsPerRound) }),
}

// recoversBy returns the shortcut that fills gaps correctly, but has its own way to compare two reports.
func recoversBy(beats func(e, best problem.Entry) bool) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool { return o.Value == recoverSlots(p, beats)[o.Index-1] }
}

var takeoverShortcuts = shortcuts{
	"first report":  recoversBy(func(_, _ problem.Entry) bool { return false }),
	"lowest ballot": recoversBy(func(e, best problem.Entry) bool { return e.Term < best.Term }),
	"highest proposer, whose value is also the rarest": recoversBy(func(e, best problem.Entry) bool {
		return e.Term%spec.BallotsPerRound > best.Term%spec.BallotsPerRound
	}),
	"only the last column can be free": func(p problem.Problem, o problem.Option) bool {
		value := recoverSlots(p, hasHigherBallot)[o.Index-1]
		if value == problem.Free && int(o.Index) < p.Slots() {
			value = problem.NoOp
		}
		return o.Value == value
	},
	"drops everything after a gap": func(p problem.Problem, o problem.Option) bool {
		values := recoverSlots(p, hasHigherBallot)
		if slices.Contains(values[:o.Index], problem.NoOp) {
			return o.Value == problem.Free
		}
		return o.Value == values[o.Index-1]
	},
}

// returnsUnless returns the shortcut that allows a value whose write has started, unless another value's operation hides it.
func returnsUnless(hides func(op, write, read problem.Op) bool) func(problem.Problem, problem.Option) bool {
	return func(p problem.Problem, o problem.Option) bool {
		h := append(history(slices.Clone(p.Ops)), initialWrite)
		write, read := h[h.writeOf(o.Value)], h[p.Asked]
		return write.Start < read.End && !slices.ContainsFunc(h, func(op problem.Op) bool {
			return op != read && op.Value != o.Value && hides(op, write, read)
		})
	}
}

var readShortcuts = shortcuts{
	"ignores the other reads":    returnsUnless(func(op, w, r problem.Op) bool { return op.IsWrite && w.End < op.Start && op.End < r.Start }),
	"any write that has started": returnsUnless(func(_, _, _ problem.Op) bool { return false }),
	"an unfinished read counts too": returnsUnless(func(op, w, r problem.Op) bool {
		return w.End < op.Start && (op.End < r.Start || !op.IsWrite)
	}),
	"the last write that ended": returnsUnless(func(op, w, r problem.Op) bool {
		return w.End > r.Start || op.IsWrite && w.End < op.End && op.End < r.Start
	}),
}
