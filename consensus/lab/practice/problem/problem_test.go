package problem

import (
	"slices"
	"testing"

	"parley/consensus"
)

func TestOptionsSurviveTheTextForm(t *testing.T) {
	logs := []Row{{3, []Entry{{Term: 1}, {Term: 3}}}, {3, []Entry{{Term: 1}, {Term: 2}}}}
	acceptors := []Row{{300, []Entry{{129, "red"}}}, {300, []Entry{{258, "blue"}}}, {}}
	entries := []Option{{Index: 1, Term: 1}, {Index: 2, Term: 2}, {Index: 2, Term: 3}}
	for _, c := range []struct {
		p    Problem
		want []Option
	}{
		{Problem{Kind: Election, Rows: logs}, []Option{{Node: 1}, {Node: 2}}},
		{Problem{Kind: Loss, Rows: logs}, entries},
		{Problem{Kind: Append, Rows: logs[1:], Request: Request{3, 1, 1, []Entry{{Term: 3}}}}, entries},
		{Problem{Kind: Proposal, Rows: acceptors, Ballot: 300, Promised: consensus.FirstNodes(3)}, []Option{{Value: "blue"}, {Value: "red"}, {}}},
		{Problem{Kind: Read, Ops: []Op{{consensus.Client(1), true, "1", 1, 3}, {consensus.Client(2), false, "", 2, 4}}, Asked: 1}, []Option{{Value: "0"}, {Value: "1"}}},
	} {
		text := c.p.String()
		if p, err := Parse(text); err != nil || p.String() != text || !slices.Equal(p.Options(), c.want) {
			t.Errorf("%s: options %v, error %v; want %v", text, p.Options(), err, c.want)
		}
		for end := range len(text) {
			if _, err := Parse(text[:end]); err == nil {
				t.Errorf("%s is accepted when cut to %d bytes", text, end)
			}
		}
	}
}

func TestOptionsFitInAnAnswer(t *testing.T) {
	p := Problem{Kind: Loss, Rows: make([]Row, RowsMax)}
	for n := 1; n <= OptionsMax+1; n++ {
		row := &p.Rows[n%RowsMax]
		row.Entries = append(row.Entries, Entry{Term: consensus.Term(n)})
		if _, err := Parse(p.String()); (err == nil) != (n <= OptionsMax) {
			t.Errorf("%d options: %v", n, err)
		}
	}
}
