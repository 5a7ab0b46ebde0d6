package flow

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/render/model/sequence"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
	"parley/web/render/text/rounds"
)

// A summary is what stands above the fold, oldest first.
type summary []*strip

// A strip is the layout of a round's line, or of a band between lines. It is a row with one cell, and its step is the
// one whose partition and crashed nodes it shows.
type strip struct {
	row
	round  *rounds.Line // nil for a band
	steps  []int        // of a band
	marksY float64
	opens  int  // the step that a tap leads to
	isHarm bool // the band reports what faults have led to
}

// summaryKey holds what a summary depends on, apart from the grid and the texts.
type summaryKey struct {
	fold, foldEvent, fromEvent int
	version                    int // of the story
	cutsArrow, isStill         bool
	height                     float64
}

func (s summary) height() (h float64) {
	for _, st := range s {
		h += st.height
	}
	return h
}

// withoutRepeats leaves out failures that follow another one, oldest first, as far as height h requires.
func (s summary) withoutRepeats(h float64) (kept summary) {
	excess := s.height() - h
	followsFailure := false
	for _, st := range s {
		isFailure := st.round != nil && st.round.IsFailure
		if isFailure && followsFailure && excess > 0 {
			excess -= st.height
		} else {
			kept = append(kept, st)
		}
		isInconclusive := st.round != nil && !st.round.IsSolid
		followsFailure = isFailure || followsFailure && isInconclusive
	}
	return kept
}

// last returns the newest strips that fit into height h.
func (s summary) last(h float64) summary {
	for excess := s.height() - h; excess > 0 && len(s) > 0; s = s[1:] {
		excess -= s[0].height
	}
	return s
}

// keepsBand reports whether a step is shown above the fold.
func keepsBand(s *sequence.Step) bool {
	return isChange(s) || s.IsBand() && s.Kind != sequence.Quiet
}

func isChange(s *sequence.Step) bool { return s.Change != sequence.NoChange }

// bandsAbove returns the steps above a fold that keep their bands.
func (p *Picture) bandsAbove(fold int) []int {
	for ; p.indexedCount < p.stepCount; p.indexedCount++ {
		if keepsBand(&p.diagram.Steps[p.indexedCount]) {
			p.bands = append(p.bands, p.indexedCount)
		}
	}
	end := p.stepsAbove(fold)
	from, _ := slices.BinarySearch(p.bands, min(end, p.diagram.CountAt(p.fromEvent)))
	to, _ := slices.BinarySearch(p.bands, end)
	return p.bands[from:to]
}

// summaryAbove returns the summary of the rows above a fold, as it reads when the rows before end are shown. It goes
// back only as far as the picture can need.
func (p *Picture) summaryAbove(fold, end int) summary {
	const cachedMax = 64
	event, _ := p.foldEvent(fold)
	key := summaryKey{fold, event, p.fromEvent, p.storyAt(end).Version(), p.cutsArrow(fold, end), p.isStill, p.height}
	s, ok := p.summaries[key]
	if !ok {
		if len(p.summaries) >= cachedMax {
			clear(p.summaries)
		}
		lines := p.storyAt(end).Before(event, key.cutsArrow)
		s = p.summarize(lines, p.bandsAbove(fold))
		p.summaries[key] = s
	}
	return s
}

// shownSummary returns the strips of the framing.
func (p *Picture) shownSummary() summary {
	if p.summaryHeight == 0 {
		return nil
	}
	s := p.summaryAbove(p.fold, p.rowCount)
	if p.isStill {
		s = s.withoutRepeats(p.summaryHeight)
	}
	return s.last(p.summaryHeight)
}

