// Package shape interprets what the nodes of a run store, so that pictures, narration and the inspector need not know
// the algorithm.
//
// There is one [Shape] for each spec.Store, in log.go, slots.go, registers.go and blocks.go, and one in
// timestamps.go for registers without consensus. A shape yields the cells of the table, the values on a node's card,
// and the tallies of votes and acknowledgments. A system's [Presenter] can wrap one and override what differs.
//
// [Tenures], [Chain] and [Cache] summarize the past for packages spans, chain and cache.
package shape
