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
	return explain(s.Run, r.prepare(new(List), w, h, s).symbols(), p)
}

// symbols returns the symbols of the ring, the small ones first.
func (d *ring) symbols() (all []symbol) {
	add := func(name string, centre Point, half float64, args ...string) {
		all = append(all, symbol{name: name, args: args, centre: centre, halfSize: Point{half, half}})
	}
	size := messageSize(len(d.state.Messages), d.R)
	for i := range d.state.Messages {
		f := &d.state.Messages[i]
		if l, ok := d.Lane(f.From, f.To); ok {
			name, args := d.messageSymbol(f)
			add(name, l.at(d.placeNow(f)), messageRadius(f.Flags, false)*size+2, args...)
		}
	}
	for i := range d.state.Lost {
		f := &d.state.Lost[i]
		if l, ok := d.Lane(f.From, f.To); ok && d.t-f.At < lossDuration(f) {
			add("lost", l.at(d.lossPlace(d.state, f)), 8, "cause", d.run.CauseText(f.Cause, f.To))
		}
	}
	for i := range d.Nodes {
		all = append(all, d.nodeSymbols(&d.state.Nodes[i], d.Nodes[i])...)
	}
	if d.members.Joint() {
		step, first := d.jointBox()
		all = append(all, symbol{name: "joint", centre: Point{first.X, first.Y + step/2}, halfSize: Point{d.W - first.X, step + 2}})
	}
	for _, w := range d.Walls(d.state) {
		for _, p := range slices.Concat(w.Pieces...) {
			add("wall", p, wallHalf+6)
		}
	}
	for a := consensus.NodeID(1); int(a) <= len(d.Nodes); a++ {
		for b := consensus.NodeID(1); int(b) <= len(d.Nodes); b++ {
			name := "uneven"
			if d.state.Cuts[a].Has(b) {
				name = "cut"
			} else if !d.isUneven(a, b) {
				continue
			}
			if l, ok := d.Lane(a, b); ok {
				add(name, l.at(.5), 9, "node", d.run.Name(a), "peer", d.run.Name(b))
			}
		}
	}
	for _, p := range d.Clients {
		add("client", p, d.C+3)
	}
	return all
}

// messageSymbol returns the name of the symbol for a message, and the placeholders of its texts.
func (d *ring) messageSymbol(f *trace.Flight) (name string, args []string) {
	args = []string{"short", shortName(d.run, f.Kind), "message", d.run.MessageName(f.Kind), "says", d.run.MessageDescription(f.Kind)}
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
func (d *ring) nodeSymbols(n *trace.Node, p Point) (all []symbol) {
	role := d.run.Role(n.Role)
	args := []string{
		"node", d.run.Name(n.ID), "role", d.run.RoleName(n.Role), "says", d.run.RoleDescription(n.Role),
		"termword", d.run.TermWord(), "term", d.run.TermText(n.Term), "indexword", d.run.IndexWord(),
	}
	add := func(s symbol) {
		s.args = append(s.args, args...)
		all = append(all, s)
	}
	if !n.Up {
		if d.scene.Cursor.Events > 0 {
			add(symbol{name: d.downWord(n), centre: p, halfSize: Point{d.R, d.R}})
		}
		return all
	}
	if role.Leads && !role.Seeks {
		add(symbol{name: "leads", centre: Point{p.X, p.Y - d.R - ringGap - 7}, halfSize: Point{10, 10}})
	}
	if n.Lies != nil {
		add(symbol{name: "liar", centre: d.maskPlace(p), halfSize: Point{14, 9}})
	}
	if n.Writing {
		name := "disk"
		if d.run.WritesInBackground(d.state, n) {
			name = "disk-background"
		}
		add(symbol{name: name, centre: polar(p, d.R+arcGap, math.Pi/4), halfSize: Point{8, 8}})
	}
	if n.Pause.Running() {
		add(symbol{name: "paused", centre: p, halfSize: Point{d.R + ringGap, d.R + ringGap}})
	}
	if d.halfWord(n.ID) != "" {
		add(symbol{name: "half", centre: Point{p.X, p.Y + d.R}, halfSize: Point{16, 9}})
	}
	if standing := d.run.Standing(d.state, n); standing != "" {
		add(symbol{name: standing, centre: p, halfSize: Point{d.R, d.R}})
	}
	if text, chosen := d.accepted(n); text != "" && d.R >= chipRadius {
		name := "chip"
		if chosen {
			name = "chip-chosen"
		} else if d.isLocked(n) {
			name = "chip-locked"
		}
		add(symbol{name: name, centre: Point{p.X, p.Y + d.R*1.1}, halfSize: Point{d.R, 10}, args: []string{
			"command", text, "index", strconv.Itoa(int(d.slot)),
		}})
	}
	if timer, ok := d.run.ArcTimer(n); ok && n.Members.Kind(n.ID) == consensus.Voter {
		number, name, radius := uint8(slices.Index(n.Timers[:], timer)), "timer", d.R+arcGap
		if d.hasLease(n) {
			name, radius = "lease", d.R+ringGap+4
		}
		add(symbol{name: name, centre: p, radius: radius, args: []string{
			"timer", d.run.TimerName(number), "left", view.FormatMillis(timer.Due - d.t), "says", d.run.TimerDescription(number),
		}})
	}
	if open, _ := d.openAcceptances(n); role.Seeks || open {
		add(symbol{name: "seeks", centre: p, radius: d.R * .76, args: []string{"have", d.tallyText(n, role)}})
	}
	if !d.scene.Plain {
		add(symbol{name: "term", centre: p, halfSize: Point{d.R, d.R}})
	}
	return all
}
