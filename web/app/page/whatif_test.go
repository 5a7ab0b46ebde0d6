package page_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/components"
	"parley/web/app/components/dialogs"
	"parley/web/app/jobs"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/render/text/narrate"
)

const twoLeaders = pagetest.WithoutMajority + pagetest.TwoCandidates

// atEndOf returns the playground, paused at the end of a scenario.
func atEndOf(t *testing.T, name string) *pagetest.Visitor {
	p := pagetest.LoadAt(t, "s="+name+pagetest.InPlayground, pagetest.Storage{})
	showEnd(p)
	return p
}

func showEnd(p *pagetest.Visitor) {
	p.Pause()
	p.Playback.JumpTo(p.Player.End())
	p.Screen() // has the responses checked
	p.Pump()
}

// whatIfNotice returns the last notice that asks what would have prevented an incident, or the zero value.
func whatIfNotice(p *pagetest.Visitor) (last components.Notice) {
	for _, n := range p.Screen().Notices {
		if n.AskWhatIf != nil {
			last = n
		}
	}
	return last
}

func askWhatIf(p *pagetest.Visitor) dialogs.Replays {
	p.T.Helper()
	ask := whatIfNotice(p).AskWhatIf
	if ask == nil {
		p.T.Fatalf("no notice asks what would have prevented this: %q", p.Notices())
	}
	p.Acted(ask)
	table := p.Screen().Replays
	if len(table.Rows) < 2 {
		p.T.Fatalf("the table has %d rows: %s", len(table.Rows), table.Status)
	}
	return table
}

func TestACureIsTwoClicksAway(t *testing.T) {
	for _, name := range []string{"kafka-minimum-one", "redis-empty-restart", "quorum-stale-read", "raft-double-vote"} {
		t.Run(name, func(t *testing.T) {
			p := atEndOf(t, name)
			before := p.Version()
			p.Wait(2 * player.NoticeLifetimeLong) // a slow reader
			rows := askWhatIf(p).Rows
			pagetest.Expect(t, "the first two rows", rows[0].Effect+" "+rows[1].Effect, "original prevents")
			pagetest.Expect(t, "the original run is marked", rows[0].IsHarmed, true)

			p.Acted(rows[1].Play)
			pagetest.Expect(t, "it plays, without the dialog", p.Player.IsPlaying() && !p.WhatIf.Open, true)
			pagetest.Contains(t, "the notice", p.Notices(), rows[1].Label)
			showEnd(p)
			if incident, ok := narrate.LastIncident(&p.Side().Run, p.Side().Cursor); ok {
				t.Errorf("with %s: %s", rows[1].Label, incident.Text)
			}

			p.Acted(p.History.Undo)
			pagetest.Expect(t, "the run after Undo", p.Version(), before)
			p.AskWhatIf()
			pagetest.Expect(t, "the rows that are there at once", len(p.Screen().Replays.Rows), len(rows))
		})
	}
}

func TestARowRestsWhereTheAnswerDiffers(t *testing.T) {
	p := atEndOf(t, "kafka-minimum-one")
	p.Acted(askWhatIf(p).Rows[1].Play)
	start := p.Player.T()
	p.Until("the replay rests", func() bool { return !p.Player.IsPlaying() })
	run, now := &p.Side().Run, p.Player.T()
	isAnswered := false
	for i := run.CountEventsUntil(now - 1); i < run.CountEventsUntil(now); i++ {
		isAnswered = isAnswered || run.Event(i).Kind == trace.Response
	}
	if !isAnswered || now < 2*consensus.Second || now-start > 100*ms {
		t.Errorf("it plays from %v to %v, want the moments before the delayed response", start, now)
	}
}

func TestChangesThatMakeNoDifferenceAreFolded(t *testing.T) {
	p := atEndOf(t, "quorum-stale-read")
	table := askWhatIf(p)
	pagetest.Expect(t, "the line", table.FoldLabel, "3 changes make no difference")
	p.WhatIf.ToggleFold()
	pagetest.Expect(t, "the unfolded rows", len(p.Screen().Replays.Rows), len(table.Rows)+3)
}

func TestAMissingWriteIsAnIncident(t *testing.T) {
	p := atEndOf(t, "kafka-unclean-election")
	run := &p.Side().Run
	for i := range run.Len() {
		if run.CountAbsentWrites(i+1).MissingWrites > 0 {
			p.Playback.JumpTo(run.Event(i).T)
			break
		}
	}
	pagetest.Contains(t, "the reminder", whatIfNotice(p).Text, "went missing")
}

