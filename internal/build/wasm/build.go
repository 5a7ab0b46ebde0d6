// Package wasm compiles Go programs to WebAssembly, and makes the result smaller and faster than
// `go build` alone does. The README of the folder internal/build says what each step gains.
//
// The format of the files is that of the WebAssembly core specification, section 5.
package wasm

import (
	"bytes"
	"fmt"
	"go/version"
	"hash/crc32"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
)

// Program is a program to compile.
type Program struct {
	GOOS    string   // js or wasip1
	Package string   // relative to the top folder of the module
	Flags   []string // for go build
}

// Build compiles a program and returns the module. The output of go build stays in cacheFolder, so that an unchanged
// program is not linked again.
//
// Five steps then rewrite the module. If a step does not recognize the compiler's output, Build logs the error and skips
// the step. It also skips the first step with a release of Go that is not in testedReleases, unless the environment
// variable TRIM is set. If PLAIN is set, Build skips all steps.
func (p Program) Build(cacheFolder string) ([]byte, error) {
	// The name contains a checksum, because a package may be built with several sets of flags.
	file := filepath.Join(cacheFolder, fmt.Sprintf("%s-%08x.wasm", path.Base(p.Package), crc32.ChecksumIEEE(fmt.Append(nil, p))))

	// Without -buildvcs=false, each commit would change the program, and so the name of its asset.
	// The module's build ID depends on the compiler's flags, so those of the Makefile are repeated for builds without make.
	args := append([]string{"build", "-trimpath", "-gcflags=all=-dwarf=false", "-buildvcs=false", "-ldflags=-s -w", "-o", file}, p.Flags...)
	build := exec.Command("go", append(args, p.Package)...)
	build.Env = append(os.Environ(), "GOOS="+p.GOOS, "GOARCH=wasm", "CGO_ENABLED=0")

	// Vugu imports encoding/json, whose new implementation adds about 100 kB to each download. So no package of
	// these programs may import json/v2. A later Go may lack the switch, and would refuse to build with it.
	if version.Lang(runtime.Version()) == "go1.27" {
		build.Env = append(build.Env, "GOEXPERIMENT=nojsonv2")
	}

	build.Stdout, build.Stderr = os.Stderr, os.Stderr
	if err := build.Run(); err != nil {
		return nil, fmt.Errorf("compile %s for %s/wasm: %w", p.Package, p.GOOS, err)
	}

	module, err := os.ReadFile(file)
	if err != nil || os.Getenv("PLAIN") != "" {
		return module, err
	}

	// This program was built by the same go command as the module.
	for _, step := range [...]step{
		trimmingFor(runtime.Version()),
		unlessRare("direct jumps", WithDirectJumps),
		unlessRare("uniform calls", WithUniformCalls),
		unlessRare("shared addresses", WithSharedAddresses),
		unlessRare("counting tables", WithCountingTables),
	} {
		if smaller, err := step(module); err != nil {
			log.Printf("%s is larger than it could be: %v", p.Package, err)
		} else {
			module = smaller
		}
	}
	return module, nil
}

// unlessRare returns a step that fails unless a rewrite changes at least a quarter of all functions. A rewrite leaves
// alone what it does not recognize, so nothing else would show that another Go writes other code.
func unlessRare(name string, rewrite step) step {
	return func(module []byte) ([]byte, error) {
		rewritten, err := rewrite(module)
		if err != nil {
			return nil, fmt.Errorf("the rewrite %q is left out: %w", name, err)
		}

		before, after, changed := bodiesOf(module), bodiesOf(rewritten), 0
		for i := range before {
			if !bytes.Equal(before[i], after[i]) {
				changed++
			}
		}
		if 4*changed < len(before) {
			return nil, fmt.Errorf("the rewrite %q is left out, because it fits only %d of %d functions", name, changed, len(before))
		}
		return rewritten, nil
	}
}

// bodiesOf returns the functions of a valid module.
func bodiesOf(module []byte) (bodies [][]byte) {
	_, _ = rewriteFunctions(module, func(body []byte) []byte {
		bodies = append(bodies, body)
		return nil
	})
	return bodies
}

// A step rewrites a module.
type step func(module []byte) ([]byte, error)

// testedReleases lists the releases of Go whose runtime tables we trim. Add one after `make newest` has passed with it.
var testedReleases = []string{"go1.27"}

// trimmingFor returns the step that trims the tables of a version of Go, such as "go1.27.5". That step checks the shape
// of the tables, but cannot notice an index that has changed its meaning. So it fails for an untested release.
func trimmingFor(goVersion string) step {
	if slices.Contains(testedReleases, version.Lang(goVersion)) || os.Getenv("TRIM") != "" {
		return withTrimmedTables
	}
	return func([]byte) ([]byte, error) {
		return nil, fmt.Errorf("its tables are not trimmed, because that is untested with %s (TRIM=1 tries it)", goVersion)
	}
}
