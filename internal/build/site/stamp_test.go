package main

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"parley/internal/tier"
)

func TestExtendedOnlyAStaleSiteIsBuilt(t *testing.T) {
	tier.Extended.Require(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(file, content string) { must(writeFile(file, []byte(content))) }
	top := filepath.Join(t.TempDir(), "parley")
	write(filepath.Join(top, "go.mod"), "module parley\ngo 1.26\nrequire fork v0.0.0\nreplace fork => ../fork\n")
	t.Chdir(top)
	t.Setenv("GOWORK", "off")
	write("wasm/app/main_js.go", `package main; import _ "fork"`)
	write("../fork/go.mod", "module fork")
	write("../fork/fork.go", "package fork")
	s := stamp{file: "build/site.stamp", generator: "build/site", outDir: defaultOutDir}
	write(s.generator, "generator")
	s.fonts = []string{"../font.ttc"}
	write(s.fonts[0], "font")

	const page = defaultOutDir + "/index.html"
	expectBuild := func(after string, want bool) {
		t.Helper()
		built := false
		must(s.buildIfStale(func() error {
			built = true
			return writeFile(page, []byte(after))
		}))
		if built != want {
			t.Errorf("after %s: built = %t, want %t", after, built, want)
		}
	}
	expectBuild("cloning", true)
	expectBuild("no change", false)

	for _, file := range []string{
		"index.html", "web/static/page.css", "web/static/boot/program.js", "web/texts/zh.txt", "content/lessons/raft.md",
		"GLOSSARY.md", "docs/pictures/duel.svg", "consensus/raft/raft.go", "internal/build/site/main.go",
		"examples/raft-rust/raft.wasm", "../fork/embedded.txt", s.generator, s.fonts[0], page,
	} {
		write(file, "one")
		expectBuild("writing "+file, true)
		write(file, "two")
		expectBuild("editing "+file, true)
	}
	must(os.Rename("index.html", "index.htm"))
	expectBuild("renaming a file", true)
	must(os.Remove("index.htm"))
	expectBuild("removing a file", true)
	must(os.RemoveAll(s.outDir))
	expectBuild("removing the site", true)
	for _, name := range []string{"PLAIN", "SOURCE_URL", "GOFLAGS"} {
		t.Setenv(name, "-tags=other")
		expectBuild("setting "+name, true)
	}
	s.fonts = nil
	expectBuild("removing the font", true)
	s.effort = bestForAll
	expectBuild("asking for a release", true)

	for _, file := range []string{
		".git/index", "bin/parley", "build/data/room", "npm/node_modules/index.js", "web/.DS_Store", "index.html~", defaultOutDir + "/.DS_Store",
	} {
		write(file, "one")
	}
	expectBuild("writing files that are not inputs", false)

	write("index.html", "broken")
	failure := errors.New("failure")
	if err := s.buildIfStale(func() error { return failure }); !errors.Is(err, failure) {
		t.Errorf("a failed build returned %v", err)
	}
	expectBuild("a failed build", true)

	write("index.html", "one")
	must(s.buildIfStale(func() error { return writeFile("index.html", []byte("two")) }))
	write("index.html", "one")
	expectBuild("undoing an edit that was made during a build", true)

	must(os.Remove(s.generator))
	expectBuild("an input became unreadable", true)
	expectBuild("an input stayed unreadable", true)
}
