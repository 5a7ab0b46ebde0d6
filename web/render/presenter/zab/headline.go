package zab

import (
	"parley/consensus"
	"parley/web/render/text/shape"
)

// DescribeCandidates describes an election in which nodes change their votes, so that it is never split.
func (*Presenter) DescribeCandidates(m shape.Moment, candidates consensus.NodeSet) string {
	run, st := m.Run, m.State
	for _, id := range candidates.Intersect(run.Cluster().Electable(st)).Members() {
		switch n := st.Node(id); {
		case !run.Role(n.Role).ChangesVote:
			return run.Lang.Get("status.establishing", "node", run.Name(id), "termword", run.TermWord())
		case n.Vote == id && run.Quorums(st).CanElect(n.Tally):
			return run.Lang.Get("status.front-runner", "node", run.Name(id))
		}
	}
	switch candidates.Len() {
	case 0:
		return ""
	case 1:
		return run.Lang.Say(run.Protocol.Headlines.OneCandidate, "names", run.Names(candidates))
	}
	return run.Lang.Say(run.Protocol.Headlines.ManyCandidates, "names", run.Names(candidates))
}
