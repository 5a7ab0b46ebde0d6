package practice

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// logMax is the length of the longest log that fits on a phone, with room for a new leader's entry.
const logMax = 5

// A tenure is one term of a Raft run whose leaders append no no-op. Finding a pair can take thousands of runs, so they
// are played on logs rather than on engines.
type tenure struct {
	leader int              // a row
	added  int              // how many entries it appends, if there is room
	sent   [clusterSize]int // by row: the last index that it replicates, if its log is that long
}

// play advances the rows by this term. The leader must be able to win.
func (t tenure) play(rows []problem.Row) {
	leader := &rows[t.leader]
	term := leader.Term + 1
	for range min(t.added, logMax-len(leader.Entries)) {
		leader.Entries = append(slices.Clip(leader.Entries), problem.Entry{Term: term})
	}
	for i := range rows {
		rows[i].Term = term
		if n := min(t.sent[i], len(leader.Entries)); termAt(rows[i], n) != termAt(*leader, n) {
			rows[i].Entries = leader.Entries[:n:n]
		}
	}
}

// A raftRun has a tenure for each term, from 1.
type raftRun []tenure

// rows returns the state at the end of the run, or nil if one of its leaders could not have won.
func (run raftRun) rows() []problem.Row {
	rows := make([]problem.Row, clusterSize)
	for _, t := range run {
		if !canWin(rows, t.leader) {
			return nil
		}
		t.play(rows)
	}
	return rows
}

// canWin reports whether a row can expect a majority of votes. It only steers runs, and grades nothing.
func canWin(rows []problem.Row, candidate int) bool {
	return countRows(rows, func(row problem.Row) bool { return compareLogs(row, rows[candidate]) <= 0 }) > len(rows)/2
}

// drawRun returns a run whose leaders reach only some of their followers, so that the logs diverge.
func drawRun(r *consensus.Rand, terms int) raftRun {
	run := make(raftRun, terms)
	rows := make([]problem.Row, clusterSize)
	for i := range run {
		t := &run[i]
		t.leader = between(r, 0, clusterSize-1)
		t.added = between(r, 1, 2)
		for !canWin(rows, t.leader) || i > 0 && t.leader == run[i-1].leader {
			t.leader = between(r, 0, clusterSize-1)
		}

		for row := range rows {
			if i == 0 || between(r, 0, terms+1) <= i {
				t.sent[row] = between(r, 1, len(rows[t.leader].Entries)+t.added+1)
			}
		}
		t.play(rows)
	}
	return run
}

// drawForkedRun returns a run that is too rare to wait for: a and b share an entry of term 2 and then diverge, while a
// rival without that entry leads term 3. Some of its leaders may be unable to win.
func drawForkedRun(r *consensus.Rand) raftRun {
	order := shuffle(r, []int{0, 1, 2, 3, 4})
	a, b, rival := order[0], order[1], order[2]
	base := between(r, 1, 2)
	last := shuffle(r, []int{a, b})
	run := raftRun{
		{leader: rival, added: base},
		{leader: a, added: between(r, 2, 3)},
		{leader: rival, added: between(r, 1, 3)},
		{leader: last[0], added: between(r, 1, 2)},
		{leader: last[1], added: between(r, 1, 2)},
	}

	for row := range clusterSize {
		run[0].sent[row] = between(r, 1, base+1)
	}
	run[1].sent[b] = between(r, base+1, base+2)
	for _, row := range order[3:] {
		run[between(r, 2, 4)].sent[row] = between(r, 1, logMax)
	}
	return run
}

// twins returns the end of the run, and its end if the last leader had sent one follower more or fewer entries.
func (run raftRun) twins(r *consensus.Rand, kind problem.Kind) (pair []problem.Problem, follower int) {
	twin := slices.Clone(run)
	follower = between(r, 0, clusterSize-1)
	twin[len(twin)-1].sent[follower] = between(r, 0, logMax)

	a, b := run.rows(), twin.rows()
	if a == nil || compareLogs(a[follower], b[follower]) == 0 {
		return nil, 0
	}
	return []problem.Problem{{Kind: kind, Rows: a}, {Kind: kind, Rows: b}}, follower
}

func anyRow(test func(row int) bool) bool {
	for row := range clusterSize {
		if test(row) {
			return true
		}
	}
	return false
}

