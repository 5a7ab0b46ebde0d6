package consensus

import "strings"

// TextFormats lists the sentences that a machine or an engine can answer with: "there is no account {1}".
//
// The bytes of a response are a part of the digest of a run, so a response cannot have the marks of package phrase.
// Instead, AppendFormat writes it from a format, and Decode recovers that format and its values. The format is the
// key of the translation.
//
// A placeholder stands for one word. If its name ends with an ellipsis, such as {2…}, it stands for any text.
type TextFormats []string

// Declare adds a format and returns it. Call it only to initialize a variable of a package.
func (f *TextFormats) Declare(format string) string {
	*f = append(*f, format)
	return format
}

// AppendFormat appends a format to b, and replaces its placeholders by the values, in their order. Without values it
// appends any text unchanged.
func AppendFormat(b []byte, format string, values ...string) []byte {
	for _, value := range values {
		before, rest, _ := strings.Cut(format, "{") // faster than CutPlaceholder
		b = append(append(b, before...), value...)
		_, format, _ = strings.Cut(rest, "}")
	}
	return append(b, format...)
}

// FillFormat is AppendFormat for a string.
func FillFormat(format string, values ...string) string {
	const usualBytes = 64
	return string(AppendFormat(make([]byte, 0, usualBytes), format, values...))
}

// Decode undoes FillFormat. It returns the first format that can have produced a text. args has the name and the value
// of each placeholder, in turn. ok is false for any other text, such as a value that a client has stored.
func (f TextFormats) Decode(text string) (format string, args []string, ok bool) {
	for _, format := range f {
		if args, ok := DecodeFormat(format, text); ok {
			return format, args, true
		}
	}
	return "", nil, false
}

// DecodeFormat is like [TextFormats.Decode] for one format.
func DecodeFormat(format, text string) (args []string, ok bool) {
	literal, name, format, hasValue := CutPlaceholder(format)
	if !hasValue {
		return nil, text == literal
	}
	text, ok = strings.CutPrefix(text, literal)
	for ok && hasValue {
		var value, nextName string
		if literal, nextName, format, hasValue = CutPlaceholder(format); hasValue {
			value, text, ok = strings.Cut(text, literal)
		} else {
			value, ok = strings.CutSuffix(text, literal)
		}
		ok = ok && (strings.HasSuffix(name, "…") || !strings.Contains(value, " "))
		args, name = append(args, name, value), nextName
	}
	return args, ok
}

// CutPlaceholder cuts s around its first {name}, like strings.Cut.
func CutPlaceholder(s string) (before, name, after string, found bool) {
	open := -1
	for i := range len(s) {
		switch {
		case s[i] == '{':
			open = i
		case s[i] == '}' && open >= 0:
			return s[:open], s[open+1 : i], s[i+1:], true
		}
	}
	return s, "", "", false
}
