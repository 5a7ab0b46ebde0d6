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
	Description string   // one sentence about the picked thing
	Waits       []string // what the picked thing waits for; see Run.WaitsFor
	TrapReport  string   // why a visitor's WebAssembly engine has trapped; may be empty
	Groups      []RowGroup
}

// Inspect returns what the inspector shows about a pick at a moment. detail holds the fields that the worker has sent
// on request, and may be nil. A detail about something else is ignored.
func (s *Run) Inspect(at Cursor, pick Pick, detail *frame.Detail) Inspection {
	inspection := Inspection{Kind: pick.Kind(), Waits: s.WaitsFor(at, pick)}
	if detail != nil && !isDetailAbout(detail, pick, at) {
		detail = nil
	}
	switch inspection.Kind {
	case PickNode:
		s.inspectNode(&inspection, at, pick.Node, detail)
	case PickMessage:
		s.inspectMessage(&inspection, at, pick.Message, detail)
	case PickLink:
		s.inspectLink(&inspection, at, pick.Link[0], pick.Link[1])
	case PickEntry:
		s.inspectEntry(&inspection, at, pick.Node, pick.Entry)
	case PickEvent:
		s.inspectEvent(&inspection, pick.Event-1)
	default:
		inspection.Title, inspection.Description = texts.Get("inspect.nothing"), texts.Get("inspect.nothing.says")
	}
	inspection.Groups = slices.DeleteFunc(inspection.Groups, func(g RowGroup) bool { return len(g.Rows) == 0 })
	return inspection
}

// isDetailAbout reports whether detail is about the pick. For a node the moment must match too; a message never changes.
func isDetailAbout(detail *frame.Detail, p Pick, at Cursor) bool {
	isCurrent := p.Kind() != PickNode || int64(detail.AfterEvents) == int64(at.Events)
	return detail.Node == p.Node && detail.Message == p.Message && isCurrent
}

// fieldName returns the name of a field, in the vocabulary of the protocol if package texts has them.
func (s *Run) fieldName(name string, args ...string) string {
	return texts.Or("field."+s.Protocol.Name+"."+name, s.text("field."+name), args...)
}

// groupTitle returns the heading of a group of fields, in the vocabulary of the protocol if package texts has them.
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

// inspectMessage fills in the envelope of a message, its journey through the network and its contents.
func (s *Run) inspectMessage(inspection *Inspection, at Cursor, id uint32, detail *frame.Detail) {
	sent, ended := s.MessageEvents(id)
	if sent < 0 || sent >= at.Events {
		inspection.Title, inspection.Description = texts.Get("inspect.message-unsent", "number", itoa(int64(id))), texts.Get("inspect.message-unsent.says")
		return
	}
	send := s.Event(sent)
	inspection.Title = texts.Get("inspect.message", "message", s.MessageName(send.Sub), "from", s.Name(send.Node), "to", s.Name(send.Peer))
	inspection.Description = s.MessageDescription(send.Sub)
	envelope := RowGroup{Title: texts.Get("group.envelope")}
	envelope.add(texts.Get("field.from"), s.Name(send.Node))
	envelope.add(texts.Get("field.to"), s.Name(send.Peer))
	envelope.add(texts.Get("field.number"), itoa(int64(id)))
	if send.Sub >= uint8(consensus.KindEngine) {
		envelope.add(s.TermWord(), s.TermText(send.Term))
	}
	journey := RowGroup{Title: texts.Get("group.way")}
	journey.add(texts.Get("field.sent"), s.FormatTime(send.T))
	if flight := s.State(at.Events).Flight(id); flight != nil {
		if !s.Source.FromLogs {
			envelope.add(texts.Get("field.size"), FormatSize(int64(flight.Size)))
		}
		if flight.CopyOf != 0 {
			envelope.add(texts.Get("field.copy"), itoa(int64(flight.CopyOf)))
		}
		if flight.Due > at.T {
			journey.add(texts.Get("field.arrives"), texts.Get("arrives.in", "time", s.FormatTime(flight.Due), "left", FormatSpan(truncateToMicros(flight.Due-at.T))))
			journey.add(texts.Get("field.place"), itoa(int64(flight.Place(at.T))*100/trace.Whole)+thinSpace+"%")
		} else {
			journey.add(texts.Get("field.place"), texts.Get("place.inbox", "node", s.Name(flight.To)))
		}
	} else if ended >= 0 && ended < at.Events {
		end := s.Event(ended)
		if end.Kind == trace.Loss {
			journey.add(texts.Get("field.lost"), s.FormatTime(end.T))
			journey.add(texts.Get("field.cause"), s.CauseText(trace.Cause(end.Rule), send.Peer))
		} else {
			journey.add(texts.Get("field.arrived"), texts.Get("arrived.after", "time", s.FormatTime(end.T), "span", FormatSpan(truncateToMicros(end.T-send.T))))
		}
	}
	inspection.Groups = append(inspection.Groups, envelope, journey)
	if s.Source.FromLogs {
		inspection.Groups = append(inspection.Groups, s.importedMessageFields(send))
	}
	if detail != nil {
		inspection.Groups = append(inspection.Groups, s.groupFields(detail.Fields, texts.Get("group.contents"))...)
	}
}

