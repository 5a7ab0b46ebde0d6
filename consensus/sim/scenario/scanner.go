package scenario

import (
	"encoding/hex"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// scanner splits a line into words.
type scanner struct {
	rest          string
	protocol      *spec.Protocol // describes the options; may be nil
	keepsVerbatim bool           // without a protocol, the values of options are kept as text
	hosts         []string       // see Setup.Hosts
}

// with returns a scanner like s for another text.
func (s *scanner) with(text string) scanner {
	other := *s
	other.rest = text
	return other
}

// next consumes and returns the next word. It returns "" at the end of the line.
func (s *scanner) next() string {
	word := s.peek()
	s.rest = trimBlanks(trimBlanks(s.rest)[len(word):])
	return word
}

// peek returns the next word without consuming it.
func (s *scanner) peek() string {
	rest := trimBlanks(s.rest)
	if end := strings.IndexAny(rest, blanks); end >= 0 {
		return rest[:end]
	}
	return rest
}

// nextIsEndpoint reports whether the next word names a node or a client, or is meant to.
func (s *scanner) nextIsEndpoint() bool {
	_, ok := endpointNamed(s.resolveHost(s.peek()))
	return ok || s.peek() == leaderWord
}

// takeRest consumes and returns the rest of the line.
func (s *scanner) takeRest() string {
	rest := s.rest
	s.rest = ""
	return rest
}

// expectEnd returns an error if the line has more words.
func (s *scanner) expectEnd() error {
	if s.rest == "" {
		return nil
	}
	return phrase.Errorf("expected the end of the line before {1}", quote(s.rest))
}

// blanks separate words.
const blanks = " \t"

func trimBlanks(s string) string { return strings.Trim(s, blanks) }

// trimLine returns a line without the blanks around it, and with plain spaces between its words.
func trimLine(s string) string { return trimBlanks(replaceNoBreakSpaces(s)) }

// cutAndTrim is like strings.Cut, but removes the blanks around both parts.
func cutAndTrim(s, separator string) (before, after string, found bool) {
	before, after, found = strings.Cut(s, separator)
	return trimBlanks(before), trimBlanks(after), found
}

// clipBytesMax bounds the length of the input that an error message repeats.
const clipBytesMax = 60 + len("…")

// clip shortens a text for an error message.
func clip(s string) string { return phrase.Clip(s, clipBytesMax) }

// quote returns a text for an error message: shortened, in quotation marks and on one line.
func quote(s string) string {
	s = clip(s)
	if isPrintableLine(s) && checkDirection(s) == nil {
		return `"` + s + `"`
	}
	return strconv.Quote(s)
}

// isPrintableLine reports whether s is printable text on one line, in valid UTF-8.
func isPrintableLine(s string) bool {
	for i, r := range s {
		switch {
		case r < ' ', r >= 0x7f && r < 0xa0: // control characters
			return false
		case r == 0x2028, r == 0x2029: // Unicode's line separator and paragraph separator
			return false
		case r == utf8.RuneError:
			if _, n := utf8.DecodeRuneInString(s[i:]); n == 1 { // an invalid byte, not a real U+FFFD
				return false
			}
		}
	}
	return true
}

// formatText returns a command, title or caption as it is written in a script: without quotes if possible.
func formatText(s string) string {
	if s == "" || s[0] == '"' || trimBlanks(s) != s || !isPrintableLine(s) || checkDirection(s) != nil {
		return strconv.Quote(s)
	}
	return s
}

// parseText reads a text that formatText wrote. Errors refer to the text by label.
func parseText(s, label string) (string, error) {
	if s == "" {
		return "", phrase.Errorf(`the {1} is missing; write "" for an empty one`, label)
	}
	if s[0] != '"' {
		s = strings.ReplaceAll(s, "\t", " ")
		if !isPrintableLine(s) {
			return "", phrase.Errorf(
				"the {1} contains bytes that are not printable text; write it in double quotes, with escapes such as \\x00",
				label)
		}
		return s, nil
	}
	t, err := strconv.Unquote(s)
	if err != nil {
		return "", phrase.Errorf(
			`the {1} begins with a quotation mark but is not one string in double quotes; write \" for a quotation mark inside`,
			label)
	}
	return t, nil
}

// endpointNamed returns the node or client with a name such as n3 or c1.
func endpointNamed(word string) (consensus.NodeID, bool) {
	if len(word) < 2 || len(word) > len("n100") || !isDigits(word[1:]) {
		return consensus.None, false
	}
	i, _ := strconv.Atoi(word[1:])
	const lowerCaseBit = 0x20
	switch c := word[0] | lowerCaseBit; {
	case c == 'n' && i >= 1 && i <= consensus.NodesMax:
		return consensus.NodeID(i), true
	case c == 'c' && i >= 1 && i <= consensus.ClientsMax:
		return consensus.Client(i), true
	}
	return consensus.None, false
}

// leaderWord stands for a node in experiments, which find the leader first. A script must name it.
const leaderWord = "leader"

// parseEndpoint reads a node or a client.
func parseEndpoint(word string) (consensus.NodeID, error) {
	if id, ok := endpointNamed(word); ok {
		return id, nil
	}
	if word == "" {
		return consensus.None, errors.New("expected a node, for example n1")
	}
	if word == leaderWord {
		return consensus.None, errors.New("name the node, such as n1, in place of leader; " +
			"where the algorithm elects one, the line at 10ms timeout n1 makes N1 the first leader")
	}
	return consensus.None, phrase.Errorf(
		"{1} is not a node or a client; nodes are n1, n2 and so on, clients are c1, c2 and so on",
		quote(word))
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
	var groups []string
	for group := range slices.Chunk(b, 4) {
		groups = append(groups, hex.EncodeToString(group))
	}
	return strings.Join(groups, " ")
}

// parameterNames lists the parameters for an error message.
func parameterNames() []string {
	var names []string
	for d := Latency; d < parametersEnd; d++ {
		names = append(names, d.String())
	}
	return names
}
