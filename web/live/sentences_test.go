package live

import (
	"strings"
	"testing"

	"parley/consensus/frame"
)

func TestEveryReasonOfAnActionHasASentence(t *testing.T) {
	for why := frame.Wish; why <= frame.TabWrong; why++ {
		if says := new(Room).describeAction(frame.Did{Line: "at 1s crash n2", Why: why}); !strings.Contains(strings.ToUpper(says), "N2") {
			t.Errorf("reason %d: %q", why, says)
		}
	}
}
