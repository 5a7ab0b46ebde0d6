package inspect

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Row is a name-value pair in the inspector.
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
	Kind        view.PickKind
	Title       string   // "N3, leader"
	Description string   // one sentence about the picked thing
	Waits       []string // what the picked thing waits for; see narrate.WaitsFor
	TrapReport  string   // why a visitor's WebAssembly engine has crashed; may be empty
	Groups      []RowGroup
}

// Pick describes the selected object at a moment. detail holds extra fields from the worker. It may be nil, and is
// ignored if it describes a different object.
func Pick(run *view.Run, at view.Cursor, pick view.Pick, detail *frame.Detail) Inspection {
	inspection := Inspection{Kind: pick.Kind(), Waits: narrate.WaitsFor(run, at, pick)}
	if detail != nil && !isDetailAbout(detail, pick, at) {
		detail = nil
	}

	switch inspection.Kind {
	case view.PickNode:
		inspectNode(run, &inspection, at, pick.Node, detail)
	case view.PickMessage:
		inspectMessage(run, &inspection, at, pick.Message, detail)
	case view.PickNetworkLink:
		inspectLink(run, &inspection, at, pick.NetworkLink[0], pick.NetworkLink[1])
	case view.PickEntry:
		inspectEntry(run, &inspection, at, pick.Node, pick.Entry)
	case view.PickEvent:
		inspectEvent(run, &inspection, pick.Event-1)
	case view.PickStep:
		inspectEvent(run, &inspection, pick.Step-1)
	default:
		inspection.Title = run.Lang.Get("inspect.nothing")
		inspection.Description = run.Lang.Get("inspect.nothing.says")
	}

	inspection.Groups = slices.DeleteFunc(inspection.Groups, func(g RowGroup) bool { return len(g.Rows) == 0 })
	return inspection
}

// isDetailAbout reports whether detail is about the pick. For a node the moment must match too; a message never changes.
func isDetailAbout(detail *frame.Detail, p view.Pick, at view.Cursor) bool {
	isCurrent := p.Kind() != view.PickNode || int64(detail.AfterEvents) == int64(at.Events)
	return detail.Node == p.Node && detail.MessageID == p.Message && isCurrent
}

// fieldName returns the name of a field, in the protocol's own words if package texts has them.
func fieldName(run *view.Run, name string, args ...string) string {
	return run.Lang.Or("field."+run.Protocol.Name+"."+name, run.Lang.Get("field."+name, "termword", run.TermWord(), "leaderword", run.LeaderWord()), args...)
}

// groupTitle returns the heading of a group of fields, in the protocol's own words if package texts has them.
func groupTitle(run *view.Run, name string) string {
	return run.Lang.Or("group."+run.Protocol.Name+"."+name, run.Lang.Get("group."+name, "leaderword", run.LeaderWord()))
}

// groupFields sorts the fields of a node or a message into groups. Fields without a group are listed under defaultTitle.
func groupFields(run *view.Run, detail *frame.Detail, defaultTitle string) []RowGroup {
	var groups []RowGroup
	for _, f := range detail.Fields {
		title := defaultTitle
		name := run.Lang.Sentence(f.Name)
		value := run.Lang.Sentence(f.Value)
		if g := machineGroup(run, f.Group); g != nil && detail.MessageID == 0 {
			title = machineTitle(run, g)
			name = f.Name
			value = run.TranslateMachineValue(f.Value)
		} else if f.Name == "result" {
			value = run.TranslateResponse(f.Value)
		} else if f.Group != "" {
			title = run.Lang.Say(f.Group)
		}

		k := slices.IndexFunc(groups, func(g RowGroup) bool { return g.Title == title })
		if k < 0 {
			k = len(groups)
			groups = append(groups, RowGroup{Title: title})
		}
		groups[k].add(name, value)
	}
	return groups
}

