package scene

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/web/texts"
)

// When a diagram has too many messages to follow a line, it bundles them: a bar on the lane of each
// node shows how many messages the node received in that time.

// Sizes of bundles.
const (
	bundleLines = .6 // messages per pixel of width above which they are bundled
	bundleWidth = 7. // the smallest width of a bar, in pixels
)

// received returns how many messages a node received between two events.
func (x *Index) received(node consensus.NodeID, from, to int) int {
	first, _ := slices.BinarySearch(x.deliveries[node-1], uint32(from))
	end, _ := slices.BinarySearch(x.deliveries[node-1], uint32(to))
	return end - first
}

// drawBundles draws the bars. They begin at round times, so that they do not flicker while the window moves.
func (d *diagram) drawBundles() {
	step := tickStep(d.Span, d.w-d.gutter, bundleWidth)
	first := max(0, d.Left) / step * step
	right := d.right()
	var edges []int // the number of events before each bar, and after the last one
	for t := first; t < right+step; t += step {
		edges = append(edges, d.run.Before(min(t, right)))
	}
	most := 1
	counts := make([]int, 0, d.nodes*len(edges))
	for node := range d.nodes {
		for i := range len(edges) - 1 {
			n := d.Index.received(consensus.NodeID(node+1), edges[i], edges[i+1])
			counts = append(counts, n)
			for most < n {
				most *= 2 // in steps, so that the bars keep their height for a while
			}
		}
	}
	width := d.x(first+step) - d.x(first) - 1
	for node := range d.nodes {
		id := consensus.NodeID(node + 1)
		y, _ := d.y(id)
		for i := range len(edges) - 1 {
			n := counts[node*(len(edges)-1)+i]
			if n == 0 {
				continue
			}
			t := first + consensus.Time(i)*step
			term := consensus.Term(0)
			if at := d.Index.changeAt(id, t+step); at >= 0 {
				term = d.Index.lanes[node][at].term
			}
			fill, _ := d.termColours(term)
			// The square root keeps the bars of followers visible beside that of the leader.
			height := max(2, d.gap*.9*math.Sqrt(float64(n)/float64(most)))
			d.Rect(Style{Fill: fill.withAlpha(.38)}, d.x(t), y-height/2, width, height, 0)
		}
	}
	d.Label(Style{Fill: d.Dim, Stroke: d.Paper, Width: 3, Size: 10, Align: End}, d.w-6, 10, texts.Get("scene.received"))
}
