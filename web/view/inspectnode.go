package view

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
	"parley/web/texts"
)

// machineGroup returns the state machine's group of fields with that name, or nil.
func (s *Run) machineGroup(name string) *consensus.GroupInfo {
	for i := range s.Machine.Groups {
		if g := &s.Machine.Groups[i]; g.Name == name {
			return g
		}
	}
	return nil
}

// machineTitle returns the heading of a group of the state machine. The unnamed group has the machine's title.
func (s *Run) machineTitle(g *consensus.GroupInfo) string {
	if g.Name == "" {
		return texts.Say(s.Machine.Title)
	}
	return Label(texts.Say(g.Name))
}

// rowsMax bounds the fields of a group of the machine that are shown.
const rowsMax = 40

// MachineState returns the contents of a node's state machine, in the groups that the machine defines. detail holds the
// fields that the worker has sent about the node.
func (s *Run) MachineState(detail *frame.Detail) []RowGroup {
	var groups []RowGroup
	for i := range s.Machine.Groups {
		info := &s.Machine.Groups[i]
		g := RowGroup{Title: Label(texts.Say(info.Name)), Description: texts.Say(info.Description)}
		n := 0
		for _, f := range detail.Fields {
			if f.Group != info.Name {
				continue
			}
			if n++; n > rowsMax {
				continue
			}
			if info.Name != "" { // the values of an unnamed group are what clients wrote
				f.Value = texts.Answer(f.Value)
			}
			g.add(f.Name, f.Value)
		}
		if n > rowsMax {
			g.add("…", texts.Count("store.more", n-rowsMax))
		}
		groups = append(groups, g)
	}
	return groups
}

