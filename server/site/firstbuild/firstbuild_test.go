package firstbuild

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"testing"

	"parley/server/site"
)

// smallGenerator stands for the site's generator. With HANG set, it stops halfway.
const smallGenerator = `package main

import ("os"; "time")

func main() {
	out := os.Args[2]
	println("out", out, "with", os.Getenv("GOFLAGS"), "and", os.Getenv("GOTOOLCHAIN"))
	os.Mkdir(out, 0o755)
	os.WriteFile(out+"/index.html", []byte("half"), 0o644)
	if os.Getenv("HANG") != "" {
		println("halfway")
		time.Sleep(time.Hour)
	}
	page, _ := os.ReadFile("index.html")
	os.WriteFile(out+"/index.html", page, 0o644)
}
`

func mustWrite(t *testing.T, file string, content []byte) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, content, 0o644)); err != nil {
		t.Fatal(err)
	}
}

// publish puts a small module into a proxy in a folder, and returns it as the build info of its program would.
func publish(t *testing.T) debug.Module {
	t.Helper()
	module := debug.Module{Path: "example.invalid/small", Version: "v1.0.0"}
	goMod := []byte("module " + module.Path + "\n\ngo 1.26.0\n")
	root := module.Path + "@" + module.Version

	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, content := range map[string]string{"go.mod": string(goMod), "index.html": "whole", "internal/build/site/main.go": smallGenerator} {
		file, _ := w.Create(root + "/" + name) // writing to a buffer cannot fail
		_, _ = io.WriteString(file, content)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}

	proxy := t.TempDir()
	stem := filepath.Join(proxy, module.Path, "@v", module.Version)
	mustWrite(t, stem+".zip", archive.Bytes())
	mustWrite(t, stem+".mod", goMod)
	mustWrite(t, stem+".info", []byte(`{"Version": "v1.0.0"}`))
	t.Setenv("GOPROXY", "file:///"+strings.TrimPrefix(filepath.ToSlash(proxy), "/"))
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -modcacherw") // so that the test can delete its module caches
	t.Setenv("GOMODCACHE", t.TempDir())

	t.Chdir(t.TempDir())
	reply, err := exec.Command("go", "mod", "download", "-json", root).Output()
	if err := errors.Join(err, json.Unmarshal(reply, &module)); err != nil {
		t.Fatalf("%v\n%s", err, reply)
	}
	return module
}

// mustOpen returns what Site has printed.
func mustOpen(t *testing.T, module debug.Module, cache string) string {
	t.Helper()
	var said strings.Builder
	s, err := Site(t.Context(), module, cache, &said)
	if err != nil || string(s.File("index.html")) != "whole" {
		t.Errorf("the site is not whole: %v\n%s", err, &said)
	}
	return said.String()
}

func TestTheSiteIsBuiltOnce(t *testing.T) {
	module := publish(t)

	// The user works in a vendored module of a workspace, which also holds their cache folder.
	project, _ := os.Getwd()
	mustWrite(t, "go.work", []byte("go 1.26.0\n\nuse ./missing\n"))
	mustWrite(t, "go.mod", []byte("not a module"))
	mustWrite(t, "vendor/modules.txt", nil)
	t.Setenv("GOWORK", filepath.Join(project, "go.work"))
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=vendor")
	t.Setenv("GOOS", "plan9")
	cache := filepath.Join(project, "cache")

	var said [2]string
	var starts sync.WaitGroup
	for i := range said {
		starts.Go(func() { said[i] = mustOpen(t, module, cache) })
	}
	starts.Wait()
	if strings.Count(said[0]+said[1], "Built the site in") != 1 {
		t.Errorf("two starts at once said %q", said)
	}

	t.Setenv("PATH", "")
	if said := mustOpen(t, module, cache); said != "" {
		t.Errorf("a later start said %q", said)
	}
}

