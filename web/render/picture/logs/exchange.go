package logs

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

// exchange is a leader and the one follower whose log a lesson points at.
type exchange struct{ leader, follower consensus.NodeID }

// The space that an exchange needs below the logs, in pixels.
const exchangeCaptionHeight, exchangeRowHeightMin = 20., 20.

// pointedExchange returns the exchange of a scene, or the zero value if it has none.
func pointedExchange(s *view.Scene, st *trace.State) exchange {
	if s.Pointer.Nodes.Len() == 0 || s.Pointer.Entry != 0 || s.Simplified || !shape.Of(s.Run).Traits().HasNextIndex {
		return exchange{}
	}
	_, leader := s.Run.Leader(st)
	followers := slices.DeleteFunc(s.Pointer.Nodes.Members(), func(id consensus.NodeID) bool { return id == leader })
	if st.Node(leader) == nil || len(followers) != 1 || int(followers[0]) > min(len(st.Nodes), len(st.Node(leader).Peers)) {
		return exchange{}
	}
	return exchange{leader, followers[0]}
}

// drawExchange draws the leader's request to the follower. If the lesson points at the leader too, it draws the leader's
// next and match index for the follower instead.
func (d *drawing) drawExchange() {
	if d.exchange.leader == consensus.None {
		return
	}

	leader := d.state.Node(d.exchange.leader)
	follower := d.state.Node(d.exchange.follower)
	if !d.Scene.Pointer.Nodes.Has(leader.ID) {
		d.drawRequest(leader)
		return
	}
	d.drawProgressMarks(leader, follower, d.y(int(follower.ID)-1))
	d.drawExchangeCaption(d.progressCaption(leader))
}

func (d *drawing) progressCaption(leader *trace.Node) string {
	progress := leader.Peers[d.exchange.follower-1]
	return d.exchangeCaption("scene.progress", "next", strconv.Itoa(int(progress.Next)), "match", strconv.Itoa(int(progress.Match)))
}

func (d *drawing) requestCaption(leader *trace.Node, previous consensus.Index) string {
	return d.exchangeCaption("scene.request", "index", strconv.Itoa(int(previous)), "term", d.Run.TermText(leader.At(previous).Term))
}

func (d *drawing) exchangeCaption(key string, args ...string) string {
	return d.Run.Lang.Get(key, append(args, "leader", d.Run.Name(d.exchange.leader), "node", d.Run.Name(d.exchange.follower))...)
}

func (d *drawing) drawExchangeCaption(caption string) {
	text, size := display.Fit(caption, d.visibleWidth()-4, 13)
	d.Label(display.Style{Fill: d.Text, FontSize: uint8(size)}, d.gutter, d.y(d.rowCount)+exchangeCaptionHeight-4, text)
}

// drawRequest draws the entries of a request in their columns, after a dashed outline of the entry that must precede them,
// as in practice. The entries are only tinted, because a filled one would be committed.
func (d *drawing) drawRequest(leader *trace.Node) {
	m := d.request(leader.Term)
	if m == nil {
		return
	}
	previous := m.Payload.First - 1
	d.drawExchangeCaption(d.requestCaption(leader, previous))
	first, last := d.visibleIndexes()
	box := display.Box{Y: d.y(d.rowCount) + exchangeCaptionHeight + d.cellMargin(), W: d.cellWidth - 4, H: d.rowHeight - 2*d.cellMargin()}
	for i := max(first, previous); i <= min(last, previous+consensus.Index(m.Payload.Count)); i++ {
		cell := d.Shape().Cell(d.moment(), leader, i)
		box.X = d.x(i) + 1
		if i == previous {
			cell.Text = "" // the request has only its term
			d.Rect(display.Style{Stroke: d.Dim, Width: 1, DashOn: 4, DashOff: 2.5}, box.X, box.Y, box.W, box.H, d.cellRadius())
			d.drawEntryText(cell, d.Dim, box)
			continue
		}
		color, _ := d.EntryColors(cell.Cell)
		d.Rect(display.Style{Fill: color.WithAlpha(.3), Stroke: color, Width: 1.5}, box.X, box.Y, box.W, box.H, d.cellRadius())
		d.drawEntryText(cell, d.Text, box)
	}
}

// request returns the oldest request of a term that is carrying entries to the follower, or else the last one that
// arrived. It returns nil if the recent events have none.
func (d *drawing) request(term consensus.Term) *view.MessageRecord {
	const eventsMax = 2000
	var inFlight, arrived *view.MessageRecord
	end := d.Scene.Cursor.Events
	for i := max(0, end-eventsMax); i < end && inFlight == nil; i++ {
		e := d.Run.Event(i)
		if e.Kind != trace.Send || e.Term != term || (exchange{e.Node, e.Peer}) != d.exchange {
			continue
		}
		switch m := d.Run.Index.Message(e.ID); {
		case m == nil || m.Payload.First == 0:
		case m.EndEvent == 0 || int(m.EndEvent) > end:
			inFlight = m
		case d.Run.Event(int(m.EndEvent)-1).Kind == trace.Deliver && (arrived == nil || m.EndEvent > arrived.EndEvent):
			arrived = m
		}
	}
	return cmp.Or(inFlight, arrived)
}
