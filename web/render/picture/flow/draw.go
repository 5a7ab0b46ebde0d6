package flow

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// Sizes in pixels.
const (
	headerHeight   = 50.
	headLineHeight = 15. // below the header: who runs a node, or its tier
	nodeRadius     = 15.
	edgeHeight     = 30. // below the last row, where messages in flight grow
	bandRadius     = 5.  // of the corners of a band
)

// baselineShift is how far the baseline of a text is below its middle, as a share of the font size.
const baselineShift = .35

// hitAreaAlpha makes a shape nearly invisible. It only gives an element its extent.
const hitAreaAlpha = .004

// drawing is one frame of a Picture.
type drawing struct {
	picture.Context
	*Picture
	state    *trace.State
	window   display.Box // the part of the surface that scrolls
	placed   []placedRow // the rows in and near the window
	end      float64     // the bottom of the last row
	edgeRoom float64     // the height that stays free below it
	moves    []move
	evidence []int // the steps that a lesson points at
}

type placedRow struct {
	*row
	y float64
}

// Draw appends the picture to an open display list.
func (p *Picture) Draw(l *display.List, w, h float64, s *view.Scene) {
	if s.Run.Protocol != nil {
		p.draw(l, w, h, s)
	}
}

func (p *Picture) draw(l *display.List, w, h float64, s *view.Scene) *drawing {
	p.update(s, w)
	d := &drawing{
		Context: picture.Context{List: l, Theme: display.PageTheme(s.Dark), Scene: s, Run: s.Run},
		Picture: p, state: s.Run.State(s.Cursor.Events),
	}
	if s.IsForPrint {
		d.Theme = display.PanelTheme(s.Dark)
	}
	d.Layer(0)
	top := d.headsBottom()
	d.evidence = p.evidenceOf(s.Pointer)
	notice, isBehind := d.frame(display.Box{Y: top, W: w, H: d.placeMoves(h) - top})
	if notice.title != "" {
		d.drawBand(&notice, top, false)
	}
	strips := p.shownSummary()
	d.placeRows()
	heads := d.headsAtTop()
	d.state = s.Run.State(s.Cursor.Events) // the sentence of a band may have looked at another moment

	d.drawSummary(strips)
	if !p.isAllFolded() {
		d.drawWindow()
	}
	if heads == nil {
		heads = d.headsAt(s.Cursor)
		d.drawPresent(top)
	}

	d.Layer(1)
	d.drawWalker() // elements are reused in order, so only the first keeps the focus when a node is added
	for i := range heads {
		d.drawHead(&heads[i])
	}
	d.drawMoves()
	if !s.IsStill {
		d.drawOpeners(strips)
	}
	if isBehind {
		text := s.Run.Lang.Get("flow.latest")
		const width, height = 88, 30
		b := display.Box{X: w - (width + 8), Y: d.bottom() - (height + 6), W: width, H: height}
		latest := target{Box: b}
		if s.Selected.Line == 0 { // otherwise it picks nothing, which also unmarks the line
			latest.action = p.Follow
		}
		d.drawButton(&move{target: latest, testID: "flow-latest", text: text, description: text})
	}
	return d
}

// frame divides an area among a notice, the summary and the window. isBehind is set if the visitor holds the picture
// at another framing than the one that follows the cursor.
func (d *drawing) frame(area display.Box) (notice cell, isBehind bool) {
	if d.Scene.IsStill || !d.isSettled() { // a settled run leaves this room to the first rows
		d.edgeRoom = edgeHeight
	}

	if d.Scene.IsStill {
		notice, _ = d.frameStill(d.Scene, area.W, area.H)
	} else {
		notice = d.notice("", d.focus)
		d.height = max(1, area.H-notice.bottom)
		lag := d.lag(func(row int) float64 { return d.row(row).height })
		d.latest = d.moved(position{row: d.rowCount}, d.edgeRoom+rowGap-d.height-lag)
		d.trackSelection(d.Scene.Selected)
		following := d.following()
		if d.viewport.mode == modeFollowing {
			d.framing = following
		}
		isBehind = d.framing != following
	}
	above := notice.bottom + d.summaryHeight
	d.window = display.Box{Y: area.Y + above, W: area.W, H: max(1, area.H-above)}
	return notice, isBehind
}

