package e2e

import (
	"os"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// firstScreen lists the controls in the window, and the words outside the pictures. Nodes and clients count as controls,
// and so does any other picture that takes the focus. A segmented choice counts as one.
const firstScreen = `(() => {
	const isShown = (e) => {
		const box = e.getBoundingClientRect();
		return e.checkVisibility({visibilityProperty: true, opacityProperty: true}) && box.width > 1 && box.bottom > 0 && box.top < innerHeight;
	};
	const controls = [...document.querySelectorAll('a[href], button:not(.segmented *), .segmented, input, select:not(.segmented *), textarea, summary, [role=slider], #story, [data-testid^="node-"], [data-testid^="client-"]')]
		.filter(isShown).map((e) => e.id || e.dataset.testid || e.dataset.act || e.textContent.trim() || e.outerHTML);
	const words = [];
	for (const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT); walker.nextNode();) {
		const parent = walker.currentNode.parentElement;
		if (!parent.closest(".surface") && (parent.matches("option") ? parent.selected && isShown(parent.closest("select")) : isShown(parent))) {
			words.push(...walker.currentNode.data.split(/\s+/).filter((word) => /\w/.test(word)));
		}
	}
	return [controls, words];
})()`

// The first screen stays calm, on a laptop and on a phone, also after the first election.
func TestFirstScreen(t *testing.T) {
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(1440, 900)
	p.Go("/")
	p.elect()
	p.WaitFor("[data-testid=story-line]")
	p.pause()
	for _, limit := range []struct{ width, height, controls int }{{1440, 900, 40}, {390, 664, 24}} {
		p.Size(limit.width, limit.height)
		p.Wait(allDrawn)
		screen := Eval[[2][]string](p, firstScreen)
		t.Logf("%d px: %d controls, %d words", limit.width, len(screen[0]), len(screen[1]))
		if n := len(screen[0]); n > limit.controls || n < 15 {
			t.Errorf("at %d px there are %d controls, want 15 to %d: %q", limit.width, n, limit.controls, screen[0])
		}
		if h := Eval[int](p, `document.querySelector("#ring").clientHeight`); limit.width < limit.height && h < limit.height/2 {
			t.Errorf("at %d px the cluster is %d px tall, want half of the window", limit.width, h)
		}
		words := []string{"Raft", "Paxos", "keep the same data"}
		if limit.width > limit.height { // a phone has "Run in tabs" in a menu
			words = append(words, "tabs")
		}
		for _, word := range words {
			if !strings.Contains(strings.Join(screen[1], " "), word) {
				t.Errorf("at %d px the screen does not say %q", limit.width, word)
			}
		}
		if n := len(screen[1]); n > 150 {
			t.Errorf("at %d px there are %d words, want at most 150: %s", limit.width, n, screen[1])
		}
		if n := Eval[int](p, `document.querySelectorAll("[role=tab]").length`); n != 5 {
			t.Errorf("at %d px there are %d tabs, want 5", limit.width, n)
		}
	}
}

// axe finds no violation on any kind of page, in any tab of the side panel, or in a menu or dialog, in either theme.
func TestExtendedAccessibility(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	axe, err := os.ReadFile(nodeModules + "/axe-core/axe.min.js")
	if err != nil {
		t.Fatalf("axe is missing; make test-all installs it: %v", err)
	}
	p := New(t, Serve(t))
	p.Size(1440, 900)
	check := func(what string) {
		t.Helper()
		if !Eval[bool](p, `"axe" in window`) {
			Eval[bool](p, string(axe)+"\n;true")
		}
		for _, theme := range []string{"light", "dark"} {
			violations := Eval[[]string](p, `(document.documentElement.dataset.theme = "`+theme+`", axe.run({iframes: false, preload: false, resultTypes: ["violations"]})).then(
				(r) => r.violations.map((v) => v.id + ": " + v.nodes.slice(0, 3).map((n) => n.html.slice(0, 160) + " " + n.failureSummary).join("; ")))`)
			if len(violations) > 0 {
				t.Errorf("%s, %s:\n%s", what, theme, strings.Join(violations, "\n"))
			}
		}
	}
	p.Go("/")
	p.elect()
	p.pause()
	check("the playground")
	for _, button := range []string{"#tab-events", "#tab-state", "#tab-rules", "#page-code", "#page-go", "#tab-settings", "#tools", "#share"} {
		p.Click(button)
		p.WaitFor(button + `:is([aria-selected=true], [aria-pressed=true], [aria-expanded=true])`)
		check(button)
	}
	p.Go("/learn/leader-crash/3")
	p.Wait(drawn)
	check("a lesson")
	for _, path := range []string{"/learn", "/learn/raft-and-paxos", "/why", "/why/odd", "/experiments"} {
		p.Go(path)
		check(path)
	}
}

// A line of the story opens its messages, by mouse and by keyboard, and stays in place until Escape.
func TestExtendedStoryOpensTheFlow(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Size(1366, 650)
	p.Go("/")
	p.elect()
	p.pause()
	const line = `[data-testid="story-line"][tabindex="0"]`
	byKeyboard := func(selector string) {
		p.Wait(`(document.querySelector('` + selector + `').focus(), document.activeElement.matches('` + selector + `'))`)
		p.Press(kb.Enter)
	}
	for _, open := range []func(string){p.Click, byKeyboard, p.Click, byKeyboard} {
		p.WaitFor(line)
		open(line)
		p.WaitFor(ByTest("flow-steps"))
		p.WaitFor(line + `[aria-pressed="true"]`)
		p.Press(kb.Escape)
		p.WaitFor(line + `[aria-pressed="false"]`)
		p.Click(`[data-picture="ring"]`)
	}
}
