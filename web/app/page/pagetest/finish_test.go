package pagetest

import (
	"testing"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/render/export/snippet"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
)

// awaitRest waits until the run has paused by itself, and checks that it stays there.
func (j *journey) awaitRest() {
	j.T.Helper()
	j.await("a pause", func(*player.Side) bool { return !j.Playback.IsAnimating() })
	moment := j.Moment()
	j.browser.Wait(second)
	Expect(j.T, "the moment after a second of rest", j.Moment(), moment)
	Expect(j.T, "the run rests in the present", j.Playback.IsLive(), true)
}

// expectPlaying checks that the run still plays after it has had ample time to pause.
func (j *journey) expectPlaying() {
	j.T.Helper()
	until := j.Player.T() + 200*ms
	j.await("a run that plays on", func(*player.Side) bool { return j.Player.T() > until && j.Player.IsPlaying() })
}

// beginAtRest watches the opening duel of Paxos to its end.
func beginAtRest(t *testing.T) *journey {
	j := beginJourney(t, "synod")
	j.awaitRest()
	return j
}

// beginScript plays a script in the playground.
func beginScript(t *testing.T, script string) *journey {
	b := NewBrowser(NewVisitor(t, Storage{"run.script": script}))
	return &journey{Visitor: b.Tabs[0], browser: b}
}

func TestAFinishedDecisionRestsUntilTheNextAction(t *testing.T) {
	for name, isReduced := range map[string]bool{"smooth": false, "reduced motion": true} {
		t.Run(name, func(t *testing.T) {
			j := beginScript(t, playback.FirstDecision().String())
			j.Player.ReducedMotion = isReduced
			for range 2 {
				j.awaitRest()
				Contains(t, "the headline", j.Screen().Top.Headline, "is chosen")
				Expect(t, "the nodes that know", j.Side().State().NodesWhere(view.KnowsDecision).Len(), 3)
				Expect(t, "the button", j.Screen().Transport.PlayLabel, "Play")
				for _, act := range []func(){
					func() { j.Actions.CrashOrRestart(3) }, j.Actions.RestartAll, j.Actions.Split, j.Actions.Heal,
				} {
					before := j.Player.T()
					j.Acted(act)
					j.awaitRest()
					if played := j.Player.T() - before; played < 10*ms || played > 100*ms {
						t.Errorf("played %v after %q, want a short while", played, j.ActionsOf(0))
					}
					Expect(t, "the notices", j.Notices(), "")
				}
				j.press("undo")
				j.awaitRest()
				j.heal()
				j.awaitRest()
				j.startNewDecision()
				j.awaitRest()
				j.press("duel")
			}
		})
	}
}

func TestPlayAndPauseOverrideTheRest(t *testing.T) {
	j := beginAtRest(t)
	for _, act := range []func(){j.request, j.startNewDecision} {
		j.press("play")
		j.expectPlaying()
		act()
		j.awaitRest()
	}
	for _, button := range []string{"minority", "heal"} {
		j.press("play")
		j.press("play") // pauses
		paused := j.Moment()
		j.press(button)
		j.browser.Wait(second)
		Expect(t, "the moment after an action in the visitor's pause", j.Moment(), paused)
	}
}

func TestAReplayRestsWhereTheRunDid(t *testing.T) {
	j := beginAtRest(t)
	end := j.Moment()
	for _, button := range []string{"play", "live"} {
		j.Playback.JumpTo(0)
		j.press(button)
		j.awaitRest()
		Expect(t, "the moment after "+button, j.Moment(), end)
	}
	j.press("play")
	j.expectPlaying()
	j.followLink() // replays it to the later moment
	j.request()
	j.awaitRest()
}

func TestADecisionDoesNotRestEarly(t *testing.T) {
	const proposal = "at 1ms request c1 via n1: propose 1 red\n"
	const missed = "at 0s crash n3\n" + proposal + "at 100ms restart n3\n"
	setup := playback.SingleDecision(1)
	taught := setup.Text()
	for name, c := range map[string]struct {
		script    string
		notBefore consensus.Time
		informed  int // the number of nodes that know the decision at rest
	}{
		"a node asks soon":      {"engine synod\nnodes 3\nclients 1\n" + missed, 100 * ms, 3},
		"a node asks very late": {taught + missed, 100 * ms, 2},
		"a late action":         {taught + "at 9s request c1 via n1: propose 1 red\n", 9 * second, 3},
		"a late caption":        {taught + proposal + "at 9s mark \"The end\"\n", 9 * second, 3},
		"a paused node":         {taught + "at 1ms pause n3 9s\n", 9 * second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			j := beginScript(t, c.script)
			j.Playback.SetSpeed(playback.SpeedDefault + 6)
			j.awaitRest()
			if at := j.Player.T(); at < c.notBefore || at > c.notBefore+second {
				t.Errorf("rests at %v, want soon after %v", at, c.notBefore)
			}
			Expect(t, "the nodes that know", j.Side().State().NodesWhere(view.KnowsDecision).Len(), c.informed)
		})
	}
}

func TestAProposerThatRetriesKeepsPlaying(t *testing.T) {
	j := beginAtRest(t)
	j.Playback.SetSpeed(playback.SpeedDefault + 6)
	for range 2 {
		j.startNewDecision()
		j.Acted(func() { j.Actions.Partition(consensus.SetOf(1), consensus.SetOf(2)) })
		j.awaitRest()
		j.Acted(func() { j.Requests.SendWrite(1) })
		j.await("many retries", func(*player.Side) bool { return j.Player.T() > 15*second })
		j.press("heal")
		j.awaitRest()
		Contains(t, "the headline", j.Screen().Top.Headline, "is chosen")
	}
}

func TestOnlyADecisionInThePlaygroundRests(t *testing.T) {
	t.Run("other algorithms", func(t *testing.T) {
		j := beginAtRest(t)
		for _, algorithm := range []string{"raft", "multipaxos"} {
			j.Acted(func() { j.NewRuns.ChooseAlgorithm(algorithm) })
			j.awaitIntroduction()
			j.expectPlaying()
			j.Acted(func() { j.NewRuns.ChooseAlgorithm("synod") })
			j.awaitDecision(2)
			j.awaitRest()
		}
	})
	t.Run("tabs", func(t *testing.T) {
		j := beginAtRest(t)
		for range 2 {
			j.openNode()
			j.request()
			j.expectPlaying()
			j.leaveRoom()
			j.awaitRest()
		}
	})
	t.Run("compare", func(t *testing.T) {
		for _, j := range []*journey{beginAtRest(t), beginScript(t, "engine synod\nnodes 3\nclients 2\n")} {
			for range 2 {
				j.awaitRest()
				j.toggleCompare()
				j.expectPlaying()
				j.toggleCompare()
			}
		}
	})
	t.Run("figure", func(t *testing.T) {
		j := beginAtRest(t)
		j.press("share")
		f := FrameOf(t, j.Share.Link.Code, snippet.Look{Mode: "play"})
		f.Do("play", "")
		j.Visitor, j.browser.Tabs = f.Visitor, []*Visitor{f.Visitor}
		j.awaitDecision(2)
		j.expectPlaying()
		j.Acted(j.Actions.Split)
		j.expectPlaying()
	})
	t.Run("lesson", func(t *testing.T) {
		p, _ := Learn(t, "learn/paxos-duel/2", Storage{})
		for range 2 {
			Expect(t, "the lesson stops at the finish", p.Player.Stops.AtFinish, false)
			p.Press("explore")
			Expect(t, "its playground stops at the finish", p.Player.Stops.AtFinish, true)
			p.Press("explore")
		}
	})
}
