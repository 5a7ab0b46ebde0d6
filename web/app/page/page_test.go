package page_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/tracestream"
	"parley/live/frame"
	"parley/web/app/components/panels"
	"parley/web/app/page"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/model/playback"
	"parley/web/render/text/inspect"
)

const (
	ms     = consensus.Millisecond
	second = consensus.Second
)

func TestAVisitorSeesAnElectionWithinFiveSeconds(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Play(5 * second)
	if !p.Leads() {
		t.Errorf("after five seconds the headline is %q", p.Screen().Top.Headline)
	}
	if p.Screen().Acts.Caption == "" {
		t.Error("nothing says that things may be broken")
	}
}

func TestCrashingTheLeaderBringsAnother(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	first := p.Leader()
	p.Acted(p.Actions.CrashLeader)
	p.Until("another leader", func() bool { return p.Leader() != consensus.None && p.Leader() != first })
	v := p.Screen()
	if !v.Acts.CanRestart {
		t.Error("nothing offers to restart the node that is down")
	}
	p.Acted(p.Actions.RestartAll)
	p.Play(second)
	if p.Screen().Acts.CanRestart {
		t.Error("a node is down after all were restarted")
	}
}

func TestWhatIsWrittenCanBeRead(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.ShowTab(workspace.TabClients)
	p.Command("set", "color", "grün")
	done := func() bool { o := p.Screen().Clients.Ops; return len(o) > 0 && o[0].State == "done" }
	p.Until("an answer", done)
	p.Command("get", "color")
	p.Until("the value", func() bool { o := p.Screen().Clients.Ops; return len(o) == 2 && o[0].Outcome == "grün" })
}

// Each machine suggests a valid example of each of its commands and runs under its own load. Its answers are linearizable.
func TestEveryMachineIsOnThePage(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	for _, m := range catalog.Known().Machines {
		p.Acted(func() { p.NewRuns.ChooseMachine(m.Name) })
		p.Acted(func() { p.Actions.ChangeParameter(scenario.Pace, "100/s") })
		p.ShowTab(workspace.TabStore)
		p.Playback.SetSpeed(12)
		p.Until("five seconds", func() bool { return p.Side().Cursor.T > 5*second })
		p.Screen() // asks what a node holds
		p.Pump()
		v := p.Screen().Data
		if len(v.Contents) != len(m.Groups) || !slices.ContainsFunc(v.Contents, func(g inspect.RowGroup) bool { return len(g.Rows) > 0 }) {
			t.Errorf("%s: the page shows %+v", m.Name, v)
		}
		p.ShowTab(workspace.TabParameters)
		pagetest.Expect(t, "the description", p.Screen().Parameters.Machine.Description, m.Description)
		p.RunCommand("type-command")
		suggestions := p.Screen().Popover.Command.Suggestions
		for _, c := range m.Commands {
			pagetest.Expect(t, c.Name+" is suggested", slices.Contains(suggestions, c.Example()), !c.FromClock)
		}
		for _, text := range suggestions {
			p.Command(text)
			pagetest.Expect(t, "the problem of "+text, p.Forms.Command.Problem, "")
		}
		p.ShowTab(workspace.TabClients)
		p.Play(second / 10)
		if v := p.Screen().Clients; v.State != "fine" || len(v.Lanes) == 0 || v.Numbers[0].Value == "0" {
			t.Errorf("%s: clients saw %+v", m.Name, v)
		}
	}
}

// Without consensus a write is lost, and the page says which answer shows it.
func TestTheLossOfAWriteIsNoticed(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.OpenAddress("s=primary-backup-lost-write" + pagetest.InPlayground) })
	p.ShowTab(workspace.TabClients)
	p.Playback.SetSpeed(6)
	wrong := func() bool { return p.Screen().Clients.State == "wrong" }
	if wrong() {
		t.Error("something is wrong at the beginning")
	}
	p.Until("a wrong answer", wrong)
	v := p.Screen().Clients
	if len(v.SuspectResponses) != 1 || !strings.Contains(v.SuspectResponses[0].Text, "C1’s “set balance 100” had already been acknowledged") || v.Numbers[1].Value != "1" {
		t.Errorf("%+v", v)
	}
	p.Playback.JumpToEvent(0, v.SuspectResponses[0].Event)
	p.Step(-1)
	if wrong() {
		t.Error("the answer is wrong before it was given")
	}
}

