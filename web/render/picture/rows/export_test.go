package rows

import (
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/text/shape"
)

func Plates(d *cluster.Drawing) []display.Box { return d.Layout.(*trays).Plates }

func Sets(d *cluster.Drawing) []shape.Set {
	sets := d.Layout.(*trays).sets
	return []shape.Set{sets[0].Set, sets[1].Set}
}
