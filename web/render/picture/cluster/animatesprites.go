package cluster

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
)

// sprite is a part of the picture that does not move. It is printed once for each of its appearances.
type sprite struct {
	owner       consensus.NodeID // the node, client or service that it shows; None for what any event can change
	draw        func(d *Drawing)
	hasTimerArc bool
	needsRedraw bool
	appearances []appearance
	arcs        []arcPeriod
}

// appearance is how a sprite looks from a fraction of the time range until its next appearance.
type appearance struct {
	fromFraction float64
	shapes       []display.Shape
	svg          string // the shapes as SVG, to compare appearances
}

// newSprites returns all sprites in the order of drawing. The first one is the backdrop.
func newSprites(arranged *Drawing) []sprite {
	sprites := []sprite{{draw: func(d *Drawing) { d.Layout.DrawBackdrop() }}}
	for i, p := range arranged.Nodes {
		id := consensus.NodeID(i + 1)
		node := sprite{owner: id, hasTimerArc: arranged.Layout.HasTimerArc(id), draw: func(d *Drawing) {
			d.drawHaloAndTimer(&d.State.Nodes[i], p)
			d.drawNode(&d.State.Nodes[i], p)
		}}
		sprites = append(sprites, node)
	}
	for i := range arranged.Clients {
		sprites = append(sprites, sprite{owner: consensus.Client(i + 1), draw: func(d *Drawing) { d.drawClient(i) }})
	}
	return append(sprites,
		sprite{draw: func(d *Drawing) { d.Layout.DrawTimers() }},
		sprite{owner: consensus.Service, draw: (*Drawing).drawService},
		sprite{draw: func(d *Drawing) { d.Layout.DrawLabels() }},
	)
}

// recordAppearances collects the appearances of the sprites between two events.
func (a *animation) recordAppearances(sprites []sprite, firstEvent, endEvent int) error {
	run := a.scene.Run
	changeCount := 0
	cursor := run.CursorAt(a.options.From)
	for i := firstEvent; ; i++ {
		if i == endEvent || run.Event(i).T > cursor.T { // all events at the cursor's time have been read
			for k := range sprites {
				if s := &sprites[k]; s.needsRedraw || i == firstEvent {
					changeCount += a.redrawSprite(s, cursor)
				}
			}
		}
		if changeCount > MovingChangesMax {
			return phrase.Errorf(
				"this time range has more than {1} changes, too many to animate: choose a shorter one",
				MovingChangesMax)
		}
		if i == endEvent {
			return nil
		}
		for k := range sprites {
			s := &sprites[k]
			s.needsRedraw = s.needsRedraw || s.owner == consensus.None || a.cluster.last.Layout.MayAffect(run.Event(i), s.owner)
		}
		cursor = run.CursorAfter(i + 1)
	}
}

// redrawSprite draws a sprite at a moment. It returns how many appearances and arcs that adds.
func (a *animation) redrawSprite(s *sprite, cursor view.Cursor) (added int) {
	s.needsRedraw = false
	arc := arcPeriod{from: cursor.T}
	current := appearance{fromFraction: a.fractionAt(cursor.T), shapes: a.shapesAt(cursor, func(d *Drawing) {
		s.draw(d)
		if n := d.State.Node(s.owner); s.hasTimerArc && n.Up {
			arc.timer, _ = d.Run.ArcTimer(n)
			arc.color, _ = d.ColorsOfHue(d.Run.NodeHue(cursor, n))
		}
	})}
	current.svg = shapesAsSVG(current.shapes)
	if s.isNewAppearance(current) {
		s.appearances = append(s.appearances, current)
		added++
	}
	if s.hasTimerArc && s.isNewArc(arc) {
		s.arcs = append(s.arcs, arc)
		added++
	}
	return added
}

func shapesAsSVG(shapes []display.Shape) string {
	var p display.SVGPrinter
	for i := range shapes {
		p.PrintShape(&shapes[i])
	}
	return p.String()
}

func (s *sprite) isNewAppearance(current appearance) bool {
	last := len(s.appearances) - 1
	return last < 0 || s.appearances[last].svg != current.svg
}

func (s *sprite) isNewArc(arc arcPeriod) bool {
	last := len(s.arcs) - 1
	return last < 0 || s.arcs[last].timer != arc.timer || s.arcs[last].color != arc.color
}

// printSprite prints each appearance and each arc of a sprite with the time for which it is visible.
func (a *animation) printSprite(s *sprite, g *Geometry) {
	for i, current := range s.appearances {
		until := 1.
		if i+1 < len(s.appearances) {
			until = s.appearances[i+1].fromFraction
		}
		isReplacedAtOnce := until <= current.fromFraction && until < 1
		if isReplacedAtOnce || len(current.shapes) == 0 {
			continue
		}
		a.text("<g>")
		a.printVisibility(current.fromFraction, until)
		a.text("\n")
		a.printShapes(current.shapes)
		a.text("</g>\n")
	}
	for i, period := range s.arcs {
		until := a.options.Until
		if i+1 < len(s.arcs) {
			until = s.arcs[i+1].from
		}
		a.printArc(period, until, g.Nodes[s.owner-1], g.NodeRadius+ArcGap)
	}
}

// arcPeriod is a part of the time range in which a node's timer runs without being set again.
type arcPeriod struct {
	from  consensus.Time
	timer trace.Timer // if it is not running, the period has no arc
	color display.RGBA
}

// printArc prints the arc of a node's timer as it runs down.
func (a *animation) printArc(period arcPeriod, until consensus.Time, p display.Point, r float64) {
	from, to := a.fractionAt(period.from), a.fractionAt(until)
	if !period.timer.IsSet() || to <= from {
		return
	}
	a.text("<circle").Attribute("cx", p.X).Attribute("cy", p.Y).Attribute("r", r).Attribute("stroke-width", arcWidth)
	a.text(` pathLength="1" stroke-dasharray="1" fill="none"`)
	a.PrintColor("stroke", period.color)
	a.text(` transform="rotate(-90 `).NumberPair(p.X, p.Y).Text(`)">`)
	a.printVisibility(from, to)
	elapsed := func(t consensus.Time) float64 { return 1 - RemainingFraction(period.timer, t) }
	a.text(`<animate attributeName="stroke-dashoffset"`)
	a.printKeyFrames("values", []float64{0, from, to, 1}, []float64{elapsed(period.from), elapsed(period.from), elapsed(until), elapsed(until)})
	a.text("</circle>\n")
}