func TestFormsRefuseBesideTheField(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.ShowTab(workspace.TabClients)
	for _, c := range []struct{ key, value, wrong string }{
		{"", "1", "set KEY VALUE"},
		{"two words", "1", "set KEY VALUE"},
		{"x", "", "set KEY VALUE"},
		{"x", strings.Repeat("x", 257), "at most 256"},
		{strings.Repeat("é", 33), "1", "at most 64"},
		{"x", "a\u2003b", "set KEY VALUE"},
	} {
		p.Command("set", c.key, c.value)
		pagetest.Contains(t, c.key+" = "+c.value, p.Forms.Command.Problem, c.wrong)
		if len(p.Screen().Clients.Ops) != 0 {
			t.Fatalf("%q = %q was sent", c.key, c.value)
		}
	}

	p.ShowTab(workspace.TabParameters)
	field := func(id string) panels.Parameter {
		for _, g := range p.Screen().Parameters.Groups {
			for _, d := range g.Parameters {
				if d.ID == id {
					return d
				}
			}
		}
		t.Fatalf("there is no dial %s", id)
		return panels.Parameter{}
	}
	for _, c := range []struct{ id, text string }{
		{"dial-latency", "soon"}, {"dial-latency", "-1"}, {"dial-latency", "2min"}, {"dial-loss", "101%"}, {"dial-loss", ""}, {"dial-pace", "1e9"},
	} {
		p.Acted(func() { field(c.id).OnCommit(c.text) })
		if d := field(c.id); d.Problem == "" || d.Text != c.text {
			t.Errorf("%s = %q: the field has %q and says %q", c.id, c.text, d.Text, d.Problem)
		}
	}
	p.Acted(func() { field("dial-latency").OnCommit("25ms") })
	p.Play(second / 30)
	if d := field("dial-latency"); d.Problem != "" || !strings.HasPrefix(d.Text, "25") || p.Side().Run.Parameter(p.Side().Run.State(p.Side().Cursor.Events), scenario.Latency, 0, 0) != int64(25*consensus.Millisecond) {
		t.Errorf("the latency of 25 is %q (%q)", d.Text, d.Problem)
	}

	for _, c := range []struct{ nodes, seed string }{{"x", "1"}, {"5", "-1"}, {"5", "18446744073709551616"}} {
		p.Forms.Nodes.Edit(c.nodes)
		p.Forms.Seed.Edit(c.seed)
		p.Acted(p.NewRuns.Start)
		p.Popover = workspace.Popover{Kind: workspace.PopoverNewRun}
		if v := p.Screen().Popover; v.Forms.Nodes.Problem+v.Forms.Seed.Problem == "" {
			t.Errorf("%s nodes, seed %s: the form is content", c.nodes, c.seed)
		}
	}
	p.Forms.Nodes.Edit("3")
	p.Forms.Seed.Edit("18446744073709551615")
	p.Acted(p.NewRuns.Start)
	if s := p.Side().Run.Setup; s.Nodes != 3 || s.Seed != 1<<64-1 {
		t.Errorf("the new run has %d nodes and the seed %d", s.Nodes, s.Seed)
	}
}

