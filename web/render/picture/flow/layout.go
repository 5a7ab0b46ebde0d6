package flow

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// Sizes in pixels.
const (
	fontSizeMin                    = 11
	columnWidthMin, columnWidthMax = 64., 250.
	gutterWidth                    = 84.       // for times, on a wide surface
	labelPitchMin, markPitchMin    = 104., 48. // of columns beside sentences: with labels, and with marks only
	dotRadius                      = 3.5
	rowGap                         = 5.
	bandMargin                     = 4.
)

// grid holds the measures that depend only on the width and the number of nodes.
type grid struct {
	surfaceWidth float64
	width        float64 // more than surfaceWidth if the diagram scrolls sideways
	gutter       float64
	aside        float64 // where the columns end and the sentences of rounds begin; 0 if those are above their marks
	first, pitch float64 // the position of N1's column, and the distance to the next
	nodeCount    int
	fontSize     float64 // of titles; details are smaller if there is room for a difference
	arrowGap     float64 // below a row that sends messages
}

func newGrid(w float64, nodeCount int) grid {
	columns := float64(max(nodeCount, 1))
	g := grid{surfaceWidth: w, width: w, nodeCount: nodeCount, fontSize: fontSizeMin, arrowGap: 18}
	if nodeCount > 5 {
		g.width = max(w, columns*columnWidthMin)
	}
	if w >= 640 && w >= gutterWidth+columns*110 {
		g.gutter = gutterWidth
		g.fontSize = 13
		g.arrowGap = 30
	}
	g.pitch = min((g.width-g.gutter)/columns, columnWidthMax)
	g.first = (g.gutter+g.width)/2 - g.pitch*(columns-1)/2
	return g
}

// withAside returns the grid with room for sentences on the right, if columns of at least pitchMin leave enough.
// The times move there too.
func (g *grid) withAside(pitchMin float64) grid {
	const asideMin, asideWanted, margin = 280, 400, 16
	narrowed := *g
	columns := float64(max(g.nodeCount, 1))
	if room := g.surfaceWidth - 2*margin; room >= columns*pitchMin+asideMin {
		narrowed.pitch = display.Clamp((room-asideWanted)/columns, pitchMin, 1.75*pitchMin)
		narrowed.gutter = 0
		narrowed.first = margin + narrowed.pitch/2
		narrowed.aside = 2*margin + columns*narrowed.pitch
	}
	return narrowed
}

func (g *grid) x(id consensus.NodeID) float64 { return g.first + g.pitch*(float64(id)-1) }
func (g *grid) lineHeight() float64           { return g.fontSize + 3 }
func (g *grid) detailSize() float64           { return max(fontSizeMin, g.fontSize-1) }

// A row is the layout of a row of the diagram. Vertical positions are relative to its top.
type row struct {
	firstStep     int
	isPrologue    bool // it is a line about what precedes every step, so the faults of firstStep do not apply yet
	cells         []cell
	height        float64 // including the gap below it
	traceLen      int     // if not 0, the row must be laid out again when the trace has another length
	replacedCount int     // of its steps whose counts later ones have replaced
	heads         []head  // the nodes before its first step; computed on demand
}

// isCurrent reports whether a cached row still applies.
func (r *row) isCurrent(stepCount, replacedCount, traceLen int) bool {
	hasSameSteps := len(r.cells) == stepCount && r.replacedCount == replacedCount
	mayLackReply := r.traceLen != 0 && r.traceLen != traceLen
	return hasSameSteps && !mayLackReply
}

// A cell is the layout of a step.
type cell struct {
	caption
	box      display.Box // of its label or dot, where arrows begin and end
	lines    []line
	bottom   float64
	causeHue int
	isGuest  bool             // it is drawn as part of another cell, whose box it has
	sender   consensus.NodeID // of the arrow that ends here, or None

	description string // for screen readers; computed on demand
}

// A line is a line of text with its place.
type line struct {
	text   string
	box    display.Box
	size   float64
	isBold bool
	isNote bool // it is outside the label, and has its own hue
	hue    int
}