func TestTheBuildUsesTheProgramsGoAndTheUsersFlags(t *testing.T) {
	module := publish(t)
	if !goRelease.MatchString(runtime.Version()) {
		t.Skip("this Go is not a release")
	}

	// This is the file that `go env -w` writes.
	flags, file := os.Getenv("GOFLAGS")+" -tags=mine", filepath.Join(t.TempDir(), "env")
	mustWrite(t, file, []byte("GOFLAGS="+flags+"\nGOTOOLCHAIN=auto\n"))
	t.Setenv("GOENV", file)
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOTOOLCHAIN", "")

	said := mustOpen(t, module, t.TempDir())
	for _, want := range []string{"-tags=mine -mod=readonly", "and " + goRelease.FindString(runtime.Version())} {
		if !strings.Contains(said, want) {
			t.Errorf("want %q in %q", want, said)
		}
	}
}

func TestToolchain(t *testing.T) {
	bin := t.TempDir()
	for _, name := range []string{"go1.26.5", "go1.26.5.exe"} {
		if err := os.WriteFile(filepath.Join(bin, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", bin)

	for _, c := range []struct{ version, setting, want string }{
		{"go1.26.12", "auto", "go1.26.12"},
		{"go1.27rc1", "go1.25.5+auto", "go1.27rc1"},
		{"go1.27.5 X:nodwarf5", "auto", "auto"},
		{"go1.27.5-X:nodwarf5", "auto", "auto"},
		{"go1.27-devel_abcdef Mon Jan 4", "auto", "auto"},
		{"devel go1.27-abcdef", "auto", "auto"},
		{"go1.26.12-vendor", "auto", "auto"},
		{"go1.26.12", "local", "local"},
		{"go1.26.12", "path", "path"},
		{"go1.26.5", "path", "go1.26.5+path"},
		{"go1.26.5", "local+path", "go1.26.5+path"},
	} {
		if got := toolchain(c.version, c.setting); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestTheSiteStaysWhereItWasWritten(t *testing.T) {
	module, cache := publish(t), t.TempDir()
	_, rest, _ := strings.Cut(mustOpen(t, module, cache), "\nout ")
	folder, _, _ := strings.Cut(rest, " with ")
	if _, err := os.Stat(filepath.Join(folder, "index.html")); err != nil {
		t.Fatal(err)
	}

	// Without its folder, the marker means nothing.
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, module, cache)
}

// interrupter cancels a build when the generator is halfway.
type interrupter struct{ cancel func() }

func (i interrupter) Write(b []byte) (int, error) {
	if bytes.Contains(b, []byte("halfway")) {
		i.cancel()
	}
	return len(b), nil
}

func TestAnInterruptedBuildLeavesNoSite(t *testing.T) {
	module, cache := publish(t), t.TempDir()
	t.Setenv("HANG", "1")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if _, err := Site(ctx, module, cache, &interrupter{cancel}); err == nil || !strings.Contains(err.Error(), "interrupted") {
		t.Fatalf("got %v", err)
	}

	homes, _ := os.ReadDir(cache)
	leftover := filepath.Join(cache, homes[0].Name(), workPrefix+"killed"+siteSuffix)
	mustWrite(t, filepath.Join(leftover, "index.html"), []byte("half"))
	t.Setenv("HANG", "")
	mustOpen(t, module, cache)
	if _, err := os.Stat(leftover); err == nil {
		t.Error("the folder of a killed build is left")
	}
}

func TestAFailureSaysWhatToDo(t *testing.T) {
	for want, change := range map[string]func(*testing.T, *debug.Module){
		"put Go":             func(t *testing.T, _ *debug.Module) { t.Setenv("PATH", "") },
		"has changed since":  func(_ *testing.T, m *debug.Module) { m.Sum = "h1:another" },
		"check your network": func(t *testing.T, _ *debug.Module) { t.Setenv("GOPROXY", "off"); t.Setenv("GOMODCACHE", t.TempDir()) },
	} {
		t.Run(want, func(t *testing.T) {
			module := publish(t)
			change(t, &module)
			if _, err := Site(t.Context(), module, t.TempDir(), io.Discard); err == nil || errors.Is(err, site.ErrNotBuilt) || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}
