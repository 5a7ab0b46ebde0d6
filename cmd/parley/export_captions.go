package main

import (
	"fmt"

	"parley/consensus/sim/scenario"
)

// describeCaptionChanges returns a sentence, without a full stop, for each old caption that a link to its number or its
// moment no longer finds.
func describeCaptionChanges(old, next []scenario.Marker) (sentences []string) {
	place := func(markers []scenario.Marker, i int) string {
		return fmt.Sprintf("m%d at %s", i+1, scenario.FormatSpan(markers[i].At))
	}

	successors := matchCaptions(old, next)
	for i, m := range old {
		was := fmt.Sprintf("caption %q was %s", m.Caption, place(old, i))
		switch j, stays := successors[i]; {
		case stays && j == i && next[j].At == m.At:
		case stays:
			sentences = append(sentences, was+", and is now "+place(next, j))
		case i < len(next):
			sentences = append(sentences, fmt.Sprintf("%s, and is gone; %q is now %s", was, next[i].Caption, place(next, i)))
		default:
			sentences = append(sentences, was+", and is gone")
		}
	}
	return sentences
}

// matchCaptions maps the index of each old caption that stays to its index in next. A caption is recognized by its text,
// or if it was reworded, by its moment.
func matchCaptions(old, next []scenario.Marker) map[int]int {
	successors, isTaken := map[int]int{}, map[int]bool{}
	for _, isSame := range []func(a, b scenario.Marker) bool{
		func(a, b scenario.Marker) bool { return a == b }, // first, because a text may occur twice
		func(a, b scenario.Marker) bool { return a.Caption == b.Caption },
		func(a, b scenario.Marker) bool { return a.At == b.At },
	} {
		for i := range old {
			for j := range next {
				if _, isMatched := successors[i]; !isMatched && !isTaken[j] && isSame(old[i], next[j]) {
					successors[i], isTaken[j] = j, true
				}
			}
		}
	}
	return successors
}
