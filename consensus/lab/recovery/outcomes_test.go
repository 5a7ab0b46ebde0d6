package recovery

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
)

// A run is judged by what happens to the data, whatever roles the nodes claim and whatever they acknowledge.
func TestOutcomesCountNotAcknowledgments(t *testing.T) {
	const (
		kafka = appointed + "clients 2; option acks 1; "
		redis = "engine redis; clients 2; "
		stuck = "for 4s; at 200ms crash n3; at 200ms crash n4; at 1s request c1 via n2: produce a; "
	)
	stale := []spec.AnomalyKind{spec.StaleRead}
	for _, c := range []struct {
		name, script string
		anomalies    []spec.AnomalyKind
		want         Outcome
		why          string
	}{
		{"Kafka: never visible", kafka + stuck + "at 3s request c2 via n2: fetch 0", stale, Allowed, "nothing can be committed"},
		{"Kafka: another offset", kafka + stuck + "at 3s request c2 via n2: fetch 1", nil, Allowed, "nothing can be committed"},
		{"Redis: never visible at a replica", redis + "for 4s; option min-replicas-to-write 1; at 200ms partition n5 n6; " +
			"at 210ms request c1 via n4: set a 1; at 3s request c2 via n5: get a", stale, Allowed, "1 of its replicas"},

		{"Kafka: only the deposed leader is left", kafka + "for 3s; at 200ms partition n2; " + followersDown, nil, Allowed, "no eligible replica"},
		{"Redis: only the deposed primary is left", redis + "for 4s; at 200ms partition n1 n4; at 2s crash n5; at 2s crash n6", nil, Allowed, "no replica can be promoted"},
		{"Redis: its successor is up", redis + "for 4s; at 200ms partition n1 n4", nil, Works, ""},

		{"Redis: the old primary returns", redis + "for 6s; at 200ms request c1 via n4: set a 1; at 500ms crash n4; at 2s restart n4; " +
			"at 5s request c2: get a", nil, Works, ""},
		{"Kafka: the old leader returns", kafka + "for 6s; at 200ms request c1 via n2: produce a; at 500ms partition n2; at 2s heal all; " +
			"at 5s request c2: fetch 0", nil, Works, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			script, err := scenario.ParseFor(strings.ReplaceAll(c.script, "; ", "\n"), catalog.Known())
			if err != nil {
				t.Fatal(err)
			}
			w, err := catalog.Start(script)
			if err != nil {
				t.Fatal(err)
			}
			m := NewMonitor(w)
			w.RunUntil(script.End(), 0)
			_, events := w.Drain()
			for _, e := range events {
				m.Observe(&e)
				if e.Kind == trace.Violation {
					t.Errorf("%s is violated", w.Protocol().Invariants[e.Invariant()].ID)
				}
			}
			var anomalies []spec.AnomalyKind
			for _, a := range tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()).Anomalies {
				anomalies = append(anomalies, a.Kind)
			}
			if v := m.Probe(); !slices.Equal(anomalies, c.anomalies) || v.Outcome != c.want || !strings.Contains(v.String(), c.why) {
				t.Errorf("got %v and %q, want %v and %q with %q", anomalies, v, c.anomalies, c.want, c.why)
			}
		})
	}
}
