package main

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/internal/stray"
	"parley/internal/tier"
	"parley/server"
	"parley/server/site/dist"
)

// startDraft serves a copy of the sources, which becomes the current folder. It returns a function that requests a path as
// a browser does when it opens a page.
func startDraft(t *testing.T) (get func(path string) (string, *http.Response)) {
	top, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	entries, _ := os.ReadDir(top)
	for _, e := range entries {
		switch from := filepath.Join(top, e.Name()); {
		case slices.Contains([]string{".git", "bin", "build"}, e.Name()):
		case slices.Contains([]string{"consensus", "content", "internal", "live", "wasm", "web"}, e.Name()):
			err = os.CopyFS(e.Name(), stray.Hide(os.DirFS(from)))
		default:
			err = os.Symlink(from, e.Name())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, file := range []string{"consensus/raft/._raft.go", "web/static/._learn.js", "content/lessons/leader-crash/._en.txt"} {
		if err := os.WriteFile(file, []byte("\x00\x05\x16\x07"), 0o644); err != nil { // as macOS stores attributes on a foreign disk
			t.Fatal(err)
		}
	}
	for _, lock := range []string{"web/static/.#page.css", "web/static/.#icon.svg", "content/lessons/leader-crash/.#en.txt"} {
		if err := os.Symlink("user@host", lock); err != nil { // as Emacs marks a file with unsaved changes
			t.Fatal(err)
		}
	}
	config, ready, stopped := server.DefaultConfig(), make(chan string), make(chan struct{})
	config.Addr, config.RequestRate, config.PrintURL = "127.0.0.1:0", 1_000_000, func(url string) { ready <- url }
	ctx, stop := context.WithCancel(t.Context())
	go func() { err = serveDraft(ctx, config, "build"); close(stopped) }()
	t.Cleanup(func() { stop(); <-stopped })
	var url string
	select {
	case url = <-ready:
	case <-stopped:
		t.Fatal(err)
	}
	return func(path string) (string, *http.Response) {
		t.Helper()
		request, _ := http.NewRequest("GET", url+path, nil)
		if filepath.Ext(path) == "" {
			request.Header.Set("Accept", "text/html")
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		if err != nil {
			t.Fatal(err)
		}
		return string(body), response
	}
}

// TestExtendedDraft compares what `make dev` serves with the site of `make build`, and then edits the sources.
func TestExtendedDraft(t *testing.T) {
	tier.Extended.Require(t)
	built, err := dist.Site()
	if err != nil {
		t.Fatal(err)
	}
	get := startDraft(t)
	hashes, toolsSize := regexp.MustCompile(`\.[0-9a-f]{12}\.`), regexp.MustCompile(`"tools\.wasm":\w+`)
	index, _ := get("/")
	hash := hashes.FindString(index)

	// Pictures that are drawn on request must not depend on the order.
	names := built.Names()
	rand.New(rand.NewPCG(1, 1)).Shuffle(len(names), reflect.Swapper(names))
	for _, name := range names {
		got, _ := get("/" + hashes.ReplaceAllString(name, hash))
		got, want := strings.TrimSuffix(got, `<script src="/learn/reload.js"></script>`), string(built.File(name))
		if isText(name) {
			got, want = toolsSize.ReplaceAllString(got, ""), toolsSize.ReplaceAllString(hashes.ReplaceAllString(want, hash), "")
		}
		if got != want {
			t.Errorf("%s differs from the built site; is that up to date?", name)
		}
	}

	for _, c := range []struct{ file, old, mistake, wantMistake, edit, path string }{
		{"web/static/layout/grid.css", "", "@import \"none.css\";\n", "web/static/layout/grid.css:1:", ".edited{color:red}", "/assets/page" + hash + "css"},
		{"web/static/learn.js", "", "\nlet = ;", "web/static/learn.js:2:", `console.log("edited");`, "/assets/learn" + hash + "js"},
		{"content/lessons/leader-crash/en.txt", "title: ", "\nunknown: ", "leader-crash/en.txt:2:", "title: edited ", "/learn/leader-crash"},
	} {
		original, err := os.ReadFile(c.file)
		if err != nil {
			t.Fatal(err)
		}
		save := func(text string) {
			before, _ := get("/learn/version")
			if err := os.WriteFile(c.file, bytes.Replace(original, []byte(c.old), []byte(text), 1), 0o644); err != nil {
				t.Fatal(err)
			}
			if after, _ := get("/learn/version"); after == before {
				t.Errorf("pages do not reload after a change to %s", c.file)
			}
		}
		for range 2 { // a mistake that is saved again is still one
			save(c.mistake)
			if page, _ := get("/"); !strings.Contains(page, c.wantMistake) || !strings.Contains(page, "reload.js") {
				t.Errorf("after a mistake in %s, the page is %.300q", c.file, page)
			}
			c.mistake += " "
		}
		save(c.edit)
		if got, response := get(c.path); !strings.Contains(got, "edited") || response.Header.Get("Cache-Control") != "no-cache" {
			t.Errorf("%s lacks the edit, or browsers keep the old one: %.100q, %v", c.path, got, response.Header)
		}
	}
	if page, _ := get("/s/raft-leader-crash"); !strings.Contains(page, "/assets/page"+hash+"css") || !strings.Contains(page, "reload.js") {
		t.Errorf("the page of a link does not follow changes: %.300q", page)
	}
}
