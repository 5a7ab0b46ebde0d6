package practice

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/paxos"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// promisesShape ignores the names of nodes, ballots and values.
func promisesShape(p problem.Problem) string {
	adopted := recoverSlots(p, hasHigherBallot)
	rows := make([]string, len(p.Rows))
	for i, row := range p.Rows {
		for slot, e := range row.Entries {
			rows[i] += fmt.Sprint(e.Term > 0, e.Value == adopted[slot])
		}
	}
	slices.Sort(rows)
	return strings.Join(rows, "|")
}

func hasHigherBallot(e, best problem.Entry) bool { return e.Term > best.Term }

// recoverSlots, with hasHigherBallot, is section 3 of Paxos Made Simple.
func recoverSlots(p problem.Problem, beats func(e, best problem.Entry) bool) []string {
	best, end := make([]problem.Entry, p.Slots()), 0
	for _, row := range p.Rows {
		for i, e := range row.Entries {
			if e.Term > 0 && (best[i].Term == 0 || beats(e, best[i])) {
				best[i], end = e, max(end, i+1)
			}
		}
	}
	values := make([]string, len(best))
	for i, e := range best[:end] {
		if values[i] = e.Value; e.Term == 0 {
			values[i] = problem.NoOp
		}
	}
	return values
}

// replayTakeover plays a script, which must start from the problem's proposals, and returns what the leader gets chosen.
func replayTakeover(t *testing.T, p problem.Problem, text string) []string {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err, text)
	}
	for i, row := range p.Rows {
		stored := make([]problem.Entry, p.Slots())
		for slot, e := range catalog.Known().DecodeDisk("multipaxos", script.Setup.Disks[consensus.NodeID(i+1)]).Log {
			stored[slot] = problem.Entry{Term: e.Term, Value: strings.TrimPrefix(string(e.Command), setCommand)}
		}
		if !slices.Equal(stored, row.Entries) {
			t.Errorf("row %d starts with %v:\n%s", i, stored, text)
		}
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err, text)
	}
	w.RunUntil(consensus.Time(50*consensus.Millisecond), 10_000)
	state, _ := w.Inspect(paxos.ProposerOf(p.Ballot))
	_, events := w.Drain()
	if state.Term != p.Ballot || slices.ContainsFunc(events, func(e trace.Event) bool { return e.Kind == trace.Violation }) {
		t.Errorf("the run has another ballot, or breaks an invariant:\n%s", text)
	}
	chosen := make([]string, p.Slots())
	for i, e := range state.Entries[:state.Commit] {
		if chosen[i] = strings.TrimPrefix(string(e.Command), setCommand); len(e.Command) == 0 {
			chosen[i] = problem.NoOp
		}
	}
	return chosen
}

func verifyTakeover(t *testing.T, p problem.Problem, s problem.Solution) {
	want, replayed := recoverSlots(p, hasHigherBallot), map[string][]string{}
	for i, o := range p.Options() {
		f, value := s.Findings[i], want[o.Index-1]
		var reported []problem.Entry
		for _, row := range p.Rows {
			reported = append(reported, row.Entries[o.Index-1])
		}
		verifyTieBreak(t, reported, phrase.English(f.Why))

		if replayed[f.Script] == nil {
			replayed[f.Script] = replayTakeover(t, p, f.Script)
		}
		if s.Right.Has(i) != (o.Value == value) || !slices.Equal(replayed[f.Script], want) {
			t.Errorf("answer %b, and the run chooses %q; want %q", s.Right, replayed[f.Script], want)
		}
		if len(f.Marks) == 0 || slices.ContainsFunc(f.Marks, func(m problem.Mark) bool {
			marked := p.Rows[m.Row].Entries[m.Index-1]
			if value == problem.NoOp {
				return m.Index <= o.Index || marked.Term == 0
			}
			return m.Index != o.Index || marked.Value != value
		}) {
			t.Errorf("%v is no evidence for %q in slot %d", f.Marks, value, o.Index)
		}
	}
}

func TestImpossibleTakeoversAreRefused(t *testing.T) {
	red := problem.Entry{Term: paxos.Ballot(1, 4), Value: "red"}
	for name, c := range map[string]struct {
		ballot consensus.Term
		other  problem.Entry
	}{
		"a ballot has two values":     {paxos.Ballot(3, 1), problem.Entry{Term: red.Term, Value: "blue"}},
		"accepted above the promise":  {paxos.Ballot(3, 1), problem.Entry{Term: paxos.Ballot(3, 2), Value: "blue"}},
		"accepted before the promise": {paxos.Ballot(3, 1), problem.Entry{Term: paxos.Ballot(3, 1), Value: "blue"}},
		"a value is not a color":      {paxos.Ballot(3, 1), problem.Entry{Term: paxos.Ballot(2, 2), Value: problem.NoOp}},
		"the leader has no row":       {paxos.Ballot(3, 4), red},
		"the ballot has no owner":     {paxos.Ballot(3, consensus.None), red},
	} {
		p := problem.Problem{Kind: problem.Takeover, Ballot: c.ballot}
		for _, e := range []problem.Entry{red, c.other, {}} {
			p.Rows = append(p.Rows, problem.Row{Term: c.ballot, Entries: []problem.Entry{e}})
		}
		if s, err := Solve(p); err == nil {
			t.Errorf("%s: answer %b, want an error", name, s.Right)
		}
	}
}
