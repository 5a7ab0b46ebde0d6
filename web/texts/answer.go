package texts

import (
	"strconv"
	"strings"
)

// answerKeyPrefix begins the keys that Answer uses: "answer: there is no account {1}".
const answerKeyPrefix = `"answer: `

// Answer translates an answer of a state machine, or a part of its state. Answers cannot be marked as phrases
// (package phrase), because the digests of old links depend on their bytes. So Answer matches the text against known
// formats, and uses the longest one that fits.
func Answer(english string) string {
	bestFormat, values := "", []string(nil)
	for _, format := range current.answerFormats {
		if v, ok := matchFormat(format, english); ok && len(format) > len(bestFormat) {
			bestFormat, values = format, v
		}
	}
	if bestFormat == "" {
		return Say(english)
	}
	for i, value := range values {
		values[i] = Say(value)
		if others, last, isList := strings.Cut(value, " or "); isList {
			values[i] = Fill(Say("{1} or {2}"), "1", others, "2", last)
		}
	}
	return fillNumbered(current.texts[answerKeyPrefix+bestFormat], values)
}

// matchFormat extracts from a text the values of a format's placeholders {1}, {2} and so on. ok is false if the text
// does not fit the format.
func matchFormat(format, text string) (values []string, ok bool) {
	prefix, format, _ := strings.Cut(format, "{1}")
	text, ok = strings.CutPrefix(text, prefix)
	if !ok {
		return nil, false
	}
	for {
		nextPlaceholder := "{" + strconv.Itoa(len(values)+2) + "}" // the one after the value that is read now
		literal, formatRest, hasNext := strings.Cut(format, nextPlaceholder)
		if !hasNext {
			lastValue, found := strings.CutSuffix(text, literal)
			return append(values, lastValue), found
		}
		value, textRest, found := strings.Cut(text, literal)
		values = append(values, value)
		if !found {
			return values, false
		}
		format, text = formatRest, textRest
	}
}
