package e2e

import (
	"context"
	"strconv"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// before runs a script in each document before the page's own scripts do.
func (p *Page) before(script string) {
	p.t.Helper()
	p.do("add a script", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: script})
		return err
	}))
}

// refuse makes every request for a URL of the pattern fail, until allow is called.
func (p *Page) refuse(pattern string) {
	p.t.Helper()
	if err := chromedp.Listen(p.Context, func(event any) {
		if e, ok := event.(*fetch.EventRequestPaused); ok {
			go chromedp.Run(p.Context, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
				_, err := cdp.Call(ctx, tab, fetch.FailRequest, fetch.FailRequestParams{RequestID: e.RequestID, ErrorReason: "ConnectionFailed"})
				return err
			}))
		}
	}); err != nil {
		p.t.Fatal(err)
	}
	p.do("refuse "+pattern, chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, fetch.Enable, fetch.EnableParams{Patterns: []*fetch.RequestPattern{{URLPattern: pattern}}})
		return err
	}))
}

func (p *Page) allow() {
	p.t.Helper()
	p.do("refuse nothing more", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, fetch.Disable, cdp.Empty{})
		return err
	}))
}

// When a page loses its engine, it says so, and continues the same run on request.
func TestExtendedEngineLost(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`globalThis.workers = []; // those of engines
		globalThis.Worker = class extends Worker { constructor(...a) { super(...a); if (a[0].includes("/worker.")) workers.push(this) } }`)
	p.Go("/")
	p.elect()
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`[data-testid^="node-"][data-role="down"]`)
	at := p.pause()
	state := p.cluster()
	p.Expect("the engine is gone")
	Eval[bool](p, `(workers[0].postMessage({length: 2 ** 45}), true)`) // nothing can hold so many bytes
	p.WaitFor(`#notices [data-kind="lost"] button`)
	p.Click(`#notices [data-kind="lost"] button`)
	p.Wait(`workers.length === 2 && !document.querySelector('#notices [data-kind="lost"]')`)
	p.Wait(`document.querySelector("#app").dataset.phase === "running"`)
	if again := p.cluster(); again != state || p.now() != at {
		t.Errorf("with another engine: %d ms and %s; before: %d ms and %s", p.now(), again, at, state)
	}
	p.Click("#play")
	p.WaitFor(leads) // it goes on
}

// TestExtendedProgramCrashed lets the page's program crash while a run plays. The page says so, and the run is there again
// with the last action when the visitor restarts it.
func TestExtendedProgramCrashed(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	leader := ByTest("node-" + strconv.Itoa(p.attribute(leads, "data-node")))
	at := p.now()
	p.Click(`[data-act="crash-leader"]`)
	p.Wait(`sessionStorage.getItem("parley.run.script").includes("crash")`)
	for _, text := range []string{"on purpose", "exit code", "the program ended", "already exited"} {
		p.Expect(text)
	}
	Eval[chromedp.Void](p, `new Promise((done) => {
		const ask = requestAnimationFrame;
		requestAnimationFrame = () => {
			requestAnimationFrame = ask;
			setTimeout(done);
			throw new Error("on purpose");
		};
	})`)
	p.WaitText("#boot-text", "Your run is saved and will be restored when you restart")
	p.Click("#boot-again")
	p.Wait(`document.documentElement?.dataset.ready === "yes"`)
	if again := p.now(); again < at {
		t.Errorf("the run is back at %d ms; the leader was stopped after %d ms", again, at)
	}
	p.WaitFor(leader + `[data-role="down"]`)
}

// If the program cannot be downloaded, the page says so and offers another try.
func TestExtendedNoEngine(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Expect("parley: load")
	p.Expect("Failed to load resource")
	p.refuse("*/app.*.wasm")
	p.Go("/")
	p.Wait(`document.body.innerText.includes("failed to load")`)
	p.allow()
	p.Click("#boot-again")
	p.Wait(`document.documentElement?.dataset.ready === "yes"`)
	p.elect()
}

