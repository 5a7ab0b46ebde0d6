package consensus

import (
	"strings"
	"testing"
)

func TestDecodeFindsTheFormatAndItsValues(t *testing.T) {
	formats := TextFormats{"no such key", "there is no {1}", "there is no account {1}", "{1} (with {2})", "slot {1}: {2…}"}
	for text, want := range map[string]string{
		"no such key":              "no such key",
		"no such key at all":       "",
		"there is no account":      "there is no {1}|1|account",
		"there is no account {1}":  "there is no account {1}|1|{1}",
		"there is no account a b":  "",
		"tea (with milk)":          "{1} (with {2})|1|tea|2|milk",
		"tea (with milk), please":  "",
		"1 tea (with milk)":        "",
		"slot 3: one: two and (3)": "slot {1}: {2…}|1|3|2…|one: two and (3)",
		"slot 3":                   "",
		"":                         "",
	} {
		format, args, ok := formats.Decode(text)
		if got := strings.Join(append([]string{format}, args...), "|"); got != want || ok != (want != "") {
			t.Errorf("%q is decoded as %q (%v), want %q", text, got, ok, want)
		}
	}
}

func TestFillFormatLeavesBracesInDataAlone(t *testing.T) {
	if got := FillFormat("{1} has only {2}", "{2}", "5") + FillFormat(", {1}"); got != "{2} has only 5, {1}" {
		t.Errorf("got %q", got)
	}
}
