package wasm

import (
	"bytes"
	"testing"
)

// TestCountingTables rewrites the jump tables of handwritten functions.
func TestCountingTables(t *testing.T) {
	const loop, block, end = "\x03\x40_", "\x02\x40_", "\x0b_"
	const threePieces = loop + block + block + block + "\x20\x00_"
	for name, c := range map[string]struct{ code, want string }{
		"the second piece has two entries": {
			// The first piece jumps to the second, to the third, to the loop from an if, and out of the function.
			threePieces + "\x0e\x03\x00\x01\x01\x02_" + end +
				"\x0d\x00_\x0d\x01_\x04\x40_\x0c\x03_" + end + "\x0c\x03_" + end + "\x0c\x01_" + end + end + end,
			loop + block + block + block + block + "\x20\x00_\x0e\x03\x00\x01\x02\x03_" + end +
				"\x0d\x00_\x0d\x02_\x04\x40_\x0c\x04_" + end + "\x0c\x04_" + end + end + "\x0c\x01_" + end + end + end,
		},
		"out of order":         {threePieces + "\x0e\x03\x01\x01\x00\x02_" + end + end + end + end + end, ""},
		"a piece has no entry": {threePieces + "\x0e\x03\x00\x00\x00\x02_" + end + end + end + end + end, ""},
	} {
		if c.want == "" {
			c.want = c.code
		}
		got, err := WithCountingTables(moduleOf(c.code))
		if err != nil || !bytes.Equal(got, moduleOf(c.want)) {
			t.Errorf("%s: %v\n%x\nwanted\n%x", name, err, got, moduleOf(c.want))
		}
	}
}

func withBothJumpRewrites(module []byte) ([]byte, error) {
	module, err := WithDirectJumps(module)
	if err != nil {
		return nil, err
	}
	return WithCountingTables(module)
}
