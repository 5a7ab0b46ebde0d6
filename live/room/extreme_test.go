package room

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/internal/scripttest"
	"parley/internal/tier"
	"parley/live/frame"
)

// Whatever script an owner loads, the room does not fail, it can be restored, and its run is that of its recording.
func TestExtremeScripts(t *testing.T) {
	seeds := tier.Scaled(t, uint64(6), 20)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			l, tabs := class(t, classScript, seed)
			l.c.Limits.Events, l.room.config.Limits.Events = 20_000, 20_000
			ada := tabs[0]
			ada.ask(frame.Load{Script: scripttest.Extreme(seed)})
			l.pump()
			if l.room.number != 2 {
				t.Fatalf("the script was refused: %q", ada.refused)
			}
			ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksNever))
			ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
			ada.conduct(frame.Play, 0, 0)
			l.until(Second)
			l.kill()
			for _, x := range tabs {
				x.connect()
			}
			l.until(2 * Second)
			l.rest(ada)
			if l.room.state != frame.Over { // a room can end in the middle of a moment
				l.same()
			}
		})
	}
}
