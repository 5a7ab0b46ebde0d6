package rows_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/builtin"
	"parley/consensus/sim/scenario"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/rows"
	"parley/web/render/picture/scene/scenetest"
)

func TestRowsShowMissedWrites(t *testing.T) {
	// N1 acknowledges the first write alone. N2 takes over, gets the second, and replaces N1's log.
	const script = `engine primary-backup
machine %s
nodes 2
clients 1
latency 10ms jitter 0s
option failover-timeout 60s
at 5ms timeout n1
at 50ms partition n1 | n2
at 60ms request c1 via n1: %s
at 110ms timeout n2
at 120ms request c1 via n2: %s
at 160ms heal all
`
	for _, c := range []struct {
		machine, first, second string
		ms                     consensus.Time
		want                   string // N2's tray
	}{
		{"queue", "produce t a", "produce t b", 78, "N2"}, // not acknowledged yet
		{"queue", "produce t a", "produce t b", 100, "N2, a missing"},
		{"queue", "produce t a", "produce t b", 400, "N2, b, a lost"},
		{"queue", "produce t a", "produce t a", 400, "N2, a, a lost"},
		{"cache", "SET a 1", "SET b 2", 400, "N2, a lost, b 2"},
		{"cache", "SET a 1", "SET a 2", 400, "N2, a 2"},
		{"bank", "transfer bob carol 50", "balance bob", 400, "N2, Bob 100 not 50, Carol 100 not 150"},
	} {
		run := scenetest.Simulate(t, fmt.Sprintf(script, c.machine, c.first, c.second), consensus.Second/2)
		s := scenetest.SceneAt(run, c.ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		d := new(cluster.Picture).Prepare(nil, 300, 200, &s)
		scenetest.Expect(t, fmt.Sprint(c), run.Lang.Clauses("N2", d.Layout.DescribeCard(d.State.Node(2))...), c.want)
	}
}

func TestRowsSayWhyAWriteWasDeleted(t *testing.T) {
	run := scenetest.Simulate(t, `engine primary-backup
machine queue
nodes 2
clients 1
latency 10ms jitter 0s
option failover-timeout 10s
at 0s timeout n1
at 100ms partition n1 | n2
at 110ms request c1 via n1: produce t m
at 200ms timeout n2
at 300ms heal all
at 600ms request c1 via n2: produce t n
`, consensus.Second)
	for ms, want := range map[consensus.Time]int{290: 0, 500: 1, 900: 0} {
		s := scenetest.SceneAt(run, ms*consensus.Millisecond)
		s.Stage = scenario.StageRows
		if got := strings.Count(scenetest.Printed(new(cluster.Picture), s), "Delete what the primary"); got != want {
			t.Errorf("at %d ms, %d trays name the rule, want %d", ms, got, want)
		}
	}
}

func TestEverybodyInRowsCanBePicked(t *testing.T) {
	for i, typeOf := range builtin.Types {
		for k, engine := range []string{"raft", "primary-backup", "tendermint"} {
			script := fmt.Sprintf("engine %s\nmachine %s\nnodes %d\nclients %d\npace 20/s\n", engine, typeOf().Info.Name, 2+k*k+i%2, 1+(i+k)%3)
			s := scenetest.SceneAt(scenetest.Simulate(t, script, consensus.Second), consensus.Second)
			s.Stage = scenario.StageRows
			for _, size := range []display.Point{{X: 320, Y: 199}, {X: 956, Y: 546}} {
				r := new(cluster.Picture)
				printed := scenetest.Printed(r, s)
				d := r.Prepare(nil, size.X, size.Y, &s)
				for n, b := range slices.Concat(d.Cards, rows.Plates(d)) {
					id := consensus.NodeID(n + 1)
					if n >= len(d.Cards) {
						id = consensus.Client(n - len(d.Cards) + 1)
					}
					got := r.Pick(b.Center().Add(display.Pt(b.W/3, 0)), 8, size.X, size.Y, &s)
					hasButton := strings.Contains(printed, `data-node="`+strconv.Itoa(int(id))+`"`)
					if got.Node != id || !hasButton || b.X < 0 || b.Y < 0 || b.X+b.W > size.X || b.Y+b.H > size.Y {
						t.Errorf("%q at %v: %v is at %v, picks %v, has a button: %t", script, size, id, b, got, hasButton)
					}
				}
			}
		}
	}
}
