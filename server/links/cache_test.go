package links

import (
	"fmt"
	"testing"
	"time"
)

// TestCache checks that pictures are kept up to a size in bytes, and the oldest are forgotten first.
func TestCache(t *testing.T) {
	var c pictureCache
	for i := range 100 {
		c.put(fmt.Sprint(i), drawnPicture{data: make([]byte, 1<<10), expires: time.Now()})
		c.put(fmt.Sprint(i), drawnPicture{data: make([]byte, 1<<20)})
		c.put(fmt.Sprint(i), drawnPicture{})
	}
	if n := len(c.byAddress); c.totalBytes > cacheBytesMax || n != cacheBytesMax>>20-1 || len(c.addresses) != n {
		t.Errorf("%d pictures are kept, with %d bytes", n, c.totalBytes)
	}
	_, hasOldest := c.get("0")
	if _, hasNewest := c.get("99"); hasOldest || !hasNewest {
		t.Error("the oldest is there, or the newest is not")
	}
	c.put("huge", drawnPicture{data: make([]byte, cacheBytesMax+1)})
	if len(c.byAddress) != 0 || c.totalBytes != 0 {
		t.Errorf("after a picture that is too large, %d are kept, with %d bytes", len(c.byAddress), c.totalBytes)
	}
}
