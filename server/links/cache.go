package links

import (
	"sync"
	"time"
)

// cacheBytesMax bounds pictureCache.totalBytes.
const cacheBytesMax = 16 << 20

// drawnPicture is the picture of a run.
type drawnPicture struct {
	data    []byte
	expires time.Time // zero unless the drawing ran out of time
}

// pictureCache keeps the most recently drawn pictures. The zero value is empty and ready.
type pictureCache struct {
	mu         sync.Mutex
	byAddress  map[string]drawnPicture
	addresses  []string // the keys of byAddress, the oldest first
	totalBytes int      // of all addresses and pictures
}

// get returns a picture, and whether it is in the cache and has not expired.
func (c *pictureCache) get(address string) (drawnPicture, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	picture, ok := c.byAddress[address]
	return picture, ok && (picture.expires.IsZero() || time.Now().Before(picture.expires))
}

// put adds a picture, and removes the oldest ones while the cache exceeds cacheBytesMax. If the address is
// already in the cache, its picture is replaced only if it has an expiry time.
func (c *pictureCache) put(address string, picture drawnPicture) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, ok := c.byAddress[address]; !ok {
		c.addresses = append(c.addresses, address)
		c.totalBytes += len(address)
	} else if old.expires.IsZero() {
		return
	}
	if c.byAddress == nil {
		c.byAddress = map[string]drawnPicture{}
	}
	c.totalBytes += len(picture.data) - len(c.byAddress[address].data)
	c.byAddress[address] = picture
	for ; c.totalBytes > cacheBytesMax; c.addresses = c.addresses[1:] {
		oldest := c.addresses[0]
		c.totalBytes -= len(oldest) + len(c.byAddress[oldest].data)
		delete(c.byAddress, oldest)
	}
}
