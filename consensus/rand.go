package consensus

import "encoding/binary"

// Rand is a stream of pseudo-random numbers (SplitMix64: Steele, Lea and Flood,
// "Fast splittable pseudorandom number generators", OOPSLA 2014). It is eight bytes
// of state, so a copy is an independent clone that continues identically. The zero
// value is a valid stream.
type Rand uint64

// Uint64 returns the next number of the stream.
func (r *Rand) Uint64() uint64 {
	const goldenGamma = 0x9e3779b97f4a7c15 // the increment of SplitMix64
	*r += goldenGamma
	return Mix(uint64(*r))
}

// Below returns a number from 0 to n-1; 0 if n is not positive. The bias of the
// remainder is below n/2^64.
func (r *Rand) Below(n int64) int64 {
	u := r.Uint64() // The stream advances even if n is not positive.
	if n <= 0 {
		return 0
	}
	return int64(u % uint64(n))
}

// Mix spreads the bits of x over the whole word; it is the finalizer of SplitMix64.
// Distinct x give distinct results.
func Mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// Hash returns a 64-bit hash of b. It is a variant of FNV-1a that takes eight bytes at a time. It identifies contents,
// but is not a cryptographic hash.
func Hash(b []byte) uint64 {
	const offsetBasis, prime = 0xcbf29ce484222325, 0x100000001b3
	h := uint64(offsetBasis)
	for len(b) >= 8 {
		h = (h ^ binary.LittleEndian.Uint64(b)) * prime
		h ^= h >> 29 // A multiplication moves bits only upwards, so fold the high bits back.
		b = b[8:]
	}
	for _, c := range b {
		h = (h ^ uint64(c)) * prime
	}
	return Mix(h)
}

// FileDigest returns the number by which scripts and links name the file of a plugin (see package plugin).
// It is never 0.
func FileDigest(file []byte) uint64 { return max(Hash(file), 1) }
