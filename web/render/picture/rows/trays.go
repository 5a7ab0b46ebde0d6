package rows

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Trays returns the plan that puts each node beside a tray with the data of its state machine.
func Trays(run *view.Run) cluster.Plan {
	_, hasSets := shape.Of(run).(shape.Grouper)
	return trayPlan{isPipeline: run.IsPipeline(), hasSets: hasSets}
}

type trayPlan struct{ isPipeline, hasSets bool }

func (p trayPlan) Arrange(d *cluster.Drawing, space cluster.Space) cluster.Layout {
	l := &trays{newStack(d, space, p.isPipeline, p.hasSets)}
	l.makeRoomForHosts(space, l.step)
	l.MoveDown(space.Top)
	return l
}

// trays implements cluster.Layout.
type trays struct{ stack }

func (l *trays) Update() {
	if grouper, ok := l.Shape().(shape.Grouper); ok {
		for k, set := range grouper.Sets(l.Moment()) {
			l.sets[k] = l.placeSet(k, set)
		}
	}
}

// setBox returns the outline of set k around adjacent rows. The first set reaches further up and to the left, and the
// second further down and to the right, so that neither hides the other's edge.
func (l *trays) setBox(k int, first, last consensus.NodeID) display.Box {
	shift := float64(k) * 4 * l.Scale
	left := l.Center.X - l.NodeRadius - cluster.OutlineGap
	tray := l.Cards[0]
	inset := 2 * l.Scale
	if l.hasBands { // stay clear of the other set's label
		inset = 14 * l.Scale
	}
	return display.Box{
		X: left - 2*l.Scale + shift, Y: l.Nodes[first-1].Y - l.step/2 + float64(k)*inset,
		W: tray.X + tray.W - left + 5*l.Scale, H: float64(last-first+1)*l.step - inset,
	}
}

// placeSet puts the label of set k above the first set's first tray, or below the second set's last one. If the rows are
// too low for that, it is above or below all of them.
func (l *trays) placeSet(k int, set shape.Set) placedSet {
	members := set.Nodes.Members()
	if len(members) == 0 {
		return placedSet{}
	}

	id, height := members[k*(len(members)-1)], 14*l.Scale
	outline := l.setBox(k, id, id)
	b := display.Box{X: outline.X + 4*l.Scale, Y: outline.Y + 1, W: l.setLabelWidth(set, outline), H: height}
	if k == 1 {
		b.X = outline.X + outline.W - 4*l.Scale - b.W
		b.Y = outline.Y + outline.H - height - 1
	}
	if !l.hasBands {
		b.Y = float64(k) * (l.H - height)
	}
	return placedSet{Set: set, labelBox: b, isLabelRight: k == 1}
}

func (l *trays) DrawBackdrop() {
	l.drawSets(l.setBox)
	l.Base.DrawBackdrop()
}

// DrawCard draws a node's data, with its role and notes above. An item has the same place in all trays, and a pipeline
// flows from left to right.
func (l *trays) DrawCard(n *trace.Node) {
	l.DrawHost(n.ID)
	tray := l.Cards[n.ID-1]
	frame := display.Style{Fill: l.SurfaceColor(), Stroke: l.Dim.WithAlpha(.35), Width: 1.25}
	if !n.Up {
		frame.Fill, frame.DashOn, frame.DashOff = l.Paper, 4, 4
	}
	l.Rect(frame, tray.X, tray.Y, tray.W, tray.H, 7*l.Scale)
	table := l.Run.Table(l.Scene.Cursor.Events, l.Columns)
	leads := n.Up && l.Run.Role(n.Role).IsLeader
	if l.RoleHeight > 0 || l.hasBands {
		l.drawCaption(n, tray, table, leads)
	}
	l.drawContents(n, tray, table, leads)
}

// activity returns what the caption of a tray says about its node.
func (l *trays) activity(n *trace.Node) string {
	switch {
	case !n.Up:
		return l.DownDataLabel(n.ID)
	case l.hasBands && !n.Pause.IsSet():
		return "" // the sets show what the node is doing
	}
	return l.ActivityText(n, l.Run.Role(n.Role))
}

