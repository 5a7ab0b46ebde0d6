package search

import (
	"reflect"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
	"parley/web/app/player"
)

// link records requests. The tests write the answers.
type link struct {
	sent    []frame.Frame
	running bool
}

func (l *link) Send(f frame.Frame) uint32 {
	l.sent = append(l.sent, f)
	return uint32(len(l.sent))
}
func (l *link) Restart() { l.running = true }
func (l *link) Stop()    { l.running = false }

var toy = consensus.Protocol{Name: "toy", Rules: []consensus.Rule{
	{ID: "toy.fast"}, {ID: "toy.live", NeededForLiveness: true},
	{ID: "toy.safe", Protects: "toy.agreement"}, {ID: "toy.fresh", Protects: "toy.linearizability"},
}}

// fixture is a page with two workers for runs and two for searches.
type fixture struct {
	*player.Player
	ports        [4]link
	workers      *Workers
	fuzzer       *Fuzzer
	modelChecker *ModelChecker
	own          bool
	shown        []Found
}

// newFixture returns a page whose run has some rules of toy switched off.
func newFixture(t *testing.T, off ...consensus.RuleNumber) *fixture {
	f := &fixture{own: true}
	ports := []player.Port{&f.ports[0], &f.ports[1], &f.ports[2], &f.ports[3]}
	f.Player = player.New(ports)
	own, show := func() bool { return f.own }, func(found Found) { f.shown = append(f.shown, found) }
	f.workers = NewWorkers(f.Player, ports, own, show)
	f.fuzzer, f.modelChecker = &Fuzzer{Workers: f.workers}, &ModelChecker{Workers: f.workers}
	f.open(t, 0, off...)
	return f
}

// open shows a new run on a side.
func (f *fixture) open(t *testing.T, side int, off ...consensus.RuleNumber) {
	if side == len(f.Sides) {
		f.AddSecondSide("")
	}
	s, setup := f.Sides[side], scenario.Defaults()
	setup.Engine, setup.Nodes, setup.Seed = "toy", 1, 77
	s.HandleOpened(frame.Opened{Protocol: toy, Setup: setup, Script: "first"})
	var events []trace.Event
	for _, rule := range off {
		events = append(events, trace.Event{Kind: trace.Switch, Rule: rule, Sub: 1})
	}
	if err := s.Run.AddEvents(0, events, 0, nil); err != nil {
		t.Fatal(err)
	}
	s.Cursor.Events, f.Phase = len(events), player.Running
}

// answer answers the last request to a worker.
func (f *fixture) answer(worker int, answer frame.Frame) {
	f.workers.Receive(worker, answer, uint32(len(f.ports[worker].sent)))
}

// last returns the last request to a worker.
func (f *fixture) last(worker int) frame.Frame {
	sent := f.ports[worker].sent
	return sent[len(sent)-1]
}

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func TestShortestRunOfTheLibrary(t *testing.T) {
	for want, off := range map[string][]consensus.RuleNumber{"": {1, 2}, "toy-without-safe": {1, 3, 4}, "toy-without-fresh-kv": {4}} {
		expect(t, "name", newFixture(t, off...).fuzzer.ShortestScenario(), want)
	}
}

func TestOnlyTheVisitorsOwnRunIsSearched(t *testing.T) {
	f := newFixture(t, 3)
	f.own = false
	f.fuzzer.Start(false)
	f.modelChecker.Start()
	if f.fuzzer.Campaign() != nil || f.modelChecker.ModelCheck() != nil || f.fuzzer.ShortestScenario() != "" || f.ports[2].running {
		t.Error("a search is offered or was started")
	}
}

