package viewpoint

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

const ms = consensus.Millisecond

var algorithms = []string{"raft", "multipaxos", "synod", "caspaxos", "tendermint", "primary-backup"}

// simulate lets N1 lead and write x=1, and then applies more actions.
func simulate(t *testing.T, algorithm, actions string) *view.Run {
	return scenetest.Simulate(t, "engine "+algorithm+"\nnodes 5\nclients 2\nlatency 10ms jitter 0s patience 5s\n"+
		"at 1ms timeout n1\nat 100ms request c1 via n1: set x 1\n"+actions, 1200*ms)
}

func sceneOf(run *view.Run, stage scenario.Stage, at consensus.Time) view.Scene {
	return view.Scene{Run: run, Cursor: run.CursorAt(at), Stage: stage}
}

func TestACrashLooksLikeACutUntilAMessageArrives(t *testing.T) {
	// The isolated leader gets a request, so that its state differs in more than being up.
	const later = "at 500ms request c2 via n1: set y 2\nat 900ms heal all\nat 910ms request c1 via n1: set x 3\n"
	for _, algorithm := range algorithms {
		// A partition loses the messages in flight and a crash does not, so both happen when there are none.
		calm, fault := simulate(t, algorithm, ""), 450*ms
		for len(calm.State(calm.CountEventsUntil(fault)).Messages) > 0 {
			fault += ms
		}
		crash := simulate(t, algorithm, fmt.Sprintf("at %v crash n1\n", fault)+later)
		cut := simulate(t, algorithm, fmt.Sprintf("at %v partition n1 | n2 n3 n4 n5\n", fault)+later)
		for id := consensus.NodeID(2); id <= 5; id++ {
			news := 1200 * ms
			for i := cut.CountEventsUntil(900 * ms); i < cut.Len(); i++ {
				if e := cut.Event(i); e.Kind == trace.Deliver && e.Peer == 1 {
					news = min(news, e.T)
				}
			}
			seen := func(run *view.Run, at consensus.Time) string {
				s := sceneOf(run, scenario.NodeStage(id), at)
				return fmt.Sprintln(Headline(&s)) + scenetest.Printed(new(Picture), s)
			}
			for at := 450 * ms; at < news; at += 17 * ms {
				if a, b := seen(crash, at), seen(cut, at); a != b {
					i := 0
					for a[i] == b[i] {
						i++
					}
					t.Errorf("%s: %v can tell at %v:\ncrash: %.120s\ncut:   %.120s", algorithm, id, at, a[i:], b[i:])
					break
				}
			}
			if seen(crash, 1200*ms) == seen(cut, 1200*ms) {
				t.Errorf("%s: %v sees no difference after the network has healed", algorithm, id)
			}
		}
	}
}

func TestWhatANodeSees(t *testing.T) {
	for _, c := range []struct {
		algorithm string
		stage     scenario.Stage
		at        consensus.Time
		want, not string
	}{
		{"raft", "node", 15 * ms, "2 more nodes|1 vote, 3 needed|to everyone|nothing heard", "said yes"}, // the votes are in flight
		{"raft", "node2", 125 * ms, "voted for N1|not known to be committed|to N1|leader, you believe", "x = 1"},
		{"raft", "node", 200 * ms, "5 acks, 3 needed · x=1|x = 1|C1", "not known"},
		{"raft", "node2", 585 * ms, "haven't heard from N1|of silence|heartbeats", "down"},
		{"raft", "node", 600 * ms, "are down|x=1", "x = 1"},
		{"raft", "node", 700 * ms, "nothing heard|x=1", "C1"}, // a restart forgets the conversation
		{"raft", "node2", 150 * ms, "appends entry 3", "learns"},
		{"caspaxos", "node2", 400 * ms, "not known to be chosen", "needed"},
		{"synod", "node", 115 * ms, "1 promise, 3 needed", "said yes"},
	} {
		s := sceneOf(simulate(t, c.algorithm, "at 125ms request c2 via n1: set x 1\nat 455ms crash n1\nat 700ms restart n1\n"), c.stage, c.at)
		got := fmt.Sprintln(Headline(&s)) + scenetest.DescribeShapes(scenetest.Shapes(t, new(Picture), 1400, 800, s),
			func(s display.Shape) string { return s.Text })
		for want := range strings.SplitSeq(c.want, "|") {
			if !strings.Contains(got, want) || strings.Contains(got, c.not) {
				t.Errorf("%s, %s at %v: want %q and not %q in %s", c.algorithm, c.stage, c.at, want, c.not, got)
			}
		}
	}
}

