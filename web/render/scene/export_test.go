package scene

// These functions are for the tests in package scene_test, since tests in this package
// may not import real nodes.
var (
	LaneAt    = Lane.pointAt
	Place     = (*Layout).laneFraction
	Progress  = flightProgress
	Remaining = remainingFraction
)

// listSVG prints a list as a picture.
func listSVG(l *List, w, h float64, title string) []byte {
	p := svgPrinter{idPrefix: "c"}
	p.printHeader(w, h, title, "")
	for i := range l.Shapes() {
		p.printShape(&l.shapes[i])
	}
	p.text("</svg>\n")
	return p.buf
}
