package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"parley/consensus/sim/scenario"
	"parley/server/picture/offline"
)

// tinySite stands in for the built site. Its value is the content of embed.js.
type tinySite string

const tinyHead = `<!doctype html><meta charset="utf-8">`

// figure returns a figure whose page holds a link and a look.
func (s tinySite) figure(name, sourceFile, link, look string) *namedFigure {
	page := fmt.Sprintf(`%s<meta name="parley-recording" content="%s"><meta name="parley-look" content="%s"><noscript></noscript>`,
		tinyHead, link, look)
	poster := offline.Picture{SVG: []byte("<svg>" + link + look + "</svg>")}
	read := func(name string) ([]byte, error) {
		content, ok := map[string]string{"embed.html": tinyHead, "embed.js": string(s), "licenses.txt": "MIT"}[name]
		if !ok {
			return nil, fs.ErrNotExist
		}
		return []byte(content), nil
	}
	return &namedFigure{
		Figure: offline.Figure{ReadSiteFile: read, Page: []byte(page), Narrow: poster, Wide: poster}, name: name, sourceFile: sourceFile,
		isFromPage: strings.HasSuffix(sourceFile, ".html"),
	}
}

const (
	thisRelease tinySite = "embed(1)"
	nextRelease tinySite = "embed(2)"

	oneRun, otherRun = "s=raft-leader-crash", "s=raft-figure-8"
)

func saveWith(ctx context.Context, o exportOptions, figures ...*namedFigure) result {
	var stderr strings.Builder
	err := o.savePages(ctx, &invocation{stdout: io.Discard, stderr: &stderr}, figures)
	status := reportError(&stderr, "parley export", err)
	return result{status: status, stderr: stderr.String()}
}

func saveFigure(figure *namedFigure) result {
	return saveWith(context.Background(), exportOptions{dir: "figures"}, figure)
}

func replaceFigure(figure *namedFigure) result {
	return saveWith(context.Background(), exportOptions{dir: "figures", replace: true}, figure)
}

func TestWhichFigureAnExportMayReplace(t *testing.T) {
	const lesson = "lesson=mine"
	figure := func(sourceFile, link, look string) *namedFigure {
		return thisRelease.figure("a", sourceFile, link, look)
	}
	for what, c := range map[string]struct {
		old, next *namedFigure
		isRefused bool
	}{
		"the same figure":                {figure("a.txt", oneRun, ""), figure("b.txt", oneRun, ""), false},
		"its script":                     {figure("a.txt", oneRun, ""), figure("a.txt", otherRun, ""), false},
		"its page":                       {figure("", oneRun, ""), figure("figures/a.html", oneRun, "view=logs"), false},
		"another saved page":             {figure("saved/a.html", oneRun, ""), figure("saved/a.html", otherRun, ""), true},
		"another script":                 {figure("a.txt", oneRun, ""), figure("b.txt", otherRun, ""), true},
		"another link":                   {figure("", oneRun, ""), figure("", otherRun, ""), true},
		"another look":                   {figure("", oneRun, ""), figure("", oneRun, "view=logs"), true},
		"the same built-in lesson":       {figure("", "", lesson), figure("", "", lesson), false},
		"another built-in lesson":        {figure("", "", lesson), figure("", "", "lesson=other"), true},
		"its lesson's folder":            {figure("x/mine", "", lesson), figure("x/mine", "", lesson), false},
		"another lesson's folder":        {figure("x/mine", "", lesson), figure("y/mine", "", lesson), true},
		"a folder over a built-in one":   {figure("", "", lesson), figure("x/mine", "", lesson), true},
		"a built-in one over a folder's": {figure("x/mine", "", lesson), figure("", "", lesson), true},
		"a run over a lesson":            {figure("", "", lesson), figure("a.txt", oneRun, ""), true},
	} {
		t.Run(what, func(t *testing.T) {
			t.Chdir(t.TempDir())
			saveFigure(c.old).mustMatch(t, statusOK, "^$")
			if !c.isRefused {
				saveFigure(c.next).mustMatch(t, statusOK, "")
				return
			}
			mustRefuse(t, func() result { return saveFigure(c.next) }, `a\.html holds another figure`)
			replaceFigure(c.next).mustMatch(t, statusOK, "")
			saveFigure(c.next).mustMatch(t, statusOK, "^$")
		})
	}
}

