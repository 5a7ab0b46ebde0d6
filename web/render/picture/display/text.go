package display

import (
	"math"
	"strings"
	"unicode/utf8"
)

// firstWideRune is the first of the Chinese characters, which are as wide as they are high.
const firstWideRune = 0x2e80

// monoLetterWidth is the width of a letter of the monospaced font, as a share of the font's size.
const monoLetterWidth = .61

// BoldWidthFactor is the width of a bold text, as a multiple of TextWidth.
const BoldWidthFactor = 1.15

// The block of the Korean letters (Hangul Jamo), which are wide too.
const firstJamoRune, lastJamoRune = 0x1100, 0x11ff

// Values for the parameter mono of TextWidth, shorten and wrap.
const Sans, Mono = false, true

// TextWidth estimates the width of a text in pixels. It prefers to overestimate.
func TextWidth(s string, size float64, mono bool) float64 {
	ems := 0. // in multiples of the font size
	for _, c := range s {
		switch {
		case c >= firstWideRune || c >= firstJamoRune && c <= lastJamoRune:
			ems++
		case mono:
			ems += monoLetterWidth
		case strings.ContainsRune("fijlrt .,'", c): // narrow characters
			ems += .36
		case c >= 'A' && c <= 'Z' || c == 'm' || c == 'w': // wide letters
			ems += .78
		default:
			ems += .58
		}
	}
	return ems * size
}

// FittedSize returns a font size at which a text fits in a width: at most size, and at least what can still be read.
// A smaller text is better than a cut one.
func FittedSize(s string, width, size float64) float64 {
	const sizeMin = 9
	return math.Floor(Clamp(width/TextWidth(s, 1, Sans), min(size, max(size-3, sizeMin)), size))
}

// Fit returns a text and a font size that fit in a width. It first shrinks the font, then drops what follows a colon or a
// comma, and only then cuts a word.
func Fit(s string, width, size float64) (string, float64) {
	if TextWidth(s, FittedSize(s, width, size), Sans) > width {
		for _, separator := range clauseSeparators {
			s, _, _ = strings.Cut(s, separator)
		}
	}
	size = FittedSize(s, width, size)
	return Shorten(s, width, size, Sans), size
}

var clauseSeparators = [...]string{": ", "：", ", ", "，"}

// Shorten cuts a text to a width and marks the cut with an ellipsis.
func Shorten(s string, width, size float64, mono bool) string {
	if TextWidth(s, size, mono) <= width {
		return s
	}
	end := 0
	for i := range s {
		if TextWidth(s[:i], size, mono)+monoLetterWidth*size > width { // the ellipsis needs space too
			break
		}
		end = i
	}
	if end == 0 {
		return ""
	}
	return s[:end] + "…"
}

// ShortenCommand is like Shorten, but cuts the middle. Similar commands and values tend to differ at their ends.
func ShortenCommand(s string, width, size float64) string {
	if TextWidth(s, size, Sans) <= width {
		return s
	}
	runes, fitted := []rune(s), ""
	for kept := 1; kept < len(runes); kept++ {
		head := kept * 2 / 5
		cut := strings.TrimSpace(string(runes[:head])) + "…" + strings.TrimSpace(string(runes[len(runes)-kept+head:]))
		if TextWidth(cut, size, Sans) > width {
			break
		}
		fitted = cut
	}
	return fitted
}

// Wrap breaks a text into lines of a width, at spaces or after Chinese characters.
func Wrap(text string, width, size float64, mono bool) (lines []string) {
	text = strings.ToValidUTF8(text, "\uFFFD")
	lineStart, lastBreak := 0, 0
	for i, c := range text {
		end := i + len(string(c))
		if lastBreak > lineStart && TextWidth(text[lineStart:end], size, mono) > width { // a long word is not measured for each letter
			lines = append(lines, strings.TrimSpace(text[lineStart:lastBreak]))
			lineStart = lastBreak
		}
		if c == ' ' || c >= firstWideRune && !strings.ContainsRune(openingSigns, c) && !beginsWithClosingSign(text[end:]) {
			lastBreak = end
		}
	}
	return append(lines, strings.TrimSpace(text[lineStart:]))
}

// In Chinese, no line ends with an opening sign, or begins with a closing one.
const openingSigns, closingSigns = "（《", "，。、：；！？）》”"

func beginsWithClosingSign(text string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	return strings.ContainsRune(closingSigns, first)
}

// SplitInTwo breaks a text into two lines: after its colon or comma, or else at the space that is nearest to its middle.
func SplitInTwo(text string) []string {
	for _, separator := range clauseSeparators {
		if before, after, ok := strings.Cut(text, separator); ok {
			return []string{before + strings.TrimSpace(separator), after}
		}
	}
	for distance := range len(text) / 2 {
		for _, i := range [...]int{len(text)/2 - distance, len(text)/2 + distance} {
			if text[i] == ' ' {
				return []string{text[:i], text[i+1:]}
			}
		}
	}
	return []string{text}
}
