package wording

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// MessageLabel summarizes a message's payload in a few words.
type MessageLabel struct {
	Text  string     // "append x=2"
	Brief string     // for narrow places: "append". Of a lie or a signed proposal, it is the value.
	Value trace.Cell // the entry that Text names, if Value.HasEntry
	Tag   string     // for places too narrow for Brief: the ballot or the candidate; may be empty

	Candidate consensus.NodeID // of a vote that can change
}

// Hue returns the hue of a message with this label, sent in the given term.
func (l MessageLabel) Hue(run *view.Run, term consensus.Term, sentAt consensus.Time) int {
	switch {
	case l.Candidate != consensus.None:
		return view.CandidateHue(l.Candidate)
	case l.Value.HasEntry && run.IsColoredByValue():
		return run.EntryHue(l.Value)
	}
	return run.BallotHue(term, sentAt)
}

// SentLabel returns the label of a message as it was sent, or the zero value if it has not been sent.
func SentLabel(run *view.Run, message uint32) MessageLabel {
	m := run.Index.Message(message)
	if m == nil {
		return MessageLabel{}
	}
	e := run.Event(int(m.SendEvent) - 1)
	return FlightLabel(run, &trace.Flight{ID: message, From: e.Node, To: e.Peer, Kind: e.MessageKind(), Flags: e.Flags, Term: e.Term})
}

// FlightLabel returns the label of a message in flight, which the user may have inverted.
func FlightLabel(run *view.Run, f *trace.Flight) (label MessageLabel) {
	m, info := run.Index.Message(f.ID), run.MessageInfo(f.Kind)
	if m == nil {
		return label
	}

	sent := run.Event(int(m.SendEvent) - 1)
	if original := run.Index.Message(sent.OriginalID()); sent.Kind == trace.Duplicate && original != nil {
		sent = run.Event(int(original.SendEvent) - 1)
	}
	lie, ballot := sent.Lie(), run.BallotLabel(m)
	if strings.Contains(ballot, ".") && f.Flags&consensus.FlagNo == 0 {
		label.Tag = ballot
	}

	switch {
	case f.Kind == consensus.KindRequest:
		label.Text = cmp.Or(RequestText(run, f.From, run.Command(f.From, m.Payload.Seq)), MessageName(run, f.Kind))
		label.Brief, _, _ = strings.Cut(label.Text, " ")
		return label
	case f.Kind == consensus.KindReply:
		label.Text = replyLabel(run, f, m, sent)
	case info == nil || info.Label == "":
		label.Text = MessageName(run, f.Kind)
	case info.Payload == spec.PayloadVote:
		candidate, last := run.Presenter.Vote(run, f.ID)
		label.Candidate = candidate
		label.Tag = run.Name(candidate)
		label.Text = run.Lang.Say(info.LabelWithValue, "value", label.Tag+" · "+last)
		label.Brief = run.Lang.Say(info.LabelWithValue, "value", label.Tag)
		return label
	case f.Flags&consensus.FlagNo != 0 && info.Refusal != "":
		label.Text = run.Lang.Say(info.Refusal, "ballot", ballot)
	case info.LabelWithValue == "" || info.IsHeartbeat && f.Flags&consensus.FlagPayload == 0:
		label.Text = run.Lang.Say(info.Label, "ballot", ballot)
	default:
		label.Brief = strings.Trim(run.Lang.Say(info.LabelWithValue, "ballot", ballot, "value", ""), " ·")
		isUnchanged := f.Kind == sent.MessageKind() && f.Flags == sent.Flags
		hasForgotten := lie == spec.Forget && info.Payload == spec.PayloadSlots
		label.Text = label.Brief
		if m.Payload.Count == 0 || !isUnchanged || hasForgotten {
			return label
		}
		return label.withValue(run, f, m, lie, ballot)
	}

	label.Brief = label.Text
	if colon := strings.IndexAny(label.Text, ":："); colon > 0 && f.Kind != consensus.KindReply {
		label.Brief = label.Text[:colon]
	}
	return label
}

