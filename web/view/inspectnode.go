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

// machineRowsMax bounds the rows that are shown for one group of the state machine.
const machineRowsMax = 40

// MachineState returns the contents of a node's state machine, in the groups that the machine defines. detail holds the
// fields that the worker has sent about the node.
func (s *Run) MachineState(detail *frame.Detail) []RowGroup {
	var groups []RowGroup
	for i := range s.Machine.Groups {
		info := &s.Machine.Groups[i]
		g := RowGroup{Title: Label(texts.Say(info.Name)), Description: texts.Say(info.Description)}
		fieldCount := 0
		for _, f := range detail.Fields {
			if f.Group != info.Name {
				continue
			}
			if fieldCount++; fieldCount > machineRowsMax {
				continue
			}
			if info.Name != "" { // the values of an unnamed group are what clients wrote
				f.Value = texts.Answer(f.Value)
			}
			g.add(f.Name, f.Value)
		}
		if fieldCount > machineRowsMax {
			g.add("…", texts.Count("store.more", fieldCount-machineRowsMax))
		}
		groups = append(groups, g)
	}
	return groups
}

// inspectNode fills in the variables of a node. The id may also be that of a client or of the service.
func (s *Run) inspectNode(inspection *Inspection, at Cursor, id consensus.NodeID, detail *frame.Detail) {
	st := s.State(at.Events)
	if id == consensus.Service {
		s.inspectService(inspection, st)
		return
	}
	if id.IsClient() {
		s.inspectClient(inspection, st, at, id)
		return
	}
	node := st.Node(id)
	if node == nil {
		inspection.Kind, inspection.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	if !node.Up {
		inspection.Title, inspection.Description = texts.Get("inspect.down", "node", s.Name(id)), texts.Get("inspect.down.says", "time", s.FormatTime(node.UpOrDownSince))
		if trap, ok := s.LastTrap(at.Events, id); ok && trap.T == node.UpOrDownSince {
			inspection.Description, inspection.TrapReport = trap.Headline, trap.Report
		}
	} else {
		inspection.Title = texts.Get("inspect.node", "node", s.Name(id), "role", s.RoleName(node.Role))
		inspection.Description = s.RoleDescription(node.Role)
	}
	if s.LacksRoles() && node.Term == 0 && node.LastIndex() == 0 {
		if s.Source.FromLogs {
			inspection.Description = texts.Get("real.no-state")
			return
		}
		if node.Up {
			inspection.Description = texts.Get("status.no-notes")
		}
	}
	inspection.Groups = s.nodeVariables(node)
	if detail != nil && node.Up {
		inspection.Groups = mergeGroups(inspection.Groups, s.groupFields(detail.Fields, s.groupTitle("volatile")))
	}
	if !s.Source.FromLogs {
		inspection.Groups = append(inspection.Groups, s.timerRows(node, at), s.hostRows(node, at))
	}
	inspection.Groups = append(inspection.Groups, s.lastEntryRows(node))
}

// mergeGroups adds the fields that only the engine knows to those from the trace. If both have a field, the trace wins,
// because it belongs to the moment that is shown. If the two lists have no heading in common, the algorithm has a
// vocabulary of its own, and the result is only the engine's fields.
func mergeGroups(fromTrace, fromEngine []RowGroup) []RowGroup {
	hasCommonGroup := false
	for i := range fromTrace {
		g := &fromTrace[i]
		for _, engineGroup := range fromEngine {
			if engineGroup.Title != g.Title {
				continue
			}
			hasCommonGroup = hasCommonGroup || len(g.Rows) > 0
			traceRows := g.Rows // empty if the group belongs to a role that the node no longer has
			for _, r := range engineGroup.Rows {
				if len(traceRows) > 0 && !slices.ContainsFunc(traceRows, func(o Row) bool { return o.Name == r.Name }) {
					g.Rows = append(g.Rows, r)
				}
			}
		}
	}
	if !hasCommonGroup && len(fromEngine) > 0 {
		return fromEngine
	}
	return fromTrace
}

// nodeVariables returns a node's variables, as far as the trace has them.
func (s *Run) nodeVariables(node *trace.Node) []RowGroup {
	disk := RowGroup{Title: s.groupTitle("persistent")}
	disk.add(s.fieldName("term"), s.TermText(node.Term))
	if s.Protocol.TermBase == 0 { // otherwise a ballot contains its owner's name, and nobody votes
		disk.add(s.fieldName("vote"), s.Name(node.Vote))
	}
	disk.add(s.fieldName("log"), s.logSummary(node))
	members := RowGroup{Title: texts.Get("group.configuration")}
	for i, set := range node.Members.Sets() {
		if node.MembersIndex > 0 && set.Len() > 0 {
			members.add(texts.Say(consensus.MembershipSetNames[i]), strings.Join(namesOf(*set, s.Name), ", "))
		}
	}
	if !node.Up {
		return []RowGroup{disk, members}
	}
	memory := RowGroup{Title: s.groupTitle("volatile")}
	memory.add(s.fieldName("role"), s.RoleName(node.Role))
	if !s.Protocol.Leaderless {
		memory.add(s.fieldName("leader"), s.Name(node.Leader))
	}
	memory.add(s.fieldName("commit"), itoa(s.OriginalIndex(node.Commit)))
	if !s.Source.FromLogs {
		memory.add(s.fieldName("applied"), itoa(int64(node.Applied)))
	}
	seeking := RowGroup{Title: s.groupTitle("seeking")}
	if s.Role(node.Role).CollectsVotes {
		seeking.add(s.fieldName("tally"), s.Names(node.Tally))
	}
	leading := RowGroup{Title: s.groupTitle("leading")}
	for i, progress := range node.Peers {
		if peer := consensus.NodeID(i + 1); peer != node.ID && progress != (trace.PeerProgress{}) {
			if !s.Protocol.HasSlots { // slots have no next index
				leading.add(s.fieldName("next", "peer", s.Name(peer)), itoa(int64(progress.Next)))
			}
			leading.add(s.fieldName("match", "peer", s.Name(peer)), itoa(int64(progress.Match)))
		}
	}
	return []RowGroup{disk, members, memory, seeking, leading}
}

// logSummary describes the last entry of a node's log.
func (s *Run) logSummary(n *trace.Node) string {
	last := n.LastIndex()
	for last > 0 && !n.At(last).HasEntry { // only promised, not accepted
		last--
	}
	if last == 0 {
		return texts.Get("log.empty")
	}
	return texts.Get("log.summary", "indexword", s.IndexWord(), "index", itoa(s.OriginalIndex(last)),
		"termword", s.TermWord(), "term", s.TermText(n.At(last).Term))
}

// timerRows returns the timers of a node with the time that is left on each.
func (s *Run) timerRows(n *trace.Node, at Cursor) RowGroup {
	g := RowGroup{Title: texts.Get("group.timers")}
	for i, t := range n.Timers {
		mayBeUnused := i >= len(s.Protocol.Timers) || s.hasOwnEngine() // a visitor's engine need not use every timer
		if !n.Up || !t.Running() && mayBeUnused {
			continue
		}
		value := texts.Get("timer.stopped")
		if t.Running() {
			value = texts.Get("timer.running", "left", FormatSpan(truncateToMicros(max(0, t.Due-at.T))), "span", FormatSpan(truncateToMicros(t.Span)))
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
		g.add(texts.Get("field.disk"), texts.Get("disk.writing", "size", FormatSize(int64(n.WriteBytes)), "left", FormatSpan(truncateToMicros(max(0, n.DurableAt-at.T)))))
	case n.Up:
		g.add(texts.Get("field.disk"), texts.Get("disk.idle"))
	default:
		g.add(texts.Get("field.disk"), texts.Get("disk.kept"))
	}
	if n.ClockOffset != 0 || n.ClockDriftPPM != 0 {
		g.add(texts.Get("field.clock"), FormatSkew(n.ClockOffset, n.ClockDriftPPM))
	}
	g.add(texts.Get("field.starts"), itoa(int64(n.BootCount)))
	return g
}

// listedEntriesMax bounds the entries of a log that the inspector lists.
const listedEntriesMax = 6

// lastEntryRows describes the last entries of a node's log, the latest first.
func (s *Run) lastEntryRows(n *trace.Node) RowGroup {
	g := RowGroup{Title: texts.Get("group.log", "n", itoa(int64(min(listedEntriesMax, n.LastIndex()))))}
	for i := n.LastIndex(); i > 0 && n.LastIndex()-i < listedEntriesMax; i-- {
		g.add(itoa(s.OriginalIndex(i)), s.describeEntry(n, i))
	}
	return g
}

// describeEntry returns the command, the term and the state of entry i of a node's log, as one line.
func (s *Run) describeEntry(n *trace.Node, i consensus.Index) string {
	entry := n.At(i)
	if !entry.HasEntry {
		return texts.Get("entry.hole")
	}
	stateKey := "entry.open"
	switch {
	case n.Applied >= i:
		stateKey = "entry.applied"
	case n.Commit >= i || entry.Chosen:
		stateKey = "entry.committed"
	}
	return texts.Get("entry.line", "command", s.CellText(entry), "termword", s.TermWord(),
		"term", s.TermText(entry.Term), "state", s.text(stateKey))
}

// inspectClient fills in the last request of a client.
func (s *Run) inspectClient(inspection *Inspection, st *trace.State, at Cursor, id consensus.NodeID) {
	client := st.Client(id)
	if client == nil {
		inspection.Kind, inspection.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	inspection.Title, inspection.Description = texts.Get("inspect.client", "client", s.Name(id)), texts.Get("inspect.client.says")
	g := RowGroup{Title: texts.Get("group.request")}
	if client.Seq > 0 {
		g.add(texts.Get("field.number"), itoa(int64(client.Seq)))
		g.add(texts.Get("field.command"), quoteText(s.Text(client.CommandTextID), commandRunesMax))
	}
	if client.HasRequest {
		g.add(texts.Get("field.asked"), s.Name(client.AskedNode))
		g.add(texts.Get("field.waiting"), FormatSpan(truncateToMicros(at.T-client.InvokedAt)))
	} else {
		g.add(texts.Get("field.waiting"), texts.Get("word.no"))
	}
	if client.Pause.Running() {
		g.add(texts.Get("field.paused"), FormatSpan(truncateToMicros(max(0, client.Pause.Due-at.T))))
	}
	inspection.Groups = append(inspection.Groups, g)
}
