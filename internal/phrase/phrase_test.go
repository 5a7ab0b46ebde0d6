package phrase

import (
	"errors"
	"slices"
	"testing"
)

func TestSplit(t *testing.T) {
	inner := Errorf("{1} is down", "N3")
	whole := Format("line {1}: {2}", 3, inner)
	for _, c := range []struct {
		phrase, english, format string
		values                  []string
	}{
		{"no values", "no values", "no values", nil},
		{Of(errors.New("plain")), "plain", "plain", nil},
		{Of(inner), inner.Error(), "{1} is down", []string{"N3"}},
		{whole, "line 3: N3 is down", "line {1}: {2}", []string{"3", Of(inner)}},
		{Format("{1} and {2}", "{2}", ""), "{2} and ", "{1} and {2}", []string{"{2}", ""}},
		{"cut \u2068of", "cut of", "cut {1}", []string{"of"}},
	} {
		format, values := Split(c.phrase)
		if English(c.phrase) != c.english || format != c.format || !slices.Equal(values, c.values) {
			t.Errorf("%q is %q, with the format %q and the values %q", c.phrase, English(c.phrase), format, values)
		}
	}
}
