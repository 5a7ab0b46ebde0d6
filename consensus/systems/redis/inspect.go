package redis

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// listedWritesMax is how many writes of a message are listed.
const listedWritesMax = 64

func hex(id uint32) string { return strconv.FormatUint(uint64(id), 16) }

// describe implements Algorithm.Describe.
func describe(envelope consensus.Message) []consensus.Field {
	m, ok := decode(&envelope)
	if !ok {
		return []consensus.Field{{Name: "data", Value: phrase.Format("{1} bytes, not a valid message", len(envelope.Data))}}
	}

	var list consensus.FieldList
	switch m.kind {
	case kindPsync, kindContinue, kindFullResync:
		list.AddText("replication ID", hex(m.replID))
		fallthrough
	case kindStream, kindAck, kindWaitAck:
		list.AddNumber("offset", m.offset)
		list.AddNumber("heartbeats", m.beats)
		for _, e := range m.writes[:min(len(m.writes), listedWritesMax)] {
			list.AddText("command", e.String())
		}
	case kindReset, kindPing, kindPong, kindInfo:
		list.AddText("run ID", hex(m.runID))
	default:
		list.AddText("primary", m.primary.String())
	}

	switch m.kind {
	case kindInfoReply, kindOK:
		m.describeInfo(&list)
	case kindHello, kindAnnouncement:
		list.AddNumber("config-epoch", uint32(m.configEpoch))
	case kindVote:
		list.AddText("vote", m.vote.String())
		fallthrough
	case kindOpinion:
		list.AddText("SDOWN", strconv.FormatBool(m.isDown))
	}

	if m.hello.configEpoch > 0 {
		list.AddText("Hello", m.hello.primary.String())
		list.AddNumber("config-epoch", uint32(m.hello.configEpoch))
	}
	return list.Fields
}

func (m *message) describeInfo(list *consensus.FieldList) {
	list.AddNumber("offset", m.offset)
	list.AddNumber("heartbeats", m.beats)
	list.AddNumber("replica-priority", m.priority)
	list.AddText("run ID", hex(m.runID))
	if m.linkDowntime > 0 {
		list.AddText("link down for", (m.linkDowntime - m.linkDowntime%consensus.Millisecond).String())
	}
}

// Inspect implements consensus.Engine.
func (s *sentinel) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	list.AddText("primary", s.primary.String())
	list.AddNumber("config-epoch", uint32(s.configEpoch))
	list.AddNumber("current-epoch", uint32(s.epoch))
	list.AddText("vote", s.vote.String())
	list.Group = "In memory"
	list.AddText("role", roleTable[s.role].Name)
	list.AddText("SDOWN", s.suspected.String())
	list.AddText("TILT", strconv.FormatBool(s.isTilted()))
	return consensus.State{Role: s.role, Term: s.epoch, Vote: s.vote, Leader: s.primary, FirstIndex: 1, Fields: list.Fields}
}

// Inspect implements consensus.Engine.
func (s *server) Inspect() consensus.State {
	end := consensus.Index(s.offset())
	state := consensus.State{
		Role: s.role, Leader: s.primary, Commit: end, Applied: end, FirstIndex: 1, Entries: slices.Clip(s.log), Machine: s.machine.Inspect(),
	}
	list := consensus.FieldList{Group: "On disk"}
	list.AddText("primary", s.primary.String())
	list.Group = "In memory"
	list.AddText("role", roleTable[s.role].Name)
	list.AddText("replication ID", hex(s.replID))
	info := s.info(kindInfoReply)
	info.runID = s.stamp.runID
	info.describeInfo(&list)
	if s.role == Replica {
		list.AddText("link up", strconv.FormatBool(s.upstream.isOnline))
	} else if s.previousID != 0 {
		list.AddText("previous ID", hex(s.previousID))
		list.AddNumber("end offset", s.previousEnd)
	}
	for i := range s.links {
		l := &s.links[i]
		state.Progress = append(state.Progress, consensus.Progress{Peer: l.replica, Next: end + 1, Match: consensus.Index(l.ackedOffset)})
		list.AddNumber(phrase.Format("{1} has", l.replica.String()), l.ackedOffset)
	}
	state.Fields = list.Fields
	return state
}
