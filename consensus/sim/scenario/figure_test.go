package scenario_test

import (
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
)

func TestTheLineFigureIsNoPartOfTheRun(t *testing.T) {
	const run = "nodes 3\r\nat 1s crash n1\r\n"
	plain, _ := scenario.ParseCanonical(run)

	for line, want := range map[string]string{
		"figure leader-crash.html":              "name=leader-crash",
		" figure\t选举\u00a0view=ring,logs  loop": "name=选举&view=ring,logs&loop=1",
		"figure view=node3 t=m2 speed=0.5":      "view=node3&t=m2&speed=0.5",
		"# figure old":                          "",
	} {
		text := line + "\r\n" + run
		script, err := scenario.ParseCanonical(text)
		if err != nil || script.String() != plain.String() {
			t.Errorf("with %q, the script is %q, %v", line, script.String(), err)
		}

		got := scenario.FigureOf(text)
		if again := scenario.FigureOf(scenario.FigureLine(got)); got != want || again != want {
			t.Errorf("%q is read as %q, and then as %q; want %q", line, got, again, want)
		}
	}
}

func TestAWrongLineFigureIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		"figure":                       "name must have",
		"figure ../a":                  "name must have",
		"figure leader crash":          `cannot read "crash"`,
		"figure a view=ring, logs":     "The view must be",
		"figure a speed=3":             "The speed must be",
		"figure a t=1s&name=b":         "A moment must",
		"figure a width=320":           `cannot read "width=320"`,
		"figure a t=1s t=2s":           `cannot read "t=2s"`,
		"figure a\nfigure b":           "already set on line 1",
		"at 1s crash n1\nfigure later": "before the first action",
	} {
		if _, err := scenario.ParseCanonical(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func TestFigureNames(t *testing.T) {
	for name, want := range map[string]bool{
		"old-post_2.1": true, "选举": true, "cafe\u0301": true, strings.Repeat("a", 80): true, strings.Repeat("a", 81): false,
		"": false, "a b": false, "$(x)": false, "%x%": false, "a/b": false, ".a": false, "-a": false, "a.phone": false,
	} {
		if err := scenario.CheckFigureName(name); (err == nil) != want {
			t.Errorf("%q: %v", name, err)
		}
	}
}
