// Command cloudflare builds the program for Cloudflare Workers into one folder: the files of the
// site and their headers, the HTTP API as js/wasm, the logic of rooms as a WebAssembly reactor,
// and scripts and settings. Build the site first (internal/build/site).
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"parley/internal/build/wasm"
	"parley/server/site"
)

func main() {
	files, err := site.New(os.DirFS("server/site/dist"))
	if err == nil {
		err = build("build/worker", files)
	}
	if err != nil {
		log.Fatalf("build/cloudflare: %v", err)
	}
}

// sourceFolder is relative to the top folder of the project. The other paths are relative to the output folder.
const (
	sourceFolder = "server/cloudflare"
	apiFolder    = "api"
	apiWasm      = "api/app.wasm" // github.com/syumai/workers expects this name
	roomWasm     = "room.wasm"
	siteFolder   = "site"
)

// copiedFiles are copied unchanged from sourceFolder.
var copiedFiles = []string{
	"worker.mjs", "gate.mjs", "pictures.mjs", "retry.mjs", "room.mjs", "rules.mjs", "settings.mjs", "local.mjs",
	"wrangler.jsonc", "package.json", "package-lock.json",
}

// templatePages are files of the site that the Worker imports, because the API fills in parts of them.
var templatePages = []string{"index.html", "embed.html"}

// build writes everything that Wrangler deploys into the folder out.
func build(out string, files *site.Site) error {
	if err := writeSite(filepath.Join(out, siteFolder), files); err != nil {
		return fmt.Errorf("write the files of the site: %w", err)
	}
	for _, name := range templatePages {
		if err := writeFile(filepath.Join(out, name), files.File(name)); err != nil {
			return err
		}
	}
	for _, name := range copiedFiles {
		content, err := os.ReadFile(filepath.Join(sourceFolder, name))
		if err != nil {
			return err
		}
		if err := writeFile(filepath.Join(out, name), content); err != nil {
			return err
		}
	}
	return buildPrograms(out)
}

// buildPrograms compiles the API and the logic of rooms into the folder out.
func buildPrograms(out string) error {
	// The library syumai/workers generates the scripts that load the API.
	generateScripts := exec.Command("go", "run", "github.com/syumai/workers/cmd/workers-assets-gen",
		"-mode=go", "-o", filepath.Join(out, apiFolder))
	generateScripts.Stdout, generateScripts.Stderr = os.Stderr, os.Stderr
	if err := generateScripts.Run(); err != nil {
		return fmt.Errorf("make the scripts of the API: %w", err)
	}
	linkedFolder := filepath.Join(filepath.Dir(out), "linked")
	api, err := wasm.Program{GOOS: "js", Package: "./" + sourceFolder + "/api"}.Build(linkedFolder)
	if err == nil {
		err = writeFile(filepath.Join(out, apiWasm), api)
	}
	if err != nil {
		return err
	}
	// A reactor is a module that only exports functions. Its main does not run.
	reactor := wasm.Program{GOOS: "wasip1", Package: "./" + sourceFolder + "/room", Flags: []string{"-buildmode=c-shared"}}
	room, err := reactor.Build(linkedFolder)
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(out, roomWasm), room)
}

// writeSite replaces the content of a folder with the site's files and the file _headers. The files are not compressed,
// because Cloudflare does that. The assets that package offline embeds in its pages also get a copy in gzip.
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
		if err := writeFile(filepath.Join(folder, name), files.File(name)); err != nil {
			return err
		}
	}
	headers, err := site.EdgeHeaders(files.Names())
	if err != nil {
		return err
	}
	return writeFile(filepath.Join(folder, "_headers"), []byte(headers))
}

// writeFile writes a file, and creates its folder if needed.
func writeFile(file string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, content, 0o644)
}
