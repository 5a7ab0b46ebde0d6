package main

import (
	"bytes"
	"context"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/internal/tier"
	"parley/server/site"
	"parley/server/site/dist"
)

// TestExtendedLessonsOfAnAuthor serves a folder of lessons, and changes a file in it.
func TestExtendedLessonsOfAnAuthor(t *testing.T) {
	tier.Extended.Require(t)
	pages, err := dist.Site()
	if errors.Is(err, site.ErrNotBuilt) {
		tier.Basic.Missing(t, err)
	}
	dir := filepath.Join(t.TempDir(), "mine")
	if err := os.CopyFS(dir, exampleLesson(t)); err != nil {
		t.Fatal(err)
	}
	var told bytes.Buffer
	files, err := (&serveOptions{contentDir: dir}).withLessons(context.Background(), pages, &told)
	if err != nil {
		t.Fatal(err)
	}
	get := func(path string, forwardedFor ...string) string {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", path, nil)
		r.RemoteAddr, r.Header["X-Forwarded-For"] = "127.0.0.1:1234", forwardedFor
		files.ServeHTTP(w, r)
		return w.Body.String()
	}
	if page := get("/learn/mine/2"); !strings.Contains(page, "The leader crashes") || !strings.Contains(page, "/learn/reload.js") {
		t.Errorf("the page of the lesson is %.300q", page)
	}
	if page := get("/learn"); !strings.Contains(page, `href="/learn/mine"`) || strings.Contains(page, `"/assets/learn.css"`) {
		t.Errorf("the catalog is %.600q", page)
	}
	for path, want := range map[string]string{
		"/learn": `href="/learn/majority"`, "/learn/majority.en.txt": "=== moments\nrun ", "/learn/reload.js": "location.reload",
		"/learn/mine": "· This class", "/learn/list.en.txt": "mine own The leader crashes\ntwo-copies why ",
	} {
		if !strings.Contains(get(path), want) {
			t.Errorf("%s lacks %q", path, want)
		}
	}
	for _, link := range []string{`href="/why/`, `src="/why/`} {
		if got, want := strings.Count(get("/why"), link), bytes.Count(pages.File("why/index.html"), []byte(link)); got != want {
			t.Errorf("the overview of questions has %s %d times, want %d", link, got, want)
		}
	}
	if get("/learn/reload.js", "192.0.2.1") != "" || !strings.Contains(get("/learn/version", "192.0.2.1"), "no page") {
		t.Error("a student gets live reload")
	}

	version := get("/learn/version")
	text := filepath.Join(dir, "en.txt")
	b, err := os.ReadFile(text)
	if err != nil {
		t.Fatal(err)
	}
	b = bytes.Replace(b, []byte("title: The leader crashes"), []byte("title: Another title"), 1)
	if err := errors.Join(os.WriteFile(text, b, 0o644), os.Chtimes(text, time.Time{}, time.Now().Add(time.Hour))); err != nil {
		t.Fatal(err)
	}
	if get("/learn/version") == version {
		t.Error("the page does not reload")
	}
	if page := get("/learn/mine"); !strings.Contains(page, "Another title") {
		t.Error("the page has the old title")
	}
	if !strings.Contains(told.String(), "1 lesson, no errors\n") {
		t.Errorf("it printed %q", told.String())
	}
}

func TestEditingABuiltInLesson(t *testing.T) {
	pages, err := dist.Site()
	if err != nil {
		tier.Basic.Missing(t, err)
	}
	var told bytes.Buffer
	files, err := (&serveOptions{contentDir: ownLesson(t, "split-vote")}).withLessons(t.Context(), pages, &told)
	if err != nil {
		t.Fatal(err)
	}
	w := httptest.NewRecorder()
	files.ServeHTTP(w, httptest.NewRequest("GET", "/learn/list.en.txt", nil))
	if !strings.Contains(w.Body.String(), "split-vote more The leader crashes") || !strings.Contains(told.String(), "Replacing 1 built-in page") {
		t.Errorf("it printed %q, and lists\n%s", &told, w.Body)
	}
}

func TestAWrongContentFolderIsNamed(t *testing.T) {
	needSite(t)
	t.Chdir(t.TempDir())
	writeFiles(t, ".", map[string]string{"empty/notes.md": ""})
	for dir, want := range map[string]string{"nosuch": "read nosuch: no such file", "empty": "read empty: no lesson.txt"} {
		for _, args := range [][]string{{"serve", "-addr", "127.0.0.1:0"}, {"site", "public"}} {
			r := parley("", append(args, "-content", dir)...)
			if r.status == statusOK || !strings.Contains(r.stderr, want) || strings.Count(r.stderr, "read ") != 1 {
				t.Errorf("%s with -content %s: %+v", args[0], dir, r)
			}
		}
	}
}
