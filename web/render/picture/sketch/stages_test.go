package sketch_test

import (
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/chain"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/picture/spans"
)

const (
	fence  = "at 470ms service fenced\nat 480ms wake c1\n"
	unlock = "at 100ms off tendermint.lock\nat 110ms timeout n2 3\nat 120ms timeout n1 3\nat 400ms request c2 via n2: set y 1\n"

	// rivals has C1 renew its session at a primary that has been replaced.
	rivals = `engine primary-backup
machine lock
nodes 3
clients 2
latency 10ms jitter 0s
service open
option failover-timeout 60s
at 1ms timeout n1
at 20ms request c1 via n1: session c1
at 50ms request c2 via n1: session c2
at 100ms request c1 via n1: lock report c1
at 150ms request c1 via n1: session c1 for 500
at 200ms partition n1
at 201ms timeout n2
at 400ms request c1 via n1: session c1 for 5000
at 700ms request c1 via n1: lock report c1
at 900ms request c2 via n2: lock report c2
`
)

// lessonRun plays a lesson's script, with more actions, for three seconds. Without a name, they are the whole script.
func lessonRun(t *testing.T, name, actions string) *view.Run {
	if name == "" {
		return scenetest.Simulate(t, actions, 3*consensus.Second)
	}
	script, err := os.ReadFile("../../../../content/lessons/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return scenetest.Simulate(t, string(script)+actions, 3*consensus.Second)
}

func TestPicturesTellTheStory(t *testing.T) {
	for _, c := range []struct {
		stage        picture.Stage
		run, actions string
		ms           consensus.Time
		shows, hides string // whole labels, separated by |
	}{
		{new(spans.Spans), "lock/run", "", 280, "holds the lock|paused|Alice’s write", "lease expired"},
		{new(spans.Spans), "lock/run", "", 620, "token 1 from N1|paused|lease expired|token 2 from N1|Bob’s write|overwrites Bob’s", "two holders"},
		{new(spans.Spans), "lock/again", fence, 500, "fenced|token 1: rejected", "overwrites Bob’s"},
		{new(spans.Spans), "", rivals, 710, "waits for a renewal", "two holders"},
		{new(spans.Spans), "", rivals, 950, "token 1 from N1|token 2 from N2|renewed by N1|two holders", "lease expired"},
		{new(spans.Spans), "", rivals, 890, "N2 thinks it expired", "lease expired"},
		{new(spans.Spans), "paxos-duel/run", "", 50, "prepare 2.N1|accept 1.N5 blue|2.N1", "3.N5"},
		{new(spans.Spans), "paxos-duel/run", "", 70, "accept 1.N5 blue: rejected|accept 2.N1 red: rejected|3.N5", "chosen"},
		{new(spans.Spans), "paxos-duel/run", "at 230ms crash n1\n", 300, "down|red|chosen", "waiting"},
		{new(chain.Chain), "tendermint-lock/run", "", 54, "x=blue|1 of 4 decided|locked|unheard|no block", "x=red"},
		{new(chain.Chain), "tendermint-lock/run", "at 61ms partition n3\n", 62, "cut off", "unheard"},
		{new(chain.Chain), "tendermint-lock/run", "", 126, "x=blue|x=red|locked|votes nil|proposed", "Two blocks decided at one height"},
		{new(chain.Chain), "tendermint-lock/again", unlock, 900, "x=blue|1 of 4 decided|x=red|3 of 4 decided|Two blocks decided at one height", "locked"},
	} {
		t.Run(fmt.Sprint(c.run, "@", int(c.ms)), func(t *testing.T) {
			s := scenetest.SceneAt(lessonRun(t, c.run, c.actions), c.ms*consensus.Millisecond)
			for _, size := range [][2]float64{{956, 546}, {390, 199}} {
				var labels []string
				for _, shape := range scenetest.Shapes(t, c.stage, size[0], size[1], s) {
					if shape.Op == display.OpLabel {
						labels = append(labels, shape.Text)
					}
				}
				for label := range strings.SplitSeq(c.shows, "|") {
					if !slices.Contains(labels, label) {
						t.Errorf("at %v, %q is not among %q", size, label, labels)
					}
				}
				if slices.Contains(labels, c.hides) {
					t.Errorf("at %v, the picture shows %q", size, c.hides)
				}
			}
		})
	}
}

// A figure can pair any stage with any run, and reuses the stage while it seeks.
func TestStagesSeekInAnyRun(t *testing.T) {
	runs := []*view.Run{lessonRun(t, "", rivals), lessonRun(t, "tendermint-lock/again", unlock)}
	for _, engine := range []string{"raft", "synod", "caspaxos", "tendermint", "raft\nmachine lock\nservice open"} {
		runs = append(runs, scenetest.Simulate(t, strings.Replace(scenetest.Troubled, "raft", engine, 1), 2500*consensus.Millisecond))
	}
	for _, newStage := range []func() picture.Stage{func() picture.Stage { return new(spans.Spans) }, func() picture.Stage { return new(chain.Chain) }} {
		reused := newStage()
		for _, run := range runs {
			for i, size := range scenetest.Sizes {
				s := scenetest.SceneAt(run, consensus.Time(i*800%2500)*consensus.Millisecond)
				name := fmt.Sprintf("%T of %s at %v", reused, run.Protocol.Name, s.Cursor)
				got := scenetest.Shapes(t, reused, size[0], size[1], s)
				scenetest.Check(t, name, got, size[0], size[1])
				if !reflect.DeepEqual(got, scenetest.Shapes(t, newStage(), size[0], size[1], s)) {
					t.Errorf("%s: seeking and playing differ", name)
				}
			}
		}
	}
}

func TestTasksCanTapWhatTheyNeed(t *testing.T) {
	for _, c := range []struct {
		stage   picture.Stage
		run     string
		targets map[string]consensus.NodeID
	}{
		{new(spans.Spans), "lock/again", map[string]consensus.NodeID{"Alice": consensus.Client(1), "report": consensus.Service}},
		{new(spans.Spans), "paxos-duel/run", map[string]consensus.NodeID{"N1": 1, "N3": 3, "N5": 5}},
		{new(chain.Chain), "tendermint-lock/again", map[string]consensus.NodeID{"N1": 1, "N2": 2}},
	} {
		s := scenetest.SceneAt(lessonRun(t, c.run, ""), 200*consensus.Millisecond)
		labels := scenetest.LabelsOf(scenetest.Shapes(t, c.stage, 390, 199, s))
		for label, want := range c.targets {
			if at := labels[label].Operands; at == nil || c.stage.Pick(display.Pt(at[0], at[1]), 22).Node != want {
				t.Errorf("%s: tapping %q does not pick %v", c.run, label, want)
			}
		}
	}
}
