package sim

import "slices"

// storage holds append-only bytes in chunks. It never moves or changes them, so clones share them,
// and growing copies nothing. The zero value is empty.
type storage struct {
	full [][]byte // chunks that are full
	last []byte   // the chunk that is being filled
	size int      // the number of all bytes
}

// Bounds of the size of a chunk in bytes. Chunks grow with the disk.
const (
	chunkMin = 256
	chunkMax = 64 << 10
)

// storageOf returns a storage with the bytes b, which must not be changed any more.
func storageOf(b []byte) storage { return storage{last: slices.Clip(b), size: len(b)} }

func (s *storage) append(b []byte) {
	s.size += len(b)
	for len(b) > 0 {
		if len(s.last) == cap(s.last) {
			if len(s.last) > 0 {
				s.full = append(s.full, s.last)
			}
			s.last = make([]byte, 0, min(max(chunkMin, s.size), chunkMax))
		}
		n := min(len(b), cap(s.last)-len(s.last))
		s.last = append(s.last, b[:n]...)
		b = b[n:]
	}
}

// clone returns an independent copy. Its capacity is clipped, because s grows in the same memory.
func (s *storage) clone() storage {
	return storage{slices.Clip(s.full), slices.Clip(s.last), s.size}
}

// bytes returns all bytes as one slice, which must not be changed.
func (s *storage) bytes() []byte {
	if len(s.full) == 0 {
		return slices.Clip(s.last)
	}
	b := make([]byte, 0, s.size)
	for _, c := range s.full {
		b = append(b, c...)
	}
	return append(b, s.last...)
}