// summarize interleaves lines with bands.
func (p *Picture) summarize(lines rounds.Excerpt, bands []int) (s summary) {
	const skippedMax = 8 // of the rounds that end before a still begins; an older one may reach into it
	reach := p.height
	if p.isStill { // it may leave out most of its lines
		reach *= 16
	}

	i := lines.Len() - 1
	hasOlder := func() bool { return i >= 0 || len(bands) > 0 }
	h := 0.
	skipped := 0
	for hasOlder() && h <= reach && skipped < skippedMax {
		begins := -1
		if i >= 0 {
			begins = lines.First(i)
		}
		if n := p.countSharingBand(bands, begins); n > 0 {
			s = append(s, p.bandStrip(bands[len(bands)-n:]))
			bands = bands[:len(bands)-n]
		} else {
			round := lines.Line(i)
			i--
			if round.Last < p.fromEvent {
				skipped++
				continue
			}
			s = append(s, p.roundStrip(&round))
		}
		h += s[len(s)-1].height
	}

	slices.Reverse(s)
	return s
}

// countSharingBand returns how many of the last steps form one band after an event. Only changes of one color share a band.
func (p *Picture) countSharingBand(steps []int, event int) (n int) {
	const changesMax = 3
	for _, i := range slices.Backward(steps) {
		s := &p.diagram.Steps[i]
		hasOtherColor := n > 0 && s.Change != p.diagram.Steps[steps[len(steps)-1]].Change
		if s.Event <= event || n == changesMax || hasOtherColor {
			break
		}
		if !isChange(s) {
			return max(n, 1)
		}
		n++
	}
	return n
}

// addSentence lays out a strip's text in a span. Its first boldLen bytes are emphasized.
func (c *cell) addSentence(g *grid, text string, boldLen int, s span) {
	size := g.detailSize()
	boldRest := text[:boldLen] // what has yet to be placed
	c.description = text
	// The text is wrapped as if it were regular, so reserve what bold adds: at most as much as for a full line.
	boldExtra := min(textWidth(boldRest, size, true)-textWidth(boldRest, size, false), s.width()*(1-1/display.BoldWidthFactor))
	for _, l := range g.wrap(line{text: text, size: size}, s.width()-boldExtra) {
		boldEnd := 0
		if strings.HasPrefix(l.text, boldRest) || strings.HasPrefix(boldRest, l.text) {
			boldEnd = min(len(boldRest), len(l.text))
		}
		boldRest = strings.TrimLeft(boldRest[boldEnd:], " ·") // wrapping drops the separator at a break
		x := s.left
		for i, part := range []string{l.text[:boldEnd], l.text[boldEnd:]} {
			l.text = part
			l.isBold = i == 0
			l.box.W = textWidth(l.text, size, l.isBold)
			l.box.X, l.box.Y = x, c.bottom
			x += l.box.W
			if l.text != "" {
				c.lines = append(c.lines, l)
			}
		}
		c.bottom += l.box.H
	}
}

// sentenceSpan returns where sentences are: beside the columns, or else across them.
func (g *grid) sentenceSpan() span {
	const margin = 10
	return span{g.aside + margin, g.surfaceWidth - margin}
}

func (p *Picture) newStrip(c *cell, step int) *strip {
	const marginY = 2
	c.box = display.Box{X: bandMargin, Y: marginY, W: max(0, p.grid.surfaceWidth-2*bandMargin), H: c.bottom - 2*marginY}
	return &strip{row: row{firstStep: step, cells: []cell{*c}, height: c.bottom}, opens: step}
}

func (p *Picture) bandStrip(steps []int) *strip {
	const padding = 5
	run := p.key.run
	last := steps[len(steps)-1]
	var texts []string
	for _, i := range steps {
		s := &p.diagram.Steps[i]
		text := captionOf(run, &p.diagram, s).title
		switch s.Kind {
		case sequence.Lifecycle:
			text = run.Name(s.Column) + " " + text
		case sequence.Loss:
			text = narrate.Sentence(run, s.Event)
		}
		texts = append(texts, strings.TrimSuffix(text, run.Lang.Get("list.stop")))
	}
	c := cell{bottom: padding}
	text := strings.Join(slices.Compact(texts), " · ")
	s := p.grid.sentenceSpan()
	// A band has no marks, so a long text can reach across the columns.
	s.left = max(s.left-p.grid.aside, min(s.left, s.right-textWidth(text, p.grid.detailSize(), false)-1))
	c.addSentence(&p.grid, text, 0, s)
	c.bottom += padding
	st := p.newStrip(&c, last)
	st.steps = steps
	st.opens = steps[0]
	st.isHarm = !isChange(&p.diagram.Steps[last]) && p.isAlarming(&p.diagram.Steps[last])
	return st
}

