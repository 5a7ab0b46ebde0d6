package e2e

import (
	"bytes"
	"encoding/base64"
	"image/gif"
	"image/png"
	"testing"

	"parley/internal/tier"
)

func TestExtendedStaticSiteSavesPNGAndGIF(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := serveStatic(t)
	p := New(t, host.Server)
	p.Go("/#s=raft-leader-crash")
	p.Wait(ready)
	p.Click("#share")
	p.Click("#save-picture:enabled")
	p.WaitFor("#draft-preview iframe.ready")
	save := func(format string) *bytes.Reader {
		Eval[bool](p, `(window.saved = null, parley.outside.save = (name, type, file) => { window.saved = file; }, true)`)
		p.Click(`[data-page="picture ` + format + `"]`)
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
	p.Click(`[data-page="picture gif"]`)
	p.Click(`[data-do="cancel"]`)
	p.WaitFor(`[data-page="picture gif"]`)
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
