package main

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"unicode"

	"parley/content"
	"parley/server"
)

// TestCheckArticles checks the example that every site has, pages that parley export has made, and a page
// with a run that is not true.
func TestCheckArticles(t *testing.T) {
	needSite(t)
	posters := t.TempDir()
	r := parley("", "check", "-v", "-posters", posters, "../../web/static/root/example.html", "../../web/static/root/example.zh.html")
	if r.status != 0 || !strings.Contains(r.stdout, "figures and links, no errors") || !strings.Contains(r.stdout, "crash#m3: N3 crashes.") {
		t.Errorf("%+v", r)
	}
	if files, err := filepath.Glob(filepath.Join(posters, "example-crash.*")); err != nil || len(files) != 2 {
		t.Errorf("of the figure there is %q, %v", files, err)
	}

	dir := filepath.Join(t.TempDir(), "figures")
	if r := parley("", "export", "-format", "html", "-dir", dir, "#s=raft-minority"); r.status != 0 {
		t.Fatal(r.stderr)
	}
	article := filepath.Join(filepath.Dir(dir), "article.html")
	text := parley("", "link", shortRunLink(t)).stdout
	untrue := strings.TrimSpace(parley(strings.Replace(text, "seed 7", "seed 8", 1), "link", "-").stdout)
	for _, c := range []struct {
		page   string
		status int
		says   string
	}{
		{`<script src="figures/embed.js"></script><parley-play id="a" src="figures/raft-minority.html"></parley-play><a data-parley-goto="a#m2">x</a>`, 0, "2 figures and links, no errors"},
		{`<script src="figures/embed.js"></script><parley-play id="a" src="figures/raft-minority.html"></parley-play><a data-parley-goto="a#m99">x</a>`, 2, "article.html:1: the run has markers"},
		{`<iframe src="figures/raft-minority.html"></iframe><iframe src="article.html"></iframe><iframe src="https://video.example/a.html"></iframe>`, 0, "4 figures and links, no errors"},
		{`<a href="https://parley.example/` + untrue + `">x</a>`, 4, "article.html:1: the run does not match the recording"},
	} {
		if err := os.WriteFile(article, []byte(c.page), 0o644); err != nil {
			t.Fatal(err)
		}
		if r := parley("", "check", filepath.Dir(dir)); r.status != c.status || !strings.Contains(r.stdout, c.says) {
			t.Errorf("%.60s: %+v", c.page, r)
		}
	}
	if r := parley("", "check", filepath.Join(dir, "nowhere")); r.status != 1 || !strings.Contains(r.stderr, "nowhere") {
		t.Errorf("a missing folder: %+v", r)
	}
}

// TestForeignTextStaysText checks a site that sends terminal codes and lines of its own wherever it can.
func TestForeignTextStaysText(t *testing.T) {
	const evil = "\x1b]0;owned\x07\x1b[2J\u009b1m\u202e\r\nforged line"
	var address string
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response, _ := json.Marshal(map[string]string{"error": evil + strings.Repeat("x", 1<<20)})
		switch {
		case strings.HasSuffix(r.URL.Path, ".json"):
			_, _ = w.Write(response)
		case r.URL.Path == "/away":
			w.Header().Set("Location", "http://\x1b[2J/")
			w.WriteHeader(http.StatusFound)
		default:
			_, _ = io.WriteString(w, `<script src="`+address+`/embed.js"></script>`)
			for _, attribute := range []string{"id", "src", "t", "until", "view", "theme", "lang"} {
				_, _ = io.WriteString(w, `<parley-play src="/s/raft-figure-8" `+attribute+`="`+evil+`"></parley-play>`)
				_, _ = io.WriteString(w, `<parley-play `+attribute+`="`+evil+`" src="/s/abcdefghijk"></parley-play>`)
			}
			_, _ = io.WriteString(w, `<a data-parley-goto="`+evil+`#m1">x</a><a data-parley-goto="`+evil+`">x</a><a href="/s/raft-figure-8?t=`+evil+`">x</a>`)
		}
	}))
	defer site.Close()
	address = site.URL
	for _, name := range []string{"/", "/page", "/away", "/" + evil} {
		r := parley("", "check", "-v", address+name)
		if name == "/" && !strings.Contains(r.stdout, `look up the short link: \x1b]0;owned\a`) {
			t.Errorf("the site is not heard: %.1000s", r.stdout+r.stderr)
		}
		for text := range strings.Lines(r.stdout + r.stderr) {
			text = strings.TrimSuffix(text, "\n")
			if strings.HasPrefix(text, "forged") || len(text) > 8000 || strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsGraphic(c) }) {
				t.Errorf("%s: it prints %.200q", name, text)
			}
		}
	}
}