func (p *Picture) roundStrip(round *rounds.Line) *strip {
	const marksHeight = 19
	sentence := round.Sentence
	above, below := 5., 5.
	if p.grid.aside == 0 {
		above, below = 1, marksHeight
		if textWidth(sentence.String(), p.grid.detailSize(), true) > p.grid.sentenceSpan().width() {
			sentence = round.Brief
		}
	}
	c := cell{bottom: above}
	// Punctuation has the style of the word before it.
	text := sentence.String()
	c.addSentence(&p.grid, text, len(text)-len(strings.TrimLeft(sentence.Tail, ":,.：，。")), p.grid.sentenceSpan())
	c.bottom += below
	c.description = p.key.run.Lang.Clauses(round.Sentence.String(), p.key.run.Names(round.Nodes))
	st := p.newStrip(&c, max(0, p.diagram.CountAt(round.First+1)-1))
	st.round = round
	st.marksY = c.bottom / 2
	st.isPrologue = p.diagram.CountAt(round.First+1) == 0
	if p.grid.aside == 0 {
		st.marksY = c.bottom - marksHeight/2 - 1
	}
	return st
}

// drawSummary draws the strips above the window, and the fold.
func (d *drawing) drawSummary(s summary) {
	if len(s) == 0 {
		return
	}

	above := *d
	above.window.Y = d.window.Y - s.height()
	above.window.H = s.height()
	above.placed = make([]placedRow, len(s))
	above.end = above.window.Y
	for i, st := range s {
		above.placed[i] = placedRow{&st.row, above.end}
		above.end += st.height
	}

	above.drawPartitions()
	above.drawLifelines()
	for i, st := range s {
		d.drawStrip(st, above.placed[i].y)
	}
	if !d.isAllFolded() {
		d.drawFold(d.window.Y)
	}
}

// drawFold marks the place where something is left out.
func (d *drawing) drawFold(y float64) {
	d.Line(display.Style{Stroke: d.Dim.WithAlpha(.45), Width: 1, DashOn: 4, DashOff: 4}, 0, y, d.window.W, y)
}

func (d *drawing) drawStrip(st *strip, y float64) {
	c := &st.cells[0]
	ink := d.Dim
	switch {
	case st.round != nil:
		d.drawMarks(st.round, y+st.marksY)
	case st.isHarm:
		d.Rect(display.Style{Fill: d.Danger}, c.box.X, y+c.box.Y, c.box.W, c.box.H, bandRadius)
		ink = d.Paper
	default:
		ink = d.drawBandBox(c.box, y, d.isAlarming(&d.diagram.Steps[st.firstStep]))
	}
	if st.round != nil && d.grid.aside == 0 { // lifelines would cross the words
		for i := range c.lines {
			b := c.lines[i].box
			d.Rect(display.Style{Fill: d.Paper.WithAlpha(.85)}, b.X, y+b.Y, b.W, b.H, 0)
		}
	}
	for i := range c.lines {
		l := &c.lines[i]
		style := display.Style{Fill: ink, FontSize: uint8(l.size)}
		x := l.box.X
		if l.isBold {
			style.Fill, style.Bold = d.TextOfHue(st.round.Hue), true
		}
		if st.round == nil { // the text stays on its band
			style = style.Within(l.text, c.box.W)
			x = min(x, c.box.X+c.box.W-style.WidestWidth(l.text))
		}
		style.Continues = i > 0 && c.lines[i-1].box.Y == l.box.Y
		d.Label(style, x, y+l.box.Center().Y+l.size*baselineShift, l.text)
	}
}

