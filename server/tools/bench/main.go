// Command bench runs a js/wasm program after it has rewritten it like the programs that visitors download (see package
// wasm). `make bench` gives it to `go test -exec`:
//
//	bench PROGRAM [ARGUMENTS]
package main

import (
	"log"
	"os"
	"os/exec"
	"path/filepath"

	"parley/server/tools/wasm"
)

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: bench PROGRAM [ARGUMENTS]")
	}
	if err := rewrite(os.Args[1]); err != nil {
		log.Fatal(err)
	}
	node := exec.Command(filepath.Join(os.Getenv("GOROOT"), "lib", "wasm", "go_js_wasm_exec"), os.Args[1:]...)
	node.Env = []string{"PATH=" + os.Getenv("PATH")} // Go's loader refuses a large environment
	node.Stdout, node.Stderr = os.Stdout, os.Stderr
	if err := node.Run(); err != nil {
		log.Fatal(err)
	}
}

// rewrite changes a program in place. That is safe, because go test has built the file for this run only.
func rewrite(file string) error {
	program, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if program, err = wasm.Direct(program); err != nil {
		return err
	}
	if program, err = wasm.Uniform(program); err != nil {
		return err
	}
	return os.WriteFile(file, program, 0o755)
}
