package check

import (
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// Four nodes lock one block in 2000 rounds, and then rightly prevote for another one in 2000 more. To search all votes
// for each pair of these rounds would take minutes.
func TestManyRoundsAreJudged(t *testing.T) {
	const rounds, height = 2000, spec.RoundsPerHeight
	b := &Blocks{reporter: reporter{invariants: []spec.Invariant{{Kind: spec.LockRespected}}}, nodeCount: 4, vectorOwner: new(owner)}
	cast := func(signer, round uint32, kind spec.Statement, value uint32) {
		b.recordVote(&trace.Event{A: signer, Term: height + consensus.Term(round), Sub: kind, C: value})
	}
	for round := range uint32(rounds) {
		for signer := uint32(1); signer <= 4; signer++ {
			cast(signer, round, spec.Precommit, 1)
			cast(signer, rounds+round, spec.Prevote, 2)
		}
	}
	for signer := uint32(5); signer <= 7; signer++ { // These votes override the locks, and are not judged themselves.
		cast(signer, rounds-1, spec.Prevote, 2)
	}
	cast(4, 2*rounds, spec.Prevote, 3)
	var guilty []trace.Event
	b.reportGuilty(1, func(e trace.Event) { guilty = append(guilty, e) })
	if len(guilty) != 1 || guilty[0].Node != 4 || guilty[0].A != height || guilty[0].Term != height+2*rounds {
		t.Errorf("the guilty are %v", guilty)
	}
}
