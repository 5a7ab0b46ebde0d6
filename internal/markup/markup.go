// Package markup escapes text for the HTML and SVG that authors publish: exported files, and snippets to paste.
// A site generator may read either as a template, and run its tags as code.
package markup

import (
	"strconv"
	"strings"
	"unicode"
)

// Escape makes a text safe as the content of an element, or between the double quotes of an attribute. The result cannot form
// markup or a template tag. It has no line break, so it cannot form front matter either.
//
// A browser shows the same text, with spaces for control characters. It may contain invisible word joiners, so it is
// no value for a form field.
func Escape(text string) string {
	var b strings.Builder
	for i, c := range text {
		switch {
		case c == '&':
			b.WriteString("&amp;")
		case c == '<':
			b.WriteString("&lt;")
		case c == '>':
			b.WriteString("&gt;")
		case c == '{' && mayOpenTag(text[i+1:]):
			// Some generators decode entities before they expand templates. A word joiner survives that.
			b.WriteString("&#123;&#8288;")
		case c == '"', c == '{', c == '}', c == '\n', c == '\u2028', c == '\u2029': // the last two end a line in JavaScript
			b.WriteString("&#" + strconv.Itoa(int(c)) + ";")
		case unicode.IsControl(c), c == 0xfffe, c == 0xffff:
			b.WriteByte(' ') // XML forbids most of these, and a terminal obeys the others
		default:
			b.WriteRune(c)
		}
	}
	return b.String()
}

// mayOpenTag reports whether a brace may open a template tag, given the rest of its text. Anything may follow the end of a text.
func mayOpenTag(rest string) bool {
	return rest == "" || strings.ContainsAny(rest[:1], "{%#")
}
