package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// picture returns every visible shape of the cluster, in the order of the markup.
func (p *Page) picture() string {
	p.t.Helper()
	return Eval[string](p, `[...document.querySelectorAll("#ring svg *")].filter(e => e.childElementCount === 0 && e.checkVisibility())
		.map(e => e.outerHTML.replace(/ (id|style|tabindex|aria-[a-z]+)="[^"]*"/g, "")).sort().join("\n")`)
}

// share opens the Share dialog and waits for the run's link, whose arrival moves and replaces the dialog's buttons.
func (p *Page) share() {
	p.t.Helper()
	p.Click("#share")
	p.WaitFor("#save-recording:enabled")
}

// value returns the content of a field.
func (p *Page) value(selector string) string {
	p.t.Helper()
	p.WaitFor(selector)
	return Eval[string](p, `document.querySelector(`+quote(selector)+`).value`)
}

// address returns the address bar without the site.
func (p *Page) address() string {
	p.t.Helper()
	return strings.TrimPrefix(Eval[string](p, `location.href`), p.Server.URL)
}

// sendable makes a run by hand and opens the dialog that shares it.
func sendable(t *testing.T) *Page {
	t.Helper()
	p := Open(t, "/")
	p.elect()
	p.Click("#tab-state")
	p.Click("#page-clients")
	p.Wait(writeAnswered(1))
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`[data-role="down"]`)
	p.WaitFor(leads)
	p.Click(`[data-act="request"]`)
	p.Wait(writeAnswered(2))
	p.pause()
	if at := p.address(); at != "/" {
		t.Errorf("before it was shared, the run has the address %s", at)
	}
	// The server listens on this computer only. The page is told that others reach it.
	Eval[bool](p, `(parley.outside.sites = async (done) => done(await parley.outside.serverURL(), true), true)`)
	p.share()
	p.WaitFor("#share-link")
	return p
}

const tick = `#origin[data-state="same"]`

// TestSharedRun makes a run by hand and shares it. In a fresh profile its link shows the
// same picture, and the page says that it is the same run.
func TestSharedRun(t *testing.T) {
	t.Parallel()
	p := sendable(t)
	link := p.value("#share-link")
	if at := p.Server.URL + p.address(); at != link {
		t.Errorf("the address bar has %s, the link is %s", at, link)
	}
	here, state, picture := p.now(), p.cluster(), p.picture()
	if len(picture) < 1000 || !strings.Contains(state, "leader") {
		t.Fatalf("there is nothing to compare: %s\n%s", state, picture)
	}

	other := New(t, p.Server)
	other.Go(strings.TrimPrefix(link, p.Server.URL))
	other.Wait(ready)
	other.WaitFor(tick)
	same := func(what string, q *Page) {
		t.Helper()
		if at, again := q.now(), q.cluster(); at != here || again != state {
			t.Errorf("%s: %d ms and %s; what was shared: %d ms and %s", what, at, again, here, state)
		}
		if again := q.picture(); again != picture {
			t.Errorf("%s: another picture:\n%s\n\nwhat was shared:\n%s", what, again, picture)
		}
	}
	same("in a fresh profile", other)

	// The short link shows it too.
	p.Click("#make-short")
	short := p.value("#share-short")
	if !strings.HasPrefix(short, p.Server.URL+"/s/") || len(short) > len(p.Server.URL)+60 {
		t.Errorf("the short link is %s", short)
	}
	other.Go(strings.TrimPrefix(short, p.Server.URL))
	other.Wait(ready)
	other.WaitFor(tick)
	same("by the short link", other)
}

