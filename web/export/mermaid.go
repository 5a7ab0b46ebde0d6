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
	first, end := r.events(run)
	m := mermaid{run: run}
	title := run.Protocol.Title + ", " + r.String()
	if story.Title != "" {
		title = texts.Say(story.Title)
	}
	m.begin(title, run.NodesAfter(end), run.State(first))
	markers := story.Markers
	for len(markers) > 0 && markers[0].At < r.From {
		markers = markers[1:]
	}
	writeCaptions := func(until consensus.Time) {
		for ; len(markers) > 0 && markers[0].At <= until; markers = markers[1:] {
			if text := texts.Say(markers[0].Caption); text != "" {
				m.writeLine("    Note over ", m.allNodes, ": ", escaped(text))
			}
		}
	}
	count := 0
	for i := first; i < end; i++ {
		e := run.Event(i)
		writeCaptions(e.T - 1)
		send := e.Kind == trace.Send
		if !send && !m.needsNote(e) {
			continue
		}
		if count++; count > MermaidMax {
			m.writeLine("    Note over ", m.allNodes, ": ", escaped("… "+view.FormatTime(e.T)+" – "+view.FormatTime(r.Until)))
			return m.b
		}
		if send {
			m.writeMessage(e, r.Until)
		} else {
			m.writeNote(e, sentence(run, i))
		}
	}
	writeCaptions(r.Until)
	return m.b
}

// mermaid writes a sequence diagram.
type mermaid struct {
	run       *view.Run
	b         []byte
	allNodes  string          // the first and the last node, for notes over all of them
	committed consensus.Index // the highest index that a node knows to be committed
}

// writeLine writes the parts as one line.
func (m *mermaid) writeLine(parts ...string) {
	for _, p := range parts {
		m.b = append(m.b, p...)
	}
	m.b = append(m.b, '\n')
}

// begin writes the title and the participants. st is the state at the beginning of the time range.
func (m *mermaid) begin(title string, nodes int, st *trace.State) {
	m.writeLine("sequenceDiagram")
	m.writeLine("    title ", escaped(title))
	for i := range nodes {
		m.writeLine("    participant ", consensus.NodeID(i+1).String())
	}
	for i := range st.Clients {
		m.writeLine("    actor ", consensus.Client(i+1).String())
	}
	if exists, _ := m.run.HasService(st); exists {
		m.writeLine("    participant ", participant(consensus.Service), " as ", escaped(m.run.ServiceName()))
	}
	m.allNodes = "N1"
	if nodes > 1 {
		m.allNodes += ",N" + strconv.Itoa(nodes)
	}
	for i := range st.Nodes {
		m.committed = max(m.committed, st.Nodes[i].Commit)
	}
}

// needsNote reports whether an event gets a note. Only the first commit of an index does, so it updates committed.
func (m *mermaid) needsNote(e *trace.Event) bool {
	switch e.Kind {
	case trace.Role:
		role := m.run.Role(e.Sub)
		return role.Leads || role.Seeks
	case trace.Commit, trace.Chosen:
		if at := consensus.Index(e.A); at > m.committed {
			m.committed = at
			return true
		}
		return false
	case trace.Boot:
		return e.T > 0
	case trace.Crash, trace.Cut, trace.Heal, trace.Invoke, trace.Answer, trace.GiveUp, trace.Violation, trace.Switch,
		trace.Pause, trace.Wake, trace.Served, trace.Liar, trace.Lie, trace.Wipe, trace.Added, trace.Removed, trace.Operate:
		return true
	case trace.Partition:
		return e.Sub == 0
	}
	return false
}

// writeMessage writes the arrow of a Send.
func (m *mermaid) writeMessage(e *trace.Event, until consensus.Time) {
	arrow := "-)"
	text := m.run.MessageName(e.Sub)
	if e.Flags&consensus.FlagReply != 0 {
		arrow = "--)"
	}
	if consensus.MessageKind(e.Sub) >= consensus.KindEngine {
		text = texts.Clauses(text, m.run.TermWord()+" "+m.run.TermText(e.Term))
	}
	if _, ended := m.run.Message(e.ID); ended >= 0 {
		if end := m.run.Event(ended); end.Kind == trace.Loss && end.T <= until {
			arrow = arrow[:len(arrow)-1] + "x"
			text = texts.Get("list.aside", "before", text, "aside", m.run.CauseText(trace.Cause(end.Rule), e.Peer))
		}
	}
	m.writeLine("    ", participant(e.Node), arrow, participant(e.Peer), ": ", escaped(text))
}

// participant returns one word for a node, a client, or the service outside the cluster.
func participant(id consensus.NodeID) string {
	if id == consensus.Service {
		return "Service"
	}
	return id.String()
}

// writeNote writes a note over the node or link of an event, or else over all nodes.
func (m *mermaid) writeNote(e *trace.Event, text string) {
	over := m.allNodes
	switch {
	case e.Node == consensus.None:
	case e.Kind == trace.Cut || e.Kind == trace.Heal:
		over = e.Node.String() + "," + e.Peer.String()
	default:
		over = participant(e.Node)
	}
	m.writeLine("    Note over ", over, ": ", escaped(view.FormatTime(e.T)+" · "+text))
}

// escaped returns a text for a Mermaid diagram. It writes everything that could be taken for
// syntax or HTML as entity codes.
func escaped(text string) string {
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
