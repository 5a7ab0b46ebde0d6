package catalog_test

import (
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

func TestRealValuesAreAccepted(t *testing.T) {
	for _, script := range []string{
		"engine kafka\noption broker.session.timeout.ms 90000\noption replica.lag.time.max.ms 120000\noption replica.fetch.wait.max.ms 1000",
		"engine hdfs\noption dfs.qjournal.write-txns.timeout.ms 90000",
		"engine redis\noption failover-timeout 900000\noption repl-timeout 300\noption min-replicas-max-lag 0",
		"engine zab\noption init-limit 100s",
	} {
		if _, err := scenario.ParseFor(script, catalog.Known()); err != nil {
			t.Errorf("%q: %v", script, err)
		}
	}
}

func TestShortenedTimeoutsLeadToThePresetWithTheRealOnes(t *testing.T) {
	const session, write = "\noption ha.zookeeper.session-timeout.ms 5000", "\noption dfs.qjournal.write-txns.timeout.ms 60000"
	for script, want := range map[string]string{
		"engine raft": "", "engine hdfs": "hadoop", "engine hdfs" + session: "hadoop", "engine hdfs" + session + write: "",
		"engine hdfs\npreset hadoop": "", "engine kafka": "kafka", "engine kafka\npreset kafka": "",
		"engine redis": "redis", "engine redis\npreset redis": "", "engine zab": "zookeeper", "engine zab\npreset zookeeper": "",
		"engine tendermint": "cometbft", "engine tendermint\npreset cometbft": "",
		"engine quorum\npreset cassandra": "cassandra-defaults", "engine quorum\npreset cassandra-defaults": "",
	} {
		s, err := scenario.ParseFor(script, catalog.Known())
		if err != nil {
			t.Fatalf("%q: %v", script, err)
		}

		known := catalog.Known()
		p := known.Protocol(s.Setup.Engine)
		if got := p.UnscaledPreset(s.Setup.Settings(p).Options); got != want {
			t.Errorf("%q leads to %q, want %q", script, got, want)
		}
	}
}
