package pagetest

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/frame"
	"parley/web/app/page"
	"parley/web/app/player"
)

// Somebody switches a rule off and has Parley find out what the rule was for.
func TestFindWhatBreaks(t *testing.T) {
	p := open(t, nil)
	p.until("a leader", p.leads)
	p.ShowTab(page.TabRules)
	if p.Screen().Campaign.CampaignShown {
		t.Error("there is something to find although all rules are on")
	}
	fast, _ := p.rule("raft.backtrack-fast")
	p.acted(func() { p.SwitchRule(fast.ID, true) })
	if v := p.Screen().Campaign; v.SafetyFuzzLabel+v.StallFuzzLabel+v.ShortestScenario != "" || !strings.Contains(v.CampaignStatus, "only becomes slower") {
		t.Errorf("there is nothing to find, but the page says %+v", v)
	}
	once, _ := p.rule("raft.vote-once")
	p.acted(func() { p.SwitchRule(once.ID, true) })
	if v := p.Screen().Campaign; v.SafetyFuzzLabel == "" || v.StallFuzzLabel != "" || v.CampaignRunning || v.CanOpenFoundRun {
		t.Fatalf("before the search: %+v", v)
	}
	p.Fuzzer.Start(false)
	p.pump()
	p.until("the end", func() bool { return p.broken(0) != "" })
	if got := p.broken(0); got != "Election Safety" {
		t.Errorf("the run breaks %q", got)
	}
	if n := len(p.Side().Run.Setup.RulesOff); n != 2 {
		t.Errorf("%d rules are off in the run that was found", n)
	}
}

// Somebody lets Parley try every order of events. With all rules no guarantee breaks. Without one, the shortest run
// that breaks a guarantee is a story.
func TestTryEveryOrder(t *testing.T) {
	p := open(t, nil)
	p.SetOutside(&outside{})
	p.until("a leader", p.leads)
	p.ShowTab(page.TabRules)
	var seen uint32
	for _, button := range []string{"Try every order", "Go on"} {
		v := p.Screen().Campaign
		if v.ModelCheckLabel != button {
			t.Fatalf("the button says %q, want %q", v.ModelCheckLabel, button)
		}
		v.OnModelCheck()
		p.engines[2].turn()
		p.Screen().Campaign.OnModelCheck() // Stop
		p.pump()                           // does not end while orders are tried
		e := p.ModelChecker.ModelCheck()
		if says := p.Screen().Campaign.ModelCheckStatus; e.StateCount <= seen || !strings.Contains(says, "No promise breaks") {
			t.Errorf("after %q there are %d states, before it %d: %s", button, e.StateCount, seen, says)
		}
		seen = e.StateCount
	}

	once, _ := p.rule("raft.vote-once")
	p.acted(func() { p.SwitchRule(once.ID, true) })
	if says := p.Screen().Campaign.ModelCheckStatus; strings.Contains(says, "No promise breaks") {
		t.Errorf("the verdict about other rules stays: %s", says)
	}
	p.acted(p.ModelChecker.Start)
	v := p.Screen().Campaign
	if !strings.Contains(v.ModelCheckStatus, "after 6 events") || p.engines[2].runner != nil {
		t.Fatalf("without a rule the page says %q, or the worker keeps its memory", v.ModelCheckStatus)
	}
	v.OnModelCheck()
	p.until("the story", func() bool { return p.Lesson() != nil && p.Lesson().Place() != nil })
	if got := p.broken(0); got != "Election Safety" {
		t.Errorf("the run breaks %q", got)
	}
	p.PressCardNext()
	p.play(consensus.Second / 10) // on the way to the next step
	if p.acted(p.Lesson().Leave); p.Lesson() != nil || p.Side().Run.Setup.Nodes != 5 {
		t.Error("the story does not lead back to the run before")
	}
}

// A rule that no guarantee needs can still be needed for progress. That is a warning, and a story like others. Somebody
// who also switches off a rule that a guarantee needs can look for both.
func TestFindWhatGetsStuck(t *testing.T) {
	for _, c := range [][3]string{{"synod.back-off", "synod.adopt", "interrupt each other"}, {"raft.randomized-timeout", "raft.vote-once", "nobody wins"}} {
		rule, also, why := c[0], c[1], c[2]
		p := open(t, nil)
		p.SetOutside(&outside{})
		if engine, _, _ := strings.Cut(rule, "."); engine != "raft" {
			p.ChooseAlgorithm(engine)
			p.pump()
		}
		p.until("a run", func() bool { return p.Player.Phase == player.Running })
		r, _ := p.rule(rule)
		p.acted(func() { p.SwitchRule(r.ID, true) })
		if v := p.Screen().Campaign; v.SafetyFuzzLabel != "" || v.StallFuzzLabel == "" {
			t.Errorf("%s: the page offers %+v", rule, v)
		}
		other, _ := p.rule(also)
		p.acted(func() { p.SwitchRule(other.ID, true) })
		if v := p.Screen().Campaign; v.SafetyFuzzLabel == "" || v.StallFuzzLabel == "" || v.ShortestScenario == "" {
			t.Errorf("%s and %s: the page offers %+v", rule, also, v)
		}
		p.acted(func() { p.Fuzzer.Start(true) })
		p.until("the story", func() bool { return p.Lesson() != nil && p.Lesson().Place() != nil })
		said := p.story()
		if !strings.Contains(said, why) || !strings.Contains(said, "fails to recover") || !strings.Contains(said, r.Name) || strings.Count(said, "\n") > 60 {
			t.Errorf("%s: the story is\n%s", rule, said)
		}
		p.acted(p.PressCardNext)
		if p.Lesson() != nil {
			t.Errorf("%s: the story does not lead back", rule)
		}
	}
}