// inspectMessage fills in the envelope of a message, its journey through the network and its contents.
func inspectMessage(run *view.Run, inspection *Inspection, at view.Cursor, id uint32, detail *frame.Detail) {
	sent, ended := run.MessageEvents(id)
	if sent < 0 || sent >= at.Events {
		inspection.Title = run.Lang.Get("inspect.message-unsent", "number", strconv.Itoa(int(id)))
		inspection.Description = run.Lang.Get("inspect.message-unsent.says")
		return
	}
	send := run.Event(sent)
	inspection.Title = run.Lang.Get("inspect.message", "message", wording.MessageName(run, send.MessageKind()),
		"from", run.Name(send.Node), "to", run.Name(send.Peer))
	inspection.Description = wording.MessageDescription(run, send.MessageKind())
	flight := run.State(at.Events).Flight(id)
	journey := RowGroup{Title: run.Lang.Get("group.way")}
	journey.add(run.Lang.Get("field.sent"), wording.FormatTime(run, send.T))
	if flight != nil {
		addFlightRows(run, &journey, flight, at.T)
	} else if ended >= 0 && ended < at.Events {
		addOutcomeRows(run, &journey, send, run.Event(ended))
	}
	inspection.Groups = append(inspection.Groups, envelopeRows(run, send, flight), journey)
	if detail != nil {
		inspection.Groups = append(inspection.Groups, groupFields(run, detail, run.Lang.Get("group.contents"))...)
	}
}

// envelopeRows describes the envelope of a message. flight is nil if the message has arrived or is lost.
func envelopeRows(run *view.Run, send *trace.Event, flight *trace.Flight) RowGroup {
	envelope := RowGroup{Title: run.Lang.Get("group.envelope")}
	envelope.add(run.Lang.Get("field.from"), run.Name(send.Node))
	envelope.add(run.Lang.Get("field.to"), run.Name(send.Peer))
	envelope.add(run.Lang.Get("field.number"), strconv.Itoa(int(send.ID)))
	if !send.IsClientMessage() && run.Presenter.IsTerm(send.Term) {
		envelope.add(run.TermWord(), run.TermText(send.Term))
	}
	if flight == nil {
		return envelope
	}
	envelope.add(run.Lang.Get("field.size"), wording.FormatSize(int64(flight.Size)))
	if flight.CopyOf != 0 {
		envelope.add(run.Lang.Get("field.copy"), strconv.Itoa(int(flight.CopyOf)))
	}
	return envelope
}

// addFlightRows adds where a message in flight is, and when it will arrive.
func addFlightRows(run *view.Run, journey *RowGroup, flight *trace.Flight, now consensus.Time) {
	if flight.Held {
		journey.add(run.Lang.Get("field.place"), run.Lang.Get("place.held"))
		return
	}
	if flight.Due <= now {
		journey.add(run.Lang.Get("field.place"), run.Lang.Get("place.inbox", "node", run.Name(flight.To)))
		return
	}
	timeLeft := wording.FormatDuration(wording.TruncateToMicros(flight.Due - now))
	journey.add(run.Lang.Get("field.arrives"), run.Lang.Get("arrives.in", "time", wording.FormatTime(run, flight.Due), "left", timeLeft))
	journey.add(run.Lang.Get("field.place"), strconv.FormatInt(int64(flight.Position(now))*100/trace.Whole, 10)+"%")
}

// addOutcomeRows adds when a message arrived, or when and why it was lost. end is its Deliver or Loss event.
func addOutcomeRows(run *view.Run, journey *RowGroup, send, end *trace.Event) {
	if end.Kind == trace.Loss {
		journey.add(run.Lang.Get("field.lost"), wording.FormatTime(run, end.T))
		journey.add(run.Lang.Get("field.cause"), wording.CauseText(run, end.Cause(), send.Peer))
		return
	}
	travelTime := wording.FormatDuration(wording.TruncateToMicros(end.T - send.T))
	journey.add(run.Lang.Get("field.arrived"), run.Lang.Get("arrived.after", "time", wording.FormatTime(run, end.T), "span", travelTime))
}

// inspectLink fills in the state and the parameters of a link, in both directions.
func inspectLink(run *view.Run, inspection *Inspection, at view.Cursor, a, b consensus.NodeID) {
	st := run.State(at.Events)
	inspection.Title = run.Lang.Get("inspect.link", "one", run.Name(a), "other", run.Name(b))
	inspection.Description = run.Lang.Get("inspect.link.says")
	inspection.Groups = append(inspection.Groups, linkRows(run, st, a, b), linkRows(run, st, b, a))
}

