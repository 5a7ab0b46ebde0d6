package texts

import (
	"strconv"

	"parley/internal/phrase"
)

// Say translates an English text of an algorithm, a machine or a script. A text without a translation stays English.
func Say(english string) string { return current.translateText(english) }

// translateText is Say in the language of the catalogue.
func (c *catalogue) translateText(english string) string {
	if t, ok := c.texts[shortKey(english)]; ok {
		return t
	}
	return english
}

// Sentence translates a phrase of the engine or the server: see package phrase.
func Sentence(encodedPhrase string) string { return current.translatePhrase(encodedPhrase) }

// Error translates the message of an error.
func Error(err error) string { return Sentence(phrase.Of(err)) }

// translatePhrase is Sentence in the language of the catalogue.
func (c *catalogue) translatePhrase(encodedPhrase string) string {
	return c.translateNested(encodedPhrase, 0)
}

// nestingMax is how deep the values of a phrase are translated. Each level reads its whole text again, and untrusted
// input can nest thousands of them.
const nestingMax = 8

// translateNested translates a phrase that is a value of depth other phrases.
func (c *catalogue) translateNested(encodedPhrase string, depth int) string {
	if depth > nestingMax {
		return phrase.English(encodedPhrase)
	}
	format, values := phrase.Split(encodedPhrase)
	for i := range values {
		values[i] = c.translateNested(values[i], depth+1)
	}
	if filled := fillNumbered(c.translateText(format), values); len(filled) <= growthFactorMax*len(encodedPhrase) {
		return filled
	}
	return phrase.English(encodedPhrase)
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
