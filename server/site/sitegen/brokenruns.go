package sitegen

import (
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/web/lesson"
)

const noBrokenRun = "no scenario shows what goes wrong without the rule "

// findBrokenRun returns the scenario that breaks a guarantee because a rule is off. Its title is the rule's, and its
// summary says what goes wrong. ok is false if the rule is unknown, or has no such scenario.
func findBrokenRun(ruleID string) (run library.Entry, ok bool) {
	for _, a := range catalog.Algorithms() {
		for _, r := range a.Protocol.Rules {
			if r.ID == ruleID {
				run, _, ok = library.Find(lesson.ScenarioWithout(ruleID))
				run.Title, run.Summary = r.Title, r.WhenOff
				return run, ok
			}
		}
	}
	return run, false
}

// breaksFile returns the content of a lesson's lesson.BreaksFile.
func (b *builder) breaksFile(l *lesson.Lesson) (file string) {
	for _, id := range l.Breaks {
		if run, ok := findBrokenRun(id); ok {
			file += run.Name + " " + b.lang.Say(run.Title) + "\n"
		}
	}
	return file
}

// addBrokenRunItem lets the search find the run that fails without a rule, if there is one. algorithm is a title.
func (b *builder) addBrokenRunItem(ruleID, algorithm string) {
	run, ok := findBrokenRun(ruleID)
	if !ok {
		return
	}
	_, name, _ := strings.Cut(ruleID, ".")
	words := b.lang.Or("site.without."+ruleID, b.lang.Or("site.without."+name, ""))
	b.items = append(b.items, item{
		Kind: "scenario", Name: run.Name, Algorithm: algorithm, Address: playground("s=" + run.Name),
		Title: b.lang.Get("site.without", "rule", b.lang.Say(run.Title)), About: b.lang.Say(run.Summary),
		Keywords: run.Name + "," + algorithm + "," + words,
	})
}
