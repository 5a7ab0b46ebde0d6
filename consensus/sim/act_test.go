package sim_test

import (
	"runtime"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// An action happens after everything else at its time, live and in a recording.
func TestAnActionIsTheLastEventOfItsMoment(t *testing.T) {
	run := func(recorded bool) *hand {
		h := handPlayed(t, quietSetup(2, 0))
		h.play = func(k *sim.Work, out *consensus.Effects) {
			if k.Input.Kind == consensus.InputStart && k.Node == 1 || k.Input.Kind == consensus.InputMessage {
				ping(3-k.Node, "x")(out)
			}
		}
		crash := scenario.Action{At: 10 * ms, Kind: scenario.Crash, Node: 2}
		if recorded {
			if err := h.w.Schedule([]scenario.Action{crash}); err != nil {
				t.Fatal(err)
			}
			h.until(100 * ms)
			return h
		}
		h.until(10*ms - 1)
		h.until(10 * ms)
		h.act(crash)
		h.until(100 * ms)
		return h
	}
	live, recorded := run(false), run(true)
	want(t, live.events[1:], "send N1 0s", "boot N2 0s", "deliver N2 10ms", "send N2 10ms", "crash N2 10ms",
		"deliver N1 20ms", "send N1 20ms", "loss N2 30ms")
	if live.w.Digest() != recorded.w.Digest() {
		t.Errorf("recorded, the run is %v", recorded.events)
	}
}

// An impossible action is refused with a sentence. In a recording it becomes an event.
func TestImpossibleActions(t *testing.T) {
	set := consensus.SetOf
	for _, c := range []struct {
		a   scenario.Action
		why string
	}{
		{scenario.Action{}, "unknown action"},
		{scenario.Action{Kind: 99}, "unknown action"},
		{scenario.Action{Kind: scenario.Crash, Node: 4}, "there are 3 nodes, n1 to n3"},
		{scenario.Action{Kind: scenario.Crash}, "there are 3 nodes, n1 to n3"},
		{scenario.Action{Kind: scenario.Restart, Node: 1}, "N1 is already up"},
		{scenario.Action{Kind: scenario.Cut, Node: 1, Peer: 1}, "there is no link from n1 to itself"},
		{scenario.Action{Kind: scenario.Cut, Node: c1, Peer: c1}, "there is no link from c1 to itself"},
		{scenario.Action{Kind: scenario.Cut, Node: 1, Peer: consensus.Client(9)}, "there is 1 client, c1"},
		{scenario.Action{Kind: scenario.Cut, Node: 9, Peer: 1}, "there are 3 nodes, n1 to n3"},
		{scenario.Action{Kind: scenario.Heal, Node: 1, Peer: 2}, "the link from N1 to N2 is not cut"},
		{scenario.Action{Kind: scenario.Heal}, "nothing is cut"},
		{scenario.Action{Kind: scenario.Partition}, "a partition must have 1 to 8 groups, not 0"},
		{scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{set(1), {}}}, "a group of the partition is empty"},
		{scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{set(1, 2), set(2)}}, "a node is in two groups"},
		{scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{set(1, 7)}}, "a group contains a node that does not exist; there are 3 nodes, n1 to n3"},
		{scenario.Action{Kind: scenario.Partition, Groups: make([]consensus.NodeSet, 9)}, "a partition must have 1 to 8 groups, not 9"},
		{scenario.Action{Kind: scenario.Drop, Message: 17}, "message 17 is not in flight at 0.000 s"},
		{scenario.Action{Kind: scenario.SetParameter, Parameter: 77}, "unknown parameter"},
		{scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.LossRate, Value: -1}, "loss must be 0% to 100%, not -0.0001%"},
		{scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.DiskTime, Node: 1, Peer: 2}, "disk cannot be set per link; leave out the link"},
		{scenario.Action{Kind: scenario.SetParameter, Parameter: scenario.Latency, Node: 4}, "there are 3 nodes, n1 to n3"},
		{scenario.Action{Kind: scenario.SetClock, Node: 1, Value: int64(61 * consensus.Second)}, "a clock offset must be -60s to 60s, not 61s"},
		{scenario.Action{Kind: scenario.SetClock, Node: 1, Drift: 100_001}, "clock drift must be -100000ppm to 100000ppm"},
		{scenario.Action{Kind: scenario.SetOption, Text: "nothing"}, `Echo has no option "nothing"; it has period, spread, write, loose, answer, size, resets`},
		{scenario.Action{Kind: scenario.SetOption, Text: "period"}, "period must be 1ns to 1s, not 0s"},
		{scenario.Action{Kind: scenario.SwitchOff, Text: "echo.none"}, `Echo has no rule "echo.none"; these can be switched off: echo.answer`},
		{scenario.Action{Kind: scenario.SwitchOff, Text: "echo.fixed"}, "rule echo.fixed cannot be switched off"},
		{scenario.Action{Kind: scenario.SwitchOn, Text: "echo.answer"}, "the rule echo.answer is already on"},
	} {
		h := handPlayed(t, quietSetup(3, 1))
		h.until(0)
		h.refuse(c.a, c.why)
		if n := len(h.w.Actions()); n != 0 {
			t.Errorf("%q was recorded", c.why)
		}

		h = handPlayed(t, quietSetup(3, 1))
		if err := h.w.Schedule([]scenario.Action{c.a}); err != nil {
			t.Fatal(err)
		}
		refused := only(h.until(0), trace.Refused)
		if len(refused) != 1 || phrase.English(h.w.Text(refused[0].D)) != c.why || refused[0].ID != 1 {
			t.Errorf("recorded: %+v", refused)
		}
	}
}

