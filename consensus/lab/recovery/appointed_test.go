package recovery

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
)

// In these scripts N1 is the controller, and N2 leads N3 and N4 at first.
const (
	appointed  = "engine kafka; machine topic; "
	minimumOne = "option min.insync.replicas 1; "
	// N4 is up, but has left the in-sync set.
	onlyStaleReplica = minimumOne + "at 100ms crash n4; at 1s crash n3; at 2s crash n2; at 3s restart n4"
	followersDown    = "at 1s crash n3; at 1s crash n4"
)

func TestVerdictsWithAppointedLeader(t *testing.T) {
	for _, c := range []struct {
		name, script string
		want         Outcome
		why          string
	}{
		{"the third broker serves", minimumOne + "at 1s crash n2; at 1s crash n3", Works, ""},
		{"controller down", "at 1s crash n1", Works, ""},
		{"acknowledged, then committed", "option acks 1", Works, ""},
		{"a deposed leader is asked first", "option acks 1; at 200ms partition n2", Works, ""},
		{"unclean election", "option unclean.leader.election.enable on; " + onlyStaleReplica, Works, ""},

		{"controller down, leader restarts", "at 1s crash n1; at 1s crash n2; at 1.1s restart n2", Allowed, "without N1"},
		{"controller down, follower restarts", "at 1s crash n1; at 1s crash n3; at 1.1s restart n3", Allowed, "without N1"},
		{"controller down, follower cut off", "at 1s crash n1; at 1s partition n3", Allowed, "without N1"},
		{"controller wiped", "at 1s crash n1; at 1s wipe n1; at 1s restart n1; at 1s crash n2", Allowed, "disk of N1"},
		{"no eligible replica", onlyStaleReplica, Allowed, "no eligible replica (N2)"},
		{"leader acknowledges alone", "option acks 1; at 1s crash n1; " + followersDown, Allowed, "without N1"},
		{"only an earlier write commits", "option acks 1; at 300ms request c1 via n2: produce a; " + followersDown, Allowed, "nothing can be committed"},
		{"below the minimum", followersDown, Allowed, "a write needs 2 replicas"},
		{"leader reaches only the controller", "at 1s cut n3 > n2; at 1s cut n4 > n2", Allowed, "presumed alive"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if v := play(t, appointed+c.script).Probe(); v.Outcome != c.want || !strings.Contains(v.String(), c.why) {
				t.Errorf("got %q, want %q with %q", v, c.want, c.why)
			}
		})
	}
}

// deafEngine ignores one kind of input.
type deafEngine struct {
	consensus.Engine
	ignored consensus.InputKind
}

func (e deafEngine) Clone() consensus.Engine { return deafEngine{e.Engine.Clone(), e.ignored} }

func (e deafEngine) Step(in *consensus.Input, out *consensus.Effects) {
	if in.Kind != e.ignored {
		e.Engine.Step(in, out)
	}
}

// Nodes that are down excuse a broken engine only if a correct one would need them.
func TestBugsWithAppointedLeader(t *testing.T) {
	for _, c := range []struct {
		name, script string
		broken       consensus.NodeID
		ignored      consensus.InputKind
	}{
		{"no failover, two brokers down", minimumOne + "at 1s crash n2; at 1s crash n3", 1, consensus.InputTimer},
		{"no failover, acks=1", "option acks 1; at 1s partition n2", 1, consensus.InputTimer},
		{"controller down", "at 1s crash n1", 2, consensus.InputRequest},
		{"acknowledged but never replicated", "option acks 1; option initial.broker.registration.timeout.ms 3600s; at 1s crash n4", 3, consensus.InputMessage},
		{"a Sentinel does not vote", "engine redis; at 1s crash n1; at 1s crash n4", 2, consensus.InputMessage},
		{"a lone primary", "engine redis; at 1s crash n1; at 1s crash n2; at 1s partition n4", 4, consensus.InputRequest},
		{"wiped follower", "option initial.broker.registration.timeout.ms 3600s; " + followersDown + "; at 1s wipe n3; at 1s restart n3", 3, consensus.InputMessage},
	} {
		t.Run(c.name, func(t *testing.T) {
			if !strings.HasPrefix(c.script, "engine") {
				c.script = appointed + c.script
			}
			script, err := scenario.ParseFor(strings.ReplaceAll(c.script, "; ", "\n"), catalog.Known())
			if err != nil {
				t.Fatal(err)
			}
			config, err := catalog.Config(script.Setup)
			if err != nil {
				t.Fatal(err)
			}
			newEngine := config.Algorithm.New
			config.Algorithm.New = func(node consensus.Config) consensus.Engine {
				if node.ID == c.broken {
					return deafEngine{newEngine(node), c.ignored}
				}
				return newEngine(node)
			}
			w, err := sim.New(config)
			if err == nil {
				err = w.Schedule(script.Actions)
			}
			if err != nil {
				t.Fatal(err)
			}
			m := NewMonitor(w)
			m.playUntil(2 * consensus.Second)
			if v := m.Probe(); v.Outcome != Stalled {
				t.Errorf("got %q, want %q", v, Stalled)
			}
		})
	}
}

