package room

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
)

// Whatever an owner does to the machines, and whenever the relay is killed, the room does not fail and its run is that of its recording.
func TestRandomMachines(t *testing.T) {
	seeds := tier.Scaled(t, uint64(6), 12)
	for seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			l, tabs := class(t, classScript, seed)
			ada := tabs[0]
			if seed%3 == 0 {
				ada.ask(frame.Load{Script: classScript + "at 300ms add n6\nat 900ms add n7\n", Lesson: []string{"", "x"}[seed%2]})
			}
			ada.conduct(frame.SetQuestionMode, 0, seed%4%3)
			ada.conduct(frame.SetPace, 0, uint64(200*consensus.Millisecond))
			ada.conduct(frame.Play, 0, 0)
			l.pump()
			for range 60 {
				node, x := 1+random.IntN(9), tabs[random.IntN(len(tabs))]
				switch random.IntN(12) {
				case 0:
					l.kill()
					for _, x := range tabs {
						x.connect()
					}
				case 1, 2:
					x.conduct(frame.Claim, consensus.NodeID(node), 0)
				case 3:
					x.shut()
					l.until(100 * Millisecond)
					x.connect()
				case 4:
					ada.act(fmt.Sprint("add n", len(l.room.seats)+1))
				default:
					lines := []string{"wipe n%d", "remove n%d", "pause n%d 1s", "wake n%d", "crash n%d", "restart n%d", "operator: add-voter n%d", "operator: remove n%d"}
					ada.act(fmt.Sprintf(lines[random.IntN(len(lines))], node))
				}
				l.until(RealTime(random.IntN(400)) * Millisecond)
			}
			l.rest(ada)
			l.same()
		})
	}
}