// drawCaption writes a node's activity and notes above its tray, or below it if the sets have bands.
func (l *trays) drawCaption(n *trace.Node, tray display.Box, table *view.Table, leads bool) {
	size := l.LabelSize()
	y := tray.Y - 4*l.Scale
	if l.hasBands {
		y = tray.Y + tray.H + size + 1
		if set := l.sets[0].Nodes; set.Has(n.ID) && !set.Has(n.ID+1) { // below the set's edge
			y = tray.Center().Y + l.step/2 - 3*l.Scale
		}
		if label := l.SetLabelBox(1); label.Overlaps(display.Box{X: tray.X, Y: tray.Y, W: tray.W, H: (tray.H + l.step) / 2}) {
			tray.X -= 2*l.NodeRadius + cluster.OutlineGap
			tray.W = label.X - tray.X
		}
	}

	activity := l.activity(n)
	l.Label(display.Style{Fill: l.Dim, FontSize: uint8(size), Bold: leads}, tray.X+2, y, display.Shorten(activity, tray.W, size, display.Sans))

	note := strings.Join(l.Notes(n.ID), " · ")
	style := display.Style{Fill: l.Danger, FontSize: uint8(size), Bold: true, Align: display.End}
	room := tray.W - display.TextWidth(activity, size, display.Sans) - 2*size
	if rule := table.Deletions[n.ID]; rule != 0 && l.Columns > 2 {
		note = l.Run.Lang.Say(l.Run.Rule(rule).Title)
		if display.TextWidth(note, size, display.Sans) > room {
			note = l.Run.Lang.Get("rows.deleted")
		}
	}
	if note == "" && table.Omitted > 0 {
		note = "+" + strconv.Itoa(table.Omitted)
		style.Fill, style.Bold = l.Dim, false
	}
	if note != "" && room > size {
		l.Label(style, tray.X+tray.W-2, y, display.Shorten(note, room, size, display.Sans))
	}
}

// drawContents draws a node's hints and items in its tray.
func (l *trays) drawContents(n *trace.Node, tray display.Box, table *view.Table, leads bool) {
	gap := min(4*l.Scale, tray.H/10)
	if hints := l.Run.Hints(l.Scene.Cursor.Events, n.ID); len(hints) > 0 {
		width := tray.W / 3
		tray.W -= width
		l.drawHints(hints, display.Box{X: tray.X + tray.W, Y: tray.Y + gap, W: width - gap, H: tray.H - 2*gap})
	}
	step := (tray.W - gap) / float64(l.Columns)
	if table.HasTimestamps { // they need the width
		step = (tray.W - gap) / float64(max(len(table.Columns), 1))
	}
	isEmpty := true
	for i, column := range table.Columns {
		if l.Run.IsPipeline() {
			i = l.Columns - 1 - i
		}
		if item := column.Items[n.ID-1]; item != (view.Item{}) {
			l.drawItem(item, display.Box{X: tray.X + gap + float64(i)*step, Y: tray.Y + gap, W: step - gap, H: tray.H - 2*gap}, leads)
			isEmpty = false
		}
	}
	if isEmpty && table.Omitted == 0 && l.Moment().Data(n, 1).IsKnown {
		l.WriteCentered(l.Run.Lang.Get("scene.empty"), tray, display.Style{Fill: l.Dim}, 11*l.Scale)
	}
}

func (l *trays) DescribeCard(n *trace.Node) (clauses []string) {
	for _, column := range l.Run.Table(l.Scene.Cursor.Events, l.Columns).Columns {
		text, problem := l.itemTexts(column.Items[n.ID-1])
		clauses = append(clauses, strings.TrimSpace(text+" "+problem))
	}
	if hints := l.Run.Hints(l.Scene.Cursor.Events, n.ID); len(hints) > 0 {
		clauses = append(clauses, wording.HintsText(l.Run, hints))
	}
	return clauses
}

