package sitegen

import (
	"testing"

	"parley/web/lesson"
)

func TestAddMovesALessonAsTypedToItsOwnPart(t *testing.T) {
	for _, steps := range []string{"# A comment.\rlesson raft\r", "lesson\t2\traft\n", "lesson\u00a0raft\n"} {
		c := &Content{Lessons: map[string]lesson.Files{}}
		c.Add(&Content{Lessons: map[string]lesson.Files{"mine": {lesson.StepsFile: steps}}})
		if l, _ := lesson.Parse("mine", c.Lessons["mine"], "en"); l.Part != lesson.OwnPart {
			t.Errorf("%q is in the part %q", steps, l.Part)
		}
	}
}
