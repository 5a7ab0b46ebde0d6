package rows

import (
	"math"

	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
)

// makeRoomForHosts narrows the trays if the rows, which are step apart, are too low for a name below each disc.
func (l *stack) makeRoomForHosts(space cluster.Space, step float64) {
	if space.HostEms == 0 || len(l.Nodes) == 0 {
		return
	}

	const gapMin = 28 // between two discs, for a name that clearly belongs to the upper one
	lastBottom := l.Nodes[len(l.Nodes)-1].Y + l.NodeRadius + cluster.ArcGap + l.LabelSize() + 2
	if fitsBelow := step-2*l.NodeRadius >= gapMin && lastBottom <= l.H; fitsBelow {
		return
	}

	l.hostWidth = min(math.Ceil(space.HostEms*(l.LabelSize()-1)), l.Cards[0].W/3)
	for i := range l.Cards {
		l.Cards[i].X += l.hostWidth
		l.Cards[i].W -= l.hostWidth
	}
}

// hostLabel returns the name of a node's host, and a box that is as high as its font. If possible it stands below the
// disc, where it takes no space from the tray. A long name loses its middle, because hosts differ at their ends.
func (l *stack) hostLabel(id consensus.NodeID) (string, display.Box) {
	const sizeMin, overhang = 9, 24
	p, host := l.Nodes[id-1], l.Run.Setup.HostName(id)
	fit := func(room, size float64) display.Box {
		size = display.FittedSize(host, room, size)
		host = display.ShortenCommand(host, room, size)
		return display.Box{W: display.TextWidth(host, size, display.Sans), H: size}
	}

	right := p.X + l.NodeRadius + cluster.OutlineGap - 1 // where a tray begins
	if l.hostWidth > 0 {
		b := fit(l.hostWidth, l.LabelSize())
		b.X, b.Y = right-1, p.Y-b.H/2
		return host, b
	}

	aboveNextCrown := l.step - 2*l.NodeRadius - cluster.ArcGap - l.CrownBox(p).H - 3
	b := fit(min(2*(right-p.X)+overhang*l.Scale, right), display.Clamp(math.Floor(aboveNextCrown), sizeMin, l.LabelSize()))
	b.X, b.Y = min(p.X-b.W/2, right-b.W), p.Y+l.NodeRadius+cluster.ArcGap+1
	return host, b
}

// DrawHost writes the name of a node's host, if it has one.
func (l *stack) DrawHost(id consensus.NodeID) {
	if host, b := l.hostLabel(id); host != "" {
		l.Rect(display.Style{Fill: l.Paper}, b.X, b.Y-1, b.W, b.H+2, 3) // the outline of a set may pass behind it
		style := display.Style{Fill: l.Text, FontSize: uint8(b.H), Align: display.Middle}
		l.Label(style, b.Center().X, b.Y+b.H*.8, host)
	}
}

// hostBoxes returns what the names of the hosts cover.
func (l *stack) hostBoxes() (boxes []display.Box) {
	for i := range min(len(l.Nodes), len(l.Run.Setup.Hosts)) {
		_, b := l.hostLabel(consensus.NodeID(i + 1))
		boxes = append(boxes, b)
	}
	return boxes
}
