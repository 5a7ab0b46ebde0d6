package gfs_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// run is a finished run.
type run struct {
	*sim.World
	t      *testing.T
	events []trace.Event
}

// parse reads a script whose lines are separated by semicolons.
func parse(t *testing.T, lines ...string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor("engine gfs\nclients 2\n"+strings.ReplaceAll(strings.Join(lines, "; "), "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func playScript(t *testing.T, s scenario.Script) run {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(s.Duration, 0)
	_, events := w.Drain()
	return run{w, t, events}
}

// play runs a script that must keep all invariants. Each message takes 10 ms.
func play(t *testing.T, lines ...string) run {
	t.Helper()
	r := playScript(t, parse(t, "latency 10ms jitter 0s", strings.Join(lines, "; ")))
	r.expect("reports", r.reports(), "")
	return r
}

func (r run) expect(what, got, want string) {
	r.t.Helper()
	if got != want {
		r.t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

// list joins the nonempty descriptions of all events.
func (r run) list(describe func(e *trace.Event) string) string {
	var all []string
	for i := range r.events {
		if text := describe(&r.events[i]); text != "" {
			all = append(all, text)
		}
	}
	return strings.Join(all, ", ")
}

// reports lists the violations, and the fates of confirmed records.
func (r run) reports() string {
	return r.list(func(e *trace.Event) string {
		switch {
		case e.Kind == trace.Violation:
			return r.Protocol().Invariants[e.Invariant()].ID + " " + e.Node.String()
		case e.Kind == trace.Account && e.Fate() != trace.FateUncertain:
			return e.Fate().String()
		}
		return ""
	})
}

// responses lists the results and the failed appends.
func (r run) responses() string {
	return r.list(func(e *trace.Event) string {
		switch {
		case e.Kind == trace.Response:
			return r.Text(e.TextID())
		case e.Kind == trace.Refuse && e.Status() == consensus.StatusFailed:
			return "failed"
		}
		return ""
	})
}

// asked lists the receivers of all requests.
func (r run) asked() string {
	return r.list(func(e *trace.Event) string {
		if e.Kind == trace.Send && e.Node.IsClient() {
			return e.Peer.String()
		}
		return ""
	})
}

// leases lists each primary with its version. It fails the test if two are in office at once.
func (r run) leases() string {
	state := trace.NewState(r.Setup().Nodes, 0)
	isPrimary := func(n *trace.Node) bool { return r.Protocol().Roles[n.Role].IsLeader }
	return r.list(func(e *trace.Event) string {
		state.Apply(e)
		if e.Kind != trace.Role || !isPrimary(state.Node(e.Node)) {
			return ""
		}
		if all := state.NodesWhere(isPrimary); all.Len() > 1 {
			r.t.Errorf("at %v, %v are primaries", e.T, all)
		}
		return fmt.Sprintf("%v v%d", e.Node, state.Node(e.Node).Term)
	})
}

// replicas lists each chunkserver's version and records, with "_" for a gap.
func (r run) replicas() string {
	var all []string
	for _, id := range consensus.FirstNodes(r.Setup().Nodes).Members()[1:] {
		state, isUp := r.Inspect(id)
		text := fmt.Sprint("v", state.Term)
		for _, e := range state.Entries {
			if e.Client == consensus.None {
				text += " _"
			}
			text += strings.TrimPrefix(string(e.Command), "append")
		}
		if !isUp {
			text = "down"
		}
		all = append(all, text)
	}
	return strings.Join(all, ", ")
}

func (r run) probe() recovery.Verdict {
	m := recovery.NewMonitor(r.World)
	for i := range r.events {
		m.Observe(&r.events[i])
	}
	return m.Probe()
}
