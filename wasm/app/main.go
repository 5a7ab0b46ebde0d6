//go:build js

// Command app is the program that every visitor downloads. The browser compiles it once and instantiates it several
// times: on the main thread as the page, and in each Web Worker as an engine. The instances share code but no memory, so
// an engine's panic or garbage collection cannot stop the page. They exchange frames (package frame).
//
// The only argument selects the role: "page" (web/static/boot/program.js) or "engine" (web/static/worker.js). Package
// initializers run in every instance, so keep expensive work out of them.
package main

import (
	"os"

	"parley/web/app/browser"
)

func main() {
	limitGarbage()
	if os.Args[1] == "engine" {
		runEngine()
	} else {
		browser.Run()
	}
}
