package hdfs

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// listedMax is how many edits of a message, or segments of a journal, are listed.
const listedMax = 64

// describe implements Algorithm.Describe.
func describe(envelope consensus.Message) []consensus.Field {
	var list consensus.FieldList
	m, ok := decode(&envelope)
	switch {
	case !ok:
		list.AddText("data", phrase.Format("{1} bytes, not a valid message", len(envelope.Data)))
		return list.Fields
	case m.err != errNone:
		list.AddText("error", fillNumbers(errorFormats[m.err], m.errValues...))
	case m.kind == kindPingResponse:
		list.AddText("hasLock", strconv.FormatBool(m.hasLock))
	case m.kind == kindPing:
		list.AddNumber("session", m.session)
	case m.kind == kindLockReleased:
		list.AddText("lock", consensus.None.String())
	default:
		list.AddNumber("epoch", uint32(m.epoch))
	}

	if m.segment.first > 0 {
		list.AddNumber("startTxId", uint32(m.segment.first))
	}
	if m.segment.length() > 0 {
		list.AddNumber("endTxId", uint32(m.segment.last))
	}
	if m.kind == kindAccept {
		list.AddText("fromURL", m.source.String())
	}
	if m.kind == kindPrepareResponse && m.segment.length() > 0 {
		list.AddText("isInProgress", strconv.FormatBool(!m.segment.isFinalized))
		list.AddNumber("lastWriterEpoch", uint32(m.writerEpoch))
		list.AddNumber("acceptedInEpoch", uint32(m.segment.acceptedIn))
	}

	for i := range min(len(m.edits), listedMax) {
		list.AddText(phrase.Format("txid {1}", int(m.firstEdit())+i), m.edits[i].String())
	}
	return list.Fields
}

func fillNumbers(format string, numbers ...uint32) string {
	var values []string
	for _, number := range numbers {
		values = append(values, strconv.FormatUint(uint64(number), 10))
	}
	return consensus.FillFormat(format, values...)
}

// fileName returns Hadoop's name for the segment, without the leading zeros.
func (s segment) fileName() string {
	if s.isFinalized {
		return fillNumbers("edits_{1}-{2}", uint32(s.first), uint32(s.last))
	}
	return fillNumbers("edits_inprogress_{1}", uint32(s.first))
}

// Inspect returns the state that the page and the tests see.
func (z *zooKeeper) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	list.AddText("lock", z.holder.String())
	return consensus.State{Role: LockService, Leader: z.holder, FirstIndex: 1, Fields: list.Fields}
}

// Inspect returns the state that the page and the tests see.
func (j *journal) Inspect() consensus.State {
	list := consensus.FieldList{Group: "On disk"}
	list.AddNumber("lastPromisedEpoch", uint32(j.epoch))
	list.AddNumber("lastWriterEpoch", uint32(j.writerEpoch))
	for _, s := range j.segments[max(len(j.segments)-listedMax, 0):] {
		if s.acceptedIn > 0 {
			list.AddText(s.fileName(), phrase.Format("up to txid {1}, accepted in epoch {2}", int(s.last), int(s.acceptedIn)))
		} else {
			list.AddText(s.fileName(), phrase.Format("up to txid {1}", int(s.last)))
		}
	}
	list.Group = "In memory"
	list.AddNumber("open segment", uint32(j.openSegment))
	state := consensus.State{Role: Journal, Term: j.epoch, FirstIndex: 1, Entries: slices.Clip(j.log), Fields: list.Fields}
	for _, s := range j.segments {
		for id := s.first; s.isFinalized && id <= s.last; id++ {
			state.Chosen = append(state.Chosen, id)
		}
	}
	return state
}

// Inspect returns the state that the page and the tests see.
func (n *nameNode) Inspect() consensus.State {
	state := consensus.State{
		Role: n.role, Term: n.epoch, Commit: n.applied, Applied: n.applied,
		FirstIndex: 1, Entries: slices.Clip(n.log), Machine: n.machine.Inspect(),
	}
	list := consensus.FieldList{Group: "In memory"}
	list.AddText("role", roleTable[n.role].Name)
	list.AddNumber("epoch", uint32(n.epoch))
	list.AddNumber("lastAppliedTxId", uint32(n.applied))
	if n.isCalling() {
		list.AddText("current call", messageTable[n.call.kind-kindGetState].Name)
	}
	if n.role == Active {
		state.Leader = n.id
		list.AddNumber("open segment", uint32(n.segment.first))
		list.AddText("skipped journals", n.outOfSync.String())
		list.AddNumber("pending requests", uint32(len(n.waiting)))
	}
	state.Fields = list.Fields
	return state
}
