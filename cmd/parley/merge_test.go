package main

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/cmd/parley/article"
	"parley/internal/tier"
)

// A checkout has the files of an author's site by path. A script holds just the look of its figure.
type checkout map[string]string

// in calls do in a folder with the files of the checkout, and returns what the folder holds then.
func (c checkout) in(t *testing.T, do func()) checkout {
	t.Chdir(t.TempDir())
	writeFiles(t, ".", c)
	do()

	after := checkout{}
	names, _ := filepath.Glob("*/*")
	for _, name := range names {
		after[filepath.ToSlash(name)] = textOfFile(t, name)
	}
	return after
}

// buildScript exports the figure of a script, which may be refused.
func buildScript(t *testing.T, name string) result {
	script := "scripts/" + name + ".txt"
	return saveFigure(thisRelease.figure(name, script, oneRun, textOfFile(t, script)))
}

// withScripts returns the checkout after its author has written scripts, and built their figures.
func (c checkout) withScripts(t *testing.T, look string, names ...string) checkout {
	return c.in(t, func() {
		for _, name := range names {
			writeFiles(t, "scripts", map[string]string{name + ".txt": look})
			buildScript(t, name)
		}
	})
}

// mergeMarkers merges the markers of two checkouts with Git. The flag settles conflicts.
func mergeMarkers(t *testing.T, base, ours, theirs checkout, flag string) (merged string, hasConflict bool) {
	if _, err := exec.LookPath("git"); err != nil {
		tier.Basic.Missing(t, err)
	}
	const marker = "figures/" + exportMarker
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"base": base[marker], "ours": ours[marker], "theirs": theirs[marker]})

	merge := exec.Command("git", "merge-file", flag, "-p", "ours", "base", "theirs")
	merge.Dir, merge.Stderr = dir, os.Stderr
	out, err := merge.Output()
	if len(out) == 0 {
		t.Fatal(err)
	}
	return string(out), err != nil
}

func TestNoMergeLosesARevision(t *testing.T) {
	const revised = "revised"
	names := []string{"a", "b", "c", "d", "e"}
	for seed := range tier.Scaled[uint64](t, 20, 200) {
		random := rand.New(rand.NewPCG(seed, 0))
		change := func(c checkout) checkout {
			for range 1 + random.IntN(4) {
				name, look := names[random.IntN(len(names))], fmt.Sprint("t=", random.Int())
				if random.IntN(2) == 0 {
					c = c.withScripts(t, look, name)
				} else {
					c = c.in(t, func() { replaceFigure(thisRelease.figure(name, "", oneRun, look+revised)).mustMatch(t, statusOK) })
				}
			}
			return c
		}
		base := checkout{}.withScripts(t, "t=0", "a", "c", "e")
		if seed%2 == 1 { // a stored marker, whose sources name no figure
			base["figures/"+exportMarker] = regexp.MustCompile(` [0-9a-f]{24}`).ReplaceAllString(base["figures/"+exportMarker], "")
		}
		ours, theirs := change(base), change(base)

		// Where both have changed a file, the second author's stays.
		merged := maps.Clone(ours)
		for name, content := range theirs {
			if content != base[name] {
				merged[name] = content
			}
		}

		for _, flag := range []string{"--quiet", "--ours", "--theirs", "--union"} { // the first leaves the conflicts
			merged["figures/"+exportMarker], _ = mergeMarkers(t, base, ours, theirs, flag)
			built := merged.in(t, func() {
				for _, name := range names {
					if merged["scripts/"+name+".txt"] == "" {
						continue
					}
					if r := buildScript(t, name); strings.Contains(r.stderr, "cannot read") {
						t.Fatalf("seed %d, %s: %s", seed, flag, r.stderr)
					}
				}
			})

			for _, name := range slices.Sorted(maps.Keys(merged)) {
				if strings.Contains(merged[name], revised) && built[name] != merged[name] {
					t.Errorf("seed %d, %s: the revision in %s is lost", seed, flag, name)
				}
			}
		}
	}
}

func TestEditsOfNeighboringScriptsMergeCleanly(t *testing.T) {
	base := checkout{}.withScripts(t, "t=0", "a", "c", "e")
	ours := base.withScripts(t, "t=1", "c")
	for _, name := range []string{"a", "b", "d", "e", "f"} {
		if merged, hasConflict := mergeMarkers(t, base, ours, base.withScripts(t, "t=2", name), "--quiet"); hasConflict {
			t.Errorf("c and %s conflict:\n%s", name, merged)
		}
	}
}

