package archtest

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/web/texts"
)

// TestEveryAlgorithmHasATitle checks that the page's menu has a name for each algorithm before its engine is there.
func TestEveryAlgorithmHasATitle(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		if want := "\nalgorithm." + a.Protocol.Name + " = " + a.Protocol.Title + "\n"; !strings.Contains(texts.File("en"), want) {
			t.Errorf("web/texts/en.txt has no %q", want)
		}
	}
}
