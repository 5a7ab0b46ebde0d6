package cluster

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// roleAttribute returns the role for tests and style sheets.
func roleAttribute(n *trace.Node, role spec.RoleInfo) string {
	if !n.Up {
		return "down"
	}
	return role.Name
}

// SeatStatus returns what a live room shows about the tab of a node. Outside live rooms it returns the zero value.
func (d *Drawing) SeatStatus(id consensus.NodeID) (seat SeatStatus) {
	if i := int(id) - 1; i >= 0 && i < len(d.seats) {
		seat = d.seats[i]
	}
	return seat
}

// ShortName returns what is shown of the person who runs a node where space is short: the first name, and the last word
// if that tells namesakes apart, as in "Sam Lee" or "Sam (5)".
func (d *Drawing) ShortName(id consensus.NodeID) string {
	seat := d.SeatStatus(id)
	first, words := seat.firstName(), strings.Fields(seat.PersonName)
	isNamesake := func(other SeatStatus) bool { return other.PersonName != seat.PersonName && other.firstName() == first }
	if len(words) < 2 || !strings.HasSuffix(seat.PersonName, ")") && !slices.ContainsFunc(d.seats, isNamesake) {
		return first
	}

	const firstLettersMax = 4 // a label that is too long loses its end
	if letters := []rune(first); len(letters) > firstLettersMax {
		first = string(letters[:firstLettersMax-1]) + "."
	}
	return first + " " + words[len(words)-1]
}

// boolAttribute returns the value of a boolean data attribute: "yes" or "".
func boolAttribute(on bool) string {
	if on {
		return "yes"
	}
	return ""
}

// drawHalo marks a node that is selected, focused, under the mouse, or pointed at by a lesson.
func (d *Drawing) drawHalo(id consensus.NodeID, p display.Point) {
	switch {
	case d.Scene.Selected.Node == id && d.Scene.Selected.Message == 0:
		d.Circle(display.Style{Stroke: d.Accent, Width: 2, Fill: d.Accent.WithAlpha(.08)}, p, d.NodeRadius+HaloGap)
	case d.Scene.Pointer.Nodes.Has(id) && d.Scene.Pointer.Entry == 0:
		d.Circle(display.Style{Stroke: d.Text, Width: 2, Fill: d.Text.WithAlpha(.06)}, p, d.HullRadius()+1)
	case d.focusedNode == id:
		d.Circle(display.Style{Stroke: d.Accent, Width: 2, DashOn: 2, DashOff: 3}, p, d.NodeRadius+HaloGap)
	case d.Scene.Hover.Node == id && d.Scene.Hover.Message == 0:
		d.Circle(display.Style{Stroke: d.Accent.WithAlpha(.5), Width: 1.5}, p, d.NodeRadius+HaloGap)
	}
}

// diskCenter returns the center of the disk symbol on the node at p.
func (d *Drawing) diskCenter(p display.Point) display.Point {
	return display.Polar(p, d.NodeRadius+ArcGap, math.Pi/4)
}

// drawDisk draws the symbol of a node that waits for its disk.
func (d *Drawing) drawDisk(p display.Point) {
	at := d.diskCenter(p)
	w := display.Clamp(d.NodeRadius*.24, 4, 7)
	h := display.Clamp(d.NodeRadius*.2, 3.5, 6)
	body := display.Style{Fill: d.Paper, Stroke: d.Text, Width: 1.5}
	d.Rect(body, at.X-w, at.Y-h, 2*w, 2*h, h*.7)
	d.Line(display.Style{Stroke: d.Text, Width: 1.5}, at.X-w, at.Y-h*.2, at.X+w, at.Y-h*.2)
}

// arcWidth is the width of a timer's arc, in pixels.
const arcWidth = 2.5