// A search runs in workers of its own, each with other runs, while the page goes on with its run. The first
// worker that is done ends it.
func TestManyWorkersSearch(t *testing.T) {
	p := newVisitorWith(t, storage{}, 3).load()
	p.until("a leader", p.leads)
	p.ShowTab(page.TabRules)
	current, _ := p.rule("raft.commit-only-current-term")
	p.acted(func() { p.SwitchRule(current.ID, true) })
	p.Fuzzer.Start(false)
	own, fuzzers := p.engines[:2], p.engines[2:]
	begun := map[string]bool{}
	for _, e := range fuzzers {
		for _, b := range e.to {
			if _, f, err := frame.Decode(b); err == nil {
				begun[f.(frame.Fuzz).Script] = true
			}
		}
	}
	if len(begun) != len(fuzzers) {
		t.Errorf("%d workers begin with %d different seeds", len(fuzzers), len(begun))
	}
	var runs uint64
	for _, e := range fuzzers { // each adds to what was tried
		e.turn()
		e.turn()
		if all := p.Fuzzer.Campaign().RunCount; all <= runs {
			t.Errorf("after worker %d there are %d runs, before it there were %d", e.side, all, runs)
		} else {
			runs = all
		}
	}
	for _, e := range own {
		if len(e.to) > 0 {
			t.Errorf("the worker of side %d has a part in the search", e.side)
		}
	}
	if v := p.Screen().Campaign; !v.CampaignRunning || !strings.Contains(v.CampaignStatus, strconv.FormatUint(runs, 10)+" runs") {
		t.Errorf("in between the page shows %+v", v)
	}
	p.Fuzzer.Stop()
	p.pump() // does not end while somebody searches
	if h := p.Fuzzer.Campaign(); h.Done || h.RunCount < runs {
		t.Errorf("after it was stopped the search is %+v", h.Fuzzed)
	}
	p.acted(func() { p.Fuzzer.Start(false) })
	p.until("the end", func() bool { return p.broken(0) != "" })
	for _, e := range fuzzers {
		if e.runner != nil {
			t.Errorf("worker %d goes on after a run was found", e.side)
		}
	}
}

// A search goes on without a worker that is lost, and says so when none is left.
func TestASearchLosesWorkers(t *testing.T) {
	p := newVisitorWith(t, storage{}, 2).load()
	p.until("a leader", p.leads)
	once, _ := p.rule("raft.vote-once")
	p.acted(func() { p.SwitchRule(once.ID, true) })
	p.Fuzzer.Start(false)
	p.LoseWorker(2, "stopped")
	if !p.Fuzzer.Campaign().Running || p.notices() != "" {
		t.Errorf("one of two workers is lost, and the page says %q", p.notices())
	}
	p.LoseWorker(3, "stopped")
	if p.Fuzzer.Campaign().Running || p.notices() == "" {
		t.Error("all workers are lost, and the page does not say so")
	}
	p.acted(func() { p.Fuzzer.Start(false) })
	p.until("the end", func() bool { return p.broken(0) != "" })
}

// After a wipe, the search finds a run in which a wiped disk breaks a guarantee.
func TestFindWhatAWipeBreaks(t *testing.T) {
	p := pausedAt(t, ledByN1+"at 100ms wipe n2\n", 200*ms)
	p.ShowTab(page.TabRules)
	if v := p.Screen().Campaign; v.SafetyFuzzLabel == "" || !strings.Contains(v.CampaignStatus, "wiped disks") {
		t.Fatalf("before the search: %+v", v)
	}
	p.acted(func() { p.Fuzzer.Start(false) })
	p.until("the story", func() bool { return p.Lesson() != nil && p.Lesson().Place() != nil })
	if said := p.story(); p.broken(0) == "" || !strings.Contains(said, "is wiped") {
		t.Errorf("the run breaks %q, and its story is\n%s", p.broken(0), said)
	}
}
