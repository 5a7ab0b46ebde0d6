package redis

import (
	"slices"

	"parley/consensus"
)

// logMax is the largest number of writes in a dataset.
const logMax = 1 << 20

// server is a Redis server. It knows nothing about epochs, and never changes its role by itself.
type server struct {
	node
	machineInfo           *consensus.MachineInfo
	emptyMachine, machine consensus.Machine
	log                   []consensus.Entry // the writes that make up the dataset; shared with clones, so only append
	logBytes              int
	lastSeq               [consensus.ClientsMax]uint32 `disk:"-"` // each client's last write that this process has applied
	lessor                consensus.Lessor
	files
	stopBy consensus.Time // when a shutdown stops waiting for the replicas; 0 if there is none

	hello      hello
	helloUntil consensus.Time

	replID                  uint32 // names the history of the dataset; 0 at a replica that has neither synced nor loaded a snapshot
	previousID, previousEnd uint32 // the history before the last change of ID, and the offset at which it ended

	// Redis's offset also grows with each Hello and PING in the stream, so a replica that is cut off falls behind even
	// if nobody writes. These heartbeats are counted separately here, which keeps the offset an index into log.
	beats, previousBeats uint32 // so far, and at previousEnd
	lastBeat             consensus.Time

	links   []link // to its replicas, which a replica can have too
	waiters []waiter

	// newcomers have not synced since the cluster first started. They are spared syncDelay, so that a run begins with
	// working replicas.
	newcomers consensus.NodeSet

	upstream      link              // of a replica: to its primary
	loading       []consensus.Entry // the parts of a full resync so far
	linkDownSince consensus.Time    // 0 if the link is up, or never was
}

// Step implements consensus.Engine.
func (s *server) Step(in *consensus.Input, out *consensus.Effects) {
	s.readClock(in)
	switch in.Kind {
	case consensus.InputStart:
		s.start(in.Disk, out)
		if in.Now == 0 && s.role == Primary { // An empty disk would not tell the first start from a restart.
			s.newcomers = s.servers
		}
	case consensus.InputMessage:
		if m, ok := s.accept(&in.Message, out); ok {
			s.receive(&m, out)
		}
	case consensus.InputRequest:
		s.handleRequest(in.Request, out)
	case consensus.InputTimer:
		switch in.Timer {
		case cronTimer:
			s.replicationCron(out)
			s.persistenceCron(out)
		case deadlineTimer:
			for _, r := range s.lessor.HandleTimer(s.machine, s.epoch, s.now, out) {
				s.write(r, out)
			}
		}
	case consensus.InputStop:
		s.beginShutdown(out)
	case consensus.InputKill:
		s.exit(out)
		return
	case consensus.InputConfigure:
		before := s.options[optAppendOnly]
		s.configure(in.Settings)
		if s.options[optAppendOnly] != before {
			s.rewriteDisk(out)
		}
	}

	s.releaseWaiters(out)
	s.lessor.Update(s.machine, s.role == Primary && !s.isStopping(), s.epoch, s.now, 0, out)
	s.advanceShutdown(out)
}

// start resumes the role in the configuration file, with or without data.
func (s *server) start(disk []byte, out *consensus.Effects) {
	s.loadData(disk, out)
	s.assumeRole(out)
	s.fire(out, ruleRestart, s.role, s.primary, s.offset())
	s.schedule(cronTimer, s.now+s.period(second)/2+s.jitter()/2, out)
}

func (s *server) receive(m *message, out *consensus.Effects) {
	switch m.kind {
	case kindPing:
		s.publish(m.hello)
		s.send(m.from, message{kind: kindPong, hello: s.published()}, out)
	case kindInfo:
		s.send(m.from, s.info(kindInfoReply), out)
	case kindPromote, kindReplicaOf:
		s.handleReplicaOf(m, out)
	case kindPsync:
		s.handlePsync(m, out)
	case kindAck, kindWaitAck:
		s.handleAck(m, out)
	case kindContinue, kindFullResync, kindStream:
		s.handleStream(m, out)
	case kindReset:
		s.handleReset(m, out)
	}
}

