package check

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// InSync checks a volatile log whose leader a controller appoints from the in-sync replicas. Node, Peer, Term, A and B
// are fields of the reported event. Positions are reported as offsets, which start at 0.
//
//   - Eligible Completeness: Node leads, or is in sync or eligible, but lacks the committed entry at offset B. A replica is
//     exempt from its restart until it learns of a leader, because the controller may not know of the restart yet.
//   - In-Sync Superset: Node leads the current Term without awaiting Peer, which the controller considers in sync.
//   - Watermark Matching: Node commits an entry at offset B, where another one was committed.
//   - Unprotected Writes: Node leads Term without A committed entries that were not acknowledged, and the design allows that.
//
// An [Account] reports the acknowledged ones once they are lost, and asks InSync for the [LossCause].
//
// After a loss, the new leader's log counts as the committed one, so a later loss needs a cause of its own. The checks run
// after the last note of a step, so the order of notes within a step does not matter. A log must hold each request at most once.
type InSync struct {
	reporter
	protocol *spec.Protocol
	options  []int64          // never changed in place
	nodes    []replica        // by NodeID-1
	stepping consensus.NodeID // the node whose latest notes have not been checked yet

	// The controller's state after its last step.
	epoch              consensus.Term
	inSync, candidates consensus.NodeSet // a candidate is in sync or eligible
	fallback           consensus.NodeSet // who leads if there is no candidate

	// The latest leader that has taken office.
	leader      consensus.NodeID
	leaderEpoch consensus.Term

	// What has happened since enough replicas were last in sync.
	restarted          consensus.NodeSet // after an unclean shutdown, while they were candidates
	lowestMinimum      int               // how many of those it takes to allow a loss
	hadUncleanElection bool

	// The leader of lossEpoch may lack what earlier leaders have committed, or still commit.
	lossEpoch   consensus.Term
	lossCause   LossCause
	forcedEpoch consensus.Term // the last one whose leader only an unclean election could appoint
	forkEpoch   consensus.Term // lossEpoch, once its leader has taken office
	deferredGap trace.Event    // an allowed loss of committed entries that was left to the Account, if A > 0

	committed      vector[consensus.Index, entry]
	committedUpTo  consensus.Index
	writes         [consensus.ClientsMax]vector[uint32, write] // by client and request number
	skipsReplicas  [consensus.ClientsMax]bool                  // the leader alone may acknowledge the client's request
	entryNoteCount uint32
	vectorOwner    *owner
}

// LossCause says why the design allows a loss. It selects one of the spec.Invariant.Variants.
type LossCause uint32

// The causes of an allowed loss.
const (
	// LeaderOnlyAck means that the write was acknowledged under spec.QuorumInfo.AcksOption, and was never committed.
	LeaderOnlyAck LossCause = iota + 1
	// UncleanElection means that spec.QuorumInfo.UncleanOption let a replica lead that was not a candidate.
	UncleanElection
	// PowerFailures means that a candidate has lost entries in a crash, and that at least as many candidates have shut down
	// uncleanly as must be in sync. The others need not have lost anything: the controller cannot tell, so it trusts none.
	PowerFailures
	// DestroyedDisk is PowerFailures for a write that a node had, flushed or not, when it was wiped or removed.
	DestroyedDisk
)

// invariant returns what a loss with this cause violates.
func (c LossCause) invariant() spec.InvariantKind {
	if c == 0 {
		return spec.Durability
	}
	return spec.UnprotectedWrites
}

// replica is the state of one node.
type replica struct {
	log                   vector[consensus.Index, entry]
	lastIndex             consensus.Index
	completeUpTo          consensus.Index // the log is known to equal the committed one up to here
	commit, checkedCommit consensus.Index
	term                  consensus.Term
	leader                consensus.NodeID
	sets                  [len(consensus.ReplicaSetNames)]consensus.NodeSet
	isLeader, hasBooted   bool
	isRecovering          bool // it has restarted, and knows no leader yet
	stoppedCleanly        bool // when it last went down; a stop during recovery may go unrecorded
	hasLostEntries        bool // in a crash, and it has not been a complete candidate since
}

// write is what has become of a request that was in some log.
type write struct {
	loggedBy       consensus.NodeSet
	term           consensus.Term // the lowest in which it was appended, or one that it is known to have reached
	isCommitted    bool
	isAcknowledged bool
	isAbandoned    bool      // a leader has taken office without it
	cause          LossCause // why that was allowed
	skipsReplicas  bool
}