func TestALessonIsUpdatedUnderAMarkerWithoutSources(t *testing.T) {
	t.Chdir(t.TempDir())
	saveFigure(thisRelease.figure("mine", "x/mine", "", "lesson=mine")).mustMatch(t, statusOK, "^$")
	writeFiles(t, "figures", map[string]string{exportMarker: `["embed.js", "licenses.txt", "mine.html", "mine.phone.svg", "mine.svg"]`})

	saveFigure(thisRelease.figure("other", "", oneRun, "")).mustMatch(t, statusOK, "^$") // this upgrades the marker
	saveFigure(nextRelease.figure("mine", "x/mine", "", "lesson=mine")).mustMatch(t, statusOK, "Replaced")
	saveFigure(nextRelease.figure("mine", "y/mine", "", "lesson=mine")).mustMatch(t, statusUsage, "holds another figure")
}

func TestAPipeIsNoLastingFile(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, ".", map[string]string{"a.txt": "", "-": ""})
	pipe, writer, err := os.Pipe()
	redirected, openErr := os.Open("a.txt")
	if err := errors.Join(err, openErr); err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	defer writer.Close()
	defer redirected.Close()
	symlink(t, fmt.Sprint("/dev/fd/", pipe.Fd()), "pipe")

	for arg, want := range map[string]bool{
		"a.txt": true, ".": true, "-": false, "missing": false, "pipe": false, fmt.Sprint("/dev/fd/", redirected.Fd()): false,
	} {
		if isLastingFile(arg) != want {
			t.Errorf("%s: want %v", arg, want)
		}
	}
}

func TestEditsStayWhileThereIsNothingNew(t *testing.T) {
	t.Chdir(t.TempDir())
	a := thisRelease.figure("a", "a.txt", oneRun, "")
	saveFigure(a).mustMatch(t, statusOK, "^$")
	page := textOfFile(t, "figures/a.html")
	edits := map[string]string{"embed.js": "embed(1);\n", "a.html": strings.ReplaceAll(page, "><", ">\n<")}
	writeFiles(t, "figures", edits)

	saveFigure(thisRelease.figure("b", "", otherRun, "")).mustMatch(t, statusOK, `^Kept the edits in figures.embed\.js \(.*\n$`)
	saveFigure(a).mustMatch(t, statusOK, `^Kept the edits in figures.a\.html, figures.embed\.js \(.*\n$`)
	if textOfFile(t, "figures/a.html") != edits["a.html"] {
		t.Error("the page has lost its edits")
	}
	mustRefuse(t, func() result { return saveFigure(thisRelease.figure("a", "a.txt", otherRun, "")) }, `a\.html has been edited`)

	replaceFigure(a).mustMatch(t, statusOK, `Replaced figures.a\.html`)
	if textOfFile(t, "figures/a.html") != page || textOfFile(t, "figures/embed.js") != edits["embed.js"] {
		t.Error("-replace must rewrite the page, and keep embed.js")
	}

	a = nextRelease.figure("a", "a.txt", oneRun, "")
	mustRefuse(t, func() result { return saveFigure(a) }, `embed\.js has been edited`)
	replaceFigure(a).mustMatch(t, statusOK, `^Replaced figures.embed\.js\n$`)
}

func TestOnlyADamagedProgramIsRestored(t *testing.T) {
	t.Chdir(t.TempDir())
	a := thisRelease.figure("a", "a.txt", oneRun, "")
	saveFigure(a).mustMatch(t, statusOK, "^$")
	page, program, script, err := a.WithSharedScript()
	if err != nil {
		t.Fatal(err)
	}

	// A shorter page may be an edited one.
	shortened := string(page[:len(page)-5])
	writeFiles(t, "figures", map[string]string{program: string(script[:20]), "a.html": shortened})
	saveFigure(a).mustMatch(t, statusOK, "Replaced figures."+program)
	if textOfFile(t, "figures", program) != string(script) || textOfFile(t, "figures", "a.html") != shortened {
		t.Error("the program was not restored, or the page was")
	}
}

func TestTheAdviceForAPageThatIsCutShortWorks(t *testing.T) {
	inNewSite(t)
	for file, flags := range map[string][]string{"figures/the-fix.html": {"-dir", "figures"}, "single.html": {"-o", "single.html"}} {
		export := func(more ...string) result {
			return parley("", slices.Concat([]string{"export", "a.txt"}, flags, more)...)
		}
		export().mustMatch(t, statusOK, "")
		page := textOfFile(t, file)

		for _, length := range []int{len(page) / 2, len(page) - 100} {
			writeFiles(t, ".", map[string]string{file: page[:length]})
			parley("", "check", file).mustMatch(t, statusUsage, "cut short.*export the figure again with -replace")
			export("-replace").mustMatch(t, statusOK, "")
			parley("", "check", file).mustMatch(t, statusOK, "no errors")
		}
	}
}