// linkRows describes one direction of a link.
func linkRows(run *view.Run, st *trace.State, from, to consensus.NodeID) RowGroup {
	g := RowGroup{Title: run.Lang.Get("group.link", "from", run.Name(from), "to", run.Name(to))}
	stateKey := "link.open"
	switch {
	case st.Partitioned(from, to):
		stateKey = "link.walled"
	case from.IsNode() && int(from) < len(st.Cuts) && st.Cuts[from].Has(to):
		stateKey = "link.cut"
	}
	g.add(run.Lang.Get("field.state"), run.Lang.Get(stateKey))
	inFlight := 0
	for i := range st.Messages {
		if st.Messages[i].From == from && st.Messages[i].To == to {
			inFlight++
		}
	}
	g.add(run.Lang.Get("field.flying"), strconv.Itoa(inFlight))
	for d := scenario.Latency; d.Info() != nil; d++ {
		if d.Info().Scope == scenario.PerLink {
			label, _ := wording.ParameterLabel(run.Lang, d)
			g.add(label, wording.FormatParameter(run.Lang, d, run.Parameter(st, d, from, to)))
		}
	}
	return g
}

// inspectEntry fills in an entry of a node's log, and the nodes that have the same or another entry there.
func inspectEntry(run *view.Run, inspection *Inspection, at view.Cursor, id consensus.NodeID, logIndex consensus.Index) {
	st := run.State(at.Events)
	n := st.Node(id)
	titleArgs := []string{"node", run.Name(id), "indexword", run.IndexWord(), "index", strconv.FormatInt(run.OriginalIndex(logIndex), 10)}
	if n == nil || !n.At(logIndex).HasEntry {
		inspection.Title = run.Lang.Get("inspect.entry-gone", titleArgs...)
		return
	}

	entry := n.At(logIndex)
	inspection.Title = run.Lang.Get("inspect.entry", titleArgs...)
	inspection.Description = describeEntry(run, n, logIndex)

	g := RowGroup{Title: run.Lang.Get("group.entry")}
	g.add(run.IndexWord(), strconv.FormatInt(run.OriginalIndex(logIndex), 10))
	if run.Presenter.HasTerm(entry) {
		g.add(run.TermWord(), run.TermText(entry.Term))
	}
	g.add(run.Lang.Get("field.command"), wording.CellText(run, entry))

	var withSameEntry, withOtherEntry consensus.NodeSet
	byNode := RowGroup{Title: run.Lang.Get("group.each")}
	for k := range st.Nodes {
		otherEntry := st.Nodes[k].At(logIndex)
		if !otherEntry.HasEntry {
			continue
		}
		if shape.Of(run).IsSameEntry(otherEntry, entry) {
			withSameEntry.Add(st.Nodes[k].ID)
		} else {
			withOtherEntry.Add(st.Nodes[k].ID)
		}
		if shape.Of(run).Traits().HasChoices { // several ballots may have accepted the same value
			byNode.add(run.Name(st.Nodes[k].ID), describeEntry(run, &st.Nodes[k], logIndex))
		}
	}

	g.add(run.Lang.Get("field.same"), run.Names(withSameEntry))
	if withOtherEntry.Len() > 0 {
		g.add(run.Lang.Get("field.other"), run.Names(withOtherEntry))
	}
	inspection.Groups = append(inspection.Groups, g, byNode)
}

// inspectEvent fills in the sentence of event i.
func inspectEvent(run *view.Run, inspection *Inspection, i int) {
	if i >= run.Len() {
		inspection.Kind = view.PickNothing
		inspection.Title = run.Lang.Get("inspect.gone")
		return
	}

	e := run.Event(i)
	inspection.Title = run.Lang.Get("inspect.event", "time", wording.FormatTime(run, e.T))
	inspection.Description = narrate.Sentence(run, i)
	if e.IsTrap() {
		inspection.TrapReport = narrate.TranslateTrapReport(run.Lang, run.Text(e.TextID()))
	}
}
