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
