package inspect_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/trace"
	"parley/live/frame"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// NextResponseCheck returns the events that the worker has not seen. They stay the same until the worker has answered.
func TestUnknownVerdict(t *testing.T) {
	r := viewtest.Open(t, "engine raft\nnodes 3\nclients 1\nseed 1\nat 500ms request c1: set x 1\n").Until(consensus.Second)
	first, told, ok := r.Run.NextResponseCheck()
	applied := 0
	for _, m := range first.ClientEvents {
		if m.Kind == linearizability.Apply && m.Client.IsClient() {
			applied++
		}
	}
	if !ok || applied == 0 {
		t.Fatalf("the worker is told of %d moments, and of %d commands that were applied", len(first.ClientEvents), applied)
	}
	if again, same, _ := r.Run.NextResponseCheck(); !reflect.DeepEqual(again, first) || !reflect.DeepEqual(same, told) {
		t.Errorf("asked again, it is told %+v, not %+v", again, first)
	}
}

func TestTheVerdictNamesTheCheckThatReplacesLinearizability(t *testing.T) {
	const script = "engine gfs\nat 100ms request c1: append x\nat 500ms lie n2 invent\nat 600ms request c1: read\n"
	run := viewtest.Open(t, script).Until(consensus.Second).Run
	for at, want := range map[consensus.Time]string{400 * ms: "at its offset", 900 * ms: "has failed"} {
		if got := inspect.History(run, run.CursorAt(at), 10).Verdict; !strings.Contains(got, want) || !strings.Contains(got, "nor checked") {
			t.Errorf("at %v: %s", at, got)
		}
	}
	if !run.AllResponsesChecked() {
		t.Error("the page waits for a check that never runs")
	}
}

func TestOperationsOfClients(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	if got := inspect.Operations(s, s.CursorAt(299*ms), 10); len(got) != 0 {
		t.Errorf("before anybody asked: %+v", got)
	}
	wait := inspect.Operations(s, s.CursorAt(320*ms), 10)
	if len(wait) != 1 || wait[0].State != inspect.OpWaiting || wait[0].Outcome != "waiting" || wait[0].Command != "set x 3" || wait[0].DurationText != "20\u202fms" || wait[0].LastEvent != wait[0].InvokeEvent {
		t.Errorf("while it waits: %+v", wait)
	}
	all := inspect.Operations(s, r.End(), 10)
	if len(all) != 2 {
		t.Fatalf("operations %+v", all)
	}
	for i, want := range []struct{ command, result string }{{"set x 3", "ok"}, {"get x", "3"}} {
		o := all[i]
		if o.State != inspect.OpDone || o.Command != want.command || o.Outcome != want.result || o.Client != consensus.Client(1) || s.Event(o.LastEvent).Kind != trace.Response || s.Event(o.InvokeEvent).Kind != trace.Invoke {
			t.Errorf("operation %d is %+v", i, o)
		}
		if s.Command(o.Client, uint32(i+1)) != want.command {
			t.Errorf("command %d is %q", uint32(i+1), s.Command(o.Client, uint32(i+1)))
		}
	}
	if got := inspect.Operations(s, r.End(), 1); len(got) != 1 || got[0] != all[1] {
		t.Errorf("the last one is %+v", got)
	}
	if s.Command(consensus.Client(2), 1) != "" || s.Command(1, 1) != "" {
		t.Error("commands that are not there have a text")
	}
	if s := viewtest.Open(t, "nodes 3\nlog n2: 1 set x 1 | 2 set x 2\n"); s.Run.Command(consensus.Client(9), 202) != "set x 2" {
		t.Error("the command of an entry that a disk holds at the beginning has no text")
	}

	gone := viewtest.Open(t, "nodes 3\nseed 3\nat 1ms crash n2\nat 1ms crash n3\nat 10ms request c1 via n1: set x 1\n").Until(20_000 * ms)
	ops := inspect.Operations(gone.Run, gone.End(), 5)
	if len(ops) != 1 || ops[0].State != inspect.OpUnknown || ops[0].Outcome != "unknown" {
		t.Errorf("what a client gave up is %+v", ops)
	}
}

func TestTheWaitsOfAClientAreCutToAWindow(t *testing.T) {
	r := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms)
	answered := r.Run.Event(r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Response })).T
	for window, want := range map[[2]consensus.Time][]inspect.Wait{
		{0, 50 * ms}:             nil,
		{0, 200 * ms}:            {{From: 50 * ms, To: answered}},
		{60 * ms, 70 * ms}:       {{From: 60 * ms, To: 70 * ms}},
		{answered + 1, 200 * ms}: nil,
	} {
		if got := inspect.Waits(r.Run, consensus.Client(2), window[0], window[1]); !slices.Equal(got, want) {
			t.Errorf("in %v C2 waits %v, want %v", window, got, want)
		}
	}
	if other := inspect.Waits(r.Run, consensus.Client(1), 0, 200*ms); other != nil {
		t.Errorf("C1 waits %v", other)
	}
}

func TestAWrongResponseCountsFromItsEventOn(t *testing.T) {
	r := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms)
	response := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Response })
	_, progress, _ := r.Run.NextResponseCheck()
	r.Run.StoreVerdict(frame.ResponsesChecked{Anomalies: []linearizability.Anomaly{{ResponseEvent: uint32(response)}}}, progress)
	for events, want := range map[int]int{response: 0, response + 1: 1} {
		if shown := inspect.History(r.Run, r.Run.CursorAfter(events), 9).Anomalies; len(shown) != want {
			t.Errorf("after %d events %v is shown, want %d", events, shown, want)
		}
	}
	if broken, _ := narrate.FirstViolation(r.Run); broken.Event != response {
		t.Errorf("the first broken promise is %+v", broken)
	}
	if err := r.Run.AddEvents(uint32(response), []trace.Event{*r.Run.Event(response)}, 0, nil); err != nil || r.Run.AllResponsesChecked() {
		t.Errorf("the verdict outlives a fork: %v", err)
	}
}

func TestQuorumWriteIsLostOnlyIfNoReplicaHasIt(t *testing.T) {
	for fault, want := range map[string][2]string{
		"cut n1 > n3":                   {"", "stale read"},
		"clock n2 offset 1s drift 0ppm": {"but lost", "inconsistent"},
	} {
		run, end := viewtest.Play(t, "engine quorum\nnodes 3\nclients 2\nseed 1\noption read-level one\nfor 300ms\nat 0s "+fault+`
at 0s request c1 via n2: set x old
at 100ms request c1 via n1: set x new
at 200ms request c2 via n3: get x`)
		for i, problem := range want {
			if got := inspect.LastExchange(&view.Scene{Run: run, Cursor: run.CursorAt(end)}, consensus.Client(i+1)).Problem; got != problem {
				t.Errorf("%s: C%d is labeled %q, want %q", fault, i+1, got, problem)
			}
		}
	}
}

func TestCommandsOfLogLinesHaveNoClient(t *testing.T) {
	run := viewtest.Open(t, "nodes 3\nclients 8\nlog n2: 1 set x 1\nat 1ms request c8: set y 2\n").Until(10 * ms).Run
	fromLog := wording.EntryText(run, consensus.Client(9), 101)
	requested := wording.EntryText(run, consensus.Client(8), 1)
	if fromLog != "“set x 1”" || requested != "C8's “set y 2”" {
		t.Errorf("the entries are %s and %s", fromLog, requested)
	}
}
