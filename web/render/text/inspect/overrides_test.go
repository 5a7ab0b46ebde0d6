package inspect_test

import (
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

func TestEachParameterOfANodeOrALinkHasALabel(t *testing.T) {
	for i, info := range scenario.ParameterTable {
		if key := "uneven." + scenario.Parameter(i).String(); info.Scope != scenario.PerRun && texts.Or(key, "") == "" {
			t.Errorf("there is no text %s", key)
		}
	}
}
