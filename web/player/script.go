package player

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
)

// algorithmWords are the keywords of a script whose lines make sense for one algorithm only: they name its options,
// rules, timers, stored state, messages or members.
var algorithmWords = map[string]bool{
	"option": true, "off": true, "on": true, "drop": true, "copy": true, "hold": true, "lie": true, "timeout": true,
	"stored": true, "add": true, "operator": true, "operator:": true,
}

// isAlgorithmSpecific reports whether the words of a line, without its time, make sense for one algorithm only. An action
// "lie" that names a message does. One that names a node works with every algorithm.
func isAlgorithmSpecific(words []string) bool {
	isLyingNode := len(words) > 1 && words[0] == "lie" && nodeNumber(words[1]) > 0
	return len(words) > 0 && algorithmWords[words[0]] && !isLyingNode
}

// isTimedLine reports whether the words of a line have the form "at TIME ACTION ...".
func isTimedLine(words []string) bool { return len(words) > 2 && words[0] == "at" }

// nodeNumber returns 3 for the word "n3", and 0 for a word that names no node.
func nodeNumber(word string) int {
	digits, isNode := strings.CutPrefix(strings.TrimSuffix(strings.ToLower(word), ":"), "n")
	if n, err := strconv.Atoi(digits); err == nil && isNode {
		return n
	}
	return 0
}

// WithNodes gives the cluster of a script another size, unless the script names a node that it would lose.
func WithNodes(script string, nodes int) string {
	var b strings.Builder
	for line := range strings.Lines(script) {
		if slices.ContainsFunc(strings.Fields(line), func(word string) bool { return nodeNumber(word) > nodes }) {
			return script
		}
		if strings.HasPrefix(line, "nodes ") {
			line = "nodes " + strconv.Itoa(nodes) + "\n"
		}
		b.WriteString(line)
	}
	return b.String()
}

// WithAlgorithm converts a script for another algorithm. It keeps the cluster, and the actions that
// every algorithm understands. It also keeps a timeout that names no timer, because in each algorithm
// a node tries to lead when its first timer expires.
func WithAlgorithm(script, engine string) string {
	var b strings.Builder
	addedNodes := map[string]bool{} // the converted script lacks these nodes, so lines that name them are dropped
	_, fileDigest := scenario.SplitAlgorithm(engine)
	for line := range strings.Lines(script) {
		words := strings.Fields(line)
		if isTimedLine(words) {
			words = words[2:]
		}
		switch {
		case len(words) == 2 && words[0] == "add":
			addedNodes[words[1]] = true
		case slices.ContainsFunc(words, func(word string) bool { return addedNodes[strings.TrimSuffix(word, ":")] }):
		case len(words) == 2 && words[0] == "timeout":
			b.WriteString(line)
		case isAlgorithmSpecific(words): // dropped
		case fileDigest != 0 && len(words) > 0 && words[0] == "lie": // dropped, because an own engine cannot lie
		case len(words) > 1 && words[0] == "engine":
			b.WriteString("engine " + engine + "\n")
		default:
			b.WriteString(line)
		}
	}
	return b.String()
}

// WithAction appends the line of an action to a script. It removes the actions and markers after that moment, as the
// worker does.
func WithAction(script string, at consensus.Time, action string) string {
	var b strings.Builder
	for line := range strings.Lines(script) {
		if words := strings.Fields(line); isTimedLine(words) {
			if t, err := scenario.ParseSpan(words[1]); err == nil && t > at {
				continue
			}
		}
		b.WriteString(line)
	}
	return b.String() + action + "\n"
}

// WithEarlierActions inserts actions into a script at a moment. It keeps the later actions, but not the later
// markers, because they describe another run.
func WithEarlierActions(script string, at consensus.Time, actions []scenario.Action) string {
	var before, after strings.Builder
	for line := range strings.Lines(script) {
		words, t := strings.Fields(line), consensus.Time(0)
		if isTimedLine(words) {
			t, _ = scenario.ParseSpan(words[1])
		}
		if t <= at {
			before.WriteString(line)
		} else if words[2] != "mark" {
			after.WriteString(line)
		}
	}
	for _, a := range actions {
		a.At = at
		before.WriteString(a.String() + "\n")
	}
	return before.String() + after.String()
}

// HasFaults reports whether a script has an action other than a marker or the switch of a rule.
func HasFaults(script string) bool {
	for line := range strings.Lines(script) {
		words := strings.Fields(line)
		if isTimedLine(words) && !nonFaultActions[words[2]] {
			return true
		}
	}
	return false
}

// nonFaultActions are the actions that only describe a run or change its rules.
var nonFaultActions = map[string]bool{"mark": true, "off": true, "on": true}

// WithRules changes a script so that exactly these rules are off, from the beginning to the end.
// It removes the markers, because they describe another run.
func WithRules(script string, off []string) string {
	var setup, actions strings.Builder
	for line := range strings.Lines(script) {
		words := strings.Fields(line)
		switch {
		case isTimedLine(words):
			if !nonFaultActions[words[2]] {
				actions.WriteString(line)
			}
		case len(words) > 0 && words[0] != "off":
			setup.WriteString(line)
		}
	}
	for _, rule := range off {
		setup.WriteString("off " + rule + "\n")
	}
	return setup.String() + actions.String()
}

// WithoutTitle removes the title of a script.
func WithoutTitle(script string) string {
	var kept strings.Builder
	for line := range strings.Lines(script) {
		if !strings.HasPrefix(line, "title ") {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

// IsAlgorithmLine reports whether the text of an action makes sense for one algorithm only.
func IsAlgorithmLine(text string) bool {
	return isAlgorithmSpecific(strings.Fields(text))
}

// IsAlgorithmAction reports whether an action makes sense for one algorithm only, because it names a message, a timer,
// a rule, an option or a change of members.
func IsAlgorithmAction(k scenario.ActionKind) bool {
	switch k {
	case scenario.Drop, scenario.Copy, scenario.Hold, scenario.Lie, scenario.Timeout,
		scenario.SwitchOff, scenario.SwitchOn, scenario.SetOption, scenario.Add, scenario.Operate:
		return true
	}
	return false
}
