package scene

import "strings"

// firstWideRune is the first of the Chinese characters, which are as wide as they are high.
const firstWideRune = 0x2e80

// monoWidth is the width of a letter of the monospaced font, as a share of the font's size.
const monoWidth = .61

// textWidth estimates the width of a text in pixels. It prefers to overestimate.
func textWidth(s string, size float64, mono bool) float64 {
	w := 0.
	for _, c := range s {
		switch {
		case c >= firstWideRune || c >= 0x1100 && c < 0x1200: // the second range has Korean letters
			w++
		case mono:
			w += monoWidth
		case strings.ContainsRune("fijlrt .,'", c):
			w += .36
		case c >= 'A' && c <= 'Z' || c == 'm' || c == 'w':
			w += .78
		default:
			w += .58
		}
	}
	return w * size
}

// shorten cuts a text to a width and marks the cut with an ellipsis.
func shorten(s string, width, size float64, mono bool) string {
	if textWidth(s, size, mono) <= width {
		return s
	}
	end := 0
	for i := range s {
		if textWidth(s[:i], size, mono)+monoWidth*size > width { // the ellipsis needs room too
			break
		}
		end = i
	}
	if end == 0 {
		return ""
	}
	return s[:end] + "…"
}

// wrap breaks a text into lines of a width, at spaces or after Chinese characters.
func wrap(text string, width, size float64, mono bool) (lines []string) {
	text = strings.ToValidUTF8(text, "\uFFFD")
	start, fits := 0, 0 // where the line begins, and where it can end
	for i, c := range text {
		end := i + len(string(c))
		if textWidth(text[start:end], size, mono) > width && fits > start {
			lines = append(lines, strings.TrimSpace(text[start:fits]))
			start = fits
		}
		if c == ' ' || c >= firstWideRune {
			fits = end
		}
	}
	return append(lines, strings.TrimSpace(text[start:]))
}
