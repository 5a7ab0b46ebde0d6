package initial

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/spec"
)

// cluster is a set of engines on a perfect network, in which no timer fires by itself.
type cluster map[consensus.NodeID]consensus.Engine

// start starts some of the nodes. All of them know the highest term, so the next attempt uses a new one, as a node that
// keeps trying eventually does. Leases and sticky leaders only delay that, so they are off, and any node may propose.
func (t *table) start(nodes consensus.NodeSet) cluster {
	settings, liveness := t.settings, &t.protocol.Liveness
	settings.Options = slices.Clone(settings.Options)
	for i, o := range t.protocol.Options {
		if o.ReadsClock || t.protocol.MaskedDuties(o.Name)&spec.Leads != 0 || slices.Contains(liveness.StickyLeader, o.Name) {
			settings.Options[i] = 0
		}
	}
	c := cluster{}
	for _, id := range nodes.Members() {
		log := t.disks[id-1].Log
		disk, _ := t.config.Algorithm.EncodeDisk(spec.Disk{Term: t.lastTerm, Log: log}) // Check has encoded these entries
		c[id], _ = t.boot(id, settings, disk)
	}
	return c
}

// boot starts a node from a disk. It also returns the notes in which the node reports its state.
func (t *table) boot(id consensus.NodeID, settings consensus.Settings, disk []byte) (consensus.Engine, []consensus.Note) {
	engine := t.config.Algorithm.New(consensus.Config{
		ID: id, Nodes: consensus.FirstNodes(len(t.Rows)), Settings: settings,
		Machine: t.config.Machine.New(), Info: t.config.Machine.Info,
	})
	var out consensus.Effects
	engine.Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, &out)
	return engine, slices.DeleteFunc(out.Notes, func(n consensus.Note) bool { return n.Kind == consensus.NoteRule })
}

// preserves reports whether a node starts in the same state from its row as from the given disk. It asks the engine, and so
// needs no list of what each algorithm stores.
func (t *table) preserves(id consensus.NodeID, stored []byte) bool {
	original, wantNotes := t.boot(id, t.settings, stored)
	want, disk := original.Inspect(), t.readRow(int(id)-1)
	for i, e := range want.Entries[:min(len(want.Entries), len(disk.Log))] {
		// Cells do not identify requests. That matters only for a retry, which would be applied a second time.
		isSameRequest := func(o consensus.Entry) bool { return o.Client == e.Client && o.Seq == e.Seq }
		if e.Client != consensus.None && slices.ContainsFunc(want.Entries[:i], isSameRequest) {
			return false
		}
		disk.Log[i].Client, disk.Log[i].Seq = e.Client, e.Seq
	}
	encoded, err := t.config.Algorithm.EncodeDisk(disk)
	if disk.Term == 0 { // Check writes no log line for it.
		encoded = nil
	}
	rebuilt, notes := t.boot(id, t.settings, encoded)
	return err == nil && slices.Equal(notes, wantNotes) && slices.Equal(rebuilt.Inspect().Fields, want.Fields)
}

// exchange gives a node an input, and delivers its requests and their replies until done reports true for its effects.
// It returns the nodes that have said yes, including the node itself.
func (c cluster) exchange(id consensus.NodeID, first consensus.Input, done func(*consensus.Effects) bool) consensus.NodeSet {
	const stepsMax = 1000 // with rules off, an exchange may never end
	supporters := consensus.SetOf(id)
	inputs := []consensus.Input{first}
	for i := 0; i < min(len(inputs), stepsMax); i++ {
		var out, replies consensus.Effects
		c[id].Step(&inputs[i], &out)
		if done(&out) {
			break
		}

		for _, m := range out.Messages {
			if peer := c[m.To]; peer != nil {
				peer.Step(&consensus.Input{Kind: consensus.InputMessage, Message: m}, &replies)
			}
		}

		for _, m := range replies.Messages {
			if m.To != id {
				continue
			}
			inputs = append(inputs, consensus.Input{Kind: consensus.InputMessage, Message: m})
			if m.Flags&consensus.FlagYes != 0 {
				supporters.Add(m.From)
			}
		}
	}
	return supporters
}

// electionTimeout returns the input that makes a node try to lead.
func (t *table) electionTimeout() consensus.Input {
	timer := slices.IndexFunc(t.protocol.Timers, func(info spec.TimerInfo) bool { return info.DrawnAsArc })
	return consensus.Input{Kind: consensus.InputTimer, Timer: consensus.TimerID(timer)}
}

// findProposals runs phase 1 with every minimal quorum of the nodes. A larger one adds nothing, because it contains a
// minimal one with the same highest ballot.
func (t *table) findProposals(nodes consensus.NodeSet) {
	for mask := int64(1); mask < 1<<len(t.disks); mask++ {
		quorum := consensus.FirstNodes(len(t.disks)).Masked(mask)
		if quorum.Len() != t.quorums.ElectionSize || quorum.Minus(nodes).Len() > 0 || !t.quorums.CanElect(quorum) {
			continue
		}
		proposers := quorum.Members()
		if t.settings.Off == 0 && len(t.Problems) == 0 { // then it does not matter who asks
			proposers = proposers[:1]
		}
		for _, id := range proposers {
			t.propose(id, quorum)
		}
	}
}

// propose records what a node proposes in each slot if it hears only from the quorum.
func (t *table) propose(id consensus.NodeID, quorum consensus.NodeSet) {
	c := t.start(quorum)
	proposed := map[int]uint32{} // the Seq of the value, by position in the log
	record := func(out *consensus.Effects) bool {
		for _, n := range out.Notes {
			if n.Kind == consensus.NoteEntry && n.Term > t.lastTerm { // a proposer accepts its own proposal
				proposed[int(n.A)-1] = n.B
			}
		}
		return false
	}

	if t.protocol.SlotCommand == "" {
		c.exchange(id, t.electionTimeout(), record)
	}
	for i := range t.Slots {
		if t.protocol.SlotCommand != "" {
			own := consensus.Request{Client: consensus.Client(1), Seq: uint32(i + 1), Command: []byte(slotPrefix(t.protocol, i) + "?")}
			c.exchange(id, consensus.Input{Kind: consensus.InputRequest, Request: own}, record)
		}

		value := logtable.QuorumValue{IsFree: true, Quorum: quorum}
		seq, hasProposed := proposed[i]
		for _, acceptor := range quorum.Members() {
			if e := t.entry(int(acceptor)-1, i); hasProposed && e.Term > 0 && e.Seq == seq {
				value.Value = shortValue(t.protocol, e, i)
				value.IsFree = false
			}
		}
		addValue(&t.Slots[i].Proposals, value)
	}
}
