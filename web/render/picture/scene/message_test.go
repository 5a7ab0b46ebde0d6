package scene

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/render/text/wording"
)

func TestMessagesSayWhatTheyCarry(t *testing.T) {
	for _, c := range []struct {
		script       string
		loud, absent []string
	}{
		{"at 400ms request c1: set x 2", []string{"vote?", "yes", "append no-op", "set x 2", "append x=2", "ack", "ok"}, []string{"heartbeat", "append"}},
		{
			"nodes 3\nat 0s timeout n1\nat 99ms crash n3\nat 100ms request c1: set x 1\nat 200ms request c1: set x 2\nat 400ms restart n3",
			[]string{"no", "append 2 entries"}, nil,
		},
		{"option parallel-write 1\ndisk 5ms\nat 400ms request c1: set x 2", []string{"append x=2"}, nil},
		{
			"nodes 3\noption snapshot-every 2\noption snapshot-piece 32\nat 0s timeout n1\nat 99ms crash n3\nat 100ms request c1: set x 1\n" +
				"at 200ms request c1: set y 2\nat 300ms request c1: set z 3\nat 400ms restart n3",
			[]string{"snapshot 1/2", "snapshot 2/2"}, []string{"snapshot"},
		},
		{"at 0s timeout n1\nat 99ms lie n1 two-faced to n2\nat 100ms request c1 via n1: set x 2", []string{"append x=2", "append x=red"}, nil},
		{
			"engine synod\nclients 2\nat 0s request c1 via n1: propose 1 red\nat 42ms crash n1\nat 60ms request c2 via n5: propose 1 blue",
			[]string{"prepare 1.N1", "promise 1.N1", "accept 1.N1 · red", "accepted 1.N1 · red", "promise 2.N5 · red", "chosen · red"},
			[]string{"accept 2.N5 · blue", "accept 1.N1", "accept 2.N5"},
		},
		{"engine synod\nclients 2\nat 0s request c2 via n5: set x 2\nat 5ms request c1 via n1: set x 1", []string{"prepare 1.N1", "no: promised 1.N5"}, []string{"no: promised 1.N1"}},
		{"engine caspaxos\nclients 2\nat 0s request c2 via n5: set x 2\nat 5ms request c1 via n1: set x 1", []string{"prepare 1.N1", "no: promised 1.N5"}, []string{"no: promised 1.N1"}},
		{"engine multipaxos\nat 0s timeout n1\nat 500ms request c1: set x 2", []string{"prepare 1.N1", "accept 1.N1 · x=2", "accepted 1.N1 · x=2"}, []string{"heartbeat"}},
		{
			"engine tendermint\nnodes 4\nat 0s lie n1 two-faced to n2\nat 0s request c1: set x blue",
			[]string{"forward x=blue", "propose x=blue", "prevote x=blue", "precommit x=blue", "prevote red"}, []string{"prevote", "status"},
		},
		{"engine primary-backup\nat 400ms request c1: set x 2", []string{"copy x=2", "ack"}, []string{"heartbeat"}},
	} {
		run := scenetest.Simulate(t, c.script, consensus.Second)
		var labels []string
		for i := range run.Len() {
			if e := run.Event(i); e.Kind == trace.Send && !run.IsHeartbeat(e.ID) && !slices.Contains(labels, wording.SentLabel(run, e.ID).Text) {
				labels = append(labels, wording.SentLabel(run, e.ID).Text)
			}
		}
		for _, label := range slices.Concat(c.loud, c.absent) {
			if has := slices.Contains(labels, label); has != slices.Contains(c.loud, label) {
				t.Errorf("%s\nthe label %q: %v; the labels are %q", c.script, label, has, labels)
			}
		}
	}
}

func TestClientsShowWhatTheyAskedAndWereTold(t *testing.T) {
	run := scenetest.Simulate(t, `engine primary-backup
machine bank
nodes 2
clients 2
names Alice Bob
option failover-timeout 60ms
option heartbeat 20ms
at 1ms timeout n1
at 120ms crash n2
at 130ms request c1 via n1: transfer alice bob 50
at 170ms crash n1
at 180ms restart n2
at 300ms request c2 via n2: balance bob`, consensus.Second)
	bank, _ := catalog.Machine("bank")
	run.CheckResponses(bank)
	for at, want := range map[consensus.Time][]string{
		135: {"Alice", "Bob", "pay Bob 50 …"},
		200: {"pay Bob 50: ok"},
		299: {"pay Bob 50: ok"},
		400: {"pay Bob 50: ok", "but missing", "balance: 100", "stale read", "client Bob, balance, 100, stale read"},
	} {
		var said []string
		for _, shape := range Draw("ring", view.Scene{Run: run, Cursor: run.CursorAt(at * consensus.Millisecond)}, 390, 300).Shapes {
			said = append(append(said, shape.Text), shape.Attributes...)
		}
		for _, text := range want {
			if !slices.Contains(said, text) {
				t.Errorf("at %d ms the ring does not say %q", at, text)
			}
		}
		if at < 300 && slices.Contains(said, "but missing") {
			t.Errorf("at %d ms the ring gives away what happens later", at)
		}
	}
}
