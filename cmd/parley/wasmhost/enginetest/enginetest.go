// Package enginetest builds plugins (consensus algorithms as WebAssembly files) for tests.
package enginetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"parley/cmd/parley/wasmhost"
	"parley/consensus/catalog"
)

// Build builds a Go package as an engine, and returns the name of the file. flags are for go build.
func Build(t testing.TB, pkg string, flags ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "engine.wasm")
	build := exec.Command("go", append(append([]string{"build", "-buildmode=c-shared", "-o", file}, flags...), pkg)...)
	build.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", build, err, output)
	}
	return file
}

// BuildAlgorithm builds an algorithm of Parley as a plugin, and returns the name of the file. setup has lines of a
// script that are built into the engine, such as "off raft.vote-once".
func BuildAlgorithm(t testing.TB, algorithm string, setup ...string) string {
	t.Helper()
	lines := strings.ReplaceAll(strings.Join(setup, ";"), " ", "_")
	return Build(t, "parley/cmd/parley/wasmhost/enginetest/builtin", "-ldflags=-X main.algorithm="+algorithm+" -X main.setup="+lines)
}

// BuildFaulty builds an engine that misbehaves on a client's command. Package faulty lists the commands.
func BuildFaulty(t testing.TB) string {
	t.Helper()
	return Build(t, "parley/cmd/parley/wasmhost/enginetest/faulty")
}

// Load compiles an engine, adds it to the catalog, and returns its digest. For an engine in Go, that takes seconds.
func Load(t testing.TB, path string) uint64 {
	t.Helper()
	binary, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	module, err := catalog.LoadModule(wasmhost.Runtime{}, binary)
	if err != nil {
		t.Fatal(err)
	}
	return module.Digest
}