// drawHints draws a node's hints as one item, in the color of the newest. It is dashed, because no read can see it.
func (l *trays) drawHints(hints []view.Hint, b display.Box) {
	color, _ := l.ColorsOfHue(l.Run.EntryHue(hints[len(hints)-1].Cell))
	l.Rect(display.Style{Fill: color.WithAlpha(.12), Stroke: color, Width: 1.5, DashOn: 4, DashOff: 3}, b.X, b.Y, b.W, b.H, 5*l.Scale)
	what := l.Run.Lang.Count("rows.hints", len(hints))
	replicas := view.ReplicasOf(hints)
	whom := l.Run.Lang.Count("rows.hints-for", replicas.Len(), "node", l.Run.Name(hints[0].Replica))
	l.writeItem(what, what, whom, b, l.Text)
}

// itemTexts returns what an item is, and what is wrong with it, if anything.
func (l *trays) itemTexts(item view.Item) (text, problem string) {
	text = strings.TrimSpace(item.Name + " " + item.Value)
	switch {
	case item.Expected == "":
		return text, ""
	case item.Value != "":
		return text, l.Run.Lang.Get("rows.expected", "value", item.Expected)
	case item.IsLost:
		return cmp.Or(text, item.Expected), l.Run.Lang.Get("rows.lost")
	}
	return cmp.Or(text, item.Expected), l.Run.Lang.Get("rows.missing")
}

// drawItem draws an item in a tray. A missed write is red at a leader or once it is lost: a follower may just be behind.
func (l *trays) drawItem(item view.Item, b display.Box, atLeader bool) {
	scale := l.Scale
	text, problem := l.itemTexts(item)
	blue, ink := l.ColorsOfHue(cmp.Or(item.Hue, view.NamedHue(item.Value), view.NamedHue("blue")))
	frame := display.Style{Fill: blue}
	upper, lower := item.Name, item.Value

	switch {
	case problem != "":
		upper, lower = text, problem
		ink = l.Dim
		if atLeader || item.IsLost {
			ink = l.Danger
		}
		frame = display.Style{Fill: ink.WithAlpha(.06), Stroke: ink, Width: 1.5, DashOn: 4, DashOff: 3}
	case item.Timestamp > 0:
		if item.IsTombstone {
			frame = display.Style{Fill: l.Dim.WithAlpha(.2), Stroke: blue, Width: 1.5}
			ink = l.Text
			if display.TextWidth(text, 9, display.Sans)*display.BoldWidthFactor > b.W-4 {
				key := strings.TrimSuffix(text, l.Run.Lang.Get("register.empty", "key", ""))
				text = l.Run.Lang.Get("rows.tombstone.short", "key", key)
			}
		}

		upper = text
		lower = l.Run.Lang.Get("rows.timestamp", "time", strconv.Itoa(item.Timestamp))
		if display.TextWidth(lower, 9, display.Sans) > b.W-4 {
			lower = "t = " + strconv.Itoa(item.Timestamp)
		}
		if line := text + " · " + lower; b.H < 24 && display.TextWidth(line, 12, display.Sans) < b.W {
			text = line
		}
	case item.IsDelivered:
		frame.Fill, ink = l.Dim.WithAlpha(.2), l.Text
		upper = text
		lower = l.Run.Lang.Get("rows.delivered")
	case item.IsPending:
		frame = display.Style{Fill: blue.WithAlpha(.2), Stroke: blue, Width: 1.5}
		ink = l.Text
	case item.IsInitial:
		frame.Fill, ink = l.Dim.WithAlpha(.14), l.Text
	}

	l.Rect(frame, b.X, b.Y, b.W, b.H, 5*scale)
	l.writeItem(text, upper, lower, b, ink)
}

// writeItem writes an upper and a lower line into a box, or only text if it is too low for both.
func (l *trays) writeItem(text, upper, lower string, b display.Box, ink display.RGBA) {
	scale := l.Scale
	if upper == "" || b.H < 24 {
		l.WriteCentered(text, b, display.Style{Fill: ink, Bold: true}, min(13*scale, b.H*.8))
		return
	}
	for i, line := range [...]string{upper, lower} {
		style := display.Style{Fill: ink, Bold: (i == 0) == (upper == text)}
		size := 3 + 7*scale
		if style.Bold {
			size = min(13*scale, b.H*.42)
		}
		l.WriteCentered(line, display.Box{X: b.X, Y: b.Y + b.H*(.08+.42*float64(i)), W: b.W, H: b.H * .42}, style, size)
	}
}
