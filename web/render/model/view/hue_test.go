package view_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestBallotHueIgnoresARequestLostInACrash(t *testing.T) {
	// After a wipe, both requests get the same ballot.
	for _, fault := range []string{"crash n1\nat 15ms restart n1", "wipe n1"} {
		r := viewtest.Open(t, `engine synod
nodes 3
clients 2
latency 10ms jitter 0s patience 10s
at 0s request c1 via n1: propose 1 red
at 15ms `+fault+`
at 60ms request c2 via n1: propose 1 blue
`).Until(75 * consensus.Millisecond)

		for at, value := range map[consensus.Time]string{14: "red", 74: "blue"} {
			state := r.Run.State(r.Run.CountEventsUntil(at * consensus.Millisecond))
			if got := r.Run.BallotHue(state.Node(1).Term, state.T); got != view.NamedHue(value) {
				t.Errorf("%q: the ballot for %s has hue %d", fault, value, got)
			}
		}
	}
}

func TestNamedHueReadsTheLastWordInBothLanguages(t *testing.T) {
	for value, want := range map[string]int{
		"red": view.RedHue, "x=red": view.RedHue, "chosen: red": view.RedHue, "选定：red": view.RedHue,
		"": 0, "hundred": 0, "red tea": 0, "选定：": 0,
	} {
		if got := view.NamedHue(value); got != want {
			t.Errorf("%q has hue %d, want %d", value, got, want)
		}
	}
}
