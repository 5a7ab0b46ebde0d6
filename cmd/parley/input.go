package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"strings"

	"parley/cmd/parley/article"
	"parley/consensus/sim/replay"
	"parley/internal/textfile"
)

// scriptFile is the kind of a FILE on the command line that is neither a page nor a journal.
var scriptFile = textfile.Kind{Name: "a script is 1 MiB, for an experiment 16 KiB, and for a recording", BytesMax: replay.TextMax}

// readFile returns the name of a file for messages, and its text; - is standard input. A journal has no size limit, so it
// goes to readJournal instead, unless that is nil. If the file is too large, or is not text, the error wraps a *scriptError.
func (inv *invocation) readFile(ctx context.Context, name string, readJournal func(io.Reader) error) (displayName, text string, err error) {
	displayName, file := "standard input", inv.stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return name, "", err
		}
		defer f.Close()
		displayName, file = name, f
	}

	input := interruptibleReader{ctx, file}
	beginning, err := io.ReadAll(io.LimitReader(input, article.BeginningSize))
	if err != nil {
		return displayName, "", err
	}
	var whole io.Reader = bytes.NewReader(beginning)
	if len(beginning) == article.BeginningSize { // otherwise the input has ended, and a terminal would wait again
		whole = io.MultiReader(whole, bufio.NewReaderSize(input, article.BeginningSize))
	}

	// Pages and journals may be far longer than scripts.
	start, _ := textfile.Read(bytes.NewReader(beginning), article.PageFile) // it may end inside a character
	switch {
	case article.LooksLikePage(start):
		text, err = textfile.ReadSized(whole, textfile.SizeOf(file), article.PageFile)
	case readJournal != nil && strings.HasPrefix(strings.TrimSpace(start), "{"):
		if err = readJournal(textfile.Stream(whole)); err != nil && !errors.Is(err, errInterrupted) {
			err = wrongInput(&scriptError{displayName, err})
		}
		return displayName, "", err
	default:
		text, err = textfile.ReadSized(whole, textfile.SizeOf(file), scriptFile)
	}

	if errors.Is(err, textfile.ErrTooLarge) || errors.Is(err, textfile.ErrNotText) {
		err = wrongInput(&scriptError{displayName, err})
	}
	return displayName, text, err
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
