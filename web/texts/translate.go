package texts

import (
	"strconv"
	"strings"

	"parley/consensus/phrase"
)

// Say translates a text that an algorithm, a machine or a script has in English. Texts that the
// language does not have stay English.
func Say(english string) string { return current.say(english) }

// say is Say in the language of the catalogue.
func (c *catalogue) say(english string) string {
	if t, ok := c.texts[shortKey(english)]; ok {
		return t
	}
	return english
}

// Sentence translates a phrase of the engine or the server: see package phrase.
func Sentence(p string) string { return current.sentence(p) }

// Error translates the message of an error.
func Error(err error) string { return Sentence(phrase.Of(err)) }

// sentence is Sentence in the language of the catalogue.
func (c *catalogue) sentence(p string) string {
	format, values := phrase.Split(p)
	for i := range values {
		values[i] = c.sentence(values[i])
	}
	translated := c.say(format)
	// The server gives the message of an error a capital letter and a full stop. Its translation is stored without them.
	if message, ok := strings.CutSuffix(format, "."); ok && translated == format && message != "" {
		if t, ok := c.texts[shortKey(strings.ToLower(message[:1])+message[1:])]; ok {
			translated = t + c.texts["list.stop"]
		}
	}
	if filled := fillNumbered(translated, values); len(filled) <= growthMax*len(p) {
		return filled
	}
	return phrase.English(p)
}

// growthMax is how many times as long as a phrase its translation may be. A translation may repeat a value, and
// untrusted input can nest phrases. Without a bound, the text would double at each depth.
const growthMax = 16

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
	h := uint32(2166136261) // FNV-1a
	for i := range len(english) {
		h = (h ^ uint32(english[i])) * 16777619
	}
	return `"` + strconv.FormatUint(uint64(h), 36)
}
