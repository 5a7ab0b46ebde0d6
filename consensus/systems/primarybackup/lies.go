package primarybackup

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// invertReply returns the opposite of a reply; see spec.Algorithm.
func invertReply(m consensus.Message) (consensus.Message, bool) {
	if m.Kind != KindReplicateReply && m.Kind != KindAskReply {
		return m, false
	}
	m.Flags ^= consensus.FlagYes | consensus.FlagNo
	return m, true
}

var lieTable = []spec.LieInfo{
	{Lie: spec.TwoFaced, Title: "Equivocate", Description: "As the leader, it sends conflicting commands: some nodes get the value “red” instead of the real one."},
	{Lie: spec.VoteAll, Title: "Say yes to everything", Description: "It agrees to every new view, even while it is hearing from the primary."},
	spec.SilentInfo,
	{Lie: spec.ClaimTerm, Title: "Claim a later view", Description: "As the primary, it claims to have taken over later than it did, so it beats a newer primary."},
	spec.InventInfo,
}

// claimedViewOffset is what the lie ClaimTerm adds to the number of a view.
const claimedViewOffset = 1000

// falsifyMessage returns what a lying node sends instead of a message; see spec.Algorithm.
func falsifyMessage(lie spec.Lie, m consensus.Message) []consensus.Message {
	body, ok := decodeBody(m.Data)
	switch {
	case !ok:
		return nil
	case lie == spec.TwoFaced && m.Kind == KindReplicate && len(body.entries) > 0:
		for i := range body.entries {
			if e := &body.entries[i]; e.Client.IsClient() {
				e.Command = spec.Forge(e.Command)
			}
		}
		m.Data = body.appendTo(nil)
	case lie == spec.VoteAll && m.Kind == KindAskReply && m.Flags&consensus.FlagNo != 0:
		m, _ = invertReply(m)
	case lie == spec.ClaimTerm && m.Kind == KindReplicate:
		m.Term = max(m.Term, m.Term+claimedViewOffset*termBase) // max keeps the term if the sum overflows
	default:
		return nil
	}
	return []consensus.Message{m}
}
