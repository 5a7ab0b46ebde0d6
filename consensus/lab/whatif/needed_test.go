package whatif

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus/sim"
	"parley/internal/phrase"
)

// causesOf returns what the first row says about the faults of a script, and the number of replays that this took.
func causesOf(script string) (text string, replays int) {
	table := must(Advise(parse(script)))
	for len(table.Rows) == 0 || table.inquiry.remaining() > 0 {
		must(table.Advance())
	}
	return phrase.English(strings.Join(table.Rows[0].Causes, "\n")), table.inquiry.tried
}

func TestTheFaultsThatAnOutageNeeded(t *testing.T) {
	const three = "nodes 3\npace 5/s\nfor 12s\nat 10ms timeout n1\n"
	const majorityDown = "at 6s crash n2\nat 7s crash n3\nat 9s restart n2\n"

	var hiccups string
	for i := range 8 {
		hiccups += fmt.Sprintf("at %dms pause n3 10ms\n", 1000+100*i)
	}

	for _, test := range []struct {
		name, script, want string
		replays            int
	}{
		{"a disk that gets slower, a flapping link, and an upgrade that changes only the total", `
preset etcd
nodes 5
hosts a1 a2 b1 b2 z1
clients 3
latency 1ms jitter 200us
patience 5s
pace 5/s
for 50s
at 10ms timeout a1
at 2s disk z1 2s
at 4s disk z1 3s
at 6s operator: transfer a2
at 7s crash a1
at 9s restart a1
at 15s every 15s until 35s cut a1 a2 <> b1 b2
at 23s every 15s until 40s heal all
at 45s disk z1 200us
`, "Without the slow disk of z1 (N5): no outage.\nWithout the flapping link a1 (N1), a2 (N2) ↔ b1 (N3), b2 (N4): no outage.", 4},

		{"each crash of a node is a fault, and its removal while it is down is not",
			three + "at 2s crash n3\nat 3s restart n3\nat 6s crash n2\nat 6s remove n2\nat 7s crash n3\nat 9s restart n3\n",
			"Without the crash of N2: no outage.\nWithout the crash of N3 at 7s: no outage.", 3},
		{"one repair for two faults, and a fault after the outage",
			"preset etcd\n" + three + "at 2s cut n1 <> n2\nat 3s partition n3\nat 5s heal all\nat 8s pause n3 1s\n",
			"Without the cut N1 ↔ N2: no outage.\nWithout the isolation of N3: no outage.", 3},
		{"either fault is enough", three + "at 2s crash n2\nat 2s crash n3\nat 2s crash n1\n", "", 3},
		{"the load and a refused action are no faults", three + "at 1s pace 10/s\nat 1s restart n1\nat 2s loss 100%\n", "", 0},
		{"no outage", three + "at 2s crash n2\nat 3s restart n2\nat 5s crash n3\n", "", 0},
		{"too many faults", three + hiccups + majorityDown,
			"Without the crash of N2: no outage.\nWithout the crash of N3: no outage.\nThe 8 faults nearest to the outage were tried; 2 more went untried.", 8},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got, replays := causesOf(test.script); got != test.want || replays != test.replays {
				t.Errorf("after %d replays:\n%s\nwant, after %d:\n%s", replays, got, test.replays, test.want)
			}
		})
	}
}

// The crashes stop a load that would otherwise fill the run.
func TestAReplayThatIsCutShortClearsNoFault(t *testing.T) {
	sim.ShrinkEventLimit(t, 10_000)
	got, _ := causesOf("nodes 3\npace 20/s\nfor 30s\nat 10ms timeout n1\nat 1s crash n2\nat 1s crash n3\n")
	want := "The replay without the crash of N2 reached its limit, so it shows nothing.\nThe replay without the crash of N3 reached its limit, so it shows nothing."
	if got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