func TestReplaysCanBeStopped(t *testing.T) {
	p := atEndOf(t, "kafka-minimum-one")
	for _, c := range []struct {
		name         string
		stop, resume func()
	}{
		{"Stop", p.WhatIf.StopOrContinue, p.WhatIf.StopOrContinue},
		{"Escape", func() { p.Keys("Escape") }, p.AskWhatIf},
		{"an action", func() { p.Actions.CrashOrRestart(3) }, p.AskWhatIf},
		{"a lost worker", func() { p.LoseWorker(jobs.FirstWorker, "stopped") }, p.WhatIf.StopOrContinue},
	} {
		p.Pass(ms) // another run, so that no table is kept
		p.AskWhatIf()
		job := p.WhatIf.Job
		p.Acted(c.stop)
		pagetest.Expect(t, "done after "+c.name, job.Done, false)
		p.Acted(c.resume)
		pagetest.Expect(t, "a complete table after "+c.name, p.WhatIf.Job.Done && len(p.Screen().Replays.Rows) > 1, true)
	}
}

func TestAClosedReminderWaitsForAnotherIncident(t *testing.T) {
	p := atEndOf(t, "quorum-stale-read")
	pagetest.Contains(t, "the reminder", whatIfNotice(p).Text, "Stale read at 16")
	whatIfNotice(p).Close()
	p.Acted(func() { p.Actions.ActLine("request c1 via n1: set x green") })
	pagetest.Expect(t, "after an action", whatIfNotice(p).Text, "")
	p.Pass(45 * ms)
	p.Acted(func() { p.Actions.ActLine("request c2 via n3: get x") })
	p.Pass(20 * ms)
	showEnd(p)
	pagetest.Contains(t, "after another stale read", whatIfNotice(p).Text, "Stale read")
}

func TestChangingASettingOffersAReplay(t *testing.T) {
	for _, at := range []consensus.Time{0, 300 * ms, 1500 * ms} { // a change in the past discards faults, but the replay has them
		p := atEndOf(t, "kafka-minimum-one")
		p.Playback.JumpTo(at)
		for _, value := range []string{"3", "1", "2"} {
			p.Acted(func() { p.Actions.SetOption(p.Side().Run.OptionIndex("min.insync.replicas"), value) })
			pagetest.Expect(t, "an offer for "+value, p.Replay.Offer() != nil, value != "1")
		}
		pagetest.Expect(t, "the notice of the earlier loss", whatIfNotice(p).Text, "")
		p.PressNotice("Replay my faults with it")
		rows := p.Screen().Replays.Rows
		if len(rows) != 2 || !rows[0].IsHarmed || rows[1].Effect != "prevents" || !strings.HasSuffix(rows[1].Label, ": 2") {
			t.Fatalf("after a change at %v, the rows are %+v", at, rows)
		}
		p.Acted(func() { p.Actions.CrashOrRestart(3) })
		pagetest.Expect(t, "the offer after another fault", p.Replay.Offer(), nil)
	}
}

func TestANewRunHasNoFaultsToReplay(t *testing.T) {
	p := pagetest.Open(t, nil)
	for _, algorithm := range p.Player.OfferedAlgorithms {
		p.Acted(func() { p.NewRuns.ChooseAlgorithm(algorithm) })
		for _, option := range p.Screen().StageBar.Options {
			p.Acted(func() { p.Actions.SetOption(option.Index, option.Values[0].Name) })
			pagetest.Expect(t, "the offer in "+algorithm, p.Replay.Offer(), nil)
		}
	}
}

