package main

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	firstPost  = "title The fix\nnodes 3\nat 100ms mark Post one, first.\nat 200ms mark Post one, second.\n"
	secondPost = "title The fix\nnodes 5\nat 100ms mark Post two, first.\n"
)

// inNewSite moves the test to an empty folder with two scripts of the same title, a.txt and b.txt.
func inNewSite(t *testing.T) {
	needSite(t)
	t.Chdir(t.TempDir())
	writeFiles(t, ".", map[string]string{"a.txt": firstPost, "b.txt": secondPost})
}

func exportFigure(args ...string) result {
	return parley("", append([]string{"export", "-dir", "figures"}, args...)...)
}

// mustRefuse checks that a command is refused with a message, and changes no file below the current folder.
func mustRefuse(t *testing.T, command func() result, patterns ...string) {
	t.Helper()
	snapshot := func() map[string]string {
		files := map[string]string{}
		err := filepath.WalkDir(".", func(name string, d fs.DirEntry, err error) error {
			if err == nil && !d.IsDir() {
				files[name] = textOfFile(t, name)
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		return files
	}

	before := snapshot()
	command().mustMatch(t, statusUsage, patterns...)
	if !maps.Equal(before, snapshot()) {
		t.Error("the refused command has changed files")
	}
}

func TestAnExportKeepsAnotherFigureOfTheSameName(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"untitled.txt": "nodes 3\nfor 1s\n", "untitled2.txt": "nodes 5\nfor 1s\n"})
	exportFigure("a.txt", "untitled.txt").mustMatch(t, statusOK, `id="figure-the-fix"`)

	for _, other := range []string{"b.txt", "untitled2.txt"} {
		mustRefuse(t, func() result { return exportFigure(other) }, "holds another figure", "-replace", "-name NAME")
	}

	exportFigure("b.txt", "-name", "second").mustMatch(t, statusOK, `id="figure-second"`, `src="figures/second.html"`)
	parley("", "link", "figures/the-fix.html").mustMatch(t, statusOK, "Post one")
	parley("", "link", "figures/second.html").mustMatch(t, statusOK, "Post two")

	exportFigure("b.txt", "-replace").mustMatch(t, statusOK, "Replaced")
	parley("", "link", "figures/the-fix.html").mustMatch(t, statusOK, "Post two")
	mustRefuse(t, func() result { return exportFigure("a.txt") }, "holds another figure")
}

func TestAScriptRevisesItsFigureAfterTheSiteHasMoved(t *testing.T) {
	inNewSite(t)
	here, _ := os.Getwd()
	exportFigure(filepath.Join(here, "a.txt")).mustMatch(t, statusOK, "figure-the-fix")
	if marker := textOfFile(t, "figures", exportMarker); strings.Contains(marker, "a.txt") {
		t.Errorf("the marker reveals the script's path:\n%s", marker)
	}

	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", os.DirFS(here)); err != nil {
		t.Fatal(err)
	}
	exportFigure("figures/the-fix.html").mustMatch(t, statusOK, "figure-the-fix")
	writeFiles(t, ".", map[string]string{"a.txt": firstPost + "at 300ms mark Third.\n"})
	exportFigure("a.txt").mustMatch(t, statusOK, "Replaced")
	parley("", "link", "figures/the-fix.html").mustMatch(t, statusOK, "Third")

	// Once the figure has been revised in another way, the script is out of date.
	exportFigure("figures/the-fix.html", "-view", "logs").mustMatch(t, statusOK, "Replaced")
	mustRefuse(t, func() result { return exportFigure("a.txt") }, "holds another figure")
}

func TestAnExportKeepsEditedFiles(t *testing.T) {
	inNewSite(t)
	post := exportFigure("a.txt").stdout
	page := textOfFile(t, "figures/the-fix.html")
	writeFiles(t, ".", map[string]string{"post.html": post, "figures/the-fix.html": page + "<p>Mine</p>\n"})

	exportFigure("figures/the-fix.html").mustMatch(t, statusOK, `Kept the edits in figures.the-fix\.html`)
	writeFiles(t, ".", map[string]string{"a.txt": firstPost + "at 300ms mark Third.\n"})
	mustRefuse(t, func() result { return exportFigure("a.txt") }, `the-fix\.html has been edited`, "-replace")
	exportFigure("a.txt", "-replace").mustMatch(t, statusOK, `Replaced .*the-fix\.html`)

	posters := func(flags ...string) result {
		return parley("", append([]string{"check", "-posters", "posters", "post.html"}, flags...)...)
	}
	posters().mustMatch(t, statusOK, "no errors")
	writeFiles(t, ".", map[string]string{"posters/post-figure-the-fix.svg": "mine"})
	posters().mustMatch(t, statusOK, `Kept the edits in posters.post-figure-the-fix\.svg`)
	exportFigure("b.txt", "-replace").mustMatch(t, statusOK, "Replaced")
	mustRefuse(t, func() result { return posters() }, `the-fix\.svg has been edited`, "-replace")
	posters("-replace").mustMatch(t, statusOK, "no errors")
}

