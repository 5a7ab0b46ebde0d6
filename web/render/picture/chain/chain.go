// Package chain draws a chain of blocks that can fork.
package chain

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/sketch"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Chain draws the tip of a shape.Chain: the last decided block, the rivals for the next height, and beside each rival
// the nodes that back it. Once the chain has forked, the picture stays at the fork.
type Chain struct {
	picture.Targets
	chain shape.Chain
}

// drawing is one drawing of a Chain.
type drawing struct{ *sketch.Drawing }

// Draw appends the chain to an open display list.
func (p *Chain) Draw(l *display.List, w, h float64, s *view.Scene) {
	base, m := sketch.New(l, w, h, s)
	d := drawing{base}
	d.DrawClients()
	h = d.H
	c, lang, em := &p.chain, s.Run.Lang, d.Em
	c.Seek(m)

	rows := slices.Clone(c.Blocks[c.Height])
	if len(rows) > 2 {
		rows = slices.DeleteFunc(rows, func(b *shape.Block) bool { return b.Backers.Len() == 0 })
	}
	undecided := &shape.Block{Backers: consensus.FirstNodes(len(d.State.Nodes))}
	for _, b := range rows {
		undecided.Backers = undecided.Backers.Minus(b.Backers)
	}
	if undecided.Backers.Len() > 0 {
		rows = append(rows, undecided)
	}

	const cardHeightInEms = 3.6
	width := min(w, 52*em)
	count := float64(max(2, len(rows)))
	left := (w - width) / 2
	pitch := min(h/count, 12*em)
	caption := display.Style{Fill: d.Dim}
	parent := display.BoxAround(display.Pt(left+.09*width, h/2), display.Pt(.15*width, cardHeightInEms*em))

	for i, b := range rows {
		y := h/2 + (float64(i)-(count-1)/2)*pitch - .8*em
		box := display.BoxAround(display.Pt(left+.35*width, y+.4*em), display.Pt(.22*width, cardHeightInEms*em))
		nodes := display.Box{X: left + .48*width, Y: y, W: .51 * width}
		d.drawBackers(b, c.NilVotes[c.Height], nodes)
		if b == undecided {
			d.Write(lang.Get("chain.none"), display.Pt(box.Center().X, y), box.W, em, caption)
			continue
		}

		hue, isOpen := s.Run.ValueHue(b.Entry), b.Decided.Len() == 0
		fill, ink := d.ColorsOfHue(hue)
		frame := display.Style{Fill: fill}
		link := d.Outline(fill, isOpen)
		status := lang.Get("chain.decided-by", "n", strconv.Itoa(b.Decided.Len()), "all", strconv.Itoa(len(d.State.Nodes)))
		if isOpen {
			frame = link
			ink = d.TextOfHue(hue)
			status = lang.Get("chain.proposed")
		} else {
			link.Width *= 2
		}

		d.Line(link, parent.X+parent.W-1, h/2, box.X+1, box.Center().Y)
		d.Card(box, frame, ink, wording.EntryLabel(s.Run, b.Entry), status)
		round := lang.Get("chain.round", "height", strconv.Itoa(c.Height), "round", strconv.Itoa(b.Round))
		d.Write(round, display.Pt(box.Center().X, box.Y-.9*em), .26*width, .9*em, caption)
	}

	title := lang.Get("chain.genesis")
	detail := ""
	hue := 0
	for _, b := range c.Blocks[c.Height-1] {
		if b.Decided.Len() > 0 {
			title = wording.EntryLabel(s.Run, b.Entry)
			detail = lang.Get("scene.height", "n", strconv.Itoa(c.Height-1))
			hue = s.Run.ValueHue(b.Entry)
			d.Line(d.Outline(d.Dim, false), 0, h/2, parent.X, h/2)
		}
	}
	fill, ink := d.ColorsOfHue(hue)
	d.Card(parent, display.Style{Fill: fill}, ink, title, detail)

	if c.IsForked {
		y := h/2 + (1-count/2)*pitch
		d.Write(lang.Get("chain.fork"), display.Pt(left+.6*width, y), .76*width, 1.15*em, display.Style{Fill: d.Danger, Bold: true})
	}

	p.Targets = d.Finish()
}