// drawLastTerm draws logs whose last terms decide the election, against a longer log.
func drawLastTerm(r *consensus.Rand) []problem.Problem {
	rows := drawRun(r, between(r, 2, 5)).rows()
	best := slices.MaxFunc(rows, compareLogs)
	if anyRow(func(i int) bool { return canWin(rows, i) != (lastTerm(rows[i]) == lastTerm(best)) }) ||
		anyRow(func(i int) bool { return canWin(rows, i) && compareLogs(rows[i], best) != 0 }) ||
		!anyRow(func(i int) bool { return len(rows[i].Entries) > len(best.Entries) }) {
		return nil
	}
	return []problem.Problem{{Kind: problem.Election, Rows: rows}}
}

// drawLogLength draws a pair with the same last terms, in which the length of one log decides whether it can win.
func drawLogLength(r *consensus.Rand) []problem.Problem {
	pair, changed := drawRun(r, between(r, 2, 4)).twins(r, problem.Election)
	if pair == nil {
		return nil
	}
	a, b := pair[0].Rows, pair[1].Rows
	if lastTerm(a[changed]) != lastTerm(b[changed]) || canWin(a, changed) == canWin(b, changed) {
		return nil
	}
	return pair
}

// drawAnyMajority draws a pair in which one voter's log decides whether another node, which is behind, can win.
// In the first problem, some winner has a short log, and some loser doesn't have the worst.
func drawAnyMajority(r *consensus.Rand) []problem.Problem {
	pair, voter := drawRun(r, between(r, 3, 5)).twins(r, problem.Election)
	if pair == nil {
		return nil
	}
	a, b := pair[0].Rows, pair[1].Rows
	if !anyRow(func(i int) bool { return i != voter && canWin(a, i) != canWin(b, i) }) ||
		!anyRow(func(i int) bool { return canWin(a, i) && votesByLength(a, i) <= clusterSize/2 }) ||
		!anyRow(func(i int) bool { return !canWin(a, i) && compareLogs(a[i], slices.MinFunc(a, compareLogs)) > 0 }) {
		return nil
	}
	return pair
}

func isOnMajority(rows []problem.Row, o problem.Option) bool {
	return copies(rows, int(o.Index), o.Term) > len(rows)/2
}

// isExposed reports whether a node without an entry can win the next election.
func isExposed(rows []problem.Row, o problem.Option) bool {
	return anyRow(func(i int) bool { return termAt(rows[i], int(o.Index)) != o.Term && canWin(rows, i) })
}

// hasLaterRival reports whether some log has an entry of a later term at the same index.
func hasLaterRival(rows []problem.Row, o problem.Option) bool {
	return anyRow(func(i int) bool { return termAt(rows[i], int(o.Index)) > o.Term })
}

// lateLosses returns the entries that can be lost, but not in the next election. It fails as solveLoss does.
func lateLosses(p problem.Problem) (problem.Answer, error) {
	s, err := solveLoss(&p)
	return s.Right &^ selectOptions(&p, func(o problem.Option) bool { return isExposed(p.Rows, o) }), err
}

func oneElectionDecides(p problem.Problem) bool {
	late, err := lateLosses(p)
	return err == nil && late == 0
}

// drawMinority draws logs in which exactly the entries on a minority can be lost, and some node lacks a safe one.
func drawMinority(r *consensus.Rand) []problem.Problem {
	p := problem.Problem{Kind: problem.Loss, Rows: drawRun(r, between(r, 2, 3)).rows()}
	exposed := selectOptions(&p, func(o problem.Option) bool { return isExposed(p.Rows, o) })
	if exposed == 0 || exposed != onFewerThan(&p, clusterSize/2+1) || exposed == onFewerThan(&p, clusterSize) || !oneElectionDecides(p) {
		return nil
	}
	return []problem.Problem{p}
}

// drawOldEntry draws a pair like Figure 8(c) and (e) of the Raft paper. An entry has the same number of copies in both, on
// a majority, and a rival of a later term. Only in one can the rival's holder win.
func drawOldEntry(r *consensus.Rand) []problem.Problem {
	pair, _ := drawRun(r, between(r, 4, 5)).twins(r, problem.Loss)
	if pair == nil {
		return nil
	}
	a, b := pair[0].Rows, pair[1].Rows
	decides := func(o problem.Option) bool {
		return isOnMajority(a, o) && copies(a, int(o.Index), o.Term) == copies(b, int(o.Index), o.Term) &&
			hasLaterRival(a, o) && hasLaterRival(b, o) && isExposed(a, o) != isExposed(b, o)
	}
	if selectOptions(&pair[0], decides) == 0 || !oneElectionDecides(pair[0]) || !oneElectionDecides(pair[1]) {
		return nil
	}
	return pair
}

