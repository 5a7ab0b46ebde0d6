package availability

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

func TestALostQuorumNamesTheHosts(t *testing.T) {
	setup := &scenario.Setup{Hosts: []string{"db-a", "db-b"}}
	loss := QuorumLoss{Voters: consensus.FirstNodes(3), Running: consensus.FirstNodes(1), AreTooFew: true}
	findings := Findings{{Kind: FoundNoQuorum, From: 200 * consensus.Second, Quorum: loss}}

	const want = "No quorum from 3 min 20 s: only 1 of 3 voters running (db-a (N1), but not db-b (N2), N3)"
	if got := phrase.English(findings.Line(setup, FoundNoQuorum)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
