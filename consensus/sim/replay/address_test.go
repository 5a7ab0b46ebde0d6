package replay_test

import (
	"strings"
	"testing"

	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
)

func TestAnAddressKeepsOnlyItsValidWords(t *testing.T) {
	longest := "#s=" + strings.Repeat("9", scenario.NameMax)
	for given, want := range map[string]string{ // "" is a refusal
		"#code&s=other":     "#code",
		"#code&s=No":        "#code",
		"#x=name":           "#x=name",
		"#code&t=m999":      "#code&t=m999",
		"#code&t=m1000":     "#code",
		"#code&t=x3":        "#code",
		"#code&t=":          "#code",
		"#code&t=2s&t=m0":   "#code&t=2s",
		"#code&t=2s&t=m1":   "#code&t=m1",
		"#code&t=m1&t=2s":   "#code&t=2s",
		"#code&until=-1s":   "#code",
		"#code&until=3601s": "#code",
		longest:             longest,
		longest + "9":       "",
		"#s=":               "",
		"#s=a/b":            "",
	} {
		got := ""
		if a, err := replay.ParseAddress(given); err == nil {
			got = a.String()
		}
		if got != want {
			t.Errorf("%s is read as %q, want %q", given, got, want)
		}
	}
}
