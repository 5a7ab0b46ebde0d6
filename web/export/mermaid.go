package export

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// MermaidMax is the largest number of messages and notes in a Mermaid diagram. Mermaid's renderers
// refuse larger diagrams, and nobody could read them.
const MermaidMax = 400

// Mermaid returns a time range of a run as a Mermaid sequence diagram. It has an arrow for each
// message at the time when it was sent: dotted for a reply, with a cross at its end if it was
// lost. Notes describe changes, and show the author's captions. After MermaidMax messages and notes
// the diagram ends with a note that says so. See mermaid.js.org/syntax/sequenceDiagram.
func Mermaid(run *view.Run, r Range, story Story) []byte {
	first, end := r.eventRange(run)
	m := mermaidWriter{run: run}
	title := run.Protocol.Title + ", " + r.String()
	if story.Title != "" {
		title = texts.Say(story.Title)
	}
	m.writeHeader(title, run.NodesAfter(end), run.State(first))
	markers := story.Markers
	for len(markers) > 0 && markers[0].At < r.From {
		markers = markers[1:]
	}
	writeCaptions := func(until consensus.Time) {
		for ; len(markers) > 0 && markers[0].At <= until; markers = markers[1:] {
			if text := texts.Say(markers[0].Caption); text != "" {
				m.writeLine("    Note over ", m.allNodes, ": ", escapeMermaid(text))
			}
		}
	}
	itemCount := 0
	for i := first; i < end; i++ {
		e := run.Event(i)
		writeCaptions(e.T - 1)
		isSend := e.Kind == trace.Send
		if !isSend && !m.needsNote(e) {
			continue
		}
		if itemCount++; itemCount > MermaidMax {
			m.writeLine("    Note over ", m.allNodes, ": ", escapeMermaid("… "+view.FormatTime(e.T)+" – "+view.FormatTime(r.Until)))
			return m.output
		}
		if isSend {
			m.writeMessage(e, r.Until)
		} else {
			m.writeNote(e, describeEvent(run, i))
		}
	}
	writeCaptions(r.Until)
	return m.output
}

// mermaidWriter writes a sequence diagram.
type mermaidWriter struct {
	run           *view.Run
	output        []byte
	allNodes      string          // the first and the last node, for notes over all of them
	highestCommit consensus.Index // the highest index that a node knows to be committed
}

// writeLine writes the parts as one line.
func (m *mermaidWriter) writeLine(parts ...string) {
	for _, p := range parts {
		m.output = append(m.output, p...)
	}
	m.output = append(m.output, '\n')
}

// writeHeader writes the title and the participants. st is the state at the beginning of the time range.
func (m *mermaidWriter) writeHeader(title string, nodeCount int, st *trace.State) {
	m.writeLine("sequenceDiagram")
	m.writeLine("    title ", escapeMermaid(title))
	for i := range nodeCount {
		m.writeLine("    participant ", consensus.NodeID(i+1).String())
	}
	for i := range st.Clients {
		m.writeLine("    actor ", consensus.Client(i+1).String())
	}
	if exists, _ := m.run.HasService(st); exists {
		m.writeLine("    participant ", participantName(consensus.Service), " as ", escapeMermaid(m.run.ServiceName()))
	}
	m.allNodes = "N1"
	if nodeCount > 1 {
		m.allNodes += ",N" + strconv.Itoa(nodeCount)
	}
	for i := range st.Nodes {
		m.highestCommit = max(m.highestCommit, st.Nodes[i].Commit)
	}
}

// needsNote reports whether an event gets a note. Only the first commit of an index gets one. To recognise it,
// needsNote updates highestCommit.
func (m *mermaidWriter) needsNote(e *trace.Event) bool {
	switch e.Kind {
	case trace.Role:
		role := m.run.Role(e.Sub)
		return role.IsLeader || role.CollectsVotes
	case trace.Commit, trace.Chosen:
		if index := consensus.Index(e.A); index > m.highestCommit {
			m.highestCommit = index
			return true
		}
		return false
	case trace.Boot:
		return e.T > 0
	case trace.Crash, trace.Cut, trace.Heal, trace.Invoke, trace.Answer, trace.GiveUp, trace.Violation, trace.Switch,
		trace.Pause, trace.Wake, trace.Served, trace.Liar, trace.Lie, trace.Wipe, trace.Added, trace.Removed, trace.Operate:
		return true
	case trace.Partition:
		return e.Sub == 0 // a partition has one event for each group, and only the first gets a note
	}
	return false
}

// writeMessage writes the arrow of a Send.
func (m *mermaidWriter) writeMessage(e *trace.Event, until consensus.Time) {
	arrow := "-)"
	text := m.run.MessageName(e.Sub)
	if e.Flags&consensus.FlagReply != 0 {
		arrow = "--)"
	}
	if consensus.MessageKind(e.Sub) >= consensus.KindEngine {
		text = texts.Clauses(text, m.run.TermWord()+" "+m.run.TermText(e.Term))
	}
	if _, endIndex := m.run.MessageEvents(e.ID); endIndex >= 0 {
		if end := m.run.Event(endIndex); end.Kind == trace.Loss && end.T <= until {
			arrow = arrow[:len(arrow)-1] + "x"
			text = texts.Get("list.aside", "before", text, "aside", m.run.CauseText(trace.Cause(end.Rule), e.Peer))
		}
	}
	m.writeLine("    ", participantName(e.Node), arrow, participantName(e.Peer), ": ", escapeMermaid(text))
}

// participantName returns one word for a node, a client, or the service outside the cluster.
func participantName(id consensus.NodeID) string {
	if id == consensus.Service {
		return "Service"
	}
	return id.String()
}

// writeNote writes a note over the node or link of an event, or else over all nodes.
func (m *mermaidWriter) writeNote(e *trace.Event, text string) {
	over := m.allNodes
	switch {
	case e.Node == consensus.None:
	case e.Kind == trace.Cut || e.Kind == trace.Heal:
		over = e.Node.String() + "," + e.Peer.String()
	default:
		over = participantName(e.Node)
	}
	m.writeLine("    Note over ", over, ": ", escapeMermaid(view.FormatTime(e.T)+" · "+text))
}

// escapeMermaid returns a text as one line, with entity codes for all characters that Mermaid could read as syntax
// or HTML.
func escapeMermaid(text string) string {
	b := make([]byte, 0, len(text)+8)
	for _, c := range []byte(oneLine(text)) {
		switch c {
		case '#', ';', '%', '<', '>', '&', '"', '\\', '`', '{', '}':
			b = append(b, '#')
			b = strconv.AppendUint(b, uint64(c), 10)
			b = append(b, ';')
		default:
			b = append(b, c)
		}
	}
	return string(b)
}