// drawMarks draws a mark for each node that took part in a round, and the line that joins them.
func (d *drawing) drawMarks(round *rounds.Line, y float64) {
	color, _ := d.ColorsOfHue(round.Hue)
	joint := display.Style{Stroke: color, Width: 1.2, DashOn: 4, DashOff: 3}
	if round.IsSolid {
		joint = display.Style{Stroke: color, Width: 2.5}
	}
	if nodes := round.Nodes.Minus(round.Apart).Members(); len(nodes) > 1 && round.Kind != rounds.Deletion {
		d.Line(joint, d.x(nodes[0]), y, d.x(nodes[len(nodes)-1]), y)
	}
	for _, id := range round.Nodes.Members() {
		d.drawMark(round, id, display.Pt(d.x(id), y))
	}
	for _, id := range round.Refusers.Members() {
		d.drawWord(display.Pt(d.x(id), y), d.Run.Lang.Get("flow.no"))
	}
}

// drawWord draws a word on a lifeline, in place of a mark.
func (d *drawing) drawWord(at display.Point, text string) {
	d.drawBox(display.Style{Fill: d.Paper}, display.BoxAround(at, display.Pt(textWidth(text, fontSizeMin, true)+6, 14)))
	d.Label(display.Style{Fill: d.Dim, FontSize: fontSizeMin, Bold: true, Align: display.Middle}, at.X, at.Y+fontSizeMin*baselineShift, text)
}

// drawOffice draws a crown, which is struck out if the node no longer leads.
func (d *drawing) drawOffice(at display.Point, leads bool) {
	b := display.BoxAround(at, display.Pt(18, 12))
	color := d.Text
	if !leads {
		color = d.Dim.WithAlpha(.45)
	}
	d.DrawCrown(b, color)
	if !leads {
		d.Line(display.Style{Stroke: d.Dim, Width: 1.5, RoundEnds: true}, b.X, b.Y+b.H+1, b.X+b.W, b.Y-1)
	}
}

// drawMark draws a square for an entry, as in the logs, and a circle for a vote or a note.
func (d *drawing) drawMark(round *rounds.Line, id consensus.NodeID, at display.Point) {
	color, _ := d.ColorsOfHue(round.Hue)
	switch round.Kind {
	case rounds.Office:
		d.drawOffice(at, round.IsSolid)
		return
	case rounds.Request: // a dot would look like the only copy
		d.drawWord(at, display.Shorten(d.Run.Name(round.Client), d.grid.pitch, fontSizeMin, display.Sans))
		return
	}

	style := display.Style{Fill: d.Paper, Stroke: color, Width: 1.5}
	r := 5.
	if round.IsSolid && round.Kind != rounds.Deletion {
		style.Fill = color
	}
	if round.Reporters.Has(id) {
		reported, _ := d.ColorsOfHue(round.ReportedHue)
		d.Circle(display.Style{Fill: d.Paper, Stroke: reported, Width: 2}, at, 8.5)
		r = 4.5
	} else if id == round.Owner {
		r = 7
	}

	if round.Kind != rounds.Replication && round.Kind != rounds.Deletion {
		d.Circle(style, at, r)
		return
	}
	d.Rect(style, at.X-r, at.Y-r, 2*r, 2*r, 2.5)
	if round.Kind == rounds.Deletion {
		d.Line(display.Style{Stroke: d.Danger, Width: 2, RoundEnds: true}, at.X-r-2, at.Y+r+2, at.X+r+2, at.Y-r-2)
	}
}

// drawOpeners lays a button over each strip, which opens its messages and passes the focus to the walker.
func (d *drawing) drawOpeners(s summary) {
	y := d.window.Y - s.height()
	for _, st := range s {
		b := d.drawOpener(st, y, "data-testid", "flow-round", "tabindex", "0", "aria-expanded", "false")
		d.targets = append(d.targets, target{Box: b, action: func() { d.walkTo(st.opens) }})
		y += st.height
	}
}

// drawOpener lays a button over a strip, and returns its place.
func (d *drawing) drawOpener(st *strip, y float64, attributes ...string) display.Box {
	b := display.Box{Y: y, W: d.window.W, H: st.height}
	d.Group(append(attributes, "role", "button", "aria-label", st.cells[0].description,
		"data-at", pointAttribute(b.Center()), "style", "cursor:pointer;outline-offset:-2px")...)
	d.Rect(display.Style{Fill: d.Paper.WithAlpha(hitAreaAlpha)}, b.X, b.Y, b.W, b.H, 0)
	d.Ungroup()
	return b
}
