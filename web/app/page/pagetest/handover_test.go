package pagetest

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/web/app/player"
)

// The visitor clicks after each possible number of frames of a handover, in both directions.
func TestNoClickIsDroppedDuringAHandover(t *testing.T) {
	for name, begin := range map[string]func(*journey){
		"into tabs": func(j *journey) { j.Classroom.OpenNode(3) },
		"back": func(j *journey) {
			j.openNode()
			j.Actions.ActLine("latency 11ms") // is still pending
			j.Tick(0)
			j.Classroom.LeaveRoom()
		},
	} {
		t.Run(name, func(t *testing.T) {
			for turns, isUnderWay := 0, true; isUnderWay; turns++ {
				j := &journey{browser: NewBrowser(PausedAt(t, LedByN4, 100*ms))}
				j.Visitor = j.browser.Tabs[0]
				j.TogglePlay()
				begin(j)
				for range turns {
					isUnderWay = j.browser.turn()
				}
				j.Tick(0)
				j.Actions.CrashLeader()
				j.Tick(0)
				j.Actions.Isolate(1)
				j.Tick(0)
				j.Requests.SendWrite(2)
				j.await("the answer", func(s *player.Side) bool { return len(operations(s)) == 1 && isAnswered(operations(s)[0]) })
				Expect(t, "the last click before the handover", strings.Contains(j.ActionsOf(0), "latency"), name == "back")
				for _, want := range [][2]bool{{true, true}, {true, false}, {false, false}} {
					j.Press("undo")
					j.browser.Wait(100 * ms)
					Expect(t, "crashed and split after Undo", [2]bool{!j.Side().Node(4).Up, j.Actions.CanHeal()}, want)
				}
				if t.Failed() {
					t.Fatalf("after %d turns", turns)
				}
			}
		})
	}
}

func TestWaitingRequestsMoveIntoTabsAndBack(t *testing.T) {
	j := beginJourney(t, "raft")
	for _, move := range []func(){j.openNode, func() { j.Acted(j.Classroom.LeaveRoom) }} {
		j.Press("play") // pauses
		want := len(operations(j.Side())) + 4
		for range 4 {
			j.Press("request")
			j.browser.Wait(second)
		}
		Expect(t, "some requests wait", j.Requests.WaitingCount() > 1, true)
		move()
		if !j.Player.IsPlaying() {
			j.Press("play")
		}
		j.await("all four requests", func(s *player.Side) bool { return len(operations(s)) == want })
		j.awaitIntroduction()
	}
}

func TestEveryAlgorithmHasItsIntroductionInTabs(t *testing.T) {
	j := beginJourney(t, "zab")
	j.openNode()
	for _, p := range catalog.Known().Protocols {
		j.Acted(func() { j.NewRuns.ChooseAlgorithm(p.Name) })
		Expect(t, "the algorithm", j.Side().Algorithm(), p.Name)
		j.awaitIntroduction()
	}
}

func TestAnotherTabUndoesAnActionInThePast(t *testing.T) {
	j := beginJourney(t, "raft")
	j.goToNode()
	for range 2 {
		past := j.Player.T()
		j.request()
		before := j.Version().Scripts
		j.Playback.JumpTo(past) // the room replays the same script as for an Undo of the request
		j.rewindAndSplit()
		j.await("a partition", j.isSplit)
		j.browser.Tabs[0].Press("undo")
		Expect(t, "the run after one Undo", j.Version().Scripts, before)
	}
}

func TestBackAndForwardShowWhatWasOnTheScreen(t *testing.T) {
	for _, name := range []string{"one tab", "compare"} {
		t.Run(name, func(t *testing.T) {
			j := beginJourney(t, "raft")
			modes[name].enter(j)
			j.request()
			first := j.Version()
			j.Acted(func() { j.NewRuns.ChooseAlgorithm("multipaxos") })
			for range 2 {
				j.crashAndRestart()
				second := j.Version()
				j.Go(-1)
				Expect(t, "after Back", j.Version(), first)
				j.Visitor = j.browser.Reload(j.Visitor)
				j.Go(1)
				Expect(t, "after a reload and Forward", j.Version(), second)
			}
		})
	}
}

// The visitor presses Back after each possible number of frames of a link that is opening.
func TestBackWhileALinkOpens(t *testing.T) {
	for frameCount := range 4 {
		j := beginJourney(t, "raft")
		j.request()
		own := j.Version().Scripts

		j.history.Type(j.Page, "s=synod-duelling")
		e := j.Engines[0]
		e.Turn()
		later := e.From[min(frameCount, len(e.From)):]
		e.From = e.From[:len(e.From)-len(later)]
		e.Turn()
		e.From = append(later, e.From...)

		for range 2 {
			j.Go(-1)
			Expect(t, "the run after Back", j.Version().Scripts, own)
			j.Go(1)
			Expect(t, "the algorithm after Forward", j.Side().Algorithm(), "synod")
		}
	}
}

func TestASharedComparisonSurvivesAReload(t *testing.T) {
	j := beginJourney(t, "raft")
	j.toggleCompare()
	j.press("share")
	j.reload()
}

func TestBackSaysThatItLeavesARoom(t *testing.T) {
	j := beginJourney(t, "raft")
	earlier := j.Version().Scripts
	j.openNode()
	for _, comeBack := range []func(){func() { j.Go(1) }, func() { j.PressNotice("Return") }} {
		j.request()
		latest, member := j.Version().Scripts, j.Classroom.Room().MyNumber
		j.Go(-1)
		Expect(t, "the run after Back", j.Version().Scripts, earlier)
		Expect(t, "the notice", j.Notices(), "This is an earlier run. Your other tabs are still running the latest one.")
		comeBack()
		j.await("the latest run", func(*player.Side) bool { return j.Version().Scripts == latest })
		Expect(t, "the member", j.Classroom.Room().MyNumber, member)
		Expect(t, "Undo, and no dialog", j.HasButton("undo") && !j.Classroom.Dialog.Open, true)
		Expect(t, "the node that is down", downNode(j.Side()), consensus.None)
	}
}
