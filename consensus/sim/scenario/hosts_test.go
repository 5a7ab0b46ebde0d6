package scenario_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

func TestHostsGiveTheNumberOfNodes(t *testing.T) {
	for text, want := range map[string]int{
		"hosts a b c":                       3,
		"disk g 1s\nhosts a b c d e f g":    7,
		"engine kafka\nhosts a b c d e":     5,
		"engine redis\nhosts a b c d":       4,
		"hosts a b c\nnodes 5":              5,
		"engine redis\nnodes 6\nhosts a":    6,
		"nodes 2\nhosts a b c\nat 1s add c": 2,
	} {
		if got := parseTyped(t, text).Setup.Nodes; got != want {
			t.Errorf("%s: %d nodes, want %d", text, got, want)
		}
		if got := parseTyped(t, scenario.Edit(text, func(*scenario.Script) {})).Setup.Nodes; got != want {
			t.Errorf("%s: %d nodes after an edit, want %d", text, got, want)
		}
	}
}

func TestAnEditCanGiveHostsFiveNodes(t *testing.T) {
	edited := scenario.Edit("engine zab\nhosts a b c", func(s *scenario.Script) { s.Setup.Nodes = 5 })
	if got := parseTyped(t, edited).Setup.Nodes; got != 5 {
		t.Errorf("%d nodes in\n%s", got, edited)
	}
}

func TestTooFewHostsAreRefusedWithTheOrderOfTiers(t *testing.T) {
	for text, want := range map[string]string{
		"engine kafka\nhosts a":                   "at least 2 hosts, in this order: controller (1), then brokers (1 or more)",
		"engine redis\nhosts a b c":               "at least 4 hosts, in this order: Sentinels (3), then servers (1 or more)",
		"engine hdfs\nhosts a b c\nat 1s crash a": "ZooKeeper (1), then NameNodes (2), then JournalNodes (1 or more)",
		"engine gfs\nhosts a\ndisk n3 1s":         "master (1), then chunkservers (1 or more)",
	} {
		_, err := scenario.ParseFor(text, catalog.Known())
		if err == nil || !strings.HasPrefix(err.Error(), "line 2:") || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want line 2 and %q", text, err, want)
		}
	}
}
