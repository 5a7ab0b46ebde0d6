package scenario

import (
	"errors"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/phrase"
)

// scanner splits a line into words.
type scanner struct{ rest string }

// next returns the next word and moves on; "" at the end.
func (s *scanner) next() string {
	word := s.peek()
	s.rest = trim(trim(s.rest)[len(word):])
	return word
}

// peek returns the next word without moving on.
func (s *scanner) peek() string {
	rest := trim(s.rest)
	if end := strings.IndexAny(rest, blanks); end >= 0 {
		return rest[:end]
	}
	return rest
}

// nextIsEndpoint reports whether the next word names a node or a client.
func (s *scanner) nextIsEndpoint() bool {
	_, ok := endpointNamed(s.peek())
	return ok
}

// all returns the rest of the line and moves to its end.
func (s *scanner) all() string {
	rest := s.rest
	s.rest = ""
	return rest
}

// end returns an error if something is left.
func (s *scanner) end() error {
	if s.rest == "" {
		return nil
	}
	return phrase.Errorf("the line should end before {1}", quote(s.rest))
}

// blanks separate words.
const blanks = " \t"

func trim(s string) string { return strings.Trim(s, blanks) }

// trimLine returns a line without its end and the blanks around it.
func trimLine(s string) string {
	return trim(strings.TrimSuffix(strings.TrimSuffix(s, "\n"), "\r"))
}

// cutAt is strings.Cut without the blanks around both parts.
func cutAt(s, separator string) (before, after string, found bool) {
	before, after, found = strings.Cut(s, separator)
	return trim(before), trim(after), found
}

// clipMax is the most bytes of a text in an error. Longer texts are cut after 60 bytes.
const clipMax = 60 + len("…")

// clip cuts a text for an error.
func clip(s string) string { return phrase.Clip(s, clipMax) }

// quote returns a text for an error: cut, in quotation marks and on one line.
func quote(s string) string {
	s = clip(s)
	if isPlain(s) {
		return `"` + s + `"`
	}
	return strconv.Quote(s)
}

// isPlain reports whether s is printable text on one line, in valid UTF-8.
func isPlain(s string) bool {
	for i, r := range s {
		switch {
		case r < ' ', r >= 0x7f && r < 0xa0, r == 0x2028, r == 0x2029: // control characters, and the separators of lines and paragraphs
			return false
		case r == utf8.RuneError:
			if _, n := utf8.DecodeRuneInString(s[i:]); n == 1 {
				return false
			}
		}
	}
	return true
}

// formatText returns a command, title or caption as a script has it: without quotes if possible.
func formatText(s string) string {
	if s == "" || s[0] == '"' || trim(s) != s || !isPlain(s) {
		return strconv.Quote(s)
	}
	return s
}

// parseText reads a text that formatText wrote; what names it in errors.
func parseText(s, what string) (string, error) {
	if s == "" {
		return "", phrase.Errorf(`the {1} is missing; write "" for an empty one`, what)
	}
	if s[0] != '"' {
		if !isPlain(s) {
			return "", phrase.Errorf("the {1} contains bytes that are not printable text; write it in double quotes, with escapes such as \\x00", what)
		}
		return s, nil
	}
	t, err := strconv.Unquote(s)
	if err != nil {
		return "", phrase.Errorf(`the {1} begins with a quotation mark but is not one string in double quotes; write \" for a quotation mark inside`, what)
	}
	return t, nil
}

// endpointNamed returns the node or client with a name such as n3 or c1.
func endpointNamed(word string) (consensus.NodeID, bool) {
	if len(word) < 2 || len(word) > len("n100") || !isDigits(word[1:]) {
		return consensus.None, false
	}
	i, _ := strconv.Atoi(word[1:])
	switch c := word[0] | 0x20; { // in lower case
	case c == 'n' && i >= 1 && i <= consensus.NodesMax:
		return consensus.NodeID(i), true
	case c == 'c' && i >= 1 && i <= consensus.ClientsMax:
		return consensus.Client(i), true
	}
	return consensus.None, false
}

// parseEndpoint reads a node or a client.
func parseEndpoint(word string) (consensus.NodeID, error) {
	if id, ok := endpointNamed(word); ok {
		return id, nil
	}
	if word == "" {
		return consensus.None, errors.New("a node is missing, for example n1")
	}
	return consensus.None, phrase.Errorf("{1} is not a node or a client; nodes are n1, n2 and so on, clients are c1, c2 and so on", quote(word))
}

// endpointName returns a node's or client's name in scripts.
func endpointName(id consensus.NodeID) string {
	if id.IsClient() {
		return "c" + strconv.Itoa(int(id-consensus.ClientFirst)+1)
	}
	return "n" + strconv.Itoa(int(id))
}

// formatHex returns bytes as hexadecimal digits, in groups of four bytes.
func formatHex(b []byte) string {
	const hexDigits = digits + "abcdef"
	out := make([]byte, 0, len(b)*2+len(b)/4)
	for i, c := range b {
		if i > 0 && i%4 == 0 {
			out = append(out, ' ')
		}
		out = append(out, hexDigits[c>>4], hexDigits[c&15])
	}
	return string(out)
}

// dialNames lists the dials for an error.
func dialNames() string {
	var names []string
	for d := Latency; d < dials; d++ {
		names = append(names, d.String())
	}
	return strings.Join(names, ", ")
}
