package wasm

import (
	"bytes"
	"testing"
)

// TestDirectCode rewrites the jumps of handwritten functions.
func TestDirectCode(t *testing.T) {
	const (
		head = "\x03\x40_\x02\x40_\x02\x40_\x02\x40_\x20\x00_\x0e\x03\x00\x01\x01\x02_\x0b_" // three pieces for four values
		tail = "\x0b_\x00_\x0b"
	)
	for name, c := range map[string]struct{ code, want string }{
		"forward, to the next and the last": {
			head + "\x41\x01_\x21\x00_\x0c\x02_\x0b_\x41\x03_\x21\x00_\x0c\x01_\x0b" + tail,
			head + "\x0c\x00_\x0b_\x0c\x00_\x0b" + tail,
		},
		"back, and to itself": {
			head + "\x41\x00_\x21\x00_\x0c\x02_\x0b_\x41\x02_\x21\x00_\x0c\x01_\x0b" + tail, "",
		},
		"if": {
			head + "\x20\x01_\x04\x40_\x41\x03_\x21\x00_\x0c\x03_\x0b_\x0b_\x01_\x0b" + tail,
			head + "\x20\x01_\x0d\x01_\x0b_\x01_\x0b" + tail,
		},
		"if, with more in it": {
			head + "\x20\x01_\x04\x40_\x41\x03_\x21\x00_\x0c\x03_\x01_\x0b_\x0b_\x01_\x0b" + tail,
			head + "\x20\x01_\x04\x40_\x0c\x02_\x01_\x0b_\x0b_\x01_\x0b" + tail,
		},
		"if, back": {
			head + "\x01_\x0b_\x20\x01_\x04\x40_\x41\x00_\x21\x00_\x0c\x02_\x0b_\x0b" + tail, "",
		},
		"not to the loop": {
			head + "\x41\x03_\x21\x00_\x0c\x01_\x0b_\x01_\x0b" + tail, "",
		},
		"another local": {
			head + "\x41\x03_\x21\x01_\x0c\x02_\x0b_\x01_\x0b" + tail, "",
		},
		"local 0 is read": {
			head + "\x41\x03_\x21\x00_\x0c\x02_\x0b_\x20\x00_\x0b" + tail, "",
		},
		"local 0 is read where it was written": {
			head + "\x41\x03_\x21\x00_\x0c\x02_\x0b_\x21\x00_\x41\x00_\x20\x00_\x0b" + tail,
			head + "\x0c\x01_\x0b_\x21\x00_\x41\x00_\x20\x00_\x0b" + tail,
		},
		"no loop":  {"\x02\x40_\x02\x40_\x20\x00_\x0e\x01\x00\x01_\x0b_\x41\x00_\x21\x00_\x0b_\x0b", ""},
		"no table": {"\x03\x40_\x41\x00_\x21\x00_\x0c\x00_\x0b_\x0b", ""},
	} {
		if c.want == "" {
			c.want = c.code
		}
		got, err := WithDirectJumps(moduleOf(c.code))
		if err != nil || !bytes.Equal(got, moduleOf(c.want)) {
			t.Errorf("%s: %v\n%x\nwanted\n%x", name, err, got, moduleOf(c.want))
		}
	}
	for _, unknown := range []string{"\x06\x40", "\xfd\x00", "\xfc\x09\x00", "\x0e\x00\x00_\x0e\x00\x00"} {
		code := head + "\x41\x01_\x21\x00_\x0c\x02_\x0b_" + unknown + tail
		if got, err := WithDirectJumps(moduleOf(code)); err != nil || !bytes.Equal(got, moduleOf(code)) {
			t.Errorf("a function with %x was changed: %v", unknown, err)
		}
	}
}

// moduleOf returns a module with one function that has two 32-bit locals. Each _ in its code is ignored.
func moduleOf(code string) []byte { return moduleWith("\x01\x02\x7f_" + code) }
