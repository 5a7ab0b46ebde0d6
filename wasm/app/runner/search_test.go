package runner

import (
	"testing"

	"parley/internal/frame"
)

func TestAHuntGoesOnInStepsAndBeginsAgainWithAScript(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.Hunt{}, "no search has begun")
	begin := frame.Hunt{Script: "nodes 3\n"}
	first, second := v.send(begin).(frame.Hunted), v.send(frame.Hunt{}).(frame.Hunted)
	if first.Done || first.EventCount < eventsPerAnswer || second.EventCount < first.EventCount+eventsPerAnswer || second.RunCount <= first.RunCount {
		t.Errorf("the answers are %+v and %+v", first, second)
	}
	v.refused(frame.Hunt{Script: "engine loom\n"}, "loom")
	if again := v.send(begin); again != first {
		t.Errorf("a new hunt answers %+v, the first one %+v", again, first)
	}
	if wiping := v.send(frame.Hunt{Script: begin.Script + "at 1s wipe n1\n"}); wiping == first {
		t.Error("the hunt is the same, although its script wipes a disk")
	}
}

func TestAnExplorationGoesOnInStepsAndBeginsAgainWithAScript(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.Explore{}, "no search has begun")
	begin := frame.Explore{Script: "nodes 3\n"}
	first, second := v.send(begin).(frame.Explored), v.send(frame.Explore{}).(frame.Explored)
	if first.Done || first.Script != "" || first.StateCount < statesPerAnswer || second.StateCount <= first.StateCount {
		t.Errorf("the answers are %+v and %+v", first, second)
	}
	if again := v.send(begin); again != first {
		t.Errorf("a new exploration answers %+v, the first one %+v", again, first)
	}
}

func TestTheJudgeIsThatOfTheLatestEngine(t *testing.T) {
	v := newViewer(t)
	if got, refused := v.send(frame.Examine{Engine: "engine raft\n"}).(frame.Refused); refused {
		t.Fatal(got.Why)
	}
	v.refused(frame.Examine{Engine: "engine loom\n"}, "loom")
}
