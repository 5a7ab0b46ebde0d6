package e2e

import (
	"testing"

	"parley/internal/tier"
)

// TestExtendedExperiments repeats a figure of a paper in workers, changes an experiment, and opens one of its runs.
func TestExtendedExperiments(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/experiments/flexible-cost")
	// Saving the published results needs no program.
	p.Wait(`(window.saved = [], HTMLAnchorElement.prototype.click = () => {}, URL.createObjectURL = (blob) => blob.text().then((text) => saved.push(text)), true)`)
	for _, file := range [][2]string{{"SVG", "<svg"}, {"PNG", "PNG"}, {"CSV", "seed,"}} {
		p.Click(`[data-action="save` + file[0] + `"]`)
		p.Wait(`saved.at(-1)?.includes(` + quote(file[1]) + `)`)
	}
	p.Wait(`!performance.getEntriesByType("resource").some((r) => r.name.includes(".wasm"))`)
	p.Wait(`window.finished = document.querySelector(".tables").textContent`)
	p.Click(`.controls [data-action="run"]`)
	p.WaitText(`[data-part="count"]`, "400 / 400")
	p.Wait(`document.querySelector(".tables").textContent === finished`) // js/wasm has computed what was stored natively
	p.Click(`[data-action="saveCSV"]`)
	p.Wait(`saved[3] === saved[2]`)

	// The snippet has look-alikes, and the saved picture has the title itself.
	p.Wait(`document.querySelector("textarea[data-part]").value = "title Is 1 < 2?\nseeds 1\nmeasure leaderless\nfor 400ms"`)
	p.Click(`.controls [data-action="run"]`)
	p.WaitText(`[data-part="count"]`, "1 / 1")
	p.Click(`[data-action="embed"]`)
	p.Wait(`/ alt="Is 1 ＜ 2[^"]*" width="[1-9]\d+" height="[1-9]\d+"/.test(document.querySelector(".offer textarea").value)`)
	p.Wait(`saved.at(-1).includes('aria-label="Is 1 &lt; 2?')`)

	p.Wait(`document.querySelector("textarea[data-part]").value = "seeds 1000000\nmeasure leaderless from 1s\nuntil elected\nat 1s crash leader"`)
	p.Click(`.controls [data-action="run"]`)
	p.WaitText(`[data-part="count"]`, "/ 1000000")
	p.Click(`[data-action="pause"]`)
	p.WaitFor(`[data-state="paused"]`)
	p.Wait(`window.open = (address) => { window.opened = address }`)
	p.Wait(`document.querySelector("[data-same]").hash === location.hash`)
	// The picture may still be replaced, so the script finds a point and clicks it in one step.
	p.Wait(`(() => {
		const point = document.querySelector("circle[data-run]"), {x, y} = point?.getBoundingClientRect() ?? {};
		for (const type of ["pointerdown", "click"]) {
			point?.dispatchEvent(new PointerEvent(type, {bubbles: true, pointerType: "mouse", clientX: x, clientY: y}));
		}
		return window.opened && (location.href = opened);
	})()`)
	p.WaitText("#origin", "Same as recorded")
	p.WaitText("#headline", "No leader")
}
