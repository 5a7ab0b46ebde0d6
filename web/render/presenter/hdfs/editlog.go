package hdfs

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/rows"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// editLog is the end of the JournalNodes' logs at one moment.
type editLog struct {
	shape.Moment
	journals    []consensus.NodeID
	skipped     consensus.NodeSet
	first, last consensus.Index // the txids in view
}

// skipNoteColumns is the width of the note after a skipped JournalNode's last edit.
const skipNoteColumns = 2

func editLogAt(m shape.Moment, columns consensus.Index) editLog {
	log := editLog{Moment: m, journals: journalsOf(m.State).Members(), skipped: skippedJournals(m)}
	for _, id := range log.journals {
		end := m.State.Node(id).LastIndex()
		if log.skipped.Has(id) {
			end += skipNoteColumns
		}
		log.last = max(log.last, end)
	}
	log.first = max(log.last, columns) - columns + 1
	return log
}

// skippedJournals returns the JournalNodes that are up, but get no edits from the writer whose epoch they have promised.
// They outlast that writer's exit, which they explain.
func skippedJournals(m shape.Moment) (skipped consensus.NodeSet) {
	for i := range m.State.Nodes {
		writer := &m.State.Nodes[i]
		if !isNameNode(writer.ID) {
			continue
		}
		epoch, nodes := writer.Term, writer.Replicas[consensus.FencedReplicas]
		if x := exitOf(m, writer.ID); !writer.Up {
			epoch, nodes = x.epoch, x.skipped
		}
		skipped = skipped.Union(m.State.NodesWhere(func(n *trace.Node) bool { return n.Up && nodes.Has(n.ID) && n.Term <= epoch }))
	}
	return skipped
}

// bestAt returns a finalized edit at a txid, or else the latest writer's.
func (log *editLog) bestAt(txid consensus.Index) (best trace.Cell) {
	for _, id := range log.journals {
		if c := log.State.Node(id).At(txid); c.HasEntry && !best.Chosen && (c.Chosen || c.Term > best.Term) {
			best = c
		}
	}
	return best
}

// startsSegment reports whether a txid has a start marker, or follows a finalized segment.
func (log *editLog) startsSegment(txid consensus.Index) bool {
	c := log.bestAt(txid)
	isStartMarker := c.Client == consensus.None && c.Seq == consensus.SeqSegmentStart
	if txid == 1 || isStartMarker {
		return true
	}
	return !c.Chosen && log.bestAt(txid-1).Chosen
}

// segments returns the segments in view. What recovery has cut off belongs to none.
func (log *editLog) segments() (sets []rows.ColumnSet) {
	for last := log.last; last >= log.first; {
		first := last
		for !log.startsSegment(first) {
			first--
		}

		marker := log.bestAt(first)
		if marker.HasEntry && marker.Client == consensus.None {
			key := "journals.in-progress"
			if marker.Chosen {
				key = "journals.finalized"
			}
			sets = append(sets, rows.ColumnSet{
				First: int(max(first, log.first) - log.first), Last: int(last - log.first), Hue: log.Run.EntryHue(marker), IsOpen: !marker.Chosen,
				Label: log.Run.Lang.Get(key, "first", strconv.Itoa(int(first)), "last", strconv.Itoa(int(last))),
			})
		}
		last = first - 1
	}

	slices.Reverse(sets)
	return sets
}

// cells returns a JournalNode's edits in view. An edit is dashed until it is committed.
func (log *editLog) cells(n *trace.Node) (cells []rows.Cell) {
	run := log.Run
	for txid := log.first; txid <= min(log.last, n.LastIndex()); txid++ {
		commit := commitAt(log.Moment, txid)
		edit, committed := n.At(txid), commit.edit

		c := rows.Cell{Entry: edit, State: rows.Stored, Text: wording.EntryLabel(run, edit)}
		switch {
		case !edit.HasEntry:
			c = rows.Cell{}
		case edit.Term == committed.Term && view.EqualCommand(edit, committed):
			c.State = rows.Decided
		case commit.holders.Has(n.ID): // only if a rule is off
			label := wording.EntryLabel(run, committed)
			c.State = rows.Conflicting
			c.Note = run.Lang.Get("journals.overwrote", "value", label[strings.LastIndexByte(label, ' ')+1:])
		case edit.Chosen:
			c.State = rows.Decided
		case edit.Term < committed.Term:
			c.State = rows.Removed
		}
		cells = append(cells, c)
	}
	return cells
}

// status returns ZooKeeper's lock, a NameNode's role or a JournalNode's promise.
func status(m shape.Moment, n *trace.Node) (text string, isAlarming bool) {
	run, lang := m.Run, m.Run.Lang
	switch {
	case n.BootCount == 0:
		return "", false
	case n.ID >= firstJournal && m.State.Wiped.Has(n.ID):
		return lang.Get("journals.unformatted"), true
	case isNameNode(n.ID) && exitOf(m, n.ID).hasExited:
		return lang.Get("journals.exited"), true
	case !n.Up:
		return lang.Get("scene.down"), true
	case n.ID >= firstJournal:
		return lang.Get("journals.promised", "term", strconv.Itoa(int(n.Term))), false
	case n.ID == zooKeeper && !hasAutomaticFailover(m):
		return lang.Get("journals.lock-unused"), false
	case n.ID == zooKeeper && n.Leader == consensus.None:
		return lang.Get("journals.lock-free"), false
	case n.ID == zooKeeper:
		return lang.Get("journals.lock", "node", run.Name(n.Leader)), false
	case run.Role(n.Role).IsLeader:
		return lang.Get("journals.active", "term", run.TermText(n.Term)), false
	}
	return wording.RoleName(run, n.Role), false
}

func hasAutomaticFailover(m shape.Moment) bool {
	return m.Run.Option(m.State, m.Run.OptionIndex(m.Run.Protocol.Liveness.AutomaticFailover)) != 0
}

// namespace returns a few of the paths that a NameNode has in memory.
func namespace(m shape.Moment, n *trace.Node) string {
	const pathsMax = 4
	if !n.Up {
		return ""
	}
	var paths []string
	for _, line := range m.Data(n, pathsMax).Lines {
		paths = append(paths, strings.TrimSpace(line.Name+" "+strings.TrimSuffix(line.Value, "/")))
	}

	// The count comes first, because a narrow caption is cut at its end.
	return strings.TrimSpace(m.OmittedData(n, len(paths)) + " " + strings.Join(paths, " "))
}

// exitReason says why a NameNode has exited, or returns "".
func exitReason(m shape.Moment, id consensus.NodeID) string {
	switch x := exitOf(m, id); {
	case x.fencedBy > 0:
		return m.Run.Lang.Get("journals.refusal", "term", m.Run.TermText(x.fencedBy))
	case x.hasExited:
		return m.Run.Lang.Get("journals.no-majority")
	}
	return ""
}
