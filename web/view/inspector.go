package view

import (
	"slices"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Row is a name and a value of the inspector.
type Row struct{ Name, Value string }

// RowGroup is a list of rows under one heading.
type RowGroup struct {
	Title       string
	Description string // what the rows are; may be empty
	Rows        []Row
}

func (g *RowGroup) add(name, value string) { g.Rows = append(g.Rows, Row{name, value}) }

// Inspection is what the inspector shows about a Pick.
type Inspection struct {
	Kind        PickKind
	Title       string   // "N3, leader"
	Description string   // one sentence about it
	Waits       []string // what it waits for; see Run.WaitsFor
	Report      string   // the lines about the trap of an own engine
	Groups      []RowGroup
}

// Inspect returns everything about a pick at a moment. detail holds the fields that the worker has sent on request, and
// may be nil. It is ignored if it describes something else.
func (s *Run) Inspect(at Cursor, p Pick, detail *frame.Detail) Inspection {
	v := Inspection{Kind: p.Kind(), Waits: s.WaitsFor(at, p)}
	if detail != nil && !describes(detail, p, at) {
		detail = nil
	}
	switch v.Kind {
	case PickNode:
		s.inspectNode(&v, at, p.Node, detail)
	case PickMessage:
		s.inspectMessage(&v, at, p.Message, detail)
	case PickLink:
		s.inspectLink(&v, at, p.Link[0], p.Link[1])
	case PickEntry:
		s.inspectEntry(&v, at, p.Node, p.Entry)
	case PickEvent:
		s.inspectEvent(&v, p.Event-1)
	default:
		v.Title, v.Description = texts.Get("inspect.nothing"), texts.Get("inspect.nothing.says")
	}
	v.Groups = slices.DeleteFunc(v.Groups, func(g RowGroup) bool { return len(g.Rows) == 0 })
	return v
}

// describes reports whether detail is about the pick. For a node the moment must match too; a message never changes.
func describes(detail *frame.Detail, p Pick, at Cursor) bool {
	return detail.Node == p.Node && detail.Message == p.Message && (p.Kind() != PickNode || int64(detail.After) == int64(at.Events))
}

// fieldName returns the name of a field, in the terms of the protocol if package texts has them.
func (s *Run) fieldName(name string, args ...string) string {
	return texts.Or("field."+s.Protocol.Name+"."+name, s.text("field."+name), args...)
}

// groupTitle returns the heading of a group of fields, in the terms of the protocol if package texts has them.
func (s *Run) groupTitle(name string) string {
	return texts.Or("group."+s.Protocol.Name+"."+name, s.text("group."+name))
}

// groupFields sorts the engine's fields into groups. Fields without a group are listed under defaultTitle.
func (s *Run) groupFields(fields []consensus.Field, defaultTitle string) []RowGroup {
	var groups []RowGroup
	for _, f := range fields {
		title, translate := defaultTitle, texts.Sentence
		if g := s.machineGroup(f.Group); g != nil {
			title, translate = s.machineTitle(g), texts.Answer
		} else if f.Name == "result" {
			translate = texts.Answer
		} else if f.Group != "" {
			title = texts.Say(f.Group)
		}
		k := slices.IndexFunc(groups, func(g RowGroup) bool { return g.Title == title })
		if k < 0 {
			k, groups = len(groups), append(groups, RowGroup{Title: title})
		}
		groups[k].add(translate(f.Name), translate(f.Value))
	}
	return groups
}

// inspectMessage fills v with the envelope of a message, its way through the network and its contents.
func (s *Run) inspectMessage(v *Inspection, at Cursor, id uint32, detail *frame.Detail) {
	sent, ended := s.Message(id)
	if sent < 0 || sent >= at.Events {
		v.Title, v.Description = texts.Get("inspect.message-unsent", "number", itoa(int64(id))), texts.Get("inspect.message-unsent.says")
		return
	}
	e := s.Event(sent)
	v.Title = texts.Get("inspect.message", "message", s.MessageName(e.Sub), "from", s.Name(e.Node), "to", s.Name(e.Peer))
	v.Description = s.MessageDescription(e.Sub)
	envelope := RowGroup{Title: texts.Get("group.envelope")}
	envelope.add(texts.Get("field.from"), s.Name(e.Node))
	envelope.add(texts.Get("field.to"), s.Name(e.Peer))
	envelope.add(texts.Get("field.number"), itoa(int64(id)))
	if e.Sub >= uint8(consensus.KindEngine) {
		envelope.add(s.TermWord(), s.TermText(e.Term))
	}
	way := RowGroup{Title: texts.Get("group.way")}
	way.add(texts.Get("field.sent"), s.FormatTime(e.T))
	if flight := s.State(at.Events).Flight(id); flight != nil {
		if !s.Source.Real {
			envelope.add(texts.Get("field.size"), FormatSize(int64(flight.Size)))
		}
		if flight.Copy != 0 {
			envelope.add(texts.Get("field.copy"), itoa(int64(flight.Copy)))
		}
		if flight.Due > at.T {
			way.add(texts.Get("field.arrives"), texts.Get("arrives.in", "time", s.FormatTime(flight.Due), "left", FormatSpan(roundSpan(flight.Due-at.T))))
			way.add(texts.Get("field.place"), itoa(int64(flight.Place(at.T))*100/trace.Whole)+thinSpace+"%")
		} else {
			way.add(texts.Get("field.place"), texts.Get("place.inbox", "node", s.Name(flight.To)))
		}
	} else if ended >= 0 && ended < at.Events {
		end := s.Event(ended)
		if end.Kind == trace.Loss {
			way.add(texts.Get("field.lost"), s.FormatTime(end.T))
			way.add(texts.Get("field.cause"), s.CauseText(trace.Cause(end.Rule), e.Peer))
		} else {
			way.add(texts.Get("field.arrived"), texts.Get("arrived.after", "time", s.FormatTime(end.T), "span", FormatSpan(roundSpan(end.T-e.T))))
		}
	}
	v.Groups = append(v.Groups, envelope, way)
	if s.Source.Real {
		v.Groups = append(v.Groups, s.realFields(e))
	}
	if detail != nil {
		v.Groups = append(v.Groups, s.groupFields(detail.Fields, texts.Get("group.contents"))...)
	}
}

// inspectLink fills v with the state and the dials of a link, in both directions.
func (s *Run) inspectLink(v *Inspection, at Cursor, a, b consensus.NodeID) {
	st := s.State(at.Events)
	v.Title, v.Description = texts.Get("inspect.link", "one", s.Name(a), "other", s.Name(b)), texts.Get("inspect.link.says")
	for _, way := range [2][2]consensus.NodeID{{a, b}, {b, a}} {
		from, to := way[0], way[1]
		g := RowGroup{Title: texts.Get("group.link", "from", s.Name(from), "to", s.Name(to))}
		state := "link.open"
		switch {
		case st.Partitioned(from, to):
			state = "link.walled"
		case from.IsNode() && int(from) < len(st.Cuts) && st.Cuts[from].Has(to):
			state = "link.cut"
		}
		g.add(texts.Get("field.state"), texts.Get(state))
		flying := 0
		for i := range st.Messages {
			if st.Messages[i].From == from && st.Messages[i].To == to {
				flying++
			}
		}
		g.add(texts.Get("field.flying"), itoa(int64(flying)))
		for d := scenario.Latency; d.Info() != nil; d++ {
			if d.Info().Scope == scenario.PerLink && !s.Source.Real {
				label, _ := DialLabel(d)
				g.add(label, FormatDial(d, s.Dial(st, d, from, to)))
			}
		}
		v.Groups = append(v.Groups, g)
	}
}

// inspectEntry fills v with an entry of a node's log, and with the nodes that have the same or another entry there.
func (s *Run) inspectEntry(v *Inspection, at Cursor, id consensus.NodeID, i consensus.Index) {
	st := s.State(at.Events)
	n := st.Node(id)
	if n == nil || !n.At(i).Set {
		v.Title = texts.Get("inspect.entry-gone", "node", s.Name(id), "indexword", s.IndexWord(), "index", itoa(s.WholeIndex(i)))
		return
	}
	c := n.At(i)
	v.Title = texts.Get("inspect.entry", "node", s.Name(id), "indexword", s.IndexWord(), "index", itoa(s.WholeIndex(i)))
	v.Description = s.describeEntry(n, i)
	g := RowGroup{Title: texts.Get("group.entry")}
	g.add(s.IndexWord(), itoa(s.WholeIndex(i)))
	g.add(s.TermWord(), s.TermText(c.Term))
	g.add(texts.Get("field.command"), s.CellText(c))
	var same, other consensus.NodeSet
	byNode := RowGroup{Title: texts.Get("group.each")}
	for k := range st.Nodes {
		theirs := st.Nodes[k].At(i)
		if !theirs.Set {
			continue
		}
		if equalCommand(theirs, c) && (theirs.Term == c.Term || s.Protocol.Slots) {
			same.Add(st.Nodes[k].ID)
		} else {
			other.Add(st.Nodes[k].ID)
		}
		if s.Protocol.Slots { // several ballots may have accepted the same value
			byNode.add(s.Name(st.Nodes[k].ID), s.describeEntry(&st.Nodes[k], i))
		}
	}
	g.add(texts.Get("field.same"), s.Names(same))
	if other.Len() > 0 {
		g.add(texts.Get("field.other"), s.Names(other))
	}
	v.Groups = append(v.Groups, g, byNode)
}

// inspectEvent fills v with the sentence of event i.
func (s *Run) inspectEvent(v *Inspection, i int) {
	if i >= s.Len() {
		v.Kind, v.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	e := s.Event(i)
	v.Title, v.Description = texts.Get("inspect.event", "time", s.FormatTime(e.T)), s.Sentence(i)
	if isTrap(e) {
		v.Report = TrapReport(s.Text(e.D))
	}
}
