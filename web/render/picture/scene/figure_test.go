package scene

import (
	"strings"
	"testing"
)

// TestFigureHeights compares figures that differ in one thing.
func TestFigureHeights(t *testing.T) {
	height := func(f Figure, width int) int {
		if f.NodeCount == 0 {
			f.NodeCount = 5
		}
		return f.Height(width)
	}
	long := strings.Repeat("a long caption ", 20)
	for _, c := range []struct {
		name         string
		small, large int
	}{
		{"a long caption", height(Figure{}, 640), height(Figure{Captions: []string{"", long}}, 640)},
		{"a long caption on a phone", height(Figure{Captions: []string{long}}, 640), height(Figure{Captions: []string{long}}, 320)},
		{"a Chinese caption", height(Figure{Captions: []string{strings.Repeat("a", 100)}}, 320), height(Figure{Captions: []string{strings.Repeat("字", 100)}}, 320)},
		{"another part", height(Figure{View: "logs"}, 640), height(Figure{View: "logs,feed"}, 640)},
		{"parts below one another", height(Figure{View: "ring,logs"}, FigureWide), height(Figure{View: "ring,logs"}, FigureWide-1)},
		{"more nodes", height(Figure{View: "logs", NodeCount: 3}, 640), height(Figure{View: "logs", NodeCount: 9}, 640)},
		{"more nodes in a ring", height(Figure{}, 640), height(Figure{NodeCount: 9}, 640)},
		{"slots", height(Figure{View: "logs"}, 640), height(Figure{View: "logs", HasChoices: true}, 640)},
		{"clients", height(Figure{View: "timeline"}, 640), height(Figure{View: "timeline", ClientCount: 2}, 640)},
		{"buttons", height(Figure{}, 640), height(Figure{CanAct: true}, 640)},
	} {
		if c.large <= c.small {
			t.Errorf("with %s a figure has %d pixels, without %d", c.name, c.large, c.small)
		}
	}
	if h := height(Figure{View: "ring,logs", Captions: []string{strings.Repeat("a caption ", 15)}}, 390); h > 664 {
		t.Errorf("the ring and the logs need %d pixels, more than a phone has", h)
	}
	if a, b := height(Figure{}, 640), height(Figure{View: "ring"}, 640); a != b {
		t.Errorf("the ring needs %d pixels when it is named, otherwise %d", b, a)
	}
	if a, b := height(Figure{View: "ring,feed"}, 280), height(Figure{View: "ring,feed"}, 559); a != b {
		t.Errorf("narrow figures have %d and %d pixels", a, b)
	}
}

// TestFigureGrid counts the rows of the grid: in a wide figure the ring stands beside them.
func TestFigureGrid(t *testing.T) {
	for _, c := range []struct {
		view         string
		narrow, wide int
	}{
		{"", 2, 2}, {"ring", 2, 2}, {"logs", 2, 2}, {"ring,logs", 3, 2}, {"timeline,feed", 3, 3},
		{"ring,logs,timeline,feed,inspector,pseudocode", 7, 6}, {"cinema", 2, 2},
	} {
		f := Figure{View: c.view, NodeCount: 5}
		for wide, want := range map[bool]int{false: c.narrow, true: c.wide} {
			if rows := len(strings.Fields(f.grid(wide))); rows != want {
				t.Errorf("%q has %d rows, want %d: %s", c.view, rows, want, f.grid(wide))
			}
		}
	}
}
