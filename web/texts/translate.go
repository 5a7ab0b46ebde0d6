package texts

import (
	"strconv"
	"strings"

	"parley/internal/phrase"
)

// Say translates an English text of an algorithm, a machine or a script, and fills its placeholders as Get does. A text
// without a translation stays English.
func (l *Language) Say(english string, args ...string) string {
	return l.Or(shortKey(english), english, args...)
}

// Sentence translates a phrase of the engine or the server: see package phrase.
func (l *Language) Sentence(encodedPhrase string) string { return l.translateNested(encodedPhrase, 0) }

// Error translates the message of an error.
func (l *Language) Error(err error) string { return l.Sentence(phrase.Of(err)) }

// nestingMax is how deep the values of a phrase are translated. Each level reads its whole text again, and untrusted
// input can nest thousands of them.
const nestingMax = 8

// translateNested translates a phrase that is a value of depth other phrases.
func (l *Language) translateNested(encodedPhrase string, depth int) string {
	if depth > nestingMax {
		return phrase.English(encodedPhrase)
	}
	if isNodeList(encodedPhrase) {
		return l.Enumerate(strings.Split(encodedPhrase, ", "))
	}

	format, values := phrase.Split(encodedPhrase)
	for i := range values {
		values[i] = l.translateNested(values[i], depth+1)
	}
	if filled := fillNumbered(l.Say(format), values); len(filled) <= growthFactorMax*len(encodedPhrase) {
		return filled
	}
	return phrase.English(encodedPhrase)
}

// isNodeList reports whether a value names several nodes, as consensus.NodeSet does: "N1, N3".
func isNodeList(value string) bool {
	return strings.Contains(value, ", N") && strings.Trim(value, "N0123456789, ") == ""
}

// growthFactorMax bounds the length of a translation, relative to its phrase. A translation may repeat a value, and
// untrusted input can nest phrases. Without a bound, the text would double at each depth.
const growthFactorMax = 16

// fillNumbered replaces {1}, {2} and so on with the values.
func fillNumbered(text string, values []string) string {
	var args []string
	for i, value := range values {
		args = append(args, strconv.Itoa(i+1), value)
	}
	return Fill(text, args...)
}

// shortKey returns the key of the translation of an English text in the file that visitors download. It is a hash,
// because that is shorter than the text.
func shortKey(english string) string {
	const fnvOffset, fnvPrime = 2166136261, 16777619 // FNV-1a, 32 bits
	h := uint32(fnvOffset)
	for i := range len(english) {
		h = (h ^ uint32(english[i])) * fnvPrime
	}
	return `"` + strconv.FormatUint(uint64(h), 36)
}
