package cutoff_test

import (
	"regexp"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/cutoff"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// explain runs a script, and returns the sentence about its early end, or "".
func explain(t *testing.T, text string) string {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}

	w.RunUntil(script.End(), 0)
	c := cutoff.Of(w, config, script.End())
	if c == nil {
		return ""
	}
	for !c.Advance() {
	}
	return phrase.English(c.Phrase())
}

func TestTheNamedPaceFits(t *testing.T) {
	sim.ShrinkEventLimit(t, 30_000)
	for _, test := range []struct{ name, script, want string }{
		{"steady load", "pace 100/s\nfor 30s\nat 29s crash n1", "before the script's next action at 29s and its end at 30s, because"},
		{"busy clients", "pace 10000/s\nfor 30s", "before the script's end at 30s, because it has reached the limit of 30000 events"},
		{"late load", "for 30s\nat 20s pace 500/s", "in place of every higher pace"},
		{"dearer after the early end", "pace 100/s\nfor 30s\nat 20s copies 100%", "the script fits"},
	} {
		t.Run(test.name, func(t *testing.T) {
			script := "nodes 3\nclients 4\n" + test.script
			sentence := explain(t, script)
			pace := regexp.MustCompile(`pace [\d.]+/s`)
			if !strings.Contains(sentence, test.want) || !pace.MatchString(sentence) {
				t.Fatalf("got %q, want a pace and %q", sentence, test.want)
			}
			if again := explain(t, pace.ReplaceAllString(script, pace.FindString(sentence))); again != "" {
				t.Errorf("%s But then: %s", sentence, again)
			}
		})
	}
}

func TestNoPaceIsNamedIfNoneFits(t *testing.T) {
	sim.ShrinkEventLimit(t, 30_000)
	for _, script := range []string{"nodes 9\npace 20/s\nfor 300s", "nodes 9\nfor 300s"} {
		if got := explain(t, script); !strings.HasSuffix(got, "use a shorter run or fewer messages.") {
			t.Errorf("%q: got %q", script, got)
		}
	}
}

func TestAnHourIsNoEarlyEnd(t *testing.T) {
	if got := explain(t, "nodes 1\nfor 3600s\nat 1s crash n1"); got != "" {
		t.Error(got)
	}
}
