package sitegen

import (
	"maps"
	"testing"

	"parley/web/lesson"
	"parley/web/texts"
)

func TestCoreLessonsOfferBrokenRuns(t *testing.T) {
	for _, l := range published(t).parseCourse(texts.English) {
		if (l.Part == "raft" || l.Part == "paxos") && !l.IsChallenge && len(l.Breaks) == 0 {
			t.Errorf(`%s has no line "breaks"`, l.Name)
		}
		for _, id := range l.Breaks {
			if _, ok := findBrokenRun(id); !ok {
				t.Errorf("%s: no run without %s", l.Name, id)
			}
		}
	}
}

func TestLessonNeedsItsBrokenRuns(t *testing.T) {
	for _, id := range []string{"raft.unknown", "raft.match-index", "raft-figure-8"} {
		files := maps.Clone(published(t).Lessons["majority"])
		files["lesson.txt"] += "breaks " + id + "\n"
		c := Content{Lessons: map[string]lesson.Files{"majority": files}}
		if mistakes := c.checkExplainedControls(); len(mistakes) != 1 || mistakes[0].Why != noBrokenRun+id {
			t.Errorf("got %v, want one mistake about %s", mistakes, id)
		}
	}
}
