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
		"#code&s=other":      "#code",
		"#code&s=No":         "#code",
		"#x=name":            "#x=name",
		"#code&t=m999":       "#code&t=m999",
		"#code&t=m1000":      "#code",
		"#code&t=x3":         "#code",
		"#code&t=":           "#code",
		"#code&t=2s&t=m0":    "#code&t=2s",
		"#code&t=2s&t=m1":    "#code&t=m1",
		"#code&t=m1&t=2s":    "#code&t=2s",
		"#code&until=-1s":    "#code",
		"#code&until=3601s":  "#code",
		longest:              longest,
		longest + "9":        "",
		"#s%3Dname%26t%3Dm2": "#s=name&t=m2",
		"#s=name.":           "#s=name",
		"#code&t=1.5s).":     "#code&t=1.5s",
		"#code%29":           "#code",
		"#code-_。请看":         "#code-_",
		"#s=name%E3%80%82":   "#s=name",
		"#s%253Dname":        "#s%3Dname",
		"#code%2":            "#code%2",
		"#s=":                "",
		"#s=a/b":             "",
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
