package main

import (
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/stray"
)

func TestCheckFollowsTheLineOfASinglePage(t *testing.T) {
	needSite(t)
	whole := parley("", "export", "-format", "html", "raft-minority").stdout
	line := regexp.MustCompile(`<div .*srcdoc=.*`).FindString(whole)
	dir := t.TempDir()
	host := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer host.Close()
	writeFiles(t, dir, map[string]string{
		"post.html": line, "post.md": "# A post\n\n" + line + "\n",
		"far.html": strings.Replace(line, "raft-minority.html", host.URL+"/raft-minority.html", 1),
	})

	check := func(status int, says string) {
		t.Helper()
		for _, post := range []string{dir + "/post.html", dir + "/post.md", dir + "/far.html", host.URL + "/post.html"} {
			parley("", "check", post).mustMatch(t, status, says)
		}
	}
	check(statusUsage, `read the figure: .*raft-minority\.html`)

	for _, c := range []struct {
		page   string
		status int
		says   string
	}{
		{whole, statusOK, "1 figure or link, no errors"},
		{strings.ReplaceAll(whole, "\n", "\r\n"), statusOK, "1 figure or link, no errors"},
		{whole[:len(whole)/2], statusUsage, `raft-minority\.html is cut short`},
		{whole[:strings.LastIndex(whole, "<footer")], statusUsage, "is cut short"},
		{whole[:len(whole)-20], statusUsage, "is cut short"},
		{"", statusUsage, "nor a page written by parley export"},
	} {
		writeFiles(t, dir, map[string]string{"raft-minority.html": c.page})
		check(c.status, c.says)
		if c.page != "" {
			parley("", "check", filepath.Join(dir, "raft-minority.html")).mustMatch(t, c.status, c.says)
		}
	}
}

func TestCheckComparesAProgramWithTheHashInItsName(t *testing.T) {
	needSite(t)
	dir := t.TempDir()
	parley("", "export", "-format", "html", "-dir", dir, "raft-minority").mustMatch(t, statusOK, "parley-play")
	programs, err := stray.Glob(filepath.Join(dir, "parley.*.js"))
	if err != nil || len(programs) != 1 {
		t.Fatalf("the programs are %q (error: %v)", programs, err)
	}

	whole := textOfFile(t, programs[0])
	middle := len(whole) / 2
	for _, damaged := range []string{whole[:len(whole)-20], whole[:len(whole)-400], whole[:middle] + "!" + whole[middle+1:]} {
		writeFiles(t, dir, map[string]string{filepath.Base(programs[0]): damaged})
		parley("", "check", dir).mustMatch(t, statusUsage, "does not match the hash in its name", "minifier")
	}
}

func TestCheckWarnsOfASnippetThatIsTooLow(t *testing.T) {
	inNewSite(t)
	for what, export := range map[string]func() (snippet string){
		"folder": func() string { return exportFigure("a.txt").stdout },
		"single page": func() string {
			parley("", "export", "a.txt", "-o", "a.html", "-replace").mustMatch(t, statusOK, "")
			return regexp.MustCompile(`<div .*srcdoc=.*`).FindString(textOfFile(t, "a.html"))
		},
	} {
		t.Run(what, func(t *testing.T) {
			check := func(snippet string) result {
				writeFiles(t, ".", map[string]string{"post.md": "# A post\n\n" + snippet})
				return parley("", "check", "post.md")
			}
			wideHeight := func(snippet string) string {
				return regexp.MustCompile(`clamp\((\d+)px`).FindStringSubmatch(snippet)[1]
			}
			const silence = "^1 figure or link, no errors\n$"

			writeFiles(t, ".", map[string]string{"a.txt": "figure a view=ring\n" + firstPost})
			low := export()
			check(low).mustMatch(t, statusOK, silence)

			writeFiles(t, ".", map[string]string{"a.txt": "figure a view=ring,logs,timeline,feed\n" + firstPost})
			high := export()
			check(low).mustMatch(t, statusOK,
				`^warning: post\.md:3: .* `+wideHeight(low)+` px.* `+wideHeight(high)+` px.*paste .* again`, "no errors")
			check(high).mustMatch(t, statusOK, silence)

			if what == "folder" {
				const tag = `<parley-play src="figures/a.html" `
				check(tag+`height="`+wideHeight(high)+`">`).mustMatch(t, statusOK, "warning: .* on phones")
				for _, attributes := range []string{``, `height="2000"`, `height="100" view="ring"`} {
					check(tag+attributes+">").mustMatch(t, statusOK, silence)
				}
			}
		})
	}
}

func TestCheckFollowsLinksToExportedFigures(t *testing.T) {
	needSite(t)
	dir := t.TempDir()
	parley("", "export", "-format", "html", "-dir", filepath.Join(dir, "figures"), "raft-minority").mustMatch(t, statusOK, "parley-play")

	for address, problem := range map[string]string{
		"figures/raft-minority.html?t=m2":  "",
		"elsewhere/gone.html":              "",
		"figures/raft-minority.html?t=m99": "m99",
		"figures/gone.html":                "read the figure",
	} {
		for name, text := range map[string]string{
			"link.html": `<a href="` + address + `">A moment</a>`, "link.md": "[A moment](" + address + ")", "frame.html": `<iframe src="` + address + `"></iframe>`,
		} {
			if name == "frame.html" && strings.HasPrefix(address, "elsewhere") {
				continue // An iframe needs its page, wherever that is.
			}
			writeFiles(t, dir, map[string]string{name: text})
			if r := parley("", "check", filepath.Join(dir, name)); (r.status == statusOK) != (problem == "") || !strings.Contains(r.stdout+r.stderr, problem) {
				t.Errorf("%s: got status %d and %s%s", text, r.status, r.stdout, r.stderr)
			}
		}
	}
}