// drawBackers draws a block's nodes along a row. Below each are the votes that it has received, and where it stands.
func (d *drawing) drawBackers(b *shape.Block, nilVotes consensus.NodeSet, row display.Box) {
	lang, em := d.Run.Lang, d.Em
	quorums := d.Run.Quorums(d.State)
	step := row.W / float64(max(4, b.Backers.Len()))
	hue := d.Run.ValueHue(b.Entry)
	r := min(1.5*em, .27*step)
	fill, ink := d.ColorsOfHue(hue)

	if b.Received != nil && b.Backers.Minus(b.Decided).Len() > 0 {
		legend := lang.Get("chain.prevotes")
		if b.HasPrecommits {
			legend = lang.Get("chain.precommits")
		}
		d.Circle(display.Style{Fill: fill}, display.Pt(row.X+step/2-r, row.Y-2.3*em), em/4)
		d.Label(display.Style{Fill: d.Dim, FontSize: uint8(.9*em + .5)}, row.X+step/2-r+.6*em, row.Y-2*em, legend)
	}

	for i, id := range b.Backers.Members() {
		n := d.State.Node(id)
		p := display.Pt(row.X+(float64(i)+.5)*step, row.Y)
		if n == nil {
			continue
		}

		d.DrawNode(n, p, r, hue, b.Decided.Has(id))
		if timer, isSet := d.Run.ArcTimer(n); isSet && !b.Decided.Has(id) {
			left := float64(timer.FractionLeft(d.Scene.Cursor.T)) / trace.Whole
			d.Arc(display.Style{Stroke: fill.WithAlpha(.5), Width: 2}, p, r+em/4, -math.Pi/2, (2*left-.5)*math.Pi)
		}

		y := p.Y + r + .8*em
		say := func(text string, color display.RGBA) {
			d.Write(text, display.Pt(p.X, y), step+2, .9*em, display.Style{Fill: color, Bold: true})
			y += 1.05 * em
		}
		if b.Decided.Has(id) {
			say(lang.Get("chain.decided"), d.TextOfHue(hue))
		} else if b.Received != nil {
			d.drawTally(b.Received[id].Len(), quorums, display.Pt(p.X, y-.1*em), step, fill)
			y += em
			if b.Locked.Has(id) && n.Vote != consensus.None {
				badge := p.Add(display.Pt(r+.4*em, -.6*r))
				d.Circle(display.Style{Fill: fill}, badge, .62*em)
				d.DrawPadlock(badge, .9*em, ink)
				say(lang.Get("chain.locked"), d.TextOfHue(hue))
			}
		}

		canSend, canReceive := d.connectivity(id)
		switch {
		case n.Lies != nil:
			say(lang.Get("scene.lies"), d.Danger)
		case !canSend && canReceive:
			say(lang.Get("chain.cannot-send"), d.Dim)
		case !canSend:
			say(lang.Get("chain.cut-off"), d.Dim)
		case nilVotes.Has(id):
			say(lang.Get("chain.nil"), d.Text)
		}
	}
}

// drawTally draws a row with a dot for each node, fills one for each vote, and marks where a quorum is reached.
func (d *drawing) drawTally(votes int, quorums spec.Quorums, center display.Point, width float64, fill display.RGBA) {
	count := len(d.State.Nodes)
	gap := min(.8*d.Em, width/float64(count+1))
	for k := range count {
		at := display.Pt(center.X+(float64(k)-float64(count-1)/2)*gap, center.Y)
		dot := display.Style{Fill: d.Faint}
		if k < votes {
			dot.Fill = fill
		}
		d.Circle(dot, at, gap/3)
		if quorums.CanDecide(consensus.FirstNodes(k+1)) && !quorums.CanDecide(consensus.FirstNodes(k)) {
			d.Line(display.Style{Stroke: d.Text, Width: 1}, at.X+gap/2, at.Y-gap/2, at.X+gap/2, at.Y+gap/2)
		}
	}
}

// connectivity reports whether a node has a working link to any peer, and from any. A node without peers needs neither.
func (d *drawing) connectivity(id consensus.NodeID) (canSend, canReceive bool) {
	count := len(d.State.Nodes)
	if count == 1 {
		return true, true
	}

	for _, peer := range consensus.FirstNodes(count).Members() {
		if peer != id && !d.State.Partitioned(id, peer) {
			canSend = canSend || !d.State.Cuts[id].Has(peer)
			canReceive = canReceive || !d.State.Cuts[peer].Has(id)
		}
	}
	return canSend, canReceive
}
