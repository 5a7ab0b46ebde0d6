package sitegen

import (
	"slices"
	"testing"

	"parley/consensus/lab/practice/problem"
	"parley/web/lesson"
)

func publishedCourse(t *testing.T, code string) *builder {
	t.Helper()
	b, err := builder{Content: published(t), files: map[string][]byte{}}.inLanguage(code)
	if err != nil {
		t.Fatal(err)
	}
	b.parts = b.arrangeCourse()
	return b
}

// TestCourseFollowsItsOutline fails for a page that is misspelled, unlisted, listed twice or in another part.
func TestCourseFollowsItsOutline(t *testing.T) {
	var got []outlineEntry
	for _, p := range publishedCourse(t, "en").parts {
		for _, u := range p.Units {
			if u.Kind != "practice" {
				got = append(got, outlineEntry{p.Name, u.Kind, u.Name})
			}
		}
	}
	if want := published(t).courseOutline(); !slices.Equal(got, want) {
		t.Errorf("the course is\n%v\nbut content/course.txt lists\n%v", got, want)
	}
}

func TestCasesAreAskedAfterTheirLessons(t *testing.T) {
	var units []unit
	for _, p := range publishedCourse(t, "en").parts {
		units = append(units, p.Units...)
	}
	topics := lesson.PracticeTopics()
	for _, k := range problem.Kinds {
		for _, c := range k.RequiredCases() {
			name, _ := lesson.TaughtIn(c)
			taught := slices.IndexFunc(units, func(u unit) bool { return u.Kind == "lesson" && u.Name == name })
			asked := slices.IndexFunc(units, func(u unit) bool { return u.Kind == "practice" && slices.Contains(topics[u.Name].Cases, c) })
			if taught < 0 || asked < taught || c.Level == 0 && asked != taught+1 {
				t.Errorf("%s is taught in unit %d, and first asked in unit %d", c.Name(), taught, asked)
			}
		}
	}
}

func TestWhatFollowsAPage(t *testing.T) {
	b := publishedCourse(t, "zh")
	for _, c := range []struct {
		kind, name, want string
		isLesson         bool
	}{
		{"lesson", "repair", "/practice/after-repair", false},
		{"practice", "after-repair", "/learn/three-of-five", true},
		{"lesson", "two-copies", "/learn/one-log", true},
		{"lesson", "same-storm", "/practice/paxos", false},
		{"lesson", "asked-twice", "/why/zh/returning-node", false},
		{"question", "paxos-proposer-disk", "/learn/quorums", true},
		{"lesson", "gfs", "/learn/zh/systems", false},
		{"challenge", "on-three", "/practice/raft", false},
		{"challenge", "forgotten-vote", "/practice/zh/challenges", false},
		{"lesson", "tendermint-lock", "/learn/zh", false},
	} {
		if got := b.after(c.kind, c.name); got == nil || got.Address != c.want || got.IsLesson != c.isLesson {
			t.Errorf("after %s: got %+v, want %s", c.name, got, c.want)
		}
	}
	if got := b.after("question", "two-leaders"); got != nil {
		t.Errorf("a question that only shares a lesson's name leads to %+v", got)
	}
}
