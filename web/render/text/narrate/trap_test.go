package narrate_test

import (
	"testing"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/text/narrate"
)

func TestSummaryOfATrap(t *testing.T) {
	protocol := viewtest.Open(t, "").Run.Protocol
	const stack = "\nunreachable\n\tabort\n\tstep"
	for _, c := range []struct{ report, what, where string }{
		{"panic: no leader\n\ngoroutine 1 [running]:\nruntime.gopanic()\n\t/go/src/runtime/panic.go:9 +0x1\nmain.step()\n\t/my raft/raft.go:63 +0x2\nmain.main()\n\t/my raft/main.go:7" + stack, "panic: no leader", " at raft.go:63"},
		{"fatal error: out of memory" + stack, "fatal error: out of memory", ""},
		{"panicked at src/raft.rs:12:5:\nindex out of bounds\nnote: run with a backtrace" + stack, "index out of bounds", " at src/raft.rs:12:5"},
		{"term 3\nvoted\ndivide by zero\n\tstep", "divide by zero", ""},
		{"", "", ""},
	} {
		run := new(view.Run)
		run.Open(protocol, nil, scenario.Setup{Nodes: 1}, presenter.For)
		crash := trace.Event{Kind: trace.Crash, Node: 1, Sub: trace.CrashTrapped, D: 1}
		if err := run.AddEvents(0, []trace.Event{crash}, 0, []string{"", c.report}); err != nil {
			t.Fatal(err)
		}
		want := "N1's implementation crashed" + c.where + ". The error is “" + c.what + "”."
		if got := viewtest.Plain(narrate.Sentence(run, 0)); got != want {
			t.Errorf("%q: %q, want %q", c.report, got, want)
		}
	}
}
