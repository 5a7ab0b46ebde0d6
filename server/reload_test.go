package server

import (
	"context"
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/server/site"
)

func TestOnlyTheAuthorSeesAFailedBuild(t *testing.T) {
	const author, student = "127.0.0.1:1", "192.0.2.1:1"
	dir, printed := t.TempDir(), new(strings.Builder)
	file := filepath.Join(dir, "page")
	reloader := &Reloader{Folders: []string{dir}, Errors: printed, Build: func(context.Context) (*site.Site, error) {
		text, _ := os.ReadFile(file)
		if strings.HasPrefix(string(text), "<") {
			return nil, errors.New(string(text))
		}
		return site.Draft(map[string][]byte{"index.html": text}, nil), nil
	}}
	for _, step := range []struct{ save, from, want string }{
		{"one", author, "one"},
		{"<mistake>", student, "one"},
		{"", author, "&lt;mistake&gt;"},
		{"", author, "&lt;mistake&gt;"},
		{"", student, "one"},
		{"three", student, "one"}, // a student starts no build
		{"", author, "three"},
	} {
		if step.save != "" {
			if err := os.WriteFile(file, []byte(step.save), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/", nil)
		r.RemoteAddr, r.Header["Accept"] = step.from, []string{"text/html"}
		reloader.ServeHTTP(w, r)
		if !strings.Contains(w.Body.String(), step.want) {
			t.Errorf("%+v: got %q", step, w.Body)
		}
	}
	if printed.String() != "<mistake>\n" {
		t.Errorf("it printed %q, want the mistake once", printed)
	}
}
