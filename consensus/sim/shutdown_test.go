package sim_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// N1 needs 30 ms to stop, and may take 100 ms. Its last step writes for 10 ms, and says goodbye.
func TestStopsAndKills(t *testing.T) {
	const stopped, killed = "send 40ms, stop 40ms", "send 10ms, kill 10ms"
	for script, expected := range map[string]string{
		"0s stop n1":                                               stopped,
		"0s kill n1":                                               killed,
		"0s stop n1; 0s stop n1":                                   "refused 0s, " + stopped,
		"0s kill n1; 0s kill n1; 0s pause n1 1s":                   "refused 0s, refused 0s, " + killed,
		"0s crash n1; 0s stop n1; 0s kill n1":                      "crash 0s, refused 0s, refused 0s",
		"0s stop n1; 0s kill n1":                                   killed,
		"0s stop n1; 35ms kill n1":                                 stopped,
		"0s stop n1; 35ms crash n1":                                "crash 35ms, write-lost 35ms",
		"0s stop n1; 0s restart n1":                                stopped + ", boot 40ms",
		"0s stop n1; 0s restart n1; 0s kill n1":                    killed + ", boot 10ms",
		"0s stop n1; 0s restart n1; 5ms crash n1":                  "crash 5ms",
		"0s stop n1; 5ms crash n1; 5ms restart n1":                 "crash 5ms, boot 5ms",
		"0s pause n1 50ms; 0s stop n1":                             "wake 50ms, send 90ms, stop 90ms",
		"0s pause n1 200ms; 0s stop n1":                            "send 110ms, kill 110ms",
		"0s pause n1 50ms; 0s stop n1; 0s kill n1":                 killed,
		"0s stop n1; 0s pause n1 1s; 50ms kill n1":                 "send 60ms, kill 60ms", // the expired timer is never handled
		"0s option size 1; 5ms kill n1":                            "send 20ms, kill 20ms", // during a write
		"0s manual; 0s stop n1; 200ms timeout n1":                  "send 210ms, stop 210ms",
		"0s pause n1 1s; 0s stop n1; 40ms manual; 240ms automatic": "send 310ms, kill 310ms",
	} {
		protocol, setup := echoProtocol, quietSetup(2, 0)
		protocol.StopLimit, setup.Parameters[scenario.DiskTime] = 100*ms, int64(10*ms)
		h := handPlayedWith(t, sim.Config{Setup: setup, Algorithm: spec.Algorithm{Protocol: &protocol}})
		h.until(0)
		h.play = func(k *sim.Work, out *consensus.Effects) {
			switch k.Input.Kind {
			case consensus.InputConfigure:
				out.Write = []byte{1}
			case consensus.InputStop:
				out.SetTimer(0, 30*ms)
			case consensus.InputTimer:
				out.Halt()
				fallthrough
			case consensus.InputKill:
				out.Write, out.AsyncWrite = []byte{1}, true
				ping(2, "bye")(out)
			}
		}
		for line := range strings.SplitSeq(script, "; ") {
			h.schedule("at " + line)
		}
		var got []string
		for _, e := range only(h.until(2*consensus.Second), trace.Send, trace.Crash, trace.Boot, trace.Wake, trace.WriteLost, trace.Refused) {
			name := e.Kind.String()
			if e.Kind == trace.Crash {
				name = trace.ExitNames[e.Exit()]
			}
			got = append(got, name+" "+e.T.String())
		}
		if got := strings.Join(got, ", "); got != expected {
			t.Errorf("%s: got %s, want %s", script, got, expected)
		}
	}
}

func TestAnEngineHaltsWithoutASignal(t *testing.T) {
	h := handPlayed(t, quietSetup(2, 0))
	h.atStart(1, (*consensus.Effects).Halt)
	want(t, only(h.until(ms), trace.Crash), "crash N1 0s")
}

// stoppingForever returns a run in which N1 was told to stop at 0 s, and will be killed at 100 ms. Each of its steps writes
// for 10 ms, and sets a timer for 95 ms.
func stoppingForever(t *testing.T) *hand {
	protocol, setup := echoProtocol, quietSetup(2, 0)
	protocol.StopLimit, setup.Parameters[scenario.DiskTime] = 100*ms, int64(10*ms)
	h := handPlayedWith(t, sim.Config{Setup: setup, Algorithm: spec.Algorithm{Protocol: &protocol}})
	h.until(0)
	h.play = func(_ *sim.Work, out *consensus.Effects) {
		out.Write = []byte{1}
		out.SetTimer(0, 95*ms)
	}
	h.schedule("at 0s stop n1")
	h.until(50 * ms)
	return h
}

func TestLookaheadPromisesNoInputThatAKillWouldPrevent(t *testing.T) {
	if work := stoppingForever(t).w.Lookahead(nil, consensus.Second); len(work) > 0 {
		t.Errorf("foreseen: %+v", work)
	}
}

func TestAKillCancelsTheTimeLimitOfAStop(t *testing.T) {
	h := stoppingForever(t)
	h.schedule("at 95ms kill n1")
	want(t, only(h.until(consensus.Second), trace.Signal), "signal N1 95ms")
}