func TestCheckFindsThePagesOfAFolder(t *testing.T) {
	dir := filepath.Join(t.TempDir(), ".blog")
	good, bad := &fstest.MapFile{Data: []byte(`<parley-play src="/s/raft-minority">`)}, &fstest.MapFile{Data: []byte(`<parley-play src="/s/raft-minority" t="m99">`)}
	if err := os.CopyFS(dir, fstest.MapFS{"a.html": good, "posts/b.MD": bad, "c.txt": bad, ".git/d.html": bad, "node_modules/e.html": bad}); err != nil {
		t.Fatal(err)
	}
	r := parley("", "check", dir, filepath.Join(dir, "a.html")) // the worst result counts, not the last one
	if r.status != statusUsage || !strings.Contains(r.stdout, "b.MD:1: ") || !strings.HasSuffix(r.stdout, "\n2 figures and links, 1 error\n1 figure or link, no errors\n") {
		t.Errorf("%+v", r)
	}
}

func TestCheckReadsTheLessonsAndThePagesOfAFolder(t *testing.T) {
	dir := t.TempDir()
	if r := parley("", "check", dir); r.status != statusFailed || !strings.Contains(r.stderr, "has no pages") {
		t.Errorf("an empty folder: %+v", r)
	}
	if err := os.CopyFS(filepath.Join(dir, "mine"), exampleLesson(t)); err != nil {
		t.Fatal(err)
	}
	if r := parley("", "check", dir); r.status != statusOK || r.stdout != "1 lesson, no errors\n" {
		t.Errorf("only a lesson: %+v", r)
	}
	if err := os.WriteFile(filepath.Join(dir, "a.html"), []byte(`<parley-play src="#s=telepathy">`), 0o644); err != nil {
		t.Fatal(err)
	}
	if r := parley("", "check", dir); r.status != statusUsage || !strings.Contains(r.stdout, "1 lesson") || !strings.Contains(r.stdout, "a.html:1: ") {
		t.Errorf("a lesson and a page: %+v", r)
	}
}

func TestStrayFilesAreNoContent(t *testing.T) {
	dir := ownLesson(t, "mine")
	version := server.DigestFolders(dir)
	for _, names := range [][]string{
		{".DS_Store", "._a.html", "mine/._en.txt", "__MACOSX/mine/lesson.txt", "__MACOSX/a.md", ".Trash/old/lesson.txt"},
		{"Thumbs.db", "~$a.html", "mine/~$en.txt", "mine/en.txt~", "mine/#en.txt#", "mine.bak/lesson.txt"},
	} {
		files := fstest.MapFS{}
		for _, name := range names {
			files[name] = &fstest.MapFile{Data: []byte(`<parley-play src="#s=telepathy">`)}
		}
		out := t.TempDir()
		if err := errors.Join(os.CopyFS(dir, files), os.WriteFile(filepath.Join(out, names[0]), nil, 0o644)); err != nil {
			t.Fatal(err)
		}
		if r := parley("", "check", dir); r.status != statusOK || r.stdout != "1 lesson, no errors\n" {
			t.Errorf("with %q: %+v", names, r)
		}
		if server.DigestFolders(dir) != version {
			t.Errorf("%q make the author's pages reload", names)
		}
		if _, err := new(siteOptions).readFolder(out); err != nil {
			t.Errorf("parley site refuses a folder with only %s: %v", names[0], err)
		}
	}
}

