package practice

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/paxos"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// acceptorsShape ignores the names of nodes, ballots and values. Of a promise, it keeps whether it is above the acceptance.
func acceptorsShape(p problem.Problem) string {
	a := acceptors(p.Rows)
	ids := a.all().Members()
	slices.SortFunc(ids, func(x, y consensus.NodeID) int { return int(a.accepted(x).Term) - int(a.accepted(y).Term) })
	var rows []string
	for _, id := range ids {
		rows = append(rows, fmt.Sprint(p.Promised.Has(id), len(a[id-1].Entries), a[id-1].Term > a.accepted(id).Term,
			slices.IndexFunc(ids, func(o consensus.NodeID) bool { return a.accepted(o).Term == a.accepted(id).Term }),
			slices.IndexFunc(ids, func(o consensus.NodeID) bool { return a.accepted(o).Value == a.accepted(id).Value })))
	}
	slices.Sort(rows)
	return strings.Join(rows, "|")
}

// adoptedBy is rule P2c of Paxos Made Simple. Bit i of the quorum stands for row i.
func adoptedBy(rows []problem.Row, quorum uint64) string {
	var best problem.Entry
	for i, row := range rows {
		if quorum>>i&1 == 1 && len(row.Entries) > 0 && row.Entries[0].Term > best.Term {
			best = row.Entries[0]
		}
	}
	return best.Value
}

// replayBallot plays a script, which must start from the problem's proposals, and returns the proposal that it chooses.
func replayBallot(t *testing.T, p problem.Problem, text string) (chosen problem.Entry) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err, text)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err, text)
	}
	first := func(log []consensus.Entry) problem.Entry {
		if len(log) == 0 {
			return problem.Entry{}
		}
		return problem.Entry{Term: log[0].Term, Value: strings.TrimPrefix(string(log[0].Command), proposeCommand)}
	}
	w.RunUntil(consensus.Time(70*consensus.Millisecond), 10_000)
	a := acceptors(p.Rows)
	for _, id := range a.all().Members() {
		if got := first(catalog.Known().DecodeDisk("synod", script.Setup.Disks[id]).Log); got != a.accepted(id) {
			t.Errorf("%v starts with %v:\n%s", id, got, text)
		}
		if state, _ := w.Inspect(id); state.Commit == 1 {
			chosen = first(state.Entries)
		}
	}
	_, events := w.Drain()
	if chosen.Term == 0 || slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Violation }) {
		t.Errorf("the run chooses nothing, or breaks an invariant:\n%s", text)
	}
	return chosen
}

// verifyVotes checks that each accepted proposal follows from the promises of a majority that includes its proposer.
func verifyVotes(t *testing.T, rows []problem.Row) {
	for _, holder := range rows {
		for _, e := range holder.Entries {
			earlier, promised, isAllowed := make([]problem.Row, len(rows)), uint64(0), false
			for i, row := range rows {
				if row.Term >= e.Term {
					promised |= 1 << i
				}
				if len(row.Entries) > 0 && row.Entries[0].Term < e.Term {
					earlier[i] = row
				}
			}
			for quorum := range promised + 1 {
				if quorum&^promised == 0 && 2*bits.OnesCount64(quorum) > len(rows) && quorum>>(e.Term%spec.BallotsPerRound-1)&1 == 1 {
					value := adoptedBy(earlier, quorum)
					isAllowed = isAllowed || value == "" || value == e.Value
				}
			}
			if !isAllowed {
				t.Errorf("no majority allows %v", e)
			}
		}
	}
}

func verifyProposal(t *testing.T, p problem.Problem, s problem.Solution) {
	verifyVotes(t, p.Rows)
	want := adoptedBy(p.Rows, p.Promised[0]>>1)
	for i, o := range p.Options() {
		if o.Value != want && s.Refute(1<<i) != &s.Findings[i] {
			t.Errorf("the answer %q is refuted by the finding of another", o.Value)
		}
		verifyProposalFeedback(t, p, o.Value, phrase.English(s.Findings[i].Why))
		got := replayBallot(t, p, s.Findings[i].Script)
		if !slices.Contains(p.Options(), problem.Option{Value: got.Value}) {
			got.Value = ""
		}
		if s.Right.Has(i) != (o.Value == want) || got != (problem.Entry{Term: p.Ballot, Value: want}) {
			t.Errorf("answer %b, and the run chooses %v; want %q", s.Right, got, want)
		}
	}
}

