package article

import (
	"fmt"
	"slices"

	"parley/consensus/sim/scenario"
)

// HiddenCaptions returns a sentence, without a full stop, for each caption that readers never see. Of the markers at
// one moment, a figure shows only the last.
func HiddenCaptions(markers []scenario.Marker) []string {
	var sentences []string
	for i, m := range markers {
		isAtSameMoment := func(other scenario.Marker) bool { return other.At == m.At }
		if m.Caption != "" && slices.ContainsFunc(markers[i+1:], isAtSameMoment) {
			sentences = append(sentences, fmt.Sprintf("caption %q is hidden by a later one at the same moment, %s; move or merge them",
				m.Caption, scenario.FormatSpan(m.At)))
		}
	}
	return sentences
}
