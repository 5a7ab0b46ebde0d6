package export

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// MermaidMax is the largest number of messages and notes in a Mermaid diagram. Mermaid's renderers
// refuse larger diagrams, and nobody could read them.
const MermaidMax = 400

// Mermaid returns a time range of a run as a Mermaid sequence diagram. It has an arrow for each
// message at the time when it was sent: dotted for a reply, with a cross at its end if it was
// lost. Notes describe changes, and show the author's captions. After MermaidMax messages and notes
// the diagram ends with a note about the time range that is left out. See mermaid.js.org/syntax/sequenceDiagram.
func Mermaid(run *view.Run, r Range, annotations Annotations) []byte {
	first, end := r.eventRange(run)
	title := run.Protocol.Title + ", " + r.String()
	if annotations.Title != "" {
		title = run.Lang.Say(annotations.Title)
	}
	nodeCount := run.NodesAfter(end)
	initialState := run.State(first)
	m := mermaidWriter{
		run:             run,
		allNodes:        nodeSpan(nodeCount),
		highestCommit:   highestCommitOf(initialState),
		pendingCaptions: markersFrom(annotations.Markers, r.From),
	}
	m.writeHeader(title, nodeCount, initialState)
	m.writeEvents(first, end, r.Until)
	return m.output
}

// nodeSpan returns Mermaid's notation for all nodes: the first and the last one, as in "N1,N5".
func nodeSpan(nodeCount int) string {
	if nodeCount > 1 {
		return "N1,N" + strconv.Itoa(nodeCount)
	}
	return "N1"
}

// highestCommitOf returns the highest index that any node knows to be committed.
func highestCommitOf(st *trace.State) (index consensus.Index) {
	for i := range st.Nodes {
		index = max(index, st.Nodes[i].Commit)
	}
	return index
}

// markersFrom returns the markers at a moment and after it.
func markersFrom(markers []scenario.Marker, from consensus.Time) []scenario.Marker {
	for len(markers) > 0 && markers[0].At < from {
		markers = markers[1:]
	}
	return markers
}

// mermaidWriter writes a sequence diagram.
type mermaidWriter struct {
	run             *view.Run
	output          []byte
	allNodes        string            // for notes over all nodes
	highestCommit   consensus.Index   // commits up to this index get no further note
	pendingCaptions []scenario.Marker // not written yet; in the order of time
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
		id, alias := consensus.Client(i+1), ""
		if name := m.run.Setup.ClientName(id); name != "" {
			alias = " as " + escapeMermaid(name)
		}
		m.writeLine("    actor ", id.String(), alias)
	}
	if exists, _ := m.run.HasService(st); exists {
		m.writeLine("    participant ", participantName(consensus.Service), " as ", escapeMermaid(m.run.ServiceName()))
	}
}

// writeEvents writes the events from first up to, but not including, end, with the captions between them. until is
// the end of the time range.
func (m *mermaidWriter) writeEvents(first, end int, until consensus.Time) {
	itemCount := 0
	for i := first; i < end; i++ {
		e := m.run.Event(i)
		m.writeCaptions(e.T - 1)
		isSend := e.Kind == trace.Send
		if !isSend && !m.needsNote(e) {
			continue
		}
		if itemCount == MermaidMax {
			m.writeNoteOver(m.allNodes, "… "+wording.FormatTime(e.T)+" – "+wording.FormatTime(until))
			return
		}
		itemCount++
		if isSend {
			m.writeMessage(e, until)
		} else {
			m.writeNote(e, describeEvent(m.run, i))
		}
		if e.Kind == trace.Commit || e.Kind == trace.Chosen {
			m.highestCommit = e.Index()
		}
	}
	m.writeCaptions(until)
}

// writeCaptions writes the pending captions up to a moment.
func (m *mermaidWriter) writeCaptions(until consensus.Time) {
	for len(m.pendingCaptions) > 0 && m.pendingCaptions[0].At <= until {
		if text := texts.Plain(m.run.Lang.Say(m.pendingCaptions[0].Caption)); text != "" {
			m.writeNoteOver(m.allNodes, text)
		}
		m.pendingCaptions = m.pendingCaptions[1:]
	}
}

// needsNote reports whether an event gets a note. Only the first commit of an index gets one.
func (m *mermaidWriter) needsNote(e *trace.Event) bool {
	switch e.Kind {
	case trace.Role:
		role := m.run.Role(e.Role())
		return role.IsLeader || role.CollectsVotes
	case trace.Commit, trace.Chosen:
		return e.Index() > m.highestCommit
	case trace.Boot:
		return e.T > 0
	case trace.Crash, trace.Signal, trace.Cut, trace.Heal, trace.Invoke, trace.Response, trace.GiveUp, trace.Violation, trace.Switch,
		trace.Pause, trace.Wake, trace.Served, trace.Byzantine, trace.Lie, trace.Wipe, trace.Added, trace.Removed, trace.Operate:
		return true
	case trace.Partition:
		return e.Group() == 0 // a partition has one event for each group, and only the first gets a note
	}
	return false
}

// describeEvent returns the sentence about event i. For a commit, the command follows in parentheses.
func describeEvent(run *view.Run, i int) string {
	if e := run.Event(i); e.Kind == trace.Commit || e.Kind == trace.Chosen {
		if n := run.State(i + 1).Node(e.Node); n != nil {
			entry := n.At(e.Index())
			if command := run.Command(entry.Client, entry.Seq); entry.Client != consensus.None && command != "" {
				return run.Lang.Get("list.aside", "before", narrate.Sentence(run, i), "aside", command)
			}
		}
	}
	return narrate.Sentence(run, i)
}

// writeMessage writes the arrow of a Send.
func (m *mermaidWriter) writeMessage(e *trace.Event, until consensus.Time) {
	arrow := "-)"
	text := wording.MessageName(m.run, e.MessageKind())
	if e.Flags&consensus.FlagReply != 0 {
		arrow = "--)"
	}
	if !e.IsClientMessage() && m.run.Presenter.IsTerm(e.Term) {
		text = m.run.Lang.Clauses(text, m.run.TermWord()+" "+m.run.TermText(e.Term))
	}
	if _, endIndex := m.run.MessageEvents(e.ID); endIndex >= 0 {
		if end := m.run.Event(endIndex); end.Kind == trace.Loss && end.T <= until {
			arrow = arrow[:len(arrow)-1] + "x"
			text = m.run.Lang.Get("list.aside", "before", text, "aside", wording.CauseText(m.run, end.Cause(), e.Peer))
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
	case e.Node == consensus.None: // the event belongs to no node
	case e.Kind == trace.Cut || e.Kind == trace.Heal:
		over = e.Node.String() + "," + e.Peer.String()
	default:
		over = participantName(e.Node)
	}
	m.writeNoteOver(over, wording.FormatTime(e.T)+" · "+text)
}

func (m *mermaidWriter) writeNoteOver(participants, text string) {
	m.writeLine("    Note over ", participants, ": ", escapeMermaid(text))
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
