package guest

import (
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/phrase"
)

// Bounds of what the inspector shows.
const (
	printedLines = 12  // the last lines that an engine has printed
	membersMax   = 32  // members of a JSON object
	nameMax      = 40  // bytes of a member's name
	valueMax     = 400 // bytes of a value or a line
)

// Inspect returns what the engine has noted, and the last lines that it has printed.
func (e *engine) Inspect() consensus.State {
	n, s := &e.node, &e.node.notes
	state := consensus.State{
		Role: s.now.role, Term: s.now.term, Vote: s.now.vote, Leader: s.now.leader,
		Commit: consensus.Index(s.now.commit), Applied: consensus.Index(s.lastApplied), First: consensus.Index(s.log.base + 1),
	}
	for _, x := range s.log.cells {
		state.Entries = append(state.Entries, consensus.Entry{Term: consensus.Term(x.term), Client: consensus.NodeID(x.client), Seq: x.number})
	}
	fields := consensus.FieldList{Group: "What the engine has noted"}
	if s.hasState {
		fields.AddNumber("currentTerm", uint32(s.now.term))
		fields.AddText("votedFor", s.now.vote.String())
		fields.AddNumber("commitIndex", s.now.commit)
	}
	fields.AddNumber("lastApplied", s.lastApplied)
	fields.Group = "What the engine has printed"
	if printed := strings.TrimSpace(readable(n.printed)); printed != "" {
		lines := strings.Split(printed, "\n")
		for i, line := range lines[max(0, len(lines)-printedLines):] {
			fields.AddText(strconv.Itoa(i+1), phrase.Clip(line, valueMax))
		}
	}
	if state.Fields = fields.Fields; n.usesMachine {
		state.Machine = n.machine.Inspect()
	}
	return state
}

// Describe returns the fields of a message of an own engine. It is the function for consensus.Algorithm.Describe. A JSON
// object has one field for each of its members. Other data is one field, as text or in hexadecimal.
func Describe(m consensus.Message) []consensus.Field {
	var fields consensus.FieldList
	fields.AddNumber("term", uint32(m.Term))
	text := string(m.Data)
	switch members := splitObject(text); {
	case text == "":
	case readable(text) != text:
		fields.AddText("data", phrase.Clip(hex.EncodeToString(m.Data[:min(len(m.Data), valueMax)]), valueMax))
	case members == nil:
		fields.AddText("data", phrase.Clip(text, valueMax))
	default:
		for _, member := range members[:min(len(members), membersMax)] {
			name, value, _ := strings.Cut(member, ":")
			if name = strings.Trim(name, "\" \n\t"); name != "" && !strings.EqualFold(name, "term") {
				fields.AddText(phrase.Clip(name, nameMax), phrase.Clip(strings.TrimSpace(value), valueMax))
			}
		}
	}
	return fields.Fields
}

// splitObject returns the members of a JSON object as they are written, or nil if the text is no object.
func splitObject(text string) (members []string) {
	if !strings.HasPrefix(text, "{") {
		return nil
	}
	depth, begin, quoted := 0, 1, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{' || c == '[':
			depth++
		case depth == 1 && c == '}':
			return append(members, text[begin:i])
		case c == '}' || c == ']':
			depth--
		case depth == 1 && c == ',':
			members, begin = append(members, text[begin:i]), i+1
		}
	}
	return nil
}

// readable replaces the control characters of a text, except line breaks and tabs.
func readable(text string) string {
	return strings.Map(func(r rune) rune {
		if phrase.IsControl(r) && r != '\n' && r != '\t' {
			return utf8.RuneError
		}
		return r
	}, text)
}
