package practice

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/spec"
)

// An oldLeader proposed a different color in each slot.
type oldLeader struct {
	round, node, firstColor int
}

// reach makes a row accept the leader's proposal for a slot. Both count from 0.
func (l oldLeader) reach(p *problem.Problem, row, slot int) {
	ballot := consensus.Term(l.round*spec.BallotsPerRound + l.node)
	p.Rows[row].Entries[slot] = problem.Entry{Term: ballot, Value: colors[(l.firstColor+slot)%len(colors)]}
}

// drawEmptyPromises returns a problem in which nothing is reported yet, and an earlier leader that is down.
func drawEmptyPromises(r *consensus.Rand) (problem.Problem, oldLeader) {
	old := oldLeader{
		round:      between(r, 1, 4),
		node:       between(r, problem.Promises+1, clusterSize),
		firstColor: between(r, 0, len(colors)-1),
	}
	round := old.round + 4 // leaves room for the ballots of drawBallotPerSlot
	p := problem.Problem{Kind: problem.Takeover, Ballot: consensus.Term(round*spec.BallotsPerRound + between(r, 1, problem.Promises))}
	for range problem.Promises {
		p.Rows = append(p.Rows, problem.Row{Term: p.Ballot, Entries: make([]problem.Entry, problem.SlotsMax)})
	}
	return p, old
}

// drawSlots fills the slots up to last, except for gaps, from one ballot. Only one promise reports the last, and it is
// not the new leader's own. The twin lacks that report.
func drawSlots(r *consensus.Rand, last int, gaps ...int) (p, twin problem.Problem) {
	p, old := drawEmptyPromises(r)
	for slot := range last {
		if !slices.Contains(gaps, slot) {
			for range problem.Promises {
				old.reach(&p, between(r, 0, problem.Promises-1), slot)
			}
		}
	}
	twin = cloneSlots(p)
	leader := int(p.Proposer()) - 1
	old.reach(&p, (leader+between(r, 1, problem.Promises-1))%problem.Promises, last)
	return p, twin
}

// drawAdoptOrFree returns a problem without gaps, whose last slot is free.
func drawAdoptOrFree(r *consensus.Rand) []problem.Problem {
	p, _ := drawSlots(r, between(r, 1, problem.SlotsMax-2))
	return []problem.Problem{p}
}

// drawGap returns two problems that differ in one report, which turns the free slot before it into a gap. In some pairs
// both have another gap, so that spotting the difference is not enough.
func drawGap(r *consensus.Rand) []problem.Problem {
	last := between(r, 2, problem.SlotsMax-1)
	gaps := []int{last - 1}
	if last > 2 { // otherwise the twin might report nothing
		gaps = append(gaps, between(r, 0, last-1))
	}
	p, twin := drawSlots(r, last, gaps...)
	return []problem.Problem{p, twin}
}

// drawBallotPerSlot returns two problems that differ in which of two earlier leaders had the higher ballot. They
// compete for one slot, and each has another to itself. No node holds proposals of both, so either could have been
// elected without hearing of the other's. One was then elected again, and only its proposal for a later slot arrived. So
// a row's last ballot says nothing about its other slots.
func drawBallotPerSlot(r *consensus.Rand) []problem.Problem {
	p, old := drawEmptyPromises(r)
	rows := shuffle(r, []int{0, 1, 2})
	own, follower, other := rows[0], rows[1], rows[2]
	rival := oldLeader{round: old.round + 1, node: own + 1, firstColor: old.firstColor + problem.SlotsMax}

	length := between(r, 2, problem.SlotsMax-1)
	contested := between(r, 0, length-1)
	beyond := between(r, length, problem.SlotsMax-1)
	for slot := range length {
		rival.reach(&p, own, slot)
		if slot == contested || pick(r, true, false) {
			rival.reach(&p, follower, slot)
		}
	}

	reelected := old
	reelected.round = rival.round + 2
	pair := []problem.Problem{p, cloneSlots(p)}
	for i, round := range []int{rival.round - 1, rival.round + pick(r, 0, 1)} { // in the same round, old has the higher node
		old.round = round
		old.reach(&pair[i], other, contested)
		reelected.reach(&pair[i], other, beyond)
	}
	return pair
}

// cloneSlots returns a copy of a problem that shares no entries with it.
func cloneSlots(p problem.Problem) problem.Problem {
	p.Rows = slices.Clone(p.Rows)
	for i, row := range p.Rows {
		p.Rows[i].Entries = slices.Clone(row.Entries)
	}
	return p
}
