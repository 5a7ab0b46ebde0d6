package e2e

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"parley/internal/tier"
	"parley/server/site"
)

// serveBuilt builds the site again, with more variables in the environment, and serves it.
func serveBuilt(t *testing.T, name string, environment ...string) *Server {
	t.Helper()
	dist := filepath.Join(Top(), "build", "e2e", name)
	build := exec.Command("go", "run", "./internal/build/site", "-out", dist)
	build.Env = append(os.Environ(), environment...)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the site: %v\n%s", err, out)
	}
	files, err := site.New(os.DirFS(dist))
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewServer(site.Secure(files))
	t.Cleanup(s.Close)
	return &Server{URL: s.URL}
}

// TestBuilds opens the page of each kind of build: as visitors get it, and without the steps that make programs
// smaller. `make newest` runs it with the newest release of Go.
func TestBuilds(t *testing.T) {
	tier.Soak.Require(t) // it builds the site twice
	t.Parallel()
	for name, environment := range map[string][]string{"small": nil, "plain": {"PLAIN=1"}} {
		p := NewInFullBrowser(t, serveBuilt(t, name, environment...)) // it validates every rewritten function
		p.Go("/")
		p.elect()
		first := Eval[string](p, `document.querySelector('#ring [data-role="leader"]').dataset.node`)
		p.Click(`[data-act="crash-leader"]`)
		p.WaitFor(`#ring [data-role="leader"]:not([data-node="` + first + `"])`)
	}
}
