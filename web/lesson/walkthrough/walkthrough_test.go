package walkthrough

import (
	"os"
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// play plays a script to its end, and checks the answers of its clients.
func play(t *testing.T, text string) (run *view.Run, end view.Cursor) {
	t.Helper()
	run, until := viewtest.Play(t, text)
	return run, run.CursorAt(until)
}

// outline returns the title of the walkthrough of a script, and the time and the title of each step. A dot stands for each
// sentence of a step. If no guarantee breaks, the walkthrough is about a stall.
func outline(t *testing.T, script string) string {
	run, end := play(t, script)
	outcome, ok := ViolationOutcome(run, script, end.T)
	if !ok {
		outcome = Outcome{Script: script, End: end, StallReason: "no-leader"}
	}
	files, cursors := Generate(run, outcome)
	l, _ := lesson.Parse("", files, "en")
	places, unreached := lesson.Locate(l.Steps, run, end.T)
	if unreached != "" || cursors[len(cursors)-1] != outcome.End {
		t.Fatalf("the walkthrough does not reach its end: %s", files[lesson.StepsFile])
	}
	text := l.Text.Title
	for i, step := range l.Steps {
		_, showsHarm := narrate.FirstHarm(run, cursors[i])
		if places[i].Start != cursors[i].T || i < len(l.Steps)-1 && showsHarm {
			t.Errorf("step %d begins at %v, and shows %+v", i, places[i].Start, cursors[i])
		}
		text += "\n" + scenario.FormatSpan(places[i].Start) + " " + step.Text.Title + " " + strings.Repeat(".", len(step.Text.Paragraphs))
	}
	return text
}

// Each paragraph of testdata/outlines.txt names a scenario of the library, and has the outline of its walkthrough.
func TestOutlinesOfWalkthroughs(t *testing.T) {
	text, err := os.ReadFile("testdata/outlines.txt")
	must(t, err)
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		name, want, _ := strings.Cut(paragraph, "\n")
		_, script, _ := library.Find(name)
		if got := outline(t, script); got != want {
			t.Errorf("%s\n%s\nwant\n%s", name, got, want)
		}
	}
}

func TestTheWalkthroughOfAStallBeginsAfterTheLastAnswer(t *testing.T) {
	got := outline(t, "nodes 3\nlatency 10ms jitter 0s disk 0s\nfor 3s\nat 1ms timeout n1\nat 50ms request c1 via n1: set x 1\n"+
		"at 100ms crash n1\nat 120ms partition n2 | n3\n")
	const want = `
100ms N1 crashes .
120ms Links are cut .
231.694698ms N2 tries to become leader .
334.186631ms N3 tries to become leader .
3s Nobody makes progress ..`
	if !strings.HasSuffix(got, "start ."+want) {
		t.Errorf("the walkthrough is\n%s\nwant\n%s", got, want)
	}
}

func TestTheWalkthroughOfASingleDecisionNamesTheAcceptedValues(t *testing.T) {
	_, script, _ := library.Find("synod-without-accept-raises-promise")
	run, end := play(t, script)
	outcome, _ := ViolationOutcome(run, script, end.T)
	files, _ := Generate(run, outcome)
	for _, want := range []string{
		"the rule is off.\nN2 accepts Bob's “propose blue” in ballot 2.N5.",
		"# N2 accepts a proposal\nN2 accepts Alice's “propose red” in ballot 1.N1.",
	} {
		if !strings.Contains(files["en.txt"], want) {
			t.Errorf("%q is missing in\n%s", want, files["en.txt"])
		}
	}
}

func TestPaxosWalkthroughsTellTheirCauses(t *testing.T) {
	for name, sentences := range map[string][]string{
		"synod-without-count-one-ballot": {
			"N1 starts phase 1 with ballot 3.N1.",
			"N1 counts N1, N2 and N3 as a quorum, although N2 accepted only an earlier ballot",
			"the highest is 2.N5, which N5 accepted.",
		},
		"synod-without-unique-ballots":           {"Two different values are chosen", "N2 has just overwritten Alice's “propose red”."},
		"multipaxos-without-execute-in-order":    {"Earlier, Bob got “no such key” for “cas x 1 2”.", "# N2 learns what is chosen"},
		"multipaxos-without-read-after-recovery": {"N3 recovers slot 1 from N2"},
	} {
		_, script, _ := library.Find(name)
		run, end := play(t, script)
		outcome, _ := ViolationOutcome(run, script, end.T)
		files, _ := Generate(run, outcome)
		for _, want := range sentences {
			if !strings.Contains(files["en.txt"], want) {
				t.Errorf("%s: %q is missing in\n%s", name, want, files["en.txt"])
			}
		}
	}
}