func TestEveryAlgorithmAtEverySize(t *testing.T) {
	for _, algorithm := range algorithms {
		run := simulate(t, algorithm, "")
		for at := consensus.Time(0); at < 200*ms; at += 13 * ms {
			for _, size := range scenetest.Sizes {
				for _, stage := range []scenario.Stage{"node", "node2", "node9"} {
					scenetest.Check(t, algorithm, scenetest.Shapes(t, new(Picture), size[0], size[1], sceneOf(run, stage, at)), size[0], size[1])
				}
			}
		}
	}
}

func TestPeersAreLabeledWithTheirTiers(t *testing.T) {
	run := scenetest.Simulate(t, "engine kafka\nnodes 4\n", 100*ms)
	drawn := scenetest.Printed(new(Picture), sceneOf(run, scenario.NodeStage(3), 100*ms))
	if strings.Count(drawn, ">controller<") != 1 || strings.Count(drawn, ">broker<") != 2 {
		t.Errorf("want a controller and two brokers among the peers:\n%s", drawn)
	}
}

func TestASmallPictureShowsThePromises(t *testing.T) {
	s := sceneOf(simulate(t, "synod", ""), "node", 140*ms)
	for _, size := range [][2]float64{{800, 280}, {390, 390}} {
		labels := scenetest.LabelsOf(scenetest.Shapes(t, new(Picture), size[0], size[1], s))
		for _, turn := range knowledgeOf(&s).conversation(4) {
			if _, ok := labels[turn.label.Text]; !ok {
				t.Errorf("at %v, %q is missing", size, turn.label.Text)
			}
		}
	}
}

func TestASingleDecisionCountsDownOnlyRetries(t *testing.T) {
	run := scenetest.Simulate(t, "engine synod\nlatency 10ms jitter 0s\nat 1ms request c1 via n1: propose 1 red\n", 100*ms)
	for id, want := range map[consensus.NodeID]bool{1: true, 2: false} {
		printed := scenetest.Printed(new(Picture), sceneOf(run, scenario.NodeStage(id), 25*ms))
		if got := strings.Contains(printed, " left<"); got != want {
			t.Errorf("%v shows a countdown: %t, want %t", id, got, want)
		}
	}
}

func TestOnlyItsHolderSeesAHint(t *testing.T) {
	run := simulate(t, "quorum\npreset cassandra", "at 105ms crash n3\n")
	for id, want := range map[consensus.NodeID]bool{1: true, 2: false} {
		printed := scenetest.Printed(new(Picture), sceneOf(run, scenario.NodeStage(id), 500*ms))
		if got := strings.Contains(printed, "hint for N3"); got != want {
			t.Errorf("%v shows the hint: %t, want %t", id, got, want)
		}
	}
}

func TestOmittedKeysAreCounted(t *testing.T) {
	run := simulate(t, "raft", "at 200ms request c1: set a 1\nat 300ms request c1: set b 1\nat 400ms request c1: set c 1\n")
	for at, want := range map[consensus.Time]bool{390 * ms: false, 490 * ms: true} {
		labels := scenetest.LabelsOf(scenetest.Shapes(t, new(Picture), 1400, 800, sceneOf(run, "node", at)))
		if _, got := labels["+1"]; got != want {
			t.Errorf("at %v, a key is said to be omitted: %t", at, got)
		}
	}
}
