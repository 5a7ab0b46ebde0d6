package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// bundled returns the assets and pages that addScripts makes of the real scripts beside other assets.
func bundled(t *testing.T, others map[string]string) siteSource {
	t.Helper()
	s := siteSource{Assets: map[string][]byte{}, Pages: map[string][]byte{}}
	for name, content := range others {
		s.Assets[name] = []byte(content)
	}
	if err := s.addScripts("../../../web/static"); err != nil {
		t.Fatal(err)
	}
	return s
}

// Scripts know how large the programs are.
func TestScriptsKnowSizes(t *testing.T) {
	s := bundled(t, map[string]string{"app.wasm": "present"})
	if boot := string(s.Assets["boot.js"]); !strings.Contains(boot, `"app.wasm":7`) {
		t.Errorf("boot.js does not know the size of the program:\n%s", boot)
	}
}

// Only the scripts that a page or a worker loads are files of the site. They contain their modules.
func TestModulesAreBundled(t *testing.T) {
	s := bundled(t, nil)
	for name, script := range s.Assets {
		if strings.Contains(name, "/") {
			t.Errorf("the module %s is a file of the site", name)
		}
		if strings.Contains(string(script), "import ") {
			t.Errorf("%s imports a module when it runs", name)
		}
	}
	if !strings.Contains(string(s.Assets["rehearse.js"]), "getReader") {
		t.Error("rehearse.js does not contain the module download.js")
	}
}

// The bundler rewrites what the oldest browsers cannot read. Even older ones must be able to parse boot.js.
func TestAssetsAreRewrittenForOldBrowsers(t *testing.T) {
	s := bundled(t, nil)
	for _, c := range []struct{ file, text, why string }{
		{"base.css", "-webkit-mask:", "icons are squares in Chrome 109"},
		{"board.css", "-webkit-user-select:", "Safari selects the text of cells"},
	} {
		if !strings.Contains(string(s.Assets[c.file]), c.text) {
			t.Errorf("%s lacks %s, so %s", c.file, c.text, c.why)
		}
	}
	if strings.Contains(string(s.Assets["page.css"]), "&") {
		t.Error("page.css has nested rules")
	}
	if strings.Contains(string(s.Assets["boot.js"]), "??") {
		t.Error("boot.js has syntax that is newer than ES2019")
	}
}

func TestMistakesInCSSAreReported(t *testing.T) {
	for _, mistake := range []string{".a { color red; }", ".a { color: red;", `@import "none.css";`} {
		folder := t.TempDir()
		if err := os.WriteFile(filepath.Join(folder, "base.css"), []byte("\n"+mistake), 0o644); err != nil {
			t.Fatal(err)
		}
		if err := newSiteSource().addScripts(folder); err == nil || !strings.Contains(err.Error(), "base.css:2:") {
			t.Errorf("%s: got %v, want the file and line", mistake, err)
		}
	}
}

// loaderMax is the largest size of the loader of figures, in bytes as it is sent: an article
// waits for it.
const loaderMax = 3450

func TestLoaderIsSmall(t *testing.T) {
	sent, err := brotliCache{dir: t.TempDir()}.compress(bundled(t, nil).Pages["embed.js"])
	if err != nil {
		t.Fatal(err)
	}
	if n := len(sent); n > loaderMax {
		t.Errorf("/embed.js has %d bytes, at most %d are allowed", n, loaderMax)
	}
}
