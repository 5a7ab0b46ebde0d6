package view

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
	"parley/web/texts"
)

// SetSource stores the latest description of a trace from a file.
func (s *Run) SetSource(source frame.Source) {
	s.Source = source
	if source.FromLogs {
		s.Protocol.Messages = source.Messages
	}
}

// LacksRoles reports whether the roles of the nodes are unknown. That can happen in a trace that was imported from a
// real system, and with a user's own engine that has not reported a role or a term yet.
func (s *Run) LacksRoles() bool {
	return s.Source.FromLogs && !s.Source.HasRoles || s.hasOwnEngine() && !s.index.hasRoles
}

// importedName returns the name that a real system has for a node or a client, or "".
func (s *Run) importedName(id consensus.NodeID) string {
	names, i := s.Source.Nodes, int(id)-1
	if id.IsClient() {
		names, i = s.Source.Clients, int(id-consensus.ClientFirst)
	}
	if i < 0 || i >= len(names) {
		return ""
	}
	return names[i]
}

// FormatTime formats a moment of the run. For a real system it returns the time that the system's clocks showed.
func (s *Run) FormatTime(t consensus.Time) string {
	if s.Source.Date != "" {
		return s.FormatClock(t)
	}
	return FormatTime(s.Source.From + t)
}

// FormatClock is FormatTime without a unit, for columns.
func (s *Run) FormatClock(t consensus.Time) string {
	if s.Source.Date != "" {
		return s.Source.TimeOfDay(s.Source.From + t)
	}
	return FormatClock(s.Source.From + t)
}

// OriginalIndex converts an index of an event to the index in the nodes' logs. The trace of a real system may shift its
// indexes down, to keep them small.
func (s *Run) OriginalIndex(i consensus.Index) int64 {
	if i == 0 {
		return 0
	}
	return int64(i) + s.Source.IndexShift
}

// importedViolationText describes how a real system has broken an invariant.
func (s *Run) importedViolationText(e *trace.Event) (text string) {
	for sentence := range strings.SplitSeq(s.Text(e.ID), "\n") {
		text = texts.Join(text, texts.Sentence(sentence))
	}
	return text
}

// classWithoutRules returns the class of an event of a real system or an own engine, and ClassDetail for routine. Such runs have
// no Rule events that explain a step, so each important change gets a line of its own.
func (s *Run) classWithoutRules(e *trace.Event) Class {
	switch {
	case s.head.Node(e.Node) == nil: // not an event of a node
	case e.T == 0 && s.Source.From > 0: // the initial state of an excerpt of a longer trace
	case e.Kind == trace.Role, e.Kind == trace.Vote && e.Peer != consensus.None && e.Peer != e.Node:
		return ClassElection
	case e.Kind == trace.Truncate, e.Kind == trace.Entry && s.Role(s.head.Node(e.Node).Role).IsLeader:
		return ClassLog
	case e.Kind == trace.Commit && e.A > 0 && (s.LacksRoles() || s.Role(s.head.Node(e.Node).Role).IsLeader):
		return ClassCommit
	}
	return ClassDetail
}

// importedSentence describes an event of a real system for which the usual sentence would claim more than the trace
// contains. It returns "" for all other events.
func (s *Run) importedSentence(i int, e *trace.Event) string {
	args := []string{"node", s.Name(e.Node), "term", s.TermText(e.Term), "index", FormatInt(s.OriginalIndex(consensus.Index(e.A)))}
	switch {
	case e.Kind == trace.Boot && i == 0:
		return texts.Count("real.begin", s.NodesAfter(0))
	case e.Kind == trace.Boot && e.T == 0, e.Kind == trace.Added:
		return texts.Get("real.there", args...)
	case e.Kind == trace.Boot:
		return texts.Get("real.boot", args...)
	case e.Kind == trace.Crash:
		return texts.Get("real.crash", args...)
	case e.Kind == trace.Role && e.Term > 0:
		return texts.Get("real.role", append(args, "role", s.RoleName(e.Sub))...)
	case e.Kind == trace.Entry && e.Term == 0:
		return texts.Get("real.entry-at", args...)
	case e.Kind == trace.Send && e.Term == 0 && e.Sub >= uint8(consensus.KindEngine):
		return texts.Get("real.send", "from", s.Name(e.Node), "to", s.Name(e.Peer),
			"message", s.MessageName(e.Sub), "verdict", yesNoSuffix(e.Flags))
	case e.Kind == trace.GiveUp:
		key := [...]string{"real.refused", "real.give-up"}[min(e.A, 1)] // A is the number of attempts
		return texts.Get(key, append(args, "command", quoteText(s.Command(e.Node, e.B), commandRunesMax))...)
	}
	return ""
}

// importedEntryText describes an entry in the log of a real system.
func (s *Run) importedEntryText(c trace.Cell) string {
	if data := s.Text(c.Hash); data != "" {
		return quoteText(data, commandRunesMax)
	}
	return texts.Get("real.entry")
}

// importedHeadline describes the state of a real cluster. It gives no reasons, because the trace may lack them.
func (s *Run) importedHeadline(st *trace.State) string {
	leaders := nodesWhere(st, func(n *trace.Node) bool { return n.Up && s.Role(n.Role).IsLeader })
	candidates, term := s.candidatesAndTerm(st)
	headline := ""
	for _, id := range leaders.Members() {
		headline = texts.Join(headline, s.LeaderSentence(id, st.Node(id).Term))
	}
	if candidates.Len() > 0 {
		headline = texts.Join(headline, texts.Count("real.seeks", candidates.Len(), "names", s.Names(candidates), "term", s.TermText(term)))
	}
	if s.Source.HasRoles {
		headline = cmp.Or(headline, texts.Get("real.no-leader"))
	}
	if down := nodesWhere(st, func(n *trace.Node) bool { return !n.Up }); down.Len() > 0 {
		headline = texts.Join(headline, texts.Count("real.down", down.Len(), "names", s.Names(down)))
	}
	return cmp.Or(headline, texts.Count("real.nodes", len(st.Nodes)))
}

// importedMessageFields returns the fields of a real system's message.
func (s *Run) importedMessageFields(send *trace.Event) RowGroup {
	g := RowGroup{Title: texts.Get("group.contents")}
	for line := range strings.Lines(s.Text(send.D)) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		g.add(name, value)
	}
	return g
}
