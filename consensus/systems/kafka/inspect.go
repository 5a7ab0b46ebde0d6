package kafka

import (
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
)

// listedRecordsMax is how many records of a message are listed.
const listedRecordsMax = 64

// describe implements Algorithm.Describe.
func describe(envelope consensus.Message) []consensus.Field {
	var list consensus.FieldList
	switch m, ok := decode(&envelope); {
	case !ok:
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(envelope.Data)))
	case m.err != errNone:
		list.AddText("error", errorNames[m.err])
	case m.diverges:
		list.AddNumber("diverging epoch", uint32(m.lastEpoch))
		list.AddNumber("end offset", uint32(m.offset))
	case m.kind == kindFetchResponse:
		list.AddNumber("high watermark", uint32(m.highWatermark))
		for i := range min(len(m.records), listedRecordsMax) {
			list.AddText(phrase.Format("offset {1}", int(m.offset)+i), m.records[i].String())
		}
	case m.kind == kindFetch:
		list.AddNumber("offset", uint32(m.offset))
		list.AddNumber("last fetched epoch", uint32(m.lastEpoch))
		list.AddNumber("broker epoch", m.brokerEpoch)
	case m.kind == kindHeartbeat:
		list.AddNumber("broker epoch", m.brokerEpoch)
		if m.wantsShutdown {
			list.AddText("request", "Controlled shutdown")
		}
	case m.kind == kindRegistration:
		list.AddNumber("incarnation", uint32(m.incarnation))
		list.AddNumber("previous broker epoch", m.brokerEpoch)
	case m.kind == kindAlterPartition:
		list.AddText("ISR", m.change.isr.String())
		list.AddNumber("broker epoch", m.change.brokerEpoch)
		list.AddNumber("partition epoch", m.change.partitionEpoch)
	default:
		m.metadata.describe(&list)
	}
	return list.Fields
}

func (m *metadata) describe(list *consensus.FieldList) {
	list.AddText("leader", m.leader.String())
	list.AddNumber("leader epoch", uint32(m.leaderEpoch))
	list.AddNumber("partition epoch", m.partitionEpoch)
	list.AddText("ISR", m.isr.String())
	list.AddText("ELR", m.elr.String())
	list.AddText("fenced", m.fenced().String())
}

func (m *metadata) fenced() (set consensus.NodeSet) {
	for id, r := range m.brokers {
		if r.isFenced {
			set.Add(consensus.NodeID(id))
		}
	}
	return set
}

// Inspect returns the state that the page and the tests see.
func (c *controller) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	c.describe(&list)
	list.AddText("last known leader", c.lastKnownLeader.String())
	return consensus.State{Role: Controller, Term: c.leaderEpoch, Leader: c.leader, FirstIndex: 1, Fields: list.Fields}
}

// Inspect returns the state that the page and the tests see.
func (b *broker) Inspect() consensus.State {
	s := consensus.State{
		Role: b.role, Term: b.leaderEpoch, Leader: b.leader,
		Commit: consensus.Index(b.highWatermark), Applied: consensus.Index(b.highWatermark),
		FirstIndex: 1, Entries: slices.Clip(b.log), Machine: b.committed.machine.Inspect(),
	}
	list := consensus.FieldList{Group: "On disk"}
	list.AddNumber("flushed records", uint32(b.flushed))
	list.Group = "In memory"
	list.AddText("role", roleTable[b.role].Name)
	list.AddNumber("log end offset", uint32(b.logEnd()))
	list.AddNumber("high watermark", uint32(b.highWatermark))
	list.AddNumber("broker epoch", b.brokers[b.id].epoch)
	b.describe(&list)
	if b.role == Leader {
		list.AddText("maximal ISR", b.maximalISR().String())
		list.AddNumber("pending requests", uint32(len(b.producers)))
	}
	for _, f := range b.followers {
		s.Progress = append(s.Progress, consensus.Progress{Peer: f.id, Next: consensus.Index(f.sentEnd) + 1, Match: consensus.Index(f.logEnd)})
		list.AddNumber(phrase.Format("{1} has", f.id.String()), uint32(f.logEnd))
	}
	s.Fields = list.Fields
	return s
}

// noteMetadata adds to the trace what has changed since the last call, or everything.
func (c *controller) noteMetadata(everything bool, out *consensus.Effects) {
	if everything || c.notedEpoch != c.leaderEpoch {
		c.notedEpoch = c.leaderEpoch
		out.Note(consensus.Note{Kind: consensus.NoteTerm, Term: c.leaderEpoch})
		out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: c.leader})
	}
	note := func(which consensus.ReplicaSet, set consensus.NodeSet) {
		if everything || c.notedSets[which] != set {
			c.notedSets[which] = set
			out.NoteReplicas(which, set)
		}
	}
	note(consensus.InSyncReplicas, c.isr)
	note(consensus.EligibleReplicas, c.elr)
	note(consensus.FencedReplicas, c.fenced())
	note(consensus.FallbackReplicas, consensus.SetOf(c.lastKnownLeader))
}

// noteISR adds the leader's view of the ISR to the trace.
func (b *broker) noteISR(out *consensus.Effects) {
	out.SetReplicas(&b.notedSets[consensus.InSyncReplicas], consensus.InSyncReplicas, b.isr)
	out.SetReplicas(&b.notedSets[consensus.AwaitedReplicas], consensus.AwaitedReplicas, b.maximalISR())
}

func (f *follower) noteProgress(sentEnd offset, out *consensus.Effects) {
	f.sentEnd = sentEnd
	out.Note(consensus.Note{Kind: consensus.NoteProgress, Peer: f.id, A: uint32(sentEnd) + 1, B: uint32(f.logEnd)})
}
