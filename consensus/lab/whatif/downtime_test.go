package whatif

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// The scripts in testdata model outages that people have reported in public.
func reported(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".txt"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var reportedOutages = map[string]struct {
	want   []string
	absent string
}{
	"a-follower-can-send-but-not-receive": {
		[]string{"No service for 11.5 s in all, in 6 outages", "took 3.3 s", "deposed 6 times", "PreVote: on | Prevents it | Each election takes"},
		"Nothing goes wrong",
	},
	"timeouts-below-the-latency": {
		[]string{"No service for 12 s, from 2.0 s to the end", "option heartbeat 200 | Prevents it | Wait before each election: 600ms", "PreVote: on | Helps here, but one crash then stops all writes"},
		"A write waits",
	},
	"dead-servers-stay-members":       {[]string{"No service for 8.1 s, from 6.0 s", "only 2 of 4 voters running (N1, N4, but not N2, N3)"}, "Prevents it"},
	"proposers-contend":               {[]string{"No service for 8 s, from 2.0 s to the end", "option back-off-min 1s | Prevents it"}, "Nothing in this run"},
	"a-rolling-restart-does-not-wait": {[]string{"No service for 3.4 s in all: 1.8 s from 6.1 s, then 1.5 s from 10.2 s"}, "Nothing goes wrong"},
	"the-last-in-sync-broker-dies": {
		[]string{"No service for 12 s", "eligible leader replicas | Shortens it from 12 s to 3.6 s", "enable: on | Shortens it from 12 s to 3.6 s, but confirmed writes can be lost"}, "A write waits",
	},
	"load-and-no-fault":  {[]string{"Your run | Nothing goes wrong"}, "No service"},
	"the-leader-crashes": {[]string{"Your run | No service for 0.6 s, from 3.0 s"}, "option"},
}

func TestReportedOutages(t *testing.T) {
	for name, c := range reportedOutages {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkAdvice(t, reported(t, name), c.want, c.absent)
		})
	}
}

func BenchmarkReportedOutages(b *testing.B) {
	for b.Loop() {
		for name := range reportedOutages {
			complete(must(Advise(parse(reported(b, name)))))
		}
	}
}

func TestAnOutageThatTheScriptCutsOff(t *testing.T) {
	checkAdvice(t, "raft-dropped-pre-vote", []string{"Your run | Stays offline", "stale PreVote | Prevents it | Nothing"}, "25.9 s")
}

func TestAnOutageThatGoesOnIsNotCured(t *testing.T) {
	checkAdvice(t, reported(t, "an-outage-that-is-not-over"), []string{"back-off-min 250ms | No write was served"}, "Prevents it")

	// The longer timeout keeps the leader whose disk takes a second.
	s := parse(reported(t, "a-leader-with-a-slow-disk-stays"))
	keeps := append(changeOf(s, "option election-timeout-min 2400ms"), changeOf(s, "option election-timeout-max 4800ms")...)
	if row := complete(must(New(s, []Change{keeps})))[1]; row.Effect.Helps() {
		t.Errorf("got %s", row.Cells())
	}
}

func TestAViolationIsNoCureForDowntime(t *testing.T) {
	s := parse("raft-double-vote")
	off := Change{{Kind: scenario.SwitchOff, Text: s.Setup.RulesOff[0]}}
	s.Setup.RulesOff = nil
	row := complete(must(New(s, []Change{off})))[1]
	if row.Effect != result.Fails || !strings.Contains(cells(row), "Election Safety") {
		t.Errorf("got %s", row.Cells())
	}
}

func TestAStalledLeaderGetsTheOptionThatFreesIt(t *testing.T) {
	const stall = "\npace 2/s\nfor 30s\nat 10ms timeout n1\nat 5s disk n1 10s"
	checkAdvice(t, "preset etcd"+stall, []string{"No service", "Heartbeats wait for the disk"}, "own thread")
	checkAdvice(t, "preset hashicorp"+stall, []string{"No service", "Heartbeats have their own thread"}, "wait for the disk")
}

func TestSlowResponsesAreNoOutage(t *testing.T) {
	checkAdvice(t, "preset etcd\npace 2/s\nfor 20s\nat 5s latency 200ms", []string{"Your run | Nothing goes wrong"}, "No service")
}

func TestDowntimeThatIsNoOutage(t *testing.T) {
	const starved = "nodes 3\nclients 3\npace 20/s\npatience 4s\nfor 6s\nat 10ms timeout n1\nat 1s crash n3\nat 2s request c3 via n3: set x 1"
	checkAdvice(t, starved, []string{"C3 got no response for", "while other clients were served"}, "Nothing goes wrong")

	const readOnly = "engine redis\nclients 3\noption min-replicas-to-write 2\npace 20/s\nfor 12s\nat 2s crash n5"
	checkAdvice(t, readOnly, []string{"No write was served for 9 s, from 3.0 s to the end"}, "got no response")

	const lagging = "nodes 3\nclients 8\npace 100/s\noption snapshot-every 10\noption snapshot-piece 16\noff raft.retain-entries\nfor 8s\n" +
		"at 10ms timeout n1\nat 1s crash n3\nat 2s restart n3"
	checkAdvice(t, lagging, []string{"A follower needs one snapshot after another", "option snapshot-keeps"}, "Nothing goes wrong")

	const throttled = "nodes 3\nclients 8\npace 100/s\noption max-entries 2\noption inflight 1\nfor 9s\n" +
		"at 10ms timeout n1\nat 1s latency n3 100ms"
	checkAdvice(t, throttled, []string{"N3 was behind from", "option inflight 4 | Prevents it"}, "Nothing goes wrong")
}

