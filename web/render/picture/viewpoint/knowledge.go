// Package viewpoint shows a run as one node sees it. It reads that node's state and the messages that it has sent and
// received since it started, but never the state of a peer or the fate of a message. A crashed peer and a cut link
// therefore look the same.
//
//	knowledge.go     what the node knows, and its headline
//	picture.go       the node, its peers, its tally and its disk
//	conversation.go  its messages
package viewpoint

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// knowledge is what one node knows at a moment.
type knowledge struct {
	moment shape.Moment
	self   *trace.Node
	mail   *view.Mail
	peers  consensus.NodeSet
	tally  shape.Tally
}

func knowledgeOf(s *view.Scene) *knowledge {
	id := max(s.Stage.Viewpoint(), 1)
	st := s.Run.State(s.Cursor.Events)
	k := &knowledge{moment: shape.Moment{Run: s.Run, Cursor: s.Cursor, State: st}, self: st.Node(id), mail: s.Run.Index.Mail(id)}
	if k.self == nil { // it is added later
		k.self = &trace.Node{ID: id}
	}
	k.peers = st.NodesWhere(func(n *trace.Node) bool {
		return n.ID != id && (k.self.Members.Kind(n.ID) != consensus.NonMember || k.last(k.mail.HeardFrom[n.ID]) != nil)
	})
	k.tally = shape.Of(k.moment.Run).OwnTally(k.moment, k.self)
	return k
}

// remembered returns those of the node's events that happened between its last start and the cursor.
func (k *knowledge) remembered(events []uint32) []uint32 {
	if !k.self.Up {
		return nil
	}
	events = events[:view.CountBefore(events, k.moment.Cursor.Events)]
	return events[view.CountBefore(events, k.moment.Run.CountEventsUntil(k.self.UpOrDownSince-1)):]
}

// last returns the last event of a list that the node remembers, or nil.
func (k *knowledge) last(events []uint32) *trace.Event {
	if events = k.remembered(events); len(events) > 0 {
		return k.moment.Run.Event(int(events[len(events)-1]))
	}
	return nil
}

// say returns the text "viewpoint." + key, in which {node} is the node's name.
func (k *knowledge) say(key string, args ...string) string {
	return k.moment.Run.Lang.Get("viewpoint."+key, append(args, "node", k.moment.Run.Name(k.self.ID))...)
}

// roughly formats a duration that changes in every frame, without digits that would only flicker.
func roughly(d consensus.Duration) string {
	if d >= consensus.Second {
		d -= d % (100 * consensus.Millisecond)
		return wording.FormatDecimal(int64(d), int64(consensus.Second)) + wording.ThinSpace + "s"
	}
	return wording.FormatInt(int64(max(d, 0)/consensus.Millisecond)) + wording.ThinSpace + "ms"
}

// Headline addresses the reader as the node of the scene's stage. It returns the node's situation, and what the node can
// conclude from it.
func Headline(s *view.Scene) (situation, conclusion string) {
	k, run := knowledgeOf(s), s.Run
	n := k.self
	switch {
	case n.BootCount == 0:
		return k.say("idle"), k.say("alone")
	case !n.Up && run.HasLostWrite(s.Cursor.Events, n.ID):
		return k.say("down"), k.say("write-lost")
	case !n.Up:
		return k.say("down"), k.say("down.says")
	case n.Pause.IsSet():
		return k.say("paused"), k.say("paused.says")
	case n.IsShuttingDown():
		return k.say("stopping"), k.say("stopping.says")
	case run.HidesSlots() && n.Commit > 0:
		return k.say("decided", "value", wording.EntryLabel(run, n.At(1))), k.say("decided.says")
	case run.HidesSlots() && n.Role == 0 && n.BootCount > 1 && run.Quorums(k.moment.State).Eligible.Has(n.ID):
		return k.say("undecided"), k.say("undecided.says")
	case run.HidesSlots() && n.Role == 0:
		return k.say("undecided"), k.say("alone")
	}

	situation = k.say("role", "role", wording.NodeRole(run, k.moment.State, n))
	switch missing := k.tally.Needed - k.tally.Replies.Len(); {
	case missing > 0:
		return situation, run.Lang.Count("viewpoint.missing", missing)
	case run.Role(n.Role).IsLeader:
		return situation, k.say("leads")
	case !run.Protocol.HasDuty(n.ID, spec.Leads):
		return situation, k.say("appoints")
	case !k.peers.Has(n.Leader):
		return situation, k.say("alone")
	}

	timer, hasTimer := run.ArcTimer(n)
	if e := k.last(k.mail.HeardFrom[n.Leader]); e != nil && hasTimer && s.Cursor.T-e.T > timer.Span/2 {
		return k.say("silent", "peer", run.Name(n.Leader), "time", roughly(s.Cursor.T-e.T)), k.say("silent.says")
	}
	return situation, k.say("follows", "peer", run.Name(n.Leader))
}

// Describe describes the picture for screen readers: the node, its disk and its last messages.
func Describe(s *view.Scene) []string {
	const itemsMax = 4
	k := knowledgeOf(s)
	return k.describe(k.conversation(itemsMax))
}

func (k *knowledge) describe(turns []turn) []string {
	const cellsMax = 6
	stored := k.promises()
	for _, c := range k.lastCells(cellsMax) {
		stored = append(stored, c.Text)
	}
	lines := []string{k.moment.Run.Name(k.self.ID) + ", " + k.role(), k.diskTitle() + ": " + strings.Join(stored, ", ")}
	for _, t := range turns {
		if t.event != nil {
			lines = append(lines, k.address(t)+": "+t.label.Text)
		}
	}
	return lines
}

func (k *knowledge) role() string {
	switch {
	case k.self.Up:
		return wording.NodeRole(k.moment.Run, k.moment.State, k.self)
	case k.self.BootCount == 0:
		return k.moment.Run.Lang.Get("scene.idle")
	}
	return k.moment.Run.Lang.Get("scene.down")
}

// diskTitle returns the heading of the node's promises and cells.
func (k *knowledge) diskTitle() string {
	if k.moment.Run.MayShowLostData(k.moment.Cursor.Events, k.self.ID) {
		return k.moment.Run.Lang.Get("group.before-crash")
	}
	return k.say("disk")
}

// promises describes what the node stores besides its entries.
func (k *knowledge) promises() []string {
	run, n := k.moment.Run, k.self
	words := shape.Of(run).Promises(k.moment, n)
	if n.SnapshotIndex > 0 {
		words = append(words, k.say("snapshot", "index", shape.Of(run).Heading(k.moment, n.SnapshotIndex)))
	}
	return words
}

// A cell is an entry or a register on the node's disk.
type cell struct {
	shape.Cell
	heading string
}

// lastCells returns at most count cells from the end of the node's disk, in order.
func (k *knowledge) lastCells(count int) (cells []cell) {
	s := shape.Of(k.moment.Run)
	for i := s.Len(k.moment, k.self); i > k.self.SnapshotIndex && len(cells) < count; i-- {
		c := cell{s.Cell(k.moment, k.self, i), s.Heading(k.moment, i)}
		if s.Traits().IsKeyed { // an acceptor never learns that a value is chosen, or which keys the others have
			if c.IsDecided = false; !c.HasEntry && c.PromisedBallot == 0 {
				continue
			}
			c.heading += " · " + k.moment.Run.TermText(max(c.PromisedBallot, c.Term))
		}
		cells = append([]cell{c}, cells...)
	}
	return cells
}
