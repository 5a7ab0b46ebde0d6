package gfs

import (
	"slices"

	"parley/consensus"
)

// pendingAppend is a record that the primary has written, and whose client is waiting.
type pendingAppend struct {
	reply    consensus.Reply // if it succeeds
	offset   offset
	awaited  consensus.NodeSet
	deadline consensus.Time
}

// pendingMax is the largest number of appends in progress.
const pendingMax = 1024

func (c *chunkserver) handleRequest(r consensus.Request, out *consensus.Effects) {
	reply := consensus.Reply{Client: r.Client, Seq: r.Seq, Status: consensus.StatusDone}
	switch {
	case !r.Valid():
		c.fire(out, ruleIgnore, onlyOutcome, r.Client)
	case c.machineInfo.IsRead(string(r.Command)) && c.version > 0:
		c.fire(out, ruleRead, onlyOutcome, r.Client)
		c.reader.catchUp(c.records, out)
		out.Respond(reply, out.Metered(c.reader.machine).Apply(r.Command))
	case c.role != Primary:
		c.fire(out, ruleAppend, appendNotPrimary, r.Client)
		reply.Status = consensus.StatusNotLeader
		out.Respond(reply, nil)
	case c.end() >= recordsMax || len(c.pending) >= pendingMax:
		reply.Status = consensus.StatusBusy
		out.Respond(reply, nil)
	default:
		c.beginAppend(r, reply, out)
	}
}

// beginAppend writes a record at the end of the primary's replica, whether or not it is a retry.
func (c *chunkserver) beginAppend(r consensus.Request, reply consensus.Reply, out *consensus.Effects) {
	at := c.end()
	secondaries := c.replicas.Minus(consensus.SetOf(c.id))
	c.write(at, consensus.Entry{Term: c.version, Client: r.Client, Seq: r.Seq, Command: slices.Clone(r.Command)}, out)
	c.fireAt(at, ruleAppend, appendDone, out)
	for _, id := range secondaries.Members() {
		c.send(id, &message{kind: kindApply, version: c.version, offset: at, records: c.records[at:]}, out)
	}

	reply.Result = slices.Clone(c.reader.catchUp(c.records, out))
	c.pending = append(c.pending, pendingAppend{reply, at, secondaries, c.now + c.duration(optTimeout)})
	c.pendingBytes += cachedOverheadBytes + len(reply.Result)
	if secondaries.Len() == 0 {
		c.finishAppend(len(c.pending)-1, out)
	} else if len(c.pending) == 1 {
		out.SetTimer(replyTimer, c.duration(optTimeout))
	}
}

// handleApply writes a record where the primary did. A primary uses each offset once, so the offset also serves as the
// paper's serial number: any order of arrival has the same result as that order.
func (c *chunkserver) handleApply(from consensus.NodeID, m *message, out *consensus.Effects) {
	reply := message{kind: kindApplyReply, version: m.version, offset: m.offset, isRefusal: !c.checkVersion(from, m, out)}
	if !reply.isRefusal {
		if c.end() < m.offset {
			c.fire(out, ruleSameOffset, offsetSkipped, from, uint32(c.end().index()), 0, uint32(c.end()))
		}
		for c.end() < m.offset {
			c.write(c.end(), consensus.Entry{Term: c.version}, out)
		}
		record, outcome := m.records[0], offsetWritten
		if m.offset < c.end() {
			if old := c.records[m.offset]; !isGap(old) && (old.Client != record.Client || old.Seq != record.Seq) {
				outcome = offsetOverwritten
			}
		}
		c.write(m.offset, record, out)
		c.fireAt(m.offset, ruleSameOffset, outcome, out)
	}
	c.send(from, &reply, out)
}

// checkVersion reports whether a request is for the replica's version.
func (c *chunkserver) checkVersion(from consensus.NodeID, m *message, out *consensus.Effects) bool {
	if m.version != c.version {
		c.fire(out, ruleCheckVersion, onlyOutcome, from, uint32(m.version))
	}
	return m.version == c.version
}

func (c *chunkserver) handleApplyReply(from consensus.NodeID, m *message, out *consensus.Effects) {
	i := slices.IndexFunc(c.pending, func(p pendingAppend) bool { return p.offset == m.offset && p.awaited.Has(from) })
	if i < 0 || m.version != c.version {
		return
	}
	if !m.isRefusal {
		c.pending[i].awaited.Remove(from)
	}
	if m.isRefusal || c.pending[i].awaited.Len() == 0 {
		c.finishAppend(i, out)
	}
}

// finishAppend answers the client of pending[i]. If a replica is still awaited, the append fails, but nothing is undone.
func (c *chunkserver) finishAppend(i int, out *consensus.Effects) {
	p := c.pending[i]
	c.pending = slices.Delete(c.pending, i, i+1)
	c.pendingBytes -= cachedOverheadBytes + len(p.reply.Result)
	outcome := allSucceeded
	if p.awaited.Len() == 0 {
		out.Note(consensus.Note{Kind: consensus.NoteChosen, A: uint32(p.offset.index())})
	} else {
		outcome, p.reply.Status, p.reply.Result = allFailed, consensus.StatusFailed, nil
	}
	c.fire(out, ruleAllReplicas, outcome, p.reply.Client, uint32(p.offset.index()), p.reply.Seq, uint32(p.offset), uint32(first(p.awaited)))
	out.Respond(p.reply, p.reply.Result)
	if len(c.pending) == 0 {
		out.CancelTimer(replyTimer)
	} else if i == 0 {
		out.SetTimer(replyTimer, max(c.pending[0].deadline-c.now, 0))
	}
}

// fireAt fires a rule about the record at an offset, which its sentence has as {entry} and {c}.
func (c *chunkserver) fireAt(at offset, r consensus.RuleNumber, outcome uint8, out *consensus.Effects) {
	c.fire(out, r, outcome, c.records[at].Client, uint32(at.index()), c.records[at].Seq, uint32(at))
}
