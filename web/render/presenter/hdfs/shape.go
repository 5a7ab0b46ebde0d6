package hdfs

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// segmented is the shape of a log that is stored apart from its writer, and may have holes.
type segmented struct{ shape.Shape }

func (p *Presenter) Shape(run *view.Run) shape.Shape { return &segmented{p.Presenter.Shape(run)} }

func (s *segmented) Traits() shape.Traits {
	traits := s.Shape.Traits()
	traits.HasNextIndex, traits.LeaderOverrules, traits.StageShowsLogs = false, false, true
	return traits
}

// Len is 0 for a NameNode that is down, because it kept its edits in memory.
func (s *segmented) Len(m shape.Moment, n *trace.Node) consensus.Index {
	if isNameNode(n.ID) && !n.Up {
		return 0
	}
	return s.Shape.Len(m, n)
}

// DescribeDecision counts only the JournalNodes' copies.
func (*segmented) DescribeDecision(m shape.Moment, d *view.Decision) string {
	edit := commitAt(m, d.LogIndex).edit
	if !edit.Client.IsClient() {
		return ""
	}

	journals := journalsOf(m.State)
	holders := view.NodesWithEntry(m.State, edit, d.LogIndex).Intersect(journals)
	return m.Run.Lang.Get("journals.committed", "command", wording.HeadlineCommand(m.Run, edit),
		"n", strconv.Itoa(holders.Len()), "nodes", strconv.Itoa(journals.Len()))
}

// WriteProblem tells an edit that the active NameNode lacks from one that the JournalNodes have overwritten.
func (*segmented) WriteProblem(m shape.Moment, client consensus.NodeID, seq uint32) string {
	isOwn := func(edit trace.Cell) bool { return edit.Client == client && edit.Seq == seq }
	fate := m.Run.Fate(m.Cursor.Events, client, seq)
	_, active := m.Run.Leader(m.State)
	activeLacksIt := active != consensus.None && !slices.ContainsFunc(m.State.Node(active).Log, isOwn)

	switch {
	case fate == trace.FateMissing && activeLacksIt:
		return m.Run.Lang.Get("journals.not-on", "node", m.Run.Name(active))
	case !view.IsAbsent(fate) && isOverwritten(m, isOwn):
		return m.Run.Lang.Get("journals.overwritten")
	}
	return ""
}

// isOverwritten reports whether the JournalNodes have only other edits at the txid where a request's own was committed.
func isOverwritten(m shape.Moment, isOwn func(trace.Cell) bool) bool {
	i := slices.IndexFunc(presenterOf(m.Run).commits, func(c commit) bool { return isOwn(c.edit) })
	if i < 0 {
		return false
	}

	hasRival := false
	for _, id := range journalsOf(m.State).Members() {
		edit := m.State.Node(id).At(consensus.Index(i + 1))
		if isOwn(edit) {
			return false
		}
		hasRival = hasRival || edit.HasEntry
	}
	return hasRival
}

func (*segmented) Promises(m shape.Moment, n *trace.Node) []string {
	if isNameNode(n.ID) {
		return nil
	}
	text, _ := status(m, n)
	return []string{text}
}

// Compare compares only epochs: a JournalNode never looks at its caller's log.
func (*Presenter) Compare(r inspect.Request) [][3]string { return [][3]string{r.Terms()} }