func TestAnExportedPageIsItsFiguresSource(t *testing.T) {
	inNewSite(t)
	code := strings.TrimSpace(parley("for 1s\n"+firstPost, "run", "-format", "link", "-").stdout)
	for _, link := range []string{
		"/embed?view=flow&detail=rounds&t=m1&until=200ms&mode=play&speed=0.5&loop=1&theme=dark&lang=zh" + code,
		"/s/raft-figure-8?t=m2",
	} {
		first := exportFigure(link, "-name", "mine", "-replace", "-site", "https://parley.example/a")
		parley("", "export", link, "-o", "mine.html", "-replace", "-site", "https://parley.example/a").mustMatch(t, statusOK, "^$")
		page := textOfFile(t, "figures/mine.html")

		for _, source := range []string{"figures/mine.html", "mine.html"} {
			if again := exportFigure(source); again != (result{status: statusOK, stdout: first.stdout}) || textOfFile(t, "figures/mine.html") != page {
				t.Errorf("%s from %s gives another figure: %+v", link, source, again)
			}
			for _, command := range []string{"link", "run", "replay", "export"} {
				got, want := parley("", command, source), parley("", command, link)
				if command == "link" { // the text of a page is the whole figure
					writeFiles(t, ".", map[string]string{"recovered.txt": got.stdout})
					_, got.stdout, _ = strings.Cut(got.stdout, "\n")
				}
				if got.status != want.status || got.stdout != want.stdout {
					t.Errorf("parley %s %s differs from that of %s: %.300v", command, source, link, got)
				}
			}
		}
		exportFigure("recovered.txt").mustMatch(t, statusOK, `id="figure-mine"`)
	}

	writeFiles(t, ".", map[string]string{"post.html": exportFigure("/learn/leader-crash").stdout})
	parley("", "run", "post.html").mustMatch(t, statusUsage, "post.html: this page holds no run")
	parley("", "run", "figures/leader-crash.html").mustMatch(t, statusUsage, "this is a lesson")
	exportFigure("figures/leader-crash.html", "figures/mine.html").mustMatch(t, statusOK, `skipped .*leader-crash\.html`, "figure-mine")
}

func TestExportWritesAFile(t *testing.T) {
	inNewSite(t)
	for file, format := range map[string]string{"a.svg": "svg", "a.PNG": "png", "a.gif": "gif", "a.mmd": "mermaid", "a.jsonl": "json"} {
		for range 2 { // the same content is no loss
			parley("", "export", "a.txt", "-o", file).mustMatch(t, statusOK, "^$")
		}
		if textOfFile(t, file) != parley("", "export", "a.txt", "-format", format).stdout {
			t.Errorf("%s is not in the format %s", file, format)
		}
	}
	parley("", "export", "a.txt", "-o", "mine.html").mustMatch(t, statusOK, "^$")
	if !strings.Contains(textOfFile(t, "mine.html"), "href='mine.html'") {
		t.Error("the line for the article does not name the file")
	}

	for says, args := range map[string][]string{
		"a.svg exists.*-replace":  {"-o", "a.svg"},
		"b.txt exists":            {"-o", "b.txt", "-format", "mermaid"},
		"names no format":         {"-o", "b.pdf"},
		"contradicts":             {"-o", "b.svg", "-format", "png"},
		"cannot be combined":      {"-o", "b.html", "-dir", "figures"},
		"m9":                      {"-o", "a.svg", "-replace", "-t", "m9"},
		`-name.*must.*"../b"`:     {"-dir", "figures", "-name", "../b"},
		`-name.*must.*"b.phone"`:  {"-dir", "figures", "-name", "b.phone"},
		"expected one LINK":       {"-dir", "figures", "-name", "b", "a.txt"},
		"-name and -site require": {"-name", "b"},
	} {
		mustRefuse(t, func() result { return parley("", append([]string{"export", "b.txt"}, args...)...) }, says)
	}

	parley("", "export", "b.txt", "-o", "a.mmd", "-replace").mustMatch(t, statusOK, "^$")
	if !strings.Contains(textOfFile(t, "a.mmd"), "N5") {
		t.Error("-replace has not replaced the file")
	}
}

func TestAnExportKeepsAnotherLessonOfTheSameName(t *testing.T) {
	first, second := filepath.Join(ownLesson(t, "mine"), "mine"), filepath.Join(ownLesson(t, "mine"), "mine")
	inNewSite(t)
	for range 2 {
		exportFigure(first, "/learn/leader-crash").mustMatch(t, statusOK, "figure-mine")
	}
	mustRefuse(t, func() result { return exportFigure(second) }, "holds another figure")
}

func TestAnExportNamesAHiddenCaption(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"a.txt": firstPost + "at 200ms mark Post one, third.\n"})
	exportFigure("a.txt").mustMatch(t, statusOK, `warning: a\.txt: .*hidden`)
	parley("", "export", "a.txt", "-o", "a.svg").mustMatch(t, statusOK, `warning: a\.txt: .*hidden`)
}