// withValue completes the label of a message that has a payload.
func (l MessageLabel) withValue(run *view.Run, f *trace.Flight, m *view.MessageRecord, lie spec.Lie, ballot string) MessageLabel {
	info := run.MessageInfo(f.Kind)
	var value string
	switch {
	case info.Payload == spec.PayloadSnapshot:
		value = strconv.Itoa(int(m.Payload.Seq)) + "/" + strconv.Itoa(int(m.Payload.Count))
	case info.Payload == spec.PayloadRegister || info.Payload == spec.PayloadProposal:
		r := run.RegisterValue(int32(m.Payload.Seq), 0)
		l.Value, value = r.Cell, r.Value
	case m.Payload.Count == 1:
		l.Value = trace.Cell{Term: f.Term, Hash: m.Payload.Hash, Seq: m.Payload.Seq, Client: m.Payload.Client, HasEntry: true}
		if c := &l.Value; (lie == spec.TwoFaced || lie == spec.Bluff) && c.Client.IsClient() {
			c.Hash = uint32(consensus.Hash(spec.Forge([]byte(run.Command(c.Client, c.Seq)))))
		}
		isNoOp := m.Payload.Client == consensus.None && m.Payload.Seq == consensus.SeqNoOp
		if isNoOp && info.IsHeartbeat && run.Setup.Clients == 0 {
			// A run without clients is about elections, where the no-op only announces the winner.
			return MessageLabel{Text: run.Lang.Get("label.leads"), Brief: run.Lang.Get("label.leads-brief")}
		}
		value = EntryLabelAt(run, l.Value, m.Payload.First)
		if lie != spec.Honest || info.Payload == spec.PayloadStatement && info.Statement == spec.Proposal {
			l.Brief = value
		}
	default:
		value = run.Lang.Get("label.entries", "n", strconv.Itoa(int(m.Payload.Count)))
	}
	l.Text = run.Lang.Say(info.LabelWithValue, "ballot", ballot, "value", value)
	return l
}

// replyLabel returns the text of a reply to a client. The trace has that text only once the client has received it. A
// reply that never arrives is taken to say the same as the one that did, if it has the same size.
func replyLabel(run *view.Run, f *trace.Flight, m *view.MessageRecord, sent *trace.Event) string {
	if f.Flags&consensus.FlagNo != 0 {
		if next := int(m.EndEvent); next > 0 && next < run.Len() {
			switch e := run.Event(next); {
			case e.Kind == trace.Refuse && e.Status() == consensus.StatusTooFewReplicas:
				return run.Lang.Get("label.too-few")
			case e.Kind == trace.Refuse && e.Status() == consensus.StatusNotLeader && e.LeaderHint().IsNode():
				return run.Lang.Get("label.redirect", "node", run.Name(e.LeaderHint()))
			case e.Kind == trace.Refuse && e.Status() == consensus.StatusDisconnected:
				return run.Lang.Get("label.disconnected")
			case e.Kind == trace.Refuse && e.Status() == consensus.StatusFailed:
				return run.Lang.Get("label.failed")
			case e.Kind == trace.GiveUp && e.Status() == consensus.StatusUnavailable:
				return run.Protocol.StatusText(e.Status())
			case e.IsReportedUnknown():
				return run.Lang.Get("op.unknown")
			}
		}
		return run.Lang.Get("label.refusal")
	}

	if sent.Lie() == spec.Invent {
		return consensus.Red
	}

	// EndEvent is the number of the response plus 1, and the Deliver event of the reply comes just before the response.
	if request := run.Index.FindRequest(f.To, m.Payload.Seq); request != nil && request.EndEvent >= 2 {
		delivery := run.Event(int(request.EndEvent) - 2)
		response := run.Event(int(request.EndEvent) - 1)
		answer := run.Index.Message(delivery.ID)
		wasAnswered := response.Kind == trace.Response && delivery.Kind == trace.Deliver && answer != nil
		if wasAnswered && (answer == m || run.Event(int(answer.SendEvent)-1).MessageSize() == sent.MessageSize()) {
			return cmp.Or(run.TranslateResponse(run.Text(response.TextID())), run.Lang.Get("label.reply"))
		}
	}
	return run.Lang.Get("label.reply")
}
