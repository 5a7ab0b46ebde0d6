package main

import (
	"io"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// terminalWriter escapes control characters, which a terminal would obey. Messages need that because they quote
// untrusted pages, links and sites. Each Write must contain whole characters.
type terminalWriter struct{ io.Writer }

func (t terminalWriter) Write(b []byte) (int, error) {
	escaped := make([]byte, 0, len(b))
	for rest := b; len(rest) > 0; {
		c, n := utf8.DecodeRune(rest)
		isValid := c != utf8.RuneError || n > 1
		isPrintable := isValid && unicode.IsGraphic(c)
		if isPrintable || c == '\n' || c == '\t' {
			escaped = append(escaped, rest[:n]...)
		} else {
			quoted := strconv.Quote(string(rest[:n]))
			escaped = append(escaped, quoted[1:len(quoted)-1]...)
		}
		rest = rest[n:]
	}
	if _, err := t.Writer.Write(escaped); err != nil {
		return 0, err
	}
	return len(b), nil
}