// Each pair of settings is on either side of a limit. A round trip takes 100 ms.
func TestLimitsOfSessions(t *testing.T) {
	for _, c := range [][3]string{
		{"option broker.heartbeat.interval.ms 50ms; option broker.session.timeout.ms %s", "200ms", "199ms"},
		{"option replica.lag.time.max.ms %s", "200ms", "199ms"},
		{"option broker.session.timeout.ms 450ms; option broker.heartbeat.interval.ms %s", "350ms", "351ms"},
	} {
		for i, want := range []bool{false, true} {
			script := appointed + "latency 50ms; jitter 0s; disk 0s; " + fmt.Sprintf(c[0], c[i+1])
			if got := play(t, script).MayStall(); got != want {
				t.Errorf("%s: MayStall() = %t, want %t", script, got, want)
			}
		}
	}
}

// In these scripts N1 to N3 are Sentinels, and N4 is the primary of N5 and N6 at first.
func TestVerdictsWithMonitoredLeader(t *testing.T) {
	for _, c := range []struct {
		script string
		want   Outcome
		why    string
	}{
		{"at 1s crash n1; at 1s crash n2; at 1s crash n3; at 1s crash n5; at 1s crash n6", Works, ""},
		{"at 1s crash n1; at 1s crash n4; at 1s crash n5", Works, ""},
		{"option failover-timeout 18s; option wait 1; at 1s crash n4; at 1s crash n6; at 2s restart n6", Works, ""},
		// N2 announces N5, but both crash before the others hear of it.
		{"latency 10ms; jitter 0s; at 200ms partition n4; at 601ms partition n2 n5; at 602ms crash n2; at 602ms crash n5", Works, ""},
		{"option quorum 1; at 1s crash n1; at 1s crash n2; at 1s crash n4", Allowed, "needs 2 votes"},
		{"option quorum 3; at 1s crash n1; at 1s crash n4", Allowed, "needs 3 votes"},
		{"option replica-priority-n5 0; at 1s crash n4; at 1s crash n6", Allowed, "no replica can be promoted"},
		{"option min-replicas-to-write 2; at 1s crash n4", Allowed, "2 of its replicas"},
		{"option min-replicas-to-write 2; option min-replicas-max-lag 20s; at 1s crash n5", Allowed, "2 of its replicas"},
		{"option wait 1; at 1s partition n5 n6", Allowed, "1 of its replicas"},
		{"machine queue; pace 50/s; for 60s; at 4s option wait 2; at 4s partition n1 n2 n6", Allowed, "2 of its replicas"},
		{"option wait 1; latency 60ms", Allowed, "too slow for wait-timeout"},
	} {
		if v := play(t, "engine redis; "+c.script).Probe(); v.Outcome != c.want || !strings.Contains(v.String(), c.why) {
			t.Errorf("%s: got %q, want %q with %q", c.script, v, c.want, c.why)
		}
	}
}
