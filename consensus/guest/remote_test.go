package guest

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Each level of a phrase is read again, so a stranger could nest values until one failure takes milliseconds.
func TestNestedFailuresAreFlattened(t *testing.T) {
	admit := func(text string) string {
		fx := consensus.Effects{Failure: consensus.Failure{Kind: consensus.Trapped, Text: text}}
		if err := AdmitRemote(&fx, 1, 3); err != nil {
			t.Fatal(err)
		}
		return fx.Failure.Text
	}
	if usual := phrase.Format("{1} fails: {2}", "N1", phrase.Format("{1} is too large", 7)); admit(usual) != usual {
		t.Errorf("%q becomes %q", usual, admit(usual))
	}
	if got := admit(strings.Repeat("\u2068", 600) + "x"); got != "x" {
		t.Errorf("600 levels become %.40q", got)
	}
}
