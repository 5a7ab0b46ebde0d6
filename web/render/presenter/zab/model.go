package zab

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// NodeHue returns the hue of the node's candidate while its vote can change.
func (p *Presenter) NodeHue(run *view.Run, at view.Cursor, n *trace.Node) int {
	if n.Up && n.Vote != consensus.None && run.Role(n.Role).ChangesVote {
		return view.CandidateHue(n.Vote)
	}
	return p.Presenter.NodeHue(run, at, n)
}
