package flow

import (
	"math"
	"slices"

	"parley/web/render/picture/display"
)

// A route is the course of an arrow. It never rises, however it is bent.
type route struct {
	from, to display.Point
	bend     float64 // 0: straight; positive: it descends late; negative: early
}

// at returns the point at a share of the horizontal distance, from 0 to 1.
func (r route) at(share float64) display.Point {
	descent := math.Pow(share, 1+math.Abs(r.bend))
	if r.bend < 0 {
		descent = 1 - math.Pow(1-share, 1-r.bend)
	}
	return display.Pt(r.from.X+(r.to.X-r.from.X)*share, r.from.Y+(r.to.Y-r.from.Y)*descent)
}

func (r route) points() []display.Point {
	points := make([]display.Point, 17)
	for i := range points {
		points[i] = r.at(float64(i) / float64(len(points)-1))
	}
	return points
}

// touches reports whether the route crosses a label, or comes so close that it could be taken for the label's own.
func (r route) touches(label display.Box) bool {
	b := label.Grown(5)
	width := r.to.X - r.from.X
	left := (b.X - r.from.X) / width
	right := (b.X + b.W - r.from.X) / width
	enters := max(0, min(left, right))
	leaves := min(1, max(left, right))
	return enters < leaves && r.at(enters).Y < b.Y+b.H && r.at(leaves).Y > b.Y
}

// around returns the least bent route that touches none of the labels, or r if there is none.
func (r route) around(labels []display.Box) route {
	for _, bend := range [...]float64{0, .5, -.5, 1, -1, 2, -2, 3, -3, 5, -5} {
		if bent := (route{r.from, r.to, bend}); !slices.ContainsFunc(labels, bent.touches) {
			return bent
		}
	}
	return r
}
