package e2e

import (
	"bytes"
	"image/color"
	"image/png"
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"parley/internal/tier"
)

// A browser that darkens pages by force must leave the light theme alone. Otherwise the QR code is black on black.
func TestExtendedTheLightThemeIsNotDarkened(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.before(`localStorage.setItem("parley.theme", "light")`)
	p.do("make the system dark", command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: "dark"}},
	}))
	isEnabled := true
	p.do("darken pages", command(emulation.SetAutoDarkModeOverride, emulation.SetAutoDarkModeOverrideParams{Enabled: &isEnabled}))
	p.Go("/")
	p.Wait(ready)
	Eval[bool](p, `(parley.outside.sites = async (done) => done(await parley.outside.serverURL(), true), true)`)
	p.createRoom(p.Server)
	p.WaitFor("#room-qr > *")

	// Computed styles do not show the darkening, so count pixels. About half of a QR code is light.
	shot, err := p.capturePNG()
	if err != nil {
		t.Fatal(err)
	}
	screen, err := png.Decode(bytes.NewReader(shot))
	if err != nil {
		t.Fatal(err)
	}
	box := Eval[[4]int](p, `((b) => [b.left, b.top, b.right, b.bottom].map(Math.round))(document.querySelector("#room-qr").getBoundingClientRect())`)
	light, all := 0, 0
	for y := box[1]; y < box[3]; y++ {
		for x := box[0]; x < box[2]; x++ {
			if color.GrayModel.Convert(screen.At(x, y)).(color.Gray).Y > 200 {
				light++
			}
			all++
		}
	}
	if light < all/3 || light > all*5/6 {
		t.Errorf("%d of the QR code's %d pixels are light", light, all)
	}
}

// The sizes are those of a small laptop at 200%, and of a monitor at 400%.
func TestExtendedZoomAndForcedColors(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := New(t, Serve(t))
	p.Go("/")
	p.Wait(drawn)
	p.pause()
	expectReadable := func() {
		t.Helper()
		p.Wait(`document.querySelector("#ring").clientHeight >= 260 && document.querySelector("#headline").clientWidth >= 180`)
		p.Wait(`document.documentElement.scrollHeight > innerHeight && document.documentElement.scrollWidth <= innerWidth`)
	}
	p.Size(683, 330)
	expectReadable()
	p.Size(320, 256)
	expectReadable()

	p.do("force colors", command(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
		Features: []*emulation.MediaFeature{{Name: "forced-colors", Value: "active"}},
	}))
	style := func(selector, pseudoElement string) string {
		return `getComputedStyle(document.querySelector(` + quote(selector) + `), ` + quote(pseudoElement) + `)`
	}
	p.Wait(style("#choose-raft", "") + `.textDecorationLine !== ` + style("#choose-synod", "") + `.textDecorationLine`)
	p.Wait(style("#play", "::before") + `.backgroundColor === ` + style("#play", "") + `.color`)
}
