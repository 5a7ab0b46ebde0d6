package sitegen

import (
	"context"
	"strings"
	"testing"
	"testing/fstest"
)

// Parts of a lesson without mistakes.
const (
	steps = `lesson 1 raft
tell start
predict who
  until a node is candidate
  right n3: n3 is candidate
  wrong n1: n1 is candidate
decide vote
do crash
  when n3 is leader
  goal n3 is down and a node is leader
  solution at +10ms crash n3
`
	run = `nodes 3
clients 1
seed 3
latency 10ms jitter 5ms
option election-timeout-min 200ms
option election-timeout-max 400ms
for 2s
at 1s request c1: set x 1
`
	english = `title: T
about: A
learned: L
read: R
== start
# T
Says.
== who
# T
? Who?
- n3: N3
> After {elapsed}, {node}.
- n1: N1
> No.
== vote
# T
== crash
# T
Crash it.
! Hint.
= {node} after {actions} actions.
`
)

// TestLessonMistakes changes a line of the lesson above and expects a message with its file and line.
func TestLessonMistakes(t *testing.T) {
	for _, c := range []struct{ old, new, says string }{
		{"", "", ""},
		{"when n3 is leader", "when n1 is leader", "a/lesson.txt:8: the run never reaches this step"},
		{"until a node is candidate", "until n3 is down", "a/lesson.txt:3: the run never shows the answer"},
		{"right n3: n3 is candidate", "right n3: n2 is candidate", "a/lesson.txt:5: this answer is not right"},
		{"wrong n1: n1 is candidate", "wrong n1: n3 has 1 votes", "a/lesson.txt:6: this answer is not wrong"},
		{"wrong n1: n1 is candidate", "wrong n1: no answer was wrong", "a/lesson.txt:6: this answer is not wrong"},
		{"wrong n1: n1 is candidate", "wrong n1: everything works", "a/lesson.txt:6: this answer is not wrong"},
		{"goal n3 is down and a node is leader", "goal n3 is down and everything works", "a/lesson.txt:11: the solution does not reach the goal"},
		{"wrong n1: n1 is candidate", "right n1: n1 is candidate", "a/lesson.txt:3: a question has two to four answers, and one of them is right"},
		{"n1 is candidate", "n1 is king", "a/lesson.txt:6: \"is\" must be followed by one of up, down, follower, candidate, leader, "},
		{"n1 is candidate", "n7 is candidate", "a/lesson.txt:6: the run has no N7"},
		{"n1 is candidate", "the king is candidate", "a/lesson.txt:6: a fact begins with a node or a client"},
		{"at +10ms crash n3", "at +10ms cut n3 > n2", "a/lesson.txt:11: the solution does not reach the goal"},
		{"at +10ms crash n3", "at +10ms crush n3", "a/lesson.txt:11: "},
		{"at +10ms crash n3", "at 10ms crash n3", "a/lesson.txt:11: a solution line starts with the time"},
		{"goal n3 is down and a node is leader", "goal n3 is up", "a/lesson.txt:8: the goal is already met"},
		{"goal", "goel", "a/lesson.txt:10: a step of the kind do has no line \"goel\""},
		{"seed 3", "seeds 3", "a/run.txt:3: "},
		{"{elapsed}", "{time flies}", "a/en.txt:11: unknown placeholder {time flies} here"},
		{"{actions}", "{bananas}", "a/en.txt:17: unknown placeholder {bananas} here"},
		{"== vote\n# T\n", "", "a/en.txt: the section of the step vote is missing"},
		{"- n1: N1\n> No.\n", "", "a/en.txt:8: the answer n1 needs its text"},
		{"= {node}", "{node}", "a/en.txt:17: a task needs a hint"},
		{"clients 1\n", "clients 2\nnames Ann, Bo\n", "a/run.txt:3: "},
		{"lesson 1 raft", "lesson 100 raft", "a/lesson.txt:1: write a number from 1 to 99"},
		{"lesson 1 raft", "lesson 99 chess", "a/lesson.txt:1: write the part"},
		{"decide vote", "decide start", "a/lesson.txt:7: there is already a step start"},
		{"decide vote", "show cinema\ndecide vote", "a/lesson.txt:7: a step can show"},
		{"decide vote", "wrong a\nwrong b\nwrong c\ndecide vote", "a/lesson.txt:3: a question has two to four answers"},
		{"until a node is candidate", "", "a/lesson.txt:3: add a line \"until\""},
		{"right n3: n3 is candidate", "right n3", "a/lesson.txt:5: the run judges the right answer"},
		{"solution at +10ms crash n3", "", "a/lesson.txt:8: a task needs a solution"},
		{"do crash", "run other\ndo crash", "a/lesson.txt:9: the file other.txt with the script"},
		{"n1 is candidate", "n1 sent Gossip", "a/lesson.txt:6: \"sent\" must be followed by one of RequestVote"},
		{"== vote\n", "== start\n", "a/en.txt:15: there are two sections start"},
		{"== vote\n", "== voting\n", "a/en.txt:15: lesson.txt has no step voting"},
		{"? Who?\n", "", "a/en.txt:8: the question is missing"},
		{"Says.\n", "", "a/en.txt:5: the text is missing"},
		{"> No.\n", "> No.\n> Never.\n", "a/en.txt:15: a line with > explains the answer before it, once"},
		{"> No.\n", "> No.\n- n2: N2\n", "a/en.txt:15: the step who has no answer n2"},
		{"about: A\n", "", "a/en.txt: the line \"about:\" is missing"},
	} {
		change := func(text string) *fstest.MapFile {
			return &fstest.MapFile{Data: []byte(strings.Replace(text, c.old, c.new, 1))}
		}
		all, err := Read(fstest.MapFS{"lesson.txt": change(steps), "run.txt": change(run), "en.txt": change(english)}, "a")
		if err != nil {
			t.Fatal(err)
		}
		found := all.Check(context.Background(), nil)
		ok := c.says == "" && len(found) == 0
		for _, m := range found {
			ok = ok || c.says != "" && strings.HasPrefix(m.Error(), c.says)
		}
		if !ok {
			t.Errorf("%q instead of %q: want %q, got %v", c.new, c.old, c.says, found)
		}
	}
}
