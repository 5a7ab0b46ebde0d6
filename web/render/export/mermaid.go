package export

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/flow"
	"parley/web/texts"
)

// MermaidMax is the largest number of messages and notes in a Mermaid diagram. Mermaid's renderers
// refuse larger diagrams, and nobody could read them.
const MermaidMax = 400

// Mermaid returns the message flow of a time range as a Mermaid sequence diagram. An arrow is dotted for a reply, and ends
// in a cross if the message was lost. Labels, bands and the author's captions are notes. A range with more than MermaidMax
// statements shows its end, after a note about what is left out. See mermaid.js.org/syntax/sequenceDiagram.
func Mermaid(run *view.Run, r Range, annotations Annotations) []byte {
	title := run.Protocol.Title + ", " + r.text(run)
	if annotations.Title != "" {
		title = run.Lang.Say(annotations.Title)
	}
	statements, isWhole := flow.Transcript(run, r.From, r.Until, MermaidMax)
	nodeCount := run.NodesAfter(run.CountEventsUntil(r.Until))
	m := mermaidWriter{run: run, allNodes: nodeSpan(nodeCount)}
	m.writeHeader(title, nodeCount, statements)
	if annotations.Cutoff != "" {
		m.writeNoteOver(m.allNodes, run.Lang.Sentence(annotations.Cutoff))
	}
	if !isWhole {
		m.writeNoteOver(m.allNodes, run.Lang.Get("export.omitted", "range", Range{r.From, statements[0].At}.text(run)))
		r.From = statements[0].At
	}
	m.pendingCaptions = markersFrom(annotations.Markers, r.From)
	for _, s := range statements {
		m.writeCaptions(s.At - 1)
		m.writeStatement(s)
	}
	m.writeCaptions(r.Until)
	return m.output
}

// nodeSpan returns Mermaid's notation for all nodes: the first and the last one, as in "N1,N5".
func nodeSpan(nodeCount int) string {
	if nodeCount > 1 {
		return "N1,N" + strconv.Itoa(nodeCount)
	}
	return "N1"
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
	pendingCaptions []scenario.Marker // not written yet; in the order of time
}

// writeLine writes the parts as one line.
func (m *mermaidWriter) writeLine(parts ...string) {
	for _, p := range parts {
		m.output = append(m.output, p...)
	}
	m.output = append(m.output, '\n')
}

// writeHeader writes the title and the participants: all nodes, and the clients that the statements name.
func (m *mermaidWriter) writeHeader(title string, nodeCount int, statements []flow.Statement) {
	m.writeLine("sequenceDiagram")
	m.writeLine("    title ", escapeMermaid(title))
	for i := range nodeCount {
		m.writeLine("    participant ", consensus.NodeID(i+1).String())
	}
	var clients []consensus.NodeID
	for _, s := range statements {
		for _, id := range []consensus.NodeID{s.From, s.To} {
			if !id.IsClient() || slices.Contains(clients, id) {
				continue
			}
			clients = append(clients, id)
			alias := ""
			if name := m.run.Setup.ClientName(id); name != "" {
				alias = " as " + escapeMermaid(name)
			}
			m.writeLine("    actor ", id.String(), alias)
		}
	}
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

func (m *mermaidWriter) writeStatement(s flow.Statement) {
	switch {
	case s.From == consensus.None:
		m.writeNoteOver(m.allNodes, s.Text)
	case s.To == consensus.None:
		m.writeNoteOver(s.From.String(), s.Text)
	default:
		shaft, head := "-", ")"
		if s.IsReply {
			shaft = "--"
		}
		if s.IsLost {
			head = "x"
		}
		m.writeLine("    ", s.From.String(), shaft, head, s.To.String(), ": ", escapeMermaid(s.Text))
	}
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