func TestCampaignAddsCountsAndKeepsTheShortestRun(t *testing.T) {
	f := newFixture(t, 3)
	f.fuzzer.Start(false)
	if script := f.last(3).(frame.Fuzz).Script; !strings.Contains(script, "nodes 3") || !strings.Contains(script, "seed 2") {
		t.Errorf("the second worker begins with\n%s", script)
	}
	for _, step := range []struct {
		worker       int
		answer, want frame.Fuzzed
	}{
		{2, frame.Fuzzed{RunCount: 10, EventCount: 100, RulePairCount: 7}, frame.Fuzzed{RunCount: 10, EventCount: 100, RulePairCount: 7}},
		{3, frame.Fuzzed{RunCount: 5, EventCount: 50, RulePairCount: 6, Script: "b", ActionCount: 4}, frame.Fuzzed{RunCount: 15, EventCount: 150, RulePairCount: 7, Script: "b", ActionCount: 4}},
		{2, frame.Fuzzed{RunCount: 11, EventCount: 110}, frame.Fuzzed{RunCount: 16, EventCount: 160, RulePairCount: 7, Script: "b", ActionCount: 4}},
		{2, frame.Fuzzed{RunCount: 12, EventCount: 120, Script: "a", ActionCount: 5}, frame.Fuzzed{RunCount: 17, EventCount: 170, RulePairCount: 7, Script: "b", ActionCount: 4}},
		{2, frame.Fuzzed{RunCount: 13, EventCount: 130, Script: "a", ActionCount: 3}, frame.Fuzzed{RunCount: 18, EventCount: 180, RulePairCount: 7, Script: "a", ActionCount: 3}},
	} {
		f.answer(step.worker, step.answer)
		expect(t, "combined result", f.fuzzer.Campaign().Fuzzed, step.want)
	}
	f.answer(3, frame.Fuzzed{Done: true, Script: "b", ActionCount: 4, At: 9, StallReason: "no leader"})
	expect(t, "shown", f.shown, []Found{{Script: "b", End: 9, StallReason: "no-leader"}})
	f.answer(2, frame.Fuzzed{Done: true, Script: "too late"})
	expect(t, "result after a late answer", f.fuzzer.Campaign().Script, "b")
}

func TestAResultIsNotShownUnasked(t *testing.T) {
	for what, interrupt := range map[string]func(*fixture){
		"stopped":             func(f *fixture) { f.fuzzer.Stop() },
		"other rules":         func(f *fixture) { f.open(t, 0, 4) },
		"another search":      func(f *fixture) { f.modelChecker.Start() },
		"somebody else's run": func(f *fixture) { f.own = false },
	} {
		f := newFixture(t, 3)
		f.fuzzer.Start(false)
		interrupt(f)
		f.answer(3, frame.Fuzzed{Done: true, Script: "found", BrokenInvariant: 1})
		if len(f.shown) > 0 || f.fuzzer.campaign.Running {
			t.Errorf("%s: shown %+v, running: %t", what, f.shown, f.fuzzer.campaign.Running)
		}
	}
}

func TestAStoppedCampaignContinuesOnlyWithTheSameGoal(t *testing.T) {
	for _, stalls := range []bool{false, true} {
		f := newFixture(t, 2, 3)
		f.fuzzer.Start(false)
		f.fuzzer.Stop()
		f.answer(2, frame.Fuzzed{RunCount: 10})
		expect(t, "requests while it is stopped", len(f.ports[2].sent), 1)
		f.fuzzer.Start(stalls)
		request := f.last(2).(frame.Fuzz)
		if continues := f.fuzzer.Campaign().RunCount == 10; continues == stalls || request.FindStalls != stalls || continues != (request.Script == "") {
			t.Errorf("stalls %t: the hunt is %+v after the request %+v", stalls, f.fuzzer.Campaign(), request)
		}
	}
}

func TestModelCheckBeginsAgainAfterACampaignUsedItsWorker(t *testing.T) {
	f := newFixture(t, 3)
	f.modelChecker.Start()
	first := f.last(2)
	f.answer(2, frame.ModelChecked{StateCount: 5})
	expect[frame.Frame](t, "next request", f.last(2), frame.ModelCheck{})
	f.fuzzer.Start(false)
	expect(t, "running during the hunt", f.modelChecker.ModelCheck().Running, false)
	f.modelChecker.Start()
	expect(t, "request after the hunt", f.last(2), first)
	expect(t, "the other worker runs", f.ports[3].running, false)

	f.answer(2, frame.ModelChecked{Done: true, Script: "found", At: 9})
	requests := len(f.ports[2].sent)
	f.modelChecker.Start()
	expect(t, "requests after the end", len(f.ports[2].sent), requests)
	f.modelChecker.Open()
	expect(t, "shown", f.shown, []Found{{Script: "found", End: 9, ViolatesInvariant: true}})
}

