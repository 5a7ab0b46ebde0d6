package timeline

import (
	"strings"
	"unicode"

	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

const noBreakSpace = "\u00a0"

// wrap breaks a text into lines that leave a margin within a width. A number stays with its unit, and a value with its name.
// A word that is longer than a line, such as an address, is broken too.
func wrap(text string, width, fontSize float64) (lines []string) {
	width -= 2 * picture.RowNameX

	for text = strings.ToValidUTF8(bindUnits(text), "\uFFFD"); ; {
		text = strings.TrimSpace(text)
		line := display.Wrap(text, width, fontSize, display.Sans)[0]
		if display.TextWidth(line, fontSize, display.Sans) > width {
			line = line[:fittingLength(line, width, fontSize)]
		}

		lines = append(lines, strings.ReplaceAll(line, noBreakSpace, " "))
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

// bindUnits puts no-break spaces into "Latency = 1 ms", "3 min 20 s" and "5 per second".
func bindUnits(text string) string {
	isDigit := func(c byte) bool { return c >= '0' && c <= '9' }

	var bound strings.Builder
	words := strings.Split(text, " ")
	for i, word := range words {
		if i > 0 {
			before, space := words[i-1], " "
			if before != "" && word != "" {
				isUnit := isDigit(before[len(before)-1]) && !isDigit(word[0]) && !unicode.IsUpper([]rune(word)[0])
				isSecondPart := (before == "h" || before == "min") && isDigit(word[0])
				if isUnit || isSecondPart || before == "per" || before == "=" || word == "=" {
					space = noBreakSpace
				}
			}
			bound.WriteString(space)
		}
		bound.WriteString(word)
	}
	return bound.String()
}
