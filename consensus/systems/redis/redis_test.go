package redis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/consensus/spec"
)

const (
	preferN5       = "option replica-priority-n5 10; "
	everySafeguard = "option appendonly on; option appendfsync always; option wait 1; option min-replicas-to-write 1; option min-replicas-max-lag 200ms; "
	n5LacksB       = "at 400ms cut n4 > n5; at 500ms request c1 via n4: set b 1; "
	onlyN6HasB     = n5LacksB + "at 700ms crash n4; "
	n5WaitsForB    = preferN5 + "option appendonly on; at 1s kill n5; at 1100ms restart n5; at 1200ms request c1 via n4: set b 1; "
	unsyncedB      = "option appendonly on; latency 1ms jitter 0s; at 1s request c1 via n4: set b 1; "
)

// cut returns actions that cut a node's links to its peers in both directions.
func cut(at string, node int, peers ...int) (lines string) {
	for _, peer := range peers {
		lines += fmt.Sprintf("at %[1]s cut n%[2]d > n%[3]d; at %[1]s cut n%[3]d > n%[2]d; ", at, node, peer)
	}
	return lines
}

func parse(t *testing.T, lines string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor("engine redis\n"+strings.ReplaceAll(lines, "; ", "\n"), catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

type run struct {
	*sim.World
	script scenario.Script
	events []trace.Event
}

// play runs a script, in which no guaranteed invariant may break.
func play(t *testing.T, s scenario.Script) run {
	t.Helper()
	w, err := catalog.Start(s)
	if err != nil {
		t.Fatal(err)
	}
	w.RunUntil(s.Duration, 0)
	_, events := w.Drain()
	for i := range events {
		if e := &events[i]; e.Kind == trace.Violation && !w.Protocol().Invariants[e.Invariant()].NotGuaranteed || e.Kind == trace.Crash && e.IsTrap() {
			t.Fatalf("%s\n%s", tracetest.Print(e, w.Protocol(), nil), s.String())
		}
	}
	return run{w, s, events}
}

// states returns the states of the nodes that are up.
func (r run) states() map[consensus.NodeID]consensus.State {
	states := map[consensus.NodeID]consensus.State{}
	for i := range r.events {
		switch e := &r.events[i]; e.Kind {
		case trace.Boot:
			states[e.Node], _ = r.Inspect(e.Node)
		case trace.Crash:
			delete(states, e.Node)
		}
	}
	return states
}

// times returns when the sentence of a rule or a violation contained a text.
func (r run) times(text string) (times []consensus.Time) {
	for i := range r.events {
		if e := &r.events[i]; (e.Kind == trace.Rule || e.Kind == trace.Violation) && strings.Contains(e.Sentence(r.Protocol()), text) {
			times = append(times, e.T)
		}
	}
	return times
}

func (r run) last(text string) consensus.Time { return slices.Max(append(r.times(text), -1)) }

// Each story begins with a write of key a that all servers get.
func TestStories(t *testing.T) {
	for _, c := range []struct {
		name, script string
		end          string // the primary on which all agree and its keys, or empty
		says, never  string
	}{
		{"failover", preferN5 + "at 1s crash n4", "N5 a", "N6 keeps its data", "last copy"},
		{"empty restart", "at 1s crash n4; at 1s restart n4", "N4", "erases 1", "suspects"},
		{"a crash loop spares the replicas", preferN5 + "at 500ms kill n4; at 520ms restart n4; at 720ms kill n4", "N5 a", "full resync, in case", "last copy"},
		{"a waiting replica gets no writes", n5WaitsForB + "at 1300ms kill n4", "N5 a", "N6 replaces", "chooses N6"},
		{"a waiting replica does not count", "option min-replicas-to-write 2; " + n5WaitsForB + "at 1300ms kill n5", "N4 a", "NOREPLICAS", "last copy"},
		{"a stop waits for a full resync", n5WaitsForB + "at 1300ms stop n4", "N5 a b", "pauses writes", "erases"},
		{"even an empty primary's stop does", preferN5 + "at 500ms kill n4; at 520ms restart n4; at 800ms stop n4", "N5", "pauses writes", "chooses N6"},
		{"a lost full resync is retransmitted", n5WaitsForB + "at 1400ms cut n4 > n5; at 2s heal all", "N4 a b", "", "closes"},
		{"restart with appendonly", "option appendonly on; at 1s crash n4; at 1s restart n4", "N4 a", "from disk: 1", "keeps its data"},
		{"appendonly switched on", "at 500ms option appendonly on; at 1s crash n4; at 1s restart n4", "N4 a", "from disk: 1", "last copy"},
		{"appendonly switched off", "option appendonly on; at 1s crash n4; at 1s option appendonly off; at 1s restart n4", "N4", "last copy", "from disk: 1"},
		{"split brain outlasts the partition", preferN5 + "at 1s partition n1 n4; at 2s heal all; at 2700ms request c1 via n4: set b 1", "N5 a", "tells N4, which acts as a primary", "READONLY"},
		{"an old primary diverges even without writes", preferN5 + "at 1s pause n4 1s", "N5 a", "N4 loads all", "N4 keeps its data"},
		{"a demotion is stored", preferN5 + "at 1s pause n4 1s; at 5s crash n4; at 5s restart n4", "N5 a", "N4 starts as a replica of N5", "last copy"},
		{"erased writes leave the disk", "option appendonly on; " + preferN5 + onlyN6HasB + "at 3s crash n6; at 3s restart n6", "N5 a", "from disk: 1", "from disk: 2"},
		{"every safeguard", everySafeguard + "at 1s partition n1 n4 n6; at 2s request c1 via n4: set b 1; at 3s heal all", "N5 a", "last copy", "NOREPLICAS"},
		{"within the lag", "option min-replicas-to-write 2; at 1s crash n5; at 1850ms request c1 via n4: set b 1", "N4 a b", "", "NOREPLICAS"},
		{"beyond the lag", "option min-replicas-to-write 2; at 1s crash n5; at 2050ms request c1 via n4: set b 1", "N4 a", "NOREPLICAS", "last copy"},
		{"WAIT undoes nothing", "option wait 2; at 1s crash n5; at 2s request c1 via n4: set b 1", "N4 a b", "returns 1 instead of 2", "last copy"},
		{"a duplicate is ignored", "copies 100%; at 1s request c1 via n5: set b 1", "N4 a b", "READONLY", "offset 3"},
		{"a lost write is retransmitted", "at 1s cut n4 > n5; at 1s request c1 via n4: set b 1; at 2s heal all", "N4 a b", "", "keeps its data"},
		{"a silent link is closed", "at 1s partition n5; at 1s request c1 via n4: set b 1; at 8s heal all", "N4 a b", "N5 keeps its data", "erases"},
		{"quorum is not majority", "option quorum 1; at 1s crash n2; at 1s crash n3; at 1s crash n4", "", "1 of the 2 votes", "wins"},
		{"majority is not quorum", "option quorum 3; at 1s crash n3; at 1s crash n4", "", "SDOWN", "ODOWN"},
		{"one opinion is not enough", "at 1s cut n1 > n4", "N4 a", "SDOWN", "ODOWN"},
		{"opinions expire", "option quorum 3; at 1s cut n1 > n4; at 1s cut n2 > n4; at 2s crash n2; at 2300ms cut n3 > n4", "N4 a", "N3 suspects", "ODOWN"},
		{"the quorum must vote too", "option quorum 3; at 1s cut n1 > n4; at 1s cut n2 > n4; at 1900ms cut n3 > n4; at 2s crash n2", "N4 a", "2 of the 3 votes", "wins"},
		{"an old vote does not count", "option quorum 1; at 1s crash n3; at 1s cut n1 > n4; at 1s latency n2 > n1 2400ms", "N4 a", "N2 votes for N1", "wins"},
		{"a voter need not suspect", "option quorum 1; " + preferN5 + "at 1s cut n1 > n4", "N5 a", "N2 votes for N1", "N2 suspects"},
		{"offset breaks a tie", onlyN6HasB, "N6 a b", "N5 keeps its data", "last copy"},
		{"priority beats data", preferN5 + onlyN6HasB, "N5 a", "erases 1", "keeps its data"},
		{"priority 0", "option replica-priority-n6 0; " + onlyN6HasB, "N5 a", "last copy", "chooses N6"},
		{"link down for a while", preferN5 + "option repl-timeout 2s; at 400ms cut n4 > n5; at 4500ms crash n4", "N5 a", "closes", "chooses N6"},
		{"link down for too long", preferN5 + "option repl-timeout 2s; at 400ms cut n4 > n5; at 5500ms crash n4", "N6 a", "closes", "chooses N5"},
		{"the primary calls itself a replica", preferN5 + "at 1s crash n4; at 2s crash n5; at 2s wipe n5; at 2s restart n5; at 3s request c1 via n5: get a", "N6 a", "calls itself a replica", "last copy"},
		{"a stop saves a snapshot", "at 1s stop n4; at 1100ms restart n4", "N4 a", "N5 keeps its data", "last copy"},
		{"a stop without persistence", "option save off; at 1s stop n4; at 1100ms restart n4", "N4", "on disk: 0 of 1", "suspects"},
		{"a kill saves no snapshot", "at 1s kill n4; at 1100ms restart n4", "N4", "on disk: 0 of 1", "suspects"},
		{"a full resync leaves a snapshot", preferN5 + onlyN6HasB + "at 3s crash n6; at 3s restart n6", "N5 a", "from disk: 1", "from disk: 2"},
		{"everysec survives a kill", unsyncedB + "at 1002ms kill n4; at 1100ms restart n4", "N4 a b", "from disk: 2", "last copy"},
		{"everysec does not survive a crash", unsyncedB + "at 1002ms crash n4; at 1100ms restart n4", "N4 a", "last copy", "from disk: 2"},
		{"a stop waits for a replica", preferN5 + n5LacksB + "at 700ms stop n4; at 800ms request c1 via n4: set c 1; at 1200ms heal all", "N5 a b", "pauses writes", "last copy"},
		{"a stop does not wait forever", preferN5 + n5LacksB + "at 700ms stop n4", "N5 a", "on disk: 2 of 2", "chooses N6"},
		{"a killed replica stops counting", "option min-replicas-to-write 2; at 1s kill n5; at 1100ms request c1 via n4: set b 1", "N4 a", "NOREPLICAS", "last copy"},
		{"a killed replica is not chosen", preferN5 + "at 1s kill n4; at 1300ms kill n5", "N6 a", "", "chooses N5"},
		{"the Sentinels return too late", "option down-after-milliseconds 100ms; option failover-timeout 200ms; at 500ms crash n1; at 500ms crash n2; at 500ms crash n3; " +
			"at 600ms kill n4; at 3s restart n1; at 3s restart n2; at 3s restart n3", "", "no replica qualifies", "chooses"},
		{"Hello travels through a server", preferN5 + cut("500ms", 1, 2, 3) + "at 500ms crash n4; at 2s restart n4", "N5 a", "N1 learns", "tells N5, which acts as a primary"},
		{"Hello travels down the stream", preferN5 + "at 500ms crash n1; at 500ms crash n4; " +
			cut("4s", 1, 2, 3, 5) + cut("4s", 6, 2, 3) + "at 5s restart n1", "N5 a", "N1 learns from N6", "last copy"},
		{"an unsent PING does not count", "option down-after-milliseconds 100ms; at 590ms pause n1 140ms", "N4 a", "", "suspects"},
		{"TILT delays a failover", "at 7s pause n1 500ms; at 7s pause n2 500ms; at 7600ms crash n4", "", "N3 suspects", "ODOWN"},
		{"a wipe is an allowed loss", "option appendonly on; at 1s crash n4; at 1s wipe n4; at 1s restart n4; at 2s request c1 via n4: get a", "N4", "last copy", "suspects"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := parse(t, "for 10s; "+c.script)
			s.Actions = append(parse(t, "at 200ms request c1 via n4: set a 1").Actions, s.Actions...)
			r, end := play(t, s), ""
			if r.hasConverged() {
				primary, _ := r.Inspect(r.primaries()[0])
				end = primary.Leader.String()
				for _, e := range primary.Entries {
					end += " " + strings.Fields(string(e.Command))[1]
				}
			}
			if end != c.end || r.last(c.says) < 0 || r.last(c.never) >= 0 {
				t.Errorf("ends with %q, want %q; %q at %v, %q at %v", end, c.end, c.says, r.times(c.says), c.never, r.times(c.never))
			}
			for _, a := range tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup()).Anomalies {
				if !a.IsAllowed {
					t.Errorf("undeclared anomaly: %+v", a)
				}
			}
		})
	}
}

