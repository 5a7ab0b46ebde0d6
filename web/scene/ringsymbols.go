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
func (rg *ring) symbols() []symbol {
	all := rg.flightSymbols()
	for i := range rg.Nodes {
		all = append(all, rg.nodeSymbols(&rg.state.Nodes[i], rg.Nodes[i])...)
	}
	if rg.members.IsJoint() {
		step, firstDot := rg.jointRowsLayout()
		centre := Point{firstDot.X, firstDot.Y + step/2}
		all = append(all, symbol{name: "joint", centre: centre, halfSize: Point{rg.W - firstDot.X, step + 2}})
	}
	for _, w := range rg.Walls(rg.state) {
		for _, p := range slices.Concat(w.Pieces...) {
			all = append(all, squareSymbol("wall", p, wallHalfWidth+6))
		}
	}
	all = append(all, rg.linkSymbols()...)
	for _, p := range rg.Clients {
		all = append(all, squareSymbol("client", p, rg.ClientHalfSide+3))
	}
	return all
}

func squareSymbol(name string, centre Point, halfSide float64, placeholders ...string) symbol {
	return symbol{name: name, placeholders: placeholders, centre: centre, halfSize: Point{halfSide, halfSide}}
}

// flightSymbols returns the symbols of the messages that are in flight or were lost a moment ago.
func (rg *ring) flightSymbols() (all []symbol) {
	scale := messageScale(len(rg.state.Messages), rg.NodeRadius)
	for i := range rg.state.Messages {
		f := &rg.state.Messages[i]
		if l, ok := rg.Lane(f.From, f.To); ok {
			name, args := rg.messageSymbol(f)
			all = append(all, squareSymbol(name, l.pointAt(rg.laneFractionNow(f)), flightRadius(f, scale)+2, args...))
		}
	}
	for i := range rg.state.LostMessages {
		f := &rg.state.LostMessages[i]
		if l, ok := rg.Lane(f.From, f.To); ok && rg.now-f.LostAt < lossDuration(f) {
			p := l.pointAt(rg.laneFractionOfLoss(rg.state, f))
			all = append(all, squareSymbol("lost", p, 8, "cause", rg.run.CauseText(f.Cause, f.To)))
		}
	}
	return all
}

// linkSymbols returns the symbols of the links that are cut or have settings of their own.
func (rg *ring) linkSymbols() (all []symbol) {
	for from := consensus.NodeID(1); int(from) <= len(rg.Nodes); from++ {
		for to := consensus.NodeID(1); int(to) <= len(rg.Nodes); to++ {
			name := "uneven"
			if rg.state.Cuts[from].Has(to) {
				name = "cut"
			} else if !rg.hasOwnSettings(from, to) {
				continue
			}
			if l, ok := rg.Lane(from, to); ok {
				all = append(all, squareSymbol(name, l.pointAt(.5), 9, "node", rg.run.Name(from), "peer", rg.run.Name(to)))
			}
		}
	}
	return all
}

