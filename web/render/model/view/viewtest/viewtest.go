// Package viewtest runs scripts for the tests of package view and of the packages that read a view.Run.
package viewtest

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/render/text/inspect"
)

// Sim is a World whose trace goes to a Run frame by frame, as on the page.
type Sim struct {
	t     *testing.T
	World *sim.World
	Run   *view.Run
	texts int
}

// Open opens the run of a script.
func Open(t *testing.T, script string) *Sim {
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
	r := &Sim{t: t, World: w, Run: new(view.Run)}
	r.Run.Open(w.Protocol(), w.Machine(), sc.Setup, presenter.For)
	r.Run.Script = sc.String()
	return r
}

// Until continues the run until a moment.
func (r *Sim) Until(at consensus.Time) *Sim {
	r.t.Helper()
	r.World.RunUntil(at, 0)
	first, events := r.World.Drain()
	var texts []string
	firstText := r.texts
	for ; r.texts < r.World.TextCount(); r.texts++ {
		texts = append(texts, r.World.Text(uint32(r.texts)))
	}
	if err := r.Run.AddEvents(uint32(first), events, uint32(firstText), texts); err != nil {
		r.t.Fatal(err)
	}
	return r
}

// End returns the cursor after all events.
func (r *Sim) End() view.Cursor { return r.Run.CursorAfter(r.Run.Len()) }

// Find returns the first event from number i on that ok accepts.
func (r *Sim) Find(i int, ok func(e *trace.Event) bool) int {
	r.t.Helper()
	for ; i < r.Run.Len(); i++ {
		if ok(r.Run.Event(i)) {
			return i
		}
	}
	r.t.Fatal("there is no such event")
	return -1
}

// Plain replaces typographic characters, so that expected texts are easy to type.
func Plain(s string) string {
	return strings.NewReplacer("\u202f", " ", "\u2212", "-").Replace(s)
}

// FaultyScript returns a script with every kind of fault.
func FaultyScript(seed uint64) string {
	r := consensus.Rand(seed)
	nodes := 3 + int(r.Below(3))
	node := func() string { return "n" + strconv.Itoa(1+int(r.Below(int64(nodes)))) }

	var b strings.Builder
	b.WriteString("nodes " + strconv.Itoa(nodes) + "\nclients 2\nseed " + strconv.FormatUint(seed, 10) +
		"\nloss 5%\ncopies 5%\nreorder 10%\ntorn 50%\ndisk 1ms\npace 40/s\npatience 80ms\n")

	down := map[string]bool{}
	for at := int64(200); at < 2000; at += 20 + r.Below(60) {
		b.WriteString("at " + strconv.FormatInt(at, 10) + "ms ")
		switch n := node(); r.Below(9) {
		case 0, 1:
			if down[n] {
				b.WriteString("restart " + n)
			} else {
				b.WriteString("crash " + n)
			}
			down[n] = !down[n]
		case 2:
			other := node()
			for other == n {
				other = node()
			}
			b.WriteString("cut " + n + " > " + other)
		case 3:
			b.WriteString("heal all")
		case 4:
			b.WriteString("partition n1 n2 | n3")
		case 5:
			b.WriteString("request c1: set x " + strconv.FormatInt(at, 10))
		case 6:
			b.WriteString("latency " + strconv.FormatInt(r.Below(30), 10) + "ms")
		case 7:
			b.WriteString("clock " + n + " offset " + strconv.FormatInt(r.Below(20), 10) + "ms drift 100ppm")
		default:
			b.WriteString("request c2: get x")
		}
		b.WriteByte('\n')
	}
	return b.String()
}

// Play runs a script to its end, and checks the responses of its clients.
func Play(t *testing.T, text string) (s *view.Run, end consensus.Time) {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	r := Open(t, text).Until(script.End())
	r.Run.CheckResponses(r.World.MachineType())
	return r.Run, script.End()
}

// Rows returns the rows of groups as "NAME: VALUE; NAME: VALUE".
func Rows(groups ...inspect.RowGroup) string {
	var all []string
	for _, g := range groups {
		for _, r := range g.Rows {
			all = append(all, r.Name+": "+r.Value)
		}
	}
	return Plain(strings.Join(all, "; "))
}

// Eventful is a run with an election, a request, a crash, a partition and a recovery.
const Eventful = `nodes 5
seed 7
at 300ms request c1: set x 3
at 400ms crash n4
at 450ms cut n2 > n3
at 450ms cut n3 > n2
at 460ms latency 12ms
at 800ms restart n4
at 830ms heal all
at 860ms partition n1 n3 | n2 n4 n5
at 900ms request c1: get x
at 1100ms heal all
at 1200ms off raft.vote-once
at 1300ms clock n2 offset 5ms drift 200ppm
at 1310ms option heartbeat 40ms
at 1320ms loss n1 > n2 20%
`

// EveryAction is a run without randomness, in which N2 leads.
const EveryAction = `nodes 3
clients 2
latency 10ms jitter 0s disk 1ms
at 1ms timeout n2
at 5ms copy 1
at 5ms hold 2 3ms
at 50ms request c2 via n1: set x 1
at 120ms cut n2 > n3
at 130ms loss n1 > n3 5%
at 131ms latency n3 20ms
at 132ms disk n1 2ms
at 133ms patience 1s
at 134ms clock n3 offset 2ms drift 0
at 135ms option heartbeat 40ms
at 136ms off raft.vote-once
at 137ms on raft.vote-once
at 180ms heal n2 > n3
at 181ms pause c1 5ms
at 190ms partition n1 | n2 n3
at 191ms heal all
at 192ms crash n3
at 193ms restart n3
`
