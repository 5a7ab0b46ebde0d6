// Package sorting sorts by a comparison function, in the programs that a browser downloads.
//
// The compiler copies [slices.SortFunc] and a dozen helpers for each type of element. The functions here share the one
// copy in package sort. That is the same algorithm, so equal elements end up in the same order.
//
// In return, a call allocates and is several times slower, so it does not belong in an engine's step. Sort numbers and
// strings with [slices.Sort]: they have few types, and so few copies.
package sorting

import "sort"

// Func sorts like [slices.SortFunc].
func Func[E any](s []E, compare func(a, b E) int) {
	if len(s) > 1 {
		sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
	}
}

// StableFunc sorts like [slices.SortStableFunc].
func StableFunc[E any](s []E, compare func(a, b E) int) {
	if len(s) > 1 {
		sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
	}
}