func TestActingInThePastForksAndCanBeUndone(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	leader, script := p.Leader(), p.Stored["run.script"]
	p.Acted(p.Actions.CrashLeader)
	p.Until("another leader", func() bool { return p.Leader() != consensus.None && p.Leader() != leader })
	frontier := p.Player.End()
	after := p.Stored["run.script"]
	if after == script {
		t.Fatal("the crash is not in the recording")
	}

	p.Acted(p.TogglePlay)
	for p.Leader() != leader {
		at := p.Side().Cursor
		p.Acted(func() { p.Step(-1) })
		if p.Side().Cursor == at {
			t.Fatal("the old leader is not in the past")
		}
	}
	if p.Playback.IsLive() {
		t.Error("the past is live")
	}
	seen := p.Side().Cursor
	p.Acted(func() { p.Actions.CrashOrRestart(leader%5 + 1) })
	when := p.Side().Cursor.T // a round moment beside the one that was seen
	if !strings.Contains(p.Notices(), "changed the past") {
		t.Errorf("acting in the past is told as %q", p.Notices())
	}
	if !p.Playback.IsLive() || p.Player.End() != when || when < seen.T-100*consensus.Microsecond || when > seen.T+100*consensus.Microsecond {
		t.Errorf("after the fork the frontier is %v, the moment %v, and was %v", p.Player.End(), when, seen.T)
	}
	if n := p.Side().Run.State(p.Side().Cursor.Events).Nodes[leader%5]; n.Up {
		t.Error("the crash is not shown to somebody who paused")
	}

	// What is done at the front can be undone too.
	forked := p.Stored["run.script"]
	p.Acted(func() { p.Actions.PartitionBy(player.SplitHalves) })
	p.Play(second)
	p.Acted(p.History.Undo)
	if p.Stored["run.script"] != forked || p.Side().Cursor.T != when {
		t.Errorf("a partition undone, the moment is %v, want %v; the script\n%s", p.Side().Cursor.T, when, p.Stored["run.script"])
	}
	p.Acted(p.History.Undo)
	if p.Stored["run.script"] != after || p.Player.End() != frontier || p.Side().Cursor.T != when {
		t.Errorf("undone, the frontier is %v (want %v), the moment %v (want %v), the script\n%s", p.Player.End(), frontier, p.Side().Cursor.T, when, p.Stored["run.script"])
	}
}

func TestAReloadRestoresRunAndMoment(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Acted(p.Actions.CrashLeader)
	p.Until("another leader", func() bool { return p.Leads() && p.Player.End() > 400*consensus.Millisecond })
	p.Acted(p.TogglePlay)
	for range 5 {
		p.Acted(func() { p.Step(-1) })
	}
	q := pagetest.Open(t, p)
	if q.Side().Cursor.T != p.Side().Cursor.T || q.Player.End() != p.Player.End() || q.Player.IsPlaying() {
		t.Errorf("reloaded at %v of %v, playing %v; want %v of %v", q.Side().Cursor.T, q.Player.End(), q.Player.IsPlaying(), p.Side().Cursor.T, p.Player.End())
	}
	if q.Screen().Top.Headline != p.Screen().Top.Headline {
		t.Errorf("reloaded, the headline is %q, before %q", q.Screen().Top.Headline, p.Screen().Top.Headline)
	}
	for i := range p.Side().Cursor.Events {
		if *q.Side().Run.Event(i) != *p.Side().Run.Event(i) {
			t.Fatalf("event %d differs after the reload", i)
		}
	}

	// What is kept may be damaged, or of another version.
	for _, bad := range []string{"nonsense", "engine raft\nat 1s crash n9\n", "engine nobody\n"} {
		q.Stored["run.script"] = bad
		r := pagetest.Load(t, q.Stored)
		if r.Player.Phase() != player.Running {
			t.Errorf("with %q kept the page is in phase %d: %s", bad, r.Player.Phase(), r.Notices())
		}
	}
}

func TestALostEngineLosesNoRecording(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Acted(p.Actions.CrashLeader)
	p.Play(second)
	at, script := p.Side().Cursor.T, p.Stored["run.script"]
	p.Dead = true
	p.Receive(0, frame.Failed{Why: "a mistake", Stack: "here"}, 0)
	v := p.Screen()
	if p.Player.Phase() != player.Lost || len(v.Notices) == 0 || v.Notices[0].ButtonLabel == "" {
		t.Fatalf("the loss is told as %q", p.Notices())
	}
	p.Actions.CrashLeader() // nobody is there to do it
	p.Play(second)
	p.Step(-1) // but what happened can be looked at
	if p.Side().Cursor.T >= at {
		t.Error("without an engine the past cannot be seen")
	}
	p.Playback.JumpTo(at)
	v.Notices[0].Do()
	p.Pump()
	if p.Player.Phase() != player.Running || p.Stored["run.script"] != script || p.Side().Cursor.T != at {
		t.Errorf("started again in phase %d at %v (want %v), with the script\n%s", p.Player.Phase(), p.Side().Cursor.T, at, p.Stored["run.script"])
	}
}