// control starts a search, and says whether it runs.
type control struct {
	start func()
	runs  func() bool
}

// searches returns the controls of all searches, by name.
func (f *fixture) searches() map[string]control {
	judge := &Judge{Workers: f.workers}
	return map[string]control{
		"hunt":    {func() { f.fuzzer.Start(false) }, func() bool { return f.fuzzer.campaign.Running }},
		"explore": {f.modelChecker.Start, func() bool { return f.modelChecker.modelCheck.Running }},
		"judge":   {judge.Start, func() bool { return judge.Running }},
	}
}

func TestASearchThatFailsSaysSoAndBeginsAgain(t *testing.T) {
	for _, name := range []string{"hunt", "explore", "judge"} {
		for _, failure := range []frame.Frame{frame.Refused{Why: "no"}, frame.Failed{}} {
			f := newFixture(t, 3)
			search := f.searches()[name]
			f.Phase = player.Opening
			search.start()
			expect(t, name+" starts before the run is open", search.runs(), false)
			f.Phase = player.Running
			search.start()
			first := f.last(2)
			f.answer(2, failure)
			if _, lost := failure.(frame.Failed); lost && name == "hunt" {
				expect(t, "a hunt goes on with its other worker", search.runs(), true)
				f.answer(3, failure)
			}
			f.workers.HandleLoss(2, "stopped") // the task has ended already
			expect(t, name+" after its failure", []any{search.runs(), len(f.List)}, []any{false, 1})
			search.start()
			expect(t, name+" again", []any{search.runs(), len(f.ports[2].sent), f.last(2)}, []any{true, 2, first})
		}
	}
}

func TestAReportBelongsToItsRules(t *testing.T) {
	f := newFixture(t, 3)
	judge := &Judge{Workers: f.workers}
	judge.Start()
	f.open(t, 0, 4)
	f.answer(2, frame.Examined{})
	r, ok := judge.Report()
	expect(t, "with other rules", []bool{r != nil, ok, judge.Running}, []bool{false, true, false})
	f.own = false
	_, ok = judge.Report()
	expect(t, "the run of somebody else can be judged", ok, false)
}

func TestAModelCheckHasThreeNodesAndStopsWithOtherRules(t *testing.T) {
	f := newFixture(t, 3)
	f.modelChecker.Start()
	expect(t, "three nodes", strings.Contains(f.last(2).(frame.ModelCheck).Script, "nodes 3"), true)
	f.open(t, 0, 4)
	f.answer(2, frame.ModelChecked{})
	f.open(t, 0, 3)
	expect(t, "running", f.modelChecker.ModelCheck().Running, false)
	f.modelChecker.Start()
	f.answer(2, frame.ModelChecked{Done: true})
	expect(t, "after the end", []bool{f.modelChecker.ModelCheck().Running, f.ports[2].running}, []bool{false, false})
}

func TestACampaignWipesDisksOnlyIfNothingElseIsWrong(t *testing.T) {
	wipe, lie := trace.Event{Kind: trace.Wipe, Node: 1}, trace.Event{Kind: trace.Byzantine, Node: 1, Sub: uint8(consensus.Invent)}
	for i, c := range []struct {
		events           []trace.Event
		campaigns, wipes bool
	}{
		{nil, false, false}, {[]trace.Event{wipe}, true, true}, {[]trace.Event{wipe, lie}, true, false},
		{[]trace.Event{wipe, {Kind: trace.Switch, Rule: 3, Sub: 1}}, true, false},
	} {
		f := newFixture(t)
		_ = f.Side().Run.AddEvents(0, c.events, 0, nil)
		f.Show(0)
		if campaigns, wipes := f.fuzzer.Campaign() != nil, f.fuzzer.WipesDisks(); campaigns != c.campaigns || wipes != c.wipes {
			t.Errorf("case %d: it hunts: %t, and wipes: %t", i, campaigns, wipes)
		}
	}
}
