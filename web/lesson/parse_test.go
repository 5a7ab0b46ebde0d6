package lesson

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
)

// sample returns a lesson without mistakes. It has each kind of line.
func sample() Files {
	return Files{StepsFile: `lesson 99 raft
read https://raft.example/paper
tell start
show store
predict who
when n1 crashed
until a node is leader
right a: n2 is leader
wrong b: n3 is leader
wrong c
wrong d
do mend
show logs rules
goal n1 is up
buttons heal restart-all
solution at +1ms restart n1
`, "en.txt": `title: Crash
about: Leaders.
learned: They return.
read: 5.2
== start
# Start
One.
Two.
== who
# Who
? Who leads?
- a: N2
> It is first.
- b: N3
> It is late.
- c: N1
> It is down.
- d: Nobody
> Two are enough.
== mend
# Mend
Restart it.
! Click.
! Click N1.
= It is back.
`}
}

func TestEachLineOfALessonReachesItsStep(t *testing.T) {
	files := sample()
	files["zh.txt"] = strings.Replace(files["en.txt"], "Crash", "崩溃", 1)
	for lang, title := range map[string]string{"en": "Crash", "zh": "崩溃", "fr": "Crash"} {
		l, mistakes := Parse("crash", files, lang)
		if len(mistakes) > 0 {
			t.Fatal(mistakes)
		}
		start, who, mend := &l.Steps[0], &l.Steps[1], &l.Steps[2]
		for want, got := range map[string][]any{
			"[99 raft https://raft.example/paper " + title + " Leaders. They return. 5.2]": {l.Number, l.Part, l.ReadingURL, l.Text.Title, l.Text.About, l.Text.Summary, l.Text.PaperSection},
			"[[store logs] Start [One. Two.]]":                                             {start.VisiblePanels, start.Text.Title, start.Text.Paragraphs},
			"[n1 crashed a node is leader Who leads? [6 7 8 9]]":                           {who.When, who.Until, who.Text.Question, slices.Sorted(maps.Values(who.FactLines()))},
			"[true false n3 is leader {b N3 It is late. 14}]":                              {who.Answers[0].IsRight, who.Answers[1].IsRight, who.Answers[1].Fact, who.Text.Answer("b")},
			"[[logs rules] n1 is up [heal restart-all] [{at +1ms restart n1 16}]]":         {mend.VisiblePanels, mend.Goal, mend.Buttons, mend.Solution},
			"[[Click. Click N1.] It is back.]":                                             {mend.Text.Hints, mend.Text.SolvedText},
		} {
			if fmt.Sprint(got) != want {
				t.Errorf("%s: got %v, want %s", lang, got, want)
			}
		}
	}
}

func TestAMistakeIsReportedWithItsFileAndLine(t *testing.T) {
	for _, c := range []struct{ file, right, wrong, want string }{
		{StepsFile, "lesson 99", "lesson 100", "lesson.txt:1: write a number from 1 to 99"},
		{StepsFile, "99 raft", "99 rafts", "lesson.txt:1: write the part"},
		{StepsFile, "do mend", "do who", "lesson.txt:12: there is already a step who"},
		{StepsFile, "logs rules", "logs roles", "lesson.txt:13: a step can show"},
		{StepsFile, "n1 crashed", "n1 fell", "lesson.txt:6: the verb must be"},
		{StepsFile, "a: n2 is leader", "a", "lesson.txt:8: the run judges the right answer"},
		{StepsFile, "wrong b", "right b", "lesson.txt:5: a question has two to four answers"},
		{StepsFile, "right a", "wrong a", "lesson.txt:5: a question has two to four answers"},
		{StepsFile, "wrong d", "wrong d\nwrong e", "lesson.txt:5: a question has two to four answers"},
		{StepsFile, "until", "#", `lesson.txt:5: add a line "until"`},
		{StepsFile, "solution", "#", "lesson.txt:12: a task needs a solution"},
		{StepsFile, "wrong d", "", "en.txt:18: the step who has no answer d"},
		{StepsFile, "tell start\nshow store", "", "en.txt:5: lesson.txt has no step start"},
		{StepsFile, "goal n1 is up", "goal n1 is up\nfail n2 is down", `en.txt:20: a line "fail"`},
		{"en.txt", "read: 5.2", "", `en.txt: the line "read:" is missing`},
		{"en.txt", "learned: They return.", "", `en.txt: the line "learned:" is missing`},
		{"en.txt", "== mend", "== who", "en.txt:20: there are two sections who"},
		{"en.txt", "== start", "== begin", "en.txt: the section of the step start is missing"},
		{"en.txt", "One.\nTwo.", "", "en.txt:5: the text is missing"},
		{"en.txt", "? Who leads?", "", "en.txt:9: the question is missing"},
		{"en.txt", "> It is late.", "> It is late.\n> Very.", "en.txt:16: a line with > explains the answer before it, once"},
		{"en.txt", "= It is back.", "", "en.txt:20: a task needs a hint"},
	} {
		files := sample()
		files[c.file] = strings.Replace(files[c.file], c.right, c.wrong, 1)
		if _, mistakes := Parse("crash", files, "en"); len(mistakes) == 0 || !strings.HasPrefix(mistakes[0].Error(), c.want) {
			t.Errorf("with %q for %q: %v, want %s", c.wrong, c.right, mistakes, c.want)
		}
	}
}
