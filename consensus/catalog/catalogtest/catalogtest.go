// Package catalogtest helps tests that range over the catalog, or that play old links.
package catalogtest

import (
	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Setup returns the default setup for an algorithm, with enough nodes to fill its tiers. Five nodes would leave HDFS only two
// JournalNodes, so that every majority would include both.
func Setup(p *spec.Protocol) scenario.Setup {
	s := scenario.Defaults()
	s.Engine, s.Nodes = p.Name, max(s.Nodes, p.UsualNodes())
	return s
}

// EarlierEngine is the line of a script that runs the engine of KeepEarlierRaft.
const EarlierEngine = "engine raft epoch 77 world 1\n"

// KeepEarlierRaft adds a Raft of another epoch to the catalog. That Raft uses another seed for its timeouts, so its
// runs differ from the start. Call it from init.
func KeepEarlierRaft() {
	catalog.Earlier = append(catalog.Earlier, catalog.Row{Watch: catalog.WatchLogs, Algorithm: func() spec.Algorithm {
		a := raft.Algorithm()
		protocol := *a.Protocol
		protocol.Epoch = 77 // as in EarlierEngine
		a.Protocol = &protocol
		a.New = func(c consensus.Config) consensus.Engine {
			c.Seed++
			return raft.Algorithm().New(c)
		}
		return a
	}})
}

// ChangedModelLinks returns links that an earlier model of Kafka could have made, by what has changed since. Each differs
// from today's run.
func ChangedModelLinks() map[string]string {
	links := map[string]string{}
	// any order: the result is a map too.
	for change, lines := range map[string]string{
		"behavior": "",
		"option":   "option gone 1\n",
		"rule":     "off gone\n",
		"actions":  "at 100ms option gone 1\nat 100ms off gone\nat 200ms drop next Gone n1 > n2\nat 300ms operator: gone n1\n",
	} {
		script, err := scenario.ParseCanonical("engine kafka\n" + lines + "at 700ms crash n2\n")
		if err != nil {
			panic(err)
		}
		r := replay.Recording{
			Epochs: replay.Epochs{Engine: 1, World: 1}, Script: script, End: consensus.Second,
			Checks: make([]trace.Digest, len(script.Actions)), KnownDigits: replay.DigestDigits,
		}
		if links[change], err = r.Link(); err != nil {
			panic(err)
		}
	}
	return links
}
