package sitegen

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// firstScriptPart is the part of a page's file with the script of the first run.
const firstScriptPart = "run.txt"

// deriveVariants replaces each part that lists changes by the first script with these changes. "- LINE" removes a
// line, and "+ LINE" adds one. So a variant has the same faults as the first run, except for the listed changes.
func (q *Question) deriveVariants() {
	for _, part := range slices.Sorted(maps.Keys(q.Parts)) {
		changes := statementsOf(q.Parts[part])
		if len(changes) == 0 {
			continue
		}
		if sign, line := scenario.CutWord(changes[0]); line == "" || sign != "+" && sign != "-" {
			continue
		}

		for i, change := range changes {
			sign, line := scenario.CutWord(change)
			changes[i] = sign + " " + line
		}
		q.Parts[part] = q.applyChanges(part, changes)
		q.changesByPart[part] = changes
	}
}

// applyChanges returns the first script with the changes that a part lists. It records invalid changes as mistakes.
func (q *Question) applyChanges(part string, changes []string) string {
	var script []string
	indexesByWords := map[string][]int{} // A line is removed by its words, whatever the spaces between them.
	wordsOf := func(line string) string { return strings.Join(strings.Fields(line), " ") }
	add := func(line string) {
		words := wordsOf(line)
		indexesByWords[words] = append(indexesByWords[words], len(script))
		script = append(script, line)
	}
	for _, line := range statementsOf(q.Parts[firstScriptPart]) {
		add(line)
	}

	for _, change := range changes {
		sign, line, _ := strings.Cut(change, " ")
		switch indexes := indexesByWords[wordsOf(line)]; {
		case sign == "+":
			add(line)
		case sign == "-" && len(indexes) > 0:
			script[indexes[0]] = ""
			indexesByWords[wordsOf(line)] = indexes[1:]
		default:
			q.addDiagnostic(q.firstLineByPart[part],
				`"`+change+`" neither adds a line nor removes one that `+firstScriptPart+" has")
		}
	}

	script = slices.DeleteFunc(script, func(line string) bool { return line == "" })
	slices.SortStableFunc(script, func(a, b string) int { return cmp.Compare(timeOf(a), timeOf(b)) })
	return strings.Join(script, "\n") + "\n"
}

// statementsOf returns the lines of a script, without empty lines and comments.
func statementsOf(script string) []string {
	return slices.DeleteFunc(strings.Split(script, "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

// timeOf returns the time of a line of a script. For a line that describes the cluster, it returns -1, so
// that the line is sorted before all actions.
func timeOf(line string) consensus.Time {
	if words := strings.Fields(line); len(words) > 1 && words[0] == "at" {
		t, _ := scenario.ParseSpan(words[1]) // the parser of scripts reports a wrong time
		return t
	}
	return -1
}