// TestExtendedAddresses goes from a run to scenarios and back by the browser's own buttons.
func TestExtendedAddresses(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Wait(ready)
	p.Click("#tab-settings")
	p.WaitFor("#machine")
	Eval[bool](p, `(s => { s.value = "bank"; s.dispatchEvent(new Event("change", {bubbles: true})); return true })(document.querySelector("#machine"))`)
	p.WaitFor(`[data-story="raft-bank-same-faults"]`)
	p.elect()
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(`[data-role="down"]`)
	p.pause()
	state := p.cluster()

	// The address changes at once. Until the next frame, the page still shows the previous run, which is running too.
	shows := func(hash, algorithm string) {
		t.Helper()
		p.Wait(`location.hash === ` + quote(hash))
		p.settle()
		p.Wait(`document.querySelector("#app").dataset.phase === "running" && document.querySelector("#algorithm").value === ` + quote(algorithm))
	}

	p.Click(`[data-story="raft-bank-same-faults"]`)
	shows("#s=raft-bank-same-faults", "raft")
	if again := p.cluster(); again == state {
		t.Errorf("the scenario begins as the run before it ended: %s", again)
	}
	Eval[bool](p, `(location.hash = "#s=primary-backup-bank-lost-transfer", true)`)
	shows("#s=primary-backup-bank-lost-transfer", "primary-backup") // another engine
	p.Back()
	shows("#s=raft-bank-same-faults", "raft")
	for range 2 {
		p.Back()
		shows("", "raft")
		p.WaitFor(`[data-role="down"]`)
		if again := p.cluster(); again != state {
			t.Errorf("back at the run: %s; it was left at: %s", again, state)
		}

		p.Forward()
		shows("#s=raft-bank-same-faults", "raft")
		if again := p.cluster(); again == state {
			t.Errorf("after Forward, the page still shows the run: %s", again)
		}
	}
	// Mail and chat programs escape a link, or add the punctuation that follows it.
	for _, link := range [][2]string{{"#s%3Dsynod-duelling", "synod"}, {"#s=raft-minority.", "raft"}, {"#s=synod-duelling)", "synod"}} {
		Eval[bool](p, `(location.hash = `+quote(link[0])+`, true)`)
		p.Wait(`document.querySelector("#app").dataset.phase === "running" && document.querySelector("#algorithm").value === ` + quote(link[1]))
	}
	// A place on the page is no run.
	Eval[bool](p, `(location.hash = "#ring", true)`)
	p.settle()
	p.Wait(`document.querySelector("#app").dataset.phase === "running"`)
	if text := p.Text("#notices"); strings.Contains(text, "opened") {
		t.Errorf("a place on the page is taken for a link: %s", text)
	}
}

// TestExtendedBackFromALink opens a link as a new page in the tab of the visitor's own run.
func TestExtendedBackFromALink(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	for name, prepare := range map[string]string{
		"cached":     `true`,
		"not cached": `(addEventListener("unload", () => {}), navigator.locks.request("page", () => new Promise(() => {})), true)`,
	} {
		t.Run(name, func(t *testing.T) {
			p := Open(t, "/")
			p.elect()
			p.Click(`[data-act="crash-leader"]`)
			p.WaitFor(`[data-role="down"]`)
			p.pause()
			moment, state := p.now(), p.cluster()
			expectOwnRun := func(when string) {
				t.Helper()
				p.Wait(`location.pathname === "/" && document.querySelector("#app")?.dataset.phase === "running"`)
				p.WaitFor(`[data-role="down"]`)
				if at, again := p.now(), p.cluster(); at != moment || again != state {
					t.Fatalf("%s: %d ms and %s, want %d ms and %s", when, at, again, moment, state)
				}
			}

			for range 2 {
				Eval[bool](p, prepare)
				p.Go("/s/raft-leader-crash?t=301ms")
				p.Wait(ready)
				Eval[bool](p, `(setTimeout(() => history.back()), true)`) // a cached page has no load event to wait for
				expectOwnRun("after Back")
				p.Reload()
				expectOwnRun("after a reload")
			}
		})
	}
}

// TestExtendedShareDialog copies what the dialog offers, by keys and the mouse.
func TestExtendedShareDialog(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	Eval[bool](p, `(navigator.clipboard.writeText = (text) => { window.copied = text; return Promise.resolve(); }, true)`)
	p.Click("#make-short")
	short := p.value("#share-short")
	for _, c := range []struct{ row, has string }{
		{"link", p.address()}, {"short", short},
	} {
		p.Click(`[data-copy="` + c.row + `"]`)
		p.WaitText(`[data-copy="`+c.row+`"]`, "Copied")
		p.WaitText("#spoken", "Copied")
		if text := Eval[string](p, `copied`); text != p.value("#share-"+c.row) || !strings.Contains(text, c.has) {
			t.Errorf("%s: copied %q", c.row, text)
		}
	}
	// The code as a picture, for a slide: as large as the text needs, dark on light.
	Eval[bool](p, `(navigator.clipboard.write = async (items) => { window.picture = await items[0].getType("image/png"); }, true)`)
	p.Click(`[data-copy="qr"]`)
	p.WaitText(`[data-copy="qr"]`, "Copied")
	if code := Eval[struct{ Width, Modules, Corner, Finder int }](p, `(async () => {
		const image = await createImageBitmap(picture);
		const canvas = new OffscreenCanvas(image.width, image.height), pen = canvas.getContext("2d");
		pen.drawImage(image, 0, 0);
		const pixels = pen.getImageData(0, 0, image.width, image.height).data;
		const at = (module) => pixels[4 * (8 * module + 4) * (image.width + 1)];
		return {Width: image.width, Modules: document.querySelector("#qr svg").viewBox.baseVal.width - 8, Corner: at(3), Finder: at(4)};
	})()`); code.Modules < 21 || code.Width != 8*(code.Modules+8) || code.Corner != 255 || code.Finder != 0 {
		t.Errorf("the picture of the code is %+v", code)
	}
	// A title goes into the link, also when the click that copies it ends the typing.
	old := p.value("#share-link")
	Eval[bool](p, `(window.copied = null, true)`)
	p.Type("#share-title", "Two leaders")
	p.Click(`[data-copy="link"]`)
	p.Wait(`window.copied !== null`)
	if link, at := Eval[string](p, `copied`), p.Server.URL+p.address(); link == old || link != at {
		t.Errorf("with a title, copied %s; the address bar has %s, and had %s", link, at, old)
	}
	p.Wait(`document.querySelector("#qr path") !== null`)
	p.Press(kb.Escape)
	p.Wait(`document.querySelector("#sharing") === null`)
	if id := Eval[string](p, `document.activeElement.id`); id != "share" {
		t.Errorf("when the dialog is closed, the focus is on #%s", id)
	}
	p.Press("s")
	p.WaitFor("#sharing")

	// A server that does not answer: a sentence.
	p.Expect("Failed to load resource")
	Eval[bool](p, `(window.fetch = () => Promise.reject(new Error("no")), true)`)
	p.Click("#make-short")
	p.WaitText("#no-short", "full link works")

	// Where nothing can be copied, that is said to those who see too.
	Eval[bool](p, `(navigator.clipboard.writeText = () => Promise.reject(new Error("no")), true)`)
	p.Click(`[data-copy="link"]`)
	p.WaitText("#no-copy", "blocked copying")
}

