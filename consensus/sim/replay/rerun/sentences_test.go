package rerun_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// outcome identifies one sentence of a rule.
type outcome struct {
	ruleID string
	number int
}

// TestSentences pins one example of each outcome that the recorded runs reach. Digests leave out Rule events, so the recordings do not
// notice if an engine passes the numbers of a sentence in the wrong order.
func TestSentences(t *testing.T) {
	events := map[outcome][]trace.Event{}
	all := scripts(t)
	for _, name := range slices.Sorted(maps.Keys(all)) {
		collectOutcomes(t, all[name], events)
	}

	for _, p := range catalog.Known().Protocols {
		var lines []string
		for _, rule := range p.Rules {
			for i, template := range rule.Sentences {
				sentence := "(in no run) " + template
				if fired := events[outcome{rule.ID, i}]; fired != nil {
					// Equal numbers would hide a swap.
					example := slices.MaxFunc(fired, func(a, b trace.Event) int { return distinctNumbers(a) - distinctNumbers(b) })
					sentence = example.Sentence(p)
					checkGrammar(t, p, fired)
				}
				lines = append(lines, fmt.Sprintf("%s %d: %s\n", rule.ID, i, sentence))
			}
		}
		compareLines(t, filepath.Join("testdata", "sentences", p.Name+".txt"), lines)
	}
}

// A rule that is off is not blamed for a choice between two copies of one proposal.
func TestEqualProposalsAreNotPreferred(t *testing.T) {
	events := map[outcome][]trace.Event{}
	collectOutcomes(t, parse(t, `engine multipaxos
nodes 5
latency 10ms jitter 0s disk 1ms patience 10s
off multipaxos.adopt-highest
for 140ms
at 10ms timeout n1
at 60ms request c1 via n1: set x 1
at 65ms cut n1 > n4
at 65ms cut n1 > n5
at 85ms crash n1
at 100ms timeout n5
`), events)

	kept := events[outcome{"multipaxos.adopt-highest", 1}]
	preferred := events[outcome{"multipaxos.adopt-highest", 2}]
	if len(kept) != 1 || len(preferred) != 0 {
		t.Errorf("N5 keeps the first report %d times and prefers the second %d times, want 1 and 0", len(kept), len(preferred))
	}
}

// collectOutcomes plays a script, and adds its Rule events to byOutcome.
func collectOutcomes(t *testing.T, s scenario.Script, byOutcome map[outcome][]trace.Event) {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(s.Duration, 0)

	_, events := w.Drain()
	for _, e := range events {
		if e.Kind == trace.Rule {
			key := outcome{w.Protocol().Rules[e.Rule-1].ID, int(e.Outcome())}
			byOutcome[key] = append(byOutcome[key], e)
		}
	}
}

func distinctNumbers(e trace.Event) int {
	numbers := []uint32{uint32(e.Term), e.A, e.B, e.C, e.D}
	slices.Sort(numbers)
	return len(slices.Compact(numbers))
}

var (
	// roughNumber matches a plural after a count of 1, and slot 0, which does not exist.
	roughNumber = regexp.MustCompile(`(\b(in|of|the|and|has|needs|with|report)|:) 1 ((later|old|new|chosen|accepted) )?([a-z]{3,}s|that have)\b|` +
		`slots? (up to |is )?0`)
	numberRange = regexp.MustCompile(`s (\d+)(?: to |–)(\d+)`)
)

// checkGrammar looks for numbers that the sentence of one outcome was not written for.
func checkGrammar(t *testing.T, p *spec.Protocol, events []trace.Event) {
	t.Helper()
	isChecked := map[[5]uint32]bool{}
	for _, e := range events {
		kind := [...]uint32{min(e.A, 2), min(e.B, 2), min(e.C, 2), min(e.D, 2), min(e.B-e.A, 1)}
		if isChecked[kind] {
			continue
		}
		isChecked[kind] = true

		sentence := e.Sentence(p)
		ends := numberRange.FindStringSubmatch(sentence)
		if roughNumber.MatchString(sentence) || ends != nil && ends[1] == ends[2] {
			t.Errorf("%s: this reads badly: %s", p.Name, sentence)
			return
		}
	}
}

// compareLines reports how lines differ from a golden file, or writes that file with -update.
func compareLines(t *testing.T, file string, got []string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(file, []byte(strings.Join(got, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	want := slices.Collect(strings.Lines(string(text)))
	if slices.Equal(got, want) {
		return
	}
	linesOnlyIn := func(a, b []string) string {
		return strings.Join(slices.DeleteFunc(slices.Clone(a), func(line string) bool { return slices.Contains(b, line) }), "")
	}
	t.Errorf("%s differs. If the new sentences are true, run this test with -update.\nold:\n%snew:\n%s",
		file, linesOnlyIn(want, got), linesOnlyIn(got, want))
}