// A cut is for one direction. Healing everything adds an event for each cut.
func TestCutsAndHeals(t *testing.T) {
	h := handPlayed(t, quietSetup(3, 1))
	h.until(0)
	h.act(scenario.Action{Kind: scenario.Cut, Node: 3, Peer: c1})
	h.act(scenario.Action{Kind: scenario.Cut, Node: 1, Peer: 2})
	h.act(scenario.Action{Kind: scenario.Cut, Node: 2, Peer: 1})
	h.refuse(scenario.Action{Kind: scenario.Cut, Node: 2, Peer: 1}, "the link from N2 to N1 is already cut")
	h.act(scenario.Action{Kind: scenario.Heal, Node: 1, Peer: 2})
	h.act(scenario.Action{Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(1)}})
	healed := h.act(scenario.Action{Kind: scenario.Heal})
	want(t, healed, "heal N2 0s", "heal N3 0s", "partition nobody 0s")
	for _, e := range healed {
		if e.ID != 6 {
			t.Errorf("told as %+v", e)
		}
	}
	if healed[1].Peer != c1 {
		t.Errorf("the link to the client is healed as %+v", healed[1])
	}
	h.refuse(scenario.Action{Kind: scenario.Heal}, "nothing is cut")
}

// Every running node gets a new setting: a busy one when it is free, one that is down when it
// starts.
func TestSettingsReachTheNodes(t *testing.T) {
	h := handPlayed(t, quietSetup(3, 0))
	heard := map[consensus.NodeID][]consensus.Time{}
	h.play = func(k *sim.Work, out *consensus.Effects) {
		var s consensus.Settings
		switch k.Input.Kind {
		case consensus.InputStart:
			s = k.Config.Settings
			if k.Node == 2 {
				out.Write = append(out.Write, 1)
			}
		case consensus.InputConfigure:
			s = k.Input.Settings
		default:
			return
		}
		if s.Options[optSize] == 77 && s.Off.Has(1) {
			heard[k.Node] = append(heard[k.Node], k.At)
		}
	}
	h.until(0)
	h.act(scenario.Action{Kind: scenario.Crash, Node: 3})
	h.act(scenario.Action{Kind: scenario.SetOption, Text: "size", Value: 77})
	want(t, h.act(scenario.Action{Kind: scenario.SwitchOff, Text: "echo.answer"}), "switch nobody 0s")
	if e := h.events[len(h.events)-1]; e.Rule != 1 || e.Sub != 1 || e.ID != 3 {
		t.Errorf("told as %+v", e)
	}
	h.until(5 * ms)
	h.act(scenario.Action{Kind: scenario.Restart, Node: 3})
	h.until(10 * ms)
	h.act(scenario.Action{Kind: scenario.SwitchOn, Text: "echo.answer"})
	h.until(20 * ms)
	// N1 heard of the size first. So did N2, which was busy until 1 ms.
	for id, times := range map[consensus.NodeID][]consensus.Time{1: {0}, 2: {ms}, 3: {5 * ms}} {
		if got := heard[id]; len(got) != len(times) || got[0] != times[0] {
			t.Errorf("%v heard at %v, want %v", id, got, times)
		}
	}
}

