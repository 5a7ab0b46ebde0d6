package workspace_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
)

func TestAnActionResumesTheRunUnlessTheVisitorPausedIt(t *testing.T) {
	for steps, resumes := range map[string]bool{
		"": true, "reload": true, "crash undo": true, "toggle share share": true, "toggle toggle link": true,
		"toggle toggle crash toggle undo": true,
		"toggle toggle":                   false, "step": false, "step reload": false, "step crash undo": false, "step share share": false,
	} {
		const link = "s=raft-first-election&t=500ms"
		p := pagetest.LoadAt(t, link, pagetest.Storage{})
		for step := range strings.FieldsSeq(steps) {
			p.Acted(map[string]func(){
				"toggle": p.TogglePlay, "crash": p.Actions.CrashLeader, "undo": p.History.Undo, "share": p.ToggleShareRun,
				"step":   func() { p.Step(1) },
				"link":   func() { p.OpenAddress(link) },
				"reload": func() { p = pagetest.Open(t, p) },
			}[step])
		}
		pagetest.Expect(t, steps+": playing before the action", p.Player.IsPlaying(), false)
		p.Acted(func() { p.Requests.SendWrite(consensus.None) })
		pagetest.Expect(t, steps+": playing after the action", p.Player.IsPlaying(), resumes)
	}
}

func TestARequestThatWaitsForAClientResumesTheRun(t *testing.T) {
	p := pagetest.LoadAt(t, "s=raft-first-election&t=500ms", pagetest.Storage{})
	for p.Requests.WaitingCount() == 0 {
		p.Pause()
		p.Acted(func() { p.Requests.SendWrite(consensus.None) })
	}
	p.Until("an empty queue", func() bool { return p.Requests.WaitingCount() == 0 })
}
