package availability_test

import (
	"cmp"
	"fmt"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/tier"
)

// aftermath is what people would notice in the two seconds after a moment.
type aftermath struct {
	newLeaders       string // the nodes that took office, with their terms
	retries, giveUps int
}

// playAround runs a script, and returns the restartable nodes at a moment and what the engines did afterward.
func playAround(t *testing.T, text string, at consensus.Time) (restartable consensus.NodeSet, a aftermath) {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(config)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(script.Actions); err != nil {
		t.Fatal(err)
	}

	p := w.Protocol()
	cluster := availability.Cluster{Protocol: p, Setup: &script.Setup}
	st := cluster.NewState()
	w.RunUntil(at-1, 0)
	_, events := w.Drain()
	for i := range events {
		st.Apply(&events[i])
	}
	restartable = cluster.Restartable(st)

	hasLastingLeader := p.Leadership == spec.LeaderElected || p.Leadership == spec.LeaderAppointed
	w.RunUntil(at+2*consensus.Second, 0)
	_, events = w.Drain()
	for _, e := range events {
		st.Apply(&e)
		switch {
		case e.Kind == trace.Role && p.Roles[e.Role()].IsLeader && hasLastingLeader:
			a.newLeaders += fmt.Sprint(e.Node, "@", st.Node(e.Node).Term, " ")
		case e.Kind == trace.Retry:
			a.retries++
		case e.Kind == trace.GiveUp:
			a.giveUps++
		}
	}
	return restartable, a
}

// clusterAfterFaults returns a script with a busy client and up to two faults, which can leave a bare majority or none, and
// a moment soon or long after them.
func clusterAfterFaults(p *spec.Protocol, seed uint64) (script string, at consensus.Time) {
	r := consensus.Rand(seed)
	nodes := cmp.Or(int64(p.UsualNodes()), 3+r.Below(3))
	script = fmt.Sprintf("engine %s\nnodes %d\nclients 1\nseed %d\npace 8/s\n", p.Name, nodes, seed)
	if i := int(r.Below(int64(2*len(p.Presets) + 1))); i < len(p.Presets) {
		script += "preset " + p.Presets[i].Name + "\n"
	}

	millis := 1500 + r.Below(100)
	first := r.Below(nodes)
	for i := range r.Below(3) {
		node := 1 + (first+i)%nodes
		fault := [][]string{{"crash"}, {"partition"}, {"crash", "restart"}}[r.Below(3)]
		for _, verb := range fault {
			millis += r.Below(100)
			script += fmt.Sprintf("at %dms %s n%d\n", millis, verb, node)
		}
	}

	millis += 1 + r.Below([]int64{100, 500, 3000}[r.Below(3)])
	return script, consensus.Time(millis) * consensus.Millisecond
}

// The engines are the judges: each run is played with and without the restarts, of each node alone and of all together.
func TestSampledRestartsDisturbNothing(t *testing.T) {
	for _, algorithm := range catalog.Algorithms() {
		t.Run(algorithm.Protocol.Name, func(t *testing.T) {
			t.Parallel()
			for seed := range tier.Sample[uint64](15, 300) {
				script, at := clusterAfterFaults(algorithm.Protocol, seed)
				restartable, want := playAround(t, script, at)
				check := func(restarts string) {
					_, got := playAround(t, script+restarts, at)
					isClientDelayed := got.retries > 0 && want.retries == 0 // one that seeks the leader anyway may take another way
					if got.newLeaders != want.newLeaders || isClientDelayed || got.giveUps > want.giveUps {
						t.Errorf("%+v instead of %+v after %q", got, want, script+restarts)
					}
				}

				all := ""
				for _, id := range restartable.Members() {
					restart := fmt.Sprintf("at %[1]s crash n%[2]d\nat %[1]s restart n%[2]d\n", scenario.FormatSpan(at), id)
					check(restart)
					all += restart
				}
				check(all)
			}
		})
	}
}

func TestWhichNodesAreRestartable(t *testing.T) {
	const ledByN1 = "nodes 5\nat 1ms timeout n1\n"
	for script, want := range map[string]int{
		ledByN1: 4,
		ledByN1 + "at 1s crash n2\nat 1s crash n3": 2, // a bare majority
		ledByN1 + "at 1s partition n2":             3,
		ledByN1 + "at 1s pause n2 5s":              3,
		ledByN1 + "at 1990ms crash n1":             0,
		ledByN1 + "at 1995ms timeout n2":           0,
		"off raft.vote-once\n" + ledByN1:           0,

		"engine multipaxos\nnodes 5":     4,
		"engine synod\nnodes 5":          5,
		"engine caspaxos\nnodes 5":       5,
		"engine quorum\nnodes 5":         5,
		"engine primary-backup\nnodes 5": 4,
		"engine tendermint\nnodes 4":     3,
		"engine zab\nnodes 5":            0,
		"engine kafka\nnodes 4":          1, // the controller
		"engine redis\nnodes 6":          3, // the Sentinels
		"engine hdfs\nnodes 6":           2, // ZooKeeper and the standby
		"engine gfs\nnodes 4\npace 5/s":  2, // the secondaries

		"disk 50ms\n" + ledByN1 + "at 1900ms request c1 via n1: set x 1": 0, // the followers are writing
		ledByN1 + "at 1999ms request c1 via n2: set x 1":                 3,
		"engine tendermint\nnodes 4\nat 1999ms request c1: set x 1":      0,
		"engine quorum\nnodes 5\nat 1s partition n1":                     4,
		"engine hdfs\nnodes 6\nat 1s crash n6\nat 1s restart n6":         0,
	} {
		if got, _ := playAround(t, script, 2*consensus.Second); got.Len() != want {
			t.Errorf("after %q, %v are restartable, want %d nodes", script, got, want)
		}
	}
}
