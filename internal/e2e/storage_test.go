package e2e

import (
	"strings"
	"testing"

	"parley/internal/tier"
)

// forbidStorage makes the getters of storage throw, as they do if the visitor blocks site data.
const forbidStorage = `for (const name of ["localStorage", "sessionStorage", "indexedDB"]) {
	Object.defineProperty(window, name, {get() { throw new DOMException("Access is denied.", "SecurityError") }});
}`

func TestExtendedStorageForbidden(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(forbidStorage)
	const running = `document.querySelector("#app")?.dataset.phase === "running"`
	const crashed = `[data-testid^="node-"][data-role="down"]`

	p.Go("/")
	p.elect()
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(crashed)
	p.pause()

	// Back leads from a lesson to the visitor's own run.
	for _, openLesson := range []func(){func() { p.Click("#invite") }, p.Forward} {
		openLesson()
		p.Wait(running + ` && document.querySelector("#card-progress")?.textContent`)
		p.Back()
		p.Wait(running + ` && !document.querySelector("#card")?.checkVisibility()`)
		p.WaitFor(crashed)
	}

	// The address carries the language, also when the page changes it.
	p.Click(`.site [data-language="zh"]`)
	p.Wait(`document.documentElement?.lang === "zh" && ` + running)
	p.Go("/learn/leader-crash?lang=zh")
	p.begin()
	p.Wait(running)
	p.Click("#card-on")
	p.Wait(`location.pathname.endsWith("/2") && location.search === "?lang=zh"`)
	p.Go("/learn?lang=zh")
	p.Wait(`location.pathname === "/learn/zh" && document.readyState === "complete"`)
	p.Click(`.site [data-language="en"]`)
	p.Wait(`location.pathname + location.search === "/learn?lang=en" && document.readyState === "complete"`)

	p.Go("/learn/leader-crash")
	p.begin()
	p.WaitText("#notices", "progress couldn’t be saved")
	p.Go("/learn/write-it-in-go")
	p.WaitText("#unsaved", "progress couldn’t be saved")

	p.Go("/practice")
	p.Click("[data-ready] .skills button")
	p.WaitFor("#board")

	p.Go("/embed?s=raft-leader-crash")
	p.Wait(running)
}

// fillStorage leaves no byte of localStorage free. The settings that it stores first are shorter than any new ones.
const fillStorage = `(() => {
	localStorage["parley.language"] = localStorage["parley.theme"] = localStorage["parley.keys"] = "";
	for (let size = 1 << 20, key = 0; size >= 1; ) {
		try { localStorage[key++] = "x".repeat(size) } catch { size >>= 1 }
	}
	try { for (;;) localStorage[0] += "x" } catch { return true }
})()`

// withFullStorage returns a page whose localStorage is full.
func withFullStorage(t *testing.T, s *Server) *Page {
	t.Helper()
	p := New(t, s)
	p.Go("/learn")
	Eval[bool](p, fillStorage)
	return p
}

func TestExtendedStorageFull(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := withFullStorage(t, Serve(t))
	const ready = `document.documentElement?.dataset.ready === "yes"`

	// The theme lasts for the page, in the pictures too.
	const ink = `document.querySelector('[data-testid="node-1"] circle + circle')?.getAttribute("fill")`
	p.Go("/#s=raft-leader-crash&t=0s")
	p.Wait(ready + ` && ` + ink)
	light := Eval[string](p, ink)
	p.Click("#theme")
	p.Wait(ink + ` !== ` + quote(light))

	p.Click(`.site [data-language="zh"]`)
	p.Wait(`document.documentElement?.lang === "zh" && ` + ready)
	if got := Eval[string](p, `location.search + location.hash + window.name`); got != "?lang=zh#s=raft-leader-crash&t=0s" {
		t.Errorf("the address and the window's name are %q", got)
	}

	// Once there is room again, a new choice replaces the one in the address.
	Eval[bool](p, `(localStorage.removeItem(0), true)`)
	p.Click(`.site [data-language="en"]`)
	p.Wait(`document.documentElement?.lang === "en" && location.search === "" && ` + ready)
}

// The page that a tab showed before, or a link's target, can give the window any name.
func TestExtendedWindowNameIsNotRead(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`window.name = "parley.homework.own=AAUEAwECBAQCAQIEAgECBAEBAwIBAw&parley.lesson.leader-crash=done"`)

	p.Go("/learn")
	p.Wait(`document.readyState === "complete"`)
	if state := Eval[string](p, `document.querySelector('[data-unit="lesson.leader-crash"] .state').textContent`); state != "" {
		t.Errorf("a lesson that was never opened is marked %q", state)
	}

	p.Go("/homework")
	p.Click("#assign .main:enabled")
	p.WaitFor("#assigned")
	if n := Eval[int](p, `document.querySelectorAll("#own .problem").length`); n != 0 {
		t.Errorf("the page lists %d problems that the teacher never added", n)
	}
}

func TestExtendedOwnProblemWithFullStorage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := withFullStorage(t, Serve(t))
	p.Go("/practice")
	p.Click("#practice-own")
	p.WaitFor("#setup-log")
	p.Click(`[data-example="7"]`)
	p.WaitText("#setup-answers", "N7")

	p.Click("#setup-homework button")
	p.Wait(`/couldn’t be saved|homework \(1\)/.test(document.body.innerText)`)
	if text := p.Text("#setup-homework"); strings.Contains(text, "(1)") {
		t.Errorf("the problem seems to be saved: %q", text)
	}
}

func TestExtendedRoomWithFullStorage(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	server := serve(t, t.TempDir(), "-room-idle", "90m")
	p := withFullStorage(t, server)
	p.Go("/")
	p.elect()
	p.createRoom(server)
	for _, want := range []string{"can’t remember that you own this room", "ends 90 minutes after the last person leaves"} {
		if text := Eval[string](p, `document.querySelector("#rooming").innerText`); !strings.Contains(text, want) {
			t.Fatalf("the dialog lacks %q: %s", want, text)
		}
	}

	Eval[bool](p, `(navigator.clipboard.writeText = async (text) => { window.copied = text }, true)`)
	p.Click("#room-unsaved button")
	p.WaitText("#room-unsaved button", "Copied")
	link := Eval[string](p, `copied`)
	p.startRoom()

	// The link makes an owner even in a browser that stores nothing.
	other := New(t, server)
	other.before(forbidStorage)
	other.Go(strings.TrimPrefix(link, server.URL))
	other.WaitFor(`#rooming[data-kind="join"]`)
	other.Type("#room-name", "Anna")
	other.Click(`#rooming [data-act="watch"]`)
	other.WaitFor(`.roombar [data-act="pause"]`)
	other.WaitText("#notices", "Keep the owner link")
}
