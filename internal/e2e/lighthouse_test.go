package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
)

// lighthouseMin has the lowest acceptable scores, from 0 to 1.
var lighthouseMin = map[string]float64{"performance": 0.95, "accessibility": 1}

// lighthouseTries is the largest number of attempts to get one result from Lighthouse.
const lighthouseTries = 5

// lighthouseRuns is the number of results, of which the best counts, because a busy machine only lowers scores. Without
// a graphics processor, even a page without pictures, scripts and styles scored between 0.89 and 0.97.
const lighthouseRuns = 5

// judgement is what Lighthouse prints.
type judgement struct {
	RuntimeError struct{ Code, Message string }
	Categories   map[string]struct{ Score float64 }
	Audits       map[string]struct {
		Score        *float64
		Title        string
		DisplayValue string
	}
}

// TestLighthouse runs Lighthouse on the example article (before any figure is started), the catalog of lessons, and a
// lesson. `make lighthouse` downloads Lighthouse. The test is not part of `make test`, because its scores depend on the
// machine.
func TestLighthouse(t *testing.T) {
	program := filepath.Join(Top(), "build", "lighthouse", "node_modules", "lighthouse", "cli", "index.js")
	if os.Getenv("PARLEY_LIGHTHOUSE") == "" {
		t.Skip("make lighthouse gets Lighthouse and runs this test")
	}
	s := Serve(t)
	for _, path := range []string{"/example.html", "/learn", "/learn/leader-crash"} {
		t.Run(path[1:], func(t *testing.T) { judge(t, program, s.URL+path) })
	}
}

// judge runs Lighthouse on a page until its best scores are high enough.
func judge(t *testing.T, program, address string) {
	best := map[string]float64{}
	var last judgement
	for run := 1; run <= lighthouseRuns; run++ {
		last = lighthouse(t, program, address)
		enough := true
		for name, least := range lighthouseMin {
			c, ok := last.Categories[name]
			if !ok {
				t.Fatalf("Lighthouse says nothing of %s", name)
			}
			best[name] = max(best[name], c.Score)
			enough = enough && best[name] >= least
			t.Logf("run %d: %s %v", run, name, c.Score)
		}
		if enough {
			return
		}
	}
	t.Errorf("the best scores are %v, at least %v is wanted", best, lighthouseMin)
	for _, a := range last.Audits {
		if a.Score != nil && *a.Score < 1 {
			t.Logf("%v: %s %s", *a.Score, a.Title, a.DisplayValue)
		}
	}
}

// lighthouse runs Lighthouse on an address. On a busy machine the browser loses parts of its trace, and Lighthouse must
// be run again.
func lighthouse(t *testing.T, program, address string) judgement {
	t.Helper()
	browser, err := chromium()
	if err != nil {
		t.Fatal(err)
	}
	flags := "--headless=new --disable-gpu --disable-component-update"
	for name, value := range neutralChromiumFlags {
		flags += " --" + name + "=" + value
	}
	if os.Geteuid() == 0 {
		flags += " --no-sandbox"
	}
	for attempt := 1; ; attempt++ {
		cmd := exec.Command("node", program, address, "--quiet", "--output=json", "--only-categories=performance,accessibility", "--chrome-flags="+flags)
		cmd.Env = slices.Concat(os.Environ(), neutralEnv, []string{"CHROME_PATH=" + browser})
		cmd.Dir = t.TempDir()
		out, failed := cmd.Output()
		var j judgement
		if err := json.Unmarshal(out, &j); err != nil {
			t.Fatalf("lighthouse: %v, %v\n%.2000s", failed, err, out)
		}
		if failed == nil && j.RuntimeError.Code == "" {
			return j
		}
		if attempt == lighthouseTries {
			t.Fatalf("lighthouse: %v, %s", failed, j.RuntimeError.Message)
		}
		t.Logf("once more: %v, %s", failed, j.RuntimeError.Message)
	}
}
