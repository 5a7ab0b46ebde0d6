package article

import (
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
)

func TestHiddenCaptionsAreWarnedAboutOnce(t *testing.T) {
	link := recorded(t, run+"at 500ms mark Second\nat 500ms mark Third\nat 600ms mark Alone\n", func(*scenario.Script) {})
	figure := `<parley-play src="` + link + `"></parley-play>` + "\n"

	var warnings strings.Builder
	checker := Checker{Warnings: &warnings}
	mistakes := checker.Check(t.Context(), Parse("a.html", []byte(figure+figure)))

	const want = `warning: a.html:1: caption "N1 is down" is hidden by a later one at the same moment, 500ms; move or merge them
warning: a.html:1: caption "Second" is hidden by a later one at the same moment, 500ms; move or merge them
`
	if warnings.String() != want || len(mistakes) > 0 {
		t.Errorf("the mistakes are %v, and the warnings\n%s", mistakes, &warnings)
	}
}

func TestLinkToTheTimeOfACaption(t *testing.T) {
	link := recorded(t, "nodes 3\nfor 2s\nat 200us mark Early\nat 1.001s mark Late\n", func(*scenario.Script) {})
	page := `<parley-play id="a" src="` + link + `"></parley-play>`
	for _, moment := range []string{"200us", "m2", "1.001s", "1001ms"} {
		page += `<a data-parley-goto="a#` + moment + `">x</a>`
	}

	var captions strings.Builder
	checker := Checker{Captions: &captions}
	mistakes := checker.Check(t.Context(), Parse("a.html", []byte(page)))

	const want = "a#200us: Early\na#m2: Late\na#1.001s: Late\na#1001ms: Late\n"
	if got := strings.ReplaceAll(captions.String(), "a.html:1: ", ""); got != want || len(mistakes) > 0 {
		t.Errorf("the mistakes are %v, and the captions\n%s", mistakes, got)
	}
}
