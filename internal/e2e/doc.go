// Package e2e tests the real program in a real browser: the parley binary on a loopback
// port, and one Chromium with a new profile for each page. Its tests click and type as people
// do. They wait for states, and never sleep. They are parallel, because they mostly wait for a
// simulation to play. The exception is the tests in which browser tabs host the nodes of a room:
// the server replaces a tab that needs more than ten seconds for a step, so these tests run alone.
//
// A test begins with
//
//	t.Parallel()
//	p := Open(t, "/")
//
// An error on the page's console, or anything that the Content-Security-Policy refuses, fails
// the test, unless p.Expect announced it. A test that fails leaves a screenshot under
// build/failures.
//
// Tests that only use the methods of [Page] do not depend on Chromium. Code that needs its debugging protocol (to delay
// requests, to simulate touches) is in the test files that import cdproto.
//
// Firefox and WebKit are driven through their own automation protocols (engines_test.go), for one short pass
// through the page.
//
// Two environment variables choose the programs:
//
//	PARLEY_PROGRAM   the parley binary; by default it is built first
//	PARLEY_CHROMIUM  the browser; by default chromium, chromium-browser or google-chrome
package e2e
