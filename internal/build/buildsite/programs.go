package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/build/wasm"
	"parley/server/picture/poster"
	"parley/wasm/engine/runner"
	"parley/web/render/scene"
	"parley/web/texts"
)

// programs are compiled to WebAssembly: the engine, the page (ui), and the programs that save files, run experiments
// (sweeps) and read traces. The tag texts_apart leaves out the texts, which visitors download for their language only.
//
// The flag -l switches inlining off, because inlined code would be an eighth of the page's program. Inlining stays on in
// package scene, which runs in every animation frame.
var programs = []struct {
	name, pkg string
	flags     []string
}{
	{"engine", "./wasm/engine", nil},
	{"files", "./wasm/files", []string{"-tags=texts_apart", "-gcflags=all=-l"}},
	{"sweeps", "./wasm/sweeps", []string{"-tags=texts_apart"}},
	{"traces", "./wasm/traces", nil},
	{"ui", "./wasm/ui", []string{"-tags=texts_apart", "-gcflags=all=-l", "-gcflags=parley/web/render/scene="}},
}

// exampleEngine is the asset with which visitors can try loading an engine of their own.
const exampleEngine = "example.wasm"

// addPrograms adds the WebAssembly programs to the assets. It also adds what they need: Go's loader, the beginning of
// the first run, and the texts of each language.
func (s *siteSource) addPrograms(workDir string) error {
	assets, err := firstRunAssets()
	if err != nil {
		return fmt.Errorf("record the first run: %w", err)
	}
	for _, code := range texts.Codes() {
		assets[code+".txt"] = []byte(texts.File(code))
	}
	if assets["wasm_exec.js"], err = readGoLoader(); err != nil {
		return err
	}
	if assets[exampleEngine], err = os.ReadFile("examples/raft-rust/raft.wasm"); err != nil {
		return err
	}
	for _, p := range programs {
		program := wasm.Program{GOOS: "js", Package: p.pkg, Flags: p.flags}
		if assets[p.name+".wasm"], err = program.Build(filepath.Join(workDir, "linked")); err != nil {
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

// readGoLoader returns wasm_exec.js of the installed version of Go.
func readGoLoader() ([]byte, error) {
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return nil, fmt.Errorf("ask for Go's folder: %w", err)
	}
	return os.ReadFile(filepath.Join(strings.TrimSpace(string(goroot)), "lib", "wasm", "wasm_exec.js"))
}

// firstRunAssets returns the assets that a new visitor sees while the programs load: the beginning of the default run,
// as frames of the Web Worker and as animated pictures.
func firstRunAssets() (map[string][]byte, error) {
	const length = consensus.Second
	script := scenario.Script{Setup: scenario.Defaults()}
	frames, err := runner.Record(script.Setup.Text(), length)
	if err != nil {
		return nil, err
	}
	assets := map[string][]byte{"first.bin": frames}
	run, err := poster.Open(&script, poster.LocalBudget)
	if err != nil {
		return nil, err
	}
	if err := run.AdvanceUntil(context.Background(), func() bool { return run.World.Now() >= length }); err != nil {
		return nil, err
	}
	for _, size := range scene.FirstPictures {
		for _, theme := range []string{"light", "dark"} {
			for _, lang := range texts.Codes() {
				name := "first-" + size.Name + "-" + theme + "-" + lang + ".svg"
				if assets[name], err = run.AnimateBeginning(theme, lang, size.W, size.H); err != nil {
					return nil, err
				}
			}
		}
	}
	return assets, nil
}
