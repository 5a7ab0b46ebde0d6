package main

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"strings"

	"parley/cmd/parley/article"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/trace/journal"
	"parley/internal/textfile"
)

// The kinds of files that a FILE on the command line can be, apart from article.PageFile.
var (
	scriptFile  = textfile.Kind{Name: "a script is 1 MiB, for an experiment 16 KiB, and for a recording", BytesMax: replay.TextMax}
	journalFile = textfile.Kind{Name: "a journal", BytesMax: journal.SizeMax}
)

// readFile returns the name of a file for messages, and its text; - is standard input. If the file is too large, or is not
// text, the error wraps a *scriptError.
func (inv *invocation) readFile(ctx context.Context, name string) (displayName, text string, err error) {
	var input io.Reader = interruptibleReader{ctx, inv.stdin}
	size := textfile.SizeOf(inv.stdin)
	displayName = "standard input"
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return name, "", err
		}
		defer f.Close()
		displayName, input, size = name, f, textfile.SizeOf(f)
	}

	beginning, err := io.ReadAll(io.LimitReader(input, article.BeginningSize))
	if err != nil {
		return displayName, "", err
	}
	var whole io.Reader = bytes.NewReader(beginning)
	if len(beginning) == article.BeginningSize { // otherwise the input has ended, and a terminal would wait again
		whole = io.MultiReader(whole, input)
	}

	text, err = textfile.ReadSized(whole, size, kindOfFile(beginning))
	if errors.Is(err, textfile.ErrTooLarge) || errors.Is(err, textfile.ErrNotText) {
		err = wrongInput(&scriptError{displayName, err})
	}
	return displayName, text, err
}

// kindOfFile tells journals and pages, which may be far longer than scripts, by their beginning.
func kindOfFile(beginning []byte) textfile.Kind {
	text, _ := textfile.Read(bytes.NewReader(beginning), article.PageFile) // it may end inside a character
	switch {
	case article.LooksLikePage(text):
		return article.PageFile
	case strings.HasPrefix(strings.TrimSpace(text), "{"):
		return journalFile
	}
	return scriptFile
}

// interruptibleReader stops waiting for a terminal or a pipe when its context ends.
type interruptibleReader struct {
	ctx context.Context
	in  io.Reader
}

func (r interruptibleReader) Read(b []byte) (int, error) {
	var (
		n   int
		err error
	)
	own := make([]byte, len(b)) // an abandoned read must not write to b
	done := make(chan struct{})
	go func() {
		n, err = r.in.Read(own)
		close(done)
	}()

	select {
	case <-done:
		return copy(b, own[:n]), err
	case <-r.ctx.Done():
		return 0, errInterrupted
	}
}
