package main

import (
	"context"
	"io"
	"os"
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
