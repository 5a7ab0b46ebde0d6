package timeline

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
)

// An overview and a file have notes above their lanes: faults, actions and captions. A note whose text has no room there
// gets a number, and a line in the legend below the lanes.

type noteKind int

const (
	noteFault noteKind = iota
	noteAction
	noteCaption
	noteKindCount
)

type note struct {
	period                 // from its first beginning to its last end
	times  []faults.Period // more than one if it repeats
	kind   noteKind
	text   string
	number int // from 1; 0 if the text itself is shown
	row    int
	labelX float64 // where its text or its number begins
}

// Sizes in pixels.
const (
	noteFontSize, noteRowHeight = 11, 19.
	textFontSize, lineHeight    = 12, 16. // of the legend, and of the sentences above a file
	numberWidth                 = 17.
	legendX                     = picture.RowNameX + numberWidth + 4
)

// labeledRowsMax is the number of rows up to which notes keep a text that is longer than their duration.
const labeledRowsMax = 6

// notesOf returns the notes of a scene from a moment up to a cursor, in the order of time.
func (x *EventIndex) notesOf(s *view.Scene, from consensus.Time, at view.Cursor) (notes []note) {
	var captions []note
	if s.TimelineMarkers != nil {
		for _, c := range playback.Subtitles(s.Run.Lang, *s.TimelineMarkers, from, at.T) {
			i := slices.IndexFunc(captions, func(n note) bool { return n.text == c.Text })
			if i < 0 {
				i, captions = len(captions), append(captions, note{kind: noteCaption, text: c.Text})
			}
			captions[i].times = append(captions[i].times, faults.Period{From: c.At, To: c.At})
		}
	}

	for _, f := range x.changes.Between(from, at.T, at.Events) {
		for len(captions) > 0 && captions[0].times[0].From < f.Periods[0].From {
			notes, captions = append(notes, captions[0]), captions[1:]
		}
		i := f.Events[0]
		notes = append(notes, note{period: period{event: i}, times: f.Periods, kind: kindOfChange(s.Run.Event(i)), text: narrate.FaultLabel(s.Run, &f)})
	}
	notes = append(notes, captions...)

	for i := range notes {
		n := &notes[i]
		if n.from, n.to = n.times[0].From, n.times[len(n.times)-1].To; len(n.times) > 1 {
			text := strings.TrimSuffix(n.text, s.Run.Lang.Get("list.stop"))
			n.text = s.Run.Lang.Get("overview.repeats", "what", text, "n", strconv.Itoa(len(n.times)))
		}
	}
	return notes
}

func kindOfChange(e *trace.Event) noteKind {
	switch e.Kind {
	case trace.Operate, trace.Refused, trace.Option, trace.Switch:
		return noteAction
	case trace.Parameter:
		if p := scenario.Parameter(e.Setting()); p == scenario.Pace || p == scenario.Patience {
			return noteAction
		}
	}
	return noteFault
}

// arrangeNotes puts notes into rows, and returns the number of rows. If that exceeds rowsMax, it tries numbers instead.
func (a *axes) arrangeNotes(notes []note, rowsMax int) (rowCount int) {
	if rowCount = a.packNotes(notes, false); rowCount > min(rowsMax, labeledRowsMax) {
		rowCount = a.packNotes(notes, true)
	}
	return min(rowCount, rowsMax)
}

// packNotes puts each note into the first row of its kind that has room. Faults get the top rows, so they are the last to
// lack one. With isTight, a text must fit within the duration of its note.
func (a *axes) packNotes(notes []note, isTight bool) (rowCount int) {
	var rowEnds [noteKindCount][]float64
	numberCount := 0

	for i := range notes {
		n := &notes[i]
		left, right := a.x(max(n.from, a.Start)), a.x(n.to)
		width := display.Style{FontSize: noteFontSize}.WidestWidth(n.text) + 8

		inside := right - left
		if len(n.times) > 1 { // a text would hide the repetitions
			inside = 0
		}

		n.number = 0
		if n.kind == noteCaption || isTight && width > inside || width > max(left-picture.RowNameX, inside, a.w-right) {
			numberCount++
			n.number, width = numberCount, numberWidth
		}

		switch {
		case n.kind == noteCaption:
			n.labelX = min(left-width/2, a.w-width)
		case width <= inside:
			n.labelX = left
		case right+width <= a.w:
			n.labelX = right
		default:
			n.labelX = max(0, left-width)
		}

		ends := &rowEnds[n.kind]
		if n.row = slices.IndexFunc(*ends, func(end float64) bool { return end <= min(left, n.labelX) }); n.row < 0 {
			n.row, *ends = len(*ends), append(*ends, 0)
		}
		(*ends)[n.row] = max(right, n.labelX+width)
	}

	for kind, ends := range rowEnds {
		for i := range notes {
			if notes[i].kind == noteKind(kind) {
				notes[i].row += rowCount
			}
		}
		rowCount += len(ends)
	}
	return rowCount
}