// handleReplicaOf obeys any Sentinel. The command has no epoch by which to recognize an outdated one.
func (s *server) handleReplicaOf(m *message, out *consensus.Effects) {
	if s.isOvertaken(m) {
		return
	}
	if m.primary != s.primary {
		s.closeUpstream(out)
		s.primary = m.primary
		out.Write = diskMark.AppendPair(out.Write, recordPrimary, uint32(s.primary), 0)
		s.assumeRole(out)
		s.fire(out, ruleReplicaOf, s.role, m.from, uint32(s.primary))
	}
	s.send(m.from, s.info(kindOK), out)
}

// assumeRole starts a new history, or connects to the primary. A demoted primary keeps its replicas.
func (s *server) assumeRole(out *consensus.Effects) {
	s.role = Replica
	if s.primary == s.id {
		s.role, s.linkDownSince = Primary, 0
		s.shiftID(s.randomID(), out)
	} else {
		s.connect(out)
	}
	out.Note(consensus.Note{Kind: consensus.NoteRole, Sub: s.role})
	out.Note(consensus.Note{Kind: consensus.NoteLeader, Peer: s.primary})
	s.noteOffset(out)
}

// shiftID continues the history under a new ID, which the replicas learn by reconnecting.
func (s *server) shiftID(id uint32, out *consensus.Effects) {
	s.previousID = s.replID
	s.previousEnd = s.offset()
	s.previousBeats = s.beats
	s.replID = id
	s.closeLinks(out)
}

// info returns what INFO says about replication.
func (s *server) info(kind consensus.MessageKind) message {
	m := message{kind: kind, priority: defaultPriority}
	if option := optPriority + int(s.id-firstPrimary); option < optReplTimeout {
		m.priority = uint32(s.options[option])
	}
	if s.replID != 0 { // An append-only file restores the data, but not the offset.
		m.offset, m.beats = s.offset(), s.beats
	}
	if s.linkDownSince != 0 {
		m.linkDowntime = s.now - s.linkDownSince
	}
	return m
}

func (s *server) offset() uint32 { return uint32(len(s.log)) }

func (s *server) noteOffset(out *consensus.Effects) {
	out.Note(consensus.Note{Kind: consensus.NoteCommit, A: s.offset(), B: s.replID})
}

// apply adds a write to the dataset in memory, and returns its result.
func (s *server) apply(e consensus.Entry, out *consensus.Effects) []byte {
	s.log = append(s.log, e)
	s.logBytes += len(e.Command)
	if e.Client.IsClient() {
		last := &s.lastSeq[e.Client-consensus.ClientFirst]
		*last = max(*last, e.Seq)
	}

	out.NoteEntry(consensus.NoteEntry, consensus.Index(s.offset()), &e)
	s.noteOffset(out)
	out.NoteEntry(consensus.NoteApply, consensus.Index(s.offset()), &e)
	return out.Metered(s.machine).Apply(e.Command)
}

// Clone implements consensus.Engine.
func (s *server) Clone() consensus.Engine {
	c := *s
	c.machine = s.machine.Clone()
	c.lessor = s.lessor.Clone()
	c.upstream.Conn = s.upstream.Clone()
	c.log = slices.Clip(s.log)
	c.loading = slices.Clip(s.loading)
	c.newest = slices.Clone(s.newest)
	c.waiters = slices.Clone(s.waiters)

	c.links = slices.Clone(s.links)
	for i := range c.links {
		c.links[i].Conn = s.links[i].Clone()
	}
	return &c
}

// CachedBytes implements consensus.MemoryReporter.
func (s *server) CachedBytes() int {
	const entryBytes = 40
	return s.logBytes + entryBytes*len(s.log)
}
