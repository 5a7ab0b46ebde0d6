package main

import (
	"context"
	"fmt"
	"log"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"parley/consensus"
	"parley/internal/build/wasm"
	"parley/server/picture/poster"
	"parley/web/render/model/playback"
	"parley/web/render/picture/ring"
	"parley/web/texts"
)

// The programs are compiled from the folders of the same names below wasm.
const appProgram, toolsProgram = "app.wasm", "tools.wasm"

// programFlags are the same for both programs, so that the packages they share are compiled once.
//
// The tag texts_apart leaves out the texts, which visitors download for their language only. The flag -l turns inlining
// off in the page's code, and in that for scripts, links, practice, initial logs, the catalog and QR codes, where it adds a
// lot of size and little speed. Packages log, os and time are linked mostly because others import them. The pictures keep
// inlining, because they run in every animation frame.
var programFlags = []string{
	"-tags=texts_apart", "-gcflags=parley/web/...=-l", "-gcflags=github.com/vugu/...=-l",
	"-gcflags=parley/consensus/sim/scenario=-l", "-gcflags=parley/consensus/sim/replay/...=-l", "-gcflags=parley/consensus/lab/practice/...=-l",
	"-gcflags=parley/consensus/lab/initial/...=-l", "-gcflags=parley/wasm/app/...=-l", "-gcflags=rsc.io/qr/...=-l", "-gcflags=log=-l",
	"-gcflags=parley/consensus/catalog/...=-l", "-gcflags=time=-l", "-gcflags=os=-l",
	"-gcflags=parley/web/render/picture/display=", "-gcflags=parley/web/render/picture=", "-gcflags=parley/web/render/text/shape=",
	"-gcflags=parley/web/render/picture/ring=", "-gcflags=parley/web/render/picture/logs=", "-gcflags=parley/web/render/picture/timeline=",
	"-gcflags=parley/web/render/picture/scrubber=", "-gcflags=parley/web/render/picture/cluster=", "-gcflags=parley/web/render/picture/rows=",
}

// exampleEngine is the asset with which visitors can try loading an engine of their own.
const exampleEngine = "example.wasm"

// compile returns a program, given the name of its asset.
func compile(name, workDir string) ([]byte, error) {
	folder := "wasm/" + strings.TrimSuffix(name, ".wasm")
	log.Printf("compiling %s to WebAssembly", folder)
	return wasm.Program{GOOS: "js", Package: "./" + folder, Flags: programFlags}.Build(filepath.Join(workDir, "linked"))
}

// addPrograms compiles the programs and adds them to the assets, together with what they need: Go's loader, the pictures
// of the first run, the listings, and the texts of each language.
func (s *siteSource) addPrograms(workDir string) (err error) {
	if s.Assets[appProgram], err = compile(appProgram, workDir); err != nil {
		return err
	}
	if err := s.addSlowAsset(toolsProgram, func() ([]byte, error) { return compile(toolsProgram, workDir) }); err != nil {
		return err
	}
	log.Print("adding the pictures of the first run, and the source of the engines")
	pictures, err := firstPictures()
	if err != nil {
		return fmt.Errorf("draw the first run: %w", err)
	}
	maps.Copy(s.Assets, pictures)
	for _, code := range texts.Codes() {
		s.Assets[code+".txt"] = []byte(texts.File(code))
	}
	if s.Assets["wasm_exec.js"], err = readGoLoader(); err != nil {
		return err
	}
	if s.Assets[exampleEngine], err = os.ReadFile("examples/raft-rust/raft.wasm"); err != nil {
		return err
	}
	return s.addListings(os.DirFS("."))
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
