package ring_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/picture/display"
	"parley/web/render/picture/ring"
)

// Whichever nodes are in a quorum, its shade covers their discs and stays clear of all others.
func TestAShadeTouchesOnlyItsOwnNodes(t *testing.T) {
	for _, size := range [][2]float64{{1104, 520}, {1066, 340}, {390, 300}} {
		for _, count := range []int{2, 3, 4, 5, 7, 9} {
			l := newLayout(size[0], size[1], count, 1)
			for mask := int64(1); mask < 1<<count; mask++ {
				nodes := consensus.FirstNodes(count).Masked(mask)
				outline := ring.Hull(l, nodes)
				for i, p := range l.Nodes {
					isInside, distance := false, l.W
					for k, a := range outline {
						b := outline[(k+1)%len(outline)]
						distance = min(distance, display.DistanceToSegment(p, a, b))
						if (a.Y > p.Y) != (b.Y > p.Y) && p.X < display.Lerp(a, b, (p.Y-a.Y)/(b.Y-a.Y)).X {
							isInside = !isInside
						}
					}
					if isInside != nodes.Has(consensus.NodeID(i+1)) || distance < l.NodeRadius {
						t.Fatalf("%v of %d at %v: N%d is inside: %v, %.0f px from the outline", nodes, count, size, i+1, isInside, distance)
					}
				}
			}
		}
	}
}
