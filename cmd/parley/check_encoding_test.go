package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOnlyAPageWithAFigureHasToBeUnicode(t *testing.T) {
	dir := t.TempDir()
	host := httptest.NewServer(http.FileServer(http.Dir(dir)))
	defer host.Close()
	const figure = `<parley-play src="/#s=raft-leader-crash" t="m2"></parley-play>`
	writeFiles(t, dir, map[string]string{"post.html": figure + `<iframe src="old.html"></iframe>`})

	const latin1 = "<meta charset=\"iso-8859-1\"><p>Caf\xe9</p>"
	asUTF16 := func(ascii string) string { return strings.Join(strings.Split(ascii, ""), "\x00") + "\x00" }
	for _, c := range []struct {
		page   string
		status int
		says   string
	}{
		{latin1, statusOK, "no errors"},
		{"<p>\xd1\xa1\xbe\xd9</p>", statusOK, "no errors"},
		{asUTF16("<p>Text</p>"), statusOK, "no errors"},
		{latin1 + `<a href="https://p.example/#s=raft-minority">`, statusOK, "no errors"},
		{latin1 + `<a href="https://p.example/#s=gone">`, statusUsage, "unknown scenario"},
		{latin1 + figure, statusFailed, "save it as UTF-8"},
		{asUTF16(figure), statusFailed, "save it as UTF-8"},
		{strings.Replace(figure, " ", "\xa0", 1), statusFailed, "save it as UTF-8"},
	} {
		writeFiles(t, dir, map[string]string{"old.html": c.page})
		for _, arg := range []string{dir + "/old.html", host.URL + "/old.html"} {
			if r := parley("", "check", arg); r.status != c.status || !strings.Contains(r.stdout+r.stderr, c.says) {
				t.Errorf("%s with %q: %+v", arg, c.page, r)
			}
		}
		if r := parley("", "check", dir); (r.status == statusOK) != (c.status == statusOK) {
			t.Errorf("the folder with %q: %+v", c.page, r)
		}
	}
}
