package wording

import (
	"strings"
	"unicode"
)

// NoBreakSpace is a space at which no line ends.
const NoBreakSpace = "\u00a0"

// BindUnits puts no-break spaces into "Latency = 1 ms", "3 min 20 s" and "5 per second".
func BindUnits(text string) string {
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
					space = NoBreakSpace
				}
			}
			bound.WriteString(space)
		}
		bound.WriteString(word)
	}
	return bound.String()
}
