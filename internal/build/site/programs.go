package main

import (
	"context"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"

	"parley/consensus"
	"parley/internal/build/wasm"
	"parley/server/picture/poster"
	"parley/web/render/model/playback"
	"parley/web/render/picture/ring"
	"parley/web/texts"
)

// programs are the folders below wasm. Each becomes an asset, NAME.wasm.
var programs = []string{"app", "tools"}

// programFlags are the same for both programs, so that the packages they share are compiled once.
//
// The tag texts_apart leaves out the texts, which visitors download for their language only. The flag -l turns inlining
// off in the page's code, and in that for scripts, links and practice, where it adds a lot of size and little speed. The
// pictures keep it, because they run in every animation frame.
var programFlags = []string{
	"-tags=texts_apart", "-gcflags=parley/web/...=-l", "-gcflags=github.com/vugu/...=-l",
	"-gcflags=parley/consensus/sim/scenario=-l", "-gcflags=parley/consensus/sim/replay/...=-l", "-gcflags=parley/consensus/lab/practice/...=-l",
	"-gcflags=parley/web/render/picture/display=", "-gcflags=parley/web/render/picture=", "-gcflags=parley/web/render/text/shape=",
	"-gcflags=parley/web/render/picture/ring=", "-gcflags=parley/web/render/picture/logs=", "-gcflags=parley/web/render/picture/timeline=",
	"-gcflags=parley/web/render/picture/scrubber=", "-gcflags=parley/web/render/picture/cluster=", "-gcflags=parley/web/render/picture/rows=",
}

// exampleEngine is the asset with which visitors can try loading an engine of their own.
const exampleEngine = "example.wasm"

// buildPrograms compiles the programs, and returns them by the names of their assets.
func buildPrograms(workDir string) (map[string][]byte, error) {
	modules := map[string][]byte{}
	for _, name := range programs {
		log.Printf("compiling wasm/%s to WebAssembly", name)
		module, err := wasm.Program{GOOS: "js", Package: "./wasm/" + name, Flags: programFlags}.Build(filepath.Join(workDir, "linked"))
		if err != nil {
			return nil, err
		}
		modules[name+".wasm"] = module
	}
	return modules, nil
}

// addPrograms adds the compiled programs to the assets, together with what they need: Go's loader, the pictures of the
// first run, and the texts of each language.
func (s *siteSource) addPrograms(modules map[string][]byte) error {
	assets, err := firstPictures()
	if err != nil {
		return fmt.Errorf("draw the first run: %w", err)
	}
	maps.Copy(assets, modules)
	for _, code := range texts.Codes() {
		assets[code+".txt"] = []byte(texts.File(code))
	}
	if assets["wasm_exec.js"], err = readGoLoader(); err != nil {
		return err
	}
	if assets[exampleEngine], err = os.ReadFile("examples/raft-rust/raft.wasm"); err != nil {
		return err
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
	goroot, err := queryGo("env", "GOROOT")
	if err != nil {
		return nil, fmt.Errorf("ask for Go's folder: %w", err)
	}
	return os.ReadFile(filepath.Join(goroot[0], "lib", "wasm", "wasm_exec.js"))
}

// firstPictures returns the animated pictures of the default run, which a new visitor sees while the program loads.
func firstPictures() (map[string][]byte, error) {
	const length = consensus.Second
	script := playback.FirstRun()
	assets := map[string][]byte{}
	run, err := poster.Open(&script, poster.LocalBudget)
	if err != nil {
		return nil, err
	}
	if err := run.AdvanceUntil(context.Background(), func() bool { return run.World.Now() >= length }); err != nil {
		return nil, err
	}
	for _, size := range ring.FirstPictures {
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