// N5 asks at 1 s, and N6 at 1.3 s. The replica that has waited the longest decides, as long as it is connected.
func TestFullResyncDelay(t *testing.T) {
	const ms = consensus.Millisecond
	for fault, want := range map[string]consensus.Time{"": 1500 * ms, "at 1400ms kill n5": 1800 * ms} {
		r := play(t, parse(t, "for 3s; latency 1ms jitter 0s; option save off; at 500ms kill n5; at 500ms kill n6; "+
			"at 1s restart n5; at 1300ms restart n6; "+fault))
		if got := r.times("N6 loads all"); len(got) != 2 || got[0] > 10*ms || got[1] < want-50*ms || got[1] > want+60*ms {
			t.Errorf("%q: N6 resyncs at %v, want at the start and at about %v", fault, got, want)
		}
	}
}

func TestADemotedPrimaryFeedsItsReplica(t *testing.T) {
	r := play(t, parse(t, "for 6s; "+cut("500ms", 6, 1, 2, 3)+"at 1s pause n4 1s; at 5s request c1 via n5: set b 1"))
	if n := r.states()[6]; n.Leader != 4 || len(n.Entries) != 1 {
		t.Errorf("N6 follows %v and has %v, want N4 and one write", n.Leader, n.Entries)
	}
}

