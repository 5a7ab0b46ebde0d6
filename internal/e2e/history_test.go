package e2e

import (
	"testing"

	"parley/internal/tier"
)

// storedInEntry is the recording that the current entry of the browser's history holds.
const storedInEntry = `(history.state?.["run.script"] ?? "")`

func TestExtendedBackWhileThePageStarts(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.pause()
	p.Press("1")
	p.Press("c")
	p.Wait(storedInEntry + `.includes("crash n1")`)
	p.pick("#algorithm", "multipaxos")
	p.Wait(storedInEntry + `.includes("engine multipaxos")`)

	// The program reads the entry's keys when it starts. It then yields by a timer without a delay, which waits for Back here.
	p.before(`const keys = Object.keys;
		Object.keys = (object) => {
			if (object === history.state && !window.wentBack) {
				window.wentBack = true;
				const isBack = new Promise((done) => addEventListener("popstate", done)), later = setTimeout;
				window.setTimeout = (f, ...rest) => (rest.length > 0 ? later(f, ...rest) : isBack.then(() => later(f)));
				history.back();
			}
			return keys(object);
		};`)
	p.Reload()
	p.WaitFor(`[data-testid="node-1"][data-role="down"]`)
	p.settle()
	if !Eval[bool](p, `window.wentBack && `+storedInEntry+`.includes("crash n1")`) {
		t.Error("the entry to which Back has led is overwritten")
	}

	Eval[bool](p, `(history.forward(), true)`)
	p.Wait(`document.querySelector("#algorithm").value === "multipaxos"`)
}

func TestExtendedEntriesAreWrittenSparingly(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.elect()
	Eval[bool](p, `(window.writes = [], history.replaceState = (...args) => {
		writes.push(performance.now());
		History.prototype.replaceState.apply(history, args);
	}, window.began = performance.now(), true)`)
	p.Wait(`performance.now() > began + 3000`)
	if count := Eval[int](p, `writes.length`); count > 1 {
		t.Errorf("mere playing has written the entry %d times", count)
	}

	// Seeking must neither exceed Safari's limit, nor delay the action that follows it.
	p.pause()
	for range 120 {
		Eval[bool](p, `document.body.dispatchEvent(new KeyboardEvent("keydown", {key: "ArrowRight", bubbles: true}))`)
		p.settle()
	}
	if count := Eval[int](p, `writes.filter((at) => at > writes.at(-1) - 30000).length`); count > 80 {
		t.Errorf("seeking has written the entry %d times in 30 seconds", count)
	}
	p.Press("1")
	p.Press("c")
	p.WaitFor(`[data-testid="node-1"][data-role="down"]`)
	if !Eval[bool](p, storedInEntry+`.includes("crash n1")`) {
		t.Error("the page shows an action that its entry lacks")
	}
}
