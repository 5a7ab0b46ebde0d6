package replay

import (
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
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

// The fixtures are a link and the text of one recording, from the first version with hosts. Never change them.
func TestStoredHostsAndStartOpen(t *testing.T) {
	read := func(extension string) string {
		content, err := os.ReadFile("testdata/stored/hosts-and-starts." + extension)
		if err != nil {
			t.Fatal(err)
		}
		return string(content)
	}
	address, err := ParseAddress("#" + strings.TrimSpace(read("link")) + "&t=00:00:00&until=1m30s")
	if err != nil {
		t.Fatal(err)
	}
	fromLink, linkErr := ReadLink(address.Code)
	fromText, _, textErr := readText(read("txt"), scenario.ParseCanonical)
	if linkErr != nil || textErr != nil {
		t.Fatal(linkErr, textErr)
	}

	const start = scenario.Day - 500*consensus.Millisecond
	for _, s := range []scenario.Setup{fromLink.Script.Setup, fromText.Script.Setup} {
		if !slices.Equal(s.Hosts, []string{"db-1", "10.0.0.2", "库3"}) || !s.HasStart || s.Starts != start {
			t.Errorf("the setup is\n%s", s.Text())
		}
	}

	address.ResolveTimesOfDay(&fromLink.Script.Setup)
	if address.At != 500*consensus.Millisecond || address.Until != 90*consensus.Second {
		t.Errorf("the link shows %s to %s", address.At, address.Until)
	}
}
