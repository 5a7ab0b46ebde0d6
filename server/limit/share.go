package limit

// Shares counts how much of a resource each visitor has. When the resource runs out, callers take it from the visitor
// who has most. The zero value is ready to use.
type Shares struct {
	amounts map[Network]int
	total   int
}

// Total returns what all visitors have together.
func (s *Shares) Total() int { return s.total }

// Add adds n to what a visitor has. n may be negative.
func (s *Shares) Add(v Visitor, n int) {
	if s.amounts == nil {
		s.amounts = map[Network]int{}
	}
	s.total += n
	for _, network := range v.Networks() {
		if s.amounts[network] += n; s.amounts[network] == 0 {
			delete(s.amounts, network)
		}
	}
}

// AmountOf returns how much a visitor has. For each network that contains the visitor, it divides the network's
// amount by its QuotaFactor and rounds up. The result is the largest of these quotients.
func (s *Shares) AmountOf(v Visitor) (n int) {
	for _, network := range v.Networks() {
		n = max(n, (s.amounts[network]+network.QuotaFactor()-1)/network.QuotaFactor())
	}
	return n
}

// HasMore reports whether a has more than b, see Compare.
func (s *Shares) HasMore(a, b Visitor) bool { return s.Compare(a, b) > 0 }

// Compare returns a positive number if a has more than b, a negative one if b has more, and otherwise 0. It compares
// the widest networks that contain them first, so a person gains nothing by using many addresses.
func (s *Shares) Compare(a, b Visitor) int {
	networksA, networksB := a.Networks(), b.Networks()
	for i := len(networksA) - 1; i >= 0; i-- {
		if n, m := s.amounts[networksA[i]], s.amounts[networksB[i]]; n != m {
			return n - m
		}
	}
	return 0
}

// victimSampleSize is how many items ChooseVictim compares. Its callers hold a lock, and a visitor with many items is nearly
// always in the sample.
const victimSampleSize = 64

// ChooseVictim returns the item to evict for a newcomer. From a random sample of the items, it picks one whose owner
// has the largest share. found is false if no owner in the sample has more than the newcomer.
func ChooseVictim[Item comparable](shares *Shares, ownerByItem map[Item]Visitor, newcomer Visitor) (victim Item, found bool) {
	largestOwner, sampled := newcomer, 0
	for item, owner := range ownerByItem { // in random order
		if shares.HasMore(owner, largestOwner) {
			victim, largestOwner, found = item, owner, true
		}
		if sampled++; sampled == victimSampleSize {
			break
		}
	}
	return victim, found
}
