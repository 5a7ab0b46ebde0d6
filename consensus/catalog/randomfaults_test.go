package catalog_test

import (
	"cmp"
	"runtime"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/internal/tier"
)

// faultyRun is a short run with faults of one machine on one engine. In the last part all nodes are up.
// If the machine gives clients the right to write to a service, they do so, and some of them pause.
func faultyRun(engine string, machine *consensus.MachineInfo, seed uint64) scenario.Script {
	const ms = consensus.Millisecond
	r := consensus.Rand(seed)
	s := scenario.Script{Setup: scenario.Defaults(), Duration: 8 * consensus.Second}
	s.Setup.Engine, s.Setup.Machine, s.Setup.Seed = engine, machine.Name, r.Uint64()
	s.Setup.Nodes, s.Setup.Clients = 3+int(r.Below(3)), 3
	d := &s.Setup.Parameters
	d[scenario.Jitter], d[scenario.LossRate], d[scenario.Copies] = r.Below(int64(30*ms)), r.Below(60_000), r.Below(60_000)
	d[scenario.Patience], d[scenario.Pace] = int64(250*ms), 8_000+r.Below(10_000)
	calm := 5 * consensus.Second
	for at := consensus.Time(0); at < calm; at += 100*ms + consensus.Time(r.Below(int64(600*ms))) {
		id := consensus.NodeID(1 + r.Below(int64(s.Setup.Nodes)))
		later := min(at+consensus.Time(r.Below(int64(consensus.Second))), calm)
		switch r.Below(4) {
		case 0:
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Crash, Node: id}, scenario.Action{At: later, Kind: scenario.Restart, Node: id})
		case 1:
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Timeout, Node: id})
		case 2:
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(id)}}, scenario.Action{At: later, Kind: scenario.Heal})
		case 3:
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.SetClock, Node: id, Value: r.Below(int64(consensus.Second)), Drift: int32(r.Below(100_000)) - 50_000})
		}
	}
	if machine.Service.Name != "" {
		d[scenario.Service] = scenario.ServiceOpen + int64(seed%2)
		for at := consensus.Time(0); at < s.Duration; at += consensus.Time(r.Below(int64(900 * ms))) {
			s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Pause, Node: consensus.Client(1 + int(r.Below(3))), Value: 1 + r.Below(int64(3*consensus.Second))})
		}
	}
	s.Actions = append(s.Actions, scenario.Action{At: calm, Kind: scenario.Heal}, scenario.Action{At: calm, Kind: scenario.SetParameter, Parameter: scenario.LossRate})
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}

