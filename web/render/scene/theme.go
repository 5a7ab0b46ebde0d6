package scene

import (
	"parley/web/render/view"
)

// Theme holds the hues of terms and the general colours: greys, an accent for the cursor and the selection, and a
// colour for danger. base.css repeats the general colours.
type Theme struct {
	hues   *[view.HueCount + 1]hueColours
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
		hues:  &lightHues,
		Paper: opaque(0xf4f4f2), Text: opaque(0x17191d), Dim: opaque(0x565c66), Faint: opaque(0xd6d6d3),
		Accent: opaque(0x1f5fd0), Danger: opaque(0xb3261e),
	},
	{
		hues:  &darkHues,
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

// The colours of text on a hue.
const white, black RGBA = 0xffffffff, 0x000000ff

// The hues of the light and the dark theme. Hue 0 is grey, for term 0. There is no red, because red means danger.
// Tests check that each hue has a contrast of at least 3:1 with the background and 4.5:1 with its text, that neighbours
// differ clearly, and that any two can be told apart. They check this for the three common colour vision deficiencies too.
var (
	lightHues = [view.HueCount + 1]hueColours{
		{opaque(0x6b7280), white}, // grey
		{opaque(0x0652c4), white}, // blue
		{opaque(0x864906), white}, // orange
		{opaque(0x328d6b), black}, // green
		{opaque(0x8f0549), white}, // rose
		{opaque(0x8674e1), black}, // violet
		{opaque(0x806f24), white}, // gold
		{opaque(0x2d93ab), black}, // cyan
		{opaque(0x723286), white}, // plum
		{opaque(0x6b942b), black}, // lime
	}
	darkHues = [view.HueCount + 1]hueColours{
		{opaque(0x9aa3af), black}, // grey
		{opaque(0x74a9fe), black}, // blue
		{opaque(0xe39138), black}, // orange
		{opaque(0x88d8af), black}, // green
		{opaque(0xf15c8a), black}, // rose
		{opaque(0x8a83f8), black}, // violet
		{opaque(0xd8be6e), black}, // gold
		{opaque(0x6be1fb), black}, // cyan
		{opaque(0xae79b5), black}, // plum
		{opaque(0xb9eb73), black}, // lime
	}
)

// coloursOfHue returns the fill colour and the text colour of a hue. The index is a result of view.Run.HueIndex.
func (t *Theme) coloursOfHue(index int) (fill, ink RGBA) {
	colours := t.hues[index]
	return colours.fill, colours.ink
}
