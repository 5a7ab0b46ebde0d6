package main

import (
	"reflect"
	"strings"
	"testing"
)

// withHashes replaces #1 to #4 by hashes.
var withHashes = strings.NewReplacer("#1", hashOf([]byte("1")), "#2", hashOf([]byte("2")), "#3", hashOf([]byte("3")), "#4", hashOf([]byte("4")))

// The lines that Git adds are put in here, because make lint would take them for a real conflict.
var conflictedMarker = strings.NewReplacer("OURS", "<<<<<<< HEAD", "THEIRS", ">>>>>>> theirs").Replace(`{
	"version": 2,
	"files": {
OURS
		"a.html": [
			"#1"
BASE=======
		"b.html": [
			"#2"
THEIRS
		],
		"embed.js": [
			"#3"
		]
	},
	"sources": {
OURS
		"a.html": "#1",
		"old.html": "#4"
BASE=======
		"old.html": "#4",
		"b.html": "#2"
THEIRS
	}
}
`)

func TestAMarkerKeepsBothSidesOfAConflict(t *testing.T) {
	want, err := parseMarker([]byte(withHashes.Replace(`{"version": 2, "files": {"a.html": ["#1"], "b.html": ["#2"], "embed.js": ["#3"]},
		"sources": {"a.html": "#1", "b.html": "#2", "old.html": "#4"}}`)))
	if err != nil || want.wasRepaired {
		t.Fatal(want, err)
	}
	want.wasRepaired = true

	plain := strings.ReplaceAll(conflictedMarker, "BASE", "")
	for style, content := range map[string]string{
		"merge":         plain,
		"diff3":         strings.ReplaceAll(conflictedMarker, "BASE", "||||||| base\n\"gone.html\": \"#4\"\n"),
		"a stray comma": strings.Replace(plain, `"b.html": "#2"`, `"b.html": "#2",`, 1),
		"formatted":     strings.NewReplacer("[\n\t\t\t", "[", "\t", "  ").Replace(plain),
		"accept both":   strings.NewReplacer("<<<<<<< HEAD\n", "", "=======\n", "", ">>>>>>> theirs\n", "").Replace(plain),
	} {
		for _, lineEnd := range []string{"\n", "\r\n"} {
			got, err := parseMarker([]byte(strings.ReplaceAll(withHashes.Replace(content), "\n", lineEnd)))
			if err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s with %q: %+v (%v)", style, lineEnd, got, err)
			}
		}
	}
}

func TestSomeMarkersAreBeyondRepair(t *testing.T) {
	newer := strings.NewReplacer("BASE", "", `"version": 2`, `"version": 3`).Replace(withHashes.Replace(conflictedMarker))
	for _, content := range []string{"", "my notes", newer, newer + ","} {
		if _, err := parseMarker([]byte(content)); err == nil {
			t.Errorf("%q was accepted", content)
		}
	}
}

func TestAnExportRepairsTheMarker(t *testing.T) {
	// Each author adds a figure of their own, and one named "both". The merge keeps the second author's.
	var markers []string
	t.Chdir(t.TempDir())
	for _, author := range []struct{ name, link string }{{"a", oneRun}, {"b", otherRun}} {
		writeFiles(t, "figures", map[string]string{exportMarker: "[]"})
		for _, name := range []string{author.name, "both"} {
			replaceFigure(thisRelease.figure(name, author.name+".txt", author.link, "")).mustMatch(t, statusOK, "")
		}
		markers = append(markers, textOfFile(t, "figures", exportMarker))
	}
	writeFiles(t, "figures", map[string]string{exportMarker: "<<<<<<< HEAD\n" + markers[0] + "=======\n" + markers[1] + ">>>>>>> b\n"})

	saveFigure(thisRelease.figure("a", "a.txt", otherRun, "")).mustMatch(t, statusOK, `Repaired figures.\.parley-export`, `Replaced figures.a\.html`)
	saveFigure(thisRelease.figure("b", "b.txt", oneRun, "")).mustMatch(t, statusOK, `^Replaced figures.b\.html`)
	for _, script := range []string{"a.txt", "b.txt"} {
		mustRefuse(t, func() result { return saveFigure(thisRelease.figure("both", script, oneRun, "")) }, "holds another figure")
	}
	saveFigure(thisRelease.figure("both", "b.txt", otherRun, "")).mustMatch(t, statusOK, "^$")
	saveFigure(thisRelease.figure("both", "b.txt", oneRun, "")).mustMatch(t, statusOK, "Replaced")
}

func TestNoMergeGivesARevisedFigureBackToItsScript(t *testing.T) {
	t.Chdir(t.TempDir())
	fromScript := thisRelease.figure("a", "a.txt", oneRun, "")
	saveFigure(fromScript).mustMatch(t, statusOK, "^$")
	before, _ := readOutputFolder("figures", exportMarker, false)

	for _, look := range []string{"view=logs", "view=flow"} {
		replaceFigure(thisRelease.figure("a", "", oneRun, look)).mustMatch(t, statusOK, "Replaced")
		merged, _ := readOutputFolder("figures", exportMarker, false)
		merged.marker.Sources = before.marker.Sources
		writeFiles(t, "figures", map[string]string{exportMarker: string(merged.marker.encode())})
		mustRefuse(t, func() result { return saveFigure(fromScript) }, "holds another figure")
	}
}

func TestARevisionEndsASourceWithoutAStamp(t *testing.T) {
	t.Chdir(t.TempDir())
	fromScript := thisRelease.figure("a", "a.txt", oneRun, "")
	saveFigure(fromScript).mustMatch(t, statusOK, "^$")
	earlier, _ := readOutputFolder("figures", exportMarker, false)
	earlier.marker.Sources["a.html"] = stamp(sourceID("figures", "a.txt"))
	writeFiles(t, "figures", map[string]string{exportMarker: string(earlier.marker.encode())})

	replaceFigure(thisRelease.figure("a", "", otherRun, "")).mustMatch(t, statusOK, "Replaced")
	mustRefuse(t, func() result { return saveFigure(fromScript) }, "holds another figure")
}
