package narrate_test

import (
	"math"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
)

// TestEveryActionIsTold plays every kind of action, and looks for its sentence in the feed.
func TestEveryActionIsTold(t *testing.T) {
	setups := map[string]string{
		"raft":  "nodes 3\nclients 1\nlatency 10ms jitter 0s disk 1ms\nat 1ms timeout n1\n",
		"kafka": "engine kafka\n",
	}
	played := map[scenario.ActionKind]bool{}
	for _, test := range []struct{ engine, actions, want string }{ // want is about the last action
		{"raft", "crash n2", "N2 crashes."},
		{"raft", "crash n2; restart n2", "N2 restarts"},
		{"raft", "timeout n2", "N2 timed out"},
		{"raft", "request c1: set x 1", "C1 requests"},
		{"raft", "cut n1 > n2", "from N1 to N2 is cut."},
		{"raft", "cut n1 > n2; heal all", "from N1 to N2 is healed."},
		{"raft", "partition n3", "The network is partitioned"},
		{"raft", "drop next AppendEntries n1 > n2", "it was dropped"},
		{"raft", "timeout n2; copy next RequestVote n2 > n3", "from N2 to N3 is duplicated"},
		{"raft", "hold next AppendEntries n1 > n2 9ms", "from N1 to N2 is delayed"},
		{"raft", "lie next AppendEntries-reply n2 > n1", "N2 lies"},
		{"raft", "latency 20ms", "Latency is now 20"},
		{"raft", "clock n2 offset 5ms drift 0", "N2's clock is now 5"},
		{"raft", "option heartbeat 40ms", "is now 40"},
		{"raft", "off raft.vote-once", "is switched off"},
		{"raft", "off raft.vote-once; on raft.vote-once", "is switched back on"},
		{"raft", "pause n2 50ms", "N2 is paused"},
		{"raft", "pause n2 5s; wake n2", "N2 wakes up"},
		{"raft", "wipe n2", "N2's disk is wiped."},
		{"raft", "add n4", "Added N4."},
		{"raft", "remove n3", "N3 is permanently gone"},
		{"raft", "operator: remove n3", "The operator asks N1"},
		{"raft", "lie n2 silent", "N2 now lies to everyone."},
		{"raft", "manual", "Delivery is now manual"},
		{"raft", "manual; automatic", "Delivery is automatic again."},
		{"raft", "manual; timeout n2; deliver next RequestVote n2 > n3", "N3 votes for N2"},
		{"raft", "manual; timeout n2; deliver-all", "N1 votes for N2"},
		{"raft", "manual; request c1 via n1: set x 1; pause n1 1s; retry c1", "C1 retries"},
		{"kafka", "stop n2", "is told to shut down cleanly."},
		{"kafka", "kill n2", "process is killed."},
	} {
		text := setups[test.engine]
		for i, line := range strings.Split(test.actions, "; ") {
			text += "at " + scenario.FormatSpan(consensus.Time(100+5*i)*consensus.Millisecond) + " " + line + "\n"
		}
		script, err := scenario.ParseFor(text, catalog.Known())
		if err != nil {
			t.Errorf("%s: %v", test.actions, err)
			continue
		}
		last := script.Actions[len(script.Actions)-1]
		played[last.Kind] = true

		sim := viewtest.Open(t, text).Until(last.At + 60*consensus.Millisecond)
		feed := narrate.Feed(sim.Run, sim.End(), narrate.FeedQuery{LinesBefore: 100})
		if got := viewtest.Plain(told(feed)); !strings.Contains(got, test.want) {
			t.Errorf("%s: the feed lacks %q:\n%s", test.actions, test.want, got)
		}
	}

	defaults := scenario.Defaults()
	for kind := range scenario.ActionKind(math.MaxUint8) {
		probe := scenario.Action{Kind: kind}
		if err := probe.Validate(&defaults); !played[kind] && (err == nil || err.Error() != "unknown action") {
			t.Errorf("no row plays an action of kind %d", kind)
		}
	}
}
