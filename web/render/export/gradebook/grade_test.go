package gradebook

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

func TestAssign(t *testing.T) {
	kinds := []problem.Kind{problem.Proposal, problem.Read}
	for count, ok := range map[int]bool{1: false, 2: true, homework.ProblemsMax: true, homework.ProblemsMax + 1: false} {
		set, err := Assign("", kinds, count, 1)
		if (err == nil) != ok || ok && (len(set.Problems) != count || set.Problems[count/2-1].Kind != kinds[0] || set.Problems[count/2].Kind != kinds[1]) {
			t.Errorf("%d problems: %v, %v", count, set, err)
		}
	}
}

func TestTooFewProblemsForTheKindsNamesBothRemedies(t *testing.T) {
	_, err := Assign("", []problem.Kind{problem.Election, problem.Loss, problem.Read}, 2, 1)
	if want := "Each kind needs a problem. Untick some kinds, or choose at least 3 problems."; err == nil || err.Error() != want {
		t.Errorf("got %v, want %q", err, want)
	}
}

func TestAssignOwnProblems(t *testing.T) {
	own, reads := election("1 12 1"), []problem.Kind{problem.Read}
	for _, c := range []struct {
		kinds       []problem.Kind
		count, want int // want is 0 for an error
	}{{nil, 6, 1}, {reads, 0, 1}, {reads, homework.ProblemsMax - 1, homework.ProblemsMax}, {reads, homework.ProblemsMax, 0}, {reads, -1, 0}} {
		set, err := Assign("", c.kinds, c.count, 1, own)
		if (err != nil) != (c.want == 0) || len(set.Problems) != c.want || err == nil && set.Problems[c.want-1].String() != own.String() {
			t.Errorf("%+v: %v, %v", c, set, err)
		}
	}
}

func TestGrade(t *testing.T) {
	// The first read overlaps the write, and may return 0 or 1. The second follows it, and must return 1.
	read := func(writeEnd, readStart int) problem.Problem {
		return problem.Problem{Kind: problem.Read, Asked: 1, Ops: []problem.Op{
			{Client: consensus.Client(1), IsWrite: true, Value: "1", Start: 1, End: writeEnd}, {Client: consensus.Client(2), Start: readStart, End: 4},
		}}
	}
	const zero, one, both = 1, 2, 3
	link := func(title, name string, answers ...problem.Answer) string {
		return address("", homework.Link{Set: homework.Set{Title: title, Problems: []problem.Problem{read(3, 2), read(2, 3)}}, Name: name, Answers: answers})
	}
	text := strings.Join([]string{
		link("Old", "Eve", both, one), link("New", "李雷", both, one), link("New", "Ada", one, one), link("New", "ada", one, one),
		link("New", "Ada", both, 0), link("New", `=1+"1",`, one, one), link("New", "Bob", zero, one)[:50], link("New", ""),
	}, "\n")
	b, err := Grade(texts.For("en"), "", text, Reading{}, "")
	if err != nil {
		t.Fatal(err)
	}
	expect := func(rows []Row, want ...string) {
		t.Helper()
		if !slices.EqualFunc(rows[1:], want, func(r Row, w string) bool { return strings.Contains(strings.Join(r.Cells, "|"), w) }) {
			t.Errorf("got %v, want %q", rows[1:], want)
		}
	}
	expect(b.Students(), "李雷|2 of 2|✓|✓", "Ada|1 of 2|✗|✓", "ada|1 of 2|✗|✓", "Ada|1 of 2|✓|✗", `=1+"1",|1 of 2|✗|✓`)
	expect(b.Attention(), "1|Eve|Belongs to another set: Old", "3|Ada|Same name as line 5", "4|ada|Duplicate of line 3",
		"5|Ada|Same name as line 3", "7|Bob|This link is incomplete", "8||This link has the problems")
	expect(b.Mistakes(), "|2 of 4", "Other wrong answers|1 of 4")

	file := b.CSV()
	rows, err := csv.NewReader(strings.NewReader(file)).ReadAll()
	if err != nil || len(rows) != 9 || fmt.Sprint(rows[6][:5], rows[2][:6], rows[7][:2]) != `['=1+"1", 1 2 0 1] [李雷 2 2 1 1 ] [Bob ]` {
		t.Errorf("CSV: %v\n%s", err, file)
	}

	if b, err = Grade(texts.For("en"), "", text, Reading{}, b.SetIDs[1]); err != nil {
		t.Fatal(err)
	}
	expect(b.Students(), "Eve|2 of 2")
	for count, ok := range map[int]bool{0: false, linksMax: true, linksMax + 1: false} {
		if _, err := Grade(texts.For("en"), "", strings.Repeat("#hw1-cut ", count), Reading{}, ""); (err == nil) != ok {
			t.Errorf("%d damaged links: %v", count, err)
		}
	}
}
