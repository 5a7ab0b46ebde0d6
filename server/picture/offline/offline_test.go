package offline

import (
	"strings"
	"testing"
	"testing/fstest"
)

// The name of an asset ends with a hash of twelve digits.
const hash = ".0123456789ab."

func asset(name, ext string) string { return "/assets/" + name + hash + ext }

func site() fstest.MapFS {
	files := fstest.MapFS{"licenses.txt": {Data: []byte("Do <as> you like --> really.")}}
	for name, content := range map[string]string{
		asset("boot", "js"):   `load("` + asset("worker", "js") + `", "` + asset("draft", "js") + `", "</script>")`,
		asset("worker", "js"): `fetch("` + asset("app", "wasm") + `")`,
		asset("app", "wasm"):  "PRESENT",
		asset("page", "css"):  "body{}",
		asset("icon", "svg"):  "<svg/>",
	} {
		files[name[1:]] = &fstest.MapFile{Data: []byte(content)}
	}
	return files
}

func figure(home string) *Figure {
	page := []byte(`<head><meta charset="utf-8">
<link rel="icon" href="` + asset("icon", "svg") + `" type="image/svg+xml"><link rel="stylesheet" href="` + asset("page", "css") + `">
<script src="` + asset("boot", "js") + `"></script></head><a id="open" href="/#1">Open</a><img id="still" src="/poster.svg"><noscript></noscript>`)
	files := site()
	files["embed.html"] = &fstest.MapFile{Data: page}
	return &Figure{ReadSiteFile: files.ReadFile, Placeholder: []byte("<svg>picture</svg>"), HomeURL: home, Page: page}
}

func TestWhole(t *testing.T) {
	b, err := figure("https://parley.example").SingleFile("a.html")
	if err != nil {
		t.Fatal(err)
	}
	page := string(b)
	for _, want := range []string{
		`<style>` + "\nbody{}", `<base href="https://parley.example/">`, `<a id="open" href="/#1">`, `id="still" src="data:image/svg+xml;base64,`,
		`load("/assets/worker`, `<\/script>")`, `"` + asset("app", "wasm") + `":"H4sI`, "Do <as> you like -- > really.",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("there is no %q in\n%s", want, page)
		}
	}
	for _, not := range []string{`src="/`, `"` + asset("engine-raft-1.1", "wasm") + `":`, `"` + asset("draft", "js") + `":`, `"` + asset("boot", "js") + `":`} {
		if strings.Contains(page, not) {
			t.Errorf("there is %q in\n%s", not, page)
		}
	}
}

// TestFolder checks that the figures in one folder share a script.
func TestFolder(t *testing.T) {
	page, name, files, err := figure("").WithSharedScript()
	if err != nil {
		t.Fatal(err)
	}
	other := figure("")
	other.Placeholder = []byte("<svg>another picture</svg>")
	if _, again, _, err := other.WithSharedScript(); err != nil || again != name {
		t.Errorf("the figures need %s and %s: %v", name, again, err)
	}
	if !strings.Contains(string(page), `<script async src="`+name+`">`) || !strings.Contains(string(files), asset("app", "wasm")) {
		t.Errorf("the page does not load %s, or the engine is not in it", name)
	}
	if !strings.Contains(string(page), `<a id="open" hidden `) || strings.Contains(string(page), "<base") {
		t.Error("without a site, the page has a link to one")
	}
}
