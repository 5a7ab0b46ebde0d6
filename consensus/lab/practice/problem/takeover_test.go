package problem

import (
	"slices"
	"testing"
)

func twoSlots() Problem {
	rows := []Row{{385, []Entry{{}, {132, "red"}}}, {385, []Entry{{}, {261, "blue"}}}, {385, []Entry{{}, {132, "red"}}}}
	return Problem{Kind: Takeover, Ballot: 385, Rows: rows}
}

func TestEachSlotTakesOneOption(t *testing.T) {
	p, err := Parse(twoSlots().String())
	want := []Option{{Index: 1, Value: NoOp}, {Index: 1}, {Index: 2, Value: "blue"}, {Index: 2, Value: "red"}, {Index: 2, Value: NoOp}, {Index: 2}}
	if err != nil || !slices.Equal(p.Options(), want) {
		t.Fatalf("options %v, error %v; want %v", p.Options(), err, want)
	}
	a := p.Select(p.Select(0, 2), 3)
	if a != 0b1000 || p.IsAnswered(a) {
		t.Errorf("after two taps in slot 2: answer %b, complete %t", a, p.IsAnswered(a))
	}
	if a = p.Select(a, 0); a != 0b1001 || !p.IsAnswered(a) {
		t.Errorf("after a tap in slot 1: answer %b, complete %t", a, p.IsAnswered(a))
	}
}

func TestMissingPromisesAndSlotsAreRefused(t *testing.T) {
	few, ragged := twoSlots(), twoSlots()
	few.Rows, ragged.Rows[2].Entries = few.Rows[1:], nil
	for _, p := range []Problem{few, ragged} {
		if _, err := Parse(p.String()); err == nil {
			t.Errorf("%v is accepted", p.Rows)
		}
	}
}
