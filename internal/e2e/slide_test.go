package e2e

import (
	"bytes"
	"encoding/base64"
	"image/gif"
	"image/png"
	"testing"

	"parley/internal/tier"
)

const savePicture = `[data-page="picture"]`

func (p *Page) choosePictureFormat(format string) {
	p.t.Helper()
	button := `[data-do="format"][value="` + format + `"]`
	p.Click(button)
	p.WaitFor(button + `[aria-pressed="true"]`)
}

func TestExtendedPictureShowsWhatItSaves(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const still = `document.querySelector("#draft-still")`
	for _, size := range [][2]int{{1366, 650}, {390, 664}} {
		p := New(t, Serve(t))
		p.Go("/#s=raft-leader-crash&view=flow")
		p.Wait(ready)
		p.share()
		p.Click("#save-picture:enabled")
		p.Size(size[0], size[1])
		p.Wait(still + `?.naturalWidth > 0`)
		if hidden := Eval[[]string](p, `["[data-page=picture]", ".draft figure", "#draft-t", "#draft-until", "#draft-detail"].filter(selector => {
			const box = document.querySelector(selector).getBoundingClientRect();
			return box.height === 0 || box.top < 0 || box.bottom > innerHeight || box.right > innerWidth;
		})`); len(hidden) > 0 {
			t.Errorf("at %v, %q are out of view", size, hidden)
		}
		Eval[bool](p, `(parley.outside.save = (name, type, file) => {
			window.savedAs = name;
			window.saved = "data:" + type + ";base64," + btoa(Array.from(file, (b) => String.fromCharCode(b)).join(""));
		}, true)`)
		selectOption := func(id, index string) func() {
			return func() {
				Eval[bool](p, `(list => (list.selectedIndex = `+index+`, list.dispatchEvent(new Event("change", {bubbles: true}))))(document.getElementById("`+id+`"))`)
			}
		}
		for i, edit := range []func(){
			selectOption("draft-until", "list.length >> 1"), selectOption("draft-detail", "list.length - 1"),
			func() { p.choosePictureFormat("png") }, selectOption("draft-until", "0"),
		} {
			Eval[bool](p, `(window.saved = null, window.before = `+still+`.src, true)`)
			edit()
			p.Wait(still + `.src !== before && ` + still + `.naturalWidth > 0`)
			p.Click(savePicture)
			p.Wait(`saved !== null`)
			if !Eval[bool](p, `saved === `+still+`.src`) {
				t.Errorf("at %v, the file differs from the preview after edit %d", size, i)
			}
		}
		if name := Eval[string](p, `savedAs`); name != "raft-leader-crash.png" {
			t.Errorf("the file is named %s", name)
		}
		p.Leave()
	}
}

func TestExtendedStaticSiteSavesPNGAndGIF(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := serveStatic(t)
	p := New(t, host.Server)
	p.Go("/#s=raft-leader-crash")
	p.Wait(ready)
	p.share()
	p.Click("#save-picture:enabled")
	save := func(format string) *bytes.Reader {
		Eval[bool](p, `(window.saved = null, parley.outside.save = (name, type, file) => { window.saved = file; }, true)`)
		p.choosePictureFormat(format)
		p.Click(savePicture)
		for !Eval[bool](p, `saved !== null`) { // each step has its own timeout
			p.Wait(`saved !== null || document.querySelector(".draft progress")?.value > (window.encoded ?? 0)`)
			Eval[bool](p, `(window.encoded = document.querySelector(".draft progress")?.value, true)`)
		}
		file, err := base64.StdEncoding.DecodeString(Eval[string](p, `btoa(Array.from(saved, (b) => String.fromCharCode(b)).join(""))`))
		if err != nil {
			t.Fatal(err)
		}
		return bytes.NewReader(file)
	}
	if size, err := png.DecodeConfig(save("png")); err != nil || size.Width != 1920 || size.Height != 1080 {
		t.Errorf("the PNG is %v, %v", size, err)
	}
	p.choosePictureFormat("gif")
	p.WaitFor("#draft-preview iframe.ready")
	p.Click(savePicture)
	p.Click(`[data-do="cancel"]`)
	p.WaitFor(savePicture)
	file := save("gif")
	g, err := gif.DecodeAll(file)
	if err != nil {
		t.Fatal(err)
	}
	pauses := 0
	for _, delay := range g.Delay {
		if delay >= 100 {
			pauses++
		}
	}
	const rests = 8 // at every caption but the first, and at the end
	if colors := len(g.Image[0].Palette); file.Size() > 3e6 || g.Config.Width != 960 || pauses < rests || colors < 100 {
		t.Errorf("the GIF has %d bytes, width %d, %d pauses and %d colors", file.Size(), g.Config.Width, pauses, colors)
	}
}
