package playback_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

const election = "at 0s timeout n1\n"

func TestLegsCoverTheirStretchWithinTheLongestWait(t *testing.T) {
	for script, end := range map[string]consensus.Time{election: 1000 * ms, "pace 100/s\n": 3000 * ms, "latency 1s\npace 1/s\n": 20_000 * ms} {
		legs, ok := playback.PlanLegs(viewtest.Open(t, script).Until(end).Run, 5*ms, end)
		at, total := 5*ms, consensus.Duration(0)
		for _, l := range legs {
			if l.From != at || l.To <= at || l.RealTime <= 0 {
				t.Fatalf("at %d the leg is %+v", at, l)
			}
			at, total = l.To, total+l.RealTime
		}
		if at != end || total > playback.WaitMax || ok != (script == election) {
			t.Errorf("%sthe legs end at %d and take %d; a reader can follow: %t", script, at, total, ok)
		}
	}
	legs, _ := playback.PlanLegs(viewtest.Open(t, election).Until(100*ms).Run, 5*ms, 10*ms)
	if len(legs) != 1 || legs[0] != (playback.Leg{From: 5 * ms, To: 10 * ms, RealTime: 500 * ms}) {
		t.Errorf("a message in flight is played as %v", legs)
	}
}

func TestThePacerHurriesOnlyTowardProgress(t *testing.T) {
	const waits = "at 300ms crash n2\nat 400ms request c1 via n2: set x 1\n"
	const stuck = waits + "at 400ms crash n3\nat 400ms crash n4\n"
	for name, c := range map[string]struct {
		scripts []string
		hurries bool
	}{
		"idle":                     {[]string{""}, false},
		"a client waits":           {[]string{waits}, true},
		"a timeout beyond the end": {[]string{"at 0s patience 9s\n" + waits}, true},
		"futile retransmissions":   {[]string{"at 100ms crash n5\nat 100ms request c1 via n1: set y 1\n" + waits}, true},
		"no quorum":                {[]string{stuck}, false},
		"a repair ahead":           {[]string{stuck + "at 1500ms restart n3\n"}, true},
		"beside an idle run":       {[]string{"", waits}, true},
		"beside a busy run":        {[]string{waits, "at 0s pace 100/s\n"}, false},
	} {
		var runs []*view.Run
		for _, script := range c.scripts {
			runs = append(runs, viewtest.Open(t, election+script).Until(2000*ms).Run)
		}
		p := playback.Pacer{Runs: runs, Speed: playback.SpeedDefault, End: 2000 * ms}
		atOnce, inFrames := p.Advance(500*ms, 1000*ms), 500*ms
		for range 100 {
			inFrames = p.Advance(inFrames, 10*ms)
		}
		if atOnce > 600*ms != c.hurries || max(atOnce-inFrames, inFrames-atOnce) > ms/100 {
			t.Errorf("%s: a second leads from 500ms to %v, or to %v frame by frame", name, atOnce, inFrames)
		}
	}
}

func TestThePacerLeavesTimeToLoseAWrite(t *testing.T) {
	const (
		alone = "engine kafka\nmachine kv\nnodes 4\nclients 2\noption min.insync.replicas 1\nat 100ms crash n3\nat 100ms crash n4\n"
		write = "at 2s request c1 via n2: set x 1\n"
		later = "at 4.9s restart n3\n"
	)
	for name, c := range map[string]struct {
		script   string
		from, to consensus.Time // the range of where ten seconds lead from 2.1s
	}{
		"only the flush lies ahead": {alone + write, 2200 * ms, 2590 * ms},
		"a repair lies ahead":       {alone + write + later, 2590 * ms, 2610 * ms},
		"nothing is at risk":        {alone + later, 4900 * ms, 9000 * ms},
		"the write is flushed":      {"option log.flush.interval.ms 1ms\n" + alone + write + later, 4900 * ms, 9000 * ms},
	} {
		p := playback.Pacer{Runs: []*view.Run{viewtest.Open(t, c.script).Until(6000 * ms).Run}, Speed: playback.SpeedDefault, End: 6000 * ms}
		if got := p.Advance(2100*ms, 10*consensus.Second); got < c.from || got > c.to {
			t.Errorf("%s: ten seconds lead to %v, want %v to %v", name, got, c.from, c.to)
		}
	}
}

func TestRunsAreAtRestWhileOnlyHeartbeatsMove(t *testing.T) {
	const crash = 400 * ms
	idle := viewtest.Open(t, election).Until(1000 * ms).Run
	busy := viewtest.Open(t, election+"at 200ms request c1 via n1: set x 1\nat 400ms crash n1\n").Until(1000 * ms).Run
	alone := playback.Pacer{Runs: []*view.Run{idle}, Speed: playback.SpeedDefault, End: 1000 * ms}
	both := playback.Pacer{Runs: []*view.Run{idle, busy}, Speed: playback.SpeedDefault, End: 1000 * ms}
	for at := 150 * ms; at <= 1000*ms; at += ms { // up to the very end, where a room always is
		if !alone.IsAtRest(at) {
			t.Fatalf("an idle cluster is not at rest at %v", at)
		}
	}
	for at, want := range map[consensus.Time]bool{
		5 * ms: false, 190 * ms: true, 205 * ms: false, crash - 5*ms: true, crash - ms: false, crash + ms: false, crash + 50*ms: true,
	} {
		if got := both.IsAtRest(at); got != want {
			t.Errorf("IsAtRest(%v) = %t, want %t", at, got, want)
		}
	}
}