func (d *drawing) drawWindow() {
	d.Clip(d.window.X, d.window.Y, d.window.W, d.window.H)
	d.drawPartitions()
	d.drawLifelines()
	arrows := d.arrows()
	d.drawShafts(arrows)
	d.drawSteps()
	d.drawEnds(arrows)
	d.drawEdge()
	d.drawRoutine()
	if isAllFolded := len(arrows) == 0 && d.summaryHeight > 0; isAllFolded && d.Scene.IsInteractive {
		d.drawFoldHint()
	}
	d.Unclip()
}

func (d *drawing) x(id consensus.NodeID) float64 { return d.grid.x(id) - d.viewport.left }
func (d *drawing) bottom() float64               { return d.window.Y + d.window.H }

func (d *drawing) isVisible(r placedRow) bool {
	return r.y+r.height-rowGap > d.window.Y && r.y < d.bottom()
}

// placeRows positions the rows in and around the window.
func (d *drawing) placeRows() {
	const margin = 12 // rows, whose arrows may cross the window
	first := max(d.fold, d.top.row-margin)
	d.end = d.window.Y + d.gap() - d.top.offset - d.heightOf(first, d.top.row)
	for i, below := first, 0; i < d.rowCount && below < margin; i++ {
		r := d.row(i)
		d.placed = append(d.placed, placedRow{r, d.end})
		d.end += r.height
		if d.end > d.bottom() {
			below++
		}
	}
}

// lag returns how far the window is behind the last row, so that new rows slide in. It depends only on the cursor.
// shift returns how far a new row moves the others up.
func (d *drawing) lag(shift func(row int) float64) (lag float64) {
	if d.Scene.Motionless || d.state.Manual {
		return 0
	}
	const rowsMax = 16
	slide := d.diagram.Latency() / 6
	for i := d.rowCount - 1; i >= max(0, d.rowCount-rowsMax) && lag < d.height; i-- {
		r := d.row(i)
		age := d.Scene.Cursor.T - d.Run.Event(d.diagram.Steps[r.firstStep].ShownAt).T
		if age >= slide {
			break
		}
		remaining := 1 - float64(age)/float64(slide)
		lag += shift(i) * remaining * remaining
	}
	return lag
}

// drawPartitions draws the walls between columns, and tints the columns by side where walls cannot separate them.
func (d *drawing) drawPartitions() {
	partitionOf := func(r placedRow) *sequence.Partition {
		if r.isPrologue {
			return &sequence.Partition{}
		}
		return d.diagram.PartitionAfter(&d.diagram.Steps[r.firstStep])
	}
	top := d.window.Y
	if len(d.placed) == 0 && d.stepCount > 0 {
		d.drawPartition(d.diagram.PartitionAfter(&d.diagram.Steps[d.stepCount-1]), top, d.bottom())
	}
	for i, r := range d.placed {
		bottom := d.bottom()
		if i+1 < len(d.placed) {
			if partitionOf(d.placed[i+1]) == partitionOf(r) {
				continue
			}
			bottom = min(bottom, d.placed[i+1].y+rowGap)
		}
		if bottom > top {
			d.drawPartition(partitionOf(r), top, bottom)
			top = bottom
		}
	}
}

func (d *drawing) drawPartition(p *sequence.Partition, top, bottom float64) {
	hues := [...]int{1, 4, 2, 5, 0, 7, 3, 6} // blue and orange first, which most color-blind readers can tell apart
	for i := range d.state.Nodes {
		id := d.state.Nodes[i].ID
		left := d.x(id) - d.grid.pitch/2
		if side := slices.IndexFunc(p.Sides, func(s consensus.NodeSet) bool { return s.Has(id) }); side >= 0 {
			color, _ := d.ColorsOfHue(hues[side%len(hues)])
			d.Rect(display.Style{Fill: color.WithAlpha(.11)}, left, top, d.grid.pitch, bottom-top, 0)
		}
		if p.Walls.Has(id) {
			d.Line(display.Style{Stroke: d.Danger.WithAlpha(.4), Width: 3}, left, top, left, bottom)
		}
	}
}

