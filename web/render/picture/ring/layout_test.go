package ring_test

import (
	"math"
	"slices"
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

func TestRingFitsItsSurface(t *testing.T) {
	for n := 1; n <= 9; n++ {
		for _, size := range scenetest.Sizes[:6] {
			for _, clients := range []int{0, 1, 5, 32} {
				l := newLayout(size[0], size[1], n, clients)
				for i, p := range l.Nodes {
					if m := l.NodeRadius + cluster.HaloGap; p.X < m || p.Y < m || p.X > size[0]-m || p.Y > size[1]-m {
						t.Errorf("%d nodes in %v: node %d at %v with radius %.1f leaves the surface", n, size, i+1, p, l.NodeRadius)
					}
					for j, q := range l.Nodes[:i] {
						if p.DistanceTo(q) < 2*(l.NodeRadius+cluster.OutlineGap) {
							t.Errorf("%d nodes in %v: nodes %d and %d overlap", n, size, j+1, i+1)
						}
					}
					for j, q := range l.Clients {
						if p.DistanceTo(q) < l.NodeRadius+cluster.ArcGap+l.ClientHalfSide {
							t.Errorf("%d nodes, %d clients in %v: node %d and client %d overlap", n, clients, size, i+1, j+1)
						}
					}
				}
				for i, p := range l.Clients {
					if p.X < l.ClientHalfSide || p.X > size[0]-l.ClientHalfSide || p.Y > size[1]-l.ClientHalfSide {
						t.Errorf("%d clients in %v: client %d at %v leaves the surface", clients, size, i+1, p)
					}
				}
			}
		}
	}
}

func TestFirstNodeIsAtTheTopAndOthersFollowClockwise(t *testing.T) {
	l := newLayout(600, 500, 5, 0)
	if p := l.Nodes[0]; math.Abs(p.X-300) > .5 || p.Y > l.Nodes[1].Y {
		t.Errorf("N1 is at %v", p)
	}
	if l.Nodes[1].X < l.Nodes[0].X || l.Nodes[4].X > l.Nodes[0].X {
		t.Error("N2 must be to the right of N1, N5 to the left")
	}
}

// Every node has a card on a phone and on anything larger, clear of the discs, the other cards and the clients' boxes.
func TestCardsStandClear(t *testing.T) {
	for _, size := range [][2]float64{{360, 260}, {390, 260}, {390, 400}, {530, 340}, {664, 240}, {1066, 315}, {900, 500}, {1500, 800}} {
		for nodes := 1; nodes <= 9; nodes++ {
			for clients := range 4 {
				l := newLayout(size[0], size[1], nodes, clients)
				for i, card := range l.Cards {
					isOutside := card.W == 0 || card.X < 0 || card.Y < 0 || card.X+card.W > l.W || card.Y+card.H > l.H
					coversDisc := slices.ContainsFunc(l.Nodes, func(p display.Point) bool { return card.DistanceTo(p) < l.NodeRadius+cluster.ArcGap })
					if isOutside || coversDisc || slices.ContainsFunc(slices.Concat(l.Cards[:i], l.ClientBoxes), card.Overlaps) {
						t.Errorf("%v, %d nodes, %d clients: the card of N%d is at %v", size, nodes, clients, i+1, card)
					}
				}
			}
		}
	}
}

func TestWallsKeepClearOfNodes(t *testing.T) {
	for n := 2; n <= 9; n++ {
		for first := range n {
			for size := 1; size <= n/2; size++ {
				st := trace.NewState(n, 0)
				var group consensus.NodeSet
				for k := range size {
					group.Add(consensus.NodeID((first+k)%n + 1))
				}
				st.Groups = []consensus.NodeSet{group}
				for _, box := range scenetest.Sizes[:4] {
					l := newLayout(box[0], box[1], n, 0)
					for _, w := range l.Walls(st) {
						for _, line := range w.Pieces {
							for _, p := range line {
								for i, q := range l.Nodes {
									if p.DistanceTo(q) < l.NodeRadius+cluster.WallHalfWidth {
										t.Fatalf("%d nodes in %v, group %v: the wall touches node %d", n, box, group, i+1)
									}
								}
							}
						}
					}
				}
			}
		}
	}
}
