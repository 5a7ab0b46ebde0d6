package live

import (
	"testing"

	"parley/live/frame"
)

func TestEveryReasonOfAnActionHasItsSentence(t *testing.T) {
	r, _ := joined(cleo, storage{})
	open(t, r)
	for did, want := range map[frame.Did]string{
		{Member: ben, Line: "at 1s crash n2"}:     "Ben crashed N2.",
		{Member: cleo, Line: "at 1s cut n1 > n2"}: "You cut the link from N1 to N2.",
		{Member: ben}: "",
		{Member: ben, Line: "lie 7", Why: frame.RuleOverridden}: "Ben answered against the rules, so the node is now Byzantine.",
	} {
		r.Receive(did)
		expect(t, "the news", r.LastActionText, want)
	}
	for why, want := range map[frame.Reason]string{
		frame.TabGone:         "N2’s tab was closed, so N2 crashed.",
		frame.TabBack:         "N2’s tab is back: N2 restarts from its disk.",
		frame.SeatMoved:       "N2 moves to another tab: it crashes and restarts.",
		frame.WrongTabEffects: "N2’s tab sent an incorrect result, so N2 crashed. The room runs it now.",
	} {
		r.Receive(frame.Did{Line: "at 1s crash n2", Why: why})
		expect(t, "the news", r.LastActionText, want)
	}
}
