package limit

import (
	"hash/fnv"
	"math/rand/v2"
	"net/netip"
	"strconv"
)

// Visitor identifies the origin of a request: an IPv4 address, or an IPv6 /56 network, which is usual for a household. So
// a school class behind one router is one visitor. The value consists of three hashes, from the high bits down: 16 bits for
// the widest network, 16 for the next one within it, and 32 for the visitor. 0 means an unknown address.
type Visitor uint64

// levels describes a visitor and the two networks that contain it. The networks have limits too, because one person can
// own a whole IPv6 /48 or /32 network, or a few hundred IPv4 addresses.
var levels = [...]struct {
	bits4, bits6 int // the length of the prefix in IPv4 and IPv6
	shift        int // the position of this level's hash in a Visitor, in bits
	quotaFactor  int // the network's quota, as a multiple of one visitor's quota
}{
	{bits4: 32, bits6: 56, shift: 0, quotaFactor: 1},
	{bits4: 24, bits6: 48, shift: 32, quotaFactor: 2},
	{bits4: 16, bits6: 32, shift: 48, quotaFactor: 8},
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
	var hashes [len(levels)]uint64
	for i, name := range networkNames(address) {
		h := fnv.New64a()
		_, _ = h.Write([]byte(name))
		hashes[i] = h.Sum64() ^ h.Sum64()>>32 // mixes the high bits into the low ones, which are kept
	}
	visitorHash, nearNetwork, wideNetwork := hashes[0]&0xffffffff, hashes[1]&0xffff, hashes[2]&0xffff
	return Visitor(wideNetwork<<levels[2].shift | nearNetwork<<levels[1].shift | visitorHash)
}

// networkNames returns the prefix of an address for each of the levels. If the text is no address, each name is that text.
func networkNames(address string) (names [len(levels)]string) {
	a, err := netip.ParseAddr(address)
	if p, prefixErr := netip.ParsePrefix(address); prefixErr == nil {
		a, err = p.Addr(), nil
	}
	a = a.Unmap().WithZone("")
	for i, l := range levels {
		if err != nil {
			names[i] = address
			continue
		}
		bits := l.bits6
		if a.Is4() {
			bits = l.bits4
		}
		p, _ := a.Prefix(bits) // bits fits the kind of address
		names[i] = p.String()
	}
	return names
}

// Anonymized clears the visitor's own hash. The result is the same for all visitors of an IPv4 /24 or IPv6 /48 network.
func (v Visitor) Anonymized() Visitor { return v >> levels[1].shift << levels[1].shift }

// Networks returns the visitor as a network, and those around it, the widest last.
func (v Visitor) Networks() (all [len(levels)]Network) {
	for i, l := range levels {
		all[i] = Network{uint8(i), uint64(v) >> l.shift}
	}
	return all
}

// CounterKeys returns the counters to increment for one request, in a rate-limiting service whose counters all have the same
// limit. The caller increments them in this order, and stops at the first one that is over the limit. A network has
// QuotaFactor counters, and each request goes to a random one. So the network gets its larger quota, and one visitor
// cannot use up any of its counters.
func (v Visitor) CounterKeys() (keys []string) {
	for _, n := range v.Networks() {
		counter := rand.IntN(n.QuotaFactor())
		keys = append(keys, n.String()+" "+strconv.Itoa(counter))
	}
	return keys
}

// String returns a short text that identifies the network.
func (n Network) String() string {
	return strconv.Itoa(int(n.level)) + " " + strconv.FormatUint(n.hash, 36)
}

// QuotaFactor returns the network's quota as a multiple of one visitor's quota.
func (n Network) QuotaFactor() int { return levels[n.level].quotaFactor }

// rate returns the rate of a network, given the rate of one visitor.
func (n Network) rate(r Rate) Rate {
	return Rate{Burst: r.Burst * n.QuotaFactor(), Every: max(r.Every/int64(n.QuotaFactor()), 1)}
}