func TestPausedSentinelsSuspectNobody(t *testing.T) {
	r := play(t, parse(t, "clients 2; seed 4; pace 20/s; for 5s; at 500ms pause n1 500ms; at 500ms pause n2 500ms; at 4s pace 0/s"))
	if r.last("suspects") >= 0 || r.last("N2 leaves TILT") < 0 {
		t.Errorf("suspicions at %v, TILT at %v", r.times("suspects"), r.times("TILT"))
	}
	if n := r.states()[4]; !r.hasConverged() || n.Leader != 4 || len(n.Entries) < 20 || r.lacksAcknowledgedWrite() {
		t.Errorf("N4 follows %v and has %d writes, want it to lead and have all of them", n.Leader, len(n.Entries))
	}
}

// Both replicas have the same writes. Each is cut off in turn, so that the run IDs cannot explain the choice.
func TestHeartbeatsCountTowardTheOffset(t *testing.T) {
	for behind, ahead := range map[int]consensus.NodeID{5: 6, 6: 5} {
		for _, restart := range []string{"", fmt.Sprintf("; at 1520ms stop n%d; at 1550ms restart n%[1]d", ahead)} {
			script := "for 6s; " + cut("1200ms", 4, behind) + "at 1500ms crash n4" + restart
			if got := play(t, parse(t, script)).primaries(); !slices.Equal(got, []consensus.NodeID{ahead}) {
				t.Errorf("%s: the primaries are %v, want %v", script, got, ahead)
			}
		}
	}
}

