package cluster

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// memberKind returns the kind of member as which a node is drawn.
func (d *Drawing) memberKind(id consensus.NodeID) consensus.MemberKind {
	if d.leaving.Has(id) {
		return consensus.Voter
	}
	return d.Members.Kind(id)
}

// isMember reports whether a node is drawn as a member and has not been removed.
func (d *Drawing) isMember(id consensus.NodeID) bool {
	return d.memberKind(id) != consensus.NonMember && !d.State.Removed.Has(id)
}

// DownSymbolName returns the name of the symbol for a node that is down.
func (d *Drawing) DownSymbolName(n *trace.Node) string {
	if d.State.Removed.Has(n.ID) {
		return "gone"
	}
	return "down"
}

// jointHalfName returns the half of a joint configuration in which a node votes: "old", "new", "both", or "".
func (d *Drawing) jointHalfName(id consensus.NodeID) string {
	inOld := d.Members.Outgoing.Has(id)
	inNew := d.Members.Voters.Has(id)
	switch {
	case inOld && inNew:
		return "both"
	case inOld:
		return "old"
	case inNew && d.Members.IsJoint():
		return "new"
	}
	return ""
}

// drawJointHalfLabel labels a node with the half of a joint configuration in which it votes.
func (d *Drawing) drawJointHalfLabel(id consensus.NodeID, p display.Point) {
	word := d.jointHalfName(id)
	if word == "" {
		return
	}
	text := d.Run.Lang.Get("scene." + word)
	size := d.tagFontSize()
	width := display.TextWidth(text, size, display.Sans) + 8
	y := p.Y + d.NodeRadius + 4
	border := display.Style{Fill: d.Paper, Stroke: d.Text, Width: 1}
	ink := d.Text
	switch word {
	case "new":
		border.Fill, ink = d.Text, d.Paper
	case "old":
		border.DashOn, border.DashOff = 2, 2
	}
	d.Rect(border, p.X-width/2, y-size/2-1.5, width, size+3, size/2)
	d.Label(display.Style{Fill: ink, FontSize: uint8(size), Align: display.Middle}, p.X, y+size*.33, text)
}

// HasLease reports whether a node is an elected leader with a running lease timer. Not just any timer will do: a
// walkthrough can stop in the middle of a step, when a new leader has not yet canceled its election timer.
func (d *Drawing) HasLease(n *trace.Node) bool {
	i := slices.IndexFunc(d.Run.Protocol.Timers, func(t spec.TimerInfo) bool { return t.Name == "lease" })
	hasTimer := i >= 0 && i < len(n.Timers) && n.Timers[i].IsSet()
	return hasTimer && sequence.IsLeading(d.Run.Role(n.Role)) && d.Shape().Traits().HasLeases
}

// drawLease draws the remaining time of a leader's lease: as an arc, and as a time at the bottom of that arc.
func (d *Drawing) drawLease(timer trace.Timer, p display.Point) {
	d.DrawCountdown(display.Style{Stroke: d.Text, Width: 2.5, RoundEnds: true}, p, d.outerArcRadius(), RemainingFraction(timer, d.Now))

	text := d.Run.Lang.Get("scene.lease", "left", wording.FormatDurationTruncated(timer.Left(d.Now)))
	box := d.LeaseBox(p)
	size := display.FittedSize(text, box.W, d.tagFontSize())
	d.Rect(display.Style{Fill: d.Paper, Stroke: d.Text, Width: 1}, box.X, box.Y, box.W, box.H, box.H/2)
	d.Label(display.Style{Fill: d.Text, FontSize: uint8(size), Align: display.Middle}, p.X, box.Center().Y+size*.33, text)
}

// LeaseBox returns where the node at p has the remaining time of its lease. So close to the node, no wall reaches it.
func (d *Drawing) LeaseBox(p display.Point) display.Box {
	const ems = 7.4 // "lease 999 ms", with padding
	size := d.tagFontSize()
	return display.BoxAround(display.Pt(p.X, p.Y+d.outerArcRadius()), display.Pt(ems*size, size+3))
}

// tagFontSize returns the size of a text that is attached to the bottom of a node.
func (d *Drawing) tagFontSize() float64 { return display.Clamp(math.Round(d.NodeRadius*.4), 10, 12) }
