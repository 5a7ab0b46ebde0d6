package kafka

type Layout = layout

func (l *layout) Offsets() (watermark, end int) {
	return int(l.replicas.Watermark), int(l.replicas.End)
}
