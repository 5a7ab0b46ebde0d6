package timeline

import (
	"strings"

	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// wrap breaks a text into lines that leave a margin within a width. A number stays with its unit, and a value with its name.
// A word that is longer than a line, such as an address, is broken too.
func wrap(text string, width, fontSize float64) (lines []string) {
	width -= 2 * picture.RowNameX

	for text = strings.ToValidUTF8(wording.BindUnits(text), "\uFFFD"); ; {
		text = strings.TrimSpace(text)
		line := display.Wrap(text, width, fontSize, display.Sans)[0]
		if display.TextWidth(line, fontSize, display.Sans) > width {
			line = line[:fittingLength(line, width, fontSize)]
		}

		lines = append(lines, strings.ReplaceAll(line, wording.NoBreakSpace, " "))
		if text = text[len(line):]; strings.TrimSpace(text) == "" {
			return lines
		}
	}
}

// fittingLength returns how many bytes of a text fit in a width. The first character always does.
func fittingLength(text string, width, fontSize float64) int {
	style := display.Style{FontSize: uint8(fontSize)}
	for i, c := range text {
		if width -= max(style.WidestWidth(string(c)), display.TextWidth(string(c), fontSize, display.Sans)); width < 0 && i > 0 {
			return i
		}
	}
	return len(text)
}
