package pagetest

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/wasm/engine/runner"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/render/view"
)

// record returns the first run as the site has precomputed it.
func record(t *testing.T) []byte {
	t.Helper()
	defaults := scenario.Defaults()
	b, err := runner.Record(defaults.Text(), second)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// ahead returns the page of a first visit, which has that record but no engine yet.
func ahead(t *testing.T, kept storage) *visitor {
	t.Helper()
	p := newVisitor(t, kept)
	p.PlayPrerecorded(record(t))
	return p
}

// arrives starts the first engine, and lets it handle the commands that wait.
func (p *visitor) arrives() {
	p.t.Helper()
	e := p.engines[0]
	asked := e.to
	e.Restart()
	e.to = asked
	p.pump()
}

// wait lets real time pass without any answer from an engine.
func (p *visitor) wait(real consensus.Duration) {
	for ; real > 0; real -= second / 60 {
		p.Tick(second / 60)
	}
}

func events(p *visitor) (all []trace.Event) {
	for i := range p.Side().Run.Len() {
		all = append(all, *p.Side().Run.Event(i))
	}
	return all
}

// The first run plays, steps and goes back before its engine has loaded. Afterwards it continues without a change.
func TestTheFirstRunNeedsNoEngine(t *testing.T) {
	p, other := ahead(t, storage{}), open(t, nil)
	if p.Player.Phase != player.Running || p.Player.T() != other.Player.T() {
		t.Fatalf("the page is in phase %d at %d, with an engine at %d", p.Player.Phase, p.Player.T(), other.Player.T())
	}
	for range 30 * 60 {
		if p.leads() {
			break
		}
		p.wait(second / 60)
	}
	if !p.leads() {
		t.Fatalf("nobody leads: %q", p.Screen().Top.Headline)
	}
	at := p.Player.T()
	p.Step(-3)
	if p.Player.T() >= at || p.leads() {
		t.Errorf("three steps back from %d lead to %d", at, p.Player.T())
	}
	p.GoLive()
	p.wait(90 * second)
	if end := p.Side().Head.Time; p.Player.T() != end || end != second || p.Player.Phase != player.Running {
		t.Errorf("without an engine the run has come to %d of %d", p.Player.T(), end)
	}
	p.arrives()
	p.wait(second / 60)
	if p.Player.T() <= second || p.notices() != "" {
		t.Errorf("with an engine the run has come to %d; the notices are %q", p.Player.T(), p.notices())
	}
	for _, v := range []*visitor{p, other} {
		v.SetSpeed(12)
		v.until("three seconds", func() bool { return v.Player.T() > 3*second })
	}
	n := min(p.Side().Run.Len(), other.Side().Run.Len())
	if a, b := events(p)[:n], events(other)[:n]; n < 1000 || !slices.Equal(a, b) || p.Side().Run.Forks() != other.Side().Run.Forks() {
		t.Errorf("the runs differ within %d events: %v; forks %d, %d", n, slices.Equal(a, b), p.Side().Run.Forks(), other.Side().Run.Forks())
	}
}

// An action from before the engine has loaded happens at the moment at which the visitor did it.
func TestAnEarlyActWaitsForTheEngine(t *testing.T) {
	p := ahead(t, storage{})
	for !p.leads() {
		p.wait(second / 60)
	}
	leader := p.leader()
	p.CrashLeader()
	at := p.Player.T()
	p.wait(second)
	if p.Player.T() != at || p.IsAnimating() || !strings.Contains(p.notices(), "still loading") {
		t.Errorf("while the engine loads, time went on from %d to %d; the notices are %q", at, p.Player.T(), p.notices())
	}
	p.arrives()
	if n := p.Side().Node(leader); n.Up || p.Player.T() != at || !p.IsAnimating() || p.notices() != "" {
		t.Errorf("%v is up at %d (crashed at %d); the notices are %q", leader, p.Player.T(), at, p.notices())
	}
	p.until("another leader", func() bool { return p.leader() != consensus.None && p.leader() != leader })
	p.acted(p.History.Undo)
	if n := p.Side().Node(leader); !n.Up || p.leader() != leader {
		t.Errorf("after Undo, %v leads", p.leader())
	}
}

// A precomputed record of another run is not shown. A run that is opened early waits for the engine.
func TestOtherRunsWaitForTheEngine(t *testing.T) {
	before := open(t, nil)
	before.until("a leader", before.leads)
	before.acted(before.CrashLeader)
	before.StoreRun()
	p := ahead(t, before.store)
	if p.Player.Phase == player.Running {
		t.Fatal("the page shows another run than the one that was kept")
	}
	p.arrives()
	if p.Player.Phase != player.Running || p.Side().Script != before.Side().Script {
		t.Errorf("the page shows\n%s", p.Side().Script)
	}

	p = ahead(t, storage{})
	p.ShowTab(page.TabCode)
	p.RestartWithSameSeed()
	if p.wait(second); p.Player.Phase == player.Running || !strings.Contains(p.notices(), "still loading") {
		t.Errorf("phase %d, notices %q", p.Player.Phase, p.notices())
	}
	p.arrives()
	if p.Player.Phase != player.Running || !strings.Contains(p.Side().Script, "seed 1\n") {
		t.Errorf("phase %d, the run is\n%s", p.Player.Phase, p.Side().Script)
	}
}

// The page continues at the moment that its animated placeholder has reached. It is paused if the placeholder was.
func TestTheRunGoesOnWhereItsPictureIs(t *testing.T) {
	from := ahead(t, storage{}).Player.T()
	for _, at := range []consensus.Duration{4 * second, second} {
		p := ahead(t, storage{})
		p.ContinueFrom(4*second, at, at == second)
		if want := from + view.SpeedDefault.VirtualDuration(at); p.Player.T() != want || p.Player.Playing != (at == second) {
			t.Errorf("the picture shows %v of its 4 s, the page shows %d, want %d", at, p.Player.T(), want)
		}
		if want := from + view.SpeedDefault.VirtualDuration(4*second); p.Player.End() != want {
			t.Errorf("the visitor has seen the run up to %d, want %d", p.Player.End(), want)
		}
	}
}
