package scene

// These functions are for the tests in package scene_test, since tests in this package
// may not import real nodes.
var (
	LaneAt    = Lane.at
	Place     = (*Layout).place
	Progress  = progress
	Remaining = remaining
)

// listSVG prints a list as a picture.
func listSVG(l *List, w, h float64, title string) []byte {
	p := svgPrinter{id: "c"}
	p.head(w, h, title, "")
	for i := range l.Shapes() {
		p.shape(&l.shapes[i])
	}
	p.text("</svg>\n")
	return p.b
}