// NewInSync returns an InSync for a run of the protocol with the given number of nodes and initial settings.
func NewInSync(p *spec.Protocol, nodeCount int, settings consensus.Settings) *InSync {
	c := &InSync{
		reporter: reporter{invariants: p.Invariants}, protocol: p, options: slices.Clone(settings.Options),
		nodes: make([]replica, max(0, min(nodeCount, consensus.NodesMax))), vectorOwner: new(owner),
	}
	c.lowestMinimum = c.minimum()
	return c
}

// minimum returns how many replicas must be in sync.
func (c *InSync) minimum() int {
	return c.protocol.Quorums(len(c.nodes), func(i int) int64 { return c.options[i] }, 0).DecisionSize
}

func (c *InSync) optionIsOne(name string) bool {
	i := c.protocol.OptionIndex(name)
	return i >= 0 && c.options[i] == 1
}

// Observe handles the next event of the run and passes each resulting violation to out.
func (c *InSync) Observe(e *trace.Event, out func(trace.Event)) {
	if e.Node != c.stepping || !e.Kind.IsNote() {
		c.endStep(out)
	}
	switch {
	case e.Kind == trace.Option && int(e.Setting()) < len(c.options):
		oldMinimum := c.minimum()
		c.options = slices.Clone(c.options)
		c.options[e.Setting()] = e.Value()
		if c.minimum() != oldMinimum { // The controller forgets who is eligible, which leaves only the in-sync replicas.
			c.lowestMinimum = min(c.lowestMinimum, c.minimum(), c.inSync.Len())
		}
		for i := range c.skipsReplicas {
			c.skipsReplicas[i] = c.skipsReplicas[i] || c.optionIsOne(c.protocol.Quorum.AcksOption)
		}
	case e.Kind == trace.Invoke && e.Node.IsClient():
		c.skipsReplicas[e.Node-consensus.ClientFirst] = c.optionIsOne(c.protocol.Quorum.AcksOption)
	case e.Kind == trace.Response:
		c.acknowledge(e)
	case e.Node != consensus.None && int(e.Node) <= len(c.nodes):
		c.update(&c.nodes[e.Node-1], e)
	}
}

// update applies an event to its node.
func (c *InSync) update(n *replica, e *trace.Event) {
	switch e.Kind {
	case trace.Entry:
		c.entryNoteCount++
		if i := e.Index(); i == 0 || i > indexLimit(c.entryNoteCount) || i <= n.lastIndex && n.log.get(i) == entryOf(e) {
			return
		}
		c.truncate(e.Node, e.Index()-1)
		*n.log.writable(c.vectorOwner, e.Index()) = entryOf(e)
		n.lastIndex = e.Index()
		if w := c.writeOf(e.Peer, e.Seq()); w != nil {
			w.loggedBy.Add(e.Node)
			if w.term == 0 || e.Term < w.term && !w.isAcknowledged {
				w.term = e.Term
			}
		}
	case trace.Truncate:
		n.hasLostEntries = n.hasLostEntries || e.IsRecovery() && e.Index() <= n.lastIndex
		c.truncate(e.Node, e.Index()-1)
	case trace.Wipe:
		n.stoppedCleanly = false
		n.hasLostEntries = n.hasLostEntries || n.lastIndex > 0
		n.isRecovering = true
		c.truncate(e.Node, 0)
	case trace.Boot:
		n.isRecovering, n.hasBooted = n.hasBooted, true
	case trace.Crash:
		n.stoppedCleanly = e.Exit() == trace.ExitStopped && !n.isRecovering
		n.isLeader, n.leader, n.commit = false, consensus.None, 0
	case trace.Role:
		n.isLeader = roleLeads(c.protocol.Roles, e.Role())
	case trace.Term:
		n.term = e.Term
	case trace.Leader:
		n.leader = e.Peer
	case trace.Commit:
		n.commit = e.Index()
	case trace.Replicas:
		if int(e.ReplicaSet()) < len(n.sets) {
			n.sets[e.ReplicaSet()] = e.NodeSet()
		}
	default:
		return
	}
	c.stepping = e.Node
}

// truncate removes a node's entries after an index.
func (c *InSync) truncate(id consensus.NodeID, last consensus.Index) {
	n := &c.nodes[id-1]
	for ; n.lastIndex > last; n.lastIndex-- {
		removed := n.log.get(n.lastIndex)
		if w := c.writeOf(removed.client, removed.seq); w != nil {
			w.loggedBy.Remove(id)
		}
	}
	n.completeUpTo = min(n.completeUpTo, last)
	n.checkedCommit = min(n.checkedCommit, last)
}

// writeOf returns the state of a request, which the caller may change, or nil if no such request can exist.
func (c *InSync) writeOf(client consensus.NodeID, seq uint32) *write {
	if !client.IsClient() || seq > IndexMax {
		return nil
	}
	return c.writes[client-consensus.ClientFirst].writable(c.vectorOwner, seq)
}

