package gradebook

import (
	"slices"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/internal/sorting"
	"parley/web/render/text/feedback"
)

// Result is what a class has answered to one problem.
type Result struct {
	Problem problem.Problem
	Heading string
	Link    string  // opens the problem alone, to go over it in class
	Groups  []Group // the right answer, even if nobody gave it, and then the others from the most common
}

// Group is the students who gave the same answer.
type Group struct {
	Answer   problem.Answer
	Text     string // the answer in words, in the language of the page
	Mistake  string // "" unless the answer identifies one
	Students []string
}

// Results returns the answers to each problem.
func (b *Book) Results() (results []Result) {
	for i, p := range b.problems {
		var groups []Group
		groupOf := func(a problem.Answer) *Group {
			k := slices.IndexFunc(groups, func(g Group) bool { return g.Answer == a })
			if k < 0 {
				k = len(groups)
				groups = append(groups, Group{Answer: a, Text: feedback.Selection(&p, a), Mistake: b.diagnose(i, a)})
			}
			return &groups[k]
		}

		// The right answer comes first, even if nobody gave it.
		groupOf(b.solutions[i].Right)
		for _, e := range b.counted {
			g := groupOf(e.Answers[i])
			g.Students = append(g.Students, e.Name)
		}
		sorting.StableFunc(groups[1:], func(x, y Group) int { return len(y.Students) - len(x.Students) })

		alone := homework.Link{Set: homework.Set{Title: b.Title, Problems: b.problems[i : i+1]}}
		results = append(results, Result{p, b.heading(i), address(b.site, alone), groups})
	}
	return results
}
