package jury_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/jury"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/frame"
)

// history is what happens to four clients until they have asked 200 times, while the leader crashes
// now and then.
func history(b *testing.B, engine, machine string) (all []frame.ClientEvent) {
	s := scenario.Defaults()
	s.Engine, s.Machine, s.Clients = engine, machine, 4
	s.Dials[scenario.Pace] = 50_000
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
	applied := map[consensus.NodeID]uint32{}
	for asked := 0; ; {
		w.RunUntil(w.Now()+consensus.Second, 0)
		_, events := w.Drain()
		for i, e := range events {
			switch {
			case e.Kind == trace.Invoke && e.Node != consensus.Clock:
				if asked++; asked > 200 {
					return all
				}
			case e.Kind == trace.Apply && e.B > applied[e.Peer]:
				e.Node, applied[e.Peer] = e.Peer, e.B
			case e.Kind != trace.Invoke && e.Kind != trace.Answer && e.Kind != trace.GiveUp:
				continue
			}
			all = append(all, frame.ClientEvent{Kind: e.Kind, Client: e.Node, Seq: e.B, EventIndex: uint32(i), Text: w.Text(e.D)})
		}
	}
}

// BenchmarkVerdict checks 200 requests of four clients at once, as when a link is opened.
func BenchmarkVerdict(b *testing.B) {
	for _, engine := range []string{"raft", "copying"} {
		for _, m := range catalog.Known().Machines {
			b.Run(engine+"/"+m.Name, func(b *testing.B) {
				all := history(b, engine, m.Name)
				odd := 0
				for b.Loop() {
					told, err := new(jury.Jury).CheckAnswers(frame.CheckAnswers{Machine: m.Name, FromStart: true, ClientEvents: all})
					if err != nil || told.GaveUp {
						b.Fatalf("%v %+v", err, told)
					}
					odd = len(told.Anomalies)
				}
				b.ReportMetric(float64(odd), "odd")
			})
		}
	}
}
