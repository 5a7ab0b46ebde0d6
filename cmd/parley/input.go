package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"parley/cmd/parley/article"
	"parley/consensus/sim/replay"
	"parley/internal/textfile"
)

// scriptFile is the kind of a FILE on the command line that is neither a page nor a journal.
var scriptFile = textfile.Kind{Name: "a script is 1 MiB, for an experiment 16 KiB, and for a recording", BytesMax: replay.TextMax}

// readFile returns the name of a file for messages, and its text; - is standard input. A journal has limits of its own, so it
// goes to readJournal instead, unless that is nil. If the file is too large, or is not text, the error wraps a *scriptError.
func (inv *invocation) readFile(ctx context.Context, name string, readJournal func(io.Reader) error) (displayName, text string, err error) {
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

	// Pages and journals may be far longer than scripts.
	start, _ := textfile.Read(bytes.NewReader(beginning), article.PageFile) // it may end inside a character
	switch {
	case article.LooksLikePage(start):
		text, err = textfile.ReadSized(whole, size, article.PageFile)
	case readJournal != nil && strings.HasPrefix(strings.TrimSpace(start), "{"):
		blocks := bufio.NewReaderSize(interruptibleReader{ctx, whole}, 1<<20) // even a file can take a minute
		if err = readJournal(textfile.Stream(blocks)); err != nil && !errors.Is(err, errInterrupted) {
			err = wrongInput(&scriptError{displayName, err})
		}
		return displayName, "", err
	default:
		text, err = textfile.ReadSized(whole, size, scriptFile)
	}

	if errors.Is(err, textfile.ErrTooLarge) || errors.Is(err, textfile.ErrNotText) {
		err = wrongInput(&scriptError{displayName, err})
	}
	return displayName, text, err
}

// expandPatterns replaces each pattern, such as scripts/*.txt, by the files that match it, because the shells of Windows don't.
// As in other shells, a wildcard does not match the dot of a hidden file, and a pattern without a match stays.
func expandPatterns(args []string) (expanded []string) {
	isHidden := func(name string) bool { return strings.HasPrefix(filepath.Base(name), ".") }
	for _, arg := range args {
		var matches []string
		if _, err := os.Lstat(arg); err != nil {
			matches = slices.DeleteFunc(glob(arg), func(name string) bool { return isHidden(name) && !isHidden(arg) })
		}
		if len(matches) == 0 {
			matches = []string{arg}
		}
		expanded = append(expanded, matches...)
	}
	return expanded
}

// glob is like [filepath.Glob], but takes the folder with which a pattern begins literally if it exists, such as "post [draft]".
func glob(pattern string) []string {
	dir, _ := filepath.Split(pattern)
	for dir != "" && !isDir(dir) {
		dir, _ = filepath.Split(dir[:len(dir)-1])
	}

	matches, _ := fs.Glob(os.DirFS(cmp.Or(dir, ".")), filepath.ToSlash(pattern[len(dir):])) // a link may be a malformed pattern
	for i, name := range matches {
		matches[i] = filepath.Join(dir, name)
	}
	return matches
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
