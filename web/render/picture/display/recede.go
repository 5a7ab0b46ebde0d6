package display

// Recede lowers the contrast of the shapes from the given one on, with a strength from 0 to 1. It mixes their colors with
// the paper, so they still hide what is behind them. Areas also turn gray, because a pale color means a paused node.
// Texts get the one gray that is legible on all of that, except for warnings.
func (l *List) Recede(first int, t *Theme, strength float64) {
	const fillLoss, strokeLoss = .83, .62
	for i := first; i < len(l.shapes); i++ {
		s := &l.shapes[i].Style
		if l.shapes[i].Op != OpLabel {
			s.Fill = s.Fill.towards(s.Fill.gray().towards(t.Paper, fillLoss), strength)
			s.Stroke = s.Stroke.towards(t.Paper, strokeLoss*strength)
		} else if s.Fill != t.Danger {
			s.Fill = s.Fill.towards(t.Dim, strength)
			s.Bold = s.Bold && strength < .5
		}
	}
}

// towards returns the color mixed with a share of another. It keeps its opacity.
func (c RGBA) towards(other RGBA, share float64) RGBA {
	if c == 0 {
		return 0
	}
	mixed := c & 0xff
	for shift := 8; shift < 32; shift += 8 {
		mixed |= RGBA(float64(c>>shift&0xff)*(1-share)+float64(other>>shift&0xff)*share+.5) << shift
	}
	return mixed
}

// gray returns a gray of about the same brightness.
func (c RGBA) gray() RGBA {
	level := (3*(c>>24) + 6*(c>>16&0xff) + c>>8&0xff) / 10
	return level*0x01010100 | c&0xff
}