// inspectNode fills v with the variables of a node. The id may also be that of a client or of the service.
func (s *Run) inspectNode(v *Inspection, at Cursor, id consensus.NodeID, detail *frame.Detail) {
	st := s.State(at.Events)
	if id == consensus.Service {
		s.inspectService(v, st)
		return
	}
	if id.IsClient() {
		s.inspectClient(v, st, at, id)
		return
	}
	n := st.Node(id)
	if n == nil {
		v.Kind, v.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	if !n.Up {
		v.Title, v.Description = texts.Get("inspect.down", "node", s.Name(id)), texts.Get("inspect.down.says", "time", s.FormatTime(n.Since))
		if trap, ok := s.LastTrap(at.Events, id); ok && trap.T == n.Since {
			v.Description, v.Report = trap.Headline, trap.Report
		}
	} else {
		v.Title = texts.Get("inspect.node", "node", s.Name(id), "role", s.RoleName(n.Role))
		v.Description = s.RoleDescription(n.Role)
	}
	if s.LacksRoles() && n.Term == 0 && n.Last() == 0 {
		if s.Source.Real {
			v.Description = texts.Get("real.no-state")
			return
		}
		if n.Up {
			v.Description = texts.Get("status.no-notes")
		}
	}
	v.Groups = s.nodeVariables(n)
	if detail != nil && n.Up {
		v.Groups = mergeGroups(v.Groups, s.groupFields(detail.Fields, s.groupTitle("volatile")))
	}
	if !s.Source.Real {
		v.Groups = append(v.Groups, s.timerRows(n, at), s.hostRows(n, at))
	}
	v.Groups = append(v.Groups, s.lastEntries(n))
}

// mergeGroups adds the fields that only the engine knows to those from the trace. If both have a field, the trace wins,
// because it belongs to the moment that is shown. If they have no heading in common, the algorithm uses its own
// terms, and it returns only the engine's fields.
func mergeGroups(fromTrace, fromEngine []RowGroup) []RowGroup {
	common := false
	for i := range fromTrace {
		g := &fromTrace[i]
		for _, extra := range fromEngine {
			if extra.Title != g.Title {
				continue
			}
			common = common || len(g.Rows) > 0
			own := g.Rows // empty if the group belongs to a role that the node no longer has
			for _, r := range extra.Rows {
				if len(own) > 0 && !slices.ContainsFunc(own, func(o Row) bool { return o.Name == r.Name }) {
					g.Rows = append(g.Rows, r)
				}
			}
		}
	}
	if !common && len(fromEngine) > 0 {
		return fromEngine
	}
	return fromTrace
}

// nodeVariables returns a node's variables, as far as the trace has them.
func (s *Run) nodeVariables(n *trace.Node) []RowGroup {
	disk := RowGroup{Title: s.groupTitle("persistent")}
	disk.add(s.fieldName("term"), s.TermText(n.Term))
	if s.Protocol.TermBase == 0 { // otherwise a ballot contains its owner's name, and nobody votes
		disk.add(s.fieldName("vote"), s.Name(n.Vote))
	}
	disk.add(s.fieldName("log"), s.logSummary(n))
	members := RowGroup{Title: texts.Get("group.configuration")}
	for i, set := range n.Members.Sets() {
		if n.MembersIndex > 0 && set.Len() > 0 {
			members.add(texts.Say(consensus.MembershipSets[i]), strings.Join(namesOf(*set, s.Name), ", "))
		}
	}
	if !n.Up {
		return []RowGroup{disk, members}
	}
	memory := RowGroup{Title: s.groupTitle("volatile")}
	memory.add(s.fieldName("role"), s.RoleName(n.Role))
	if !s.Protocol.Leaderless {
		memory.add(s.fieldName("leader"), s.Name(n.Leader))
	}
	memory.add(s.fieldName("commit"), itoa(s.WholeIndex(n.Commit)))
	if !s.Source.Real {
		memory.add(s.fieldName("applied"), itoa(int64(n.Applied)))
	}
	seeking := RowGroup{Title: s.groupTitle("seeking")}
	if s.Role(n.Role).Seeks {
		seeking.add(s.fieldName("tally"), s.Names(n.Tally))
	}
	leading := RowGroup{Title: s.groupTitle("leading")}
	for i, p := range n.Peers {
		if peer := consensus.NodeID(i + 1); peer != n.ID && p != (trace.Peer{}) {
			if !s.Protocol.Slots { // slots have no next index
				leading.add(s.fieldName("next", "peer", s.Name(peer)), itoa(int64(p.Next)))
			}
			leading.add(s.fieldName("match", "peer", s.Name(peer)), itoa(int64(p.Match)))
		}
	}
	return []RowGroup{disk, members, memory, seeking, leading}
}

// logSummary describes the last entry of a node's log.
func (s *Run) logSummary(n *trace.Node) string {
	last := n.Last()
	for last > 0 && !n.At(last).Set { // only promised, not accepted
		last--
	}
	if last == 0 {
		return texts.Get("log.empty")
	}
	return texts.Get("log.summary", "indexword", s.IndexWord(), "index", itoa(s.WholeIndex(last)),
		"termword", s.TermWord(), "term", s.TermText(n.At(last).Term))
}

// timerRows returns the timers of a node with the time that is left on each.
func (s *Run) timerRows(n *trace.Node, at Cursor) RowGroup {
	g := RowGroup{Title: texts.Get("group.timers")}
	for i, t := range n.Timers {
		if !n.Up || !t.Running() && (i >= len(s.Protocol.Timers) || s.hasOwnEngine()) { // an own engine may never use a timer
			continue
		}
		value := texts.Get("timer.stopped")
		if t.Running() {
			value = texts.Get("timer.running", "left", FormatSpan(roundSpan(max(0, t.Due-at.T))), "span", FormatSpan(roundSpan(t.Span)))
		}
		g.add(s.TimerName(uint8(i)), value)
	}
	return g
}

// hostRows describes the disk and the clock of a node, and how often it has started.
func (s *Run) hostRows(n *trace.Node, at Cursor) RowGroup {
	g := RowGroup{Title: texts.Get("group.host")}
	switch {
	case n.Writing:
		g.add(texts.Get("field.disk"), texts.Get("disk.writing", "size", FormatSize(int64(n.Size)), "left", FormatSpan(roundSpan(max(0, n.Durable-at.T)))))
	case n.Up:
		g.add(texts.Get("field.disk"), texts.Get("disk.idle"))
	default:
		g.add(texts.Get("field.disk"), texts.Get("disk.kept"))
	}
	if n.Offset != 0 || n.Drift != 0 {
		g.add(texts.Get("field.clock"), FormatSkew(n.Offset, n.Drift))
	}
	g.add(texts.Get("field.starts"), itoa(int64(n.Starts)))
	return g
}

// entriesMax bounds the entries of a log that the inspector lists.
const entriesMax = 6

// lastEntries describes the last entries of a node's log, the latest first.
func (s *Run) lastEntries(n *trace.Node) RowGroup {
	g := RowGroup{Title: texts.Get("group.log", "n", itoa(int64(min(entriesMax, n.Last()))))}
	for i := n.Last(); i > 0 && n.Last()-i < entriesMax; i-- {
		g.add(itoa(s.WholeIndex(i)), s.describeEntry(n, i))
	}
	return g
}

// describeEntry describes an entry of a log.
func (s *Run) describeEntry(n *trace.Node, i consensus.Index) string {
	c := n.At(i)
	if !c.Set {
		return texts.Get("entry.hole")
	}
	state := "entry.open"
	switch {
	case n.Applied >= i:
		state = "entry.applied"
	case n.Commit >= i || c.Chosen:
		state = "entry.committed"
	}
	return texts.Get("entry.line", "command", s.CellText(c), "termword", s.TermWord(),
		"term", s.TermText(c.Term), "state", s.text(state))
}

// inspectClient fills v with the last request of a client.
func (s *Run) inspectClient(v *Inspection, st *trace.State, at Cursor, id consensus.NodeID) {
	c := st.Client(id)
	if c == nil {
		v.Kind, v.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	v.Title, v.Description = texts.Get("inspect.client", "client", s.Name(id)), texts.Get("inspect.client.says")
	g := RowGroup{Title: texts.Get("group.request")}
	if c.Seq > 0 {
		g.add(texts.Get("field.number"), itoa(int64(c.Seq)))
		g.add(texts.Get("field.command"), quoteText(s.Text(c.Command), commandMax))
	}
	if c.Busy {
		g.add(texts.Get("field.asked"), s.Name(c.Asked))
		g.add(texts.Get("field.waiting"), FormatSpan(roundSpan(at.T-c.Since)))
	} else {
		g.add(texts.Get("field.waiting"), texts.Get("word.no"))
	}
	if c.Pause.Running() {
		g.add(texts.Get("field.paused"), FormatSpan(roundSpan(max(0, c.Pause.Due-at.T))))
	}
	v.Groups = append(v.Groups, g)
}