// TestExtendedNoWebAssembly loads the page where there is no WebAssembly: it says so.
func TestExtendedNoWebAssembly(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`delete globalThis.WebAssembly`)
	p.Expect("WebAssembly")
	p.Go("/")
	p.Wait(`document.body.innerText.includes("cannot run WebAssembly")`)
}

// A browser that lacks an essential feature is told so in the visitor's language, and gets no button to try again.
func TestExtendedAnOldBrowserIsToldSo(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	server := Serve(t)
	const noContainers = `CSS.supports = (condition) => !condition.includes("container")`
	for _, c := range []struct{ lack, path, want string }{
		{`delete CanvasRenderingContext2D.prototype.roundRect`, "/embed?s=raft-leader-crash", "too old"},
		{`delete globalThis.DecompressionStream`, "/learn/leader-crash", "too old"},
		{noContainers, "/", "too old"},
		{noContainers, "/embed?lesson=leader-crash&lang=zh", "浏览器太旧"},
	} {
		p := New(t, server)
		p.before(c.lack)
		p.Expect("parley: old")
		p.Go(c.path)
		p.Wait(`document.body.innerText.includes("` + c.want + `")`)
		if Eval[bool](p, `document.querySelector("#boot-again").checkVisibility()`) {
			t.Errorf("%s offers a restart, which cannot help", c.path)
		}
	}
}

// Safari and Firefox throw if a page changes its address too often.
func TestExtendedAddressRefused(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	p.pause()
	Eval[bool](p, `(history.pushState = history.replaceState = () => { throw new DOMException("Too many calls.", "SecurityError") }, true)`)

	p.Click("#invite")
	p.still("Step 1 ")
	p.Click("#card-on")
	p.still("Step 2 ")
	if at := p.address(); at != "/" {
		t.Fatalf("the address has changed to %s", at)
	}

	// The address catches up.
	Eval[bool](p, `delete history.pushState && delete history.replaceState`)
	p.Click("#card-back")
	p.still("Step 1 ")
	p.Wait(`location.pathname.startsWith("/learn/")`)
}

// A browser throws if it is asked to capture a pointer that is gone, or to navigate a tab that shows another site.
func TestExtendedOtherCallsRefused(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.fingers()
	p.Go("/")
	p.elect()
	p.pause()
	Eval[bool](p, `(() => {
		window.refusals = new Set();
		const refuse = (name) => () => { refusals.add(name); throw new DOMException("Refused.", name) };
		Element.prototype.setPointerCapture = refuse("NotFoundError");
		Element.prototype.hasPointerCapture = () => false;
		parley.outside.reserve = () => refuse("SecurityError");
		return true;
	})()`)

	at := p.middle("#scrubber")
	p.touch(input.DispatchTouchEventTypeTouchStart, at)
	for _, dx := range []float64{40, 60, 80} {
		p.touch(input.DispatchTouchEventTypeTouchMove, [2]float64{at[0] - dx, at[1]})
		p.settle()
	}
	p.touch(input.DispatchTouchEventTypeTouchEnd)
	p.Wait(`refusals.has("NotFoundError")`)

	p.Click("#room")
	p.Click(`#rooming [data-act="node-tab"]`)
	p.Wait(`refusals.has("SecurityError")`)
	p.Click(ByTest("node-2") + " circle")
	p.WaitText(`#pop[data-kind="node"]`, "N2")
}

func TestExtendedLessonOffline(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	p.pause()
	p.Expect("ERR_CONNECTION_FAILED")
	p.refuse("*/learn/*.txt")
	Eval[bool](p, `(globalThis.tries = 0, globalThis.fetch = new Proxy(fetch, {
		apply: (call, _, [url, ...more]) => call(url, ...more).finally(() => tries += String(url).includes("/learn/")),
	}), true)`)

	p.Click("#invite")
	for _, tries := range []string{"1", "2"} {
		p.Wait(`tries === ` + tries)
		p.WaitText("#card-title", "could not be loaded")
		p.WaitText("#card-on", "Try again")
		if tries == "2" {
			p.allow()
		}
		p.Click("#card-on:enabled")
	}
	p.Wait(`document.querySelector("#card-progress").textContent && !document.querySelector("#card").textContent.includes("Try again")`)
}
