package gfs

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
	m, ok := decode(&envelope)
	if !ok {
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(envelope.Data)))
		return list.Fields
	}
	list.AddNumber("version", uint32(m.version))
	switch m.kind {
	case kindSetVersion:
		list.AddNumber("current version", uint32(m.minimum))
	case kindGrant, kindHeartbeatReply:
		list.AddText("replicas", m.replicas.String())
	case kindClone:
		list.AddText("copy from", m.source.String())
	case kindApplyReply, kindCopy:
		list.AddNumber("offset", uint32(m.offset))
	}
	for i, r := range m.records[:min(len(m.records), listedRecordsMax)] {
		text := r.String()
		if isGap(r) {
			text = phrase.Format("gap")
		}
		list.AddText(phrase.Format("offset {1}", int(m.offset)+i), text)
	}
	return list.Fields
}

// Inspect returns the state that the page and the tests see.
func (m *master) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	list.AddNumber("version", uint32(m.version))
	list.AddNumber("reserved version", uint32(m.reserved))
	list.Group = "In memory"
	list.AddText("primary", m.primary.String())
	list.AddText("current replicas", m.locations.String())
	list.AddText("stale replicas", m.alive.Minus(m.locations).String())
	list.AddText("waiting for", m.awaited.String())
	return consensus.State{Role: Master, Term: m.version, Leader: m.primary, FirstIndex: 1, Fields: list.Fields}
}

// Inspect returns the state that the page and the tests see.
func (c *chunkserver) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	list.AddNumber("version", uint32(c.version))
	list.AddNumber("end offset", uint32(c.end()))
	list.Group = "In memory"
	list.AddText("role", roleTable[c.role].Name)
	if c.role == Primary {
		list.AddText("replicas", c.replicas.String())
		list.AddNumber("pending requests", uint32(len(c.pending)))
	}
	r := reader{c.reader.machine.Clone(), c.reader.next}
	r.catchUp(c.records, new(consensus.Effects))
	return consensus.State{
		Role: c.role, Term: c.version, Leader: c.primary,
		FirstIndex: 1, Entries: slices.Clone(c.records), Fields: list.Fields, Machine: r.machine.Inspect(),
	}
}
