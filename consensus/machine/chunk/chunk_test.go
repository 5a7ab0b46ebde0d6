package chunk

import (
	"strings"
	"testing"
)

func TestAReadReturnsTheLastRecordsWithoutPadding(t *testing.T) {
	var c Chunk
	expect := func(command, want string) {
		t.Helper()
		if got := string(c.Apply([]byte(command))); got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
	expect("read", "no records")
	expect("append x", "offset 0")
	c.PadTo(3)
	expect("append y", "offset 3")
	expect("read", "x y")
	for range TailMax - 1 {
		c.Apply([]byte("append z"))
	}
	expect("read", "y"+strings.Repeat(" z", TailMax-1))
}
