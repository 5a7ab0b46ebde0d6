package view

import (
	"math"

	"parley/consensus"
)

// HueCount is the number of hues through which the terms cycle. The page uses these hues only for terms and ballots.
const HueCount = 9

// RGB is a colour in the sRGB colour space.
type RGB struct{ R, G, B uint8 }

// The hues of the light and the dark theme. Slot 0 is grey, for term 0. There is no red, because red means danger.
// Tests check that each hue has a contrast of at least 3:1 with the background, that neighbours differ clearly, and
// that any two can be told apart. They check this for the three common colour vision deficiencies too.
var (
	lightThemeHues = [HueCount + 1]RGB{
		{0x6b, 0x72, 0x80}, // grey
		{0x06, 0x52, 0xc4}, // blue
		{0x86, 0x49, 0x06}, // orange
		{0x32, 0x8d, 0x6b}, // green
		{0x8f, 0x05, 0x49}, // rose
		{0x86, 0x74, 0xe1}, // violet
		{0x80, 0x6f, 0x24}, // gold
		{0x2d, 0x93, 0xab}, // cyan
		{0x72, 0x32, 0x86}, // plum
		{0x6b, 0x94, 0x2b}, // lime
	}
	darkThemeHues = [HueCount + 1]RGB{
		{0x9a, 0xa3, 0xaf}, // grey
		{0x74, 0xa9, 0xfe}, // blue
		{0xe3, 0x91, 0x38}, // orange
		{0x88, 0xd8, 0xaf}, // green
		{0xf1, 0x5c, 0x8a}, // rose
		{0x8a, 0x83, 0xf8}, // violet
		{0xd8, 0xbe, 0x6e}, // gold
		{0x6b, 0xe1, 0xfb}, // cyan
		{0xae, 0x79, 0xb5}, // plum
		{0xb9, 0xeb, 0x73}, // lime
	}
)

// TermSlot returns the hue slot of a term that is a plain number: 0 for term 0, and 1 to HueCount for the others. Terms
// up to HueCount are their own slots. Run.TermSlot works for ballots too.
func TermSlot(term consensus.Term) int {
	if term == 0 {
		return 0
	}
	return int((term-1)%HueCount) + 1
}

// TermColour returns the colour of a term for shapes, edges and areas, in the dark or the light
// theme.
func TermColour(term consensus.Term, dark bool) RGB {
	if dark {
		return darkThemeHues[TermSlot(term)]
	}
	return lightThemeHues[TermSlot(term)]
}

// TermTextColour returns the colour of text on TermColour: black or white, whichever is easier to read
// (4.5:1 at least).
func TermTextColour(term consensus.Term, dark bool) RGB {
	l := luminance(TermColour(term, dark))
	withWhite, withBlack := 1.05/(l+0.05), (l+0.05)/0.05 // the contrast ratios of WCAG 2
	if withWhite >= withBlack {
		return RGB{0xff, 0xff, 0xff}
	}
	return RGB{}
}

// luminance returns the relative luminance of WCAG 2.
func luminance(c RGB) float64 {
	return 0.2126*linearChannel(c.R) + 0.7152*linearChannel(c.G) + 0.0722*linearChannel(c.B)
}

// linearChannel undoes the sRGB transfer curve.
func linearChannel(v uint8) float64 {
	x := float64(v) / 255
	if x <= 0.04045 {
		return x / 12.92
	}
	return math.Pow((x+0.055)/1.055, 2.4)
}
