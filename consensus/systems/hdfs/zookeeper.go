package hdfs

import (
	"encoding/binary"

	"parley/consensus"
	"parley/consensus/record"
)

// zooKeeper stands for a whole ensemble with one ephemeral node, the lock.
type zooKeeper struct {
	node
	holder  consensus.NodeID // None while the lock is free
	session uint32           // the holder's; a restarted NameNode has to wait until its old session expires
}

// Step handles one input and adds its effects to out.
func (z *zooKeeper) Step(in *consensus.Input, out *consensus.Effects) {
	switch in.Kind {
	case consensus.InputStart:
		z.restore(in.Disk, out)
	case consensus.InputConfigure:
		z.configure(in.Settings)
	case consensus.InputRequest:
		z.turnAway(in.Request, out)
	case consensus.InputMessage:
		if m, ok := z.accept(&in.Message, out); ok && m.kind == kindPing {
			z.handlePing(&m, out)
		}
	case consensus.InputTimer:
		if z.holder != consensus.None {
			z.fire(out, ruleLock, lockExpired, z.holder)
			z.send(otherNameNode(z.holder), message{kind: kindLockReleased}, out)
			z.setHolder(consensus.None, 0, out)
		}
	}
}

func (z *zooKeeper) handlePing(m *message, out *consensus.Effects) {
	if z.holder == consensus.None {
		z.fire(out, ruleLock, lockGranted, m.from)
		z.setHolder(m.from, m.session, out)
	}
	reply := m.reply()
	if reply.hasLock = z.holder == m.from && z.session == m.session; reply.hasLock {
		out.SetTimer(sessionTimer, z.opt.sessionTimeout)
	}
	z.send(m.from, reply, out)
}

func (z *zooKeeper) setHolder(id consensus.NodeID, session uint32, out *consensus.Effects) {
	z.session = session
	out.SetLeader(&z.holder, id)
	out.Write = diskMark.AppendPair(out.Write, recordLock, uint32(id), session)
	out.Replace = true
}

func (z *zooKeeper) restore(disk []byte, out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: LockService})
	validBytes, _ := diskMark.Read("disk", disk, func(kind byte, payload []byte) error {
		if kind == recordLock && len(payload) == record.PairSize {
			out.SetLeader(&z.holder, consensus.NodeID(payload[0]))
			z.session = binary.LittleEndian.Uint32(payload[4:])
		}
		return nil
	})
	trimDisk(disk, validBytes, out)
	if z.holder != consensus.None {
		out.SetTimer(sessionTimer, z.opt.sessionTimeout)
	}
}

// Clone returns an independent copy.
func (z *zooKeeper) Clone() consensus.Engine {
	c := *z
	return &c
}