func textWidth(text string, size float64, isBold bool) float64 {
	if isBold {
		size *= display.BoldWidthFactor
	}
	return display.TextWidth(text, size, display.Sans)
}

// wrap breaks a text into lines like the given one, which are at most width wide. It cuts very long words and texts.
func (g *grid) wrap(like line, width float64) (lines []line) {
	const linesMax = 5
	if like.text == "" {
		return nil
	}
	for word := range strings.FieldsSeq(like.text) {
		like.isBold = like.isBold && (word[0] >= 0x80 || textWidth(word, like.size, true) <= width) // regular letters are narrower
	}
	if like.isBold {
		width /= display.BoldWidthFactor
	}
	texts := display.Wrap(like.text, width, like.size, display.Sans)
	if len(texts) > linesMax {
		texts = append(texts[:linesMax-1], strings.Join(texts[linesMax-1:], " "))
	}
	for _, text := range texts {
		like.text = display.Shorten(strings.Trim(text, " ·"), width, like.size, display.Sans)
		like.box = display.Box{W: textWidth(like.text, like.size, like.isBold), H: g.lineHeight()}
		if like.text != "" {
			lines = append(lines, like)
		}
	}
	return lines
}

func widest(lines []line) (width float64) {
	for i := range lines {
		width = max(width, lines[i].box.W)
	}
	return width
}

// span is the part of a row that belongs to one step. The spans of a row are disjoint, so no text can cover another.
type span struct{ left, right float64 }

func (s span) width() float64 { return s.right - s.left }

// center returns the position nearest to x at which something of a width can be centered.
func (s span) center(x, width float64) float64 {
	return display.Clamp(x, s.left+width/2, s.right-width/2)
}

// spanOf returns the span of a column. It reaches almost to the next lifeline, unless that has a step in the row too.
// taken holds the columns that do. The outer columns reach to the edges.
func (g *grid) spanOf(column consensus.NodeID, taken consensus.NodeSet) span {
	reach := func(neighbor consensus.NodeID) float64 {
		if taken.Has(neighbor) {
			return g.pitch/2 - 1
		}
		return g.pitch * .9
	}
	columnsEnd := cmp.Or(g.aside, g.width)
	s := span{left: g.gutter + 1, right: columnsEnd - 1}
	if column > 1 {
		s.left = g.x(column) - reach(column-1)
	}
	if int(column) < g.nodeCount {
		s.right = g.x(column) + reach(column+1)
	}
	return s
}

// row returns the layout of a row, with the steps that are shown at the cursor.
func (p *Picture) row(number int) *row {
	const cachedMax = 256
	run := p.key.run
	first, end := p.diagram.Row(number)
	steps := p.diagram.Steps[first:min(end, p.stepCount)]

	var taken consensus.NodeSet
	replacedCount := 0
	for i := range steps {
		if !steps[i].IsBand() {
			taken.Add(steps[i].Column)
		}
		if steps[i].IsReplaced(p.stepCount) {
			replacedCount++
		}
	}

	r := p.rows[number]
	if r != nil && r.isCurrent(len(steps), replacedCount, run.Len()) {
		return r
	}

	r = &row{firstStep: first, replacedCount: replacedCount}
	requestTop := 0.
	for i := range steps {
		s := &steps[i]
		if s.IsReplaced(p.stepCount) {
			s = s.WithoutCount()
		}
		c := cell{caption: captionOf(run, &p.diagram, s)}
		if s.IsSilent(p.stepCount) {
			c.causes, c.title, c.details = nil, "", nil
		}
		if p.diagram.Arrow(s.Cause).From != sequence.NoStep {
			sent, _ := run.MessageEvents(s.Cause)
			c.causeHue = messageHue(run, s.Cause)
			c.sender = run.Event(sent).Node
			if c.title != "" && p.hasDistantCause(s) {
				label := wording.SentLabel(run, s.Cause).Text
				c.causes = slices.Insert(c.causes, 0, run.Lang.Get("flow.gets", "label", label))
			}
		}

		if s.IsBand() {
			c.placeBand(&p.grid)
		} else {
			c.place(&p.grid, s.Column, p.grid.spanOf(s.Column, taken))
		}

		// The note of a request pushes its label down. A rival that came later must not seem to be first.
		if c.request.text != "" {
			c.moveDown(max(0, requestTop-c.box.Y))
			requestTop = c.box.Y
		}

		// The text of the reply comes with later events, so isCurrent must reject this layout once the trace has grown.
		if c.awaitsReply {
			r.traceLen = run.Len()
		}
		r.height = max(r.height, c.bottom+rowGap)
		if len(c.messages) > 0 {
			r.height = max(r.height, c.box.Y+c.box.H+p.grid.arrowGap)
		}
		r.cells = append(r.cells, c)
	}

	p.shareLabels(r, steps)
	if len(p.rows) >= cachedMax {
		clear(p.rows)
	}
	p.rows[number] = r
	return r
}

