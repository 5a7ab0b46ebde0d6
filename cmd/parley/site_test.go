package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/internal/tier"
	"parley/server/site"
	"parley/server/site/dist"
)

// runSite runs parley site, and returns its exit status and its output.
func runSite(t *testing.T, args ...string) (int, string) {
	t.Helper()
	if _, err := dist.Site(); errors.Is(err, site.ErrNotBuilt) {
		tier.Basic.Missing(t, err)
	}
	var out bytes.Buffer
	return runCommandLine(t.Context(), append([]string{"site"}, args...), nil, &out, &out), out.String()
}

// ownLesson returns a folder with a copy of one of our lessons under another name.
func ownLesson(t *testing.T, name string) string {
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, name), os.DirFS("../../content/lessons/leader-crash")); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestSiteRefuses(t *testing.T) {
	broken, out := ownLesson(t, "mine"), filepath.Join(t.TempDir(), "out")
	if err := os.WriteFile(filepath.Join(broken, "mine", "lesson.txt"), []byte("\ndance\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	published := ownLesson(t, "mine")
	writeFiles(t, published, map[string]string{siteMarker: "[]"})
	alias := filepath.Join(t.TempDir(), "alias")
	symlink(t, filepath.Join(published, "mine"), alias)
	taken := ownLesson(t, "majority")
	t.Chdir(broken)

	for want, args := range map[string][]string{
		"expected one DIR":           {""},
		". is not empty":             {"typo/.."},
		"mine is inside":             {"-content", filepath.Join(published, "mine"), published},
		"inside the lessons' folder": {"-content", published, filepath.Join(alias, "new", "public")},
		"alias is inside":            {"-content", alias, published + "/typo/.."},
		published + " is inside":     {"-content", published, published},
		"did not write it":           {broken},
		"mine/lesson.txt:2":          {"-content", broken, out},
		"or question of that name":   {"-content", taken, out},
		"is not the URL of a site":   {"-relay", `https://a.example/"`, out},
	} {
		if status, said := runSite(t, args...); status != statusUsage || !strings.Contains(said, want) {
			t.Errorf("%q: status %d and %q, want %q", args, status, said, want)
		}
	}
	if _, err := os.Stat(out); err == nil {
		t.Error("a folder was written")
	}
}

func TestExtendedSiteWithOwnContent(t *testing.T) {
	tier.Extended.Require(t)
	out := t.TempDir()
	writeFiles(t, out, map[string]string{siteMarker: `["stale.html"]`, "CNAME": "old", "stale.html": "old", "learn/notes.md": "mine"})
	if status, said := runSite(t, "-content", ownLesson(t, "mine"), "-url", "https://a.example/b/", out); status != statusOK {
		t.Fatalf("status %d: %s", status, said)
	}
	for name, want := range map[string]string{
		"CNAME":                     "old",
		"learn/notes.md":            "mine",
		"learn/index.html":          `href="../learn/mine"`,
		"learn/search.zh.json":      "/learn/mine",
		"learn/mine/3/index.html":   `content="https://a.example/b/learn/mine.png"`,
		"learn/majority/index.html": `<base href="../../">`,
		"why/odd/index.html":        `src="../../assets/why.`,
	} {
		if got, _ := os.ReadFile(filepath.Join(out, name)); !strings.Contains(string(got), want) {
			t.Errorf("%s lacks %s", name, want)
		}
	}
	if _, err := os.Stat(filepath.Join(out, "stale.html")); err == nil {
		t.Error("a file of the previous site is left")
	}
}
