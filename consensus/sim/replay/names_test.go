package replay

import (
	"slices"
	"testing"

	"parley/consensus/sim/scenario"
)

func TestALinkKeepsTheNamesOfClients(t *testing.T) {
	script, err := scenario.ParseCanonical("clients 2\nnames Alice 小明")
	if err != nil {
		t.Fatal(err)
	}
	code, err := (&Recording{Script: script, Epochs: scenario.Epochs{Engine: 1, World: 1}, KnownDigits: DigestDigits}).Link()
	if err != nil {
		t.Fatal(err)
	}
	if read, err := ReadLink(code); err != nil || !slices.Equal(read.Script.Setup.ClientNames, []string{"Alice", "小明"}) {
		t.Errorf("the link has the names %q: %v", read.Script.Setup.ClientNames, err)
	}
	for _, line := range []string{"names", "names Bob Bob", "names N1"} {
		if _, err := scenario.ParseCanonical(line); err == nil {
			t.Errorf("%q is accepted", line)
		}
	}
}
