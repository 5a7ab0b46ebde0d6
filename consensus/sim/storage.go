package sim

import "slices"

// storage holds append-only bytes in chunks. It never moves or changes them, so clones share them,
// and growing copies nothing. The zero value is empty.
type storage struct {
	fullChunks [][]byte
	openChunk  []byte // the chunk that is being filled
	size       int    // in bytes, of all chunks together
}

// A new chunk is as large as the whole storage so far, within these bounds.
const (
	chunkBytesMin = 256
	chunkBytesMax = 64 << 10
)

// storageOf returns a storage with the bytes b, which must not be changed any more.
func storageOf(b []byte) storage { return storage{openChunk: slices.Clip(b), size: len(b)} }

func (s *storage) append(b []byte) {
	s.size += len(b)
	for len(b) > 0 {
		if len(s.openChunk) == cap(s.openChunk) {
			if len(s.openChunk) > 0 {
				s.fullChunks = append(s.fullChunks, s.openChunk)
			}
			s.openChunk = make([]byte, 0, min(max(chunkBytesMin, s.size), chunkBytesMax))
		}
		n := min(len(b), cap(s.openChunk)-len(s.openChunk))
		s.openChunk = append(s.openChunk, b[:n]...)
		b = b[n:]
	}
}

// clone returns an independent copy. The slices of the copy are clipped, because s keeps appending to the same arrays.
func (s *storage) clone() storage {
	return storage{fullChunks: slices.Clip(s.fullChunks), openChunk: slices.Clip(s.openChunk), size: s.size}
}

// bytes returns all bytes as one slice, which must not be changed.
func (s *storage) bytes() []byte {
	if len(s.fullChunks) == 0 {
		return slices.Clip(s.openChunk)
	}
	b := make([]byte, 0, s.size)
	for _, c := range s.fullChunks {
		b = append(b, c...)
	}
	return append(b, s.openChunk...)
}
