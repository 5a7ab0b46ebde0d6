package metrics_test

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/metrics"
)

func measure(t *testing.T, engine, script string, end consensus.Time) metrics.Metrics {
	t.Helper()
	r := viewtest.Open(t, "engine "+engine+"\nnodes 5\n"+script).Until(end)
	return metrics.At(r.Run, r.Run.CursorAt(end))
}

// A command takes one message to each running follower and one back, however long the cluster has been idle.
func TestMessagesPerCommand(t *testing.T) {
	const election = "clients 1\nlatency 10ms jitter 0s\nat 0s timeout n1\n"
	const request = "at 510ms request c1 via n1: set x 1\n"
	for _, engine := range []string{"raft", "multipaxos"} {
		for script, want := range map[string]int{
			election:           0,
			election + request: 8,
			election + "at 200ms crash n5\n" + request: 6,
			election + request + "at 1s crash n1\n":    8,
		} {
			m := measure(t, engine, script, 2000*ms)
			if m.CommandMessages != want || (m.CommandBytes > 0) != (want > 0) {
				t.Errorf("%s: %d messages of %d bytes, want %d messages, in\n%s", engine, m.CommandMessages, m.CommandBytes, want, script)
			}
		}
	}
}

func TestRaftNeedsFewerMessagesThanLeaderlessAndByzantineAlgorithms(t *testing.T) {
	const script = "clients 1\npace 10/s\n"
	raft := measure(t, "raft", script, 1600*ms)

	// Their votes are no elections. Paxos has two round trips, and Tendermint two rounds from everyone to everyone.
	for engine, least := range map[string]int{"synod": 2 * 8, "tendermint": 2 * 5 * 4} {
		other := measure(t, engine, script, 1600*ms)
		row := find(t, metrics.Compare(nil, raft, other), "messages-each")
		if row.Better != -1 || other.CommandMessages < least*other.Commands {
			t.Errorf("%s: %+v, want at least %d messages and a win for Raft", engine, row, least)
		}
	}
}

// A seed may favor either side, but no row favors the same side in most seeds.
func TestRaftAndMultiPaxosTie(t *testing.T) {
	const seeds = 40
	for name, c := range map[string]struct {
		actions string
		end     consensus.Time
	}{
		"first commands": {"", 600 * ms},
		"no fault":       {"", 1600 * ms},
		"a crash":        {"at 800ms crash n1\n", 2500 * ms},
	} {
		leadByRow := map[string]int{}
		for seed := range seeds {
			script := fmt.Sprintf("clients 2\npace 10/s\nseed %d\n%s", seed+1, c.actions)
			raft := measure(t, "raft", script, c.end)
			paxos := measure(t, "multipaxos", script, c.end)
			for _, row := range metrics.Compare(nil, raft, paxos) {
				leadByRow[row.Key] += row.Better
			}
		}

		for key, lead := range leadByRow {
			if max(lead, -lead) > seeds/2 {
				t.Errorf("%s, %s: Multi-Paxos leads by %d wins in %d seeds", name, key, lead, seeds)
			}
		}
	}
}

func TestIdleTimeIsNotSpentFindingTheLeader(t *testing.T) {
	const script = "clients 1\nlatency 10ms jitter 0s\nat 0s timeout n1\nat 100ms crash n1\nat %dms request c1 via n1: set x 1\n"
	const idle, find = 2, 3
	for _, askedAt := range []consensus.Time{1000 * ms, 3000 * ms} {
		m := measure(t, "raft", fmt.Sprintf(script, askedAt/ms), 4000*ms)
		phases, _ := m.Phases()
		if want := askedAt - m.FaultAt - m.LeaderAfter; phases[idle] != want {
			t.Errorf("asked at %v: idle for %v, want %v", askedAt, phases[idle], want)
		}

		// The client waits for N1 until it times out, and is then redirected once.
		if phases[find] != 520*ms {
			t.Errorf("asked at %v: finding the leader takes %v", askedAt, phases[find])
		}
	}
}

func TestOneCommandInProgressIsNoise(t *testing.T) {
	settled := metrics.Metrics{Commands: 2, CommandMessages: 16}
	for messages, want := range map[int]int{24: 0, 25: -1} {
		busy := metrics.Metrics{Commands: 2, CommandMessages: messages}
		if row := find(t, metrics.Compare(nil, settled, busy), "messages-each"); row.Better != want {
			t.Errorf("%s and %s: %d is better, want %d", row.A, row.B, row.Better, want)
		}
	}
}

func TestLocalReadsAndSmallLeadsDecideNothing(t *testing.T) {
	const load = "clients 2\npace 10/s\n"
	raft, zab := measure(t, "raft", load, 3000*ms), measure(t, "zab", load, 3000*ms)
	for _, key := range []string{"commands", "rate"} {
		if row := find(t, metrics.Compare(nil, raft, zab), key); row.A == row.B || row.Better != 0 {
			t.Errorf("%+v", row)
		}
	}
	for lead, want := range []int{0, 0, 0, 1} {
		raft.Answered, zab.Answered = 5, 5+lead
		if row := find(t, metrics.Compare(nil, raft, zab), "done"); row.Better != want {
			t.Errorf("%+v", row)
		}
	}
}

func TestOneAlgorithmIsRankedOnlyAfterTheSameFault(t *testing.T) {
	const script = "clients 2\npace 10/s\nat 0s timeout n1\nat 800ms crash "
	slow := measure(t, "raft", "patience 1500ms\n"+script+"n1\n", 4000*ms)
	for crashed, want := range map[string]int{"n1": 1, "n2": 0} {
		if row := find(t, metrics.Compare(nil, slow, measure(t, "raft", script+crashed, 4000*ms)), "outage"); row.Better != want {
			t.Errorf("without %s: %+v", crashed, row)
		}
	}
}
