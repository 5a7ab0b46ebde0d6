package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/registry"
	"parley/consensus/replay"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/server/links"
	"parley/server/poster"
	"parley/wasm/engine/runner"
)

// copied returns a link to a run in which a large message is copied 9,400 times.
func copied(t *testing.T) string {
	t.Helper()
	script := scenario.Script{Setup: scenario.Defaults(), Duration: 10 * consensus.Second}
	script.Setup.Clients, script.Setup.Nodes = consensus.ClientsMax, 2
	c, err := registry.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	h, err := sim.NewHistory(c, nil)
	if err != nil {
		t.Fatal(err)
	}
	act := func(a scenario.Action) {
		a.At = h.Head().Now()
		if err := h.Insert(a); err != nil {
			t.Fatal(err)
		}
	}
	wait := func(span consensus.Duration) { h.RunUntil(h.Head().Now()+span, 0) }
	wait(consensus.Second)
	text := "set x " + strings.Repeat("y", 900)
	for range 10 { // the requests wait at the clients, and then in the log of the leader
		for i := range consensus.ClientsMax {
			act(scenario.Action{Kind: scenario.Request, Node: consensus.Client(i + 1), Text: text})
		}
	}
	largest := trace.Event{}
	for largest.C < 20_000 && h.Head().Now() < 5*consensus.Second {
		wait(consensus.Millisecond)
		_, events := h.Head().Drain()
		for _, e := range events {
			if e.Kind == trace.Send && e.C > largest.C {
				largest = e
			}
		}
	}
	now := h.Head().Now()
	script.Actions = slices.Clone(h.Actions())
	for range 9400 {
		script.Actions = append(script.Actions, scenario.Action{At: now, Kind: scenario.Copy, Message: largest.ID})
	}
	rec := replay.Recording{Epochs: c.Epochs(), Script: script, End: script.Duration, KnownDigits: 1}
	rec.Checks = make([]trace.Digest, len(script.Actions))
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	return "#" + code
}

// TestALargeRunEndsEverywhereAtTheSameEvent opens a short link to a run that would take gigabytes: in the
// engine of the page, for a picture, and on the command line.
func TestALargeRunEndsEverywhereAtTheSameEvent(t *testing.T) {
	link := copied(t)
	if len(link) > 16<<10 {
		t.Fatalf("the link has %d bytes", len(link))
	}
	var head frame.Head
	page := runner.New(func(b []byte) {
		switch _, f, err := frame.Decode(b); f := f.(type) {
		case frame.Head:
			head = f
		case frame.Refused:
			t.Fatal(f.Why, err)
		}
	})
	page.Do(1, frame.OpenLink{Link: link})
	for head.State == frame.Running {
		page.Do(1, frame.Advance{Until: scenario.RunMax, EventLimit: frame.EventsMax})
	}
	if head.State != frame.TooLarge || head.EventCount > 20_000 {
		t.Fatalf("the run ends with %+v", head)
	}

	run, err := links.Read(link[1:])
	if err != nil {
		t.Fatal(err)
	}
	for _, budget := range []poster.Budget{poster.LocalBudget, poster.ServerBudget} {
		picture, err := poster.Open(&run.Script, budget)
		if err != nil {
			t.Fatal(err)
		}
		err = picture.AdvanceUntil(t.Context(), func() bool { return false })
		w := picture.World
		if budget == poster.ServerBudget {
			if !errors.Is(err, poster.ErrBudget) || w.HeldBytes() > 2*budget.Bytes {
				t.Errorf("a picture for a stranger holds %d MB: %v", w.HeldBytes()/1e6, err)
			}
		} else if err != nil || uint64(w.Digest()) != head.Digest || w.EventCount() != int(head.EventCount) {
			t.Errorf("for a picture it has %d events, in the page %d: %v", w.EventCount(), head.EventCount, err)
		}
	}

	r := parley("", "run", "-script", link)
	if end := fmt.Sprintf("# %d events, 0 violations, until %s\ndigest %016x\n", head.EventCount, scenario.FormatSpan(head.Time), head.Digest); r.status != statusFailed ||
		!strings.HasSuffix(r.stdout, end) || !strings.Contains(r.stderr, "its messages and disks take more than 64 MiB") {
		t.Errorf("on the command line it ends with %s%s, in the page with %s", r.stdout[max(0, len(r.stdout)-100):], r.stderr, end)
	}
}
