package scene

import (
	"math"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/view"
)

// Explain returns what the symbol at a point means, in a sentence; "" when there is none.
func (r *Ring) Explain(p Point, w, h float64, s *view.Scene) string {
	return explainSymbolAt(s.Run, r.prepare(new(List), w, h, s).symbols(), p)
}

// symbols returns the areas of the ring that have an explanation, the small ones first.
func (d *ring) symbols() (all []symbol) {
	add := func(name string, centre Point, halfSize float64, args ...string) {
		all = append(all, symbol{name: name, placeholders: args, centre: centre, halfSize: Point{halfSize, halfSize}})
	}
	scale := messageScale(len(d.state.Messages), d.NodeRadius)
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			name, args := d.messageSymbol(f)
			add(name, l.pointAt(d.laneFractionNow(f)), flightRadius(f, scale)+2, args...)
		}
	}
	for i := range d.state.LostMessages {
		f := &d.state.LostMessages[i]
		if l, ok := d.Lane(f.From, f.To); ok && d.now-f.LostAt < lossDuration(f) {
			add("lost", l.pointAt(d.laneFractionOfLoss(d.state, f)), 8, "cause", d.run.CauseText(f.Cause, f.To))
		}
	}
	for i := range d.Nodes {
		all = append(all, d.nodeSymbols(&d.state.Nodes[i], d.Nodes[i])...)
	}
	if d.members.IsJoint() {
		step, firstDot := d.jointRowsLayout()
		all = append(all, symbol{name: "joint", centre: Point{firstDot.X, firstDot.Y + step/2}, halfSize: Point{d.W - firstDot.X, step + 2}})
	}
	for _, w := range d.Walls(d.state) {
		for _, p := range slices.Concat(w.Pieces...) {
			add("wall", p, wallHalfWidth+6)
		}
	}
	for from := consensus.NodeID(1); int(from) <= len(d.Nodes); from++ {
		for to := consensus.NodeID(1); int(to) <= len(d.Nodes); to++ {
			name := "uneven"
			if d.state.Cuts[from].Has(to) {
				name = "cut"
			} else if !d.hasOwnSettings(from, to) {
				continue
			}
			if l, ok := d.Lane(from, to); ok {
				add(name, l.pointAt(.5), 9, "node", d.run.Name(from), "peer", d.run.Name(to))
			}
		}
	}
	for _, p := range d.Clients {
		add("client", p, d.ClientHalfSide+3)
	}
	return all
}

// messageSymbol returns the name of the symbol for a message, and the placeholders of its texts.
func (d *ring) messageSymbol(f *trace.Flight) (name string, args []string) {
	args = []string{"short", shortMessageName(d.run, f.Kind), "message", d.run.MessageName(f.Kind), "says", d.run.MessageDescription(f.Kind)}
	switch {
	case f.Lie != consensus.Honest:
		_, description := d.run.LieTitle(f.Lie)
		return "lie", []string{"node", d.run.Name(f.From), "says", description}
	case f.From.IsClient():
		return "request", []string{"client", d.run.Name(f.From)}
	case f.To.IsClient():
		return "answer", []string{"client", d.run.Name(f.To)}
	case d.isSnapshot(f):
		return "snapshot", args
	case f.Flags&consensus.FlagYes != 0:
		return "yes", args
	case f.Flags&consensus.FlagNo != 0:
		return "no", args
	case f.Flags&consensus.FlagReply != 0:
		return "reply", args
	case f.Flags&consensus.FlagPayload != 0:
		return "payload", args
	}
	return "message", args
}

// nodeSymbols returns the symbols on and around a node.
func (d *ring) nodeSymbols(node *trace.Node, centre Point) (all []symbol) {
	role := d.run.Role(node.Role)
	nodeArgs := []string{
		"node", d.run.Name(node.ID), "role", d.run.RoleName(node.Role), "says", d.run.RoleDescription(node.Role),
		"termword", d.run.TermWord(), "term", d.run.TermText(node.Term), "indexword", d.run.IndexWord(),
	}
	add := func(s symbol) {
		s.placeholders = append(s.placeholders, nodeArgs...)
		all = append(all, s)
	}
	if !node.Up {
		if d.scene.Cursor.Events > 0 {
			add(symbol{name: d.downSymbolName(node), centre: centre, halfSize: Point{d.NodeRadius, d.NodeRadius}})
		}
		return all
	}
	if role.IsLeader && !role.CollectsVotes {
		add(symbol{name: "leads", centre: Point{centre.X, centre.Y - d.NodeRadius - ringGap - 7}, halfSize: Point{10, 10}})
	}
	if node.Lies != nil {
		add(symbol{name: "liar", centre: d.maskCentre(centre), halfSize: Point{14, 9}})
	}
	if node.Writing {
		name := "disk"
		if d.run.WritesInBackground(d.state, node) {
			name = "disk-background"
		}
		add(symbol{name: name, centre: polar(centre, d.NodeRadius+arcGap, math.Pi/4), halfSize: Point{8, 8}})
	}
	if node.Pause.Running() {
		add(symbol{name: "paused", centre: centre, halfSize: Point{d.NodeRadius + ringGap, d.NodeRadius + ringGap}})
	}
	if d.jointHalfName(node.ID) != "" {
		add(symbol{name: "half", centre: Point{centre.X, centre.Y + d.NodeRadius}, halfSize: Point{16, 9}})
	}
	if standing := d.run.MembershipSymbol(d.state, node); standing != "" {
		add(symbol{name: standing, centre: centre, halfSize: Point{d.NodeRadius, d.NodeRadius}})
	}
	if text, chosen := d.acceptedValue(node); text != "" && d.NodeRadius >= chipNodeRadiusMin {
		name := "chip"
		if chosen {
			name = "chip-chosen"
		} else if d.isLocked(node) {
			name = "chip-locked"
		}
		add(symbol{name: name, centre: Point{centre.X, centre.Y + d.NodeRadius*chipOffset}, halfSize: Point{d.NodeRadius, 10}, placeholders: []string{
			"command", text, "index", strconv.Itoa(int(d.shownSlot)),
		}})
	}
	if timer, ok := d.run.ArcTimer(node); ok && node.Members.Kind(node.ID) == consensus.Voter {
		timerID := uint8(slices.Index(node.Timers[:], timer))
		name, radius := "timer", d.NodeRadius+arcGap
		if d.hasLease(node) {
			name, radius = "lease", d.outerArcRadius()
		}
		add(symbol{name: name, centre: centre, radius: radius, placeholders: []string{
			"timer", d.run.TimerName(timerID), "left", view.FormatMillis(timer.Due - d.now), "says", d.run.TimerDescription(timerID),
		}})
	}
	if awaitsAcceptances, _ := d.pendingAcceptances(node); role.CollectsVotes || awaitsAcceptances {
		add(symbol{name: "seeks", centre: centre, radius: d.NodeRadius * voteDotsOffset, placeholders: []string{"have", d.tallyText(node, role)}})
	}
	if !d.scene.Simplified {
		add(symbol{name: "term", centre: centre, halfSize: Point{d.NodeRadius, d.NodeRadius}})
	}
	return all
}
