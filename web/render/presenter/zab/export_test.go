package zab

import (
	"parley/web/render/picture/cluster"
)

func Phases(d *cluster.Drawing) (occupied uint, current int) { return d.Layout.(*layout).phases() }
