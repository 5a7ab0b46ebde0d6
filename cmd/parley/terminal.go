package main

import (
	"io"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"golang.org/x/term"
)

// checkedWriter remembers the first error of a writer. It is safe for concurrent use.
type checkedWriter struct {
	mu  sync.Mutex
	out io.Writer
	err error
}

func (w *checkedWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	n, err := w.out.Write(b)
	if w.err == nil {
		w.err = err
	}
	return n, err
}

func (w *checkedWriter) firstError() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.err
}

// terminalOf returns the terminal behind a command's stdout or stderr, or nil if there is none.
func terminalOf(w io.Writer) *os.File {
	switch w := w.(type) {
	case *checkedWriter:
		return terminalOf(w.out)
	case terminalWriter:
		return terminalOf(w.Writer)
	case *os.File:
		if term.IsTerminal(int(w.Fd())) {
			return w
		}
	}
	return nil
}

// terminalWidth returns the number of columns of the terminal behind a writer, or 0 if there is none.
func terminalWidth(w io.Writer) int {
	if file := terminalOf(w); file != nil {
		if width, _, err := term.GetSize(int(file.Fd())); err == nil {
			return width
		}
	}
	return 0
}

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

// wrappingWriter breaks lines between words. It holds back a line until its newline is written.
type wrappingWriter struct {
	out     io.Writer
	width   int // in characters
	pending string
}

func (w *wrappingWriter) Write(b []byte) (int, error) {
	w.pending += string(b)
	for {
		line, rest, isComplete := strings.Cut(w.pending, "\n")
		if !isComplete {
			return len(b), nil
		}
		w.pending = rest
		if _, err := io.WriteString(w.out, wrapLine(line, w.width)+"\n"); err != nil {
			return 0, err
		}
	}
}

// summaryMargin matches what printSummaryLines puts before a sentence.
var summaryMargin = regexp.MustCompile(`^>? +([\d.]+ s +)?`)

// wrapLine breaks a line at spaces, and keeps a summary's margin free. A word longer than width, such as a link, stays whole.
func wrapLine(line string, width int) string {
	margin := summaryMargin.FindString(line)
	var b strings.Builder
	b.WriteString(margin)
	column := len(margin)
	for i, word := range strings.Split(line[len(margin):], " ") {
		length := utf8.RuneCountInString(word)
		if i > 0 && column+1+length > width {
			b.WriteString("\n" + strings.Repeat(" ", len(margin)))
			column = len(margin)
		} else if i > 0 {
			b.WriteByte(' ')
			column++
		}
		b.WriteString(word)
		column += length
	}
	return b.String()
}
