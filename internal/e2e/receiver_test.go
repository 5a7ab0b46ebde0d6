package e2e

import (
	"testing"

	"parley/internal/tier"
)

// isUncovered returns an expression that is true if the top and the bottom of an element can be seen without scrolling.
func isUncovered(selector string) string {
	return `(e => { const box = e.getBoundingClientRect();
		return [box.top + 2, box.bottom - 2].every(y => e.contains(document.elementFromPoint(box.left + box.width / 2, y)));
	})(document.querySelector(` + quote(selector) + `))`
}

func TestExtendedInvitationNeedsNoScrolling(t *testing.T) {
	tier.Extended.Require(t)
	s := serve(t, t.TempDir(), "-url", "http://parley.example")
	openDialog := func() *Page {
		p := NewInFullBrowser(t, s)
		p.Size(1366, 650)
		p.Go("/")
		p.WaitFor(leads)
		p.Wait(ready)
		p.Click("#room")
		return p
	}
	seeInvitation := func(p *Page) {
		t.Helper()
		for _, part := range []string{"#room-code", "#room-qr", "#room-copy"} {
			p.WaitFor(part) // the dialog is rendered a frame after the click
			p.Wait(isUncovered(part))
		}
	}

	p := openDialog()
	p.openNodeTab(`#rooming [data-act="node-tab"]`, "N")
	p.Click("#room")
	p.Click("#room-class")
	seeInvitation(p)

	p = openDialog()
	p.Click("#room-class")
	p.Type("#room-name", "Anna")
	p.Click(`#rooming [data-act="create"]`)
	seeInvitation(p)

	p.startRoom()
	p.WaitText("#room", "Room controls")
	p.Click("#room")
	seeInvitation(p)
}

func TestExtendedFigureOpensThePlaygroundAtItsMoment(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(hearFigures)
	p.Go("/example.html")

	address := ""
	for _, ms := range []string{"450", "610"} {
		p.Wait(`document.getElementById("crash").shadowRoot`)
		p.send("crash", `{type: "seek", to: "`+ms+`ms"}`)
		p.Wait(heard("crash", "time") + `.at(-1)?.t === ` + ms + `e6`)
		address = Eval[string](p, inFigure("crash", `(a => (a.dispatchEvent(new PointerEvent("pointerdown")), a.href))(root.querySelector("#open"))`))
	}
	p.visit(address)
	p.Wait(ready)
	if at := p.pause(); at != 610 {
		t.Errorf("%s opens at %d ms, want 610", address, at)
	}
}

// A browser draws between tasks. If each frame had its own, a slow page would never catch up with a fast room.
func TestExtendedWaitingFramesAreHandledInOneTask(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`window.Worker = class extends Worker {
		postMessage(message, transfer) { if (message.role === "engine") window.engineWorker ??= this; super.postMessage(message, transfer) }
	}`)
	p.Go("/#s=raft-leader-crash")
	p.Wait(ready)

	// The listener counts the frames of each task. A microtask runs only when the task's script has ended.
	Eval[bool](p, `window.batches = [];
		let count = 0;
		parley.engines[0].listen({frame() { count++ || queueMicrotask(() => { batches.push(count); count = 0 }) }});
		window.backlog = new MessageChannel();
		backlog.port1.onmessage = ({data}) => engineWorker.dispatchEvent(new MessageEvent("message", {data}));
		true`)
	for range 2 {
		Eval[bool](p, `batches.length = 0; for (let i = 0; i < 100; i++) backlog.port2.postMessage(new ArrayBuffer(1)); true`)
		p.Wait(`batches.reduce((sum, n) => sum + n, 0) >= 100`)
		if tasks := Eval[int](p, `batches.length`); tasks > 50 {
			t.Errorf("100 waiting frames took %d tasks", tasks)
		}
	}
}
