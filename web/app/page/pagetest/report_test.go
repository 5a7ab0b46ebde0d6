package pagetest

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// listen calls act, and returns what a screen reader says until the report ends. It misses texts that last under 300 ms.
func (j *journey) listen(act func()) (heard []string) {
	j.T.Helper()
	last, ticks := j.Announcement(), 3
	act()
	for total, idle := 0, 0; idle < 30; total++ {
		if total > 600 {
			j.T.Fatalf("the report does not end: %q", heard)
		}
		j.browser.Wait(100 * ms)
		if text := j.Announcement(); text != last {
			last, ticks = text, 0
		}
		if ticks++; ticks == 3 && last != "" {
			heard = append(heard, j.Screen().Announcement)
		}
		if !j.IsReporting() {
			idle++
		}
	}
	j.T.Logf("%q", heard)
	return heard
}

// expectReport presses a button, expects the action and a few headlines, and returns the last of them.
func (j *journey) expectReport(button, action string) (outcome string) {
	j.T.Helper()
	limit := 4
	heard := j.listen(func() {
		j.Player.ClearNotices()
		switch button {
		case "request":
			j.send()
		case "split":
			j.Acted(j.Actions.Split)
		default:
			j.press(button)
		}
		limit += len(j.Player.List)
	})
	heard = slices.DeleteFunc(heard, func(text string) bool { return text == texts.Get("notice.quiet") })
	if len(heard) < 2 || len(heard) > limit {
		j.T.Fatalf("%s is announced as %q", button, heard)
	}
	Contains(j.T, "the report of "+button, heard[0]+heard[1], action)
	return heard[len(heard)-1]
}

func TestMainButtonsAreAnnounced(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			j := beginJourney(t, p.Name)
			for range 2 {
				j.expectReport("request", "You ")
				if j.HasButton("crash-leader") {
					j.expectReport("crash-leader", "You crashed N")
					j.expectReport("restart-all", "You restarted N")
				}
				j.expectReport("split", "You ")
				j.expectReport("heal", "You ")
			}
		})
	}
}

func TestASuccessorIsAnnounced(t *testing.T) {
	for name, enter := range map[string]func(*journey){
		"one tab": func(*journey) {}, "tabs": (*journey).openNode, "compare": (*journey).toggleCompare,
		"load": func(j *journey) {
			j.Acted(func() { j.ReplaceRuns([]string{"pace 25/s\n" + LedByN4}, nil) })
			j.await("the load", func(s *player.Side) bool { return len(operations(s)) > 4 })
		},
	} {
		t.Run(name, func(t *testing.T) {
			j := beginJourney(t, "raft")
			enter(j)
			j.await("a leader", hasLeader)
			for range 2 {
				outcome := j.expectReport("crash-leader", "You crashed "+j.Leader().String())
				for _, s := range j.Player.Sides {
					Contains(t, "the outcome", outcome, s.Leader().String()+" leads")
				}
				Expect(t, "later announcements", len(j.listen(func() { j.browser.Wait(5 * second) })), 0)
			}
			for range 2 {
				Contains(t, "Undo", strings.Join(j.listen(func() { j.press("undo") }), " "), "Undone.")
			}
		})
	}
}

func TestADecisionIsAnnouncedThoughTheRunPauses(t *testing.T) {
	j := beginJourney(t, "synod")
	j.awaitDecision(2)
	for range 2 {
		Contains(t, "the outcome", j.expectReport("duel", "new decision"), "is chosen")
		Expect(t, "the run plays", j.Player.IsPlaying(), false)
	}
}

func TestNoAnnouncementIsLost(t *testing.T) {
	j := beginJourney(t, "raft")
	for range 2 { // pausing leaves the same sentence in the live region
		heard := j.listen(func() {
			j.Player.Play()
			j.Acted(j.Actions.Split)
			j.Player.Pause()
		})
		Expect(t, "announcements of a repeated action", len(heard), 1)
	}
	j.Player.Play()
	for i, delay := range []consensus.Duration{0, 100 * ms} {
		heard := j.listen(func() {
			j.Acted(func() { j.Actions.CrashOrRestart(consensus.NodeID(i + 1)) })
			j.browser.Wait(delay)
			j.Player.Notify(player.Notice{Text: "A notice."})
		})
		Contains(t, "the announcements", strings.Join(heard, " "), "A notice. You crashed N")
	}
}

func TestAReportGivesNothingAway(t *testing.T) {
	t.Run("node's tab", func(t *testing.T) {
		j := beginJourney(t, "raft")
		j.goToNode()
		for range 2 {
			outcome := j.expectReport("request", "You ")
			situation, _, _ := strings.Cut(j.Screen().Top.Headline, "\n")
			Contains(t, "the outcome", outcome, situation)
		}
	})
	t.Run("class with questions", func(t *testing.T) {
		j := beginJourney(t, "raft")
		owner := j.Classroom
		j.joinClass()
		j.await("a leader", hasLeader)
		j.Acted(func() { owner.Room().SetQuestionMode(frame.AsksWithoutWaiting) })
		for id := range consensus.NodeID(2) {
			heard := j.listen(func() { j.Acted(func() { j.Actions.CrashOrRestart(id + 1) }) })
			Expect(t, "the announcements", strings.Join(heard, " "), "You crashed "+(id+1).String()+".")
		}
	})
	t.Run("lesson", func(t *testing.T) {
		j := beginJourney(t, "raft")
		j.Visitor = j.browser.Visit(t, "learn/leader-crash/2")
		j.await("the step", func(*player.Side) bool { return !j.Course.Lesson().IsMoving() })
		for id := range consensus.NodeID(2) {
			heard := j.listen(func() {
				j.Player.Play()
				j.Acted(func() { j.Actions.CrashOrRestart(id + 1) })
			})
			Expect(t, "the action is reported", strings.Contains(strings.Join(heard, " "), "You crashed"), false)
		}
	})
}
