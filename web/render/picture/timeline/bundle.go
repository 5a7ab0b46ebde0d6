package timeline

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
)

// When a timeline has so many messages that one cannot see single lines, it bundles them: a bar on the lane of each
// node shows how many messages the node received in that time.

// Sizes of bundles.
const (
	messagesPerPixelMax = .6 // of the timeline's width; more messages are bundled
	barWidthMin         = 7. // in pixels
)

// countReceived returns how many messages a node received between two events.
func (x *EventIndex) countReceived(node consensus.NodeID, fromEvent, toEvent int) int {
	first, _ := slices.BinarySearch(x.deliveries[node-1], uint32(fromEvent))
	end, _ := slices.BinarySearch(x.deliveries[node-1], uint32(toEvent))
	return end - first
}

// drawBundles draws the bars. They begin at round times, so that they do not flicker while the window moves.
func (d *drawing) drawBundles() {
	step := picture.TickStep(d.Span, d.w-d.gutter, barWidthMin)
	firstBarTime := max(0, d.Start) / step * step
	counts, fullScale := d.countBarMessages(firstBarTime, step)
	barsPerLane := len(counts) / max(1, d.nodeLaneCount)
	for lane := range d.nodeLaneCount {
		id := consensus.NodeID(lane + 1)
		y, _ := d.y(id)
		for i, count := range counts[lane*barsPerLane : (lane+1)*barsPerLane] {
			if count == 0 {
				continue
			}
			t := firstBarTime + consensus.Time(i)*step
			fill, _ := d.TermColors(d.EventIndex.termAt(id, t+step))
			// The square root keeps the bars of followers visible beside that of the leader.
			height := max(2, d.laneHeight*.9*math.Sqrt(float64(count)/float64(fullScale)))
			d.Rect(display.Style{Fill: fill.WithAlpha(.38)}, d.x(t), y-height/2, max(0, d.x(t+step)-d.x(t)-1), height, 0)
		}
	}
	d.Label(display.Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, FontSize: 10, Align: display.End}, d.w-6, max(10, d.frame.notesTop-3), d.Run.Lang.Get("scene.received"))
}

// countBarMessages returns the number of messages of each bar, one lane after another. fullScale is the number for
// which a bar has its full height.
func (d *drawing) countBarMessages(firstBarTime, step consensus.Time) (counts []int, fullScale int) {
	right := d.rightEdgeTime()
	var eventsBefore []int // the number of events before each bar, and after the last one
	for t := firstBarTime; t < right+step; t += step {
		eventsBefore = append(eventsBefore, d.Run.CountEventsUntil(min(t, right)))
	}
	counts = make([]int, 0, d.nodeLaneCount*len(eventsBefore))
	fullScale = 1
	for lane := range d.nodeLaneCount {
		for i := range len(eventsBefore) - 1 {
			count := d.EventIndex.countReceived(consensus.NodeID(lane+1), eventsBefore[i], eventsBefore[i+1])
			counts = append(counts, count)
			for fullScale < count {
				fullScale *= 2 // it grows in steps, so that the bars keep their height for a while
			}
		}
	}
	return counts, fullScale
}