// verifyProposalFeedback checks that the feedback on a selected value addresses what makes that value tempting.
func verifyProposalFeedback(t *testing.T, p problem.Problem, selected, why string) {
	promised := p.Promised[0] >> 1
	right := adoptedBy(p.Rows, promised)
	isWrongValue := selected != "" && selected != right

	var reports []problem.Entry
	isReported, wouldWin := false, false
	for i, row := range p.Rows {
		if promised>>i&1 == 1 {
			reports = append(reports, row.Entries...)
			isReported = isReported || adoptedBy(p.Rows, 1<<i) == selected
		}
		wouldWin = wouldWin || adoptedBy(p.Rows, promised|1<<i) == selected
	}

	for part, want := range map[string]bool{
		"haven’t replied hold":      isWrongValue && (wouldWin || !isReported),
		"promise would report it":   isWrongValue && !isReported && right != "",
		"allowed, but not required": isWrongValue && right == "",
	} {
		if strings.Contains(why, part) != want {
			t.Errorf("the feedback on %q is %q; want %q in it: %t", selected, why, part, want)
		}
	}
	verifyTieBreak(t, reports, why)
}

// verifyTieBreak checks that feedback compares node numbers exactly if they decide between the reported values.
func verifyTieBreak(t *testing.T, reports []problem.Entry, why string) {
	slices.SortFunc(reports, func(a, b problem.Entry) int { return int(b.Term) - int(a.Term) })
	isTie, isNamed := false, false
	for _, e := range reports {
		best, other := ballotText(reports[0].Term), ballotText(e.Term)
		round, _, _ := strings.Cut(best, "N")
		if e.Value != reports[0].Value && strings.HasPrefix(other, round) {
			isTie = true
			isNamed = isNamed || strings.Contains(why, best+" beats "+other)
		}
	}
	if isTie != isNamed || isTie != strings.Contains(why, " beats ") {
		t.Errorf("the feedback on %v is %q; want a tie: %t", reports, why, isTie)
	}
}

// verifyChosen relies on ambiguous states never being asked: a value is then chosen exactly if every majority adopts it.
func verifyChosen(t *testing.T, p problem.Problem, s problem.Solution) {
	verifyVotes(t, p.Rows)
	want := adoptedBy(p.Rows, 1<<len(p.Rows)-1)
	for quorum := range uint64(1) << len(p.Rows) {
		if 2*bits.OnesCount64(quorum) > len(p.Rows) && adoptedBy(p.Rows, quorum) != want {
			want = ""
		}
	}
	for i, o := range p.Options() {
		f := s.Findings[i]
		switch {
		case s.Right.Has(i) != (o.Value == want):
			t.Errorf("answer %b, want %q", s.Right, want)
		case want == "":
			if replayBallot(t, p, f.Script).Value == o.Value {
				t.Errorf("the run does not refute %s", o.Value)
			}
		case 2*len(f.Marks) <= len(p.Rows) || slices.ContainsFunc(f.Marks, func(m problem.Mark) bool {
			return p.Rows[m.Row].Entries[0] != p.Rows[f.Marks[0].Row].Entries[0]
		}):
			t.Errorf("%v is not a majority in one ballot", f.Marks)
		}
	}
}

func TestUndeterminedPaxosStatesAreRefused(t *testing.T) {
	row := func(round uint32, value string) problem.Row {
		return problem.Row{Term: paxos.Ballot(4, 1), Entries: []problem.Entry{{Term: paxos.Ballot(round, 1), Value: value}}}
	}
	for name, rows := range map[string][]problem.Row{
		"N2 may have accepted ballot 1 too":  {row(1, "red"), row(2, "red"), {}},
		"all agree, in different ballots":    {row(1, "red"), row(2, "red"), row(3, "red")},
		"a ballot has two values":            {row(1, "red"), row(1, "blue"), {}},
		"a higher ballot ignores the choice": {row(1, "red"), row(1, "red"), row(2, "blue")},
		"accepted above the promise":         {row(5, "red"), {}, {}},
	} {
		if s, err := Solve(problem.Problem{Kind: problem.Chosen, Rows: rows}); err == nil {
			t.Errorf("%s: answer %b, want an error", name, s.Right)
		}
	}
}