func TestWhatIfInEachMode(t *testing.T) {
	t.Run("comparison", func(t *testing.T) {
		p := pagetest.ComparedAt(t, "engine multipaxos\nnodes 3\n", twoLeaders, 100*ms)
		first := p.Scripts()[0]
		p.Acted(askWhatIf(p).Rows[1].Play)
		pagetest.Expect(t, "the other side", p.Scripts()[0], first)
		pagetest.Expect(t, "what breaks", p.Broken(1), "")
	})
	t.Run("tabs", func(t *testing.T) {
		b := pagetest.NewBrowser(pagetest.PausedAt(t, twoLeaders, 100*ms))
		p := b.Tabs[0]
		p.Acted(func() { p.Classroom.OpenNode(3) })
		p.Acted(askWhatIf(p).Rows[1].Play)
		pagetest.Expect(t, "the rules that are off in the other tab", len(b.Tabs[1].Side().Run.Setup.RulesOff), 0)
		p.Acted(p.History.Undo)
		pagetest.Expect(t, "what breaks after Undo", b.Tabs[1].Broken(0), "Election Safety")
		rule, _ := p.Rule("raft.majority-wins")
		p.Acted(func() { p.Actions.SwitchRule(rule.ID, false) })
		p.PressNotice("Replay my faults with it")
		pagetest.Expect(t, "the rows", len(p.Screen().Replays.Rows), 2)
	})
	t.Run("a row rests in tabs", func(t *testing.T) {
		b := pagetest.NewBrowser(pagetest.PausedAt(t, twoLeaders, 100*ms))
		p := b.Tabs[0]
		p.Acted(func() { p.Classroom.OpenNode(3) })
		p.Acted(askWhatIf(p).Rows[1].Play)
		p.Tick(0)
		stop := p.Player.Stops.Replay
		pagetest.Expect(t, "playing before the difference", p.Player.IsPlaying() && p.Player.T() < stop, true)
		b.Wait(10 * consensus.Second)
		pagetest.Expect(t, "playing in the other tab", b.Tabs[1].Player.IsPlaying(), false)
		pagetest.Expect(t, "where it rests", p.Player.T(), stop)
	})
	t.Run("a row rests in a tab that draws too late", func(t *testing.T) {
		b := pagetest.NewBrowser(pagetest.PausedAt(t, twoLeaders, 100*ms))
		p := b.Tabs[0]
		p.Acted(func() { p.Classroom.OpenNode(3) })
		for range 2 {
			p.Acted(askWhatIf(p).Rows[1].Play)
			p.Tick(0)
			stop, tabs := p.Player.Stops.Replay, b.Tabs
			b.Tabs = tabs[1:] // the room plays on while the first tab is stalled
			b.Wait(5 * consensus.Second)
			b.Tabs = tabs
			b.Wait(10 * consensus.Second)
			pagetest.Expect(t, "where it rests", p.Player.T(), stop)
			p.Acted(p.Playback.Toggle)
			b.Wait(consensus.Second)
			pagetest.Expect(t, "it plays on", p.Player.T() > stop, true)
			p.Acted(p.History.Undo)
		}
	})
	t.Run("class", func(t *testing.T) {
		r := pagetest.NewRelay()
		r.Script, r.Now = twoLeaders, 100*ms
		p, _ := pagetest.InRoom(t, r)
		table := askWhatIf(p)
		p.Acted(table.Rows[1].Play)
		pagetest.Contains(t, "the introduction", table.Introduction, "leave the room")
		pagetest.Expect(t, "what breaks", p.Broken(0), "Election Safety")
	})
	t.Run("by hand", func(t *testing.T) {
		p := pagetest.PausedAt(t, "nodes 3\noff raft.vote-once\n", 10*ms)
		for _, do := range []func(){
			p.Delivery.Toggle, func() { p.Actions.ExpireTimer(1) }, func() { p.Actions.ExpireTimer(2) },
			p.Delivery.DeliverNext, p.Delivery.DeliverAll, p.Delivery.DeliverAll,
		} {
			p.Acted(do)
			p.Play(2 * consensus.Second)
		}
		p.Acted(askWhatIf(p).Rows[1].Play)
		pagetest.Contains(t, "the replay", p.ActionsOf(0), "deliver")
		pagetest.Expect(t, "what breaks", p.Broken(0), "")
	})
	t.Run("walkthrough", func(t *testing.T) {
		p, _ := pagetest.Learn(t, "s=kafka-minimum-one", pagetest.Storage{})
		for !p.Course.Lesson().IsAtLastCaption() {
			pagetest.Expect(t, "the button before the end", p.Screen().Card.AsksWhatIf, false)
			p.GoOn()
		}
		pagetest.Expect(t, "the button", p.Screen().Card.AsksWhatIf, true)
		p.Acted(p.AskWhatIf)
		p.Acted(p.Screen().Replays.Rows[1].Play)
		pagetest.Expect(t, "a cure in the playground", p.CanExperiment() && p.Broken(0) == "", true)
	})
}
