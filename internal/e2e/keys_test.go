package e2e

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// TestExtendedKeysWhileDrawing presses keys that remove what has the focus while it is drawn. The browser then reports the
// lost focus in the middle of the drawing, which once ended the page.
func TestExtendedKeysWhileDrawing(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Size(1366, 650)
	p.elect()
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`[data-act="restart-all"]:not([hidden])`)
	p.Click(`[data-testid="client-1"]`)
	p.Press("\x1b")
	p.Press("3")
	p.Press("c")
	p.WaitFor(ByTest("node-3") + `:not([data-role="down"])`) // the keys have restarted the leader, N3
}

// TestExtendedKeysBetweenFrames types faster than the page draws. Each key must go where the input before it has sent the focus.
func TestExtendedKeysBetweenFrames(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Size(1366, 650)
	p.elect()
	p.pause()

	p.betweenFrames(func() {
		p.Click(ByTest("client-1"))
		p.Press("cas") // outside the field, these keys are shortcuts
		// Chrome's autofill sends a keydown that has none of the properties of a key.
		Eval[bool](p, `document.activeElement.dispatchEvent(new Event("keydown", {bubbles: true}))`)
	})
	if got := Eval[string](p, `document.querySelector("#typed")?.value ?? ""`); got != "cas" {
		t.Fatalf("the field of the menu that was just opened has %q, want %q", got, "cas")
	}

	p.betweenFrames(func() { p.Press(kb.Escape + "2c") })
	p.WaitFor(ByTest("node-2") + `[data-role="down"]`)
}

func TestExtendedEscapeWhileComposing(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	p.Click(`[data-page="script"]`)
	const isOpen = `!!document.querySelector("#script-text")?.checkVisibility()`
	p.Wait(isOpen)

	escape := func(properties string) {
		p.betweenFrames(func() {
			Eval[bool](p, `document.querySelector("#script-text").dispatchEvent(
				new KeyboardEvent("keydown", {key: "Escape", bubbles: true, `+properties+`}))`)
		})
	}
	for _, composing := range []string{"isComposing: true", "keyCode: 229"} {
		escape(composing)
		if !Eval[bool](p, isOpen) {
			t.Fatalf("Escape with %s closed the script editor", composing)
		}
	}

	escape("keyCode: 27")
	p.Wait("!" + isOpen)
}

// betweenFrames holds back animation frames while input runs. Input must not wait for the page to change.
func (p *Page) betweenFrames(input func()) {
	p.t.Helper()
	Eval[bool](p, `new Promise(resolve => {
		const request = requestAnimationFrame, held = [];
		window.requestAnimationFrame = callback => held.push(callback);
		window.releaseFrames = () => {
			window.requestAnimationFrame = request;
			held.forEach(callback => request(callback));
		};
		request(() => resolve(true)); // after the callbacks that were already scheduled
	})`)
	input()
	Eval[bool](p, `new Promise(resolve => { releaseFrames(); requestAnimationFrame(() => resolve(true)); })`)
}
