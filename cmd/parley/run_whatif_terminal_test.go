package main

import (
	"context"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/consensus/lab/whatif"
)

// deafFollower is a script whose outage PreVote prevents, in two parts. It sets that option twice.
const (
	deafFollowerSettings = "option pre-vote off\nnodes 3\nclients 4\npace 20/s\nfor 4s\n"
	deafFollowerActions  = "at 0s option pre-vote off\nat 10ms timeout n1\nat 1s cut n1 > n2\nat 1s cut n3 > n2\n"
)

func TestWhatIfFitsTheTerminal(t *testing.T) {
	script, err := os.ReadFile("../../consensus/lab/whatif/testdata/the-last-in-sync-broker-dies.txt")
	if err != nil {
		t.Fatal(err)
	}
	table, err := whatif.Advise(mustParse(t, string(script)))
	for err == nil && !table.Done() {
		_, err = table.Advance()
	}
	if err != nil {
		t.Fatal(err)
	}

	wordsOf := func(text string) []string { return slices.Sorted(strings.FieldsSeq(text)) }
	for _, width := range []int{100, 80, 60} {
		text := formatWhatIf(table, width)
		for line := range strings.SplitSeq(text, "\n") {
			if utf8.RuneCountInString(line) > width {
				t.Errorf("this line is wider than %d: %s", width, line)
			}
		}
		if !slices.Equal(wordsOf(text), wordsOf(formatWhatIf(table, 1000))) {
			t.Errorf("a word is broken or missing:\n%s", text)
		}
		for _, line := range []string{"# delete: off kafka.eligible-replicas", "option unclean.leader.election.enable true"} {
			if !strings.Contains(text, "\n    "+line+"\n") {
				t.Errorf("%q does not stand alone:\n%s", line, text)
			}
		}
	}
}

func TestTheLinesOfARowCanBePasted(t *testing.T) {
	table := parley(deafFollowerSettings+deafFollowerActions, "run", "-format", "what-if", "-")
	lines := regexp.MustCompile(`(?m)^ *option pre-vote on\n *# delete: (.*\n)`).FindStringSubmatch(table.stdout)
	if lines == nil {
		t.Fatalf("the lines for PreVote are missing:\n%s", table.stdout)
	}

	story := parley(deafFollowerSettings+lines[0]+strings.Replace(deafFollowerActions, lines[1], "", 1), "run", "-format", "story", "-")
	story.mustMatch(t, statusOK)
	if strings.Contains(story.stdout, "deposed") {
		t.Errorf("the outage is still there:\n%s", story.stdout)
	}
}

func TestAnInterruptedWhatIfPrintsTheRowsSoFar(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	isBarShown := false
	progress := func(_ float64, format string, args ...any) {
		isBarShown = format != ""
		if slices.Contains(args, any(1)) { // the first row is there
			interrupt()
		}
	}

	var out strings.Builder
	err := printWhatIf(ctx, mustParse(t, deafFollowerSettings+deafFollowerActions), &out, 0, progress)
	if err == nil || isBarShown {
		t.Errorf("the error is %v, and the bar is shown: %t", err, isBarShown)
	}
	if text := out.String(); !strings.Contains(text, "Your run") || !strings.Contains(text, "incomplete") || strings.Contains(text, "setting") {
		t.Errorf("want the first row, and no conclusion about settings:\n%s", text)
	}
}
