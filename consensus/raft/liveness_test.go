package raft_test

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/cache"
	"parley/consensus/raft"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
)

// The joint configuration is committed in the step that sends TimeoutNow (hashicorp/raft, pull request 581).
func TestTheSuccessorLeavesTheJointConfiguration(t *testing.T) {
	got := play(t, `nodes 3
clients 1
latency 10ms jitter 0s
option election-timeout-min 1s
option election-timeout-max 2s
option heartbeat 100ms
option pre-vote on
option check-quorum on
option leader-stickiness on
option joint-consensus on
for 1s
at 10ms timeout n1
at 200ms add n4
at 210ms operator: add-learner n4
at 500ms operator: promote n4
at 505ms operator: transfer n2
at 600ms request c1: set x 1
`)
	for _, want := range []string{"0.551000000s  N2    role          leader", "N2 leaves the joint configuration", "N2 responds to C1's request 1"} {
		if !strings.Contains(got, want) {
			t.Errorf("the trace lacks %q", want)
		}
	}
}

// busyRun returns a script without faults, in which keys expire all the time and an operator asks for random operations.
func busyRun(seed uint64) string {
	r := consensus.Rand(seed)
	nodes := 3 + r.Below(4)
	script := fmt.Sprintf("machine cache\nclients 3\nnodes %d\nseed %d\nlatency 2ms jitter 15ms\nfor 2s\n", nodes, seed)
	operations := []string{"transfer", "transfer", "demote", "promote", "snapshot"}
	if r.Below(2) == 0 { // without PreVote, a removed server deposes any leader
		script += "option pre-vote 1\n"
		operations = append(operations, "remove", "add-voter", "add-learner")
	}
	for _, option := range strings.Fields("leader-stickiness check-quorum joint-consensus parallel-write lease-reads heartbeats-wait heartbeat-thread leader-lease") {
		script += fmt.Sprintf("option %s %d\n", option, r.Below(2))
	}
	script += "at 0s timeout n1\n"
	for at := int64(50); at < 1600; at += r.Below(15) {
		switch r.Below(12) {
		case 0:
			script += fmt.Sprintf("at %dms option auto-leave %d\n", at, r.Below(2))
		case 1:
			script += fmt.Sprintf("at %dms operator: leave-joint\n", at)
		case 2, 3:
			script += fmt.Sprintf("at %dms request c%d: set k%d v PX %d\n", at, 1+r.Below(3), r.Below(4), 1+r.Below(100))
		default:
			script += fmt.Sprintf("at %dms operator: %s n%d\n", at, operations[r.Below(int64(len(operations)))], 1+r.Below(nodes))
		}
	}
	return script
}

// On a healthy network, the target of a transfer wins the next term, whatever clients and the operator do meanwhile.
func TestTransfersSucceedUnderRandomActivity(t *testing.T) {
	a, seeds := raft.Algorithm(), tier.Scaled(t, uint64(100), 3000)
	transferRule, _ := a.Protocol.Rule("raft.transfer")
	const lastOutcomeOfBeginning = 1 // the leader waits for the successor, or sends TimeoutNow
	succeeded := uint64(0)
	for seed := range seeds {
		text := busyRun(seed)
		s, err := scenario.ParseCanonical(text)
		if err != nil {
			t.Fatal(err)
		}
		w, err := sim.New(sim.Config{Setup: s.Setup, Algorithm: a, Machine: cache.Type()})
		if err == nil {
			err = w.Schedule(s.Actions)
		}
		if err != nil {
			t.Fatal(err)
		}
		w.RunUntil(s.Duration, 0)
		_, events := w.Drain()
		var transfer *trace.Event      // the one that is under way
		endedTerm := consensus.Term(0) // the old leader may repeat TimeoutNow after its successor has won
		for i := range events {
			switch e := &events[i]; {
			case transfer == nil && e.Kind == trace.Rule && e.Rule == transferRule && e.Outcome() <= lastOutcomeOfBeginning && e.Term > endedTerm:
				transfer = e
			case transfer != nil && e.Kind == trace.Role && e.Role() == raft.Leader && e.Node == transfer.Peer:
				transfer, endedTerm = nil, transfer.Term
				succeeded++
			case transfer != nil && e.T > transfer.T+150*ms: // no election timeout is shorter
				t.Fatalf("the transfer to %v at %v fails:\n%s", transfer.Peer, transfer.T, text)
			}
		}
	}
	if succeeded < seeds {
		t.Errorf("only %d transfers in %d runs", succeeded, seeds)
	}
}

// snapshotLoop is a run in which a snapshot takes longer than the interval between compactions (TiKV, issue 424).
const snapshotLoop = `nodes 3
clients 8
latency 2ms jitter 0s
pace 200/s
option snapshot-every 20
option snapshot-piece 32
option pre-vote on
for 4s
at 10ms timeout n1
at 100ms crash n3
at 100ms latency n3 20ms
at 1s restart n3
`

func TestAFollowerCatchesUpAfterOneSnapshot(t *testing.T) {
	const installs, appends = "N3 replaces its log and state", "N3 appends entr"
	for _, setup := range []string{"", "option inflight 1\noption max-entries 16\n"} {
		got := play(t, setup+snapshotLoop)
		_, afterwards, _ := strings.Cut(got, installs)
		if n := strings.Count(got, installs); n != 1 || !strings.Contains(afterwards, appends) {
			t.Errorf("with %q, N3 installs %d snapshots, or appends nothing afterwards", setup, n)
		}
	}
	_, afterwards, _ := strings.Cut(play(t, "off raft.retain-entries\n"+snapshotLoop), installs)
	if n := strings.Count(afterwards, installs); n < 10 || strings.Contains(afterwards, appends) {
		t.Errorf("without the rule, N3 installs only %d more snapshots, or appends entries", n)
	}
}

func TestALeaderStopsKeepingEntriesForADeadFollower(t *testing.T) {
	got := play(t, strings.Replace(snapshotLoop, "for 4s", "for 5s", 1)+"at 1150ms crash n3\nat 4200ms heal all\n")
	before, after, _ := strings.Cut(got, "\n4.200000000s")
	if !strings.Contains(before, "N1 keeps its log") || strings.Contains(after, "N1 keeps its log") || !strings.Contains(after, "N1    compact") {
		t.Error("N1 does not keep entries for N3 at first, and compact its log ten election timeouts later")
	}
}
