// Package e2e tests the real program in a real browser: the parley binary on a loopback port, and Chromium with a
// new profile for each page. The tests click and type as people do, and wait for states instead of sleeping.
//
// A page load costs seconds, so a test belongs here only if it needs a browser: layout, input, downloads, workers,
// frames or sockets. The page's logic is tested in the packages of web/app. `make test` runs only four main paths.
// All others are named TestExtended…, and `make test-all` adds them, with Firefox, WebKit and workerd. A plain go test
// skips them all: see [parley/internal/tier].
//
// After a click, a test waits for its consequence. One journey does that for the main buttons, in each browser.
//
// A test begins with
//
//	t.Parallel()
//	p := Open(t, "/")
//
// Such a page runs with V8's baseline compiler, and in chromium-headless-shell if that is installed. Benchmarks, the
// journey and other callers of NewInFullBrowser get Chromium as visitors have it. Whatever the desktop's settings,
// every browser starts with English, UTC and a light theme.
//
// Tests that assert which nodes of a room have crashed are not parallel, because the relay drops a tab that stalls.
//
// An error on the page's console, or anything that the Content-Security-Policy refuses, fails the test unless
// p.Expect announced it. A test that fails leaves a screenshot under build/failures.
//
// Two environment variables choose the programs:
//
//	PARLEY_PROGRAM   the parley binary; by default it is built first, provided that PARLEY_TESTS is set
//	PARLEY_CHROMIUM  the browser of all tests; by default the first Chromium or Chrome that starts (see .ci/chromium)
package e2e
