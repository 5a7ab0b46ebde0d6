package cluster_test

import (
	"math"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
	"parley/web/render/picture/scene/scenetest"
)

func newLayout(w, h float64, nodes, clients int) *cluster.Drawing {
	return cluster.Arrange(ring.Plan{}, w, h, cluster.Space{Nodes: nodes, Clients: clients})
}

// along returns points along a lane, close together.
func along(l cluster.Lane) []display.Point {
	var p []display.Point
	for i := range 101 {
		p = append(p, l.PointAt(float64(i)/100))
	}
	return p
}

func nearest(a, b []display.Point) float64 {
	best := math.Inf(1)
	for _, p := range a {
		for _, q := range b {
			best = math.Min(best, p.DistanceTo(q))
		}
	}
	return best
}

func TestLanesOfOppositeDirectionsStayApart(t *testing.T) {
	for n := 2; n <= 9; n++ {
		for _, size := range scenetest.Sizes[:6] {
			l := newLayout(size[0], size[1], n, 1)
			for i := range n {
				for j := range i {
					a, b := consensus.NodeID(i+1), consensus.NodeID(j+1)
					there, _ := l.Lane(a, b)
					back, _ := l.Lane(b, a)
					// Two messages at half their usual size can pass each other.
					least := 2 * 6.5 * cluster.MessageScale(200, l.NodeRadius)
					if d := nearest(along(there), along(back)); d < least {
						t.Errorf("%d nodes, %v: lanes between %v and %v come within %.1f pixels, want %.1f", n, size, a, b, d, least)
					}
				}
			}
		}
	}
}

func TestLanesKeepToTheRight(t *testing.T) {
	l := cluster.NewLane(display.Pt(0, 0), display.Pt(100, 0), 10, 10)
	for i, p := range along(l) {
		if p.Y <= 0 { // down on the screen is on the right of somebody who travels to the right
			t.Fatalf("point %d of the lane eastwards is at %v", i, p)
		}
	}
}

func TestLanesAreFollowedForwards(t *testing.T) {
	l := cluster.NewLane(display.Pt(20, 30), display.Pt(300, 200), 30, 20)
	d := l.To.Sub(l.From).Unit()
	last := math.Inf(-1)
	for _, p := range along(l) {
		if way := p.X*d.X + p.Y*d.Y; way <= last {
			t.Fatal("a message goes back on its lane")
		} else {
			last = way
		}
	}
	if l.PointAt(0) != l.From || l.PointAt(1).DistanceTo(l.To) > 1e-9 {
		t.Error("the lane does not begin or end where it says")
	}
	half := l.Between(.25, .75)
	for _, f := range []float64{0, .3, 1} {
		if d := half.PointAt(f).DistanceTo(l.PointAt(.25 + f/2)); d > 1e-9 {
			t.Errorf("a piece of a lane leaves it by %v", d)
		}
	}
}

// The straight line between two nodes meets a wall exactly when a partition separates them. This
// makes a wall readable.
func TestWallsStandExactlyWhereMessagesAreLost(t *testing.T) {
	for n := 2; n <= 9; n++ {
		for set := range uint64(1) << n {
			st := trace.NewState(n, 0)
			var group consensus.NodeSet
			for i := range n {
				if set>>i&1 == 1 {
					group.Add(consensus.NodeID(i + 1))
				}
			}
			if group.Len() == 0 {
				continue
			}
			st.Groups = []consensus.NodeSet{group}
			l := newLayout(900, 560, n, 0)
			walls := l.Walls(st)
			if (group.Len() == n) != (len(walls) == 0) {
				t.Fatalf("%d nodes, group %b: %d walls", n, set, len(walls))
			}
			for i := range n {
				for j := range i {
					a, b := consensus.NodeID(i+1), consensus.NodeID(j+1)
					met := crosses(walls, l.Nodes[i], l.Nodes[j])
					if !met && st.Partitioned(a, b) && !tunnels(st) {
						t.Errorf("%d nodes, group %b: no wall between %v and %v", n, set, a, b)
					}
					if met && !st.Partitioned(a, b) {
						t.Errorf("%d nodes, group %b: a wall between %v and %v, which reach each other", n, set, a, b)
					}
				}
			}
		}
	}
}

// tunnels reports whether the line between two nodes may run through the door of another link.
// With many small groups this cannot be avoided in a flat drawing.
func tunnels(st *trace.State) bool {
	borders := 0
	for i := range st.Nodes {
		if st.Partitioned(st.Nodes[i].ID, st.Nodes[(i+1)%len(st.Nodes)].ID) {
			borders++
		}
	}
	return borders > 3
}

func crosses(walls []cluster.Wall, p, q display.Point) bool {
	for _, w := range walls {
		for _, line := range w.Pieces {
			for i := 1; i < len(line); i++ {
				if side(p, q, line[i-1])*side(p, q, line[i]) <= 0 && side(line[i-1], line[i], p)*side(line[i-1], line[i], q) <= 0 {
					return true
				}
			}
		}
	}
	return false
}

func side(a, b, p display.Point) float64 { return (b.X-a.X)*(p.Y-a.Y) - (b.Y-a.Y)*(p.X-a.X) }

// A message that a partition stops is halfway when it is lost. It is then drawn at the first wall, and on its sender's side.
func TestMessagesEndAtTheWall(t *testing.T) {
	for _, n := range []int{3, 5, 7} {
		l := newLayout(900, 400, n, 1)
		for _, group := range []consensus.NodeSet{consensus.SetOf(1), consensus.SetOf(2, 3)} {
			st := &trace.State{Groups: []consensus.NodeSet{group}}
			walls := l.Walls(st)
			for i := range n * n {
				f := &trace.Flight{From: consensus.NodeID(i/n + 1), To: consensus.NodeID(i%n + 1)}
				if !st.Partitioned(f.From, f.To) {
					continue
				}
				lane, _ := l.Lane(f.From, f.To)
				place := l.LaneFraction(st, f, .5)
				end := lane.PointAt(place)
				if crosses(walls, l.Nodes[f.From-1], end) || !crosses(walls, end, end.Add(lane.DirectionAt(place).Times(30))) {
					t.Errorf("%d nodes, group %v: the message from %v to %v ends at %.2f of its lane", n, group.Members(), f.From, f.To, place)
				}
			}
		}
	}
}
