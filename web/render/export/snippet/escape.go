package snippet

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/internal/markup"
)

// EscapeHTML makes text safe in HTML that goes straight to a browser, also between the double quotes of an attribute.
func EscapeHTML(s string) string { return htmlEscaper.Replace(s) }

var htmlEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&#34;")

// EscapeParameter percent-encodes a value for the query or the path of a URL. Between double quotes, no shell expands the result.
func EscapeParameter(s string) string { return percentEncode(s, "-_.,/") }

// EscapeValue makes an id or an option safe in a pasted attribute. A valid one keeps its value; in others, what could become
// code is percent-encoded.
func EscapeValue(s string) string { return markup.EscapePasted(percentEncode(s, "-_.,/ ")) }

// escapeURL percent-encodes what would end a whole URL in Markdown, in a srcset or in a JavaScript string, even after a
// generator has decoded the URL's entities.
func escapeURL(s string) string {
	parts := strings.Split(percentEncode(s, "-_.,/:;?#&=%+~@[]"), "&")
	escaped := parts[0]
	for _, part := range parts[1:] {
		if mayNameEntity(part) {
			escaped += "%26" + part
		} else {
			escaped += "&" + part
		}
	}
	return escaped
}

// mayNameEntity reports whether an ampersand before a text could be decoded into an ASCII character. HTML requires a
// semicolon after all such entities, except for numbers and four old names.
func mayNameEntity(text string) bool {
	name, _, _ := strings.Cut(strings.ToLower(text), "=")
	beginsWith := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
	return strings.Contains(name, ";") || slices.ContainsFunc([]string{"#", "amp", "lt", "gt", "quot"}, beginsWith)
}

// percentEncode encodes every character that is not a letter, a digit or in safe. Package net/url would enlarge the download.
func percentEncode(s, safe string) string {
	const hex = "0123456789ABCDEF"
	var encoded []byte
	for _, c := range s {
		if unicode.IsLetter(c) || unicode.IsDigit(c) || strings.ContainsRune(safe, c) {
			encoded = utf8.AppendRune(encoded, c)
			continue
		}
		for _, b := range []byte(string(c)) {
			encoded = append(encoded, '%', hex[b/16], hex[b%16])
		}
	}
	return string(encoded)
}