func TestEachAlgorithmDeclaresItsMargins(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		algorithm := must(catalog.Algorithm(p.Name))
		if len(algorithm.Margins) == 0 {
			t.Errorf("%s has no margins", p.Name)
		}
		for _, m := range algorithm.Margins {
			for _, name := range m.Options {
				if p.OptionIndex(name) < 0 || m.Basis != "" && p.OptionIndex(m.Basis) < 0 || m.Price == "" {
					t.Errorf("%s: %+v", p.Name, m)
				}
			}
		}
		for name := range algorithm.Prices {
			if p.OptionIndex(name) < 0 {
				t.Errorf("%s has a price for %s", p.Name, name)
			}
		}
	}
}

func TestSampledOrdinaryRunsGetNoRemedy(t *testing.T) {
	seeds := tier.Sample(1, 8)
	for _, p := range catalog.Known().Protocols {
		t.Run(p.Name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(seeds) {
				s := parse("engine " + p.Name + "\nclients 3\npace 10/s\nfor 8s")
				s.Setup.Seed = seed + 1
				table := withAllRows(must(New(s, nil)))
				if row := table.Rows[0]; table.original.concern() <= downtime && len(row.Harm) > 0 {
					t.Errorf("seed %d, without a fault: %s", s.Setup.Seed, phrase.English(strings.Join(row.Harm, "; ")))
				}

				for _, leader := range table.original.checks.Cluster.Leaders().Members() {
					s.Duration *= 2
					s.Insert(s.Duration/2, scenario.Action{Kind: scenario.Crash, Node: leader})
					if table = withAllRows(must(New(s, nil))); table.original.concern() == downtime {
						t.Errorf("seed %d, with a crash of the leader: %s", s.Setup.Seed, cells(table.Rows[0]))
					}
					break
				}
			}
		})
	}
}

func TestWhatCountsAsDowntime(t *testing.T) {
	const load = "clients 4\npace 20/s\nfor 12s\n"
	const all = "engine quorum\nnodes 3\noption read-level ALL\noption write-level ALL\n"
	for name, c := range map[string]struct{ script, want, absent string }{
		"a last resort is no timeout of a failover":  {"engine hdfs\n" + load + "at 3s crash n4\nat 3s crash n5\nat 10s restart n4", "session-timeout", "Nothing goes wrong"},
		"a distant majority is a slow network":       {"preset etcd\nnodes 3\npace 2/s\nfor 20s\nat 5s latency n2 300ms\nat 5s latency n3 300ms", "Nothing goes wrong", "No service"},
		"one distant node is not":                    {"nodes 3\n" + load + "at 10ms timeout n1\nat 1s latency n3 300ms\nat 3s pause n2 1s", "No service", "Nothing goes wrong"},
		"no leader is ever elected":                  {"latency 110ms jitter 200ms\n" + load, "No service for 12 s", "Nothing goes wrong"},
		"a client backs off at the start":            {"nodes 3\npatience 5s\n" + load, "Nothing goes wrong", "No service"},
		"a leader with a stalled disk does not work": {"nodes 3\n" + load + "at 10ms timeout n1\nat 3s disk n1 30s", "No service for 0.6 s, from 3.0 s N1 was behind", "deposed"},
		"a majority that runs is no lost quorum": {
			all + load + "at 3s crash n3", "From 3.0 s, a write needed 3 of 3 nodes, with only 2 running (N1, N2, but not N3)", "No quorum",
		},
		"nor is one that is connected": {
			all + load + "at 3s partition n3", "From 3.0 s, a write needed 3 of 3 nodes, but too few could reach each other", "No quorum",
		},
		"a quorum for no time is none": {
			"engine zab\n" + load + "at 2s crash n1\nat 3s crash n2\nat 4s crash n3\nat 5s restart n1\nat 5s crash n4\nat 9s restart n2", "No quorum from 4.0 s", "from 5.0 s",
		},
	} {
		t.Run(name, func(t *testing.T) { checkAdvice(t, c.script, []string{c.want}, c.absent) })
	}
}

func TestNoSettingRevivesDeadMembers(t *testing.T) {
	rows := complete(must(Advise(parse(reported(t, "dead-servers-stay-members")))))
	if got := result.Conclusion(rows); !strings.HasPrefix(got, "No setting that was tried") {
		t.Errorf("got %q", got)
	}
}
