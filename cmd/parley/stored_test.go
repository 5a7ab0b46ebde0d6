package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/tier"
)

// storedFolder has what commit 8d7ab05ca wrote. Never change these files.
//
//   - sweep.link is the link of a sweep, and sweep.csv has its runs, from parley sweep -csv.
//   - article/figures is from parley export -format html -dir, without the scripts and the licenses. article.html is the
//     snippet that the command printed.
//   - site is from parley site, without anything but the marker.
//
// The name of each marker has "_" in front, since hidden files don't count as part of the source tree.
const storedFolder = "testdata/stored/8d7ab05ca"

// standIn is the content of a file that a fixture leaves out.
const standIn = "// left out of the fixture"

// storedProgram is the program of the stored figure, which is too large for a fixture.
const storedProgram = "parley.6b43203058bf.js"

func textOfFile(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// copyStored copies a folder of storedFolder. It adds a stand-in for each missing file that a marker in it lists, and
// returns the paths of those too.
func copyStored(t *testing.T, folder, marker string) (dir string, standIns []string) {
	t.Helper()
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(storedFolder, folder))); err != nil {
		t.Fatal(err)
	}
	if err := os.Rename(filepath.Join(dir, filepath.Dir(marker), "_"+filepath.Base(marker)), filepath.Join(dir, marker)); err != nil {
		t.Fatal(err)
	}

	var names []string
	if err := json.Unmarshal([]byte(textOfFile(t, dir, marker)), &names); err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		name = filepath.Join(filepath.Dir(marker), name)
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			writeFiles(t, dir, map[string]string{name: standIn})
			standIns = append(standIns, filepath.Join(dir, name))
		}
	}
	return dir, standIns
}

func TestStoredSweepLinkRuns(t *testing.T) {
	csv := filepath.Join(t.TempDir(), "runs.csv")
	link := strings.TrimSpace(textOfFile(t, storedFolder, "sweep.link"))
	parley("", "sweep", "-csv", csv, link).mustMatch(t, statusOK, "Time without a leader")

	if got, want := textOfFile(t, csv), textOfFile(t, storedFolder, "sweep.csv"); got != want {
		t.Errorf("the runs are\n%s\nwant\n%s", got, want)
	}
}

func TestStoredFigurePassesTheCheck(t *testing.T) {
	dir, _ := copyStored(t, "article", "figures/.parley-export")
	parley("", "check", filepath.Join(dir, "article.html")).mustMatch(t, statusUsage, storedProgram+".* does not match the hash", "1 error")

	// Give the stand-in the name that the release would have given it.
	const page = "figures/a-stored-figure.html"
	name := fmt.Sprintf("parley.%.6x.js", sha256.Sum256([]byte(standIn)))
	writeFiles(t, dir, map[string]string{
		"figures/" + name: standIn, page: strings.Replace(textOfFile(t, dir, page), storedProgram, name, 1),
	})
	parley("", "check", dir).mustMatch(t, statusOK, "2 figures and links, no errors")
}

func TestStoredExportFolderIsUpdated(t *testing.T) {
	needSite(t)
	dir, _ := copyStored(t, "article", "figures/.parley-export")
	figures := filepath.Join(dir, "figures")
	export := func(title string, flags ...string) result {
		return parley("title "+title+"\nnodes 5\nfor 300ms\n", append([]string{"export", "-format", "html", "-dir", figures, "-"}, flags...)...)
	}

	export("Another figure").mustMatch(t, statusOK, `another-figure\.html`)
	const page = "figures/a-stored-figure.html"
	if textOfFile(t, dir, page) != textOfFile(t, storedFolder, "article", page) {
		t.Error("exporting another figure has changed the stored one")
	}
	if textOfFile(t, figures, storedProgram) != standIn {
		t.Error("exporting another figure has changed the program of the stored one")
	}

	export("A stored figure").mustMatch(t, statusUsage, "holds another figure") // only the title is the same
	export("A stored figure", "-replace").mustMatch(t, statusOK,
		`Replaced .*a-stored-figure\.html`, `Replaced .*a-stored-figure\.svg`, `Replaced .*a-stored-figure\.phone\.svg`)
}

func TestExtendedStoredSiteIsUpdated(t *testing.T) {
	tier.Extended.Require(t)
	dir, standIns := copyStored(t, "site", ".parley-site")
	writeFiles(t, dir, map[string]string{"learn/notes.md": "mine"})
	if status, said := runSite(t, dir); status != statusOK {
		t.Fatalf("status %d: %s", status, said)
	}

	for _, file := range standIns {
		if content, _ := os.ReadFile(file); string(content) == standIn {
			t.Fatalf("%s was neither replaced nor deleted", file)
		}
	}
	if !strings.Contains(textOfFile(t, dir, "index.html"), "Parley") || textOfFile(t, dir, "learn/notes.md") != "mine" {
		t.Error("the folder lacks the new site, or the user's file")
	}
}

func TestStoredPageIsASource(t *testing.T) {
	needSite(t)
	dir, _ := copyStored(t, "article", "figures/.parley-export")
	page := filepath.Join(dir, "figures", "a-stored-figure.html")
	run := parley("", "link", page)
	run.mustMatch(t, statusOK, "title A stored figure")

	parley("", "export", page, "-dir", filepath.Dir(page)).mustMatch(t, statusOK, `Replaced .*a-stored-figure\.html`)
	if again := parley("", "link", page); again != run {
		t.Errorf("the figure has changed to %+v", again)
	}
}

func TestStoredPageGivesAScriptThatCanBeEdited(t *testing.T) {
	needSite(t)
	dir, _ := copyStored(t, "article", "figures/.parley-export")
	t.Chdir(dir)
	recording := parley("", "link", "figures/a-stored-figure.html").stdout
	writeFiles(t, ".", map[string]string{"run.txt": recording})
	exportFigure("run.txt").mustMatch(t, statusOK, `Replaced .*a-stored-figure\.html`)

	writeFiles(t, ".", map[string]string{"run.txt": strings.Replace(recording, "title A stored figure", "title Edited", 1)})
	exportFigure("run.txt").mustMatch(t, statusOK, `Replaced .*a-stored-figure\.html`)
}

// Each of these commits exported run.txt, with a marker of version 2. The first noted a plain source, and the second a stamp,
// after an edit of the script. Of the files, the fixtures keep only the page of run.txt.
func TestStoredMarkerKnowsItsFilesAndItsScript(t *testing.T) {
	for _, commit := range []string{"8f9ce5a4e", "eff394e47"} {
		t.Run(commit, func(t *testing.T) { checkStoredMarker(t, commit) })
	}
}

func checkStoredMarker(t *testing.T, commit string) {
	needSite(t)
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/stored/"+commit+"/article")); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	const page = "figures/a-stored-script.html"
	stored := textOfFile(t, page)
	writeFiles(t, ".", map[string]string{
		"figures/" + exportMarker: textOfFile(t, "figures/_"+exportMarker),
		"run.txt":                 textOfFile(t, "run.txt") + "at 200ms mark Still one.\n",
		page:                      stored + "<p>Mine</p>",
	})
	exportFigure("run.txt").mustMatch(t, statusUsage, "has been edited")

	writeFiles(t, ".", map[string]string{page: stored})
	exportFigure("run.txt").mustMatch(t, statusOK, "Replaced")
}
