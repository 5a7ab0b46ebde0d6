// Package wasm compiles Go programs to WebAssembly, and makes the result smaller and faster than
// `go build` alone does. The README of the folder server/tools says what each step gains.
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
	System  string   // GOOS: js or wasip1
	Package string   // relative to the top folder of the module
	Flags   []string // of go build
}

// Build compiles a program and returns it. The output of go build stays in folder, so that the next build
// links only what has changed.
//
// Three steps then rewrite the program. A step that does not recognize its form leaves it unchanged, and Build logs
// that. So every release of Go gives a program that works. With the variable PLAIN in the environment, Build leaves out
// all steps.
func (p Program) Build(folder string) ([]byte, error) {
	// A package may be built with several sets of flags.
	file := filepath.Join(folder, fmt.Sprintf("%s-%08x.wasm", path.Base(p.Package), crc32.ChecksumIEEE(fmt.Append(nil, p))))
	// With the commit in the program, each commit would change the name of the asset.
	args := append([]string{"build", "-trimpath", "-buildvcs=false", "-ldflags=-s -w", "-o", file}, p.Flags...)
	build := exec.Command("go", append(args, p.Package)...)
	build.Env = append(os.Environ(), "GOOS="+p.System, "GOARCH=wasm")
	build.Stdout, build.Stderr = os.Stderr, os.Stderr
	if err := build.Run(); err != nil {
		return nil, fmt.Errorf("compile %s for %s/wasm: %w", p.Package, p.System, err)
	}
	module, err := os.ReadFile(file)
	if err != nil || os.Getenv("PLAIN") != "" {
		return module, err
	}
	for _, step := range [...]func([]byte) ([]byte, error){withoutLines, Direct, Uniform} {
		if smaller, err := step(module); err != nil {
			log.Printf("%s is larger than it could be: %v", p.Package, err)
		} else {
			module = smaller
		}
	}
	return module, nil
}