// A drag beyond the ends of the scrubber stops at the beginning, and at the latest moment that was seen.
func TestAJumpStaysWithinWhatWasSeen(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Pause()
	seen := p.Player.T()
	p.Playback.JumpTo(-second)
	if p.Player.T() != 0 {
		t.Errorf("a jump before the beginning shows %v", p.Player.T())
	}
	p.Playback.JumpTo(seen + second)
	if p.Player.T() != seen || p.Player.End() != seen {
		t.Errorf("a jump beyond %v shows %v of %v", seen, p.Player.T(), p.Player.End())
	}
}

func TestAMalformedFrameIsDroppedAndReported(t *testing.T) {
	p := pagetest.Open(t, nil)
	n, at := p.Side().Run.Len(), p.Side().Cursor
	p.Receive(0, frame.Events{First: uint32(n + 5), Events: tracestream.EventList{{Kind: trace.Boot, Node: 1}}}, 0)
	p.Receive(0, frame.Events{First: uint32(n), Events: tracestream.EventList{{Kind: trace.Boot, Node: 90}}}, 0)
	_, _, err := frame.Decode([]byte{1, 2, 3})
	p.ReportMalformed(err)
	if p.Side().Run.Len() != n || p.Side().Cursor != at {
		t.Error("a malformed frame changed the run")
	}
	if !strings.Contains(p.Notices(), "ignored an unreadable message") {
		t.Errorf("malformed frames are told as %q", p.Notices())
	}
	p.Until("a leader", p.Leads)
}

func TestAnswersOfARunThatWasReplacedAreIgnored(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Tick(second / 60)
	p.Forms.Nodes.Edit("3")
	p.NewRuns.Start() // while answers are on their way
	p.Pump()
	if len(p.Side().Run.State(0).Nodes) != 3 || p.Player.Phase() != player.Running || p.Side().Cursor.Events > p.Side().Run.Len() {
		t.Errorf("the new run has %d nodes, phase %d", len(p.Side().Run.State(0).Nodes), p.Player.Phase())
	}
	p.Until("a leader of three", p.Leads)
	p.Acted(p.History.Undo)
	if p.Side().Run.Setup.Nodes != 5 {
		t.Error("the run before did not come back")
	}
}

func TestTheEngineSaysWhichAlgorithmsThereAre(t *testing.T) {
	p := pagetest.Open(t, nil)
	a := p.Screen().Top.Algorithms[0].Choices
	if len(a) == 0 || a[0].Title != "Raft" || !a[0].Chosen {
		t.Errorf("the algorithms are %v", a)
	}
}

func TestSteppingSpeaks(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Acted(p.TogglePlay)
	at := p.Side().Cursor
	p.Acted(func() { p.Step(-1) })
	back := p.Player.Announcement
	p.Acted(func() { p.Step(1) })
	if back == "" || p.Player.Announcement == "" || back == p.Player.Announcement {
		t.Errorf("stepping says %q and %q", back, p.Player.Announcement)
	}
	if p.Side().Cursor.Events > at.Events+50 {
		t.Errorf("back and on leads from %v to %v", at, p.Side().Cursor)
	}
	// To the beginning, and to beyond what was seen.
	p.PressKey(page.Key{Name: "Home"})
	if p.Side().Cursor.T != 0 {
		t.Errorf("Home leads to %v", p.Side().Cursor.T)
	}
	p.PressKey(page.Key{Name: "End"})
	if !p.Playback.IsLive() || !p.Player.IsPlaying() {
		t.Error("End does not go on")
	}
	p.Acted(p.TogglePlay)
	for range 40 {
		before := p.Side().Cursor
		p.Acted(func() { p.Step(1) })
		p.Tick(0)
		p.Pump()
		if p.Side().Cursor.Events <= before.Events {
			t.Fatalf("stepping ends at %v", before)
		}
	}
}

