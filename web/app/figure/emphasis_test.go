package figure_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
)

// onN2 is the emphasis of the fourth and fifth captions of raft-double-vote.
var onN2 = view.Emphasis{Nodes: consensus.SetOf(2), Strength: 1}

func emphasis(p *pagetest.Visitor) view.Emphasis { return p.Scene(p.Side()).Emphasis }

func expectFading(t *testing.T, p *pagetest.Visitor) {
	t.Helper()
	painted := p.Snapshot()
	p.Tick(20 * ms)
	e := emphasis(p)
	if e.Nodes != onN2.Nodes || e.Strength <= 0 || e.Strength >= 1 || !p.IsEmphasisFading() || !p.Snapshot().NeedsPaint(painted) {
		t.Fatalf("the emphasis %+v is not fading", e)
	}
}

func TestAFigurePointsWhileItRestsAtACaption(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-double-vote", snippet.Look{T: "m3", Mode: "play"})
	f.PlayTo()
	expectFading(t, f.Visitor)
	f.Play(second)
	pagetest.Expect(t, "at the caption", emphasis(f.Visitor), onN2)
	pagetest.Expect(t, "it needs more frames", f.IsEmphasisFading(), false)

	f.Do("play", "")
	expectFading(t, f.Visitor)
	f.PlayTo()
	f.Play(second)
	pagetest.Expect(t, "at the next caption", emphasis(f.Visitor), onN2)

	f.Acted(func() { f.Actions.Act(scenario.Action{Kind: scenario.Crash, Node: 3}) })
	f.Play(second)
	pagetest.Expect(t, "after the reader has acted", emphasis(f.Visitor), view.Emphasis{})
}

func TestALoopPointsWhileItWaits(t *testing.T) {
	f := pagetest.FrameOf(t, "s=raft-double-vote", snippet.Look{T: "m3", Loop: "1"})
	f.Until("the emphasis", func() bool { return emphasis(f.Visitor) == onN2 })
	pagetest.Expect(t, "it plays", f.Player.IsPlaying(), true)
	pagetest.Expect(t, "the moment", f.Player.T(), 35*ms)
}

func TestAStoryPointsUntilTheReaderActs(t *testing.T) {
	p, _ := pagetest.Learn(t, "s=raft-double-vote&t=m3", pagetest.Storage{})
	p.Play(second)
	pagetest.Expect(t, "without a bold name", emphasis(p), view.Emphasis{})

	p.GoOn()
	p.Play(second)
	pagetest.Expect(t, "at the caption", emphasis(p), onN2)

	p.Acted(func() { p.Actions.Act(scenario.Action{Kind: scenario.Crash, Node: 3}) })
	p.Play(second)
	pagetest.Expect(t, "after the reader has acted", emphasis(p), view.Emphasis{})
}