// drawHaloAndTimer draws what surrounds a node: the halo of the selected node, and the arc of its timer.
// Both are on the canvas because the arc changes in every frame. The node itself is an SVG element,
// which is updated only when its state changes.
func (d *Drawing) drawHaloAndTimer(n *trace.Node, p display.Point) {
	d.drawHalo(n.ID, p)
	if !n.Up {
		return
	}
	timer, hasTimer := d.Run.ArcTimer(n)
	hasArc := hasTimer && !d.HasLease(n) && d.showsTimer(n)
	if hasArc {
		d.Circle(display.Style{Stroke: d.Faint, Width: arcWidth}, p, d.NodeRadius+ArcGap)
	}
	switch {
	case d.IsAnimated: // an animation prints the arcs separately
	case n.Pause.IsSet():
		d.drawPauseArc(n.Pause, p, d.outerArcRadius())
	case d.HasLease(n):
		d.drawLease(timer, p)
	case hasArc:
		if remaining := RemainingFraction(timer, d.Now); remaining > VisibleArcMin {
			fill, _ := d.NodeColors(n)
			d.DrawCountdown(display.Style{Stroke: fill, Width: arcWidth, RoundEnds: true}, p, d.NodeRadius+ArcGap, remaining)
		}
	}
}

// showsTimer reports whether a node's timer belongs around its disc. Only voters start elections.
func (d *Drawing) showsTimer(n *trace.Node) bool {
	return d.Layout.HasTimerArc(n.ID) && n.Members.Kind(n.ID) == consensus.Voter
}

// outerArcRadius returns the radius of the arc that shows a pause or a lease.
func (d *Drawing) outerArcRadius() float64 { return d.NodeRadius + OutlineGap }

// NodeColors returns the color of a node and of the text on it. The node is pale while it is paused.
func (d *Drawing) NodeColors(n *trace.Node) (fill, ink display.RGBA) {
	fill, ink = d.ColorsOfHue(d.Run.NodeHue(d.Scene.Cursor, n))
	if n.Pause.IsSet() {
		return fill.WithAlpha(.35), d.Text
	}
	return fill, ink
}

// drawNode draws one node with its labels.
func (d *Drawing) drawNode(n *trace.Node, p display.Point) {
	if n.BootCount == 0 && !d.State.InitialNodes.Has(n.ID) { // the node is added later
		return
	}
	seat := d.SeatStatus(n.ID)
	first := len(d.Shapes())
	d.beginNodeGroup(n, &seat)
	d.drawHitArea(p, max(d.NodeRadius+ArcGap, fingerRadius))
	color, ink := d.NodeColors(n)
	nameInk, detailInk := d.drawDisc(n, p, color, ink)
	d.Ungroup()

	// The texts are hidden from assistive technology, so that voice control finds the node by its name alone.
	d.Group("aria-hidden", "true", "style", "pointer-events:none", "data-testid", "labels-"+strconv.Itoa(int(n.ID)))
	d.drawDiscText(n, p, nameInk, detailInk)
	if d.nodeRecedes(n.ID) { // its data does not, because a caption often compares with it
		d.Recede(first, d.Theme, d.Scene.Emphasis.Strength)
	}
	d.Layout.DrawCard(n)
	d.drawJointHalfLabel(n.ID, p)
	if n.Up {
		d.drawBadges(n, p)
	}
	d.Ungroup()
}

// beginNodeGroup begins the element of a node, with its attributes for screen readers, style sheets and tests.
func (d *Drawing) beginNodeGroup(n *trace.Node, seat *SeatStatus) {
	role := d.Run.Role(n.Role)
	attributes := []string{
		"data-testid", "node-" + strconv.Itoa(int(n.ID)), "data-node", strconv.Itoa(int(n.ID)),
		"data-role", roleAttribute(n, role), "data-term", d.Run.TermText(d.Run.ShownTerm(d.Scene.Cursor, n)),
		"role", "button", "tabindex", "0", "aria-label", d.describeNode(n, role), "style", "cursor:pointer;outline:none",
	}
	if d.seats != nil { // in a live room
		attributes = append(attributes, "data-own", boolAttribute(seat.IsLocal), "data-away", seat.AwayLabel)
	}
	d.Group(attributes...)
}