func TestKeysDoWhatTheirTableSays(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	leader := p.Leader()
	press := func(names ...string) {
		t.Helper()
		for _, name := range names {
			if !p.PressKey(page.Key{Name: name}) {
				t.Fatalf("the key %q means nothing", name)
			}
			p.Pump()
		}
	}
	up := func(id consensus.NodeID) bool { return p.Side().Run.State(p.Side().Cursor.Events).Nodes[id-1].Up }
	press(" ")
	other := leader%5 + 1
	press(other.String()[1:], "c")
	if up(other) {
		t.Error("c does not crash the chosen node")
	}
	press("c")
	if !up(other) {
		t.Error("c does not restart it")
	}
	press("x")
	if p.Screen().Popover.Kind != "link-to" {
		t.Fatalf("x shows %q", p.Screen().Popover.Kind)
	}
	press(leader.String()[1:])
	press("x")
	if !p.Side().Run.State(p.Side().Cursor.Events).Cuts[other].Has(leader) {
		t.Error("x does not cut the chosen link")
	}
	press("h")
	if p.Side().Run.State(p.Side().Cursor.Events).Cuts[other].Has(leader) {
		t.Error("h does not heal it")
	}
	press("Escape", "r")
	if c := p.Side().Run.State(p.Side().Cursor.Events).Clients[0]; !c.HasRequest {
		t.Error("r requests nothing")
	}
	press("m")
	id := p.Side().Selected.Message
	if id == 0 {
		t.Fatal("m chooses no message")
	}
	press("d")
	if p.Side().Run.State(p.Side().Cursor.Events).LostFlight(id) == nil && p.Side().Run.State(p.Side().Cursor.Events).Flight(id) == nil {
		t.Error("d did something else to the message")
	}
	press("p", "Escape", "?", "Escape", "+", "-", "ArrowLeft", "ArrowRight")
	for _, k := range []string{"q", "F5", "Tab", "Enter"} {
		if p.PressKey(page.Key{Name: k}) {
			t.Errorf("the key %q is taken", k)
		}
	}
}

func TestEachRuleThatCanBeSwitchedHasASwitch(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.ShowTab(workspace.TabRules)
	switches := 0
	for i, row := range p.Screen().Rules {
		rule := p.Side().Run.Protocol.Rules[i]
		if row.Switchable != rule.Switchable || row.Switchable && !strings.Contains(row.EffectWhenOff, rule.WhenOff) || row.Source == "" || row.Description == "" {
			t.Errorf("%s is shown as %+v", rule.ID, row)
		}
		if !row.Switchable {
			continue
		}
		switches++
		p.Acted(func() { p.Actions.SwitchRule(row.ID, true) })
		p.Play(second / 30)
		if !p.Screen().Rules[i].Off {
			t.Errorf("%s is not off", rule.ID)
		}
		p.Acted(func() { p.Actions.SwitchRule(row.ID, false) })
		p.Play(second / 30)
		if p.Screen().Rules[i].Off {
			t.Errorf("%s is not on again", rule.ID)
		}
	}
	if switches < 5 {
		t.Errorf("%d rules can be switched", switches)
	}
}

func TestReducedMotionGoesStepByStep(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Player.ReducedMotion = true
	moments := map[consensus.Time]bool{}
	for range 60 * 8 {
		p.Tick(second / 60)
		p.Pump()
		moments[p.Side().Cursor.T] = true
	}
	if len(moments) < 4 || len(moments) > 12 {
		t.Errorf("eight seconds show %d moments", len(moments))
	}
}

