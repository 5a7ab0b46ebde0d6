package wasm

import (
	"bytes"
	"strings"
	"testing"
)

// TestUniformCode rewrites handwritten functions.
func TestUniformCode(t *testing.T) {
	const (
		entry   = "\x02\x01\x7f\x01\x7e_\x23\x00_\x21\x01_" // the stack pointer and one more local
		address = "\x20\x01_\xad_\x42\x08_\x7c_\xa7_"       // of the variable at offset 8
		sum     = "\x20\x01_\x41\x08_\x6a_"                 // the same with 32 bits
		unwind  = "\x04\x40_\x41\x01_\x0f_\x0b_"
	)
	for name, c := range map[string]struct{ body, want string }{
		"detours": {
			entry + "\x20\x01_\xad_\x01_\xa7_\xad_\x50_\x0b",
			entry + "\x20\x01_\x45_\x0b",
		},
		"load": {
			entry + address + "\x29\x03\x7c_\x0b",
			entry + "\x20\x01_\x29\x03\x84\x01_\x0b",
		},
		"store of a value that is loaded and added to": {
			entry + address + "\x20\x02_\xa7_\x29\x03\x00_\x42\x01_\x7c_\x37\x03\x00_\x0b",
			entry + "\x20\x01_\x20\x02_\xa7_\x29\x03\x00_\x42\x01_\x7c_\x37\x03\x08_\x0b",
		},
		"the address is the value of a store": {
			entry + "\x20\x01_" + address + "\x36\x02\x00_\x0b",
			entry + "\x20\x01_" + sum + "\x36\x02\x00_\x0b",
		},
		"the address is kept in a local": {
			entry + address + "\x22\x00_\x29\x03\x00_\x0b",
			entry + sum + "\x22\x00_\x29\x03\x00_\x0b",
		},
		"a negative offset": {entry + "\x20\x01_\xad_\x42\x78_\x7c_\xa7_\x29\x03\x00_\x0b", ""},
		"not the stack":     {entry + "\x20\x00_\xad_\x42\x08_\x7c_\xa7_\x29\x03\x00_\x0b", ""},
		"unwinding, and a branch that is none": {
			entry + "\x02\x40_\x02\x40_\x0d\x01_\x0d\x00_\x0b_\x0d\x00_\x0b_\x41\x01_\x0b",
			entry + "\x02\x40_\x02\x40_" + unwind + "\x0d\x00_\x0b_" + unwind + "\x0b_\x41\x01_\x0b",
		},
		"another result":       {entry + "\x02\x40_\x0d\x00_\x0b_\x41\x00_\x0b", ""},
		"two outermost blocks": {entry + "\x02\x40_\x0d\x00_\x0b_\x02\x40_\x0b_\x41\x01_\x0b", ""},
		"a return address, and that of another function": {
			entry + "\x24\x00_\x20\x01_\x42\x85\x80\x04_\x37\x03\x00_\x24\x00_\x20\x01_\x42\x85\x80\x08_\x37\x03\x00_\x20\x02_\x0b",
			"\x03\x01\x7f\x01\x7e\x01\x7e_\x42\x80\x80\x04_\x21\x02_\x23\x00_\x21\x01_" +
				"\x24\x00_\x20\x01_\x20\x02_\x42\x05_\x7c_\x37\x03\x00_\x24\x00_\x20\x01_\x42\x85\x80\x08_\x37\x03\x00_\x20\x03_\x0b",
		},
		"a return address with the highest bit": {
			entry + "\x24\x00_\x20\x01_\x42\x85\x80\x7c_\x37\x03\x00_\x0b",
			"\x03\x01\x7f\x01\x7e\x01\x7e_\x42\x80\x80\x7c_\x21\x02_\x23\x00_\x21\x01_" +
				"\x24\x00_\x20\x01_\x20\x02_\x42\x05_\x7c_\x37\x03\x00_\x0b",
		},
		"another calling convention": {"\x00_\x01_\x0b", ""},
		"an unknown instruction":     {entry + "\x01_\xfd\x00_\x0b", ""},
	} {
		if c.want == "" {
			c.want = c.body
		}
		got, err := withBothCallRewrites(moduleWith(c.body))
		if want := moduleWith(c.want); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: %v\n%x\nwanted\n%x", name, err, got, want)
		}
	}
}

// moduleWith returns a module with one function. Each _ in its body is ignored.
func moduleWith(body string) []byte {
	body = strings.ReplaceAll(body, "_", "")
	return appendBytes([]byte("\x00asm\x01\x00\x00\x00\x0a"), appendBytes([]byte{1}, []byte(body)))
}

func withBothCallRewrites(module []byte) ([]byte, error) {
	module, err := WithUniformCalls(module)
	if err != nil {
		return nil, err
	}
	return WithSharedAddresses(module)
}

func TestARewriteThatNoLongerFitsIsNamed(t *testing.T) {
	const known, unknown = "\x01\x01\x7f_\x23\x00_\x21\x01_\x01_\x0b", "\x00_\x01_\x0b"
	step := unlessRare("uniform calls", WithUniformCalls)

	if _, err := step(moduleWith(known)); err != nil {
		t.Error(err)
	}
	if _, err := step(moduleWith(unknown)); err == nil || !strings.Contains(err.Error(), `"uniform calls" is left out`) {
		t.Errorf("got %v", err)
	}
}
