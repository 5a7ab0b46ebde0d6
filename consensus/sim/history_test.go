package sim_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/proptest"
	"pgregory.net/rapid"
)

// chain remembers the digest after each number of events.
type chain struct {
	digests []trace.Digest // digests[n]: after n events
	events  []trace.Event
}

func (c *chain) drain(t fataler, h *sim.History) {
	first, events := h.Head().Drain()
	if first > len(c.events) {
		t.Fatalf("drained from event %d, there are %d", first, len(c.events))
	}
	c.events = append(c.events[:first], events...)
	if len(c.digests) == 0 {
		c.digests = []trace.Digest{0}
	}
	c.digests = c.digests[:first+1]
	for i := range events {
		c.digests = append(c.digests, c.digests[first+i].Add(&events[i]))
	}
}

type fataler interface{ Fatalf(string, ...any) }

// slowSeek is the simplest way to a moment: it runs from the beginning. It returns the last World
// with at most n events.
func slowSeek(t fataler, c sim.Config, actions []scenario.Action, n int) *sim.World {
	w, err := sim.New(c)
	if err != nil {
		t.Fatalf("%v", err)
	}
	if err := w.Schedule(actions); err != nil {
		t.Fatalf("%v", err)
	}
	for w.EventCount() < n {
		before := w.Clone()
		if !w.Step() {
			break
		}
		if w.EventCount() > n {
			return before
		}
	}
	return w
}

// Seek finds every moment of a run with any actions and forks. The result is the same as running
// from the beginning.
func TestSeekIsRunningFromTheBeginning(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		config := sim.Config{Setup: drawSetup(t), Algorithm: echoes, Machine: asked}
		h, err := sim.NewHistory(config, nil)
		if err != nil {
			t.Fatal(err)
		}
		var c chain
		forks := 0
		for range rapid.IntRange(1, 12).Draw(t, "acts") {
			h.RunUntil(h.Head().Now()+consensus.Duration(rapid.Int64Range(0, int64(20*ms)).Draw(t, "run")), 600)
			if rapid.Bool().Draw(t, "drain") {
				c.drain(t, h)
			}
			a := drawAction(t, h.Head())
			a.At = proptest.Near(0, h.Head().Now(), busyTimes(h, c.events)...).Draw(t, "at")
			if rapid.Bool().Draw(t, "now") {
				a.At = h.Head().Now()
			}
			events, actions, digest := h.Head().EventCount(), len(h.Actions()), h.Head().Digest()
			kept, forked, err := h.Act(a)
			switch {
			case err != nil:
				if h.Head().EventCount() != events || h.Head().Digest() != digest || len(h.Actions()) != actions {
					if a.At < h.Head().Now() {
						t.Fatalf("refused (%v) and left a mark", err)
					}
				}
			case forked:
				forks++
				if kept > events {
					t.Fatalf("kept %d of %d events", kept, events)
				}
			case kept < events:
				t.Fatalf("kept %d of %d events and did not fork", kept, events)
			}
			for i, x := range h.Actions() {
				if i > 0 && x.At < h.Actions()[i-1].At {
					t.Fatalf("the actions are out of order: %v", h.Actions())
				}
			}
		}
		h.RunUntil(h.Head().Now()+5*ms, 2000)
		c.drain(t, h)
		head := h.Head()
		if len(c.events) != head.EventCount() || c.digests[len(c.events)] != head.Digest() {
			t.Fatalf("%d events were drained with digest %v, the head says %d and %v", len(c.events), c.digests[len(c.events)], head.EventCount(), head.Digest())
		}
		for range 6 {
			n := proptest.Near(0, head.EventCount()+2, head.EventCount()).Draw(t, "seek")
			w := h.Seek(n)
			slow := slowSeek(t, config, h.Actions(), min(n, head.EventCount()))
			if w.EventCount() != slow.EventCount() || w.Digest() != slow.Digest() || w.Digest() != c.digests[w.EventCount()] {
				t.Fatalf("Seek(%d) gives %d events and %v, the slow way %d and %v", n, w.EventCount(), w.Digest(), slow.EventCount(), slow.Digest())
			}
			sameNodes(t, w, slow)
			at := proptest.Near(0, head.Now(), busyTimes(h, c.events)...).Draw(t, "time")
			w = h.SeekTime(at)
			before := 0
			for before < len(c.events) && c.events[before].T <= at {
				before++
			}
			if w.Now() != at && w != head || w.EventCount() != before || w.Digest() != c.digests[before] {
				t.Fatalf("SeekTime(%d) gives %d events at %d, there are %d until then", at, w.EventCount(), w.Now(), before)
			}
		}
	})
}

// busyTimes returns the times of a history's actions and of the given events.
func busyTimes(h *sim.History, events []trace.Event) (times []consensus.Time) {
	for _, a := range h.Actions() {
		times = append(times, a.At)
	}
	for _, e := range events {
		times = append(times, e.T)
	}
	return slices.Compact(times)
}