// Rules that are off from the beginning are in the first events.
func TestRulesOffFromTheBeginning(t *testing.T) {
	s := quietSetup(1, 0)
	s.RulesOff = []string{"echo.answer"}
	h := handPlayed(t, s)
	var off consensus.RuleSet
	h.play = func(k *sim.Work, out *consensus.Effects) { off = k.Config.Settings.Off }
	want(t, h.until(0), "switch nobody 0s", "boot N1 0s")
	if !off.Has(1) {
		t.Error("the engine was not told")
	}
}

func TestBadSetups(t *testing.T) {
	for _, c := range []struct {
		change func(*sim.Config)
		why    string
	}{
		{func(c *sim.Config) { c.Algorithm = spec.Algorithm{} }, "a World needs an algorithm"},
		{func(c *sim.Config) { c.Setup.Engine = "raft" }, `the setup is for the engine "raft", not for echo`},
		{func(c *sim.Config) { c.Setup.Nodes = 0 }, "a run can have 1 to 100 nodes, not 0"},
		{func(c *sim.Config) { c.Setup.Nodes = 101 }, "a run can have 1 to 100 nodes, not 101"},
		{func(c *sim.Config) { c.Setup.Clients = 33 }, "a run can have 0 to 32 clients, not 33"},
		{func(c *sim.Config) { c.Setup.Clients = -1 }, "a run can have 0 to 32 clients, not -1"},
		{func(c *sim.Config) { c.Setup.Parameters[scenario.Latency] = int64(61 * consensus.Second) }, "latency must be 0s to 60s, not 61s"},
		{func(c *sim.Config) { c.Setup.Parameters[scenario.Patience] = 0 }, "patience must be 1ms to 60s, not 0s"},
		{func(c *sim.Config) { c.Setup.Options = []scenario.Option{option("none", 1)} }, `Echo has no option "none"; it has period, spread, write, loose, answer, size, resets`},
		{func(c *sim.Config) { c.Setup.Options = []scenario.Option{option("write", 2)} }, "write must be on or off, not 2"},
		{func(c *sim.Config) { c.Setup.RulesOff = []string{"echo.none"} }, `Echo has no rule "echo.none"; these can be switched off: echo.answer`},
		{func(c *sim.Config) { c.Setup.RulesOff = []string{"echo.fixed"} }, "rule echo.fixed cannot be switched off"},
		{func(c *sim.Config) { c.Setup.Disks = map[consensus.NodeID][]byte{9: nil} }, "a disk belongs to a node that does not exist; there are 3 nodes, n1 to n3"},
	} {
		config := sim.Config{Setup: quietSetup(3, 1), Algorithm: echoes, Machine: asked}
		c.change(&config)
		if _, err := sim.New(config); err == nil || err.Error() != c.why {
			t.Errorf("got %v, want %q", err, c.why)
		}
	}
	w := open(t, quietSetup(1, 0))
	w.RunUntil(consensus.Second, 0)
	late := []scenario.Action{{At: consensus.Second, Kind: scenario.Crash, Node: 1}, {At: 0, Kind: scenario.Restart, Node: 1}}
	if err := w.Schedule(late); err == nil || err.Error() != "action 2 at 0.000 s is out of order" {
		t.Errorf("out of order: %v", err)
	}
	if err := w.Schedule(make([]scenario.Action, scenario.ActionsMax+1)); err == nil || !strings.Contains(err.Error(), "at most 10000") {
		t.Errorf("too many: %v", err)
	}
}

