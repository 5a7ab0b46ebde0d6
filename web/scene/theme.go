package scene

import (
	"parley/consensus"
	"parley/web/view"
)

// Theme holds the colours that do not identify a term: greys, one accent for the cursor and the
// selection, and one for danger. base.css has the same colours.
type Theme struct {
	Dark   bool
	Paper  RGBA // background
	Text   RGBA // main text
	Dim    RGBA // secondary text
	Faint  RGBA // lines and grids
	Accent RGBA
	Danger RGBA
}

// themes holds the light and the dark theme.
var themes = [...]Theme{
	{
		Paper: opaque(0xf4f4f2), Text: opaque(0x17191d), Dim: opaque(0x565c66), Faint: opaque(0xd6d6d3),
		Accent: opaque(0x1f5fd0), Danger: opaque(0xb3261e),
	},
	{
		Dark:  true,
		Paper: opaque(0x0d1014), Text: opaque(0xe6e9ee), Dim: opaque(0x9aa2af), Faint: opaque(0x2a313b),
		Accent: opaque(0x7fb0ff), Danger: opaque(0xff8a80),
	},
}

// pageTheme returns the theme of drawings on the background of the page.
func pageTheme(dark bool) *Theme {
	if dark {
		return &themes[1]
	}
	return &themes[0]
}

// panelTheme returns the theme of drawings on a panel.
func panelTheme(dark bool) *Theme {
	t := *pageTheme(dark)
	t.Paper = opaque(0xffffff)
	if dark {
		t.Paper = opaque(0x13171d)
	}
	return &t
}

// hueColours holds the fill colour of a hue, and the colour of the text on it.
type hueColours struct{ fill, ink RGBA }

// hueColourTable holds the colours of each hue, by Theme.Dark and the index of the hue. They are
// computed once, because choosing the text colour for every message would be slow.
var hueColourTable = func() map[bool][]hueColours {
	rgba := func(c view.RGB) RGBA { return RGBA(c.R)<<24 | RGBA(c.G)<<16 | RGBA(c.B)<<8 | 0xff }
	all := map[bool][]hueColours{}
	for _, dark := range []bool{false, true} {
		for slot := range consensus.Term(view.HueCount + 1) {
			fill, ink := view.TermColour(slot, dark), view.TermTextColour(slot, dark)
			all[dark] = append(all[dark], hueColours{rgba(fill), rgba(ink)})
		}
	}
	return all
}()

// coloursOfHue returns the fill colour and the text colour of a hue. The index is a result of view.Run.TermSlot.
func (t *Theme) coloursOfHue(index int) (fill, ink RGBA) {
	colours := hueColourTable[t.Dark][index]
	return colours.fill, colours.ink
}
