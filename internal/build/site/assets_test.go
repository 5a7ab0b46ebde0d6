package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func files(names map[string]string) fstest.MapFS {
	fs := fstest.MapFS{}
	for name, content := range names {
		fs[name] = &fstest.MapFile{Data: []byte(content)}
	}
	return fs
}

// TestCollect checks what becomes part of the site, and under which name.
func TestCollect(t *testing.T) {
	s := siteSource{Assets: map[string][]byte{}, Pages: map[string][]byte{}}
	err := s.addStaticFiles(files(map[string]string{
		"README.md":                          "",
		"web/static/favicon.svg":             "",
		"web/static/fonts/mono.woff2":        "",
		"web/static/root/robots.txt":         "",
		"web/static/boot.js":                 "",
		"web/static/.DS_Store":               "",
		"web/static/._favicon.svg":           "",
		"web/static/root/Thumbs.db":          "",
		"web/static/page.css~":               "",
		"web/static/#page.css#":              "",
		"web/static/__MACOSX/favicon.svg":    "",
		"web/static/page.css":                "",
		"web/render/picture/scene/scene.svg": "",
	}))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := sortedKeys(s.Assets), []string{"favicon.svg", "fonts/mono.woff2"}; !slices.Equal(got, want) {
		t.Errorf("the assets are %q, want %q", got, want)
	}
	if got, want := sortedKeys(s.Pages), []string{"robots.txt"}; !slices.Equal(got, want) {
		t.Errorf("the pages are %q, want %q", got, want)
	}
}

func link(t *testing.T, assets, pages map[string]string) (map[string]string, error) {
	t.Helper()
	s := siteSource{Assets: map[string][]byte{}, Pages: map[string][]byte{}}
	for name, content := range assets {
		s.Assets[name] = []byte(content)
	}
	for name, content := range pages {
		s.Pages[name] = []byte(content)
	}
	site, err := s.linkAssets()
	text := map[string]string{}
	for name, content := range site {
		text[name] = string(content)
	}
	return text, err
}

// hash masks the hashes in names.
var hash = regexp.MustCompile(`\.[0-9a-f]{12}\.`)

// TestLink follows references from the page through scripts to what they load.
func TestLink(t *testing.T) {
	site, err := link(t,
		map[string]string{
			"boot.js":       "load('/assets/app.wasm', `/assets/parts/a.js#${1}`)",
			"parts/a.js":    "1",
			"app.wasm":      "\x00asm and /assets/none.js is no reference in here",
			"page.css":      "a{background:url(/assets/logo.svg)}",
			"logo.svg":      "<svg/>",
			"unused.svg":    "<svg></svg>",
			"wasm_exec.js":  "2",
			"no-extension":  "3",
			"two.dots.json": "{}",
		},
		map[string]string{
			"index.html": `<link href="/assets/page.css"><script src=/assets/boot.js></script>`,
			"robots.txt": "/assets/none.js",
		})
	if err != nil {
		t.Fatal(err)
	}
	masked := map[string]string{}
	for name, content := range site {
		masked[hash.ReplaceAllString(name, ".#.")] = hash.ReplaceAllString(content, ".#.")
	}
	for name, want := range map[string]string{
		"assets/boot.#.js":       "load('/assets/app.#.wasm', `/assets/parts/a.#.js#${1}`)",
		"assets/app.#.wasm":      "\x00asm and /assets/none.js is no reference in here",
		"assets/page.#.css":      "a{background:url(/assets/logo.#.svg)}",
		"assets/two.dots.#.json": "{}",
		"index.html":             `<link href="/assets/page.#.css"><script src=/assets/boot.#.js></script>`,
		"robots.txt":             "/assets/none.js",
	} {
		if masked[name] != want {
			t.Errorf("%s is %q, want %q", name, masked[name], want)
		}
	}
	if len(site) != 11 {
		t.Errorf("the site has %d files, want 11: %q", len(site), sortedKeys(site))
	}
	for name := range site {
		if p, ok := strings.CutPrefix(name, "assets/"); ok && assetName(name) == p {
			t.Errorf("assetName(%q) finds no hash in it", name)
		}
	}
}

// TestNamesFollowContent checks that a name changes with the file, and with whatever
// the file refers to, and with nothing else.
func TestNamesFollowContent(t *testing.T) {
	assets := func(wasm, css string) map[string]string {
		return map[string]string{"boot.js": "/assets/app.wasm", "app.wasm": wasm, "page.css": css}
	}
	name := func(assets map[string]string, prefix string) string {
		site, err := link(t, assets, nil)
		if err != nil {
			t.Fatal(err)
		}
		for n := range site {
			if strings.HasPrefix(n, "assets/"+prefix+".") {
				return n
			}
		}
		return ""
	}
	if name(assets("1", "1"), "boot") == name(assets("2", "1"), "boot") {
		t.Error("the name of a script stays when what it loads has changed")
	}
	if name(assets("1", "1"), "boot") != name(assets("1", "2"), "boot") {
		t.Error("the name of a script changes with what it does not load")
	}
}

func TestLinkRefuses(t *testing.T) {
	for _, c := range []struct {
		assets, pages map[string]string
		says          string
	}{
		{nil, map[string]string{"index.html": "\n<script src=/assets/boot.js>"}, "index.html:2: /assets/boot.js is mentioned, but there is no such asset"},
		{map[string]string{"a.js": "/assets/b.js", "b.js": "/assets/a.js"}, nil, "in a circle: a.js -> b.js -> a.js"},
		{map[string]string{"a.js": "/assets/a.js"}, nil, "in a circle: a.js -> a.js"},
		{nil, map[string]string{"assets/a.js": ""}, "is for hashed names"},
	} {
		if _, err := link(t, c.assets, c.pages); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%v %v: %v, want %q", c.assets, c.pages, err, c.says)
		}
	}
}

// TestInstall checks that the folder has what was built and nothing else.
func TestInstall(t *testing.T) {
	out := t.TempDir()
	keep := filepath.Join(out, "dist.go")
	stale := filepath.Join(out, "assets", "old.js")
	for _, file := range []string{keep, stale} {
		if err := writeFile(file, []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	site := []builtFile{{Path: "index.html", Content: []byte("page"), Brotli: []byte("br")}, {Path: "assets/a.js", Content: []byte("a")}}
	if err := install(out, site); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(stale); !os.IsNotExist(err) {
		t.Error("what an earlier build left is still there")
	}
	if _, err := os.Stat(keep); err != nil {
		t.Error(err)
	}
	if b, err := os.ReadFile(filepath.Join(out, "index.html.br")); err != nil || string(b) != "br" {
		t.Errorf("index.html.br: %q, %v", b, err)
	}
}
