package catalog_test

import (
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

// A script that asks for an epoch which this program does not have is refused, and never runs with another one.
func TestAnEpochThatIsNotKept(t *testing.T) {
	for _, line := range []string{"engine raft epoch 999 world 1\n", "engine raft epoch 1 world 999\n"} {
		s, err := scenario.ParseFor(line, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := catalog.Start(s); err == nil {
			t.Errorf("%q runs", line)
		}
		if setup := scenario.Defaults(); catalog.PinEpochs(&setup, s.Setup.EarlierEpochs) || setup.UsesEarlierEpochs() {
			t.Errorf("a setup was pinned to %s", s.Setup.EarlierEpochs)
		}
	}
}