// Time passes during manual delivery, which must not look like a pause.
func TestFailoverByHand(t *testing.T) {
	script := "for 4s; at 1s crash n4; at 1s manual; at 1100ms deliver-all; at 2s timeout n2 2; at 2s timeout n1 2"
	for at := 2020; at < 2300; at += 20 {
		script += fmt.Sprintf("; at %dms deliver-all", at)
	}
	if r := play(t, parse(t, script)); r.last("wins") < 0 || r.last("TILT") >= 0 || r.last("suspects N5") >= 0 {
		t.Errorf("wins at %v, TILT at %v, suspicions at %v", r.times("wins"), r.times("TILT"), r.times("SDOWN"))
	}
}

func TestOnlyAPauseCausesTiltByHand(t *testing.T) {
	for moves, wantsTilt := range map[string]bool{
		"at 2s timeout n1; at 3s timeout n1":         false,
		"at 2s automatic":                            false,
		"at 2s pause n1 500ms; at 2600ms timeout n1": true,
		"at 2s automatic; at 2s pause n1 500ms":      true,
	} {
		r := play(t, parse(t, "for 4s; at 1s manual; "+moves))
		if tilts := r.last("TILT") >= 0; tilts != wantsTilt || r.last("suspects") >= 0 {
			t.Errorf("%s: TILT = %t, want %t; suspicions at %v", moves, tilts, wantsTilt, r.times("suspects"))
		}
	}
}

