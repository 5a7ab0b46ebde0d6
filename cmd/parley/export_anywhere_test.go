package main

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gofrs/flock"
)

func TestAnUpdateRemovesWhatAKilledOneHasLeft(t *testing.T) {
	t.Chdir(t.TempDir())
	const litter, backup = exportMarker + ".UAVJIHULSEWTKDTBSHFO6OZGPC", exportMarker + ".orig"
	writeFiles(t, ".", map[string]string{litter: "half", backup: "mine"})

	err := changeOutputFolder(t.Context(), ".", exportMarker, false, io.Discard, func(f *outputFolder) error {
		_, err := f.write(t.Context(), map[string][]byte{"a.html": []byte("a")})
		return err
	})
	_, litterErr := os.Stat(litter)
	_, backupErr := os.Stat(backup)
	if err != nil || litterErr == nil || backupErr != nil {
		t.Errorf("update: %v; the temporary file: %v; the user's file: %v", err, litterErr, backupErr)
	}
}

func TestAFolderThatCannotBeLockedIsWritten(t *testing.T) {
	original := tryLock
	defer func() { tryLock = original }()
	tryLock = func(*flock.Flock, context.Context, time.Duration) (bool, error) { return false, syscall.EISDIR }

	t.Chdir(t.TempDir())
	saveFigure(thisRelease.figure("a", "a.txt", oneRun, "")).mustMatch(t, statusOK, "^$")
	if !strings.Contains(textOfFile(t, "figures/a.html"), oneRun) {
		t.Error("the page lacks its run")
	}
}

func TestPatternsNeedNoShell(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"._a.txt": "\x00", "b.txt": "figure b\nfor 1s\n", "[a].txt": "figure literal\nfor 1s\n"})
	exportFigure("[a].txt").mustMatch(t, statusOK, `^[^\n]*id="figure-literal"`)
	if r := exportFigure("*.txt"); r.status != statusOK || strings.Count(r.stdout, "<parley-play") != 3 {
		t.Errorf("%.300v", r)
	}
	parley("", "check", "figures/*.html").mustMatch(t, statusOK, "no errors")
	exportFigure("none/*.txt").mustMatch(t, statusFailed, `cannot read none/\*\.txt`)
}

func TestEveryFaultyScriptIsNamed(t *testing.T) {
	inNewSite(t)
	writeFiles(t, ".", map[string]string{"c.txt": "nodes 3\ndance\n", "d.txt": "figure d until=m9\n" + firstPost, "e.txt": firstPost})
	mustRefuse(t, func() result { return exportFigure("*.txt", "gone.txt") },
		`(?m)^c\.txt:2: `, `(?m)^d\.txt: .*m9`, `a\.txt and e\.txt both give`, `(?m)^gone\.txt: cannot read`)

	both := func(sourceFile, link string) []*namedFigure {
		return []*namedFigure{thisRelease.figure("a", sourceFile, link, ""), thisRelease.figure("b", sourceFile, link, "")}
	}
	saveWith(t.Context(), exportOptions{dir: "figures"}, both("", oneRun)...).mustMatch(t, statusOK)
	saveWith(t.Context(), exportOptions{dir: "figures"}, both("a.txt", otherRun)...).
		mustMatch(t, statusUsage, `a\.html holds another`, `b\.html holds another`)
}

func TestNamesInAFolderDifferInMoreThanCase(t *testing.T) {
	t.Chdir(t.TempDir())
	saveFigure(thisRelease.figure("LeaderCrash", "a.txt", oneRun, "")).mustMatch(t, statusOK, "^$")
	renamed := thisRelease.figure("leadercrash", "a.txt", oneRun, "")
	mustRefuse(t, func() result { return replaceFigure(renamed) }, `leadercrash\.html and LeaderCrash\.html would be one file`)

	if err := os.Remove("figures/LeaderCrash.html"); err != nil {
		t.Fatal(err)
	}
	replaceFigure(renamed).mustMatch(t, statusOK)
}

func TestAPatternInAFolderWhoseNameLooksLikeOne(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, ".", map[string]string{"post [draft]/a.txt": "", "post [draft]/old/b.txt": "", "post d/c.txt": "", "notes [/d.txt": ""})
	for pattern, want := range map[string]string{
		"post [draft]/*.txt":   "post [draft]/a.txt",
		"post [draft]/*/*.txt": "post [draft]/old/b.txt",
		"notes [/*.txt":        "notes [/d.txt",
		"post [a-z]/*.txt":     "post d/c.txt",
		"post [draft]/*.md":    "post [draft]/*.md",
		"":                     "",
	} {
		if got := expandPatterns([]string{pattern}); len(got) != 1 || filepath.ToSlash(got[0]) != want {
			t.Errorf("%q gives %q, want %q", pattern, got, want)
		}
	}
}

func TestADashIsStandardOutput(t *testing.T) {
	inNewSite(t)
	parley("", "export", "a.txt", "-format", "svg", "-o", "-").mustMatch(t, statusOK, "^<svg")
	parley("", "export", "a.txt", "-o", "-").mustMatch(t, statusOK, "^<svg")
	parley("", "export", "a.txt", "-format", "html", "-o", "-").mustMatch(t, statusOK, `href=\S*the-fix\.html`)
	exportFigure("a.txt", "-o", "-").mustMatch(t, statusUsage, "cannot be combined")
	if _, err := os.Stat("-"); err == nil {
		t.Error(`there is a file named "-"`)
	}
}

func TestAnExportSaysWhereItsSnippetWorks(t *testing.T) {
	site := t.TempDir()
	writeFiles(t, site, map[string]string{"post/post.md": ""})
	t.Chdir(filepath.Join(site, "post"))

	for _, c := range []struct{ dir, path, says string }{
		{"assets/figures", "", `^.* figures/, .* an article in assets;.* -path \./assets/figures\n$`},
		{"assets/figures/", "", `an article in assets;.* -path \./assets/figures\n$`},
		{"../figures", "", `an article in \.\.;.* -path \.\./figures\n$`},
		{"my post/figures", "", `-path "\./my post/figures"\n$`},
		{"assets/figures", "/figures", "^$"},
		{"figures", "", "^$"},
		{"./figures/", "", "^$"},
		{filepath.Join(site, "post", "figures"), "", "^$"},
		{".", "", "^$"},
	} {
		saveWith(t.Context(), exportOptions{dir: c.dir, publicPath: c.path}, thisRelease.figure("a", "", oneRun, "")).
			mustMatch(t, statusOK, c.says)
	}
}
