package catalog_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// A client writes to the service when it gets a right, and when it wakes up and believes that it still
// has it.
func TestClientsWriteWhatTheyMay(t *testing.T) {
	const begin = "engine raft\nnodes 3\nclients 2\nlatency 10ms jitter 0s patience 10s\nat 10ms timeout n1\n"
	for _, c := range []struct {
		name, setup, actions string
		writes               []string
	}{
		{"a lock that was released", "machine lock\nservice open\n", `
at 100ms request c1: session a for 9000
at 200ms request c1: lock printer a
at 300ms request c1: lock disk a
at 500ms request c1: unlock printer a
at 600ms pause c1 100ms`, []string{"write printer a token 1", "write disk a token 2", "write disk a token 2"}},
		{"a lock of somebody else", "machine lock\nservice open\n", `
at 100ms request c1: session a for 9000
at 200ms request c1: lock printer a
at 300ms request c2: lock printer b
at 500ms pause c2 100ms`, []string{"write printer a token 1"}},
		{"a refusal is understood", "machine lock\nservice fenced\n", `
at 100ms request c1: session a for 100
at 200ms request c1: session a for 100
at 245ms request c1: lock printer a
at 400ms pause c1 1s
at 700ms request c2: session b for 9000
at 800ms request c2: lock printer b
at 1500ms pause c1 100ms`, []string{"write printer a token 1", "write printer b token 2", "refused write printer a token 1"}},
		{"the answer waits for the client", "machine lock\nservice open\n", `
at 100ms request c1: session a for 9000
at 200ms request c1: lock printer a
at 201ms pause c1 500ms
at 250ms wake c1`, []string{"write printer a token 1"}},
		{"no service", "machine lock\n", `
at 100ms request c1: session a
at 200ms request c1: lock printer a`, nil},
	} {
		s, err := scenario.ParseFor(c.setup+begin+c.actions, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		config, err := catalog.Config(s.Setup)
		if err != nil {
			t.Fatal(err)
		}
		w, err := sim.New(config)
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Schedule(s.Actions); err != nil {
			t.Fatal(err)
		}
		w.RunUntil(3*consensus.Second, 0)
		_, events := w.Drain()
		var writes []string
		for _, e := range events {
			switch {
			case e.Kind == trace.Refused:
				t.Errorf("%s: %s", c.name, w.Text(e.D))
			case e.Kind == trace.Served && e.Sub == trace.ServedRefused:
				writes = append(writes, "refused "+w.Text(e.D))
			case e.Kind == trace.Served:
				writes = append(writes, w.Text(e.D))
			}
		}
		if !slices.Equal(writes, c.writes) {
			t.Errorf("%s: the writes are %q, want %q", c.name, writes, c.writes)
		}
	}
	if _, err := scenario.ParseFor("machine kv\nservice open\n", catalog.Known()); err == nil {
		t.Error("a machine without locks has a service")
	}
}
