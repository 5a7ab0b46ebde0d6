package sitegen

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"parley/content"
	"parley/internal/tier"
)

func TestTaskWarnings(t *testing.T) {
	const script = "nodes 3\nclients 1\nlatency 10ms jitter 0s\nfor 1s\nat 0s timeout n1\nat 100ms request c1 via n1: set x 1\n"
	const text = "title: T\nabout: A\nlearned: L\n== crash\n# T\nCrash it.\n! Hint.\n= {leader} leads.\n"
	const late = "a/lesson.txt:2: if the reader lets 5s of the run pass, "
	for task, want := range map[string]string{
		"goal n1 crashed and a node is leader\npaused":             "[]",
		"goal n1 is down and c1 got":                               late + "the text after = has no value for {leader}",
		"goal n1 is down and c1 got\npaused":                       late + "the text after = has no value for {leader}",
		"goal c1 got":                                              late + "the task solves itself",
		"goal c1 waits for 100ms and a node is leader":             late + "the solution does not reach the goal",
		"goal c1 waits for 100ms and a node is leader\npaused":     "[]",
		"goal n1 is down and n1 sent and a node is leader\npaused": "at once, the solution does not reach the goal",
	} {
		all, err := Read(fstest.MapFS{
			"lesson.txt": {Data: []byte("lesson own\ndo crash\nwhen c1 asked\n" + task + "\nsolution at +15ms crash n1\n")},
			"run.txt":    {Data: []byte(script)},
			"en.txt":     {Data: []byte(text)},
		}, "a")
		if err != nil {
			t.Fatal(err)
		}
		if mistakes := all.Check(t.Context(), nil); len(mistakes) > 0 {
			t.Errorf("%q: %v", task, mistakes)
		}
		if got := fmt.Sprint(all.TaskWarnings(t.Context())); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", task, got, want)
		}
	}
}

func TestExtendedBuiltInTasksHaveNoWarnings(t *testing.T) {
	tier.Extended.Require(t)
	published, err := Published(content.Files)
	if err != nil {
		t.Fatal(err)
	}
	for _, warning := range published.TaskWarnings(t.Context()) {
		t.Error(warning)
	}
}

func TestASolutionMayHaveACaption(t *testing.T) {
	all, err := Read(fstest.MapFS{
		"lesson.txt": {Data: []byte("lesson own\ndo crash\ngoal n1 is down\nsolution at +5ms mark Now\nsolution at +15ms crash n1\n")},
		"run.txt":    {Data: []byte("nodes 3\nfor 1s\n")},
		"en.txt":     {Data: []byte("title: T\nabout: A\nlearned: L\n== crash\n# T\nCrash it.\n! Hint.\n= Done.\n")},
	}, "a")
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(all.Check(t.Context(), nil), all.TaskWarnings(t.Context())); got != "[] []" {
		t.Error(got)
	}
}
