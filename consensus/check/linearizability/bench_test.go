package linearizability_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
)

// history is what happens to four clients until they have asked 200 times, while the leader crashes
// now and then.
func history(b *testing.B, engine, machine string) (all []event) {
	s := scenario.Defaults()
	s.Engine, s.Machine, s.Clients = engine, machine, 4
	s.Parameters[scenario.Pace] = 50_000
	c, err := catalog.Config(s)
	if err != nil {
		b.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		b.Fatal(err)
	}
	var acts []scenario.Action
	for i := range 20 {
		id, at := consensus.NodeID(i%5+1), consensus.Time(i+1)*consensus.Second
		acts = append(acts, scenario.Action{At: at, Kind: scenario.Crash, Node: id}, scenario.Action{At: at + consensus.Second/2, Kind: scenario.Restart, Node: id})
	}
	if err := w.Schedule(acts); err != nil {
		b.Fatal(err)
	}
	var filter linearizability.Filter
	for asked := 0; ; {
		w.RunUntil(w.Now()+consensus.Second, 0)
		first, events := w.Drain()
		for i := range events {
			e, ok := filter.Next(&events[i], uint32(first+i), w.Protocol(), w.Text)
			if !ok {
				continue
			}
			if e.Kind == linearizability.Invoke && e.Client != consensus.Clock {
				if asked++; asked > 200 {
					return all
				}
			}
			all = append(all, e)
		}
	}
}

// BenchmarkVerdict checks 200 requests of four clients at once, as when a link is opened.
func BenchmarkVerdict(b *testing.B) {
	for _, engine := range []string{"raft", "primary-backup"} {
		for _, m := range catalog.Known().Machines {
			b.Run(engine+"/"+m.Name, func(b *testing.B) {
				all := history(b, engine, m.Name)
				machine, err := catalog.Machine(m.Name)
				if err != nil {
					b.Fatal(err)
				}
				odd := 0
				for b.Loop() {
					c := linearizability.New(machine)
					c.Add(all...)
					c.CheckPending()
					if c.UnknownReason != "" {
						b.Fatalf("%+v", c.Verdict)
					}
					odd = len(c.Anomalies)
				}
				b.ReportMetric(float64(odd), "odd")
			})
		}
	}
}