// drawLifelines draws each node's line, dashed while the node is down.
func (d *drawing) drawLifelines() {
	up := display.Style{Stroke: d.Dim.WithAlpha(.3), Width: 1.5}
	down := display.Style{Stroke: d.Dim.WithAlpha(.45), Width: 1, DashOn: 3, DashOff: 5}
	for i := range d.state.Nodes {
		n := &d.state.Nodes[i]
		d.drawVertical(d.x(n.ID), up, down, !n.Up, func(s *sequence.Step) bool { return s.Down.Has(n.ID) })
	}
}

// drawVertical draws a line down the window. It has the style on in the rows for which isOn holds, and below them if isOnNow.
func (d *drawing) drawVertical(x float64, off, on display.Style, isOnNow bool, isOn func(*sequence.Step) bool) {
	from := d.window.Y
	wasOn := false
	change := func(y float64, turnsOn bool) {
		if turnsOn == wasOn {
			return
		}
		y = display.Clamp(y, from, d.bottom())
		style := off
		if wasOn {
			style = on
		}
		if y > from {
			d.Line(style, x, from, x, y)
		}
		from, wasOn = y, turnsOn
	}
	if len(d.placed) == 0 {
		change(from, isOnNow)
	}
	for _, r := range d.placed {
		change(r.y, !r.isPrologue && isOn(&d.diagram.Steps[r.firstStep+len(r.cells)-1]))
	}
	change(d.end, isOnNow)
	change(d.bottom(), !wasOn)
}

func (d *drawing) drawSteps() {
	for _, r := range d.placed {
		if !d.isVisible(r) {
			continue
		}
		for i := range r.cells {
			d.drawStep(r.firstStep+i, &r.cells[i], r.y)
		}
		labeled := slices.IndexFunc(r.cells, func(c cell) bool { return c.title != "" })
		hasRoomForTime := d.grid.gutter != 0 || d.grid.aside != 0
		if labeled < 0 || !hasRoomForTime {
			continue
		}
		if s := &d.diagram.Steps[r.firstStep+labeled]; !s.IsBand() && s.Revealed == 0 {
			d.Label(display.Style{Fill: d.Dim, FontSize: fontSizeMin}, d.grid.sentenceSpan().left, r.y+15, wording.Clock(d.Run, d.Run.Event(s.Event).T))
		}
	}
}

func (d *drawing) drawStep(index int, c *cell, y float64) {
	s := &d.diagram.Steps[index]
	b := d.boxOf(index)
	origin := display.Pt(-d.viewport.left, y)

	switch {
	case c.isGuest:
	case s.IsBand():
		d.drawBand(c, y, d.isAlarming(s))
	case s.IsMinor && c.isLate:
		d.Circle(display.Style{Fill: d.Dim.WithAlpha(.3)}, b.Center(), dotRadius)
	case s.Kind == sequence.Loss:
		d.Cross(display.Style{Stroke: d.Danger, Width: 2, RoundEnds: true}, b.Center(), dotRadius+.5)
		d.drawLines(c.lines, origin, d.Text, noFrame)
	case c.title == "":
		d.Circle(display.Style{Fill: d.Dim}, b.Center(), dotRadius)
		d.drawLines(c.lines, origin, d.Text, noFrame)
	default:
		d.drawLines(c.lines, origin, d.drawLabel(c, b, s.Change == sequence.Fault), b)
	}

	isMarked := d.viewport.walkedStep == index+1
	if s.Kind != sequence.Quiet && b.Overlaps(d.window) {
		if isMarked || d.ownsLabel(c, b) {
			d.targets = append(d.targets, target{Box: b, pick: view.Pick{Step: s.Event + 1}})
		}
		isMarked = isMarked || d.Scene.Selected.Step == s.Event+1 || d.Scene.Hover.Step == s.Event+1
	}
	if isMarked || slices.Contains(d.evidence, index) {
		d.drawBox(display.Style{Stroke: d.Accent, Width: 2}, b.Grown(3))
	}
}