// TestExtendedFiles saves what can be saved, and opens what can be opened.
func TestExtendedFiles(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := sendable(t)
	Eval[bool](p, `(URL.createObjectURL = (blob) => { window.saved = blob; return "#"; }, HTMLAnchorElement.prototype.click = function () { window.savedName = this.download }, true)`)
	saved := func(button string) string {
		t.Helper()
		Eval[bool](p, `(window.saved = null, true)`)
		p.Click(button)
		p.Wait(`window.saved !== null`)
		return Eval[string](p, `saved.text()`)
	}
	dir := t.TempDir()
	write := func(name, text string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	q := New(t, p.Server)
	p.Click("#more-formats")
	for _, c := range []struct{ name, begins, has string }{
		{"moving", "<svg", "animate"},
		{"mermaid", "sequenceDiagram", "participant"}, {"json", `{"kind":"begin"`, `"kind":"end"`},
	} {
		if text := saved(`[data-export="` + c.name + `"]`); !strings.Contains(text[:min(len(text), 400)], c.begins) || !strings.Contains(text, c.has) {
			t.Errorf("%s: %.300q", c.name, text)
		} else if c.begins == "<svg" {
			standsAlone(q, write(c.name+".svg", text))
		}
	}
	recording, journal := saved("#save-recording"), saved(`[data-export="json"]`)
	p.Click("#save-picture:enabled")
	standsAlone(q, write("ring.svg", saved(savePicture)))
	p.Click("#draft-part-flow")
	p.WaitFor("#draft-detail")
	standsAlone(q, write("flow.svg", saved(savePicture)))
	p.choosePictureFormat("png")
	if file := saved(savePicture); !strings.Contains(file, "IEND") {
		t.Errorf("the message flow is not a PNG: %.100q", file)
	}
	open := func(q *Page, file string) {
		t.Helper()
		q.Wait(ready)
		if !Eval[bool](q, `document.querySelector("#sharing") !== null`) {
			q.share()
		}
		q.WaitFor("#import")
		q.Upload("#import", file)
	}
	q.Go("/")
	open(q, write("recording.txt", recording))
	q.WaitFor(tick)
	q.Press(kb.Escape)
	q.Wait(`document.querySelector("#sharing") === null`)

	// Other files are refused, and the run stays.
	open(q, write("trace.jsonl", journal))
	q.WaitText("#notices", "parley link")
	q.drop(write("notes.txt", "a won\nb lost\n"))
	q.WaitText("#notices", "opens its own recordings")
	q.WaitFor(tick)
	q.drop(write("script.txt", "nods 3\nat 1s crash n1\n"))
	q.WaitText("#notices", "unknown word")
}

// standsAlone opens a picture as a file. Any error that the browser reports fails the test.
func standsAlone(p *Page, file string) {
	p.t.Helper()
	p.visit("file://" + file)
	if shapes := Eval[int](p, `document.documentElement.tagName !== "svg" || document.documentElement.getBoundingClientRect().width < 200 ? 0 :
		[...document.querySelectorAll("circle, path, line, text")].filter(e => e.checkVisibility() && e.getBoundingClientRect().width + e.getBoundingClientRect().height > 0).length`); shapes < 20 {
		p.t.Errorf("%s shows only %d shapes on its own", filepath.Base(file), shapes)
	}
}
