package cluster

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// Sizes of the areas in which a symbol shows its tooltip, in pixels. They cover the drawn shapes only roughly, so they
// need not match the painter.
const (
	linkHalfSide                              = 9
	diskHalfSide                              = 8
	maskHalfWidth, maskHalfHeight             = 14, 9
	jointLabelHalfWidth, jointLabelHalfHeight = 16, 9
)

// Symbols returns the symbols of a picture of w by h pixels, for tooltips and the legend.
func (c *Picture) Symbols(w, h float64, s *view.Scene) []picture.Symbol {
	if s.Run.Protocol == nil {
		return nil
	}
	return c.Prepare(nil, w, h, s).symbols()
}

// TooltipAt explains the symbol at p in a sentence, or returns "" if there is none.
func (c *Picture) TooltipAt(p display.Point, w, h float64, s *view.Scene) string {
	return picture.ExplainSymbolAt(s.Run, c.Symbols(w, h, s), p)
}

// symbols returns the symbols of the picture, each with the area in which it shows its tooltip. Small areas come first, so
// that a large one does not hide them.
func (d *Drawing) symbols() []picture.Symbol {
	all := append(d.messageSymbols(), d.Layout.Symbols()...)
	for _, w := range d.Walls(d.State) {
		for _, p := range slices.Concat(w.Pieces...) {
			all = append(all, squareSymbol("wall", p, WallHalfWidth+6))
		}
	}
	all = append(all, d.linkSymbols()...)
	for _, p := range d.Clients {
		all = append(all, squareSymbol("client", p, d.ClientHalfSide+3))
	}
	return all
}

func squareSymbol(name string, center display.Point, halfSide float64, placeholders ...string) picture.Symbol {
	return picture.Symbol{Name: name, Placeholders: placeholders, Center: center, HalfSize: display.Pt(halfSide, halfSide)}
}

// BoxSymbol returns a symbol that fills a box.
func BoxSymbol(name string, b display.Box, placeholders ...string) picture.Symbol {
	return picture.Symbol{Name: name, Placeholders: placeholders, Center: b.Center(), HalfSize: display.Pt(b.W/2, b.H/2)}
}

// messageSymbols returns the symbols of the messages that are in flight or were lost a moment ago.
func (d *Drawing) messageSymbols() (all []picture.Symbol) {
	for _, m := range d.flights() {
		b, _, _ := d.messageBox(&m)
		name, placeholders := d.messageSymbol(&m)
		all = append(all, picture.Symbol{Name: name, Placeholders: placeholders, Center: b.Center(), HalfSize: display.Pt(b.W/2+2, b.H/2+2)})
	}
	return all
}

// linkSymbols returns the symbols of the links that are cut or have settings of their own.
func (d *Drawing) linkSymbols() (all []picture.Symbol) {
	for from := consensus.NodeID(1); int(from) <= len(d.Nodes); from++ {
		for to := consensus.NodeID(1); int(to) <= len(d.Nodes); to++ {
			name := "uneven"
			if d.State.Cuts[from].Has(to) {
				name = "cut"
			} else if !d.HasLinkOverrides(from, to) {
				continue
			}
			if l, ok := d.Lane(from, to); ok {
				placeholders := []string{"node", d.Run.Name(from), "peer", d.Run.Name(to)}
				all = append(all, squareSymbol(name, l.PointAt(.5), linkHalfSide, placeholders...))
			}
		}
	}
	return all
}

// messageSymbol returns the name of the symbol for a message, and the placeholders of its texts.
func (d *Drawing) messageSymbol(m *flight) (name string, placeholders []string) {
	placeholders = []string{
		"label", wording.FlightLabel(d.Run, m.Flight).Text, "message", wording.MessageName(d.Run, m.Kind), "says", wording.MessageDescription(d.Run, m.Kind),
	}
	switch {
	case m.loss != nil:
		return "lost", []string{"cause", wording.CauseText(d.Run, m.loss.Cause, m.To)}
	case m.Lie != spec.Honest:
		_, description := wording.DescribeLie(d.Run, m.Lie)
		return "lie", []string{"node", d.Run.Name(m.From), "says", description}
	case m.From.IsClient():
		return "request", []string{"client", d.Run.Name(m.From)}
	case m.To.IsClient():
		return "answer", []string{"client", d.Run.Name(m.To)}
	case m.isHeartbeat:
		return "heartbeat", placeholders
	case m.Flags&consensus.FlagReply != 0:
		return "reply", placeholders
	}
	return "message", placeholders
}

