package shape

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// blocks is the shape of a chain of blocks that are decided by signed votes, as in Tendermint.
type blocks struct{ log }

func newBlocks(base log) *blocks {
	base.traits.CardsShareSlot = true
	return &blocks{base}
}

// Chips returns the block that the node holds, and marks it if the node is locked on it.
func (b *blocks) Chips(m Moment, n *trace.Node) []Chip {
	chips := b.log.Chips(m, n)
	if len(chips) > 0 && chips[0].Kind == Held && n.Vote != consensus.None && currentSlot(m.State) > n.Commit {
		chips[0].Kind = Locked
	}
	return chips
}

// tallies returns the prevotes or precommits for each block of the latest round.
func (*blocks) tallies(f tallyFinder) []Tally {
	votes, last := f.Run.RoundVotes(f.Cursor, f.State)
	if f.isBusy && f.State.T < last+f.linger {
		return nil
	}

	// A block without an honest vote was no rival of the one that is decided.
	byzantineNodes := view.ByzantineNodes(f.State)
	if slices.ContainsFunc(votes, func(b view.BlockVotes) bool { return b.IsDecided }) {
		votes = slices.DeleteFunc(votes, func(b view.BlockVotes) bool {
			return !b.IsDecided && b.Prevotes.Union(b.Precommits).Minus(byzantineNodes).Len() == 0
		})
	}

	for _, b := range votes {
		q := Tally{Nodes: b.Prevotes, Hue: f.Run.ValueHue(b.Block)}
		kind := spec.Prevote
		value := wording.EntryLabel(f.Run, b.Block)
		replies := "prevotes"
		if b.IsDecided || b.Precommits.Minus(byzantineNodes).Len() > 0 || b.Prevotes.Len() == 0 {
			q.Nodes, kind, replies = b.Precommits, spec.Precommit, "precommits"
		}
		if b.IsNil {
			value = "nil"
		}

		// Rival blocks stay, because they show what a Byzantine node has tried.
		if b.IsDecided && len(votes) == 1 {
			if f.Run.Machine.IsRead(f.Run.CellCommand(b.Block)) { // what matters about a read is its response
				return nil
			}
			q.endsAt = last + f.linger
		}

		// Every node decides for itself, so the tally is that of the node that is closest to deciding.
		counter, signers := f.Run.BestInformed(f.Cursor, f.State, b, kind)
		q.Replies, q.Needed = signers, f.sizes.DecisionSize
		q.IsComplete = b.IsDecided || f.sizes.CanDecide(signers)

		text, names := "open-at", consensus.SetOf(counter)
		switch undecided := f.State.NodesWhere(func(n *trace.Node) bool { return n.Up }).Minus(b.Deciders).Minus(byzantineNodes); {
		case b.IsDecided && undecided.Len() == 0:
			text = "decided"
		case b.IsDecided:
			text, names = "decided-by", b.Deciders
		case counter == consensus.None:
			text = "open"
		}
		f.add(q, f.sizes, replies, text, value, "names", f.Run.Names(names))
	}
	return f.found
}

// IsSameEntry ignores rounds, because a block may be proposed in several.
func (*blocks) IsSameEntry(a, b trace.Cell) bool { return view.EqualCommand(a, b) }

func (*blocks) DescribeDecision(m Moment, d *view.Decision) string {
	return m.DescribeCopies(d, "status.decided-block")
}
