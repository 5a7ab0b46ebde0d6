// Package phrase carries sentences with values to the place where they are shown, so that they can be
// translated there.
//
// A phrase is an English string in which two invisible marks, the isolates of Unicode, enclose each value. So any field
// for a text can carry a phrase. Split returns its format, which is the key of its translation in web/texts, and its
// values. A sentence without values is a phrase too.
package phrase

import (
	"strconv"
	"strings"
)

const (
	valueBegin = '\u2068' // FIRST STRONG ISOLATE
	valueEnd   = '\u2069' // POP DIRECTIONAL ISOLATE
)

// Format returns a phrase. The format has the placeholders {1}, {2} and so on, each once and in this
// order. A value is a string, which may be a phrase itself, an int or an error. Format panics for other types.
func Format(format string, values ...any) string {
	var b strings.Builder
	for i, value := range values {
		before, after, _ := strings.Cut(format, placeholder(i))
		b.WriteString(before + string(valueBegin) + valueText(value) + string(valueEnd))
		format = after
	}
	return b.String() + format
}

func placeholder(i int) string { return "{" + strconv.Itoa(i+1) + "}" }

func valueText(value any) string {
	switch v := value.(type) {
	case int:
		return strconv.Itoa(v)
	case error:
		return Of(v)
	}
	return value.(string)
}

// Split returns the format and the values of a phrase. In a phrase that was cut off, the last value
// ends with the text.
func Split(phrase string) (format string, values []string) {
	var b strings.Builder
	depth, valueStart := 0, 0
	for i, r := range phrase {
		switch {
		case r == valueBegin:
			depth++
			if depth == 1 {
				b.WriteString(placeholder(len(values)))
				valueStart = i + len(string(valueBegin))
			}
		case r == valueEnd && depth > 0:
			depth--
			if depth == 0 {
				values = append(values, phrase[valueStart:i])
			}
		case depth == 0:
			b.WriteRune(r)
		}
	}
	if depth > 0 {
		values = append(values, phrase[valueStart:])
	}
	return b.String(), values
}

// English returns a phrase without its marks.
func English(phrase string) string {
	return strings.ReplaceAll(strings.ReplaceAll(phrase, string(valueBegin), ""), string(valueEnd), "")
}

// IsControl reports whether a character controls a terminal or the direction of writing. The marks of a phrase are such
// characters, so remove all of them from untrusted text before it becomes a value.
func IsControl(r rune) bool {
	isControlCode := r < ' ' || r >= 0x7f && r < 0xa0                               // C0, DEL and C1
	isDirection := r >= '\u202a' && r <= '\u202e' || r >= '\u2066' && r <= '\u2069' // embeddings, overrides, isolates
	return isControlCode || isDirection
}

// Clip returns at most bytesMax bytes of a text. A text that is cut ends with an ellipsis, so bytesMax must be at least 3.
func Clip(text string, bytesMax int) string {
	if len(text) <= bytesMax {
		return text
	}
	return strings.ToValidUTF8(text[:bytesMax-len("…")], "") + "…"
}

// Error is a phrase as an error.
type Error string

// Errorf returns the phrase of Format as an error.
func Errorf(format string, values ...any) error { return Error(Format(format, values...)) }

// Error returns the message in English, without its marks.
func (e Error) Error() string { return English(string(e)) }

// Phrase returns the message with its marks. Other types of errors can have this method too.
func (e Error) Phrase() string { return string(e) }

// Of returns the message of an error as a phrase.
func Of(err error) string {
	if e, ok := err.(interface{ Phrase() string }); ok {
		return e.Phrase()
	}
	return err.Error()
}
