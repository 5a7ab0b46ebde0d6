package view

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/machine/lookaside"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/texts"
)

// traits holds what the index may assume about an algorithm. It is derived once from the protocol's properties.
type traits struct {
	holdsElections         bool // a node leads because it collected votes, not because it is its turn
	electsLastingLeader    bool // the nodes vote for a leader that serves many commands
	anyNodeProposes        bool // collecting votes is part of every proposal, and covers a single slot
	hasSparseTerms         bool // successive terms are not consecutive numbers
	hasBallots             bool // a term is a round and its proposer
	leaderHasAllEntries    bool // a leader never catches up, so a committed entry that it lacks is lost
	decidesSlotsSeparately bool
	hasVolatileProposals   bool // a node shows a proposed block before it stores it
	hasRegisters           bool
	hasTimestamps          bool // a register keeps the value with the highest timestamp
}

func traitsOf(p *spec.Protocol) traits {
	return traits{
		holdsElections:         p.Leadership != spec.LeaderRotating,
		electsLastingLeader:    p.Leadership == spec.LeaderElected,
		anyNodeProposes:        p.Leadership == spec.LeaderNone,
		hasSparseTerms:         p.TermFormat != spec.TermNumber,
		hasBallots:             p.TermFormat == spec.TermBallot,
		leaderHasAllEntries:    p.Store == spec.StoreLog,
		decidesSlotsSeparately: p.Store == spec.StoreSlots,
		hasVolatileProposals:   p.Store == spec.StoreBlocks,
		hasRegisters:           p.Store == spec.StoreRegisters,
		hasTimestamps:          p.Store == spec.StoreRegisters && p.TermFormat == spec.TermTimestamp,
	}
}

// LeadersTakeTurns reports whether a node leads only because it is its turn.
func (run *Run) LeadersTakeTurns() bool { return !run.traits.holdsElections }

// TermText formats a term for display after TermWord: "7", the ballot "2.N3", or the round "0 of height 3".
func (run *Run) TermText(term consensus.Term) string {
	if run.protocol().TermFormat != spec.TermHeightRound || term == 0 {
		return run.protocol().TermText(term)
	}
	height, round := HeightAndRound(term)
	return run.Lang.Get("term.round", "round", strconv.Itoa(round), "height", strconv.Itoa(height))
}

// HeightAndRound splits a term of the format spec.TermHeightRound.
func HeightAndRound(term consensus.Term) (height, round int) {
	return int(term / spec.RoundsPerHeight), int(term % spec.RoundsPerHeight)
}

// TimeOf returns the time or counter in a term of the format spec.TermTimestamp.
func TimeOf(timestamp consensus.Term) int { return int(timestamp / spec.BallotsPerRound) }

// TextVariants returns the wording for what the algorithm stores.
func (DefaultModel) TextVariants(run *Run) []texts.Variant {
	switch run.Protocol.Store {
	case spec.StoreSlots:
		return []texts.Variant{{Prefix: "single.", Applies: run.HidesSlots}, {Prefix: "slots."}}
	case spec.StoreRegisters:
		if run.Protocol.TermFormat == spec.TermTimestamp {
			return []texts.Variant{{Prefix: "timestamps."}, {Prefix: "registers."}}
		}
		return []texts.Variant{{Prefix: "registers."}, {Prefix: "slots."}}
	case spec.StoreBlocks:
		return []texts.Variant{{Prefix: "blocks."}}
	}
	return nil
}

// Stages returns the ring, and the pictures that show something that the ring and the logs don't.
func (DefaultModel) Stages(run *Run) []scenario.Stage {
	stages := []scenario.Stage{scenario.StageRing, scenario.StageFlow}
	if run.Machine.Name == "" { // no run is open yet
		return stages
	}
	// Rows show the anomalies that clients see, and data that is more than keys and values.
	if len(run.Protocol.Relaxations) > 0 || run.Machine.Name != scenario.Defaults().Machine {
		stages = append(stages, scenario.StageRows)
	}
	if hasService, _ := run.HasService(run.Head()); hasService {
		stages = append(stages, scenario.StageSpans)
	}
	if run.Protocol.Store == spec.StoreBlocks {
		stages = append(stages, scenario.StageChain)
	}
	if run.Machine.Name == lookaside.Type().Info.Name {
		stages = append(stages, scenario.StageCache)
	}
	return stages
}
