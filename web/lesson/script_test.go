package lesson

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
)

func TestScriptLength(t *testing.T) {
	for script, want := range map[string]consensus.Time{"nodes 3\n  for 2s\n": 2 * consensus.Second, "for 0s\n": defaultLength, "at 1s mark for 5s\n": defaultLength} {
		if got := ScriptLength(script); got != want {
			t.Errorf("%q lasts %d, want %d", script, got, want)
		}
	}
}

func TestATaskKeepsTheActionsOfItsFirstMoment(t *testing.T) {
	got := TruncateScript("nodes 3\nat 1ms mark Hi\nat 1s crash n1\nat 1.001s crash n2", consensus.Second)
	if want := "at 1s crash n1\n"; !strings.HasSuffix(got, want) || strings.Count(got, "\nat ") != 1 {
		t.Errorf("the script is %q, want only %q after the setup", got, want)
	}
}

func TestASolutionCountsFromItsStep(t *testing.T) {
	for line, want := range map[string]string{"at +20ms cut n1 > n2": "at 1.02s cut n1 > n2", "at +0ms crash n1": "", "at +soon crash n1": "", "at +20ms": ""} {
		if got, err := ResolveSolutionLine(line, consensus.Second); (err != nil) != (want == "") || err == nil && got != want {
			t.Errorf("%q becomes %q, %v", line, got, err)
		}
	}
}

func TestASolutionSurvivesItsLink(t *testing.T) {
	const script, link = "at 1s cut n1 > n2\nset a_b; 5%", "at_1s_cut_n1_%3E_n2;set_a%5Fb%3B_5%25"
	if Escape(script) != link || Unescape(link) != script {
		t.Errorf("the link is %q, and it is read as %q", Escape(script), Unescape(link))
	}
}

func TestEachRunGetsItsOwnMoments(t *testing.T) {
	files := Unbundle(Bundle(Files{MomentsFile: "run-b 1ns 1ns 0\nrun 2ns 3ns 0\nrun 4ns 5ns 2\n"}))
	if got := fmt.Sprintf("%d", files.Moments("run")); got != "[{2 3 0} {4 5 2}]" {
		t.Errorf("the moments are %s", got)
	}
}

func TestARunEndsWhatPlainBegan(t *testing.T) {
	l, _ := Parse("a", Files{StepsFile: "challenge 3\ntell a\nplain\ntell b\nrun other.txt\ntell c\n"}, "en")
	got := fmt.Sprint(l.Number, " ", l.Part)
	for _, s := range l.Steps {
		got += fmt.Sprint(", ", s.Run, " ", s.Simplified)
	}
	if want := "3 challenges, run false, run true, other false"; got != want {
		t.Errorf("the lesson is %q, want %q", got, want)
	}
}

func TestMinutes(t *testing.T) {
	for want, step := range map[int]Step{
		1: {Kind: Tell},
		2: {Kind: Do, Text: Section{SolvedText: strings.Repeat("word ", 150)}},
		3: {Kind: Tell, Text: Section{Title: strings.Repeat("字", 900)}},
		4: {Kind: Predict, Text: Section{Answers: []AnswerText{{Why: strings.Repeat("word ", 570)}, {Why: strings.Repeat("word ", 570)}}}},
	} {
		if got := (&Lesson{Steps: []Step{step}}).Minutes(); got != want {
			t.Errorf("a lesson of %d minutes takes %d", want, got)
		}
	}
}

func TestMistakesInTheFilesOfALesson(t *testing.T) {
	for _, c := range []struct{ steps, texts, want string }{
		{"when n1 is up", "", "the first line is"},
		{"lesson 0 raft", "", "write a number from 1 to 99"},
		{"read raft.pdf", "", "write an address"},
		{"tell", "", "a name of one word"},
		{"tell two words", "", "a name of one word"},
		{"tell a\nuntil n1 is up", "", `has no line "until"`},
		{"tell a\nright b", "", `has no line "right"`},
		{"tell a\ngoal n1 is up", "", `has no line "goal"`},
		{"tell a\nbuttons heal", "", `has no line "buttons"`},
		{"tell a\nsolution at +1ms heal all", "", `has no line "solution"`},
		{"do a\nbuttons heal none fly", "", "or none, not fly"},
		{"do a", "", `add a line "goal"`},
		{"predict a\nright b: n1 is up", "", "two to four answers"},
		{"tell a", "", "the file is missing"},
		{"tell a", "author: Ada", "only the lines title:"},
		{"tell a", "== a\nText.", "the title is missing"},
		{"tell a", "== a\n> Because.", "explains the answer before it"},
		{"decide a", "== a\n> Because.\n> And so.", "before it, once"},
		{"do a", "== a\n= Done.", "a task needs a hint"},
		{"predict a\nwrong b", "== a\n- b: B", "the answer b needs its text"},
		{"predict a\nwrong b", "== a\n- b:\n> No.", "the answer b needs its text"},
	} {
		if _, mistakes := Parse("a", Files{StepsFile: c.steps, "en.txt": c.texts}, "en"); !strings.Contains(fmt.Sprint(mistakes), c.want) {
			t.Errorf("%q with %q: %v, want %s", c.steps, c.texts, mistakes, c.want)
		}
	}
}
