package textfile

import (
	"errors"
	"strings"
	"testing"
	"testing/iotest"
)

var small = Kind{Name: "a note", BytesMax: 6}

func TestRead(t *testing.T) {
	const text = "é a中" // one byte above the limit of small
	for name, c := range map[string]struct {
		file string
		err  error
	}{
		"UTF-8":                 {text, nil},
		"UTF-8 with a mark":     {"\ufeff" + text, nil},
		"UTF-16, little-endian": {"\xff\xfe\xe9\x00 \x00a\x00\x2d\x4e", nil},
		"UTF-16, big-endian":    {"\xfe\xff\x00\xe9\x00 \x00a\x4e\x2d", nil},
		"UTF-16 without a mark": {"a\x00b\x00", ErrNotText},
		"Windows-1252":          {"\xe9 a", ErrNotText},
		"GBK":                   {"\xd6\xd0", ErrNotText},
		"a mark before Latin-1": {"\ufeff\xe9 a", ErrNotText},
		"UTF-32":                {"\xff\xfe\x00\x00a\x00\x00\x00", ErrNotText},
	} {
		got, err := Read(iotest.OneByteReader(strings.NewReader(c.file)), Kind{BytesMax: len(text)})
		if !errors.Is(err, c.err) || err == nil && got != text {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
		if _, err := Read(strings.NewReader(c.file), small); c.err == nil && !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s, above the limit: %v", name, err)
		}
	}
}

func TestALargeFileIsNotReadWhole(t *testing.T) {
	file := strings.NewReader(strings.Repeat("x", 1<<20))
	if _, err := Read(file, small); !errors.Is(err, ErrTooLarge) || file.Len() < 1<<19 {
		t.Errorf("%v, with %d bytes unread", err, file.Len())
	}
}

func TestTheSizeOfAFileAllowsForItsEncoding(t *testing.T) {
	for mark, letter := range map[string]string{"": "a", "\ufeff": "a", "\xff\xfe": "a\x00", "\xfe\xff": "\x00a"} {
		file := mark + strings.Repeat(letter, small.BytesMax)
		if got, err := ReadSized(strings.NewReader(file), int64(len(file)), small); got != "aaaaaa" || err != nil {
			t.Errorf("%q: got %q, %v", file, got, err)
		}

		file += letter
		if got, err := ReadSized(strings.NewReader(file), int64(len(file)), small); got != "" || !errors.Is(err, ErrTooLarge) {
			t.Errorf("%q: got %q, %v", file, got, err)
		}
	}
}
