package e2e

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"parley/server/site"
)

// serveBuilt builds the site again, with more variables in the environment, and serves it.
func serveBuilt(t *testing.T, name string, environment ...string) *Server {
	t.Helper()
	dist := filepath.Join(Top(), "build", "browsertest", name)
	build := exec.Command("go", "run", "./internal/build/buildsite", "-quick", "-out", dist)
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
// smaller. All other tests use the first kind, so `make test` leaves it out here. `make newest` runs both with the
// newest release of Go.
func TestBuilds(t *testing.T) {
	t.Parallel()
	for name, environment := range map[string][]string{"small": nil, "plain": {"PLAIN=1"}} {
		if environment == nil && testing.Short() {
			continue
		}
		p := New(t, serveBuilt(t, name, environment...))
		p.Go("/")
		p.Wait(drawn)
		p.setSpeed(100)
		p.WaitFor(`#ring [data-role="leader"]`)
		first := Eval[string](p, `document.querySelector('#ring [data-role="leader"]').dataset.node`)
		p.Click(`[data-act="crash-leader"]`)
		p.WaitFor(`#ring [data-role="leader"]:not([data-node="` + first + `"])`)
	}
}
