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
	Dots           []Dot              // by seed; Y is 0 for a run without a value
	Median         Dot                // only X is set
	Low, Mid, High consensus.Duration // the 5th percentile, the median and the 95th percentile
	Missing        int                // runs in which clients were not served again
}

// Dot is a place in a plot.
type Dot struct{ X, Y int }

// NewPlot returns the plot of the outages. Its axis goes from the shortest time to the longest.
func NewPlot(all []Outage, shortest, longest consensus.Duration) Plot {
	p := Plot{Dots: make([]Dot, len(all)), Mid: -1}
	place := func(t consensus.Duration) int {
		return dotSize/2 + int((t-shortest)*(PlotWidth-dotSize)/max(longest-shortest, 1))
	}
	var times []consensus.Duration
	var piles [PlotWidth/dotSize + 1]int
	for i := range all {
		if !all[i].Served {
			p.Missing++
			continue
		}
		t := all[i].Total()
		times = append(times, t)
		pile := place(t) / dotSize
		piles[pile]++
		p.Dots[i] = Dot{pile*dotSize + dotSize/2, piles[pile]} // Y is the rank in the pile until all piles are known
	}
	step := min(dotSize*2, PlotHeight*2/max(1, slices.Max(piles[:]))) // the distance between the dots of a pile, in half units
	for i := range p.Dots {
		if d := &p.Dots[i]; d.Y > 0 {
			d.Y = PlotHeight - dotSize/2 - (d.Y-1)*step/2
		}
	}
	if n := len(times); n > 0 {
		slices.Sort(times)
		p.Low, p.Mid, p.High = times[n/20], times[(n-1)/2], times[n-1-n/20]
		p.Median.X = place(p.Mid)
	}
	return p
}

// Nearest returns the run whose dot is nearest to a place; -1 if there are no dots.
func (p *Plot) Nearest(x, y float64) int {
	shortest, nearest := 0., -1
	for i, d := range p.Dots {
		dx, dy := x-float64(d.X), y-float64(d.Y)
		if distance := dx*dx + dy*dy; d.Y > 0 && (nearest < 0 || distance < shortest) {
			shortest, nearest = distance, i
		}
	}
	return nearest
}
