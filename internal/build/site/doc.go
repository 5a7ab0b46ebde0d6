// Command site builds the site that the server embeds: the WebAssembly programs, the pages
// and everything that they refer to, compressed where that makes them smaller.
//
//	go run ./internal/build/site            the site, lightly compressed
//	go run ./internal/build/site -release   the site, as small as it gets; this takes minutes
//	go run ./internal/build/site -sizes     the site and its sizes; only files with a budget are as small as in a release
//
// With -serve, which is `make dev`, it serves a draft of the same site from memory instead. A draft is not compressed,
// makes pictures and listings on request and tools.wasm in the background, and follows changes to web/static and content.
//
// # Assets
//
// The files of the site whose names carry a hash of their content are assets:
//
//   - the programs: app.wasm and tools.wasm
//   - wasm_exec.js, Go's loader
//   - example.wasm, an example of an engine that visitors write themselves and load into the page
//   - first-*.svg, animated pictures of the run that a new visitor sees
//   - listing-*.json, the Go of each algorithm (see package listing)
//   - en.txt and so on, the texts of each language (see package texts), and experiments.en.txt with those of experiments
//   - every file directly in web/static, and the other files below it that are not scripts
//
// # Scripts
//
// Each script in web/static and web/static/root is bundled with the modules that it imports, which are in other
// folders. Browsers run the result as a classic script, because boot.js must run before anything is painted. Scripts
// get facts about other assets as the object site:
//
//	site.texts           the files of texts by language: {"en": "/assets/en.txt"}
//	site.bytes           the sizes of the uncompressed programs: {"app.wasm": 4000000}
//	site.firstPictures   the animated pictures of the first run: {"wide-dark-en": "/assets/first-wide-dark-en.svg"}
//	site.listings        the Go of each algorithm: {"raft": "/assets/listing-raft.json"}
//	site.exampleDigest   the digest of example.wasm, in the form that a scenario script uses
//
// # References to assets
//
// In pages and in assets that are text, write /assets/NAME:
//
//	<link rel="stylesheet" href="/assets/page.css">
//	const worker = new Worker(inSite("/assets/worker.js"))
//
// The built site contains /assets/page.0123456789ab.css instead, so that browsers may cache
// the file for ever. The build fails for a name that is not an asset, and for a cycle of references.
//
// Scripts pass every path through inSite (web/static/shared/site.js), because the site may not be at the root of its host.
// Package site adapts the paths in pages.
//
// index.html and the files under web/static/root keep their names; browsers ask each time
// whether they have changed.
package main
