package oracle_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/machine/kv"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/proptest"

	"pgregory.net/rapid"
)

func empty() consensus.Machine { return new(kv.KV) }

// history reads operations drawn as lines of time: a client, a command, an arrow and the
// response ("?" for none), from the column where it begins to the column where it ends.
//
//	c1  [set x 1 > ok]
//	c2       [get x > 1 ]
func history(t *testing.T, drawn string) []oracle.Op {
	t.Helper()
	var ops []oracle.Op
	for line := range strings.Lines(drawn) {
		line = strings.TrimRight(line, "\n")
		if strings.TrimSpace(line) == "" {
			continue
		}
		client := consensus.Client(int(strings.TrimLeft(line, "\t")[1] - '0'))
		for at := 0; ; {
			from := strings.IndexByte(line[at:], '[')
			if from < 0 {
				break
			}
			from += at
			to := from + strings.IndexByte(line[from:], ']')
			command, response, ok := strings.Cut(line[from+1:to], ">")
			if !ok {
				t.Fatalf("no arrow in %q", line)
			}
			o := oracle.Op{Client: client, Command: strings.TrimSpace(command), Result: strings.TrimSpace(response), CallPosition: from, ReturnPosition: to, HasResponse: true}
			if o.Result == "?" {
				o.HasResponse, o.Result, o.ReturnPosition = false, "", 0
			}
			ops = append(ops, o)
			at = to + 1
		}
	}
	slices.SortStableFunc(ops, func(a, b oracle.Op) int { return a.CallPosition - b.CallPosition })
	return ops
}

func TestHistories(t *testing.T) {
	for _, c := range []struct {
		name, drawn string
		want        oracle.Outcome
		bad         string // command of the first that does not fit
	}{
		{"nothing", ``, oracle.Linearizable, ""},
		{"one after the other", `
			c1 [set x 1 > ok] [get x > 1]`, oracle.Linearizable, ""},
		{"a read that is too old", `
			c1 [set x 1 > ok] [set x 2 > ok]
			c2                               [get x > 1]`, oracle.Broken, "get x"},
		{"a read while it is written: the new value", `
			c1 [set x 1        > ok]
			c2      [get x > 1]`, oracle.Linearizable, ""},
		{"a read while it is written: none yet", `
			c1 [set x 1                > ok]
			c2      [get x > no such key]`, oracle.Linearizable, ""},
		{"a new value and then the old one again", `
			c1 [set x 1 > ok]  [set x 2                     > ok]
			c2                      [get x > 2] [get x > 1]`, oracle.Broken, "get x"},
		{"a value nobody wrote", `
			c1 [set x 1 > ok] [get x > 7]`, oracle.Broken, "get x"},
		{"nobody answered, and it happened", `
			c1 [set x 1 > ?]
			c2               [get x > 1]`, oracle.Linearizable, ""},
		{"nobody answered, and it did not happen", `
			c1 [set x 1 > ?]
			c2               [get x > no such key]`, oracle.Linearizable, ""},
		{"nobody answered, and it happened late", `
			c1 [set x 1 > ?]
			c2               [get x > no such key] [get x > 1]`, oracle.Linearizable, ""},
		{"nobody answered, and it cannot unhappen", `
			c1 [set x 1 > ?]
			c2               [get x > 1] [get x > no such key]`, oracle.Broken, "get x"},
		{"it happened before it was asked", `
			c1                           [set x 1 > ok]
			c2 [get x > 1]`, oracle.Broken, "get x"},
		{"nobody answered what was asked too late", `
			c1                [set x 1 > ?]
			c2 [get x > 1]`, oracle.Broken, "get x"},
		{"it happened twice", `
			c1 [cas x 0 1 > no such key] [set x 0 > ok] [cas x 0 1 > ok] [set x 2 > ok]
			c2                                                                         [get x > 1]`, oracle.Broken, "get x"},
		{"two swaps of the same value", `
			c1 [set x 0 > ok] [cas x 0 1 > ok]
			c2                                 [cas x 0 2 > ok]`, oracle.Broken, "cas x 0 2"},
		{"keys have nothing to do with one another", `
			c1 [set x 1 > ok] [get y > no such key]
			c2                                      [set y 1 > ok] [get x > 1]`, oracle.Linearizable, ""},
		{"one key is broken, the other is not", `
			c1 [set x 1 > ok] [set y 1 > ok]
			c2                               [get x > 1] [get y > 2]`, oracle.Broken, "get y"},
		{"a command that makes no sense", `
			c1 [jump > there is no such command: say set, get, delete or cas]`, oracle.Linearizable, ""},
	} {
		ops := history(t, c.drawn)
		for _, m := range []oracle.Model{oracle.ModelOf(kv.Type()), {New: empty}} { // by key, and all in one
			v := oracle.Check(ops, m)
			if v.Outcome != c.want {
				t.Errorf("%s: %s, want %s", c.name, v.Outcome, c.want)
				continue
			}
			if c.want != oracle.Broken {
				continue
			}
			if m.Key != nil && v.Key != strings.Fields(c.bad)[1] {
				t.Errorf("%s: key %q", c.name, v.Key)
			}
		}
	}
}