// messageSymbol returns the name of the symbol for a message, and the placeholders of its texts.
func (rg *ring) messageSymbol(f *trace.Flight) (name string, args []string) {
	args = []string{
		"short", shortMessageName(rg.run, f.Kind), "message", rg.run.MessageName(f.Kind),
		"says", rg.run.MessageDescription(f.Kind),
	}
	switch {
	case f.Lie != consensus.Honest:
		_, description := rg.run.LieTitle(f.Lie)
		return "lie", []string{"node", rg.run.Name(f.From), "says", description}
	case f.From.IsClient():
		return "request", []string{"client", rg.run.Name(f.From)}
	case f.To.IsClient():
		return "answer", []string{"client", rg.run.Name(f.To)}
	case rg.isSnapshot(f):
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

// nodeSymbols returns the symbols on and around a node, each with the placeholders that describe the node.
func (rg *ring) nodeSymbols(node *trace.Node, centre Point) (all []symbol) {
	if node.Up {
		all = rg.upNodeSymbols(node, centre)
	} else if rg.scene.Cursor.Events > 0 {
		all = []symbol{squareSymbol(rg.downSymbolName(node), centre, rg.NodeRadius)}
	}
	nodeArgs := []string{
		"node", rg.run.Name(node.ID), "role", rg.run.RoleName(node.Role), "says", rg.run.RoleDescription(node.Role),
		"termword", rg.run.TermWord(), "term", rg.run.TermText(node.Term), "indexword", rg.run.IndexWord(),
	}
	for i := range all {
		all[i].placeholders = append(all[i].placeholders, nodeArgs...)
	}
	return all
}

// upNodeSymbols returns the symbols of a node that is up, the small ones first.
func (rg *ring) upNodeSymbols(node *trace.Node, centre Point) (all []symbol) {
	add := func(s symbol) { all = append(all, s) }
	role := rg.run.Role(node.Role)
	if role.IsLeader && !role.CollectsVotes {
		add(squareSymbol("leads", Point{centre.X, centre.Y - rg.NodeRadius - ringGap - 7}, 10))
	}
	if node.Lies != nil {
		add(symbol{name: "liar", centre: rg.maskCentre(centre), halfSize: Point{14, 9}})
	}
	if node.Writing {
		name := "disk"
		if rg.run.WritesInBackground(rg.state, node) {
			name = "disk-background"
		}
		add(squareSymbol(name, polar(centre, rg.NodeRadius+arcGap, math.Pi/4), 8))
	}
	if node.Pause.Running() {
		add(squareSymbol("paused", centre, rg.NodeRadius+ringGap))
	}
	if rg.jointHalfName(node.ID) != "" {
		add(symbol{name: "half", centre: Point{centre.X, centre.Y + rg.NodeRadius}, halfSize: Point{16, 9}})
	}
	if membership := rg.run.MembershipSymbol(rg.state, node); membership != "" {
		add(squareSymbol(membership, centre, rg.NodeRadius))
	}
	if text, chosen := rg.acceptedValue(node); text != "" && rg.NodeRadius >= chipNodeRadiusMin {
		add(rg.chipSymbol(node, centre, text, chosen))
	}
	if timer, ok := rg.run.ArcTimer(node); ok && node.Members.Kind(node.ID) == consensus.Voter {
		add(rg.timerSymbol(node, centre, timer))
	}
	if awaitsAcceptances, _ := rg.pendingAcceptances(node); role.CollectsVotes || awaitsAcceptances {
		args := []string{"have", rg.tallyText(node, role)}
		add(symbol{name: "seeks", centre: centre, radius: rg.NodeRadius * voteDotsOffset, placeholders: args})
	}
	if !rg.scene.Simplified {
		add(squareSymbol("term", centre, rg.NodeRadius))
	}
	return all
}

// chipSymbol returns the symbol of the label with the value that a node has accepted.
func (rg *ring) chipSymbol(node *trace.Node, centre Point, value string, chosen bool) symbol {
	name := "chip"
	if chosen {
		name = "chip-chosen"
	} else if rg.isLocked(node) {
		name = "chip-locked"
	}
	return symbol{
		name: name, centre: Point{centre.X, centre.Y + rg.NodeRadius*chipOffset}, halfSize: Point{rg.NodeRadius, 10},
		placeholders: []string{"command", value, "index", strconv.Itoa(int(rg.shownSlot))},
	}
}

// timerSymbol returns the symbol of the arc that shows a node's timer or lease.
func (rg *ring) timerSymbol(node *trace.Node, centre Point, timer trace.Timer) symbol {
	timerID := uint8(slices.Index(node.Timers[:], timer))
	name, radius := "timer", rg.NodeRadius+arcGap
	if rg.hasLease(node) {
		name, radius = "lease", rg.outerArcRadius()
	}
	return symbol{name: name, centre: centre, radius: radius, placeholders: []string{
		"timer", rg.run.TimerName(timerID), "left", view.FormatMillis(timer.Due - rg.now), "says", rg.run.TimerDescription(timerID),
	}}
}
