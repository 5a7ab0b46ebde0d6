package templates

import (
	"context"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const buildTimeMax = 10 * time.Minute

// Language returns the language of the skeleton in a folder, or "" if the folder has none.
func Language(folder string) string {
	if _, err := os.Stat(filepath.Join(folder, "glue_wasip1.go")); err == nil {
		return "go"
	}
	if _, err := os.Stat(filepath.Join(folder, "Cargo.toml")); err == nil {
		return "rust"
	}
	return ""
}

// EarlierBuilds returns the paths of the WebAssembly files that Build has left in a folder, with Cargo's default settings.
func EarlierBuilds(folder string) (files []string) {
	for _, pattern := range []string{"raft.wasm", "target/wasm32-unknown-unknown/release/*.wasm"} {
		names, _ := fs.Glob(os.DirFS(folder), pattern) // the patterns are valid
		for _, name := range names {
			files = append(files, filepath.Join(folder, name))
		}
	}
	return files
}

// Build compiles the skeleton in a folder with the user's toolchain, and returns the path of the WebAssembly file. The
// file stays where the README says, because the page needs it to play a link. The error includes the compiler's messages.
func Build(folder string) (file string, err error) {
	ctx, cancel := context.WithTimeout(context.Background(), buildTimeMax)
	defer cancel()

	cmd := exec.CommandContext(ctx, "cargo", "build", "--release", "--target", "wasm32-unknown-unknown", "--message-format=json-render-diagnostics")
	if Language(folder) == "go" {
		// Links contain the file's digest, which a commit must not change.
		cmd = exec.CommandContext(ctx, "go", "build", "-buildmode=c-shared", "-buildvcs=false", "-o", "raft.wasm")
		cmd.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOWORK=off")
		file = filepath.Join(folder, "raft.wasm")
	}

	var messages strings.Builder
	cmd.Dir, cmd.Stderr = folder, &messages
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("cannot build the implementation in %q (its README.md lists the tools you need):\n%s%w", folder, &messages, err)
	}

	// Cargo's path depends on the crate's name and the user's settings, so it is read from the output.
	for line := range strings.Lines(string(out)) {
		var artifact struct{ Filenames []string }
		_ = json.Unmarshal([]byte(line), &artifact) // Macros may print other lines.
		for _, name := range artifact.Filenames {
			if filepath.Ext(name) == ".wasm" {
				file = name
			}
		}
	}

	if file == "" {
		return "", fmt.Errorf(`cargo built no .wasm file in %q: set crate-type = ["cdylib"] in Cargo.toml`, folder)
	}
	return file, nil
}