// hasDistantCause reports whether the message that ends at a step was delayed for so long that its label may be out of sight.
func (p *Picture) hasDistantCause(s *sequence.Step) bool {
	const rowsMax, latenciesMax = 6, 4
	from := &p.diagram.Steps[p.diagram.Arrow(s.Cause).From]
	delay := p.key.run.Event(s.Event).T - p.key.run.Event(from.Event).T
	return s.Row-from.Row > rowsMax && delay > latenciesMax*p.diagram.Latency()
}

// shareLabels moves the silent steps of a row to the label of their node, if it has one there.
func (p *Picture) shareLabels(r *row, steps []sequence.Step) {
	for i := range steps {
		if !steps[i].IsSilent(p.stepCount) {
			continue
		}
		host := slices.IndexFunc(steps, func(s sequence.Step) bool { return s.Column == steps[i].Column && !s.IsSilent(p.stepCount) })
		if c := &r.cells[i]; host >= 0 {
			c.box = r.cells[host].box
			c.isGuest = true
			// A later message must not look like a cause of the label, or a part of its quorum.
			wouldMislead := host < i && (steps[i].IsMinor || steps[host].Count.Of > 0)
			c.isLate = c.isLate || wouldMislead
		}
	}
}

// wordsOf implements [sequence.Diagram.Words]. A faded arrow is enough to say that a message is late, unless it reports a
// new value: on the label of a proposal, it would look as if the proposer had ignored that value.
func wordsOf(run *view.Run, d *sequence.Diagram, s *sequence.Step) []string {
	c := captionOf(run, d, s)
	words := slices.Concat(c.causes, []string{c.title}, c.details)
	late := run.Lang.Say(spec.LabelLate)
	saysLate := c.isLate && reportsNewValue(run, s.Cause)
	return slices.DeleteFunc(words, func(text string) bool { return text == "" || text == late && !saysLate })
}

// reportsNewValue reports whether a message is a promise with a value that its receiver may not have considered in that ballot.
func reportsNewValue(run *view.Run, message uint32) bool {
	const eventsMax = 256
	_, arrival := run.MessageEvents(message)
	if arrival < 0 {
		return false
	}

	promise := run.Event(arrival)
	info := run.MessageInfo(promise.MessageKind())
	reported := run.Index.Message(message).Payload
	isReport := info != nil && (info.Payload == spec.PayloadSlots || info.Payload == spec.PayloadRegister)
	if !isReport || reported.Count == 0 {
		return false
	}
	if reported.Count > 1 { // the index has only the first value
		return true
	}

	for i := max(0, arrival-eventsMax); i < arrival; i++ {
		e := run.Event(i)
		isInBallot := (e.Kind == trace.Send || e.Kind == trace.Deliver) && e.Node == promise.Node && e.Term == promise.Term
		if m := run.Index.Message(e.ID); isInBallot && m != nil && m.Payload == reported {
			return false
		}
	}
	return true
}

// stack adds lines below the cell's contents, centered on x.
func (c *cell) stack(lines []line, x float64) {
	for _, l := range lines {
		l.box.X, l.box.Y = x-l.box.W/2, c.bottom
		c.lines = append(c.lines, l)
		c.bottom += l.box.H
	}
}

func (c *cell) moveDown(dy float64) {
	c.box.Y += dy
	c.bottom += dy
	for i := range c.lines {
		c.lines[i].box.Y += dy
	}
}

