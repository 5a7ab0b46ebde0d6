package plugin

import (
	"encoding/hex"
	"strconv"
	"strings"
	"unicode/utf8"

	"parley/consensus"
	"parley/internal/phrase"
)

// Bounds of what the inspector shows.
const (
	outputLinesMax = 12  // the last lines that an engine has printed
	jsonMembersMax = 32  // members of a JSON object
	nameBytesMax   = 40  // bytes of a member's name
	valueBytesMax  = 400 // bytes of a value or a line
)

// Inspect returns the state that the engine has reported, and the last lines that it has printed.
func (e *engine) Inspect() consensus.State {
	state := e.nodeState.notes.reportedState()
	state.Fields = e.nodeState.inspectorFields()
	if e.nodeState.usesMachine {
		state.Machine = e.nodeState.machine.Inspect()
	}
	return state
}

func (ns *noteBuilder) reportedState() consensus.State {
	reported := consensus.State{
		Role: ns.current.role, Term: ns.current.term, Vote: ns.current.vote, Leader: ns.current.leader,
		Commit: consensus.Index(ns.current.commit), Applied: consensus.Index(ns.lastApplied),
		FirstIndex: consensus.Index(ns.log.snapshotIndex + 1),
	}
	for _, entry := range ns.log.entries {
		reported.Entries = append(reported.Entries,
			consensus.Entry{Term: consensus.Term(entry.term), Client: consensus.NodeID(entry.client), Seq: entry.seq})
	}
	return reported
}

func (n *nodeState) inspectorFields() []consensus.Field {
	reported := &n.notes
	fields := consensus.FieldList{Group: "Reported state"}
	if reported.hasState {
		fields.AddNumber("currentTerm", uint32(reported.current.term))
		fields.AddText("votedFor", reported.current.vote.String())
		fields.AddNumber("commitIndex", reported.current.commit)
	}
	fields.AddNumber("lastApplied", reported.lastApplied)
	fields.Group = "Printed output"
	if printed := strings.TrimSpace(sanitize(n.outputTail)); printed != "" {
		lines := strings.Split(printed, "\n")
		for i, line := range lines[max(0, len(lines)-outputLinesMax):] {
			fields.AddText(strconv.Itoa(i+1), phrase.Clip(line, valueBytesMax))
		}
	}
	return fields.Fields
}

// Describe returns the fields of a message of a plugin. It is the function for spec.Algorithm.Describe. A JSON
// object has one field for each of its members. Other data is one field, as text or in hexadecimal.
func Describe(m consensus.Message) []consensus.Field {
	var fields consensus.FieldList
	fields.AddNumber("term", uint32(m.Term))
	text := string(m.Data)
	switch members := splitJSONObject(text); {
	case text == "": // no data
	case sanitize(text) != text: // binary data
		fields.AddText("data", phrase.Clip(hex.EncodeToString(m.Data[:min(len(m.Data), valueBytesMax)]), valueBytesMax))
	case members == nil:
		fields.AddText("data", phrase.Clip(text, valueBytesMax))
	default:
		for _, member := range members[:min(len(members), jsonMembersMax)] {
			name, value, _ := strings.Cut(member, ":")
			if name = strings.Trim(name, "\" \n\t"); name != "" && !strings.EqualFold(name, "term") {
				fields.AddText(phrase.Clip(name, nameBytesMax), phrase.Clip(strings.TrimSpace(value), valueBytesMax))
			}
		}
	}
	return fields.Fields
}

// splitJSONObject returns the members of a JSON object as they are written, or nil if the text is not an object.
func splitJSONObject(text string) (members []string) {
	if !strings.HasPrefix(text, "{") {
		return nil
	}

	depth, memberStart, inString := 0, 1, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case inString && c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '{' || c == '[':
			depth++
		case depth == 1 && c == '}':
			return append(members, text[memberStart:i])
		case c == '}' || c == ']':
			depth--
		case depth == 1 && c == ',':
			members = append(members, text[memberStart:i])
			memberStart = i + 1
		}
	}
	return nil
}

// sanitize replaces the control characters of a text, except line breaks and tabs.
func sanitize(text string) string {
	return strings.Map(func(r rune) rune {
		if phrase.IsControl(r) && r != '\n' && r != '\t' {
			return utf8.RuneError
		}
		return r
	}, text)
}
