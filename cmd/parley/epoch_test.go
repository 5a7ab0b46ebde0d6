package main

import (
	"strings"
	"testing"

	"parley/consensus/catalog/catalogtest"
)

func init() { catalogtest.KeepEarlierRaft() }

// A link of an earlier epoch is replayed and exported with the engine of that epoch.
func TestALinkOfAnEarlierEpoch(t *testing.T) {
	const script = "nodes 3\nfor 1s\nat 700ms crash n1\n"
	output := func(stdin string, args ...string) string {
		t.Helper()
		r := parley(stdin, args...)
		if r.status != statusOK {
			t.Fatalf("parley %v: %s%s", args, r.stdout, r.stderr)
		}
		return r.stdout
	}
	earlier := strings.TrimSpace(output(catalogtest.EarlierEngine+script, "run", "-format", "link", "-script", "-"))
	present := strings.TrimSpace(output(script, "run", "-format", "link", "-script", "-"))
	if says := output("", "replay", earlier); !strings.Contains(says, "the same as the recorded one") || strings.Contains(says, "this binary has") {
		t.Errorf("parley replay says: %s", says)
	}
	want := output(catalogtest.EarlierEngine+script, "export", "-view", "timeline", "-")
	if output("", "export", "-view", "timeline", earlier) != want || output("", "export", "-view", "timeline", present) == want {
		t.Error("parley export does not draw the run of the link's own epoch")
	}
}

// A link of a model that has changed opens, and is said to differ.
func TestALinkOfAChangedModel(t *testing.T) {
	for change, code := range catalogtest.ChangedModelLinks() {
		if r := parley("", "replay", "#"+code); r.status != statusDiffers || !strings.Contains(r.stdout, "the run differs") {
			t.Errorf("%s: parley replay: %+v", change, r)
		}
		if r := parley("", "export", "-view", "timeline", "#"+code); !strings.Contains(r.stderr, "the run differs") {
			t.Errorf("%s: parley export: %s", change, r.stderr)
		}
	}
}