func (c *cell) placeBand(g *grid) {
	c.bottom = 2 * bandMargin
	c.stack(g.wrap(line{text: c.title, size: g.detailSize()}, g.surfaceWidth-6*bandMargin), g.surfaceWidth/2)
	c.box = display.Box{X: bandMargin, Y: bandMargin, W: max(0, g.surfaceWidth-2*bandMargin), H: c.bottom}
	c.bottom += 2 * bandMargin
}

// place lays out a step in its column. Notes and details go beside the label if they fit there. Otherwise the
// request is above the label, the details are in it, and the reply is below.
func (c *cell) place(g *grid, column consensus.NodeID, s span) {
	const paddingMin, paddingY, margin = 2, 3, 7
	x := g.x(column)
	room := s.width() - 2*paddingMin

	var inside []line
	for _, text := range c.causes {
		inside = append(inside, g.wrap(line{text: text, size: g.detailSize()}, room)...)
	}
	inside = append(inside, g.wrap(line{text: c.title, size: g.fontSize, isBold: true}, room)...)
	request := g.wrap(line{text: c.request.text, hue: c.request.hue, size: g.detailSize(), isBold: true, isNote: true}, room)
	reply := g.wrap(line{text: c.reply.text, hue: c.reply.hue, size: g.detailSize(), isBold: true, isNote: true}, room)
	var details []line
	for _, text := range c.details {
		details = append(details, g.wrap(line{text: text, size: g.detailSize(), isNote: true}, room)...)
	}

	labelWidth := func() float64 {
		if len(inside) == 0 {
			return 2 * dotRadius
		}
		return min(widest(inside)+g.fontSize, s.width())
	}

	var left, right []line
	moveBeside := func(lines []line) (remaining []line) {
		needed := labelWidth()/2 + margin + widest(lines)
		center := s.center(x, labelWidth())
		fitsLeft := center-s.left >= needed
		fitsRight := s.right-center >= needed
		if len(inside) > 0 { // arrows meet a label on each side that faces other nodes
			fitsLeft = fitsLeft && column == 1
			fitsRight = fitsRight && int(column) == g.nodeCount
		}
		switch {
		case fitsLeft && (!fitsRight || c.sender > column): // away from the arrow
			left = append(left, lines...)
		case fitsRight:
			right = append(right, lines...)
		default:
			return lines
		}
		return nil
	}

	if details = moveBeside(details); len(inside) > 0 {
		for _, l := range details {
			l.isNote = false
			inside = append(inside, l)
		}
		details = nil
	}
	request = moveBeside(request)
	reply = moveBeside(reply)

	c.stack(request, s.center(x, widest(request)))
	if len(request) > 0 {
		c.bottom += paddingMin // the outline of a note would cut into the frame
	}

	top := c.bottom
	center := s.center(x, labelWidth())
	if len(inside) > 0 {
		c.bottom += paddingY
		c.stack(inside, center)
		c.box = display.Box{X: center - labelWidth()/2, Y: top, W: labelWidth(), H: c.bottom + paddingY - top}
	} else {
		c.box = display.BoxAround(display.Pt(x, top+g.lineHeight()/2), display.Pt(2*dotRadius, 2*dotRadius))
	}
	c.bottom = c.box.Y + c.box.H

	c.addBeside(left, top, func(width float64) float64 { return c.box.X - margin - width })
	c.addBeside(right, top, func(float64) float64 { return c.box.X + c.box.W + margin })
	c.stack(details, s.center(x, widest(details)))
	if len(reply) > 0 {
		c.bottom += paddingMin
	}
	c.stack(reply, s.center(x, widest(reply)))
}

// addBeside adds lines at the height of the label, but not above top. xOf returns where a line of a width begins.
func (c *cell) addBeside(lines []line, top float64, xOf func(width float64) float64) {
	for i, l := range lines {
		l.box.X = xOf(l.box.W)
		l.box.Y = max(top, c.box.Center().Y-float64(len(lines))*l.box.H/2) + float64(i)*l.box.H
		c.lines = append(c.lines, l)
		c.bottom = max(c.bottom, l.box.Y+l.box.H)
	}
}
