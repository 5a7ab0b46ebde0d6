package view

import (
	"slices"

	"parley/consensus"
)

// Size of a Plot, in its own units. A dot is dotSize wide.
const (
	PlotWidth, PlotHeight = 280, 64
	dotSize               = 5
)

// Plot is a dot plot of outages. Each run is a dot, and longer outages are further right. Dots of similar outages are
// piled up.
type Plot struct {
	Dots                          []Dot              // by seed; Y is 0 for a run without a value
	MedianDot                     Dot                // only X is set
	LowTime, MedianTime, HighTime consensus.Duration // the 5th percentile, the median and the 95th percentile
	UnservedRuns                  int                // runs in which clients were never served again
}

// Dot is a position in a plot.
type Dot struct{ X, Y int }

// NewPlot returns the plot of the outages. Its axis goes from shortest to longest. MedianTime is -1 if no outage has ended.
func NewPlot(outages []Outage, shortest, longest consensus.Duration) Plot {
	plot := Plot{Dots: make([]Dot, len(outages)), MedianTime: -1}
	xOf := func(t consensus.Duration) int {
		return dotSize/2 + int((t-shortest)*(PlotWidth-dotSize)/max(longest-shortest, 1))
	}
	var times []consensus.Duration
	var pileHeights [PlotWidth/dotSize + 1]int
	for i := range outages {
		if !outages[i].Served {
			plot.UnservedRuns++
			continue
		}
		t := outages[i].Total()
		times = append(times, t)
		pile := xOf(t) / dotSize
		pileHeights[pile]++
		plot.Dots[i] = Dot{pile*dotSize + dotSize/2, pileHeights[pile]} // stackDots converts Y
	}
	stackDots(plot.Dots, slices.Max(pileHeights[:]))
	if n := len(times); n > 0 {
		slices.Sort(times)
		tail := n / 20 // 5 % of the runs
		plot.LowTime, plot.MedianTime, plot.HighTime = times[tail], times[(n-1)/2], times[n-1-tail]
		plot.MedianDot.X = xOf(plot.MedianTime)
	}
	return plot
}

// stackDots converts the Y of each dot from its rank in its pile to a coordinate, so that the highest pile fits the plot.
func stackDots(dots []Dot, highestPile int) {
	step := min(dotSize*2, PlotHeight*2/max(1, highestPile)) // the distance between the dots of a pile, in half units
	for i := range dots {
		if d := &dots[i]; d.Y > 0 {
			d.Y = PlotHeight - dotSize/2 - (d.Y-1)*step/2
		}
	}
}

// Nearest returns the index of the dot that is nearest to a position; -1 if there are no dots.
func (p *Plot) Nearest(x, y float64) int {
	minDistance, nearest := 0., -1
	for i, d := range p.Dots {
		dx, dy := x-float64(d.X), y-float64(d.Y)
		if distance := dx*dx + dy*dy; d.Y > 0 && (nearest < 0 || distance < minDistance) {
			minDistance, nearest = distance, i
		}
	}
	return nearest
}