func sameNodes(t fataler, a, b *sim.World) {
	for id := consensus.NodeID(1); int(id) <= a.Setup().Nodes; id++ {
		x, upX := a.Inspect(id)
		y, upY := b.Inspect(id)
		if upX != upY || x.Term != y.Term || x.Commit != y.Commit || x.Applied != y.Applied ||
			upX && x.Fields[0].Value != y.Fields[0].Value || string(a.Disk(id)) != string(b.Disk(id)) {
			t.Fatalf("%v is %+v, the slow way %+v", id, x, y)
		}
	}
}

// A long run has a bounded number of checkpoints, and Seek still finds every moment with its
// digest.
func TestALongRunCanBeSoughtEverywhere(t *testing.T) {
	s := quietSetup(5, 2)
	s.Parameters[scenario.Jitter], s.Parameters[scenario.Pace] = int64(10*ms), 50_000
	s.Parameters[scenario.LossRate] = 50_000
	h, err := sim.NewHistory(sim.Config{Setup: s, Algorithm: echoes, Machine: asked}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var c chain
	for h.Head().EventCount() < 420_000 { // the checkpoints are thinned out once
		h.RunUntil(scenario.RunMax, 10_000)
		c.drain(t, h)
	}
	marks := h.Marks()
	if len(marks) > 257 || len(marks) < 120 {
		t.Errorf("%d checkpoints", len(marks))
	}
	for i := 1; i < len(marks); i++ {
		if d := marks[i] - marks[i-1]; d > 4200 || d < 2048 {
			t.Errorf("a checkpoint %d events after the one before, at %d", d, marks[i])
		}
	}
	r := consensus.Rand(1)
	for range 60 {
		n := int(r.Below(int64(len(c.events))))
		w := h.Seek(n)
		if w.EventCount() > n || n-w.EventCount() > 50 || w.Digest() != c.digests[w.EventCount()] {
			t.Fatalf("Seek(%d) gives %d events and %v, the first time it was %v", n, w.EventCount(), w.Digest(), c.digests[w.EventCount()])
		}
	}
	for n := 200_000; n < 200_100; n++ { // neighbors, as stepping does
		if w := h.Seek(n); w.Digest() != c.digests[w.EventCount()] {
			t.Fatalf("Seek(%d) gives %v", n, w.Digest())
		}
	}
	for n := 200_100; n > 200_000; n -= 7 {
		if w := h.Seek(n); w.Digest() != c.digests[w.EventCount()] {
			t.Fatalf("Seek(%d) gives %v", n, w.Digest())
		}
	}
}

// An action in the past drops all later events and actions, and keeps the earlier ones.
func TestActingInThePastForks(t *testing.T) {
	config := sim.Config{Setup: quietSetup(3, 1), Algorithm: echoes, Machine: asked}
	h, err := sim.NewHistory(config, []scenario.Action{{At: 900 * ms, Kind: scenario.Crash, Node: 3}})
	if err != nil {
		t.Fatal(err)
	}
	h.RunUntil(300*ms, 0)
	crash := func(at consensus.Time, node consensus.NodeID) scenario.Action {
		return scenario.Action{At: at, Kind: scenario.Crash, Node: node}
	}
	if _, forked, err := h.Act(crash(400*ms, 1)); err != nil || !forked {
		t.Fatalf("the recorded action after it was dropped: %v, %v", forked, err)
	}
	if _, forked, err := h.Act(scenario.Action{At: 500 * ms, Kind: scenario.Restart, Node: 1}); err != nil || forked {
		t.Fatalf("nothing was dropped: %v, %v", forked, err)
	}
	h.RunUntil(consensus.Second, 0)
	_, events := h.Head().Drain()
	events = append([]trace.Event(nil), events...)
	before := 0
	for events[before].T <= 450*ms {
		before++
	}
	if _, _, err := h.Act(crash(450*ms, 1)); err == nil || err.Error() != "N1 is already down" {
		t.Fatalf("impossible: %v", err)
	}
	if h.Head().Now() != consensus.Second || len(h.Actions()) != 2 {
		t.Fatal("an impossible action changed the run")
	}
	kept, forked, err := h.Act(crash(450*ms, 2))
	if err != nil || !forked || kept != before || h.Head().Now() != 450*ms || len(h.Actions()) != 2 || h.Actions()[1].Node != 2 {
		t.Fatalf("forked %v with %d of %d events (%d before), at %d, actions %+v: %v",
			forked, kept, len(events), before, h.Head().Now(), h.Actions(), err)
	}
	first, rest := h.Head().Drain()
	if first != kept || len(rest) != 1 || rest[0].Kind != trace.Crash || rest[0].Node != 2 || rest[0].ID != 2 {
		t.Fatalf("drained from %d: %+v", first, rest)
	}
	h.RunUntil(consensus.Second, 0)
	if w := h.SeekTime(440 * ms); !w.Up(2) || w.Up(1) {
		t.Error("the past before the fork is not what it was")
	}
	if h.Head().Up(1) || h.Head().Up(2) || !h.Head().Up(3) {
		t.Error("the new future is not what was decided")
	}
}

// After a fork, Seek finds nothing of the dropped events.
func TestSeekAfterAFork(t *testing.T) {
	h, err := sim.NewHistory(sim.Config{Setup: quietSetup(3, 0), Algorithm: echoes, Machine: asked}, nil)
	if err != nil {
		t.Fatal(err)
	}
	var c chain
	to := func(events int) {
		for h.Head().EventCount() < events {
			h.RunUntil(scenario.RunMax, 100)
		}
		c.drain(t, h)
	}
	to(9000)
	at := c.events[3000].T
	if _, forked, err := h.Act(scenario.Action{At: at, Kind: scenario.SwitchOff, Text: "echo.answer"}); err != nil || !forked {
		t.Fatal(forked, err)
	}
	to(9000)
	for n := 0; n < 9000; n += 50 {
		if w := h.Seek(n); w.Digest() != c.digests[w.EventCount()] {
			t.Fatalf("Seek(%d) finds what is no more", n)
		}
	}
}

// Events before a fork that were not drained can still be drained.
func TestDrainingAcrossAFork(t *testing.T) {
	h, err := sim.NewHistory(sim.Config{Setup: quietSetup(2, 0), Algorithm: echoes, Machine: asked}, nil)
	if err != nil {
		t.Fatal(err)
	}
	h.RunUntil(100*ms, 0)
	first, drained := h.Head().Drain()
	n := len(drained)
	h.RunUntil(consensus.Second, 0)
	kept, _, err := h.Act(scenario.Action{At: 500 * ms, Kind: scenario.Crash, Node: 1})
	if err != nil || first != 0 {
		t.Fatal(err)
	}
	first, events := h.Head().Drain()
	if first != n || first+len(events) != h.Head().EventCount() || kept != h.Head().EventCount()-1 {
		t.Errorf("%d events were drained; after the fork come %d from %d, kept %d of now %d", n, len(events), first, kept, h.Head().EventCount())
	}
}

// A run with the largest number of actions takes no more, but a fork drops the later ones and makes space.
func TestAForkOfARunWithAllItsActions(t *testing.T) {
	actions := make([]scenario.Action, scenario.ActionsMax)
	for i := range actions {
		actions[i] = scenario.Action{At: consensus.Time(i+1) * consensus.Microsecond, Kind: scenario.SetClock, Node: 1}
	}
	last := actions[len(actions)-1].At
	for _, head := range []consensus.Time{0, last} {
		h, err := sim.NewHistory(sim.Config{Setup: quietSetup(1, 0), Algorithm: echoes}, actions)
		if err != nil {
			t.Fatal(err)
		}
		h.RunUntil(head, 0)
		if _, _, err := h.Act(scenario.Action{At: last - 1, Kind: scenario.Restart, Node: 1}); err == nil || h.Actions()[len(actions)-1].Kind != scenario.SetClock {
			t.Fatalf("an impossible action has replaced the last one: %v", err)
		}
		if _, forked, err := h.Act(scenario.Action{At: last - 1, Kind: scenario.Crash, Node: 1}); err != nil || !forked || len(h.Actions()) != len(actions) {
			t.Fatalf("with the head at %d: forked %v, %d actions, %v", head, forked, len(h.Actions()), err)
		}
		if _, _, err := h.Act(scenario.Action{At: last, Kind: scenario.Restart, Node: 1}); err == nil || err.Error() != "a run can have at most 10000 actions" {
			t.Errorf("one more action: %v", err)
		}
	}
}

// Insert runs on to its action and keeps the later ones. It never changes the past.
func TestInsertKeepsLaterActions(t *testing.T) {
	config := sim.Config{Setup: quietSetup(3, 0), Algorithm: echoes}
	h, err := sim.NewHistory(config, []scenario.Action{{At: 90 * ms, Kind: scenario.Crash, Node: 3}})
	if err != nil {
		t.Fatal(err)
	}
	for _, node := range []consensus.NodeID{1, 2} {
		if err := h.Insert(scenario.Action{At: 50 * ms, Kind: scenario.Crash, Node: node}); err != nil {
			t.Fatal(err)
		}
	}
	if err := h.Insert(scenario.Action{At: 49 * ms, Kind: scenario.Restart, Node: 1}); err == nil || err.Error() != "the run is already at 0.050 s, after 0.049 s" {
		t.Errorf("in the past: %v", err)
	}
	h.RunUntil(100*ms, 0)
	want(t, only(drained(h.Head()), trace.Crash), "crash N1 50ms", "crash N2 50ms", "crash N3 90ms")
	if checks := slowChecks(t, config, h.Actions(), 100*ms); !slices.Equal(h.ActionDigests(), checks) {
		t.Errorf("the checks are %v, want %v", h.ActionDigests(), checks)
	}
}
