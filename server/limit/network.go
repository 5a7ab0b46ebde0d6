package limit

import (
	"hash/fnv"
	"math/rand/v2"
	"net/netip"
	"strconv"
)

// Visitor says where somebody comes from: an IPv4 address, or an IPv6 network of 56 bits, which a household has. So a
// class behind one router is one visitor. Its bits are hashes: 16 bits of the widest network, 16 of the next one
// within it, and 32 of the rest. 0 means an unknown address.
type Visitor uint64

// levels are a visitor and the two networks around it. One person can have all addresses of an IPv6 network of 48 or 32
// bits, and a few hundred of IPv4. Smaller networks need no limits of their own, since they are a part of a visitor.
var levels = [...]struct {
	bits4, bits6 int // the length of the prefix in IPv4 and IPv6
	shift        int // how many low bits of a Visitor do not belong to it
	times        int // how many times as much as one visitor the network may have
}{
	{32, 56, 0, 1},
	{24, 48, 32, 2},
	{16, 32, 48, 8},
}

// Network is a visitor, or a network around one.
type Network struct {
	level uint8 // an index into levels
	hash  uint64
}

// VisitorOf returns the visitor of an address, or of a network such as "2001:db8::/56". Any other text counts as a
// visitor of its own.
func VisitorOf(address string) Visitor {
	if address == "" {
		return 0
	}
	a, err := netip.ParseAddr(address)
	if p, prefixErr := netip.ParsePrefix(address); prefixErr == nil {
		a, err = p.Addr(), nil
	}
	a = a.Unmap().WithZone("")
	var hashes [len(levels)]uint64
	for i, l := range levels {
		name := address
		if err == nil {
			bits := l.bits6
			if a.Is4() {
				bits = l.bits4
			}
			p, _ := a.Prefix(bits) // bits fits the kind of address
			name = p.String()
		}
		h := fnv.New64a()
		_, _ = h.Write([]byte(name))
		hashes[i] = h.Sum64() ^ h.Sum64()>>32
	}
	return Visitor(hashes[2]&0xffff<<48 | hashes[1]&0xffff<<32 | hashes[0]&0xffffffff)
}

// Anonymous returns the same value for all visitors of a network of 24 bits (IPv4) or 48 bits (IPv6).
func (v Visitor) Anonymous() Visitor { return v >> levels[1].shift << levels[1].shift }

// Networks returns the visitor as a network, and those around it, the widest last.
func (v Visitor) Networks() (all [len(levels)]Network) {
	for i, l := range levels {
		all[i] = Network{uint8(i), uint64(v) >> l.shift}
	}
	return all
}

// Keys returns the keys of counters for one use by a visitor, for a service whose counters all have the same limit. The caller
// counts them in this order, and stops at the first one that refuses. A network has Times counters, and each use goes to
// a random one. So the network gets Times as much, and one visitor cannot use up any of them.
func (v Visitor) Keys() (keys []string) {
	for _, n := range v.Networks() {
		keys = append(keys, strconv.Itoa(int(n.level))+" "+strconv.FormatUint(n.hash, 36)+" "+strconv.Itoa(rand.IntN(n.Times())))
	}
	return keys
}

// Times returns how many times as much as one visitor a network may have.
func (n Network) Times() int { return levels[n.level].times }

// rate returns the rate of a network, given the rate of one visitor.
func (n Network) rate(r Rate) Rate {
	return Rate{Burst: r.Burst * n.Times(), Every: max(r.Every/int64(n.Times()), 1)}
}