// inspectLink fills in the state and the dials of a link, in both directions.
func (s *Run) inspectLink(inspection *Inspection, at Cursor, a, b consensus.NodeID) {
	st := s.State(at.Events)
	inspection.Title, inspection.Description = texts.Get("inspect.link", "one", s.Name(a), "other", s.Name(b)), texts.Get("inspect.link.says")
	for _, direction := range [2][2]consensus.NodeID{{a, b}, {b, a}} {
		from, to := direction[0], direction[1]
		g := RowGroup{Title: texts.Get("group.link", "from", s.Name(from), "to", s.Name(to))}
		stateKey := "link.open"
		switch {
		case st.Partitioned(from, to):
			stateKey = "link.walled"
		case from.IsNode() && int(from) < len(st.Cuts) && st.Cuts[from].Has(to):
			stateKey = "link.cut"
		}
		g.add(texts.Get("field.state"), texts.Get(stateKey))
		inFlight := 0
		for i := range st.Messages {
			if st.Messages[i].From == from && st.Messages[i].To == to {
				inFlight++
			}
		}
		g.add(texts.Get("field.flying"), itoa(int64(inFlight)))
		for d := scenario.Latency; d.Info() != nil; d++ {
			if d.Info().Scope == scenario.PerLink && !s.Source.FromLogs {
				label, _ := DialLabel(d)
				g.add(label, FormatDial(d, s.Dial(st, d, from, to)))
			}
		}
		inspection.Groups = append(inspection.Groups, g)
	}
}

// inspectEntry fills in an entry of a node's log, and the nodes that have the same or another entry there.
func (s *Run) inspectEntry(inspection *Inspection, at Cursor, id consensus.NodeID, logIndex consensus.Index) {
	st := s.State(at.Events)
	n := st.Node(id)
	if n == nil || !n.At(logIndex).HasEntry {
		inspection.Title = texts.Get("inspect.entry-gone", "node", s.Name(id), "indexword", s.IndexWord(), "index", itoa(s.OriginalIndex(logIndex)))
		return
	}
	entry := n.At(logIndex)
	inspection.Title = texts.Get("inspect.entry", "node", s.Name(id), "indexword", s.IndexWord(), "index", itoa(s.OriginalIndex(logIndex)))
	inspection.Description = s.describeEntry(n, logIndex)
	g := RowGroup{Title: texts.Get("group.entry")}
	g.add(s.IndexWord(), itoa(s.OriginalIndex(logIndex)))
	g.add(s.TermWord(), s.TermText(entry.Term))
	g.add(texts.Get("field.command"), s.CellText(entry))
	var withSameEntry, withOtherEntry consensus.NodeSet
	byNode := RowGroup{Title: texts.Get("group.each")}
	for k := range st.Nodes {
		otherEntry := st.Nodes[k].At(logIndex)
		if !otherEntry.HasEntry {
			continue
		}
		if equalCommand(otherEntry, entry) && (otherEntry.Term == entry.Term || s.Protocol.HasSlots) {
			withSameEntry.Add(st.Nodes[k].ID)
		} else {
			withOtherEntry.Add(st.Nodes[k].ID)
		}
		if s.Protocol.HasSlots { // several ballots may have accepted the same value
			byNode.add(s.Name(st.Nodes[k].ID), s.describeEntry(&st.Nodes[k], logIndex))
		}
	}
	g.add(texts.Get("field.same"), s.Names(withSameEntry))
	if withOtherEntry.Len() > 0 {
		g.add(texts.Get("field.other"), s.Names(withOtherEntry))
	}
	inspection.Groups = append(inspection.Groups, g, byNode)
}

// inspectEvent fills in the sentence of event i.
func (s *Run) inspectEvent(inspection *Inspection, i int) {
	if i >= s.Len() {
		inspection.Kind, inspection.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	e := s.Event(i)
	inspection.Title, inspection.Description = texts.Get("inspect.event", "time", s.FormatTime(e.T)), s.Sentence(i)
	if isTrap(e) {
		inspection.TrapReport = TranslateTrapReport(s.Text(e.D))
	}
}
