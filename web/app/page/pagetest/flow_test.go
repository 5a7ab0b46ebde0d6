package pagetest

import (
	"slices"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
)

func TestTheFlowRestsWithArrowsBesideItsStory(t *testing.T) {
	buttons := []string{"request", "crash-leader", "restart-all", "minority", "request", "heal"}
	for algorithm, buttons := range map[string][]string{"synod": nil, "raft": buttons, "multipaxos": buttons} {
		j := beginJourney(t, algorithm)
		j.ChooseStage(scenario.StageFlow)
		j.expectArrowsAtRest(algorithm)
		for _, button := range buttons {
			j.press(button)
			j.expectArrowsAtRest(algorithm + " after " + button)
		}
	}
}

func (j *journey) expectArrowsAtRest(when string) {
	j.T.Helper()
	end := j.Player.T() + 700*ms // enough for a client's retry, or for an election
	j.await("a rest", func(s *player.Side) bool { return s.Cursor.T >= end || !j.Player.IsPlaying() })
	scene := j.Scene(j.Side())
	draws := func(p picture.Picture, size display.Point, matches func(display.Shape) bool) bool {
		var l display.List
		l.Begin()
		p.Draw(&l, size.X, size.Y, &scene)
		return slices.ContainsFunc(l.Shapes(), matches)
	}
	isArrowhead := func(s display.Shape) bool { return s.Closed && len(s.Operands) == 6 }
	isLine := func(s display.Shape) bool { return slices.Contains(s.Attributes, "story-line") }
	stages := map[string]display.Point{"1366×650": {X: 942, Y: 440}, "1536×730": {X: 1090, Y: 520}, "1440×900": {X: 994, Y: 620}}
	for window, size := range stages {
		Expect(j.T, when+" has arrows at "+window, draws(new(flow.Picture), size, isArrowhead), true)
	}
	Expect(j.T, when+" has its story", j.Screen().ShowsStory && draws(new(flow.Lines), display.Pt(400, 130), isLine), true)
}
