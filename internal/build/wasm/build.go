// Package wasm compiles Go programs to WebAssembly, and makes the result smaller and faster than
// `go build` alone does. The README of the folder internal/build says what each step gains.
//
// The format of the files is that of the WebAssembly core specification, section 5.
package wasm

import (
	"fmt"
	"hash/crc32"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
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
// Three steps then rewrite the module. If a step does not recognize the compiler's output, Build logs the error and skips
// the step. So every release of Go gives a program that works. If the environment variable PLAIN is set, Build skips
// all steps.
func (p Program) Build(cacheFolder string) ([]byte, error) {
	// The name contains a checksum, because a package may be built with several sets of flags.
	file := filepath.Join(cacheFolder, fmt.Sprintf("%s-%08x.wasm", path.Base(p.Package), crc32.ChecksumIEEE(fmt.Append(nil, p))))
	// Without -buildvcs=false, each commit would change the program, and so the name of its asset.
	// The module's build ID depends on the compiler's flags, so those of the Makefile are repeated for builds without make.
	args := append([]string{"build", "-trimpath", "-gcflags=all=-dwarf=false", "-buildvcs=false", "-ldflags=-s -w", "-o", file}, p.Flags...)
	build := exec.Command("go", append(args, p.Package)...)
	build.Env = append(os.Environ(), "GOOS="+p.GOOS, "GOARCH=wasm", "CGO_ENABLED=0")
	build.Stdout, build.Stderr = os.Stderr, os.Stderr
	if err := build.Run(); err != nil {
		return nil, fmt.Errorf("compile %s for %s/wasm: %w", p.Package, p.GOOS, err)
	}
	module, err := os.ReadFile(file)
	if err != nil || os.Getenv("PLAIN") != "" {
		return module, err
	}
	for _, step := range [...]func([]byte) ([]byte, error){withTrimmedTables, WithDirectJumps, WithUniformCalls} {
		if smaller, err := step(module); err != nil {
			log.Printf("%s is larger than it could be: %v", p.Package, err)
		} else {
			module = smaller
		}
	}
	return module, nil
}
