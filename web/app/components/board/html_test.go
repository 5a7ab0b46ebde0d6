package board

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
)

func TestHTMLShowsEveryOption(t *testing.T) {
	for _, kind := range problem.Kinds {
		p := practice.Generate(kind.Cases()[0], 1)[0]
		markup := New(Question{Problem: &p, Selected: 1, Solution: &problem.Solution{Right: 1}}).HTML()
		for i := range p.Options() {
			if !strings.Contains(markup, `data-option="`+strconv.Itoa(i)+`"`) || !strings.Contains(markup, `data-grade="right"`) {
				t.Errorf("kind %d lacks option %d or its grade: %s", kind, i, markup)
			}
		}
	}
}

// The values come from links that students hand in.
func TestHTMLEscapesValues(t *testing.T) {
	p := problem.Problem{Kind: problem.Read, Asked: 1, Ops: []problem.Op{
		{Client: consensus.Client(1), IsWrite: true, Value: `"><img>`, Start: 1, End: 2}, {Client: consensus.Client(2), Start: 3, End: 4},
	}}
	if markup := New(Question{Problem: &p}).HTML(); strings.Contains(markup, "<img") || !strings.Contains(markup, "&lt;img") {
		t.Error(markup)
	}
}
