package snippet

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// EscapeHTML makes text safe in HTML that goes straight to a browser, also between the double quotes of an attribute.
func EscapeHTML(s string) string { return htmlEscaper.Replace(s) }

var htmlEscaper = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&#34;")

// EscapeParameter percent-encodes a value for the query or the path of a URL. Between double quotes, no shell expands the result.
func EscapeParameter(s string) string { return percentEncode(s, "-_.,/") }

// escapeURL percent-encodes what would end a whole URL in Markdown, in a srcset or in a JavaScript string.
func escapeURL(s string) string { return percentEncode(s, "-_.,/:;?#&=%+~@[]") }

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
