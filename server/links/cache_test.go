package links

import (
	"fmt"
	"testing"
)

// TestCache checks that pictures are kept up to a size in bytes, and the oldest are forgotten first.
func TestCache(t *testing.T) {
	var c pictureCache
	for i := range 100 {
		c.put(fmt.Sprint(i), make([]byte, 1<<20))
		c.put(fmt.Sprint(i), nil)
	}
	if n := len(c.byAddress); c.totalBytes > cacheBytesMax || n != cacheBytesMax>>20-1 || len(c.addresses) != n {
		t.Errorf("%d pictures are kept, with %d bytes", n, c.totalBytes)
	}
	if c.get("0") != nil || c.get("99") == nil {
		t.Error("the oldest is there, or the newest is not")
	}
	c.put("huge", make([]byte, cacheBytesMax+1))
	if len(c.byAddress) != 0 || c.totalBytes != 0 {
		t.Errorf("after a picture that is too large, %d are kept, with %d bytes", len(c.byAddress), c.totalBytes)
	}
}
