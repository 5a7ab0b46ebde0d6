package e2e

import (
	"testing"

	"github.com/chromedp/cdproto/emulation"

	"parley/internal/tier"
)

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
