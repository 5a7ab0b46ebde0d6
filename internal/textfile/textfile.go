// Package textfile turns the bytes of a user's file into text. Everything behind it sees UTF-8 without a byte order mark.
// The page does the same with FileReader.readAsText.
package textfile

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Kind is a kind of file, with its size limit. docs/README.md lists the limits.
type Kind struct {
	Name     string // for messages, such as "a script"
	BytesMax int    // of the text as UTF-8, so that the encoding makes no difference
}

// The errors of Read. They don't name the file.
var (
	ErrTooLarge = errors.New("the file is too large")
	ErrNotText  = errors.New("the file is not Unicode text; save it as UTF-8")
)

// Read reads UTF-8, or UTF-16 with a byte order mark. It guesses no other encoding, and stops reading at the limit.
// With an error, it returns what it has read, which can tell what the file was meant to be.
func Read(r io.Reader, kind Kind) (string, error) {
	var b strings.Builder
	decoded := transform.NewReader(r, unicode.BOMOverride(transform.Nop))
	_, err := io.Copy(&b, io.LimitReader(decoded, int64(kind.BytesMax)+1))

	text := b.String()
	switch {
	case err != nil:
		return text, err
	case len(text) > kind.BytesMax:
		return text, fmt.Errorf("%w: the limit for %s is %g MiB", ErrTooLarge, kind.Name, float64(kind.BytesMax)/(1<<20))
	case !utf8.ValidString(text) || strings.Contains(text, "\x00"): // UTF-16 without its mark can be valid UTF-8
		return text, ErrNotText
	}
	return text, nil
}
