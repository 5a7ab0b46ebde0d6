package markup

import (
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// EscapePasted prepares prose, such as a title or a caption, for the source of an article. It puts look-alikes in the place of
// what could be code, applies [Escape], and escapes Markdown, which MkDocs applies even inside an attribute.
func EscapePasted(prose string) string {
	var b strings.Builder
	for _, c := range autolinkEscaper.Replace(Escape(inert(prose))) {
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

// inert returns prose as one line of plain text that reads the same, but has no ASCII brace, angle bracket or double quote,
// and no entity. Encoding these characters would not do: each site generator decodes entities at a moment of its own, and
// some do so before they look for code.
func inert(prose string) string {
	// In index<-1, the minus belongs to the number, so the two characters must not become an arrow.
	for _, digit := range "0123456789" {
		prose = strings.ReplaceAll(prose, "<-"+string(digit), "＜-"+string(digit))
	}

	text := []rune(strings.Map(lookAlike, signReplacer.Replace(prose)))
	padded := slices.Concat([]rune{' '}, text, []rune{' '})

	var b strings.Builder
	isQuoted := false
	for i, c := range text {
		previous, next := padded[i], padded[i+2]
		switch {
		case c == '_' && next == '_':
			b.WriteString("_\u2060") // bundlers look for placeholders that begin with two
		case c == '&' && next != ' ':
			b.WriteString("&\u2060") // no entity begins with a word joiner
		case c == '"':
			// A quote faces its word. Where spaces give no clue, as in Chinese, quotes alternate.
			mayOpen := strings.ContainsRune(" ([", previous)
			mayClose := strings.ContainsRune(" )],.;:!?", next)
			isQuoted = !isQuoted
			if mayOpen != mayClose {
				isQuoted = mayOpen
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

// signReplacer turns arrows and comparisons into single signs. A fullwidth bracket would tear them apart.
// The first match wins, so longer signs come first.
var signReplacer = strings.NewReplacer(
	">=<", ">=<", // <a>=<b> compares two tuples, and has no ≥
	"<-->", "⟷", "<==>", "⟺", "-->", "⟶", "<--", "⟵", "==>", "⟹", "<==", "⟸",
	"<->", "↔", "<=>", "⇔", "->", "→", "<-", "←", "=>", "⇒", ">=", "≥", "<=", "≤",
)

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
