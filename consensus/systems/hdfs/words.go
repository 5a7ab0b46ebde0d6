package hdfs

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "ZooKeeper", Text: "grant the lock if it is free; release it when its session expires", Rules: []string{"hdfs.lock"}},
	{Block: "Standby NameNode", Text: "now and then, and after a recovery: apply the finalized segments", Rules: []string{"hdfs.tail"}},
	{Block: "Standby NameNode", Text: "turn clients away", Rules: []string{"hdfs.standby"}},
	{Block: "Taking over", Text: "epoch ← highest promise of a majority + 1; send newEpoch", Rules: []string{"hdfs.take-over"}},
	{Block: "Taking over", Text: "last segment: prefer a finalized copy, then the highest epoch, then the longest", Rules: []string{"hdfs.best-copy"}},
	{Block: "Active NameNode", Text: "write: send the edit to the journals; respond once a majority has it", Rules: []string{"hdfs.journal"}},
	{Block: "Active NameNode", Text: "a journal fails a write: skip it until the next segment", Rules: []string{"hdfs.out-of-sync"}},
	{Block: "Active NameNode", Text: "no majority: exit", Rules: []string{"hdfs.exit"}},
	{Block: "Active NameNode", Text: "roll: write an end marker, finalize the segment, start the next", Rules: []string{"hdfs.roll"}},
	{Block: "Active NameNode", Text: "read: respond from memory", Rules: []string{"hdfs.read"}},
	{Block: "Active NameNode", Text: "retry of an applied request: repeat the response", Rules: []string{"hdfs.retry-cache"}},
	{Block: "Active NameNode", Text: "deadline passed on my clock: write a command to expire it", Rules: []string{"hdfs.time-through-log"}},
	{Block: "JournalNode", Text: "on disk: promised epoch, writer's epoch, segments, accepted recoveries", Rules: []string{"hdfs.restart"}},
	{Block: "JournalNode", Text: "higher epoch: promise it; lower epoch: refuse the call", Rules: []string{"hdfs.fencing"}},
	{Block: "JournalNode", Text: "acceptRecovery: download the chosen copy if mine differs; store it with the epoch", Rules: []string{"hdfs.accept-recovery"}},
	{Block: "JournalNode", Text: "finalizeLogSegment: check the length, and close the segment for good", Rules: []string{"hdfs.finalize"}},
	{Block: "JournalNode", Text: "startLogSegment: record the writer's epoch, and open the segment", Rules: []string{"hdfs.start-segment"}},
	{Block: "JournalNode", Text: "journal: append only to the open segment, at the next txid", Rules: []string{"hdfs.refuse", "hdfs.ignore"}},
}

var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "epoch", Description: "Rises with every failover."},
	{Concept: spec.ConceptOwner, Name: "promise", Description: "A JournalNode promises each epoch only once."},
	{Concept: spec.ConceptLeader, Name: "active NameNode", Description: "Serves clients, and writes their edits to the JournalNodes."},
	{Concept: spec.ConceptCandidate, Name: "recovering", Description: "Establishes a new epoch, and recovers the last segment."},
	{Concept: spec.ConceptFollower, Name: "JournalNode", Description: "Stores segments of the edit log, and refuses writers with an old epoch."},
	{Concept: spec.ConceptDetector, Name: "session timeout", Description: "When it expires, ZooKeeper releases the lock and notifies the other NameNode."},
	{Concept: spec.ConceptDuel, Name: "fencing", Description: "The NameNode with the lower epoch exits."},
	{Concept: spec.ConceptAsk, Name: "newEpoch", Description: "A NameNode proposes an epoch above all the promises that it has seen."},
	{Concept: spec.ConceptGrant, Name: "newEpoch response", Description: "The JournalNode promises the epoch, and names its latest segment."},
	{Concept: spec.ConceptRefusal, Name: "stale epoch", Description: "The JournalNode refuses a call because of its promise to another writer."},
	{Concept: spec.ConceptPropose, Name: "journal", Description: "The writer sends a batch of edits."},
	{Concept: spec.ConceptAccept, Name: "journal response", Description: "The JournalNode has the edits on disk."},
	{Concept: spec.ConceptHeartbeat, Name: "ping", Description: "A NameNode keeps its ZooKeeper session alive, and asks for the lock."},
	{Concept: spec.ConceptAnnounce, Name: "finalizeLogSegment", Description: "The writer fixes the length of a segment for good."},
	{Concept: spec.ConceptLog, Name: "edit log", Description: "A sequence of segments, each with one writer."},
	{Concept: spec.ConceptIndex, Name: "txid", Description: "An edit's position, counted from 1."},
	{Concept: spec.ConceptValue, Name: "edit", Description: "A change to the namespace."},
	{Concept: spec.ConceptDecided, Name: "committed", Description: "On the disks of a majority of the JournalNodes."},
	{Concept: spec.ConceptDecidedUpTo, Name: "committed txid", Description: "The end of the last batch that a majority has stored."},
	{Concept: spec.ConceptBound, Name: "best copy", Description: "Among a majority's copies of the last segment, a finalized one wins. Otherwise the highest epoch of a writer or an accepted recovery wins, and then the longest copy."},
	{Concept: spec.ConceptRepair, Name: "acceptRecovery", Description: "The new writer names the copy that all JournalNodes should adopt."},
	{Concept: spec.ConceptNoOp, Name: "segment marker", Description: "Starts or ends a segment, and takes a txid."},
	{Concept: spec.ConceptExecute, Name: "apply", Description: "Only NameNodes apply edits."},
	{Concept: spec.ConceptQuorum, Name: "majority", Description: "Only JournalNodes count."},
	{Concept: spec.ConceptPersist, Name: "epochs and segments", Description: "A JournalNode writes them to disk before it responds."},
	{Concept: spec.ConceptRoundTrips, Name: "one round trip", Description: "From the active NameNode to a majority of the JournalNodes."},
}

var headlines = spec.Headlines{
	Beginning:      "Both NameNodes start as standbys.",
	Leader:         "{node} is active in epoch {term}.",
	OneCandidate:   "{names} is taking over.",
	ManyCandidates: "{names} are both trying to take over.",
	Idle:           "No NameNode is active.",
}
