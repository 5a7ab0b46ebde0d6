// Package library holds the scenarios that come with Parley: well-known stories of consensus. Each is a script with a
// title, a summary, and markers that explain the run. The name of a scenario is also its address:
// #s=raft-first-election.
//
// For each rule that protects a guarantee, the library also has a run that breaks it when the rule is off, such as
// raft-without-vote-once. For each lie, it has a run in which that lie breaks a guarantee, such as raft-lie-two-faced.
// Those that lessons offer are written by hand. A search adds any that are missing (go test ./consensus/lab/fuzz -run
// TestKnown -find 2000). [All] does not list these runs. The page offers one when its rule is off.
//
// The scripts are the files in content/scenarios. The comment at the top of a file is its summary.
// content/scenarios/INDEX has their order and default views.
package library

import (
	"strings"

	"parley/consensus/sim/scenario"
	"parley/content/scenarios"
)

// Entry is a scenario of the library.
type Entry struct {
	Name    string // lower-case words joined by hyphens, the engine first
	Engine  string
	Machine string // the state machine, if the scenario is about one; otherwise ""
	Title   string
	Summary string // one or two sentences
}

// DefaultView returns the parts of the page that an embedded figure of the scenario shows by default. The result is a
// value for the parameter "view" of a link. "" means the cluster alone.
func DefaultView(name string) string { return setupValue(scenarios.Index, name) }

// All returns all scenarios, in the order in which they are offered.
func All() []Entry {
	var list []Entry
	offered, _, _ := strings.Cut(scenarios.Index, "\n== unlisted")
	for line := range strings.Lines(offered) {
		if words := strings.Fields(line); len(words) > 0 && line[0] != '#' {
			e, _, _ := Find(words[0])
			list = append(list, e)
		}
	}
	return list
}

// Find returns the scenario with that name and the text of its script. ok is false if there is no such scenario.
func Find(name string) (e Entry, script string, ok bool) {
	if file, err := scenarios.Files.ReadFile(name + ".txt"); err == nil {
		summary, script := cutSummary(string(file))
		return Entry{
			Name: name, Engine: setupValue(script, "engine"), Machine: setupValue(script, "machine"),
			Title: setupValue(script, "title"), Summary: summary,
		}, script, true
	}
	return Entry{}, "", false
}

// cutSummary returns the comment that a file begins with, as one line, and the rest of the file.
func cutSummary(file string) (summary, script string) {
	var words []string
	for strings.HasPrefix(file, "#") {
		var line string
		line, file, _ = strings.Cut(file[1:], "\n")
		words = append(words, strings.Fields(line)...)
	}
	return strings.Join(words, " "), file
}

// setupValue returns the rest of the line that begins with a keyword such as "engine". Listing the library would be
// much slower if it parsed every script.
func setupValue(script, keyword string) string {
	_, rest, _ := strings.Cut("\n"+script, "\n"+keyword+" ")
	line, _, _ := strings.Cut(rest, "\n")
	return line
}

// Script returns the parsed script of the scenario with that name, or false if there is no such scenario.
func Script(name string, catalog scenario.Catalog) (scenario.Script, bool) {
	_, text, ok := Find(name)
	if !ok {
		return scenario.Script{}, false
	}
	s, err := scenario.ParseFor(text, catalog)
	if err != nil {
		panic("library: " + name + ": " + err.Error()) // a test parses all of them
	}
	return s, true
}