// ownsLabel reports whether a tap on label b picks the step of c although the keyboard is not at it. Of the steps that
// share a label, a tap picks the one that the keyboard is at, or else the label's own.
func (d *drawing) ownsLabel(c *cell, b display.Box) bool {
	return !c.isGuest && (d.viewport.walkedStep == 0 || d.boxOf(d.viewport.walkedStep-1) != b)
}

// cornerRadius returns the radius of the corners of a step's frame.
func cornerRadius(b display.Box) float64 { return min(b.H/2, 10) }

func (d *drawing) drawBox(style display.Style, b display.Box) {
	d.Rect(style, b.X, b.Y, b.W, b.H, cornerRadius(b))
}

// drawLabel draws the frame of a step, and returns the color for its text. Only a decision is solid. An arrow that
// cannot bend around a label fades before it reaches the frame, and shows through faintly.
func (d *drawing) drawLabel(c *cell, b display.Box, isFault bool) (ink display.RGBA) {
	color, inkOnColor := d.ColorsOfHue(c.hue)
	style := display.Style{Fill: d.Paper.WithAlpha(.5), Stroke: color, Width: 1.5}
	ink = d.TextOfHue(c.hue)
	if isFault {
		style.Stroke, ink = d.Danger, d.Danger
	} else if c.isDecision {
		style.Fill, ink = color, inkOnColor
	}
	d.drawBox(display.Style{Fill: d.Paper.WithAlpha(.8)}, display.Box{X: b.X - 1, Y: b.Y - 4, W: b.W + 2, H: b.H + 8})
	d.drawBox(style, b)
	return ink
}

var noFrame display.Box

// drawLines keeps the lines within the width of their frame, except for notes, which stand beside it.
func (d *drawing) drawLines(lines []line, origin display.Point, ink display.RGBA, frame display.Box) {
	for i := range lines {
		l := &lines[i]
		style := display.Style{Fill: ink, FontSize: uint8(l.size), Bold: l.isBold, Align: display.Middle}
		if l.isNote {
			style.Fill = d.TextOfHue(l.hue)
			style.Stroke, style.Width = d.Paper, 4
		}
		if at := origin.Add(l.box.Center()); at.X+l.box.W/2 > 0 && at.X-l.box.W/2 < d.grid.surfaceWidth {
			if l.isNote { // an arrow would show between the words like hyphens
				d.Rect(display.Style{Fill: d.Paper.WithAlpha(.8)}, at.X-l.box.W/2, at.Y-l.size/2, l.box.W, l.size, 0)
			} else if frame != noFrame {
				style = style.Within(l.text, frame.W)
				half := style.WidestWidth(l.text) / 2
				at.X = display.Clamp(at.X, frame.X+half, frame.X+frame.W-half)
			}
			d.Label(style, at.X, at.Y+l.size*baselineShift, l.text)
		}
	}
}

// isAlarming reports whether a step's band is red.
func (p *Picture) isAlarming(s *sequence.Step) bool {
	if s.Kind == sequence.Account {
		return view.IsAbsent(p.key.run.Event(s.Event).Fate())
	}
	return s.Change == sequence.Fault || s.Kind == sequence.Violation || s.Kind == sequence.Anomaly
}

func (d *drawing) drawBand(c *cell, y float64, isAlarming bool) {
	d.drawLines(c.lines, display.Pt(0, y), d.drawBandBox(c.box, y, isAlarming), c.box)
}

