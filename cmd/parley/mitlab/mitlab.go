// Package mitlab builds a Raft that was written for MIT 6.5840 into an engine for package plugin. docs/your-raft.md is
// the guide for students.
//
// Go's WebAssembly port has one thread and a cooperative scheduler, and gets its clock and randomness from Parley. So
// goroutines, mutexes and sleeps behave the same in every run. The build changes no file of the student: an overlay
// (see "go help build") hides the course's test harness, and replaces its network with package labrpc.
//
//	mitlab.go   runs the go command
//	overlay.go  what the go command sees in place of the student's files
//	source.go   the edits to one of those files
//	labrpc/     the code that runs inside the engine, next to the student's
package mitlab

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// Part is a part of the lab. Each includes the earlier ones.
type Part byte

// The parts of the lab.
const (
	Elections Part = 'A' + iota
	Replication
	Persistence
	Snapshots
)

const (
	goMin        = "go1.27"
	buildTimeMax = 10 * time.Minute
)

// Build compiles the Raft in a directory, and returns the engine's file. The directory may also be the lab's src, or its
// parent. The engine uses only what the lab needs up to lastPart.
func Build(dir string, lastPart Part) ([]byte, error) {
	dir, err := findPackage(dir)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.Background(), buildTimeMax)
	defer cancel()
	env := append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", "GOWORK=off", "GO111MODULE=on")
	runGo := func(args ...string) (string, error) {
		var stderr bytes.Buffer
		cmd := exec.CommandContext(ctx, "go", args...)
		cmd.Dir, cmd.Env, cmd.Stderr = dir, env, &stderr
		out, err := cmd.Output()
		if err != nil && stderr.Len() > 0 {
			err = errors.New(strings.TrimSpace(stderr.String()))
		}
		return strings.TrimSpace(string(out)), err
	}

	installed, err := runGo("env", "GOVERSION")
	if err != nil {
		return nil, fmt.Errorf("building a 6.5840 Raft needs Go 1.27 or newer: %w", err)
	}
	module, err := runGo("list", "-m", "-f", "{{if .GoMod}}{{.Path}}\n{{.Dir}}{{end}}")
	if err != nil {
		return nil, err
	}
	modulePath, moduleDir, _ := strings.Cut(module, "\n")

	files, err := newOverlay(dir, modulePath, moduleDir, lastPart)
	if err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp("", "parley-mitlab-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temp)
	replacements, err := files.write(temp)
	if err != nil {
		return nil, err
	}
	engine := filepath.Join(temp, "raft.wasm")
	// The digest of the file is in links, so it must not depend on paths or on Git. For linkname, see labrpc/step.go.
	_, err = runGo("build", "-overlay", filepath.Join(temp, overlayFile), "-buildmode=c-shared", "-trimpath", "-buildvcs=false",
		"-ldflags=-s -buildid= -checklinkname=0", "-o", engine, "../"+mainPackage)
	if err != nil {
		message := err.Error()
		for original, replacement := range replacements { // The compiler names the files that it has read.
			if relative, err := filepath.Rel(dir, replacement); err == nil {
				message = strings.NewReplacer(relative, original, replacement, original).Replace(message)
			}
		}
		// An older Go is not refused in advance, because a link opens only with the Go that built its engine.
		if version.IsValid(installed) && version.Compare(installed, goMin) < 0 {
			message += fmt.Sprintf("\nBuilding a 6.5840 Raft needs Go 1.27 or newer, but %s is installed.", installed)
		}
		return nil, fmt.Errorf("cannot build %s:\n%s", dir, message)
	}
	return os.ReadFile(engine)
}

// findPackage returns the absolute path of the student's package.
func findPackage(dir string) (string, error) {
	for _, below := range []string{".", "raft1", "raft", "src/raft1", "src/raft"} {
		if _, err := os.Stat(filepath.Join(dir, below, "raft.go")); err == nil {
			found, err := filepath.Abs(filepath.Join(dir, below))
			if err != nil {
				return "", err
			}
			return filepath.EvalSymlinks(found) // An overlay must use the same paths as the go command.
		}
	}
	return "", fmt.Errorf("%s has no raft.go: expected a .wasm file, or the directory src/raft or src/raft1 of MIT 6.5840", dir)
}

const overlayFile = "overlay.json"

// write stores the overlay in a directory. It returns the paths of the stored files by the paths that they replace.
func (o *overlay) write(dir string) (map[string]string, error) {
	replacements := map[string]string{}
	for path, content := range o.files {
		if replacements[path] = ""; content == "" {
			continue
		}
		replacements[path] = filepath.Join(dir, strconv.Itoa(len(replacements))+".go")
		if err := os.WriteFile(replacements[path], []byte(content), 0o600); err != nil {
			return nil, err
		}
	}
	description, err := json.Marshal(map[string]any{"Replace": replacements})
	if err != nil {
		return nil, err
	}
	return replacements, os.WriteFile(filepath.Join(dir, overlayFile), description, 0o600)
}
