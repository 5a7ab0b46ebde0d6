package gradebook

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/render/text/feedback"
	"parley/web/texts"
)

// election returns a problem about logs that have one digit for the term of each entry.
func election(logs string) problem.Problem {
	p := problem.Problem{Kind: problem.Election}
	for log := range strings.FieldsSeq(logs) {
		row := problem.Row{Term: 3}
		for _, digit := range log {
			row.Entries = append(row.Entries, problem.Entry{Term: consensus.Term(digit - '0')})
		}
		p.Rows = append(p.Rows, row)
	}
	return p
}

func resultLink(p problem.Problem, name string, a problem.Answer) string {
	return address("https://u.example", homework.Link{Set: homework.Set{Problems: []problem.Problem{p}}, Name: name, Answers: []problem.Answer{a}})
}

func grade(t *testing.T, links ...string) *Book {
	t.Helper()
	b, err := Grade(texts.For("en"), "", strings.Join(links, "\n"), Reading{}, "")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestResultsNameOnlyIdentifiedMistakes(t *testing.T) {
	for logs, want := range map[string]string{
		"111 13 1": "N1, N2 [] ;N1 [Eve Bob] Only the longest log can win;nothing selected [Ada] ;",
		"113 11 1": "N1, N2 [] ;N1 [Eve Bob] ;nothing selected [Ada] ;", // the longest log is also the most up-to-date
	} {
		p := election(logs)
		b := grade(t, resultLink(p, "Ada", 0), resultLink(p, "Eve", 1), resultLink(p, "Bob", 1))
		var got strings.Builder
		for _, g := range b.Results()[0].Groups {
			fmt.Fprintf(&got, "%s %v %s;", g.Text, g.Students, g.Mistake)
		}
		if got.String() != want {
			t.Errorf("%s: got %s, want %s", logs, &got, want)
		}
		if others := fmt.Sprint(b.Mistakes(), b.CSV()); strings.Contains(others, "Only the") != strings.Contains(want, "Only the") {
			t.Errorf("%s: %s", logs, others)
		}
	}
}

func TestOptionsReadDifferently(t *testing.T) {
	for _, kind := range problem.Kinds {
		for _, c := range kind.Cases() {
			p := practice.Generate(c, 1)[0]
			seen := []string{feedback.Selection(&p, 0)}
			for i := range p.Options() {
				text := feedback.Selection(&p, 1<<i)
				if slices.Contains(seen, text) {
					t.Errorf("%s: two answers read %q", c.Name(), text)
				}
				seen = append(seen, text)
			}
		}
	}
}

func TestPastingAgainChangesNoStatistics(t *testing.T) {
	p := election("111 13 1")
	stray := resultLink(election("1 1 1"), "Ada", 3)
	links := []string{stray, resultLink(p, "Ada", 3), resultLink(p, "Ada", 1), resultLink(p, "Bob", 1)}
	grades := func(b *Book) []any { return []any{b.Sets, b.Mistakes(), b.Results()} }
	once := grade(t, links...)
	if len(once.counted) != 3 {
		t.Fatalf("graded %v, want both Adas and Bob", once.Students())
	}
	for name, again := range map[string][]string{
		"all": links, "the second namesake": links[2:3], "another set": {stray, stray, stray}, "on one line": {strings.Join(links, "")},
	} {
		if got := grades(grade(t, slices.Concat(links, again)...)); !reflect.DeepEqual(got, grades(once)) {
			t.Errorf("%s: got %v, want %v", name, got, grades(once))
		}
	}
}
