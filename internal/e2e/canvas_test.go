package e2e

import (
	"bytes"
	"context"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"parley/internal/tier"
)

// paused is a moment of a run with much to draw.
const paused = "engine raft\nnodes 5\nclients 2\nseed 11\nloss 4% copies 2% reorder 3% disk 1ms pace 40/s\n" +
	"at 700ms crash n1\nat 900ms cut n2 > n3\nat 1s request c1: set x 3\nat 1.2s partition n1 n4 | n2 n3 n5\n"

// The canvases look the same whether a worker draws them or the page does. The second browser has no canvas for
// workers.
func TestExtendedCanvasWorker(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	look := func(p *Page) (png []byte) {
		t.Helper()
		p.do("take a picture", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) (err error) {
			png, err = chromedp.Run(ctx, chromedp.CaptureScreenshot())
			return err
		}))
		return png
	}
	open := func(prepare string) *Page {
		p := New(t, Serve(t))
		p.before(prepare)
		p.keep(paused, "1300000000", "1500000000", "no")
		p.Go("/")
		p.Wait(drawn)
		// These have no canvas, but edges between two pixels, which browsers round differently.
		Eval[bool](p, `(() => {
			const sheet = new CSSStyleSheet();
			sheet.replaceSync("button, input, select, .top, .transport { visibility: hidden !important }");
			document.adoptedStyleSheets.push(sheet);
			return true;
		})()`)
		return p
	}
	beside, own := open(""), open("delete window.OffscreenCanvas")
	if said := Eval[string](beside, `(() => { try { return String(document.querySelector("#ring canvas").getContext("2d")) } catch (error) { return error.name } })()`); said != "InvalidStateError" {
		t.Errorf("the ring's canvas is the page's (%s), where the worker should have it", said)
	}
	own.Wait(`(() => {
		const canvas = document.querySelector("#ring canvas");
		const pixels = new Uint32Array(canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height).data.buffer);
		return pixels.some(v => v !== pixels[0]);
	})()`)
	for end := time.Now().Add(patience); !bytes.Equal(look(beside), look(own)); {
		if time.Now().After(end) {
			beside.Screenshot("build/failures/canvas-worker.png")
			own.Screenshot("build/failures/canvas-page.png")
			t.Fatal("a run looks different where the canvases are drawn by a worker: see build/failures/canvas-*.png")
		}
	}
}

// A canvas is opaque, so it must take the color of the page behind it, also when the theme of a paused page changes.
func TestExtendedCanvasBackground(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.keep(paused, "1300000000", "1500000000", "no")
	p.Go("/")
	p.Wait(drawn)
	for range 2 {
		p.Wait(`[["#ring", ".ringbox"], ["#scrubber", ".time"]].every(([surface, box]) => {
			const canvas = document.querySelector(surface + " canvas"), g = new OffscreenCanvas(1, 1).getContext("2d");
			if (!canvas) return false;
			g.drawImage(canvas, 1 - canvas.width, 1 - canvas.height);
			const corner = g.getImageData(0, 0, 1, 1).data.slice(0, 3).join(", ");
			return getComputedStyle(document.querySelector(box)).backgroundColor === "rgb(" + corner + ")";
		})`)
		p.Click("#theme")
	}
}

// The worker gets more lists than it can draw. The definitions in the lists that it skips are not lost.
func TestExtendedCanvasKeepsUp(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Wait(ready)
	p.Wait(`(() => {
		const host = document.createElement("div");
		host.style.cssText = "position:fixed;inset:0;width:8px;height:8px";
		document.body.append(host);
		const surface = parleyPainter.surface(host, ["canvas"]), canvas = surface.layers[0].canvas;
		surface.resize(8, 8, 1);
		const fill = (ink, color) => [2 | ink << 8, color, 0, 0, 0, 0, 0];
		const rect = (ink) => [4, 0, 10 | ink << 8 | 255 << 24, 0, 0, ...new Uint32Array(new Float32Array([8, 8, 0]).buffer)];
		const lists = [[1, ...fill(0, 0xff0000ff), ...rect(0)]];
		for (let i = 1; i < 50; i++) lists.push([...fill(i, i << 24 | 255), ...rect(i)]);
		lists.push([...fill(50, 0x0000ffff), ...rect(20)]); // what another list defined
		for (const list of lists) {
			const words = new Uint8Array(Uint32Array.from(list).buffer);
			surface.bytes.set(words);
			surface.draw(words.length);
		}
		window.drawn = () => {
			const g = new OffscreenCanvas(8, 8).getContext("2d");
			g.drawImage(canvas, 0, 0);
			return [...g.getImageData(4, 4, 1, 1).data].join();
		};
		return true;
	})()`)
	p.Wait(`drawn() === "20,0,0,255"`)
}

// The static ring stays visible until the program has drawn the ring of the run.
func TestExtendedStaticRing(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`
		window.looks = [];
		new MutationObserver(() => {
			if (!document.querySelector(".time")) return; // the document is not all there
			const ring = document.querySelector("#ring");
			const look = ring === null ? "no host" : ring.querySelector("svg.static") ? "static" : ring.querySelector("[data-node]") ? "drawn" : "empty";
			if (looks.at(-1) !== look) looks.push(look);
		}).observe(document, {childList: true, subtree: true});
	`)
	p.Go("/")
	p.Wait(drawn)
	if looks := Eval[string](p, `looks.join()`); looks != "static,drawn" {
		t.Errorf("the ring looked %s, one after the other; want static,drawn", looks)
	}
}