// A run ends when it reaches the largest time or number of events.
func TestARunIsBounded(t *testing.T) {
	s := quietSetup(1, 0)
	s.Options = []scenario.Option{option("period", int64(consensus.Second)), option("resets", 0)}
	w := open(t, s)
	if w.RunUntil(scenario.RunMax+1, 0) {
		t.Error("the run went on for ever")
	}
	if !w.LimitReached() || w.Now() != scenario.RunMax || w.Step() {
		t.Errorf("full %v at %d", w.LimitReached(), w.Now())
	}
	if err := w.Act(scenario.Action{Kind: scenario.Crash, Node: 1}); err == nil || !strings.Contains(err.Error(), "size limit") {
		t.Errorf("after the end: %v", err)
	}
	_, events := w.Drain()
	if n := len(only(events, trace.TimerFire)); n < 3590 || n > 3600 {
		t.Errorf("%d beats in an hour", n)
	}

	w = open(t, s)
	for w.Step() {
	}
	if !w.LimitReached() || w.Now() != scenario.RunMax {
		t.Errorf("after the last step: full %v at %d", w.LimitReached(), w.Now())
	}
	if runtime.GOOS == "js" {
		return // four million events take long there, and the bound is the same
	}
	s.Nodes = 60
	s.Options = []scenario.Option{option("period", int64(ms)), option("write", 0), option("size", 0)}
	w = open(t, s)
	w.Mute()
	for w.RunUntil(scenario.RunMax, 100_000) {
	}
	for !w.LimitReached() {
		w.RunUntil(scenario.RunMax, 100_000)
	}
	if n := w.Kept(); n > 1000 {
		t.Errorf("a World that keeps no events has memory for %d", n)
	}
	if w.EventCount() < sim.EventsMax || w.EventCount() > sim.EventsMax+1000 {
		t.Errorf("full after %d events", w.EventCount())
	}
}

// Disks, texts and the list of actions are bounded too.
func TestDisksTextsAndActionsAreBounded(t *testing.T) {
	h := handPlayed(t, quietSetup(1, 1))
	for i := range scenario.ActionsMax / 2 {
		h.act(scenario.Action{Kind: scenario.SetClock, Node: 1, Value: int64(i)})
		h.act(scenario.Action{Kind: scenario.SetClock, Node: 1, Value: int64(i + 1)})
	}
	h.refuse(scenario.Action{Kind: scenario.SetClock, Node: 1}, "a run can have at most 10000 actions")
	if runtime.GOOS == "js" {
		return // the memory of a browser is better spent
	}
	h = handPlayed(t, quietSetup(1, 0))
	h.atStart(1, func(out *consensus.Effects) { out.Write = make([]byte, sim.HeldMax/6+1) })
	h.until(10 * ms)
	h.act(scenario.Action{Kind: scenario.Crash, Node: 1})
	h.act(scenario.Action{Kind: scenario.Restart, Node: 1})
	h.w.RunUntil(20*ms, 0)
	if !h.w.LimitReached() {
		t.Error("a disk grows without bound")
	}
	s := quietSetup(1, 1)
	s.Parameters[scenario.Pace] = 1_000_000
	h = handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputRequest {
			out.Respond(consensus.Reply{Client: c1, Seq: k.Input.Request.Seq, Status: consensus.StatusDone}, make([]byte, consensus.MessageMax))
		}
	}
	h.w.RunUntil(10*consensus.Second, 0)
	if n := h.w.TextCount(); !h.w.LimitReached() || n < 2*63 || n > 2*65 {
		t.Errorf("%d texts of a MiB, half of them small, and the run is full: %v", n, h.w.LimitReached())
	}
}

// Time goes on even if an engine asks for timers of no duration.
func TestTimeGoesOn(t *testing.T) {
	s := quietSetup(2, 0)
	s.Parameters[scenario.Latency], s.Parameters[scenario.DiskTime] = 0, 0
	h := handPlayed(t, s)
	h.play = func(k *sim.Work, out *consensus.Effects) {
		out.Write = append(out.Write, 1)
		out.SetTimer(0, 0)
		if k.Input.Kind != consensus.InputTimer {
			ping(3-k.Node, "x")(out)
		}
	}
	h.until(ms)
	if n := len(only(h.events, trace.TimerFire, trace.Deliver)); n < 3000 || n > 4010 {
		t.Errorf("%d steps in a millisecond", n)
	}
}

// pings lets N1 and N3 send to N2 at the beginning, and N2 answer each of them. It does the actions of a script,
// and returns the events of the first second.
func pings(t *testing.T, actions ...string) *hand {
	h := handPlayed(t, quietSetup(3, 0))
	h.play = func(k *sim.Work, out *consensus.Effects) {
		if k.Input.Kind == consensus.InputStart && k.Node != 2 {
			ping(2, "x")(out)
		} else if k.Input.Kind == consensus.InputMessage && k.Node == 2 {
			ping(k.Input.Message.From, "y")(out)
		}
	}
	h.schedule(actions...)
	h.until(1000 * ms)
	return h
}

