package board

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture/scene/scenetest"
)

func TestALessonNumbersOnlyAnOrderThatFits(t *testing.T) {
	run := scenetest.Simulate(t, `engine primary-backup
nodes 2
clients 3
latency 10ms jitter 0s
at 1ms timeout n1
at 20ms request c1 via n1: set x 0
at 60ms partition n1 | n2
at 61ms timeout n2
at 62ms latency c1 > n1 30ms
at 80ms request c1 via n1: set x 10
at 85ms request c2 via n1: get x
at 140ms request c3 via n2: get x
`, 200*consensus.Millisecond)
	for ms, want := range map[consensus.Time]string{
		100: "write 10 #0, read → ? #0",
		130: "write 10 #2, read → 0 #1",
		190: "write 10 #0, read → 0 #0, read → 0 #0",
	} {
		var bars []string
		for _, client := range historyOf(&view.Scene{Run: run, Cursor: run.CursorAt(ms * consensus.Millisecond)}).clients {
			for _, b := range client.bars {
				bars = append(bars, fmt.Sprintf("%s #%d", b.label, b.step))
			}
		}
		if got := strings.Join(bars, ", "); got != want {
			t.Errorf("at %d ms: %s, want %s", ms, got, want)
		}
	}
}