// docs/questions.md tells authors to start from a copy of this file.
func TestOwnQuestionMayReferToBuiltInOnes(t *testing.T) {
	question, err := os.ReadFile("../../content/questions/odd.txt")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "mine.txt"), question, 0o600); err != nil {
		t.Fatal(err)
	}
	if r := parley("", "check", dir); r.status != 0 {
		t.Errorf("status %d: %s", r.status, r.stdout)
	}
}

// The pictures of figures are named after their page and their id or title. No id leads out of the folder.
func TestTheNamesOfPosters(t *testing.T) {
	dir := t.TempDir()
	page := filepath.Join(dir, "post.html")
	figures := `<parley-play src="/s/raft-leader-crash"></parley-play><parley-play id="/../../out" src="/s/raft-leader-crash" t="m3"></parley-play>`
	if err := os.WriteFile(page, []byte(figures), 0o644); err != nil {
		t.Fatal(err)
	}
	r := parley("", "check", "-posters", filepath.Join(dir, "posters"), page)
	for name, link := range map[string]string{"post-the-leader-crashes.svg": "/s/raft-leader-crash", "post--..-..-out.svg": "/s/raft-leader-crash?t=m3"} {
		if svg, err := os.ReadFile(filepath.Join(dir, "posters", name)); string(svg) != parley("", "export", link).stdout {
			t.Errorf("%s is not the picture of %s: %v, %+v", name, link, err, r)
		}
	}
}

func TestNoPosterReplacesAPictureOfTheAuthor(t *testing.T) {
	dir := t.TempDir()
	files := fstest.MapFS{
		"post.html":     {Data: []byte(`<parley-play id="ring" src="/s/raft-leader-crash"></parley-play>`)},
		"post-ring.png": {Data: []byte("drawn by hand")},
	}
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}

	r := parley("", "check", "-posters", dir, filepath.Join(dir, "post.html"))
	picture, _ := os.ReadFile(filepath.Join(dir, "post-ring.png"))
	if r.status == 0 || !strings.Contains(r.stdout+r.stderr, "post-ring.png is in the way") || string(picture) != "drawn by hand" {
		t.Errorf("the picture has %d bytes: %+v", len(picture), r)
	}
}

// Figures that would have the same name get a number, also if they are in different pages.
func TestNoPosterReplacesAnother(t *testing.T) {
	dir, posters := t.TempDir(), t.TempDir()
	figure := func(moment string) string {
		return `<parley-play src="/s/raft-leader-crash" t="` + moment + `"></parley-play>`
	}
	if err := os.CopyFS(dir, fstest.MapFS{"a/index.html": {Data: []byte(figure("m1") + figure("m2"))}, "b/index.html": {Data: []byte(figure("m3"))}}); err != nil {
		t.Fatal(err)
	}
	r := parley("", "check", "-posters", posters, filepath.Join(dir, "a"), filepath.Join(dir, "b"))
	for number, moment := range map[string]string{"": "m1", "-2": "m2", "-3": "m3"} {
		name := "index-the-leader-crashes" + number + ".svg"
		if svg, err := os.ReadFile(filepath.Join(posters, name)); string(svg) != parley("", "export", "/s/raft-leader-crash?t="+moment).stdout {
			t.Errorf("%s is not the picture of %s: %v, %+v", name, moment, err, r)
		}
	}
}

// exampleLesson returns the files of a lesson that comes with Parley.
func exampleLesson(t *testing.T) fs.FS {
	t.Helper()
	files, err := fs.Sub(content.Files, "lessons/leader-crash")
	if err != nil {
		t.Fatal(err)
	}
	return files
}