// TestSampledMachinesUnderRandomFaults runs each machine on each engine under faults. To its clients the cluster
// behaves like one machine, so nothing that was acknowledged is lost. The replicas are equal.
func TestSampledMachinesUnderRandomFaults(t *testing.T) {
	for _, m := range machines(t) {
		seeds := tier.Sample[uint64](2, 4)
		if m.Info.Service.Name != "" {
			seeds = 40 // a client must pause at the right moment
		}
		seeds = tier.Scaled(t, seeds, 400)
		if runtime.GOOS == "js" {
			seeds = 1
		}
		for _, p := range catalog.Known().Protocols {
			if !p.IsSafe() || p.IsByzantine() || p.LacksSessions || p.HasFixedTiers() {
				continue
			}
			t.Run(m.Info.Name+"/"+p.Name, func(t *testing.T) {
				responses, expired, undecided := 0, 0, uint64(0)
				refused, lost := 0, 0
				for seed := uint64(1); seed <= seeds; seed++ {
					s := faultyRun(p.Name, m.Info, seed)
					fail := func(format string, args ...any) {
						t.Helper()
						t.Errorf("seed %d: "+format, append([]any{seed}, args...)...)
						t.Fatalf("the script, for \"parley run -script\":\n%s", s.String())
					}
					c, err := catalog.Config(s.Setup)
					if err != nil {
						t.Fatal(err)
					}
					w, err := sim.New(c)
					if err != nil {
						t.Fatal(err)
					}
					if err := w.Schedule(s.Actions); err != nil {
						t.Fatal(err)
					}
					w.RunUntil(s.Duration, 0)
					var seen oracle.History
					fence := fences{fenced: s.Setup.Parameters[scenario.Service] == scenario.ServiceFenced}
					_, events := w.Drain()
					for i := range events {
						e := &events[i]
						seen.Observe(e, w)
						fence.check(t, e)
						if e.Kind == trace.Violation {
							fail("%s", tracetest.Print(e, w.Protocol(), nil))
						}
					}
					for _, o := range seen.Ops() {
						if o.HasResponse {
							responses++
						}
						if o.IsClockOp && o.ReturnPosition > 0 {
							expired++
						}
					}
					switch v := oracle.Check(seen.Ops(), oracle.ModelOf(m)); v.Outcome {
					case oracle.Broken:
						fail("no single machine answers like this about %q", v.Key)
					case oracle.Undecided:
						undecided++
					}
					checkTokens(t, m.Info, seen.Ops())
					refused, lost = refused+fence.refused, lost+fence.lost
					alike := map[consensus.Index][]consensus.Field{}
					for id := consensus.NodeID(1); int(id) <= s.Setup.Nodes; id++ {
						x, _ := w.Inspect(id)
						if other, ok := alike[x.Applied]; ok && !slices.Equal(other, x.Machine) {
							fail("after %d entries one replica has %v, and another %v", x.Applied, other, x.Machine)
						}
						alike[x.Applied] = x.Machine
					}
				}
				t.Logf("%d answers, %d deadlines, %d histories undecided; %d writes refused, %d without exclusion", responses, expired, undecided, refused, lost)
				if m.Info.Service.Name != "" && seeds > 1 && (refused == 0 || lost == 0) {
					t.Error("no client lost its right to write without knowing it")
				}
				if uint64(responses) < 15*seeds || undecided > seeds/4 {
					t.Error("that proves little")
				}
				if _, timed := m.New().(consensus.Timed); timed && expired == 0 && seeds > 1 {
					t.Error("no deadline passed")
				}
			})
		}
	}
}

// checkTokens checks the fencing tokens that clients saw, without the machine: no two grants have
// the same one, and a later holder has a larger one.
func checkTokens(t *testing.T, m *consensus.MachineInfo, ops []oracle.Op) {
	type grant struct {
		consensus.ServiceWrite
		oracle.Op
	}
	var grants []grant
	for _, o := range ops {
		right, token := m.ServiceWriteParts(o.Command, o.Result)
		if token == "" || !o.HasResponse {
			continue
		}
		x := consensus.ParseServiceWrite(right + " " + token)
		for _, g := range grants {
			if g.Token == x.Token && g.Holder != x.Holder && (g.Resource == x.Resource || m.Name == "lock") {
				t.Fatalf("%q and %q both got %s", g.Command, o.Command, token)
			}
			if g.Resource == x.Resource && g.Holder != x.Holder && g.ReturnPosition < o.CallPosition && g.Token > x.Token {
				t.Fatalf("%q got %s after %q had got %s", o.Command, token, g.Command, g.Result)
			}
		}
		grants = append(grants, grant{x, o})
	}
}

// fences checks what a service outside the cluster does with writes, by the events alone.
type fences struct {
	fenced        bool
	largest       map[uint32]uint32 // the largest token that it has seen, by thing
	refused, lost int
}

func (f *fences) check(t *testing.T, e *trace.Event) {
	if e.Kind != trace.Served {
		return
	}
	switch old := e.A < f.largest[e.ID]; {
	case old != (e.Sub == trace.ServedRefused) && f.fenced:
		t.Fatalf("a fenced service has seen token %d: %s", f.largest[e.ID], tracetest.Print(e, nil, nil))
	case old && e.Sub == trace.ServedAccepted || e.Sub == trace.ServedRefused && !f.fenced:
		t.Fatalf("an open service has seen token %d: %s", f.largest[e.ID], tracetest.Print(e, nil, nil))
	}
	if f.largest == nil {
		f.largest = map[uint32]uint32{}
	}
	f.largest[e.ID] = max(f.largest[e.ID], e.A)
	switch e.Sub {
	case trace.ServedRefused:
		f.refused++
	case trace.ServedStale:
		f.lost++
	}
}