// NodeSymbols returns the symbols on and around a node, each with the placeholders that describe the node.
// roleBox is where its role is written, and card has the symbols of its card.
func (d *Drawing) NodeSymbols(node *trace.Node, roleBox display.Box, card []picture.Symbol) (all []picture.Symbol) {
	center := d.Nodes[node.ID-1]
	if node.Up {
		all = d.upNodeSymbols(node, center, roleBox)
	} else if d.Scene.Cursor.Events > 0 { // before the first event, a node is not down: it has not started yet
		all = []picture.Symbol{squareSymbol(d.DownSymbolName(node), center, d.NodeRadius)}
	}
	all = append(all, card...)
	nodePlaceholders := []string{
		"node", d.Run.Name(node.ID), "role", wording.RoleName(d.Run, node.Role), "says", wording.RoleDescription(d.Run, node.Role),
		"termword", d.Run.TermWord(), "term", d.Run.TermText(node.Term), "indexword", d.Run.IndexWord(),
	}
	for i := range all {
		all[i].Placeholders = append(all[i].Placeholders, nodePlaceholders...)
	}
	return all
}

// upNodeSymbols returns the symbols of a node that is up, the small ones first.
func (d *Drawing) upNodeSymbols(node *trace.Node, center display.Point, roleBox display.Box) (all []picture.Symbol) {
	add := func(s picture.Symbol) { all = append(all, s) }

	role := d.Run.Role(node.Role)
	if sequence.IsLeading(role) {
		add(BoxSymbol("leads", d.CrownBox(center)))
	}
	if node.Lies != nil {
		add(picture.Symbol{Name: "liar", Center: d.maskCenter(center), HalfSize: display.Pt(maskHalfWidth, maskHalfHeight)})
	}
	if node.Writing {
		name := "disk"
		if d.Run.WritesInBackground(d.State, node) {
			name = "disk-background"
		}
		add(squareSymbol(name, d.diskCenter(center), diskHalfSide))
	}

	if node.Pause.IsSet() {
		add(squareSymbol("paused", center, d.NodeRadius+OutlineGap))
	}
	if d.jointHalfName(node.ID) != "" {
		labelCenter := display.Pt(center.X, center.Y+d.NodeRadius)
		add(picture.Symbol{Name: "half", Center: labelCenter, HalfSize: display.Pt(jointLabelHalfWidth, jointLabelHalfHeight)})
	}
	if membership := wording.MembershipSymbol(d.Run, d.Scene.Cursor, d.State, node); membership != "" {
		add(squareSymbol(membership, center, d.NodeRadius))
	}

	if timer, ok := d.Run.ArcTimer(node); ok && d.showsTimer(node) {
		add(d.timerSymbol(node, center, timer))
	}
	if role.CollectsVotes {
		add(BoxSymbol("seeks", roleBox))
	}
	if !d.Scene.Simplified {
		add(squareSymbol("term", center, d.NodeRadius))
	}
	return all
}

// timerSymbol returns the symbol of the arc that shows a node's timer or lease.
func (d *Drawing) timerSymbol(node *trace.Node, center display.Point, timer trace.Timer) picture.Symbol {
	timerID := consensus.TimerID(slices.Index(node.Timers[:], timer))
	name, radius := "timer", d.NodeRadius+ArcGap
	if d.HasLease(node) {
		name, radius = "lease", d.outerArcRadius()
	}
	return picture.Symbol{Name: name, Center: center, Radius: radius, Placeholders: []string{
		"timer", wording.TimerName(d.Run, timerID), "left", wording.FormatDurationTruncated(timer.Left(d.Now)),
		"says", wording.TimerDescription(d.Run, timerID),
	}}
}