// drawTwoElections draws a pair with an entry that every possible winner has. In one problem, a winner can shorten the
// log of a holder, which then votes for a rival. In the other, the last leader's entry is on a majority and prevents that.
func drawTwoElections(r *consensus.Rand) []problem.Problem {
	pair, _ := drawForkedRun(r).twins(r, problem.Loss)
	if pair == nil {
		return nil
	}
	a, b := pair[0].Rows, pair[1].Rows
	hasCommitted := func(rows []problem.Row) bool {
		return countRows(rows, func(row problem.Row) bool { return lastTerm(row) == row.Term }) > clusterSize/2
	}
	contested := selectOptions(&pair[0], func(o problem.Option) bool { return !isExposed(a, o) && !isExposed(b, o) && hasLaterRival(b, o) })
	if contested == 0 || hasCommitted(a) || !hasCommitted(b) {
		return nil
	}
	if late, err := lateLosses(pair[0]); err != nil || late&contested == 0 || !oneElectionDecides(pair[1]) {
		return nil
	}
	return pair
}

// drawRequest returns a problem for each follower of a run, in random order. All get the same part of the leader's log.
func drawRequest(r *consensus.Rand) (problems []problem.Problem) {
	run := drawRun(r, between(r, 2, 5))
	rows, sender := run.rows(), run[len(run)-1].leader
	leader := rows[sender]
	prev := between(r, 1, len(leader.Entries)-1)
	request := problem.Request{
		Term: leader.Term, PrevIndex: consensus.Index(prev), PrevTerm: termAt(leader, prev),
		Entries: leader.Entries[prev:min(prev+between(r, 1, 3), len(leader.Entries))],
	}
	for _, row := range shuffle(r, slices.Delete(rows, sender, sender+1)) {
		problems = append(problems, problem.Problem{Kind: problem.Append, Rows: []problem.Row{row}, Request: request})
	}
	return problems
}

// exercises reports whether a problem is about this part of the rules, and has a run if the log changes.
func exercises(p problem.Problem, want appendCase) bool {
	if c, _ := classify(&p); c != want || c != conflicts && c != extends {
		return c == want
	}
	s, err := solveAppend(&p)
	return err == nil && s.Findings[0].Script != ""
}

func bringsNewEntries(p problem.Problem) bool { return len(p.Options()) > len(p.Rows[0].Entries) }

// drawMatchingPrefix draws a request that extends the follower's log, or would leave a gap in it.
func drawMatchingPrefix(r *consensus.Rand) []problem.Problem {
	p := drawRequest(r)[0]
	if len(p.Rows[0].Entries) > 1 && bringsNewEntries(p) && (exercises(p, extends) || exercises(p, missingPrevious)) {
		return []problem.Problem{p}
	}
	return nil
}

// drawConflict draws one request for two logs, only one of which matches at prevLogIndex. Both go beyond the request,
// so the conflict also deletes an entry that nothing replaces.
func drawConflict(r *consensus.Rand) []problem.Problem {
	problems := drawRequest(r)
	length := int(problems[0].Request.PrevIndex) + len(problems[0].Request.Entries) + 1
	if length > logMax {
		return nil
	}
	for _, p := range problems {
		// Such logs are too rare to wait for, but the leader of a diverged log could have sent it more entries.
		if c, _ := classify(&p); c == wrongPrevious || c == conflicts {
			for row := &p.Rows[0]; len(row.Entries) < length; {
				row.Entries = append(slices.Clip(row.Entries), problem.Entry{Term: lastTerm(*row)})
			}
		}
	}
	return contrastWithConflict(problems, wrongPrevious)
}

// drawDelayedRequest draws one request for two logs that go beyond it, and that it must not shorten. One already has its
// entries. The other conflicts with them, but its node is in a later term than the sender.
func drawDelayedRequest(r *consensus.Rand) []problem.Problem {
	pair := contrastWithConflict(drawRequest(r), keepsTail)
	if pair != nil {
		pair[1].Rows[0].Term += consensus.Term(between(r, 1, 2))
	}
	return pair
}

// contrastWithConflict picks a problem of the given case, and one with an equally long log that the request overwrites.
func contrastWithConflict(problems []problem.Problem, c appendCase) []problem.Problem {
	for _, a := range problems {
		for _, b := range problems {
			if len(a.Rows[0].Entries) == len(b.Rows[0].Entries) && exercises(a, c) && exercises(b, conflicts) {
				return []problem.Problem{a, b}
			}
		}
	}
	return nil
}