// drawDisc draws the disc of a node, and returns the colors for its name and its term. Only a leader is filled, and a
// node that collects votes is tinted.
func (d *Drawing) drawDisc(n *trace.Node, p display.Point, color, ink display.RGBA) (nameInk, detailInk display.RGBA) {
	role := d.Run.Role(n.Role)
	kind := d.memberKind(n.ID)
	disc := display.Style{Fill: d.SurfaceColor(), Stroke: color, Width: 2.25}
	switch {
	case d.State.Removed.Has(n.ID):
		return d.Dim, d.Dim
	case !n.Up:
		d.Circle(display.Style{Fill: d.Paper, Stroke: d.Dim, Width: 1.5, DashOn: 4, DashOff: 4}, p, d.NodeRadius)
		return d.Dim, d.Dim
	case sequence.IsLeading(role):
		d.Circle(display.Style{Fill: color}, p, d.NodeRadius+1)
		d.DrawCrown(d.CrownBox(p), color)
		return ink, ink
	case kind == consensus.Learner:
		disc.Width = 1
	case kind == consensus.NonMember:
		d.Circle(display.Style{Fill: d.Faint}, p, d.NodeRadius)
		return d.Dim, d.Dim
	}
	d.Circle(disc, p, d.NodeRadius)
	if role.CollectsVotes {
		d.Circle(display.Style{Fill: color.WithAlpha(.2)}, p, d.NodeRadius)
		return d.Text, d.Text
	}
	return d.Text, d.Dim
}

// drawDiscText writes a node's name into its disc, and below it as much of its term as can be read.
func (d *Drawing) drawDiscText(n *trace.Node, p display.Point, nameInk, detailInk display.RGBA) {
	const detailSizeMin, bareTermRadiusMin, twoDetailsRadiusMin = 9, 13, 36
	r := d.NodeRadius

	var main, detail string
	hasSpace := r >= TermRadiusMin
	switch {
	case !n.Up && d.Scene.Cursor.Events > 0:
		main = d.Run.Lang.Get("scene." + d.DownSymbolName(n))
	case n.Up && !d.Scene.Simplified && d.Layout.ShowsTerms():
		term := d.Run.ShownTerm(d.Scene.Cursor, n)
		main, detail = wording.TermLabel(d.Run, term)
		if short := wording.ShortTermLabel(d.Run, term); short != main {
			main = short
			if r >= twoDetailsRadiusMin { // the word gets a line of its own
				main, detail = d.Run.TermWord(), short
			}
		}
		if main != "" && !hasSpace {
			main = d.Run.TermText(term)
			hasSpace = r >= bareTermRadiusMin
		}
	}

	detailSize := math.Floor(min(display.Clamp(r*.36, 10, 15), 1.78*r/display.TextWidth(main, 1, display.Sans)))
	var details []string
	if main != "" && detailSize >= detailSizeMin && hasSpace {
		details = append(details, main)
		if detail != "" && r >= twoDetailsRadiusMin {
			details = append(details, detail)
			detailSize = min(detailSize, math.Floor(r*.3))
		}
	}

	name := d.Run.Name(n.ID)
	nameSize := math.Round(display.Clamp(min(r*.56, 1.7*r/display.TextWidth(name, 1, display.Sans)), 9, 24))
	isSmall := r < 22
	if isSmall && len(name) <= 2 {
		nameSize = min(math.Round(r*.9), 12)
	}
	if r < TermRadiusMin && len(details) > 0 {
		nameSize, detailSize = min(nameSize, 10), detailSizeMin
	}

	y := p.Y + nameSize*.36 - float64(len(details))*detailSize*.62
	if isSmall { // a small disc is too narrow further down
		y -= float64(len(details)) * 1.5
		detailSize = detailSizeMin
	}
	d.Label(display.Style{Fill: nameInk, FontSize: uint8(nameSize), Bold: true, Align: display.Middle}, p.X, y, name)
	for _, text := range details {
		y += detailSize * 1.2
		d.Label(display.Style{Fill: detailInk, FontSize: uint8(detailSize), Align: display.Middle}, p.X, y+1, text)
	}
}

// drawBadges draws the small symbols on the edge of a node that is up.
func (d *Drawing) drawBadges(n *trace.Node, p display.Point) {
	if n.Pause.IsSet() {
		badge := display.Polar(p, d.NodeRadius+ArcGap, -math.Pi/4)
		d.Circle(display.Style{Fill: d.Paper, Stroke: d.Danger, Width: 1.5}, badge, 9)
		d.drawPauseBars(badge, 8)
	}
	if n.Writing {
		d.drawDisk(p)
	}
	if n.Lies != nil {
		d.drawMask(p)
	}
}

// SurfaceColor returns the color of discs and boxes that stand out from the paper.
func (d *Drawing) SurfaceColor() display.RGBA {
	if d.Scene.Dark {
		return display.Opaque(0x181d24)
	}
	return display.White
}
