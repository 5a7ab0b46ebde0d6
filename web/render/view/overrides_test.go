package view

import (
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

func TestEachDialOfANodeOrALinkHasALabel(t *testing.T) {
	for i, info := range scenario.DialTable {
		if key := "uneven." + scenario.Dial(i).String(); info.Scope != scenario.PerRun && texts.Or(key, "") == "" {
			t.Errorf("there is no text %s", key)
		}
	}
}