// endStep checks the notes that have not been checked yet.
func (c *InSync) endStep(out func(trace.Event)) {
	if id := c.stepping; id != consensus.None {
		c.stepping = consensus.None
		c.finishStep(id, out)
	}
}

// finishStep checks the cluster after a step of a node.
func (c *InSync) finishStep(id consensus.NodeID, out func(trace.Event)) {
	n := &c.nodes[id-1]
	if !c.protocol.HasDuty(id, spec.Stores) {
		isAppointment := c.epoch > 0 && n.term > c.epoch && n.leader != consensus.None
		// A restarted replica can lose its eligibility and be appointed in the same step.
		isClean := c.inSync.Has(n.leader) || c.candidates.Minus(c.restarted).Has(n.leader)
		if isAppointment && !isClean && c.optionIsOne(c.protocol.Quorum.UncleanOption) {
			c.hadUncleanElection, c.lossEpoch, c.lossCause = true, n.term, UncleanElection
			if !c.fallback.Has(n.leader) {
				// It discards all other candidates, so their restarts cannot explain a later loss.
				c.forcedEpoch, c.restarted = n.term, consensus.NodeSet{}
			}
		}
		c.epoch, c.inSync, c.fallback = n.term, n.sets[consensus.InSyncReplicas], n.sets[consensus.FallbackReplicas]
		c.candidates = c.inSync.Union(n.sets[consensus.EligibleReplicas])
	}

	if n.isLeader && n.term > c.leaderEpoch {
		c.takeOffice(id, out)
	}
	n.isRecovering = n.isRecovering && n.leader == consensus.None

	commit := min(n.commit, n.lastIndex)
	switch {
	case commit <= n.checkedCommit || n.isRecovering:
	case n.term >= c.forkEpoch:
		c.commitUpTo(id, commit, out)
	case n.isLeader && (commit > c.nodes[c.leader-1].lastIndex || n.log.get(commit) != c.nodes[c.leader-1].log.get(commit)):
		loss := trace.Event{Node: c.leader, Term: c.leaderEpoch, A: uint32(commit - n.checkedCommit)}
		c.reportOnce(spec.UnprotectedWrites, violationKey{term: n.term}, loss, out)
	}
	n.checkedCommit = commit
	c.checkCandidates(out)
}

// isComplete reports whether a node has all committed entries. It brings completeUpTo up to date.
func (c *InSync) isComplete(n *replica) bool {
	for n.completeUpTo < min(n.lastIndex, c.committedUpTo) && n.log.get(n.completeUpTo+1) == c.committed.get(n.completeUpTo+1) {
		n.completeUpTo++
	}
	return n.completeUpTo == c.committedUpTo
}

// commitUpTo checks Watermark Matching, and extends the committed log.
func (c *InSync) commitUpTo(id consensus.NodeID, last consensus.Index, out func(trace.Event)) {
	n := &c.nodes[id-1]
	if !c.isComplete(n) && n.completeUpTo < last {
		c.reportGap(spec.WatermarkMatching, id, out)
		return
	}
	for c.committedUpTo < last {
		c.committedUpTo++
		next := n.log.get(c.committedUpTo)
		*c.committed.writable(c.vectorOwner, c.committedUpTo) = next
		if w := c.writeOf(next.client, next.seq); w != nil {
			w.isCommitted = true
		}
	}
}

// reportGap reports the first committed entry that a node lacks.
func (c *InSync) reportGap(invariant spec.InvariantKind, id consensus.NodeID, out func(trace.Event)) {
	offset := c.nodes[id-1].completeUpTo
	c.reportOnce(invariant, violationKey{node: id, index: offset}, trace.Event{Node: id, B: uint32(offset)}, out)
}

// checkCandidates checks Eligible Completeness and In-Sync Superset. It forgets the faults that the cluster has overcome.
func (c *InSync) checkCandidates(out func(trace.Event)) {
	trusted := 0
	for i := range c.nodes {
		n, id := &c.nodes[i], consensus.NodeID(i+1)
		if ignored := c.inSync.Minus(n.sets[consensus.AwaitedReplicas]); n.isLeader && n.term == c.epoch && ignored.Len() > 0 {
			c.reportOnce(spec.InSyncSuperset, violationKey{term: n.term}, trace.Event{Node: id, Peer: ignored.Members()[0], Term: n.term}, out)
		}
		switch {
		case !c.candidates.Has(id), n.isRecovering && n.stoppedCleanly:
		case n.isRecovering:
			c.restarted.Add(id)
		case c.leaderEpoch < c.lossEpoch: // What is lost shows when the leader takes office.
		case !c.isComplete(n):
			c.reportGap(spec.EligibleCompleteness, id, out)
		case c.inSync.Has(id):
			n.hasLostEntries = false
			trusted++
		}
	}
	if minimum := c.minimum(); trusted >= max(minimum, c.inSync.Len()) {
		c.restarted, c.lowestMinimum, c.hadUncleanElection = consensus.NodeSet{}, minimum, false
	}
}

