package runner

import (
	"testing"

	"parley/internal/frame"
)

func TestACampaignGoesOnInStepsAndBeginsAgainWithAScript(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.Fuzz{}, "no search has begun")
	begin := frame.Fuzz{Script: "nodes 3\n"}
	first, second := v.send(begin).(frame.Fuzzed), v.send(frame.Fuzz{}).(frame.Fuzzed)
	if first.Done || first.EventCount < eventsPerAnswer || second.EventCount < first.EventCount+eventsPerAnswer || second.RunCount <= first.RunCount {
		t.Errorf("the answers are %+v and %+v", first, second)
	}
	v.refused(frame.Fuzz{Script: "engine loom\n"}, "loom")
	if again := v.send(begin); again != first {
		t.Errorf("a new hunt answers %+v, the first one %+v", again, first)
	}
	if wiping := v.send(frame.Fuzz{Script: begin.Script + "at 1s wipe n1\n"}); wiping == first {
		t.Error("the hunt is the same, although its script wipes a disk")
	}
}

func TestAModelCheckGoesOnInStepsAndBeginsAgainWithAScript(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.ModelCheck{}, "no search has begun")
	begin := frame.ModelCheck{Script: "nodes 3\n"}
	first, second := v.send(begin).(frame.ModelChecked), v.send(frame.ModelCheck{}).(frame.ModelChecked)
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
