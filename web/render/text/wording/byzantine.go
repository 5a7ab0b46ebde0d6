package wording

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// Evidence returns the latest pair of conflicting statements that holder has seen one node sign. signer is None if
// holder has no evidence at the cursor.
func Evidence(run *view.Run, at view.Cursor, holder consensus.NodeID) (signer consensus.NodeID, statements [2]MessageLabel) {
	evidence := run.Index.EvidenceEvents
	for _, i := range slices.Backward(evidence[:view.CountBefore(evidence, at.Events)]) {
		proof, end := run.Event(int(i)), int(i)+1
		if proof.Node != holder {
			continue
		}
		for end < run.Len() && view.ContinuesStep(run, end) {
			end++
		}
		for k, missing := end-1, len(statements); k >= 0; k-- {
			e := run.Event(k)
			holderSeesStatement := e.Kind == trace.Rule && e.RuleNumber() == run.Index.StatementRule && e.Node == holder
			matchesProof := e.Signer() == proof.Peer && e.Term == proof.Term
			if !holderSeesStatement || !matchesProof {
				continue
			}
			if kind, label := statementLabel(run, e); kind == proof.Outcome() && label.Text != statements[1].Text {
				missing--
				if statements[missing] = label; missing == 0 {
					return proof.Peer, statements
				}
			}
		}
		break
	}
	return consensus.None, [2]MessageLabel{}
}

// statementLabel labels a signed statement like the message that carries it. A vote for nil is of the same kind as a
// vote for a block.
func statementLabel(run *view.Run, e *trace.Event) (kind spec.Statement, label MessageLabel) {
	kind, value := e.Outcome(), "nil"
	if kind >= spec.PrevoteNil {
		kind -= spec.PrevoteNil - spec.Prevote
	} else {
		label.Value = trace.Cell{Term: e.Term, Hash: e.ValueHash(), Seq: e.Seq(), Client: e.Peer, HasEntry: true}
		value = EntryLabel(run, label.Value)
	}
	for i := range run.Protocol.Messages {
		if info := &run.Protocol.Messages[i]; info.Payload == spec.PayloadStatement && info.Statement == kind {
			label.Text = run.Lang.Say(info.LabelWithValue, "value", value)
		}
	}
	return kind, label
}

// DescribeLie returns the title of a lie and a description of its effect in this algorithm.
func DescribeLie(run *view.Run, lie spec.Lie) (title, description string) {
	if info := run.Protocol.LieInfo(lie); info != nil {
		return run.Lang.Say(info.Title), run.Lang.Say(info.Description)
	}
	return run.Lang.Get("lie.honest"), run.Lang.Get("lie.honest.says")
}
