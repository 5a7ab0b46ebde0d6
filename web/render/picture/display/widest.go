package display

// widestAdvances has the advances of the characters from space to tilde in DejaVu Sans, regular and bold, in percent of the
// font size. That is the system's font on many Linux desktops, and wider than those elsewhere.
var widestAdvances = [2]['~' - ' ' + 1]uint8{
	{
		32, 40, 46, 84, 64, 95, 78, 28, 39, 39, 50, 84, 32, 36, 32, 34, 64, 64, 64, 64, 64, 64, 64, 64,
		64, 64, 34, 34, 84, 84, 84, 53, 100, 69, 69, 70, 77, 64, 58, 78, 76, 30, 30, 66, 56, 87, 75, 79,
		61, 79, 70, 64, 61, 74, 69, 99, 69, 61, 69, 39, 34, 39, 84, 50, 50, 62, 64, 55, 64, 62, 36, 64,
		64, 28, 28, 58, 28, 98, 64, 62, 64, 64, 42, 53, 40, 64, 60, 82, 60, 60, 53, 64, 34, 64, 84,
	},
	{
		35, 46, 53, 84, 70, 101, 88, 31, 46, 46, 53, 84, 38, 42, 38, 37, 70, 70, 70, 70, 70, 70, 70, 70,
		70, 70, 40, 40, 84, 84, 84, 58, 100, 78, 77, 74, 83, 69, 69, 82, 84, 38, 38, 78, 64, 100, 84, 85,
		74, 85, 77, 72, 69, 82, 78, 111, 78, 73, 73, 46, 37, 46, 84, 50, 50, 68, 72, 60, 72, 68, 44, 72,
		72, 35, 35, 67, 35, 105, 72, 69, 72, 72, 50, 60, 48, 72, 66, 93, 65, 66, 59, 72, 37, 72, 84,
	},
}

// widestEms returns the width of a text in the widest font, as a multiple of the font size.
func widestEms(text string, isBold bool) float64 {
	advances := &widestAdvances[0]
	if isBold {
		advances = &widestAdvances[1]
	}

	const firstPunctuation = 0x2000 // dashes, arrows and the ellipsis are about as wide as Chinese characters
	percent := 0
	for _, c := range text {
		switch {
		case c >= ' ' && c <= '~':
			percent += int(advances[c-' '])
		case c == '·' || c == '’' || c == '\u202f':
			percent += int(advances['.'-' '])
		case c == '“' || c == '”':
			percent += int(advances['"'-' ']) + 14
		case c < firstPunctuation && (c < firstJamoRune || c > lastJamoRune): // a letter of another alphabet
			percent += int(advances['O'-' '])
		default:
			percent += 100
		}
	}
	return float64(percent) / 100
}

// WidestWidth returns the width of a text in the widest font that readers have, in pixels.
func (s Style) WidestWidth(text string) float64 { return widestEms(text, s.Bold) * float64(s.FontSize) }

// Within returns the style in which a text stays within a width in every reader's font. It first gives up bold letters, and
// then shrinks them. [TextWidth] decides which words are shown, and is too narrow for some of them.
func (s Style) Within(text string, width float64) Style {
	size := float64(s.FontSize)
	s.Bold = s.Bold && widestEms(text, true)*size <= width
	if ems := widestEms(text, s.Bold); ems*size > width {
		s.FontSize = uint8(max(width/ems, 1))
	}
	return s
}

// ShortenWithin is like [ShortenCommand] followed by Within. A text that is cut anyway loses more letters, and keeps its size.
func (s Style) ShortenWithin(text string, estimatedWidth, width float64) (Style, string) {
	size := float64(s.FontSize)
	short := ShortenCommand(text, estimatedWidth, size)
	for short != text && short != "" && widestEms(short, false)*size > width {
		estimatedWidth -= size / 3
		short = ShortenCommand(text, estimatedWidth, size)
	}
	return s.Within(short, width), short
}
