package links

import "sync"

// cacheMax is the size of all pictures that are kept, in bytes.
const cacheMax = 16 << 20

// cache keeps the pictures that were drawn last. The zero value is empty and ready.
type cache struct {
	mu       sync.Mutex
	pictures map[string][]byte // the key is the address of the picture
	order    []string          // the oldest first
	size     int               // bytes of all keys and pictures
}

// get returns a picture, or nil if it is not in the cache.
func (c *cache) get(key string) []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.pictures[key]
}

// put adds a picture, and removes the oldest ones beyond cacheMax.
func (c *cache) put(key string, b []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pictures[key] != nil {
		return
	}
	if c.pictures == nil {
		c.pictures = map[string][]byte{}
	}
	c.pictures[key], c.order, c.size = b, append(c.order, key), c.size+len(key)+len(b)
	for ; c.size > cacheMax; c.order = c.order[1:] {
		oldest := c.order[0]
		c.size -= len(oldest) + len(c.pictures[oldest])
		delete(c.pictures, oldest)
	}
}
