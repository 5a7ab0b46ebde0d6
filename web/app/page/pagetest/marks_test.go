package pagetest

import (
	"encoding/csv"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/web/lesson"
	"parley/web/texts"
)

// ownAnswers returns the answers that are right outside a room: by run, and then by step, from 1.
func ownAnswers(t *testing.T, name string) map[string]map[int]lesson.AnswerText {
	var bundle string
	(&Platform{}).FetchLesson(name, func(text, _ string) { bundle = text })
	plan, files := lesson.ParseBundle(name, bundle)
	if plan == nil {
		t.Fatal("there is no lesson", name)
	}

	stepCounts, answers := map[string]int{}, map[string]map[int]lesson.AnswerText{}
	for _, step := range plan.Steps {
		stepCounts[step.Run]++
		if step.Kind != lesson.Predict {
			continue
		}
		if answers[step.Run] == nil {
			answers[step.Run] = map[int]lesson.AnswerText{}
		}
		number := stepCounts[step.Run]
		answers[step.Run][number] = step.Text.Answers[files.Moments(step.Run)[number-1].RightAnswer-1]
	}
	return answers
}

// expectOwnText compares a text of a lesson with its source, up to the first placeholder.
func expectOwnText(t *testing.T, what, got, source string) {
	t.Helper()
	want, _, _ := strings.Cut(source, "{")
	if got != source && !strings.Contains(texts.Plain(got), texts.Plain(want)) {
		t.Errorf("%s: %q, want %q", what, got, source)
	}
}

// readOn ends the reading, and lets time pass until the tabs know where the lesson is.
func (c *class) readOn() {
	if r := c.Classroom.Room(); r.Questions.LessonWait == frame.WaitsForReaders {
		r.EndReading()
	}
	c.browser.Wait(second)
}

// expectMarksEverywhere compares the first right answers in the CSV with the lesson's own: on the teacher's page, on a second
// device, and after a reload.
func (c *class) expectMarksEverywhere(want map[int]lesson.AnswerText) {
	c.t.Helper()
	expectMarks := func(where string, p *Visitor) {
		c.t.Helper()
		c.browser.Wait(second)
		table, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(savedFile(p), "\ufeff"))).ReadAll()
		const firstQuestion = 3
		if err != nil || len(table[1]) < firstQuestion+len(want) {
			c.t.Fatalf("%s, the file has %q, want %d questions: %v", where, table, len(want), err)
		}
		for i, step := range slices.Sorted(maps.Keys(want)) {
			expectOwnText(c.t, where+", step "+strconv.Itoa(step), table[1][firstQuestion+i], want[step].Text)
		}
	}

	expectMarks("on the teacher's page", c.Visitor)
	expectMarks("on a second device", c.openOwnerLink())
	expectMarks("after a reload", c.browser.Reload(c.Visitor))
}

// No tab renders here, as if all were hidden. So none has a verdict on the clients' answers unless the lesson asks for it.
func TestARoomHasTheLessonsOwnAnswers(t *testing.T) {
	all, _ := AllLessons()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		for run, want := range ownAnswers(t, name) {
			t.Run(name+"/"+run, func(t *testing.T) {
				t.Parallel()
				c := holdClass(t, beginJourney(t, "raft"), 1, name+"/"+run)
				c.browser.Wait(second)
				r, phone := c.Classroom.Room(), c.students[0].Classroom
				revealed := map[int]bool{}
				for n := 0; n < 600 && r.Status.IsLessonRunning(); n++ {
					c.answer(1)
					c.readOn()

					q := phone.Room().ShownQuestion()
					if q == nil {
						continue
					}
					if shown, step := phone.RoomQuestion(q), int(q.Index); shown.RightKey != "" && !revealed[step] {
						revealed[step] = true
						expectOwnText(t, "the phone at step "+strconv.Itoa(step), shown.Option(shown.RightKey).Text, want[step].Text)
					}
				}

				Expect(t, "the answers on the phone", len(revealed), len(want))
				c.expectMarksEverywhere(want)
			})
		}
	}
}

func TestARoomWithoutQuestionsExplainsTheRightAnswer(t *testing.T) {
	for run, want := range ownAnswers(t, "consistent") {
		c := holdClass(t, beginJourney(t, "raft"), 1, "consistent/"+run)
		c.Classroom.SetQuestionMode(strconv.Itoa(int(frame.AsksNever)))
		r := c.Classroom.Room()
		for n := 0; n < 600 && (n < 2 || r.Status.IsLessonRunning()); n++ {
			c.readOn()
			c.AwaitVerdict()
			c.students[0].AwaitVerdict()
			if answer, ok := want[int(r.Questions.LessonStep)]; ok {
				delete(want, int(r.Questions.LessonStep))
				expectOwnText(t, "the teacher's text in "+run, c.Classroom.LessonStatus(), answer.Why)
				expectOwnText(t, "the phone's text in "+run, c.students[0].Classroom.LessonStatus(), answer.Why)
			}
		}
		Expect(t, "the answers that were not explained in "+run, len(want), 0)
	}
}

// The room rests at the moment that shows an answer, so an action would belong to that moment.
func TestSampledActionsAfterAnAnswerKeepItsMark(t *testing.T) {
	all, _ := AllLessons()
	for _, name := range tier.Sample([]string{"leader-election"}, slices.Sorted(maps.Keys(all))) {
		for run, answers := range ownAnswers(t, name) {
			for step := range answers {
				t.Run(name+"/"+run+"/"+strconv.Itoa(step), func(t *testing.T) {
					t.Parallel()
					c := holdClass(t, beginJourney(t, "raft"), 1, name+"/"+run)
					r := c.Classroom.Room()
					for n := 0; n < 600 && int(r.Questions.LessonStep) < step; n++ {
						c.answer(1)
						c.readOn()
					}
					text := c.Classroom.LessonStatus()

					for i := range c.Side().Run.Head().Nodes {
						c.Acted(func() { c.Actions.Act(scenario.Action{Kind: scenario.Crash, Node: consensus.NodeID(i + 1)}) })
					}
					Expect(t, "the text that the class reads", c.Classroom.LessonStatus(), text)

					seen := maps.Clone(answers)
					maps.DeleteFunc(seen, func(other int, _ lesson.AnswerText) bool { return other > step })
					c.expectMarksEverywhere(seen)
				})
			}
		}
	}
}