func TestAScriptThatBothAuthorsHaveEditedStillBuilds(t *testing.T) {
	base := checkout{}.withScripts(t, "t=0", "a")
	ours, theirs := base.withScripts(t, "t=1", "a"), base.withScripts(t, "t=2", "a")
	marker, _ := mergeMarkers(t, base, ours, theirs, "--quiet")
	for _, side := range []checkout{ours, theirs} {
		side["figures/"+exportMarker], side["scripts/a.txt"] = marker, "t=3"
		side.in(t, func() { buildScript(t, "a").mustMatch(t, statusOK, "Repaired", "Replaced") })
	}
}

func TestAnInterruptedExportCanBeRepeatedAfterAnotherEdit(t *testing.T) {
	checkout{}.withScripts(t, "t=0", "a").in(t, func() {
		edited, files := thisRelease.figure("a", "scripts/a.txt", oneRun, "t=1"), map[string][]byte{}
		folder, err := readOutputFolder("figures", exportMarker, false)
		if err := errors.Join(err, addPageFiles(files, edited)); err != nil {
			t.Fatal(err)
		}
		if _, err := writeFigures(canceled(t), folder, []*namedFigure{edited}, files); !errors.Is(err, errInterrupted) {
			t.Fatalf("the export ended with %v", err)
		}

		saveFigure(thisRelease.figure("a", "scripts/a.txt", oneRun, "t=2")).mustMatch(t, statusOK, "Replaced")
	})
}

func TestAnEarlierFigureOfAScriptCanBeARevision(t *testing.T) {
	checkout{}.withScripts(t, "t=0", "a").in(t, func() {
		edited := thisRelease.figure("a", "scripts/a.txt", oneRun, "t=1")
		saveFigure(edited).mustMatch(t, statusOK, "Replaced")
		replaceFigure(thisRelease.figure("a", "", oneRun, "t=0")).mustMatch(t, statusOK, "Replaced")

		saveFigure(edited).mustMatch(t, statusUsage, "holds another figure")
	})
}

// withStamp returns the checkout with a marker in which the script of a figure has written all of some looks.
func (c checkout) withStamp(t *testing.T, name string, looks ...string) checkout {
	var pages []article.Exported
	for _, look := range looks {
		pages = append(pages, article.Exported{Link: oneRun, Look: look})
	}
	return c.in(t, func() {
		folder, _ := readOutputFolder("figures", exportMarker, false)
		folder.marker.Sources[name+".html"] = newStamp(sourceID("figures", "scripts/"+name+".txt"), pages...)
		writeFiles(t, "figures", map[string]string{exportMarker: string(folder.marker.encode())})
	})
}

func TestNoMergeUndoesAReturnToAnEarlierFigure(t *testing.T) {
	current := checkout{}.withScripts(t, "t=0", "a", "c").withScripts(t, "t=1", "c")
	for what, base := range map[string]checkout{"current": current, "stored": current.withStamp(t, "c", "t=0", "t=1")} {
		ours := base.in(t, func() { replaceFigure(thisRelease.figure("c", "", oneRun, "t=0")).mustMatch(t, statusOK) })

		for _, neighbor := range []string{"a", "b", "d"} {
			for _, flag := range []string{"--quiet", "--ours", "--theirs", "--union"} {
				t.Run(what+" marker, "+neighbor+flag, func(t *testing.T) {
					merged := maps.Clone(ours)
					merged["figures/"+exportMarker], _ = mergeMarkers(t, base, ours, base.withScripts(t, "t=2", neighbor), flag)
					merged.in(t, func() { buildScript(t, "c").mustMatch(t, statusUsage, "holds another figure") })
				})
			}
		}
	}
}

func TestAScriptReplacesEitherFigureOfAStoredStamp(t *testing.T) {
	for _, look := range []string{"t=0", "t=1"} {
		stored := checkout{}.withScripts(t, look, "a").withStamp(t, "a", "t=0", "t=1")
		stored["scripts/a.txt"] = "t=2"
		stored.in(t, func() { buildScript(t, "a").mustMatch(t, statusOK, "Replaced") })
	}
}
