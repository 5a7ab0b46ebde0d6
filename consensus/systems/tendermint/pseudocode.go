package tendermint

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// pseudocode is the algorithm as the page shows it. The numbers at the beginning of a line refer to Algorithm 1.
var pseudocode = []spec.CodeLine{
	line("State", "2–5 height, round, step, decision[]", 0, ruleRestart),
	line("State", "6–9 lockedValue, lockedRound, validValue, validRound", 0, ruleRestart),
	line("State", "quorum: more than two thirds of the nodes", 0, ruleTwoThirds),

	line("Start of a round", "11–14 step ← propose; the next node in turn is the proposer", 0, ruleStartRound),
	line("Start of a round", "15–16 proposer with a validValue: propose it, with validRound", 1, ruleValidValue),
	line("Start of a round", "17–19 proposer without one: propose a new block", 1, rulePropose),
	line("Start of a round", "20–21 all others: start the propose timeout", 1, ruleStartRound),
	line("Start of a round", "each round waits longer than the one before", 0, ruleGrowingTimeouts),

	line("Prevote", "22–24 a new block, and I am not locked on another: prevote for it", 0, rulePrevote),
	line("Prevote", "28–30 a block with a quorum of prevotes since my lock: prevote for it", 0, rulePrevoteAgain),
	line("Prevote", "26, 32 locked on another block, or not valid: prevote for nil", 0, ruleLock, ruleValidBlock),
	line("Prevote", "57–60 the propose timeout expires: prevote for nil", 0, ruleTimeoutPropose),

	line("Precommit", "34–35 a quorum of any prevotes: start the prevote timeout", 0, ruleAwaitPrevotes),
	line("Precommit", "36–41 a quorum of prevotes for the block: lock it, precommit it", 0, rulePrecommit),
	line("Precommit", "42–43 validValue ← block, validRound ← round", 1, ruleValidValue),
	line("Precommit", "44–46 a quorum of prevotes for nil: precommit nil", 0, rulePrecommitNil),
	line("Precommit", "61–64 the prevote timeout expires: precommit nil", 0, ruleTimeoutPrevote),

	line("End of a round", "47–48 a quorum of any precommits: start the precommit timeout", 0, ruleAwaitPrecommits),
	line("End of a round", "49–54 a quorum of precommits for a block: decide it, next height", 0, ruleDecide),
	line("End of a round", "55–56 f+1 nodes are in a later round: go there", 0, ruleSkipRounds),
	line("End of a round", "65–67 the precommit timeout expires: next round", 0, ruleTimeoutPrecommit),

	line("Gossip", "keep each signed proposal and vote; ignore invalid ones", 0, ruleSignatures, ruleMalformed),
	line("Gossip", "periodically: fetch what I am missing from a peer", 0, ruleGossip),
	line("Gossip", "two conflicting votes from one node in one round: keep them as evidence", 0, ruleEvidence),

	line("Clients", "a request, or a deadline that has passed: forward the command to all", 0, ruleSpreadCommand, ruleTimeThroughLog),
	line("Clients", "a decided command: execute it once, respond to the client", 0, ruleRespond),
}

// line returns a line of the pseudocode. indent is its level of indentation, from 0. The page highlights the line when one
// of the rules fires.
func line(block, text string, indent uint8, rules ...consensus.RuleNumber) spec.CodeLine {
	l := spec.CodeLine{Block: block, Text: text, Indent: indent}
	for _, r := range rules {
		l.Rules = append(l.Rules, ruleTable[r-1].ID)
	}
	return l
}
