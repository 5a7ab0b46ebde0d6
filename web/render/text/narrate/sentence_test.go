package narrate_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

// A cluster that refuses its quorums says so when it starts.
func TestQuorumsThatAreRefusedAtTheStartAreTold(t *testing.T) {
	r := viewtest.Open(t, "engine multipaxos\nnodes 3\noption phase1-quorum 1\noption phase2-quorum 1\n")
	r.Until(400 * ms)
	refused := 0
	for _, line := range narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 100, SeparatesNodes: true}) {
		if line.T == 0 && strings.Contains(line.Text, "rejects quorums of 1 for phase 1 and 1 for phase 2") {
			refused++
		}
	}
	if refused != 3 {
		t.Errorf("%d of 3 nodes tell that they refuse their quorums", refused)
	}
}

func TestSentencesNameTheRightNodesAndValues(t *testing.T) {
	r := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms)
	var said []string
	for i := range r.Run.Len() {
		said = append(said, viewtest.Plain(narrate.Sentence(r.Run, i)))
	}
	for _, want := range []string{ // the beginnings of sentences, in their order
		"3 nodes start.",
		"N2's election timeout expires.",
		"N2 writes 13 B to disk.",
		"N2 sends N1 RequestVote in term 1.",
		"RequestVote from N2 to N1 is duplicated: message 3 is a copy of message 1.",
		"RequestVote from N2 to N3 is delayed: it will arrive in 10 ms.",
		"RequestVote from N2 reaches N1.",
		"N1 sends N2 RequestVote reply (yes) in term 1.",
		"N2 knows that everything up to index 1 is committed.",
		"C2 requests “set x 1”.",
		"N1 redirects C2 to N2.",
		"C2 sends “set x 1” to N2.",
		"N2's log has C2's “set x 1” at index 2, from term 1.",
		"N2 will send N1 index 3 next, and knows that N1's log matches up to 2.",
		"N2 applies C2's “set x 1” at index 2.",
		"C2 gets a response from N2: “set x 1” returns “ok”.",
		"The link from N2 to N3 is cut.",
		"Loss is now 5% on the link from N1 to N3.",
		"Latency is now 20 ms between N3 and all other nodes.",
		"Disk write is now 2 ms at N1.",
		"Client timeout is now 1 s.",
		"N3's clock is now 2 ms ahead.",
		"“Heartbeat interval” is now 40 ms.",
		"The rule “One vote per term” is switched off",
		"The rule “One vote per term” is switched back on",
		"The link from N2 to N3 is healed.",
		"C1 is paused for 5 ms",
		"C1 wakes up",
		"The network is partitioned: N1 | N2 and N3.",
		"The partition heals.",
		"N3 crashes.",
		"N3 restarts with",
	} {
		i := slices.IndexFunc(said, func(s string) bool { return strings.HasPrefix(s, want) })
		if i < 0 {
			t.Errorf("%q is missing, or comes too early", want)
		}
		said = said[i+1:]
	}
	lost := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Loss })
	if got := narrate.Sentence(r.Run, lost); got != "AppendEntries from N2 to N3 is lost: the link is cut." {
		t.Errorf("the loss is described as %q", got)
	}
}

func TestTheLastActUpToAMoment(t *testing.T) {
	r := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms)
	for at, want := range map[consensus.Time]string{
		0: "No actions in this branch", 50*ms - 1: "At 5 ms: RequestVote from N2 to N3 is delayed", 50 * ms: "At 50 ms: C2 requests", 133 * ms: "At 133 ms: Client timeout",
	} {
		if got := viewtest.Plain(narrate.DescribeLastAction(r.Run, at)); !strings.HasPrefix(got, want) {
			t.Errorf("up to %v the last act is %q, want %q", at, got, want)
		}
	}
}
