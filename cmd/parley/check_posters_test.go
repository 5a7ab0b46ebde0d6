package main

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/cmd/parley/article"
	"parley/server/picture/offline"
)

func TestCheckComparesAPastedPosterWithItsPage(t *testing.T) {
	needSite(t)
	export := func(source string) (page, line string) {
		t.Helper()
		made := parley(source, "export", "-format", "html", "-name", "crash", "-")
		made.mustMatch(t, statusOK)
		return made.stdout, regexp.MustCompile(`<div .*srcdoc=.*`).FindString(made.stdout)
	}
	dir := t.TempDir()
	check := func(line string) result {
		writeFiles(t, dir, map[string]string{"post.md": line + "\n"})
		return parley("", "check", filepath.Join(dir, "post.md"))
	}

	const script = "title Leader crash\nnodes 3\nfor 1s\nat 500ms mark The *leader* crashes.\nat 600ms mark Later.\n"
	page, line := export(script)
	writeFiles(t, dir, map[string]string{"crash.html": page})
	check(line).mustMatch(t, statusOK)
	check(drawnDifferently(t, line)).mustMatch(t, statusOK)
	for _, edit := range [][2]string{{"Leader crash", "Split brain"}, {"The *leader* crashes.", "The network splits."}, {"nodes 3", "nodes 5"}} {
		_, other := export(strings.Replace(script, edit[0], edit[1], 1))
		check(other).mustMatch(t, statusUsage, `post\.md:1: this poster is not of the figure in crash\.html`)
	}

	// The poster doesn't show the second caption, so it is still right.
	page, _ = export(strings.Replace(script, "Later.", "Much later.", 1))
	writeFiles(t, dir, map[string]string{"crash.html": page})
	check(line).mustMatch(t, statusOK)

	page, ownLine := export("#s=raft-minority")
	writeFiles(t, dir, map[string]string{"crash.html": page})
	check(line).mustMatch(t, statusUsage, "this poster is not of the figure")
	check(drawnDifferently(t, ownLine, "minority", "few")).mustMatch(t, statusOK)
}

func TestThePosterHasAMomentOfItsOwn(t *testing.T) {
	needSite(t)
	dir := t.TempDir()
	showsOnly := func(file, caption string) {
		t.Helper()
		svg, err := os.ReadFile(filepath.Join(dir, file))
		if shown := regexp.MustCompile(`Caption \w+`).FindString(string(svg)); err != nil || shown != caption {
			t.Errorf("%s shows %q, want %q (error: %v)", file, shown, caption, err)
		}
	}
	const script = "figure a t=m1 poster=m2\nnodes 3\nat 300ms mark Caption one\nat 400ms mark Caption two\nat 500ms mark Caption three\n"
	export := func(flags ...string) result { return parley(script, append([]string{"export", "-"}, flags...)...) }

	made := export("-dir", dir, "-path", ".")
	made.mustMatch(t, statusOK)
	showsOnly("a.svg", "Caption two")
	showsOnly("a.phone.svg", "Caption two")
	if page, _ := article.LoadExported(filepath.Join(dir, "a.html")); page.Look != "poster=m2&t=m1" {
		t.Errorf("the page has the look %q", page.Look)
	}
	export("-dir", dir, "-name", "b", "-poster", "m3").mustMatch(t, statusOK)
	showsOnly("b.svg", "Caption three")
	export("-dir", dir, "-name", "c", "-view", "flow").mustMatch(t, statusOK)
	showsOnly("c.svg", "Caption two")

	export().mustMatch(t, statusOK, "the cluster at 400")
	export("-t", "m3").mustMatch(t, statusOK, "the cluster at 500")
	export("-poster", "m3").mustMatch(t, statusUsage, "-poster requires -format html")
	for _, flag := range []string{"-poster", "-t"} {
		export("-format", "html", flag, "m9").mustMatch(t, statusUsage, "marker")
	}

	writeFiles(t, dir, map[string]string{
		"post.html": made.stdout, "wrong.html": `<parley-play src="/s/raft-leader-crash" poster="m99"></parley-play>`,
	})
	parley("", "check", "-posters", filepath.Join(dir, "posters"), filepath.Join(dir, "post.html")).mustMatch(t, statusOK)
	if svg, err := os.ReadFile(filepath.Join(dir, "posters", "post-figure-a.svg")); !bytes.Contains(svg, []byte("the cluster at 400")) {
		t.Errorf("parley check draws another moment: %.300s (error: %v)", svg, err)
	}
	parley("", "check", filepath.Join(dir, "wrong.html")).mustMatch(t, statusUsage, "marker")
}

// drawnDifferently returns the HTML of a single page as another release might write it. oldNew are further pairs to replace.
func drawnDifferently(t *testing.T, line string, oldNew ...string) string {
	t.Helper()
	pictures := offline.CoverPictures(html.UnescapeString(line))
	changed := strings.NewReplacer(append(oldNew, "#ffffff", "#fefefe", "follower", "backup", "<desc>", "<desc>Once: ")...).Replace(pictures)
	if changed == pictures {
		t.Fatalf("nothing to change in %.200s", pictures)
	}

	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write([]byte(changed))
	_ = w.Close()
	return regexp.MustCompile(`base64,[\w+/=]+`).ReplaceAllLiteralString(line, "base64,"+base64.StdEncoding.EncodeToString(packed.Bytes()))
}

func TestCheckFindsThePosterOfAnotherFigureInAFolder(t *testing.T) {
	pageOf := func(name string) string { return `<meta name="parley-recording" content="s=` + name + `">` }
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"f/a.html": pageOf("raft-minority"), "f/a-logs.html": pageOf("raft-minority"), "f/b.html": pageOf("raft-figure-8"), "f/notes.html": "<p>",
	})

	for content, status := range map[string]int{
		`<img src="f/a.svg">`:                         statusOK,
		`<img src="f/a-logs.svg">`:                    statusOK,
		`<img src="f/mine.svg">`:                      statusOK,
		`<img src="f/notes.svg">`:                     statusOK,
		`</parley-play><img src="f/b.svg">`:           statusOK,
		`<a href="f/a.html"><img src="f/b.svg"/></a>`: statusUsage,
		`<img src="f/b.phone.svg">`:                   statusUsage,
	} {
		writeFiles(t, dir, map[string]string{"post.html": `<parley-play src="f/a.html">` + content + `</parley-play>`})
		r := parley("", "check", filepath.Join(dir, "post.html"))
		if r.status != status || strings.Contains(r.stdout, "shows the poster of f/b.html") != (status != statusOK) {
			t.Errorf("%s: %+v", content, r)
		}
	}
}
