package main

import (
	"io"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// terminal writes messages for people. The messages quote pages, links and sites of strangers. So it escapes all
// control characters, which a terminal would obey. Each Write must have whole characters.
type terminal struct{ io.Writer }

func (t terminal) Write(b []byte) (int, error) {
	escaped := make([]byte, 0, len(b))
	for rest := b; len(rest) > 0; {
		c, n := utf8.DecodeRune(rest)
		isValid := c != utf8.RuneError || n > 1
		if c == '\n' || c == '\t' || isValid && unicode.IsGraphic(c) {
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