// legendLine is a line of text below the lanes.
type legendLine struct {
	note     *note // whose number stands before it, or nil
	text     string
	isRemark bool
}

// legendOf returns the texts of the notes that have numbers. On the page, each gets only one line.
func (d *Timeline) legendOf(s *view.Scene) (lines []legendLine) {
	run, w := s.Run, d.frame.w
	for i := range d.frame.notes {
		n := &d.frame.notes[i]
		if n.number == 0 {
			continue
		}

		when := run.Setup.FormatMoment(n.from)
		if n.to > n.from {
			when += " – " + run.Setup.FormatMoment(n.to)
		}
		text := n.text
		if d.axes.isOverview { // a shorter range would need more decimals
			text = run.Lang.Get("list.value", "name", when, "value", text)
		}

		wrapped := wrap(text, w-legendX, textFontSize)
		if !s.IsForPrint && len(wrapped) > 1 {
			wrapped = []string{wrapped[0] + "…"}
		}

		lines = append(lines, legendLine{note: n, text: wrapped[0]})
		for _, text := range wrapped[1:] {
			lines = append(lines, legendLine{text: text})
		}
	}

	if s.TimelineTexts != nil {
		for _, remark := range s.TimelineTexts.Remarks {
			for _, text := range wrap(remark, w, textFontSize) {
				lines = append(lines, legendLine{text: text, isRemark: true})
			}
		}
	}
	return lines
}

// hueOf returns the hue of a note; see display.Theme.ColorsOfHue.
func hueOf(n *note) int {
	if n.kind == noteFault {
		return faultHue
	}
	return grayHue
}

// drawNotes draws the notes in their rows. Those beyond the last row are only a line along the top of the lanes.
func (d *drawing) drawNotes() {
	for i := range d.frame.notes {
		n := &d.frame.notes[i]
		color, _ := d.ColorsOfHue(hueOf(n))
		if n.row >= d.frame.rowCount {
			for _, p := range n.times {
				left, width, _ := d.extent(p.From, p.To)
				d.Rect(display.Style{Fill: color}, left, d.headerHeight, max(2, width), 2, 0)
			}
			continue
		}

		y := d.frame.notesTop + (float64(n.row)+.5)*noteRowHeight
		d.drawTimesOfNote(n, y)
		if n.kind != noteCaption {
			d.eventMarks = append(d.eventMarks, eventMark{n.event, display.Pt(n.labelX+numberWidth/2, y)})
		}

		if n.number > 0 {
			d.drawNumber(n, display.Pt(n.labelX+numberWidth/2, y))
		} else {
			style, x := display.Style{Fill: d.TextOfHue(hueOf(n)), FontSize: noteFontSize}, n.labelX+5
			if left := d.x(max(n.from, d.Start)); n.labelX < left { // it ends at its bar, however narrow the reader's font is
				style.Align, x = display.End, left-5
			}
			d.Label(style, x, y+4, n.text)
		}
	}
}

// drawTimesOfNote draws a bar for each time at which a note holds, at most one for each pixel. A line joins them.
func (d *drawing) drawTimesOfNote(n *note, y float64) {
	color, _ := d.ColorsOfHue(hueOf(n))
	thin := display.Style{Stroke: color.WithAlpha(.5), Width: 1}
	if len(n.times) > 1 && n.kind != noteCaption {
		d.Line(thin, d.x(max(n.from, d.Start)), y, d.x(n.to), y)
	}

	nextX := 0.
	for _, p := range n.times {
		left, width, _ := d.extent(p.From, p.To)
		if width = max(2, width); left+width < nextX {
			continue
		}
		nextX = left + width + 1

		if p.From == p.To {
			d.Line(thin, left, d.headerHeight, left, d.h-d.timeAxisHeight)
		}
		if n.kind != noteCaption {
			d.Rect(display.Style{Fill: color.WithAlpha(.14), Stroke: color, Width: 1}, left, y-8, width, 16, min(3, width/2))
		}
	}
}

func (d *drawing) drawNumber(n *note, p display.Point) {
	fill, ink := d.ColorsOfHue(hueOf(n))
	if n.kind == noteCaption {
		fill, ink = d.Text, d.Paper
	}

	text := strconv.Itoa(n.number)
	d.Circle(display.Style{Fill: fill}, p, 7.5)
	d.Label(display.Style{Fill: ink, FontSize: 10, Align: display.Middle}.Within(text, 14), p.X, p.Y+3.5, text)
}

func (d *drawing) drawLegend() {
	y := d.h
	for _, line := range d.frame.legend {
		y += lineHeight
		if line.note != nil {
			d.drawNumber(line.note, display.Pt(picture.RowNameX+numberWidth/2, y-4))
		}

		style, x := display.Style{Fill: d.Text, FontSize: textFontSize}, legendX
		if line.isRemark {
			style.Fill, x = d.Dim, picture.RowNameX
		}
		d.Label(style.Within(line.text, d.frame.w-x), x, y, line.text)
	}
}
