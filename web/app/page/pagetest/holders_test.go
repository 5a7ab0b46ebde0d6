package pagetest

import (
	"slices"
	"testing"

	"parley/internal/tier"
	"parley/live/frame"
	"parley/web/app/live"
	"parley/web/lesson"
)

// playWithNodes plays a run of a lesson in a class whose students run nodes, and answer every question.
func playWithNodes(t *testing.T, run string) (results live.Results, asksForNodes bool) {
	c := holdClass(t, beginJourney(t, "raft"), 1, run, 0, 1, 2, 3)
	c.browser.Wait(second)

	r := c.Classroom.Room()
	isForNode := func(q frame.Question) bool { return q.Kind == frame.QuestionWillAccept }
	for n := 0; n < 600 && r.Status.IsLessonRunning(); n++ {
		asksForNodes = asksForNodes || slices.ContainsFunc(r.Questions.List, isForNode)
		c.answer(1)
		c.readOn()
	}
	return c.Classroom.Class().Results, asksForNodes
}

func TestALessonAsksForANodeOnlyBesideAPictureOfTheCluster(t *testing.T) {
	for run, wantsQuestions := range map[string]bool{
		"leader-election": true, "split-vote": true, "database/second": true, // the ring, the flow and rows
		"consistent": false, "lock": false, "node-knows": false, // the board, leases, and one node's view
	} {
		_, asks := playWithNodes(t, run)
		Expect(t, run+" asks for nodes", asks, wantsQuestions)
	}
}

func TestSampledLessonsAskOnlyWhatCanBeMarked(t *testing.T) {
	var runs []string
	all, _ := AllLessons()
	for name, files := range all {
		plan, _ := lesson.Parse(name, files, "en")
		for _, step := range plan.Steps {
			if step.Kind != lesson.Do {
				runs = append(runs, name+"/"+step.Run)
			}
		}
	}
	slices.Sort(runs)

	for _, run := range tier.Sample([]string{"cassandra/run", "on-disk/safe"}, slices.Compact(runs)) {
		t.Run(run, func(t *testing.T) {
			t.Parallel()
			results, _ := playWithNodes(t, run)
			for _, result := range results {
				if result.RightAnswer == "" {
					t.Errorf("%q has no right answer", result.Question)
				}
			}
		})
	}
}
