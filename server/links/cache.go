package links

import "sync"

// cacheBytesMax bounds pictureCache.totalBytes.
const cacheBytesMax = 16 << 20

// pictureCache keeps the most recently drawn pictures. The zero value is empty and ready.
type pictureCache struct {
	mu         sync.Mutex
	byAddress  map[string][]byte
	addresses  []string // the oldest first
	totalBytes int      // of all addresses and pictures
}

// get returns a picture, or nil if it is not in the cache.
func (c *pictureCache) get(address string) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.byAddress[address]
}

// put adds a picture, and removes the oldest ones while the cache exceeds cacheBytesMax.
func (c *pictureCache) put(address string, picture []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byAddress[address] != nil {
		return
	}
	if c.byAddress == nil {
		c.byAddress = map[string][]byte{}
	}
	c.byAddress[address] = picture
	c.addresses = append(c.addresses, address)
	c.totalBytes += len(address) + len(picture)
	for ; c.totalBytes > cacheBytesMax; c.addresses = c.addresses[1:] {
		oldest := c.addresses[0]
		c.totalBytes -= len(oldest) + len(c.byAddress[oldest])
		delete(c.byAddress, oldest)
	}
}
