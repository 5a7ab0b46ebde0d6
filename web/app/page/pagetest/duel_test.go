package pagetest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
)

// duel starts a duel for a new decision, and returns the value that is chosen.
func (j *journey) duel() string {
	j.T.Helper()
	j.press("duel")
	j.await("an open decision", func(*player.Side) bool { return !j.Requests.IsDecided() })
	return j.awaitDecision(2)
}

// visibleText returns the labels of a picture of some size, without those that are clipped.
func (j *journey) visibleText(p picture.Picture, w, h float64) string {
	var l display.List
	l.Begin()
	scene := j.Scene(j.Side())
	scene.Motionless = true
	p.Draw(&l, w, h, &scene)

	const ascent = 12
	var labels []string
	top, bottom := 0., h
	for _, s := range l.Shapes() {
		switch s.Op {
		case display.OpClip:
			top, bottom = s.Operands[1], s.Operands[1]+s.Operands[3]
		case display.OpUnclip:
			top, bottom = 0, h
		case display.OpLabel:
			if baseline := s.Operands[1]; baseline-ascent >= top && baseline <= bottom {
				labels = append(labels, s.Text)
			}
		}
	}
	return viewtest.Plain(strings.Join(labels, " "))
}

func TestTheFirstDuelShowsAdoption(t *testing.T) {
	j := beginJourney(t, "synod")
	Expect(t, "the opening's value", j.awaitDecision(2), "blue")
	opening := j.Version().Scripts

	Expect(t, "the duel's value", j.duel(), "red")
	Contains(t, "the script", j.Side().Script, "\nseed 3\n")
	Contains(t, "the script", j.Side().Script, "at 0s request c1 via n1: propose 1 red\nat 15ms request c2 via n2: propose 1 blue\n")

	// These are the sizes of the pictures in windows of 1366 × 650 and 390 × 664.
	j.await("the last frame", func(*player.Side) bool { return !j.Player.IsPlaying() })
	Contains(t, "a laptop's flow", j.visibleText(new(flow.Picture), 942, 449), "adopts the value of 1.N1")
	if story := j.visibleText(new(flow.Lines), 399, 199); !regexp.MustCompile(`wants +blue.*N1 reports +red`).MatchString(story) {
		t.Errorf("a laptop's story does not say why blue gave way: %s", story)
	}
	j.Narrow = true
	Contains(t, "a phone's flow", j.visibleText(new(flow.Picture), 390, 377), "adopts the value of 1.N1")

	j.press("undo")
	j.await("the opening", func(*player.Side) bool { return j.Version().Scripts == opening })
}

func TestDuelsDifferButNotByWhereTheNodesRun(t *testing.T) {
	const wholeRun = 30_000 // pixels
	playTen := func(enter func(*journey)) (flows, winners []string) {
		j := beginJourney(t, "synod")
		j.awaitDecision(2)
		enter(j)
		for i := range 10 {
			if i%3 == 0 && j.Requests.IsDecided() { // the buttons from left to right
				j.startNewDecision()
				j.browser.Wait(second)
			}
			winners = append(winners, j.duel())
			j.browser.Wait(10 * second)
			flows = append(flows, j.visibleText(new(flow.Picture), 1400, wholeRun))
		}
		return flows, winners
	}

	flows, winners := playTen(func(*journey) {})
	adoptions := 0
	for i, text := range flows {
		Expect(t, "the first duel with this run", slices.Index(flows, text), i)
		if strings.Contains(text, "adopts the value") {
			adoptions++
		}
	}
	if adoptions < 4 || winners[0] != "red" || !slices.Contains(winners, "blue") {
		t.Errorf("%d duels adopt a value, and the winners are %q", adoptions, winners)
	}

	for name, enter := range map[string]func(*journey){"tabs": (*journey).openNode, "a class": (*journey).beginClass} {
		others, _ := playTen(enter)
		for i := range flows {
			Expect(t, fmt.Sprintf("duel %d in %s", i+1, name), others[i], flows[i])
		}
	}
}

// beginClass lets the visitor invite a class with one student, who runs a node. The class begins with an open decision.
func (j *journey) beginClass() {
	j.inviteClass()
	j.admit("Ben", true /* wantsNode */)
	j.Acted(func() { j.Classroom.Room().SetPlaying(true) })
	j.browser.Wait(second)
}