// An action on the next message takes one that is in flight, or waits for one. It takes one only.
func TestActionsOnTheNextMessage(t *testing.T) {
	arrivals := func(actions ...string) []trace.Event {
		return only(pings(t, actions...).events, trace.Deliver, trace.Loss, trace.Refused)
	}
	want(t, arrivals("at 1ms drop next ping n1 > n2"), "loss N2 1ms", "deliver N2 10ms", "deliver N3 20ms")
	want(t, arrivals("at 1ms hold next ping n2 > n3 5ms"), "deliver N2 10ms", "deliver N2 10ms", "deliver N1 20ms", "deliver N3 25ms")
	want(t, arrivals("at 1ms copy next ping n1 > n2", "at 1ms drop next ping n2 > n1"),
		"deliver N2 10ms", "loss N1 10ms", "deliver N2 10ms", "deliver N2 11ms", "deliver N3 20ms", "deliver N1 21ms")
	// Of two messages in flight, the next one is the one that is due first.
	want(t, arrivals("at 1ms copy 1", "at 1ms hold 1 5ms", "at 2ms drop next ping n1 > n2")[:3], "loss N2 2ms", "deliver N2 10ms", "deliver N2 15ms")
	// A message that waits in an inbox has arrived, so the action waits for a later one.
	want(t, arrivals("at 1ms pause n2 20ms", "at 15ms drop next ping n1 > n2")[:2], "deliver N2 21ms", "deliver N2 21ms")
	// Each action waits for its own link.
	want(t, arrivals("at 1ms hold next ping n2 > n3 5ms", "at 1ms hold next ping n2 > n1 1ms")[2:], "deliver N1 21ms", "deliver N3 25ms")
	h := pings(t, "at 1ms drop next ping n2 > n1", "at 2ms drop next ping n2 > n1")
	if waiting := h.w.Clone().WaitingActions(); len(waiting) != 1 || h.w.Actions()[waiting[0]-1].At != 2*ms {
		t.Errorf("one message was sent, and these actions still wait: %v", waiting)
	}
}

// A parameter of a node is for its links in both directions, until a later parameter covers them.
func TestParametersOfOneNode(t *testing.T) {
	arrivals := func(actions ...string) []trace.Event { return only(pings(t, actions...).events, trace.Deliver)[2:] }
	want(t, arrivals("at 1ms latency n3 50ms"), "deliver N1 20ms", "deliver N3 60ms")
	want(t, arrivals("at 1ms latency n2 50ms", "at 1ms latency n2 > n1 1ms"), "deliver N1 11ms", "deliver N3 60ms")
	want(t, arrivals("at 1ms latency n3 50ms", "at 2ms latency 5ms"), "deliver N1 15ms", "deliver N3 15ms")
	want(t, arrivals("at 1ms latency n1 50ms", "at 1ms latency n3 30ms"), "deliver N3 40ms", "deliver N1 60ms")
}

// Only so many actions wait for messages at once.
func TestWaitingActionsAreBounded(t *testing.T) {
	h := pings(t, slices.Repeat([]string{"at 500ms drop next ping n1 > n3"}, 65)...)
	want(t, only(h.events, trace.Refused), "refused N1 500ms")
}

// A World is idle only if no input, no event of its queue and no action is left.
func TestWhenAWorldIsIdle(t *testing.T) {
	h := handPlayed(t, quietSetup(1, 0))
	is := func(idle bool, next consensus.Time, when string) {
		t.Helper()
		if at, more := h.w.NextStepTime(); h.w.Idle() != idle || more == idle || more && at != next {
			t.Errorf("%s: idle %v, next step %v at %d", when, h.w.Idle(), more, at)
		}
	}
	is(false, 0, "before the start")
	k, _ := h.w.NextWork(0)
	is(false, 0, "while the engine works")
	var out consensus.Effects
	out.SetTimer(0, 20*ms)
	if err := h.w.Complete(k, &out); err != nil {
		t.Fatal(err)
	}
	h.schedule("at 10ms loss 1%", "at 30ms loss 2%")
	is(false, 10*ms, "an action comes before the timer")
	h.until(10 * ms)
	is(false, 20*ms, "the timer comes before an action")
	h.until(20 * ms)
	is(false, 30*ms, "only an action is left")
	h.until(30 * ms)
	is(true, 0, "nothing is left")
	if h.w.Step() || h.w.Now() != 30*ms || h.w.LimitReached() {
		t.Errorf("a step of an idle World leads to %d", h.w.Now())
	}
}
