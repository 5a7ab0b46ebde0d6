package main

import (
	"strings"
	"testing"

	"parley/cmd/parley/article"
)

func TestAScriptIsItsFiguresWholeSource(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{
		"a.txt": "figure first view=ring,logs speed=0.5\n" + firstPost,
		"b.txt": "figure second until=2s\n" + secondPost, // after its last caption
	})
	expectLook := func(page, want string) {
		t.Helper()
		if got, _ := article.LoadExported(page); got.Look != want {
			t.Errorf("%s has the look %q, want %q", page, got.Look, want)
		}
	}

	exportFigure("a.txt", "b.txt").mustMatch(t, statusOK, `(?s)id="figure-first".*id="figure-second"`)
	expectLook("figures/first.html", "speed=0.5&view=ring%2Clogs")
	expectLook("figures/second.html", "until=2s")
	if recording := parley("", "link", "figures/second.html").stdout; !strings.Contains(recording, "end 10s") {
		t.Errorf("the second figure's run ends before the figure:\n%s", recording)
	}

	exportFigure("a.txt", "-name", "other", "-view", "flow").mustMatch(t, statusOK, `id="figure-other"`)
	expectLook("figures/other.html", "speed=0.5&view=flow")
}

func TestTwoInputsCannotClaimOneName(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"c.txt": "figure The-Fix\nnodes 3\n"})
	for _, other := range []string{"b.txt", "c.txt"} {
		exportFigure("a.txt", other, "-replace").mustMatch(t, statusUsage, `a\.txt and `+other+` both give the figure`)
	}
	if _, isWritten := article.LoadExported("figures/the-fix.html"); isWritten {
		t.Error("a figure was written")
	}
}

func TestTheLineFigureChangesNoDigest(t *testing.T) {
	for _, args := range [][]string{{"run", "-format", "link", "-"}, {"export", "-format", "json", "-"}} {
		plain, withLine := parley(firstPost, args...), parley("figure a t=10ms until=50ms\n"+firstPost, args...)
		if plain.stdout == "" || withLine.stdout != plain.stdout {
			t.Errorf("%q prints something else: %.200s%s", args, withLine.stdout, withLine.stderr)
		}
	}
}

func TestAFigureCannotEndAtACaptionThatItLacks(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"a.txt": "figure a until=m9\n" + firstPost})
	mustRefuse(t, func() result { return exportFigure("a.txt") }, `a\.txt: the run has markers m1 to m2, not m9`)
	exportFigure("a.txt", "-until", "m2").mustMatch(t, statusOK, "figure-a")
}
