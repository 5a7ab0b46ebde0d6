// Command benchexec rewrites a js/wasm program in the same way as the programs that visitors download (see package wasm),
// and then runs it. `make bench` passes this command to `go test -exec`:
//
//	benchexec PROGRAM [ARGUMENTS]
package main

import (
	"log"
	"os"
	"os/exec"
	"path/filepath"

	"parley/internal/build/wasm"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: benchexec PROGRAM [ARGUMENTS]")
	}
	if err := rewriteInPlace(os.Args[1]); err != nil {
		log.Fatal(err)
	}
	cmd := exec.Command(filepath.Join(os.Getenv("GOROOT"), "lib", "wasm", "go_js_wasm_exec"), os.Args[1:]...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")} // Go's loader refuses a large environment
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	if err := cmd.Run(); err != nil {
		log.Fatal(err)
	}
}

// rewriteInPlace overwrites the program. That is safe, because go test has built the file for this run only.
func rewriteInPlace(file string) error {
	program, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for _, rewrite := range []func([]byte) ([]byte, error){wasm.WithDirectJumps, wasm.WithUniformCalls, wasm.WithSharedAddresses, wasm.WithCountingTables} {
		if program, err = rewrite(program); err != nil {
			return err
		}
	}
	return os.WriteFile(file, program, 0o755)
}
