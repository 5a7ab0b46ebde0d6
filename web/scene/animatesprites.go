package scene

import (
	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/trace"
	"parley/web/view"
)

// sprite is a part of the ring that does not move. It is printed once for every look that it has.
type sprite struct {
	owner consensus.NodeID // the node, client or service that it shows; None for links and walls
	draw  func(d *ring)
	timed bool // it is a node, and its timer is drawn as an arc
	stale bool // it may look different now
	looks []look
	arcs  []arcPiece
}

// look is how a sprite appears from a position in the time range until its next look.
type look struct {
	from   float64
	shapes []Shape
	svg    string // the shapes as SVG, to compare looks
}

// newSprites returns all sprites in the order of drawing. The first one has the links and walls.
func newSprites(l *Layout) []sprite {
	all := []sprite{{draw: func(d *ring) { d.drawLinks(); d.drawWalls(); d.drawJointQuorums() }}}
	for i, p := range l.Nodes {
		all = append(all, sprite{owner: consensus.NodeID(i + 1), timed: true, draw: func(d *ring) {
			d.drawHaloAndTimer(&d.state.Nodes[i], p)
			d.drawNode(&d.state.Nodes[i], p)
		}}, sprite{owner: consensus.NodeID(i + 1), draw: func(d *ring) {
			if d.state.Nodes[i].Up {
				d.drawChip(&d.state.Nodes[i], p)
			}
		}})
	}
	for i := range l.Clients {
		all = append(all, sprite{owner: consensus.Client(i + 1), draw: func(d *ring) { d.drawClient(i) }})
	}
	return append(all, sprite{owner: consensus.Service, draw: (*ring).drawService})
}

// affects reports whether an event may change the look of a sprite.
func (a *animation) affects(e *trace.Event, s *sprite) bool {
	switch e.Kind {
	case trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie, trace.Rule:
		return false
	case trace.Cut, trace.Heal, trace.Partition:
		return s.owner == consensus.None
	case trace.Members, trace.Removed, trace.Role: // the configuration in force may be another one
		return true
	case trace.Entry, trace.Commit, trace.Chosen, trace.Truncate, trace.Switch:
		if p := a.scene.Run.Protocol; p.Slots || p.IsByzantine() { // other nodes show how many have accepted
			return s.owner.IsNode()
		}
		showsJointQuorums := s.owner == consensus.None && len(a.scene.Run.Protocol.Operations) > 0
		return s.owner == e.Node || showsJointQuorums
	}
	return s.owner == e.Node
}

// record collects the looks of the sprites between two events.
func (a *animation) record(sprites []sprite, first, end int) error {
	run, changes := a.scene.Run, 0
	at := run.Moment(a.moving.From)
	for i := first; ; i++ {
		if i == end || run.Event(i).T > at.T { // everything of this moment has happened
			for k := range sprites {
				if s := &sprites[k]; s.stale || i == first {
					changes += a.update(s, at)
				}
			}
		}
		if changes > MovingChanges {
			return phrase.Errorf("more than {1} things change in this stretch: a moving picture has no room for them; choose a shorter one", MovingChanges)
		}
		if i == end {
			return nil
		}
		for k := range sprites {
			sprites[k].stale = sprites[k].stale || a.affects(run.Event(i), &sprites[k])
		}
		at = run.At(i + 1)
	}
}

// update draws a sprite at a moment. It returns how many looks and arcs that adds.
func (a *animation) update(s *sprite, at view.Cursor) (added int) {
	s.stale = false
	arc := arcPiece{from: at.T}
	now := look{from: a.position(at.T), shapes: a.draw(at, func(d *ring) {
		s.draw(d)
		if n := d.state.Node(s.owner); s.timed && n.Up {
			arc.timer, _ = d.run.ArcTimer(n)
			arc.colour, _ = d.termColours(n.Term)
		}
	})}
	var p svgPrinter
	for i := range now.shapes {
		p.shape(&now.shapes[i])
	}
	now.svg = string(p.b)
	if n := len(s.looks); n == 0 || s.looks[n-1].svg != now.svg {
		s.looks, added = append(s.looks, now), added+1
	}
	if n := len(s.arcs); s.timed && (n == 0 || s.arcs[n-1].timer != arc.timer || s.arcs[n-1].colour != arc.colour) {
		s.arcs, added = append(s.arcs, arc), added+1
	}
	return added
}

// printSprite prints each look and each arc of a sprite with the time for which it is visible.
func (a *animation) printSprite(s *sprite, layout *Layout) {
	for i, look := range s.looks {
		until := 1.
		if i+1 < len(s.looks) {
			until = s.looks[i+1].from
		}
		if until <= look.from && until < 1 || len(look.shapes) == 0 {
			continue
		}
		a.text("<g>")
		a.printVisibility(look.from, until)
		a.text("\n")
		a.printShapes(look.shapes)
		a.text("</g>\n")
	}
	for i, piece := range s.arcs {
		until := a.moving.Until
		if i+1 < len(s.arcs) {
			until = s.arcs[i+1].from
		}
		a.printArc(piece, until, layout.Nodes[s.owner-1], layout.R+arcGap)
	}
}

// arcPiece is a part of the time range in which a node's timer runs without being set again.
type arcPiece struct {
	from   consensus.Time
	timer  trace.Timer // not running: no arc from here on
	colour RGBA
}

// printArc prints the arc of a node's timer as it runs down.
func (a *animation) printArc(piece arcPiece, until consensus.Time, p Point, r float64) {
	from, to := a.position(piece.from), a.position(until)
	if !piece.timer.Running() || to <= from {
		return
	}
	a.text("<circle").attribute("cx", p.X).attribute("cy", p.Y).attribute("r", r).attribute("stroke-width", 3)
	a.text(` pathLength="1" stroke-dasharray="1" fill="none"`)
	a.colour("stroke", piece.colour)
	a.text(` transform="rotate(-90 `).pair(p.X, p.Y).text(`)">`)
	a.printVisibility(from, to)
	elapsed := func(t consensus.Time) float64 { return 1 - remaining(piece.timer, t) }
	a.text(`<animate attributeName="stroke-dashoffset"`)
	a.printList("keyTimes", 0, from, to, 1).printList("values", elapsed(piece.from), elapsed(piece.from), elapsed(until), elapsed(until)).repeat()
	a.text("</circle>\n")
}
