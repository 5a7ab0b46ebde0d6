// Command buildworker builds the program for Cloudflare Workers into one folder: the files of the
// site and their headers, the HTTP API as js/wasm, the rules of rooms as a WebAssembly reactor,
// and scripts and settings. Build the site first (server/tools/buildsite).
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"parley/server/site"
	"parley/server/tools/wasm"
)

func main() {
	files, err := site.New(os.DirFS("server/site/dist"))
	if err == nil {
		err = build("build/worker", files)
	}
	if err != nil {
		log.Fatalf("buildworker: %v", err)
	}
}

// sources is relative to the top folder of the project. The other paths are relative to the folder that is built.
const (
	sources    = "server/worker"
	apiFolder  = "api"
	apiWasm    = "api/app.wasm" // the library expects this name
	roomWasm   = "room.wasm"
	siteFolder = "site"
)

// scripts are copied as they are.
var scripts = []string{"worker.mjs", "room.mjs", "rules.mjs", "local.mjs", "wrangler.jsonc", "package.json", "package-lock.json"}

// pages are files of the site that the Worker imports, because the API fills their slots.
var pages = []string{"index.html", "embed.html"}

// build writes everything that Wrangler deploys into the folder out.
func build(out string, files *site.Site) error {
	if err := writeSite(filepath.Join(out, siteFolder), files); err != nil {
		return fmt.Errorf("write the files of the site: %w", err)
	}
	for _, name := range pages {
		if err := write(filepath.Join(out, name), files.File(name)); err != nil {
			return err
		}
	}
	for _, name := range scripts {
		script, err := os.ReadFile(filepath.Join(sources, name))
		if err != nil {
			return err
		}
		if err := write(filepath.Join(out, name), script); err != nil {
			return err
		}
	}
	return buildPrograms(out)
}

// buildPrograms compiles the API and the rules of rooms into the folder out.
func buildPrograms(out string) error {
	// The library that the API is built with generates the scripts around it.
	scriptsOfAPI := exec.Command("go", "run", "github.com/syumai/workers/cmd/workers-assets-gen", "-mode=go", "-o", filepath.Join(out, apiFolder))
	scriptsOfAPI.Stdout, scriptsOfAPI.Stderr = os.Stderr, os.Stderr
	if err := scriptsOfAPI.Run(); err != nil {
		return fmt.Errorf("make the scripts of the API: %w", err)
	}
	linked := filepath.Join(filepath.Dir(out), "linked")
	api, err := wasm.Program{System: "js", Package: "./" + sources + "/api"}.Build(linked)
	if err == nil {
		err = write(filepath.Join(out, apiWasm), api)
	}
	if err != nil {
		return err
	}
	// A reactor: a module whose functions are called, without a main that runs.
	room, err := wasm.Program{System: "wasip1", Package: "./" + sources + "/room", Flags: []string{"-buildmode=c-shared"}}.Build(linked)
	if err != nil {
		return err
	}
	return write(filepath.Join(out, roomWasm), room)
}

// writeSite makes a folder hold the site's files and nothing else, and the headers that they
// have. Cloudflare compresses them itself. Only the assets that package offline puts into its pages are also written
// compressed.
func writeSite(folder string, files *site.Site) error {
	if err := os.RemoveAll(folder); err != nil {
		return err
	}
	names := files.Names()
	for _, name := range files.Names() {
		if path.Dir(name) == "assets" && path.Ext(name) != ".js" && files.File(name+".gz") != nil {
			names = append(names, name+".gz")
		}
	}
	for _, name := range names {
		if err := write(filepath.Join(folder, name), files.File(name)); err != nil {
			return err
		}
	}
	headers, err := site.EdgeHeaders(files.Names())
	if err != nil {
		return err
	}
	return write(filepath.Join(folder, "_headers"), []byte(headers))
}

// write writes a file, and creates its folder if needed.
func write(file string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