func TestSpeedIsWhatItSays(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Until("a leader", p.Leads)
	p.Playback.SetSkipQuietTime(false)
	for _, s := range []playback.Speed{0, playback.SpeedDefault, playback.SpeedMax / 2, playback.SpeedMax} {
		p.Playback.SetSpeed(s)
		p.Tick(0)
		p.Pump()
		from := p.Side().Cursor.T
		p.Play(second)
		got, want := p.Side().Cursor.T-from, s.VirtualDuration(second)
		if got < want*9/10 || got > want*11/10 {
			t.Errorf("at %v a second shows %v, want %v", s, got, want)
		}
	}
}

func TestTheWorldIsNotComputedFarAhead(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.Play(2 * second)
	if ahead := p.Side().Head.Time - p.Side().Cursor.T; ahead > 10*second {
		t.Errorf("the World is %v ahead", ahead)
	}
	p.Acted(p.TogglePlay)
	n := p.Side().Run.Len()
	p.Play(second)
	if p.Side().Run.Len() > n+20000 {
		t.Error("the World goes on while the page is paused")
	}
}

func TestABrokenInvariantIsNamedWithItsNodes(t *testing.T) {
	for _, rule := range []string{"", "off raft.majority-wins\n"} {
		p := pagetest.Load(t, pagetest.Storage{
			"run.script":   "engine raft\nnodes 3\n" + rule + "at 50ms timeout n1\nat 50ms timeout n2\n",
			"run.frontier": "100000000", "run.cursor": "100000000", "run.playing": "no",
		})
		told := p.Notices()
		if rule == "" {
			if strings.Contains(told, "broken") {
				t.Errorf("with all rules on: %q", told)
			}
			continue
		}
		if !strings.Contains(told, "Election Safety") || !strings.Contains(told, "N1") || !strings.Contains(told, "N2") {
			t.Fatalf("the banner says %q", told)
		}
		if !strings.Contains(p.Screen().Top.Headline, "Election Safety") {
			t.Errorf("the headline says %q", p.Screen().Top.Headline)
		}
		p.Screen().Notices[0].Do()
		p.Pump()
		if p.Side().Cursor.T != 50*consensus.Millisecond && p.Side().Cursor.T >= 100*consensus.Millisecond {
			t.Errorf("the banner leads to %v", p.Side().Cursor.T)
		}
		p.PressKey(page.Key{Name: "Home"})
		if strings.Contains(p.Notices(), "Election Safety") {
			t.Error("the banner stands before anything is broken")
		}
	}
}

// The timeline covers some seconds of real time at every speed, until the visitor zooms.
func TestTheTimelineCoversAUsefulSpan(t *testing.T) {
	p := pagetest.Open(t, nil)
	span := p.Timeline.Window().Map(p.Timeline.Scale.Compress).Span
	p.Playback.SetSpeed(playback.SpeedMax)
	if fast := p.Timeline.Window(); fast.Span < playback.SpeedMax.VirtualDuration(2*second) {
		t.Errorf("at 100× it covers %v", fast.Span)
	}
	p.Timeline.Zoom(4)
	zoomed := p.Timeline.Window().Map(p.Timeline.Scale.Compress).Span
	p.Play(second / 10)
	if now := p.Timeline.Window().Map(p.Timeline.Scale.Compress).Span; now != zoomed {
		t.Errorf("the visitor's zoom to %v became %v", zoomed, now)
	}
	p.Playback.SetSpeed(playback.SpeedDefault)
	if now := p.Timeline.Window().Map(p.Timeline.Scale.Compress).Span; max(now-span, span-now) > 2 { // the scale rounds to nanoseconds
		t.Errorf("at the usual speed it covers %v, want %v", now, span)
	}
}

func TestSteppingPassesALongQuietTime(t *testing.T) {
	p := pagetest.PausedAt(t, "nodes 1\nclients 0\nat 10ms crash n1\nat 20s restart n1\n", 20*ms)
	for range 20 {
		p.Keys("ArrowRight")
		p.Play(second / 100)
	}
	pagetest.Expect(t, "the node has restarted", p.Player.T() >= 20*second, true)
}
