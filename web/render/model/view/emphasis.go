package view

import (
	"slices"
	"strings"

	"parley/consensus"
)

// Emphasis is what a caption points at. Its nodes stand out, and the others recede. The zero value changes nothing.
type Emphasis struct {
	Nodes    consensus.NodeSet
	Strength float64 // up to 1, and less while it fades; 0 only if there are no nodes
}

// EmphasisOf returns the emphasis on the nodes that a caption names between **: by a name anywhere in the bold text, as in
// "**N2 says no**", or by exactly a host's name. Hosts may be called like ordinary words.
func EmphasisOf(run *Run, at Cursor, caption string) (e Emphasis) {
	for i, part := range strings.Split(caption, "**") {
		if isBold := i%2 == 1; !isBold || part == "" {
			continue
		}

		words := asciiWords(part)
		for _, id := range consensus.FirstNodes(run.NodesAfter(at.Events)).Members() {
			if slices.Contains(words, id.String()) || part == run.Setup.HostName(id) {
				e.Nodes.Add(id)
				e.Strength = 1
			}
		}
	}
	return e
}

// asciiWords returns the runs of ASCII letters and digits, because Chinese has no spaces around a name. A ballot such as
// 2.N3 is one word.
func asciiWords(text string) []string {
	words := strings.FieldsFunc(text, func(c rune) bool {
		return c != '.' && (c < '0' || c > '9') && (c < 'A' || c > 'Z') && (c < 'a' || c > 'z')
	})
	for i := range words {
		words[i] = strings.Trim(words[i], ".")
	}
	return words
}

// PassesOver reports whether the caption points at other nodes, but at none of these. It never passes over a client.
func (e *Emphasis) PassesOver(ids ...consensus.NodeID) bool {
	return e.Strength > 0 && !slices.ContainsFunc(ids, func(id consensus.NodeID) bool { return !id.IsNode() || e.Nodes.Has(id) })
}
