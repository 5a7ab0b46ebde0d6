package scene

import (
	"encoding/xml"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// A standalone picture is well-formed, has a background, and shows the same as the page.
func TestStandalonePictures(t *testing.T) {
	run := scenetest.Simulate(t, scenetest.Troubled, 1250*consensus.Millisecond)
	moment := 1230 * consensus.Millisecond
	s := view.Scene{Run: run, Cursor: run.CursorAt(moment), Frontier: moment, TimelineStart: moment - 100*consensus.Millisecond, TimelineSpan: 130 * consensus.Millisecond,
		Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1}}
	for _, name := range []string{"ring", "logs", "timeline"} {
		for _, scheme := range []display.Scheme{display.Both, display.Light, display.Dark} {
			b := SVG(name, s, 800, 400, display.Document{Title: "x < y", Description: "z & z", Scheme: scheme})
			var picture scenetest.Element
			if err := xml.Unmarshal(b, &picture); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if picture.Get("viewBox") != "0 0 800 400" || picture.Children[0].Text != "x < y" || picture.Children[1].Text != "z & z" {
				t.Errorf("%s: %v, %v", name, picture.Attrs, picture.Children[:2])
			}
			ids := map[string]bool{}
			grounds := 0
			var walk func(e *scenetest.Element)
			walk = func(e *scenetest.Element) {
				if id := e.Get("id"); id != "" {
					if ids[id] {
						t.Errorf("%s: the id %q is there twice", name, id)
					}
					ids[id] = true
				}
				if e.XMLName.Local == "rect" && e.Get("width") == "2400" && e.Get("height") == "1200" {
					grounds++
				}
				for i := range e.Children {
					walk(&e.Children[i])
				}
			}
			walk(&picture)
			if want := map[display.Scheme]int{display.Both: 2, display.Light: 1, display.Dark: 1}[scheme]; grounds != want {
				t.Errorf("%s: %d grounds, want %d", name, grounds, want)
			}
		}
	}
}
