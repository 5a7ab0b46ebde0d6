package flow_test

import (
	"reflect"
	"testing"

	"parley/web/render/model/view"
	"parley/web/render/picture/flow"
)

func TestSelectingKeepsTheScrollPosition(t *testing.T) {
	var p flow.Picture
	s := sceneAt(t, failover, 370*ms)
	draw(&p, 1000, 380, s)
	p.Scroll(0, -5000)
	want := draw(&p, 1000, 380, s)

	selecting := s
	selecting.Selected = view.Pick{Message: 1}
	draw(&p, 1000, 380, selecting)
	if got := draw(&p, 1000, 380, s); !reflect.DeepEqual(got, want) {
		t.Errorf("after deselecting, the picture shows %s, want %s", textOf(got), textOf(want))
	}
}

func TestAnOldSelectionDoesNotFreezeAgain(t *testing.T) {
	var p flow.Picture
	late := sceneAt(t, failover, 370*ms)
	early := late
	early.Cursor = late.Run.CursorAt(160 * ms)
	draw(&p, 1000, 380, early)

	late.Selected = view.Pick{Message: 1}
	p.Tap(pointsOf(t, draw(&p, 1000, 380, late), "flow-latest")[0])
	if got := draw(&p, 1000, 380, late); pointsOf(t, got, "flow-latest") != nil {
		t.Errorf("the button does not return to the end: %s", textOf(got))
	}
}
