package shape_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/shape"
)

func TestAnArrowLandsWhenItsMessagesArrive(t *testing.T) {
	const ms = consensus.Millisecond
	const setup = `engine synod
nodes 5
clients 2
for 90ms
option proposers 17
option acceptors 14
latency 10ms jitter 0ms disk 0ms
at 10ms request c1 via n1: propose 1 tea
`
	// Undisturbed, the prepare arrives at 30 ms, and the accept at 50 ms.
	const prepare, accept = 0, 1
	const holdOne = "at 42ms hold next accept n1 > n2 10ms\n"
	const holdTwo = holdOne + "at 42ms hold next accept n1 > n3 20ms\n"
	const rival = "at 35ms request c2 via n5: propose 1 milk\n"
	for name, c := range map[string]struct {
		actions   string
		arrow     int
		lands     consensus.Time
		isRefused bool
	}{
		"a minority is held":   {holdOne, accept, 50 * ms, false},
		"a majority is held":   {holdTwo, accept, 60 * ms, false},
		"held and dropped":     {holdOne + "at 43ms drop next accept n1 > n3", accept, 60 * ms, false},
		"held and overtaken":   {rival + holdTwo + "at 42ms hold next accept n1 > n4 15ms", accept, 65 * ms, true},
		"the last one decides": {rival + holdTwo, accept, 70 * ms, true},
		"paused receivers":     {"at 45ms pause n2 25ms\nat 45ms pause n3 35ms", accept, 70 * ms, false},
		"by hand, late":        {"at 41ms manual\nat 70ms deliver-all", accept, 74 * ms, false},
		"by hand, early":       {"at 41ms manual\nat 42ms deliver-all", accept, 46 * ms, false},
		"by hand, one by one": {
			"at 15ms manual\nat 40ms deliver next prepare n1 > n4\nat 60ms deliver next prepare n1 > n2", prepare, 64 * ms, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			run, end := viewtest.Play(t, setup+c.actions)
			var tenures shape.Tenures
			for now := 41*ms + ms/2; now < end; now += ms {
				cursor := run.CursorAt(now)
				tenures.Seek(shape.Moment{Run: run, Cursor: cursor, State: run.State(cursor.Events)})
				a := tenures.Arrows[c.arrow]
				if now < c.lands && a.Due <= now || now > c.lands && (a.Due != c.lands || a.IsRefused != c.isRefused) {
					t.Fatalf("at %v: got %+v, want it to land at %v", now, a, c.lands)
				}
			}
		})
	}
}