func TestADuelKeepsTheFaultsOfAnOpenDecision(t *testing.T) {
	for name, enter := range map[string]func(*journey){
		"one tab": func(*journey) {}, "tabs": (*journey).openNode, "class": (*journey).beginClass,
	} {
		t.Run(name, func(t *testing.T) {
			j := beginJourney(t, "synod")
			j.awaitDecision(2)
			j.startNewDecision()
			enter(j)
			j.Acted(func() { j.Actions.CrashOrRestart(3) })
			j.await("the crash", func(s *player.Side) bool { return !s.Node(3).Up })

			j.press("duel")
			j.await("a decision", func(*player.Side) bool { return j.Requests.IsDecided() })
			Expect(t, "N3 is up", j.Side().Node(3).Up, false)
		})
	}
}

// beginChallenge opens a lesson whose task has all buttons, and plays a little beyond its last action.
func (j *journey) beginChallenge() {
	j.Visitor = j.browser.Visit(j.T, "learn/two-values")
	j.await("the task", func(*player.Side) bool { return j.HasButton("duel") })
	j.Player.Play()
	j.browser.Wait(100 * ms)
}

func TestOnlyTheVisitorsOwnDecisionHasTheLongGap(t *testing.T) {
	for name, c := range map[string]struct {
		algorithm string
		enter     func(*journey)
		gap       consensus.Duration
	}{
		"Paxos":    {"synod", func(*journey) {}, 15 * ms},
		"CASPaxos": {"caspaxos", func(*journey) {}, 5 * ms},
		"quorums":  {"quorum", func(*journey) {}, 5 * ms},
		"Compare":  {"synod", (*journey).toggleCompare, 5 * ms},
		"figure":   {"synod", (*journey).embed, 5 * ms},
		"lesson":   {"synod", (*journey).beginChallenge, 5 * ms},
	} {
		t.Run(name, func(t *testing.T) {
			j := beginJourney(t, c.algorithm)
			c.enter(j)
			j.await("the button", func(*player.Side) bool { return j.HasButton("duel") })
			seed := j.Side().Run.Setup.Seed

			j.press("duel")
			actions := scenario.ActionsOf(j.Side().Script)
			first, last := actions[len(actions)-2], actions[len(actions)-1]
			Expect(t, "the gap", last.At-first.At, c.gap)
			Expect(t, "the seed has changed", j.Side().Run.Setup.Seed != seed, c.gap == 15*ms)
		})
	}
}

// The first move would replace a request that is still to come.
func TestADuelByHandRestsOnlyAfterBothRequests(t *testing.T) {
	j := beginJourney(t, "synod")
	j.press("manual")
	j.press("duel")
	j.await("a rest", func(*player.Side) bool { return len(j.Delivery.Waiting()) > 0 && !j.Player.IsPlaying() })
	Expect(t, "the prepares that wait", len(j.Delivery.Waiting()), 4)
}

// In CASPaxos, a proposer that is preempted in phase 2 gives up, so its tooltip must not have the recipe.
func TestTheTooltipsRecipeMakesADuelEndless(t *testing.T) {
	const recipe = "To make it last forever, switch off the backoff rule, set jitter to 0 and set a long client timeout."
	for algorithm, wantsEndless := range map[string]bool{"synod": true, "caspaxos": false} {
		t.Run(algorithm, func(t *testing.T) {
			j := beginJourney(t, algorithm)
			Expect(t, "the tooltip has the recipe", strings.Contains(j.Screen().Acts.DuelHint, recipe), wantsEndless)

			_, place := j.Rule(algorithm + ".back-off")
			j.Acted(func() { j.Actions.SwitchRule(consensus.RuleNumber(place+1), true /* off */) })
			j.Acted(func() { j.Actions.ChangeParameter(scenario.Jitter, "0") })
			j.Acted(func() { j.Actions.ChangeParameter(scenario.Patience, "60s") })
			j.await("the button", func(*player.Side) bool { return j.HasButton("duel") })

			j.press("duel")
			end := j.Player.T() + second // an ordinary duel takes less than 300 ms
			j.await("a second of the run", func(s *player.Side) bool { return s.Cursor.T >= end })
			s := j.Side()
			Expect(t, "both clients still wait", !s.IsClientIdle(0) && !s.IsClientIdle(1), wantsEndless)
		})
	}
}
