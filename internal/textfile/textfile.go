// Package textfile turns the bytes of a user's file into text. Everything behind it sees UTF-8 without a byte order mark.
// The page does the same with FileReader.readAsText.
package textfile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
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
	_, err := io.Copy(&b, io.LimitReader(decode(r), int64(kind.BytesMax)+1))

	text := b.String()
	switch {
	case err != nil:
		return text, err
	case len(text) > kind.BytesMax:
		return text, kind.tooLargeError()
	case !utf8.ValidString(text) || strings.Contains(text, "\x00"): // UTF-16 without its mark can be valid UTF-8
		return text, ErrNotText
	}
	return text, nil
}

func decode(r io.Reader) io.Reader { return transform.NewReader(r, unicode.BOMOverride(transform.Nop)) }

// Stream is like Read, for a text of any size. The reader fails with ErrNotText where Read would, except that it
// drops a character at the end that was cut off.
func Stream(r io.Reader) io.Reader {
	return stream{transform.NewReader(decode(r), cutOffValidator{})}
}

type cutOffValidator struct{ transform.NopResetter }

func (cutOffValidator) Transform(dst, src []byte, atEOF bool) (written, read int, err error) {
	written, read, err = encoding.UTF8Validator.Transform(dst, src, false)
	if atEOF && errors.Is(err, transform.ErrShortSrc) {
		return written, len(src), nil
	}
	return written, read, err
}

type stream struct{ validated io.Reader }

func (s stream) Read(b []byte) (int, error) {
	n, err := s.validated.Read(b)
	if errors.Is(err, encoding.ErrInvalidUTF8) || bytes.IndexByte(b[:n], 0) >= 0 {
		return 0, ErrNotText
	}
	return n, err
}

// ReadSized is like Read, for an input of size bytes, or of -1 if that is unknown. It refuses an input that is too long for
// its encoding after a look at the byte order mark, and then returns no text.
func ReadSized(r io.Reader, size int64, kind Kind) (string, error) {
	limit := int64(kind.BytesMax)
	if size <= limit {
		return Read(r, kind)
	}

	buffered := bufio.NewReader(r)
	switch mark, _ := buffered.Peek(3); {
	case string(mark) == "\ufeff":
		limit += 3
	case bytes.HasPrefix(mark, []byte("\xff\xfe")), bytes.HasPrefix(mark, []byte("\xfe\xff")):
		limit = 2 + 2*limit // UTF-16 takes at most twice the space of UTF-8
	}
	if size > limit {
		return "", kind.tooLargeError()
	}
	return Read(buffered, kind)
}

// SizeOf returns the size of r in bytes if it is a regular file, and otherwise -1.
func SizeOf(r io.Reader) int64 {
	if f, ok := r.(fs.File); ok {
		if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
			return info.Size()
		}
	}
	return -1
}

func (k Kind) tooLargeError() error {
	return fmt.Errorf("%w: the limit for %s is %g MiB", ErrTooLarge, k.Name, float64(k.BytesMax)/(1<<20))
}