// byHand decides by trying every order of the operations, and every choice of those that
// may not have happened.
func byHand(ops []oracle.Op, m consensus.Machine) bool {
	answered := false
	for i := range ops {
		answered = answered || ops[i].HasResponse
	}
	if !answered {
		return true // the others need not have happened
	}
	for i, o := range ops {
		first := true // nothing was over before it was asked
		for _, p := range ops {
			if p.HasResponse && p.ReturnPosition < o.CallPosition {
				first = false
			}
		}
		if !first {
			continue
		}
		next := m.Clone()
		if result := string(next.Apply([]byte(o.Command))); o.HasResponse && result != o.Result {
			continue
		}
		if byHand(slices.Delete(slices.Clone(ops), i, i+1), next) {
			return true
		}
	}
	return false
}

func TestCheckAgreesWithTryingEverything(t *testing.T) {
	outcomes := map[oracle.Outcome]int{}
	proptest.Check(t, 2000, agrees(outcomes))
	broken, linearizable := outcomes[oracle.Broken], outcomes[oracle.Linearizable]
	if min(broken, linearizable) < (broken+linearizable)/10 {
		t.Errorf("nearly all histories have the same outcome: %v", outcomes)
	}
}

func agrees(outcomes map[oracle.Outcome]int) func(*rapid.T) {
	return func(t *rapid.T) {
		n := rapid.IntRange(1, 6).Draw(t, "operations")
		ops := make([]oracle.Op, n)
		for i := range ops {
			o := &ops[i]
			o.Client, o.CallPosition = consensus.Client(i+1), rapid.IntRange(0, 10).Draw(t, "from")*2
			if o.HasResponse = rapid.IntRange(0, 4).Draw(t, "answered") > 0; o.HasResponse {
				o.ReturnPosition = o.CallPosition + 1 + rapid.IntRange(0, 5).Draw(t, "takes")*2
			}
			key := rapid.SampledFrom([]string{"x", "x", "y"}).Draw(t, "key")
			switch rapid.IntRange(0, 2).Draw(t, "kind") {
			case 0:
				o.Command, o.Result = "set "+key+" "+rapid.SampledFrom([]string{"1", "2"}).Draw(t, "value"), "ok"
			case 1:
				o.Command, o.Result = "get "+key, rapid.SampledFrom([]string{"1", "2", "no such key"}).Draw(t, "value")
			case 2:
				o.Command, o.Result = "cas "+key+" 1 2", rapid.SampledFrom([]string{"ok", "no such key", "not swapped: the value is 2"}).Draw(t, "swapped")
			}
			if !o.HasResponse {
				o.Result = ""
			}
		}
		want := oracle.Broken
		if byHand(ops, empty()) {
			want = oracle.Linearizable
		}
		outcomes[want]++
		for _, m := range []oracle.Model{oracle.ModelOf(kv.Type()), {New: empty}} {
			if v := oracle.Check(ops, m); v.Outcome != want {
				t.Fatalf("%s, want %s: %+v", v.Outcome, want, ops)
			}
		}
	}
}

func TestOps(t *testing.T) {
	c1, c2 := consensus.Client(1), consensus.Client(2)
	h := oracle.History{Events: []linearizability.Event{
		{Kind: linearizability.Invoke, Client: c1, Seq: 1, Text: "set x 1"},
		{Kind: linearizability.Invoke, Client: c2, Seq: 1, Text: "get x"},
		{Kind: linearizability.Apply, Client: c2, Seq: 1},
		{Kind: linearizability.Response, Client: c2, Seq: 1, Text: "1"},
		{Kind: linearizability.Response, Client: c2, Seq: 1, Text: "again"},
		{Kind: linearizability.Abandon, Client: c1, Seq: 1},
		{Kind: linearizability.Invoke, Client: c1, Seq: 2, Text: "get x"},
		{Kind: linearizability.Response, Client: c1, Seq: 1, Text: "late"},
		{Kind: linearizability.Invoke, Client: c2, Seq: 2, Text: "set x 2"},
		{Kind: linearizability.Refuse, Client: c2, Seq: 2},
	}}
	want := []oracle.Op{
		{Client: c1, Seq: 1, Command: "set x 1", CallPosition: 1},
		{Client: c2, Seq: 1, Command: "get x", HasResponse: true, Result: "1", CallPosition: 2, ReturnPosition: 4},
		{Client: c1, Seq: 2, Command: "get x", CallPosition: 7},
	}
	if got := h.Ops(); !slices.Equal(got, want) {
		t.Errorf("got %+v\nwant %+v", got, want)
	}
}

