package flow

import "parley/web/render/picture/display"

// A route is the course of an arrow. It never rises, however it is bent.
type route struct {
	from, to display.Point
	bend
}

// A bend makes a route flat at one height, so that it can pass between labels. The zero value is straight.
type bend struct {
	sharpness int
	level     float64 // where it is flat, from 0 (it descends late) to 1 (it descends early)
}

// bends are in order of preference.
var bends = [...]bend{
	{1, .25}, {1, .75}, {1, 0}, {1, 1},
	{2, .5}, {2, 0}, {2, 1},
	{4, .5}, {4, .25}, {4, .75}, {4, 0}, {4, 1},
	{8, .5}, {8, .35}, {8, .65}, {8, .2}, {8, .8}, {8, .1}, {8, .9},
	{20, .15}, {20, .85},
}

// at returns the point at a share of the horizontal distance, from 0 to 1.
func (r route) at(share float64) display.Point {
	late, early := share, 1-share
	for range r.sharpness {
		late *= share
		early *= 1 - share
	}
	descent := r.level*(1-early) + (1-r.level)*late
	return display.Pt(r.from.X+(r.to.X-r.from.X)*share, r.from.Y+(r.to.Y-r.from.Y)*descent)
}

// points returns the route up to a share of the horizontal distance.
func (r route) points(share float64) []display.Point {
	points := make([]display.Point, 17+2*r.sharpness)
	for i := range points {
		points[i] = r.at(share * float64(i) / float64(len(points)-1))
	}
	return points
}

func (r route) crosses(b display.Box) bool {
	width := r.to.X - r.from.X
	left := (b.X - r.from.X) / width
	right := (b.X + b.W - r.from.X) / width
	enters := max(0, min(left, right))
	leaves := min(1, max(left, right))
	return enters < leaves && r.at(enters).Y < b.Y+b.H && r.at(leaves).Y > b.Y
}

// confusion rates how easily the route could be taken for an arrow of one of the labels.
func (r route) confusion(labels []display.Box) (cost int) {
	const clearance, hiddenCost, closeCost = 4, 4, 1
	for _, label := range labels {
		switch {
		case !r.crosses(label.Grown(clearance)):
		case r.crosses(label.Grown(1)):
			cost += hiddenCost
		default:
			cost += closeCost
		}
	}
	return cost
}

// around returns the least bent of the routes that keep clearest of the labels.
func (r route) around(labels []display.Box) route {
	least := r.confusion(labels)
	for i := 0; i < len(bends) && least > 0; i++ {
		bent := route{r.from, r.to, bends[i]}
		if cost := bent.confusion(labels); cost < least {
			r, least = bent, cost
		}
	}
	return r
}