// takeOffice reports what a new leader lacks, and continues from its log.
func (c *InSync) takeOffice(id consensus.NodeID, out func(trace.Event)) {
	n, previousEpoch := &c.nodes[id-1], c.leaderEpoch
	c.leader, c.leaderEpoch = id, n.term

	switch {
	case !n.hasLostEntries || c.lossEpoch > n.term || c.forcedEpoch == n.term:
	case c.restarted.Has(id) && c.restarted.Len() >= c.lowestMinimum:
		c.lossEpoch, c.lossCause = n.term, PowerFailures
	case c.hadUncleanElection: // That election left it as the only candidate.
		c.lossEpoch, c.lossCause = n.term, UncleanElection
	}
	c.forkEpoch = min(c.lossEpoch, n.term)

	var lacksAcknowledged [PowerFailures + 1]bool // by cause
	for i := range c.writes {
		c.writes[i].each(func(seq uint32, w write) {
			switch client := consensus.Client(i + 1); {
			case !w.isAcknowledged:
			case w.loggedBy.Has(id):
				if w.term < c.lossEpoch || w.isAbandoned { // It has survived, so that cause no longer applies.
					survivor := c.writeOf(client, seq)
					survivor.term, survivor.isAbandoned = n.term, false
				}
			case !w.isAbandoned:
				c.abandon(c.writeOf(client, seq))
				lacksAcknowledged[c.causeOfLoss(w)] = true
			}
		})
	}

	isComplete := c.isComplete(n)
	gap := trace.Event{Node: id, Term: n.term, A: uint32(c.committedUpTo - n.completeUpTo)}
	switch cause := c.causeOfLoss(write{term: previousEpoch}); {
	case isComplete:
	case cause == 0:
		c.reportGap(spec.EligibleCompleteness, id, out)
	case !lacksAcknowledged[cause]:
		c.report(spec.UnprotectedWrites, gap, out)
	default:
		c.deferredGap = gap
	}

	c.committedUpTo = n.completeUpTo
	for i := range c.nodes {
		c.nodes[i].completeUpTo = min(c.nodes[i].completeUpTo, c.committedUpTo)
	}
}

// reportDeferredGap reports the loss that takeOffice has left to the Account, if there is one.
func (c *InSync) reportDeferredGap(out func(trace.Event)) {
	if c.deferredGap.A > 0 {
		c.report(spec.UnprotectedWrites, c.deferredGap, out)
		c.deferredGap = trace.Event{}
	}
}

// acknowledge handles a response. If it comes from a deposed leader, the latest one may lack the write.
func (c *InSync) acknowledge(e *trace.Event) {
	w := c.writeOf(e.Node, e.Seq())
	if w == nil || w.term == 0 { // a read
		return
	}
	w.skipsReplicas = c.skipsReplicas[e.Node-consensus.ClientFirst]
	w.isAcknowledged = true
	if c.leader != consensus.None && c.nodes[c.leader-1].isLeader && !w.loggedBy.Has(c.leader) {
		c.abandon(w)
	}
}

// abandon records why the leader lacks a write. Its last copy may be deleted many elections later.
func (c *InSync) abandon(w *write) {
	w.cause = c.causeOfLoss(*w)
	w.isAbandoned = true
}

// explainLoss returns why the design allows the loss of a write, or 0. Crashes and wipes have destroyed so many copies of it.
func (c *InSync) explainLoss(r request, failures int) LossCause {
	w := c.writeOf(r.client, r.seq)
	if w.isAbandoned {
		return w.cause
	}
	cause := c.causeOfLoss(*w)
	switch {
	case cause != 0 || !w.isCommitted:
	case failures >= c.lowestMinimum:
		return PowerFailures
	case c.hadUncleanElection:
		return UncleanElection
	}
	return cause
}

// causeOfLoss returns why the leader may lack a write, or 0 if nothing allows that.
func (c *InSync) causeOfLoss(w write) LossCause {
	switch {
	case w.skipsReplicas && !w.isCommitted:
		return LeaderOnlyAck
	case w.term < c.lossEpoch:
		return c.lossCause
	}
	return 0
}

// Clone returns an independent copy for the same events so far.
func (c *InSync) Clone() trace.Watcher {
	clone := *c
	clone.nodes = slices.Clone(c.nodes)
	c.vectorOwner, clone.vectorOwner = new(owner), new(owner)
	return &clone
}