// A command of the clock begins with its first proposal and has happened when the first node applies it.
func TestOpsOfTheClock(t *testing.T) {
	event := func(kind linearizability.Kind, seq uint32) linearizability.Event {
		return linearizability.Event{Kind: kind, Client: consensus.Clock, Seq: seq, Text: "delete x"}
	}
	proposed, applied, early := event(linearizability.Invoke, 1), event(linearizability.Apply, 1), event(linearizability.Apply, 2)
	h := oracle.History{Events: []linearizability.Event{
		early, early, proposed, proposed, early, applied, proposed, applied, event(linearizability.Invoke, 2),
	}}
	want := []oracle.Op{
		{Client: consensus.Clock, Seq: 1, Command: "delete x", IsClockOp: true, CallPosition: 3, ReturnPosition: 6},
		{Client: consensus.Clock, Seq: 2, Command: "delete x", IsClockOp: true, CallPosition: 9},
	}
	if got := h.Ops(); !slices.Equal(got, want) {
		t.Fatalf("got %+v\nwant %+v", got, want)
	}
	// The first command has happened by moment 6, so a later read cannot see what it has deleted.
	ops := append(want[:1], oracle.Op{Command: "set x 1", Result: "ok", HasResponse: true, CallPosition: 1, ReturnPosition: 2}, oracle.Op{Command: "get x", Result: "1", HasResponse: true, CallPosition: 8, ReturnPosition: 9})
	if verdict := oracle.Check(ops, oracle.ModelOf(kv.Type())); verdict.Outcome != oracle.Broken || verdict.Key != "x" {
		t.Errorf("the verdict is %+v", verdict)
	}
}

// run plays a faulty Raft cluster and returns what its clients saw.
func run(t *testing.T, seed uint64, off ...string) []oracle.Op {
	t.Helper()
	r := consensus.Rand(seed)
	setup := scenario.Defaults()
	setup.Seed, setup.Nodes, setup.Clients, setup.RulesOff = r.Uint64(), 3, 4, off
	d := &setup.Parameters
	d[scenario.Jitter] = r.Below(int64(200 * consensus.Millisecond))
	d[scenario.LossRate], d[scenario.Copies], d[scenario.Reorder] = 50_000, 200_000, 500_000
	d[scenario.Patience], d[scenario.Pace] = int64(200*consensus.Millisecond), 40_000
	var actions []scenario.Action
	for at := consensus.Time(0); at < 8*consensus.Second; at += 50*consensus.Millisecond + consensus.Time(r.Below(int64(300*consensus.Millisecond))) {
		id := consensus.NodeID(1 + r.Below(3))
		switch r.Below(4) {
		case 0:
			actions = append(actions, scenario.Action{At: at, Kind: scenario.Crash, Node: id},
				scenario.Action{At: at + 45*consensus.Millisecond, Kind: scenario.Restart, Node: id})
		case 1, 2:
			actions = append(actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: id})
		case 3:
			actions = append(actions, scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(id)}},
				scenario.Action{At: at + 40*consensus.Millisecond, Kind: scenario.Heal})
		}
	}
	w, err := sim.New(sim.Config{Setup: setup, Algorithm: raft.Algorithm(), Machine: kv.Type()})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(actions); err != nil {
		t.Fatal(err)
	}
	w.RunUntil(10*consensus.Second, 0)
	var c oracle.History
	_, events := w.Drain()
	for i := range events {
		c.Observe(&events[i], w)
	}
	return c.Ops()
}

// Whatever happens to a Raft cluster, its clients see one machine.
func TestRaftIsLinearizableUnderRandomFaults(t *testing.T) {
	answered := 0
	for seed := range uint64(40) {
		ops := run(t, seed)
		for _, o := range ops {
			if o.HasResponse {
				answered++
			}
		}
		if v := oracle.Check(ops, oracle.ModelOf(kv.Type())); v.Outcome != oracle.Linearizable {
			t.Errorf("seed %d: %s at key %q", seed, v.Outcome, v.Key)
		}
	}
	if answered < 1000 {
		t.Errorf("only %d answers in all storms: they prove little", answered)
	}
	t.Logf("%d answers", answered)
}

// Without the rules that clients depend on, they see that something is wrong.
func TestWithoutItsRulesRaftIsNotLinearizable(t *testing.T) {
	for _, rule := range []string{"raft.apply-once", "raft.commit-majority", "raft.vote-up-to-date"} {
		const seeds = 300
		broken := false
		for seed := uint64(0); seed < seeds && !broken; seed++ {
			if broken = oracle.Check(run(t, seed, rule), oracle.ModelOf(kv.Type())).Outcome == oracle.Broken; broken {
				t.Logf("without %s: seed %d", rule, seed)
			}
		}
		if !broken {
			t.Errorf("without %s the clients saw nothing wrong in %d storms", rule, seeds)
		}
	}
}