func TestTheAdviceForAPageWithAMergeConflictWorks(t *testing.T) {
	inNewSite(t)
	const file = "figures/the-fix.html"
	post := exportFigure("a.txt").stdout
	page := strings.Replace(textOfFile(t, file), "</head>", "\n<<<<<<< HEAD\n=======\n>>>>>>> theirs\n</head>", 1)
	writeFiles(t, ".", map[string]string{"post.html": post, file: page})
	for _, checked := range []string{"post.html", file} {
		parley("", "check", checked).mustMatch(t, statusUsage, "merge conflict; export the figure again with -replace")
	}

	exportFigure("a.txt", "-replace").mustMatch(t, statusOK, "Replaced")
	parley("", "check", "post.html").mustMatch(t, statusOK, "no errors")
}

func TestNoRevisionIsRefusedAfterParallelExports(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, link := range []string{oneRun, otherRun} {
		var exports sync.WaitGroup
		for _, name := range strings.Fields("a b c d e f g h") {
			exports.Go(func() {
				if r := saveFigure(thisRelease.figure(name, name+".txt", link, "")); r.status != statusOK {
					t.Errorf("%s with %s: %s", name, link, r.stderr)
				}
			})
		}
		exports.Wait()
	}
}

func TestAnExportWaitsForTheFolder(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	symlink(t, "figures", "alias")
	a := thisRelease.figure("a", "", oneRun, "")

	synctest.Test(t, func(t *testing.T) {
		lock, err := lockFolder(t.Context(), filepath.Join(root, "figures"))
		if err != nil {
			t.Fatal(err)
		}
		saveWith(t.Context(), exportOptions{dir: "alias"}, a).mustMatch(t, statusFailed, "keeps alias locked")
		impatient, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		saveWith(impatient, exportOptions{dir: "figures"}, a).mustMatch(t, statusFailed, "interrupted")

		done := make(chan result)
		go func() { done <- saveFigure(a) }()
		synctest.Wait()
		mustHold(t, "figures", map[string]string{})
		if err := lock.Unlock(); err != nil {
			t.Fatal(err)
		}
		(<-done).mustMatch(t, statusOK, "^$")
	})
}

func TestAnExportNamesTheCaptionsThatMoved(t *testing.T) {
	t.Chdir(t.TempDir())
	export := func(captions string) result {
		_, link, _ := strings.Cut(strings.TrimSpace(parley("for 1s\n"+captions, "run", "-format", "link", "-").stdout), "#")
		return saveFigure(thisRelease.figure("a", "a.txt", link, ""))
	}
	export("at 100ms mark One\nat 200ms mark Two\n").mustMatch(t, statusOK, "^$")
	export("at 100ms mark One\nat 150ms mark New\nat 250ms mark Two\n").mustMatch(t, statusOK,
		`^Replaced .*\nwarning: figures.a\.html: caption "Two" was m2 at 200ms, and is now m3 at 250ms\nReplaced`)

	saveFigure(thisRelease.figure("b", "b.txt", oneRun, "")).mustMatch(t, statusOK, "^$")
	saveFigure(thisRelease.figure("b", "b.txt", otherRun, "")).mustMatch(t, statusOK, "caption .* was m")
}

func TestCaptionChanges(t *testing.T) {
	markers := func(text string) []scenario.Marker { // a letter is a caption, and its position is its moment in seconds
		var all []scenario.Marker
		for i, letter := range text {
			if at, _ := scenario.ParseSpan(fmt.Sprint(i+1, "s")); letter != ' ' {
				all = append(all, scenario.Marker{At: at, Caption: string(letter)})
			}
		}
		return all
	}
	for _, c := range []struct {
		old, next string
		want      []string
	}{
		{"ab", "abc", nil},
		{"ab", "ax", nil},
		{"ab", "a b", []string{`caption "b" was m2 at 2s, and is now m2 at 3s`}},
		{"a b", "axb", []string{`caption "b" was m2 at 3s, and is now m3 at 3s`}},
		{"a b", "axy", []string{`caption "b" was m2 at 3s, and is now m3 at 3s`}},
		{"ab", "ba", []string{`caption "a" was m1 at 1s, and is now m2 at 2s`, `caption "b" was m2 at 2s, and is now m1 at 1s`}},
		{"ab", "a", []string{`caption "b" was m2 at 2s, and is gone`}},
		{"ab", "a x", []string{`caption "b" was m2 at 2s, and is gone; "x" is now m2 at 3s`}},
		{" a", "aa", []string{`caption "a" was m1 at 2s, and is now m2 at 2s`}},
	} {
		if got := describeCaptionChanges(markers(c.old), markers(c.next)); !slices.Equal(got, c.want) {
			t.Errorf("from %q to %q: %q, want %q", c.old, c.next, got, c.want)
		}
	}
}
