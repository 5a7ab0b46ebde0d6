// Package gradebook is the teacher's side of homework: it creates a set of problems, and grades a class's result links.
// It runs in the program that is loaded on demand, so students don't download it.
package gradebook

import (
	"cmp"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/internal/phrase"
	"parley/web/render/export/snippet"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// KindNames returns the name of each kind of problem, indexed by kind.
func KindNames(lang *texts.Language) []string {
	return []string{
		problem.Election: lang.Get("homework.kind.election"),
		problem.Loss:     lang.Get("homework.kind.loss"),
		problem.Append:   lang.Get("homework.kind.append"),
		problem.Proposal: lang.Get("homework.kind.proposal"),
		problem.Chosen:   lang.Get("homework.kind.chosen"),
		problem.Read:     lang.Get("homework.kind.read"),
		problem.Takeover: lang.Get("homework.kind.takeover"),
	}
}

// Assign returns a set of count different problems, divided evenly among the kinds and in their order, followed by the
// teacher's own. Without kinds, count is ignored. It fails if the set would be empty or exceed [homework.ProblemsMax], or
// if count is neither 0 nor at least len(kinds).
func Assign(title string, kinds []problem.Kind, count int, seed uint64, own ...problem.Problem) (homework.Set, error) {
	const repeatsMax = 200
	set := homework.Set{Title: homework.Clean(title)}
	if len(kinds) == 0 {
		count = 0
	}

	switch {
	case len(kinds)+len(own) == 0:
		return set, phrase.Errorf("Choose at least one kind of problem, or add your own.")
	case count+len(own) > homework.ProblemsMax:
		return set, phrase.Errorf("A set holds at most {1} problems, including your own. Choose fewer.", homework.ProblemsMax)
	case count == 0 && len(own) > 0:
		set.Problems = own
		return set, nil
	case count < len(kinds):
		return set, phrase.Errorf("Each kind needs a problem. Untick some kinds, or choose at least {1} problems.", len(kinds))
	}

	seen := map[string]bool{}
	for i := range uint64(count + repeatsMax) {
		// Each kind's share is divided among its required cases in turn. A problem takes the case at its middle.
		at, share := (2*len(set.Problems)+1)*len(kinds), 2*count
		cases := kinds[at/share].RequiredCases()
		p := practice.Generate(cases[at%share*len(cases)/share], seed+i)[0]
		if seen[p.String()] {
			continue
		}

		seen[p.String()] = true
		set.Problems = append(set.Problems, p)
		if len(set.Problems) == count {
			set.Problems = append(set.Problems, own...)
			return set, nil
		}
	}
	return set, phrase.Errorf("There aren't enough different problems. Choose fewer problems or more kinds.")
}

// Figure returns a set as a figure of the site with the given URL, which has no trailing slash.
func Figure(lang *texts.Language, site string, set homework.Set) snippet.Figure {
	link := homework.Link{Set: set}
	return snippet.Figure{
		Site: site, Title: titleOf(lang, set), Picture: site + "/practice.svg",
		Address: address(site, link), IframeAddress: site + "/embed?lesson=practice#" + link.String(),
		Attributes: []snippet.Attribute{{Name: "height", Value: scene.LessonHeights}},
	}
}

func address(site string, link homework.Link) string {
	return site + "/" + homework.Path + "#" + link.String()
}

func titleOf(lang *texts.Language, set homework.Set) string {
	return cmp.Or(set.Title, lang.Get("homework.untitled"))
}
