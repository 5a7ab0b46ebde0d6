package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/server/poster"
	"parley/server/tools/wasm"
	"parley/wasm/engine/runner"
	"parley/web/scene"
	"parley/web/texts"
)

// programs are compiled to WebAssembly: the engine, the page, the program that saves files, that of experiments, and the
// one that reads traces. Visitors download the texts of their language separately (see package texts).
//
// Inlining is switched off, because it would make up an eighth of the page's program. It stays on in package scene,
// which draws each frame.
var programs = []struct {
	name, pkg string
	flags     []string
}{
	{"engine", "./wasm/engine", nil},
	{"files", "./wasm/files", []string{"-tags=texts_apart", "-gcflags=all=-l"}},
	{"sweeps", "./wasm/sweeps", []string{"-tags=texts_apart"}},
	{"traces", "./wasm/traces", nil},
	{"ui", "./wasm/ui", []string{"-tags=texts_apart", "-gcflags=all=-l", "-gcflags=parley/web/scene="}},
}

// exampleEngine is the asset that visitors can try as an own engine.
const exampleEngine = "example.wasm"

// addPrograms adds the WebAssembly programs to the assets. It also adds what they need: Go's loader, the beginning of
// the first run, and the texts of each language.
func (s *source) addPrograms(work string) error {
	assets, err := firstRun()
	if err != nil {
		return fmt.Errorf("record the first run: %w", err)
	}
	for _, code := range texts.Codes() {
		assets[code+".txt"] = []byte(texts.File(code))
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return fmt.Errorf("ask for Go's folder: %w", err)
	}
	if assets["wasm_exec.js"], err = os.ReadFile(filepath.Join(strings.TrimSpace(string(goroot)), "lib", "wasm", "wasm_exec.js")); err != nil {
		return err
	}
	if assets[exampleEngine], err = os.ReadFile("examples/raft-rust/raft.wasm"); err != nil {
		return err
	}
	for _, p := range programs {
		program := wasm.Program{System: "js", Package: p.pkg, Flags: p.flags}
		if assets[p.name+".wasm"], err = program.Build(filepath.Join(work, "linked")); err != nil {
			return err
		}
	}
	for _, name := range sortedKeys(assets) {
		if s.Assets[name] != nil {
			return fmt.Errorf("rename the file under web that is served as %q: the build makes an asset of that name", name)
		}
		s.Assets[name] = assets[name]
	}
	return nil
}

// firstRun returns what a first visitor sees while the programs load: the beginning of the default run, as frames of
// the engine and as moving pictures.
func firstRun() (map[string][]byte, error) {
	const length = consensus.Second
	script := scenario.Script{Setup: scenario.Defaults()}
	frames, err := runner.Record(script.Setup.Text(), length)
	if err != nil {
		return nil, err
	}
	assets := map[string][]byte{"first.bin": frames}
	run, err := poster.Open(&script, poster.Owner)
	if err != nil {
		return nil, err
	}
	if err := run.Until(context.Background(), func() bool { return run.World.Now() >= length }); err != nil {
		return nil, err
	}
	for _, size := range scene.FirstPictures {
		for _, theme := range []string{"light", "dark"} {
			for _, lang := range texts.Codes() {
				if assets["first-"+size.Name+"-"+theme+"-"+lang+".svg"], err = run.Beginning(theme, lang, size.W, size.H); err != nil {
					return nil, err
				}
			}
		}
	}
	return assets, nil
}
