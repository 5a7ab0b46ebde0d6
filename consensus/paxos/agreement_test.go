package paxos_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
)

// Two leaders in a row are more than AheadMax slots behind. Only the first one's promise tells the second about red.
func TestAChosenValueFarAheadIsNotOverwritten(t *testing.T) {
	const script = `
		engine multipaxos
		nodes 5
		clients 8
		latency 10ms jitter 0s pace 200/s
		for 8s
		at 0s crash n4
		at 0s crash n5
		at 10ms timeout n1
		at 5s pace 0/s
		at 6s cut n4 > n3
		at 6s latency n4 > n5 5ms
		at 6s latency n3 > n5 8ms
		at 6s restart n4
		at 6001ms timeout n4
		at 6015ms request c1 via n4: set x red
		at 6040ms restart n5
		at 6050ms timeout n5
		at 6062ms cut n5 > n4
		at 6065ms request c2 via n5: set x blue
		at 6150ms heal all`
	for _, option := range []string{"", "option snapshot-every 100"} {
		got := responsesAfter(t, 6*consensus.Second, option+script)
		if want := []string{"ok", "ok"}; !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", option, got, want)
		}
	}
}

func TestANodeThatRestartsBeforeItsFirstWriteKeepsTheQuorums(t *testing.T) {
	const script = `
		engine multipaxos
		nodes 3
		clients 2
		latency 10ms jitter 0s
		for 3s
		at 5ms crash n3
		at 10ms timeout n1
		at 200ms option phase2-quorum 1
		at 300ms restart n3
		at 400ms timeout n3
		at 500ms partition n1 n2 | n3
		at 510ms request c1 via n3: set x red
		at 520ms timeout n1
		at 600ms request c2 via n1: set x blue
		at 1s heal all`
	const ruleOffMeanwhile = "at 250ms off multipaxos.quorums-meet\nat 300ms restart n3\nat 350ms on multipaxos.quorums-meet"
	for _, script := range []string{script, strings.Replace(script, "at 300ms restart n3", ruleOffMeanwhile, 1)} {
		// Red has to wait for the end of the partition, so it overwrites blue.
		got := responsesAfter(t, 0, script+"\nat 2500ms request c2: get x")
		if want := []string{"ok", "ok", "red"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q:%s", got, want, script)
		}
	}
}

func TestTheOverlapRuleCanBeSwitchedBackOn(t *testing.T) {
	const script = `
		engine synod
		nodes 5
		clients 2
		off synod.quorums-meet
		option phase1-quorum 2
		option phase2-quorum 2
		for 2s
		at 100ms on synod.quorums-meet
		at 200ms partition n1 n2 | n3 n4 n5
		at 300ms request c1 via n1: propose 1 red
		at 300ms request c2 via n5: propose 1 blue
		at 1s heal all`
	const switchOn = "at 100ms on synod.quorums-meet"
	const afterAWrite = "at 0s request c1 via n1: propose 2 green\nat 99ms crash n2\n" + switchOn + "\nat 150ms restart n2"
	for _, script := range []string{script, strings.Replace(script, switchOn, afterAWrite, 1)} {
		got := responsesAfter(t, 300*ms, script)
		if want := []string{"slot 1: blue", "slot 1: blue"}; !slices.Equal(got, want) {
			t.Errorf("got %q, want %q:%s", got, want, script)
		}
	}
}

// N2 is asked for slot 1 while it proposes a value that it has found there. It is preempted, and then finds the slot empty.
func TestARequestDuringPhase2IsProposedInTheNextBallot(t *testing.T) {
	const script = `
		engine synod
		nodes 5
		clients 2
		latency 10ms jitter 0s
		option proposers 3
		option acceptors 28
		log n1 ballot 1.n1:
		log n3 ballot 1.n1: 1.n1 set x red
		for 2s
		at 1ms crash n1
		at 1020ms restart n1
		at 1030ms request c1 via n1: propose 1 green
		at 1050ms request c2 via n2: propose 1 blue
		at 1055ms crash n1
		at 1055ms crash n3
		at 1055ms pause c1 60s`
	for _, option := range []string{"", "option tell-learners on"} {
		if got, want := responsesAfter(t, 0, option+script), []string{"slot 1: blue"}; !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", option, got, want)
		}
	}
}
