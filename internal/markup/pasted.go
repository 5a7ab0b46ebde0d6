package markup

import (
	"strconv"
	"strings"
	"unicode"
)

// EscapePasted prepares prose, such as a title or a caption, for the source of an article. It applies [Inert] and [Escape], and
// also escapes Markdown, which MkDocs applies even inside an attribute.
func EscapePasted(prose string) string {
	var b strings.Builder
	for _, c := range autolinkEscaper.Replace(Escape(Inert(prose))) {
		if strings.ContainsRune("[]`\\*_~|$", c) {
			b.WriteString("&#" + strconv.Itoa(int(c)) + ";")
		} else {
			b.WriteRune(c)
		}
	}
	return b.String()
}

// autolinkEscaper keeps Markdown from turning an address in a text into a link.
var autolinkEscaper = strings.NewReplacer("://", "&#58;//", "www.", "www&#46;", "@", "&#64;")

// Inert returns prose as one line of plain text that reads the same, but has no ASCII brace, angle bracket or double quote,
// and no entity. Encoding these characters would not do: each site generator decodes entities at a moment of its own, and
// some do so before they look for code.
func Inert(prose string) string {
	text := []rune(strings.Map(lookAlike, prose))
	isBlank := func(i int) bool { return i < 0 || i >= len(text) || unicode.IsSpace(text[i]) }

	var b strings.Builder
	isQuoted := false
	for i, c := range text {
		switch {
		case c == '&' && !isBlank(i+1):
			b.WriteString("&\u2060") // no entity begins with a word joiner
		case c == '"':
			// A quote faces its word. Where spaces give no clue, as in Chinese, quotes alternate.
			isQuoted = !isQuoted
			if isBlank(i-1) != isBlank(i+1) {
				isQuoted = isBlank(i - 1)
			}
			if isQuoted {
				b.WriteRune('“')
			} else {
				b.WriteRune('”')
			}
		default:
			b.WriteRune(c)
		}
	}
	return b.String()
}

// lookAlike returns the fullwidth form of a brace or an angle bracket, and a space for a line break or a control character.
func lookAlike(c rune) rune {
	const fullwidthOffset = '｛' - '{'
	switch {
	case strings.ContainsRune("{}<>", c):
		return c + fullwidthOffset
	case unicode.IsControl(c), c == '\u2028', c == '\u2029':
		return ' '
	}
	return c
}
