package main

import (
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"parley/internal/stray"
)

// siteVariables are the environment variables that the generator reads.
var siteVariables = []string{"PLAIN", "SOURCE_URL", "TRIM"}

// ignoredPaths hold what builds and servers write into the source tree. Every other file that digestTree sees
// counts as an input: pages can quote any of them, and a stale site is worse than a slow build.
var ignoredPaths = []string{"bin", "build", "parley-data", "kv-data", "examples/raft-rust/target", defaultOutDir}

// A stamp records the digests of the inputs and the output of the last build.
type stamp struct {
	file      string // where the digests are stored
	generator string // the executable, which may be older than its sources
	outDir    string
	effort    effort
	fonts     []string // the system's font files, with which previews are drawn
}

// buildIfStale calls build, unless the inputs and the output are the same as after the last successful call.
func (s stamp) buildIfStale(build func() error) error {
	log.Print("looking for changes since the last build")
	inputs, err := s.digestInputs()
	if err != nil {
		log.Printf("cannot tell whether the site is up to date: %v", err)
		return build()
	}
	recorded, _ := os.ReadFile(s.file) // a missing stamp matches nothing
	if output, err := digestTree(s.outDir, nil); err == nil && string(recorded) == inputs+output {
		log.Print("the site is up to date")
		return nil
	}
	if err := build(); err != nil {
		return err
	}
	if after, _ := s.digestInputs(); after != inputs {
		return nil // a file was saved meanwhile, so the site may contain either version
	}
	output, err := digestTree(s.outDir, nil)
	if err != nil {
		return err
	}
	return writeFile(s.file, []byte(inputs+output))
}

// digestInputs returns a digest of everything that the site depends on.
func (s stamp) digestInputs() (string, error) {
	toolchain, err := queryGo("env", "GOVERSION", "GOROOT", "GOFLAGS", "GOEXPERIMENT", "GOWASM", "GOFIPS140")
	if err != nil {
		return "", err
	}
	// go.sum covers the dependencies, except those that a replace directive or a workspace takes from a folder.
	const format = "{{with .Module}}{{if or .Main .Replace}}{{.Dir}}{{end}}{{end}}"
	modules, err := queryGo("list", "-buildvcs=false", "-deps", "-f", format, "./wasm/...")
	if err != nil {
		return "", err
	}
	slices.Sort(modules)

	h := sha256.New()
	fmt.Fprintf(h, "%d %q\n", s.effort, toolchain)
	for _, name := range siteVariables {
		fmt.Fprintf(h, "%q\n", os.Getenv(name))
	}
	for _, file := range append([]string{s.generator}, s.fonts...) {
		if err := hashFile(h, file); err != nil {
			return "", err
		}
	}
	for _, dir := range slices.Compact(modules) {
		digest, err := digestTree(dir, ignoredPaths)
		if err != nil {
			return "", err
		}
		fmt.Fprintln(h, digest)
	}
	return fmt.Sprintf("%x", h.Sum(nil)), nil
}

// queryGo runs the go command for js/wasm, and returns the lines that it prints.
func queryGo(args ...string) ([]string, error) {
	cmd := exec.Command("go", args...)
	cmd.Env = append(os.Environ(), "GOOS=js", "GOARCH=wasm")
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("go %s: %w", args[0], err)
	}
	return strings.Split(strings.TrimSpace(string(out)), "\n"), nil
}

// digestTree returns a digest of the names and contents of the files below dir. It skips stray files, node_modules and the
// ignored folders, which are relative to dir.
func digestTree(dir string, ignored []string) (string, error) {
	h := sha256.New()
	err := fs.WalkDir(stray.Hide(os.DirFS(dir)), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case !d.IsDir():
			fmt.Fprintf(h, "%q\n", name)
			return hashFile(h, filepath.Join(dir, name))
		case d.Name() == "node_modules" || slices.Contains(ignored, name):
			return fs.SkipDir
		}
		return nil
	})
	return fmt.Sprintf("%x", h.Sum(nil)), err
}

// hashFile writes the size and content of a file to h. It fails unless the file is regular, or a link to a regular file.
func hashFile(h io.Writer, file string) error {
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", file)
	}
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	fmt.Fprintln(h, info.Size())
	_, err = io.Copy(h, f)
	return err
}
