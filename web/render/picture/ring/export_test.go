package ring

import (
	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

func Hull(d *cluster.Drawing, nodes consensus.NodeSet) []display.Point {
	return d.Layout.(*layout).hull(nodes, d.HullRadius())
}
