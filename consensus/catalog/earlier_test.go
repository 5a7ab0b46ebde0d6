package catalog_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

// A script that asks for an epoch which this program does not have is refused, and never runs with another one.
func TestAnEpochThatIsNotKept(t *testing.T) {
	for _, line := range []string{"engine raft epoch 999 world 1\n", "engine raft epoch 1 world 999\n"} {
		s, err := scenario.ParseFor(line, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := catalog.Start(s); err == nil {
			t.Errorf("%q runs", line)
		}
		if setup := scenario.Defaults(); catalog.PinEpochs(&setup, s.Setup.EarlierEpochs) || setup.UsesEarlierEpochs() {
			t.Errorf("a setup was pinned to %s", s.Setup.EarlierEpochs)
		}
	}
}

// A node leads while it is far behind, accepts a value, and crashes. Since epoch 2 it still has the value afterwards.
func TestLeaderFarBehindKeepsItsDisk(t *testing.T) {
	const script = `
nodes 3
clients 4
pace 500/s
latency 1ms
jitter 0s
at 1ms crash n3
at 1ms timeout n1
at 4s crash n1
at 4s restart n3
at 4001ms timeout n3
at 4002ms timeout n3
at 4010ms request c1 via n3: set x 1
at 4030ms crash n3
at 4031ms restart n3
`
	for engine, wantsAll := range map[string]bool{"engine multipaxos": true, "engine multipaxos epoch 1 world 1": false} {
		s, err := scenario.ParseFor(engine+script, catalog.Known())
		if err != nil {
			t.Fatal(err)
		}
		w, err := catalog.Start(s)
		if err != nil {
			t.Fatal(err)
		}
		w.RunUntil(4031*consensus.Millisecond-1, 0)
		before := len(w.Disk(3))
		w.RunUntil(4040*consensus.Millisecond, 0)
		if after := len(w.Disk(3)); after >= before != wantsAll {
			t.Errorf("%s: the disk has %d bytes before the restart, and %d after it", engine, before, after)
		}
	}
}