// drawBandBox draws the background of a band, and returns the color for its text.
func (d *drawing) drawBandBox(b display.Box, y float64, isAlarming bool) display.RGBA {
	ink := d.Dim
	if isAlarming {
		ink = d.Danger
	}
	d.Rect(display.Style{Fill: d.Paper.WithAlpha(.85)}, b.X, y+b.Y, b.W, b.H, bandRadius)
	d.Rect(display.Style{Fill: ink.WithAlpha(.1)}, b.X, y+b.Y, b.W, b.H, bandRadius)
	return ink
}

// drawNotice draws a band that is not a step.
func (d *drawing) drawNotice(text string, y float64) {
	c := cell{caption: caption{title: text}}
	c.placeBand(&d.grid)
	d.drawBand(&c, y, false)
}

// isSettled reports whether the run is about a single decision, a node knows the chosen value, and no request waits.
func (d *drawing) isSettled() bool {
	if d.state.Manual || !d.Run.IsSingleDecision(d.state) {
		return false
	}

	eventCount := d.Scene.Cursor.Events
	isWaiting := func(r view.RequestRecord) bool { return int(r.InvokeEvent) < eventCount && !r.EndsBefore(eventCount) }
	return d.state.NodesWhere(view.KnowsDecision).Len() > 0 && !slices.ContainsFunc(d.Run.Index.Requests, isWaiting)
}

// drawEdge says below the last row why no new one appears, unless none is expected.
func (d *drawing) drawEdge() {
	if d.isSettled() {
		return
	}

	if lull, isLong := d.diagram.LullAfter(d.stepCount, d.Scene.Cursor); isLong && !d.state.Manual && d.end < d.bottom() {
		d.drawNotice(lullText(d.Run, lull), d.end)
	} else if d.stepCount == 0 {
		d.drawNotice(d.Run.Lang.Get("flow.empty"), d.end)
	}
}

// drawFoldHint says where the messages are. It stands below the band of drawEdge, or covers it if there is no room.
func (d *drawing) drawFoldHint() {
	c := cell{caption: caption{title: d.Run.Lang.Get("sofar.hint")}}
	c.placeBand(&d.grid)
	y := d.end + edgeHeight
	if y+c.box.H > d.bottom() {
		y = d.end
	}
	d.Rect(display.Style{Fill: d.Paper}, c.box.X, y+c.box.Y, c.box.W, c.box.H, 0)
	d.drawLines(c.lines, display.Pt(0, y), d.Accent, noFrame)
}

// drawWalker adds the element with which the keyboard and screen readers walk the steps; see Picture.Walk. The steps
// themselves are on the canvas, because they move.
func (d *drawing) drawWalker() {
	if d.stepCount == 0 || d.isAllFolded() {
		d.Group() // keeps its place among the elements
		d.Ungroup()
		return
	}
	number := d.keyboardStep()
	s := &d.diagram.Steps[number-1]
	r := d.row(s.Row)
	c := &r.cells[number-1-r.firstStep]
	if c.description == "" {
		c.description = describeStep(d.Run, &d.diagram, s)
	}
	at := d.window.Center()
	if len(d.placed) > 0 {
		at = d.boxOf(number - 1).Center()
	}
	d.Group("data-testid", "flow-steps", "role", "slider", "tabindex", "0", "aria-orientation", "vertical",
		"aria-label", d.Run.Lang.Get("flow.steps"), "aria-valuetext", c.description,
		"aria-valuemin", "1", "aria-valuemax", strconv.Itoa(d.stepCount), "aria-valuenow", strconv.Itoa(number),
		"data-at", pointAttribute(at), "style", "pointer-events:none;outline-offset:-3px")
	d.Rect(display.Style{Fill: d.Paper.WithAlpha(hitAreaAlpha)}, d.window.X, d.window.Y, d.window.W, d.window.H, 0)
	d.Ungroup()
}

// pointAttribute returns the place at which the keyboard taps an element.
func pointAttribute(p display.Point) string {
	return strconv.Itoa(int(p.X)) + " " + strconv.Itoa(int(p.Y))
}