func TestSavePoint(t *testing.T) {
	for at, wantsData := range map[string]bool{"29s": false, "31s": true} {
		r := play(t, parse(t, "for 32s; pace 20/s; at "+at+" crash n4; at "+at+" restart n4"))
		if hasData := len(r.times("primary. Writes loaded from disk: 0")) == 1; hasData != wantsData {
			t.Errorf("crash at %s: has data = %t, want %t", at, hasData, wantsData)
		}
	}
}

func TestAttemptsAreTwoFailoverTimeoutsApart(t *testing.T) {
	times := play(t, parse(t, "option quorum 1; for 4s; at 1s partition n1")).times("asks for votes")
	if len(times) != 2 || times[1]-times[0] < 2*consensus.Second {
		t.Errorf("attempts at %v", times)
	}
}

// A Sentinel that sees a second primary waits four Hello periods, or 800 ms. The INFO period is longer, and would hide that
// delay. But over a slow link, it repeats INFO until the first reply arrives, so the replies come 100 ms apart.
func TestDemotionWaitsForANewerConfiguration(t *testing.T) {
	r := play(t, parse(t, "for 7s; latency 5ms jitter 0s; at 1s partition n4; at 2s crash n2; at 2s crash n3; "+
		"at 3s heal all; at 3s latency n4 > n1 1500ms"))
	const firstReply = 4500 * consensus.Millisecond // or up to 100 ms later
	times := r.times("N1 tells N4, which acts as a primary")
	if len(times) == 0 || times[0] < firstReply+850*consensus.Millisecond || times[0] > firstReply+consensus.Second {
		t.Errorf("demoted at %v", times)
	}
}

// N3 votes for N1 and restarts. N2, which has heard nothing, then asks for its vote in the same epoch.
func TestAVoteSurvivesARestart(t *testing.T) {
	r := play(t, parse(t, "option quorum 1; for 1350ms; at 1s cut n1 > n2; at 1s cut n3 > n2; at 1s cut n3 > n1; at 1s timeout n1 2; "+
		cut("1s", 1, 4, 5, 6)+cut("1s", 3, 4, 5, 6)+"at 1100ms crash n1; at 1200ms crash n3; at 1200ms restart n3; at 1300ms timeout n2 2"))
	if r.last("N3 refuses N2: it has voted for N1 in epoch 1") < 0 || r.last("suspects N5") >= 0 {
		t.Errorf("votes at %v, suspicions at %v", r.times("votes for"), r.times("SDOWN"))
	}
}

func TestAResyncOfSeveralMessages(t *testing.T) {
	r := play(t, parse(t, "clients 20; pace 800/s; for 8s; at 4s pace 0/s; at 4s crash n5; at 4s reorder 50%; at 4s restart n5"))
	if count := len(r.states()[5].Entries); !r.hasConverged() || count <= 1024 {
		t.Errorf("N5 has %d of %d writes", count, len(r.states()[4].Entries))
	}
}

// A write counts as lost once it is on no disk and in no memory.
func TestAWriteOnACrashedPrimary(t *testing.T) {
	for appendOnly, want := range map[string]spec.AnomalyKind{"off": spec.LostWrite, "on": spec.StaleRead} {
		r := play(t, parse(t, "clients 2; for 3s; option appendonly "+appendOnly+"; "+preferN5+onlyN6HasB+"at 2s request c2 via n5: get b"))
		got := tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup()).Anomalies
		if len(got) != 1 || got[0].Kind != want || !got[0].IsAllowed {
			t.Errorf("appendonly %s: got %+v, want an allowed %v", appendOnly, got, want)
		}
	}
}
