package timeline

import (
	"parley/consensus"
	"parley/web/render/picture/display"
)

// A bar is a period in a lane of an overview.
type bar struct {
	left, right float64
	style       display.Style
	ink         display.RGBA
	texts       []string // the first that fits is shown
	sign        status   // isDown and isPaused have a sign that stands in for the text
	key         string   // names the text that explains its kind below a file
}

// barKey is a kind of bar that a drawing has.
type barKey struct {
	text      string // see bar.key
	isLabeled bool   // one of these bars has words that explain it
}

// extent returns where the visible part of a period is, if it has one.
func (d *drawing) extent(from, to consensus.Time) (left, width float64, ok bool) {
	from, to = max(from, d.Start), min(to, d.rightEdgeTime())
	return d.x(from), max(1, d.x(to)-d.x(from)), from <= to
}

// addBar adds a solid bar above those of the current lane, if some of it is visible.
func (d *drawing) addBar(from, to consensus.Time, fill, ink display.RGBA, texts ...string) *bar {
	left, width, ok := d.extent(from, to)
	if !ok {
		return new(bar)
	}
	d.bars = append(d.bars, bar{left: left, right: left + width, style: display.Style{Fill: fill}, ink: ink, texts: texts})
	return &d.bars[len(d.bars)-1]
}

// addPaleBar is like addBar, for a bar with an outline in a hue.
func (d *drawing) addPaleBar(from, to consensus.Time, hue int, texts ...string) *bar {
	color, _ := d.ColorsOfHue(hue)
	b := d.addBar(from, to, color.WithAlpha(.14), d.TextOfHue(hue), texts...)
	b.style.Stroke, b.style.Width = color, 1
	return b
}

// drawBars draws the bars of the current lane at a height, and begins the next lane.
func (d *drawing) drawBars(y float64) {
	height := display.Clamp(d.laneHeight-3, 3, 20)
	for i := range d.bars {
		b := &d.bars[i]
		width := max(1, b.right-b.left-1) // the gap parts it from the next one
		d.Rect(display.Style{Fill: d.Paper}, b.left, y-height/2, width, height, min(3, width/2))
		d.Rect(b.style, b.left, y-height/2, width, height, min(3, width/2))

		left, right := b.left, b.right
		if width >= labeledWidthMin {
			left, right = widestUncovered(b, d.bars[i+1:])
		}
		style, text := d.barLabel(b.texts, right-left)
		d.noteKey(b, text)
		if text != "" {
			style.Fill = b.ink
			d.Label(style, (left+right-1)/2, y+float64(style.FontSize)*.35, text)
		} else {
			d.drawSign(b, display.Pt((left+right-1)/2, y))
		}
	}
	d.bars = d.bars[:0]
}

// noteKey records that a bar has been drawn with a text, which may be empty.
func (d *drawing) noteKey(b *bar, text string) {
	// Every run has elections. Unless something went wrong, a short one is only the edge of the leader's bar.
	const electionWidthMin = 3
	isEdge := b.sign == isCandidate && b.right-b.left < electionWidthMin && len(d.frame.findings) == 0
	if b.key == "" || isEdge {
		return
	}

	keys, i := &d.frame.keys, 0
	for i < len(*keys) && (*keys)[i].text != b.key {
		i++
	}
	if i == len(*keys) {
		*keys = append(*keys, barKey{text: b.key})
	}

	// The shorter texts of a solid bar are mere numbers.
	if isSolid := b.style.Stroke == 0; text == b.texts[0] || text != "" && !isSolid {
		(*keys)[i].isLabeled = true
	}
}

// labeledWidthMin is the width below which no text fits in a bar.
const labeledWidthMin = 8

// widestUncovered returns the widest part of a bar that none of some others covers.
func widestUncovered(b *bar, others []bar) (left, right float64) {
	for from := b.left; from < b.right; {
		until, next := b.right, from
		for i := range others {
			if o := &others[i]; o.left > from {
				until = min(until, o.left)
			} else {
				next = max(next, o.right)
			}
		}

		if next == from { // nothing covers it here
			if until-from > right-left {
				left, right = from, until
			}
			next = until
		}
		from = next
	}
	return left, right
}

// barLabel returns the first of some texts that fits in a bar, or "". The last one may shrink.
func (d *drawing) barLabel(texts []string, width float64) (display.Style, string) {
	const sizeMin, padding = 9, 3
	style := display.Style{FontSize: uint8(display.Clamp(d.laneHeight-5, sizeMin, 11)), Align: display.Middle}
	if d.laneHeight < 12 || width < labeledWidthMin {
		return style, ""
	}

	for i, text := range texts {
		if fitted := style.Within(text, width-padding); fitted == style || i == len(texts)-1 && fitted.FontSize >= sizeMin {
			return fitted, text
		}
	}
	return style, ""
}

// drawSign draws what a timeline of messages has for a crash or a pause.
func (d *drawing) drawSign(b *bar, p display.Point) {
	switch style := (display.Style{Stroke: b.style.Stroke, Width: 1.5}); b.sign {
	case isPaused:
		d.Line(style, p.X-2, p.Y-3, p.X-2, p.Y+3)
		d.Line(style, p.X+2, p.Y-3, p.X+2, p.Y+3)
	case isDown, isGone:
		d.Cross(style, p, 3)
	}
}
