package view_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/view"
)

const ms = consensus.Millisecond

// run is a World whose trace goes to a Run frame by frame, as on the page.
type run struct {
	t     *testing.T
	world *sim.World
	run   view.Run
	texts int
}

// newRun opens the run of a script.
func newRun(t *testing.T, script string) *run {
	t.Helper()
	sc, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(sc.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(config)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(sc.Actions); err != nil {
		t.Fatal(err)
	}
	r := &run{t: t, world: w}
	r.run.Open(w.Protocol(), w.Machine(), sc.Setup)
	return r
}

// until continues the run until a moment.
func (r *run) until(at consensus.Time) *run {
	r.t.Helper()
	r.world.RunUntil(at, 0)
	first, events := r.world.Drain()
	var texts []string
	firstText := r.texts
	for ; r.texts < r.world.TextCount(); r.texts++ {
		texts = append(texts, r.world.Text(uint32(r.texts)))
	}
	if err := r.run.AddEvents(uint32(first), events, uint32(firstText), texts); err != nil {
		r.t.Fatal(err)
	}
	return r
}

// end returns the cursor after all events.
func (r *run) end() view.Cursor { return r.run.CursorAfter(r.run.Len()) }

// find returns the first event from number i on that ok accepts.
func (r *run) find(i int, ok func(e *trace.Event) bool) int {
	r.t.Helper()
	for ; i < r.run.Len(); i++ {
		if ok(r.run.Event(i)) {
			return i
		}
	}
	r.t.Fatal("there is no such event")
	return -1
}
