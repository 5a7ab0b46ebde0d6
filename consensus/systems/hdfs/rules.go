package hdfs

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in ruleTable. Add new ones at the end.
const (
	ruleLock consensus.RuleNumber = iota + 1
	ruleTakeOver
	ruleFencing
	ruleBestCopy
	ruleAcceptRecovery
	ruleFinalize
	ruleStartSegment
	ruleJournal
	ruleRefuse
	ruleOutOfSync
	ruleExit
	ruleRoll
	ruleTail
	ruleRead
	ruleStandby
	ruleRetryCache
	ruleRestart
	ruleIgnore
	ruleTimeThroughLog
)

// onlyOutcome is the outcome of a rule that has a single sentence.
const onlyOutcome uint8 = 0

// The outcomes of the other rules, as positions in Rule.Sentences.
const (
	lockGranted uint8 = iota
	lockExpired
	lockLost
)
const (
	takeOverBegins uint8 = iota
	takeOverProposes
	takeOverEnds
)
const (
	fencingPromises uint8 = iota
	fencingRefusesEpoch
	fencingRefusesCall
	fencingOff
)
const (
	copyChosen uint8 = iota
	copyAbsent
	copyOff
)
const (
	acceptDownloads uint8 = iota
	acceptStores
)
const (
	journalSends uint8 = iota
	journalStores
	journalCommits
)
const (
	refuseNotOpen uint8 = iota
	refuseOtherCopy
	refuseUnformatted
	refuseLate
)
const (
	syncLost uint8 = iota
	syncRejoins
	syncDisabled
)
const (
	exitFenced uint8 = iota
	exitNoMajority
	exitTimedOut
)
const (
	rollRequested uint8 = iota
	rollBegins
)
const (
	restartJournal uint8 = iota
	restartUnformatted
)

// The classes of Hadoop that the rules come from.
const (
	sourceElector    = "Hadoop, ActiveStandbyElector.java"
	sourceManager    = "Hadoop, QuorumJournalManager.java"
	sourceJournal    = "Hadoop, Journal.java"
	sourceComparator = "Hadoop, SegmentRecoveryComparator.java"
	sourceChannel    = "Hadoop, IPCLoggerChannel.java"
	sourceJournalSet = "Hadoop, JournalSet.java"
	sourceTailer     = "Hadoop, EditLogTailer.java"
	sourceNamesystem = "Hadoop, FSNamesystem.java"
)

var ruleTable = [...]spec.Rule{
	ruleLock: {
		ID: "hdfs.lock", Title: "The lock chooses the active NameNode", Source: sourceElector,
		Description: "The NameNode that gets ZooKeeper's lock takes over. The lock expires with its session, but that does not stop the old holder.",
		Sentences: []string{
			lockGranted: "{node} grants {peer} the lock.",
			lockExpired: "{peer}'s session has expired, so {node} releases the lock.",
			lockLost:    "{node} learns that it has lost the lock, and tries to end its segment.",
		},
		Labels: []string{lockExpired: "session expired", lockLost: "lost the lock"},
	},
	ruleTakeOver: {
		ID: "hdfs.take-over", Title: "Take over with a new epoch", Source: sourceManager,
		Description: "A new writer asks a majority for their promises, and proposes the highest plus one. It recovers the last segment before it starts its own.",
		Sentences: []string{
			takeOverBegins:   "{node} begins to take over, and asks the JournalNodes for their epochs.",
			takeOverProposes: "{node} proposes epoch {term}.",
			takeOverEnds:     "{node} has started its own segment, and is active in epoch {term}.",
		},
	},
	ruleFencing: {
		ID: "hdfs.fencing", Title: "The journals fence old writers", Source: sourceJournal,
		Description: "A JournalNode promises each epoch only once, and refuses all lower ones afterward. It takes edits only from the writer of its open segment, at the next txid.",
		Protects:    "hdfs.same-edits", Switchable: true, DecisiveOutcomes: 1 << fencingOff,
		WhenOff: "A NameNode that has been replaced can still write, and overwrites the edits of its successor.",
		Sentences: []string{
			fencingPromises:     "{node} promises epoch {term} to {peer}.",
			fencingRefusesEpoch: "{node} refuses {peer}: “Proposed epoch {a} <= last promise {term}”.",
			fencingRefusesCall:  "{node} refuses {peer}: “IPC's epoch {a} is less than the last promised epoch {term}”.",
			fencingOff:          "{node} takes {peer}'s call of epoch {a}, although it has already promised epoch {term}.",
		},
		Labels: []string{
			fencingRefusesEpoch: "promised {term}",
			fencingRefusesCall:  "promised {term}",
			fencingOff:          "rule off: accepts epoch {a} ≤ {term}",
		},
	},
	ruleBestCopy: {
		ID: "hdfs.best-copy", Title: "Recover the best copy", Source: sourceComparator,
		Description: "Among a majority's copies of the last segment, a finalized one wins. Otherwise the highest epoch of a writer or an accepted recovery wins, and then the longest copy.",
		Protects:    "hdfs.completeness", Switchable: true, DecisiveOutcomes: 1 << copyOff,
		WhenOff: "Recovery takes the first copy that it hears of, which may lack committed edits.",
		Sentences: []string{
			copyChosen: "{node} chooses {peer}'s copy of the last segment, txids {range}.",
			copyAbsent: "A majority has nothing of segment {a}, so {node} has nothing to recover.",
			copyOff:    "{node} takes {peer}'s copy, txids {range}, although there is a better one.",
		},
		Labels: []string{copyChosen: "{peer}'s copy is best"},
	},
	ruleAcceptRecovery: {
		ID: "hdfs.accept-recovery", Title: "Adopt the chosen copy", Source: sourceJournal,
		Description: "A JournalNode whose copy differs downloads the chosen one. It stores the copy and the decision atomically, so that a later recovery finds both.",
		Sentences: []string{
			acceptDownloads: "{node} downloads txids {range} from {peer}.",
			acceptStores:    "{node} accepts that segment {a} ends at txid {b}.",
		},
	},
	ruleFinalize: {
		ID: "hdfs.finalize", Title: "Finalize a segment", Source: sourceJournal,
		Description: "A JournalNode finalizes its copy only if it has the length that the writer names. The copy never changes again.",
		Sentences:   []string{"{node} finalizes segment {a}–{b}."},
	},
	ruleStartSegment: {
		ID: "hdfs.start-segment", Title: "Start a segment", Source: sourceJournal,
		Description:   "A JournalNode records the writer's epoch and opens the segment, even if it lacks earlier ones. The writer commits a start marker before any other edit.",
		Sentences:     []string{"{node} opens segment {a} for {peer}."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	ruleJournal: {
		ID: "hdfs.journal", Title: "Write to a majority", Source: sourceManager,
		Description: "The active NameNode sends its edits to the JournalNodes in batches. It responds to the clients once a majority has them on disk.",
		Sentences: []string{
			journalSends:   "{node} sends the edits up to txid {b} to the JournalNodes.",
			journalStores:  "{node} stores the edits up to txid {b}.",
			journalCommits: "A majority has the edits up to txid {b}, so {node} commits them.",
		},
		QuietOutcomes: 1 << journalStores,
	},
	ruleRefuse: {
		ID: "hdfs.refuse", Title: "No holes within a segment", Source: sourceJournal,
		Description: "A JournalNode that has restarted or missed a call refuses the rest of that segment.",
		Sentences: []string{
			refuseNotOpen:     "{node} refuses the edits from {peer}, because it does not have segment {a} open.",
			refuseOtherCopy:   "{node} refuses {peer}, because it lacks the expected copy of segment {a}.",
			refuseUnformatted: "{node} refuses {peer}, because it is not formatted.",
			refuseLate:        "{node} refuses a repeated or late call from {peer}.",
		},
		Labels: []string{
			refuseNotOpen:     "segment not open",
			refuseOtherCopy:   "lacks segment {a}",
			refuseUnformatted: "not formatted",
		},
		QuietOutcomes: 1 << refuseLate,
	},
	ruleOutOfSync: {
		ID: "hdfs.out-of-sync", Title: "Skip a journal until the next roll", Source: sourceChannel,
		Description: "After a JournalNode fails a write, the writer sends it no edits until the next segment. It counts as failed even if it is up again.",
		Sentences: []string{
			syncLost:     "{node} has no confirmation of txid {a} from {peer}, and skips that JournalNode until the next roll.",
			syncRejoins:  "{node} writes to {peer} again, from segment {a} on.",
			syncDisabled: "{node} skips {peer}: “Journal disabled until next roll”.",
		},
		Labels:        []string{syncLost: "skips {peer}"},
		QuietOutcomes: 1 << syncDisabled,
	},
	ruleExit: {
		ID: "hdfs.exit", Title: "Exit without a majority", Source: sourceJournalSet,
		Description: "A NameNode exits if it misses a majority while it writes or takes over. It stays down until it is restarted, and then begins as a standby.",
		Sentences: []string{
			exitFenced:     "{node} exits: it has been fenced by epoch {a}.",
			exitNoMajority: "{node} exits: {a} of {b} JournalNodes refused its call or were skipped.",
			exitTimedOut:   "{node} exits: {a} of {b} JournalNodes did not respond in time or were out of sync.",
		},
		Labels: []string{exitFenced: "fenced", exitNoMajority: "no majority", exitTimedOut: "no majority"},
	},
	ruleRoll: {
		ID: "hdfs.roll", Title: "Roll the edit log", Source: sourceTailer,
		Description: "At the standby's request, the active NameNode writes an end marker, finalizes its segment, and starts the next.",
		Sentences: []string{
			rollRequested: "{node} asks {peer} to roll the edit log.",
			rollBegins:    "{node} ends segment {a}.",
		},
		QuietOutcomes: 1 << rollRequested,
	},
	ruleTail: {
		ID: "hdfs.tail", Title: "Read only finalized segments", Source: sourceTailer,
		Description: "A standby applies only finalized segments, so it lags behind. It reads the rest when it takes over.",
		Sentences:   []string{"{node} reads txids {range} from {peer}."},
	},
	ruleRead: {
		ID: "hdfs.read", Title: "Read from memory", Source: sourceNamesystem,
		Description: "An active NameNode serves reads without asking anyone. If it has been replaced, they can be stale.",
		Sentences:   []string{"{node} answers {peer}'s read from memory, as of txid {b}."},
		Labels:      []string{"reads its own copy"},
	},
	ruleStandby: {
		ID: "hdfs.standby", Title: "Only an active NameNode serves", Source: sourceNamesystem,
		Description:   "A standby refuses reads and writes, and the client tries the other NameNode.",
		Sentences:     []string{"{node} is not active, so it turns {peer} away."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	ruleRetryCache: {
		ID: "hdfs.retry-cache", Title: "Recognize retries", Source: sourceNamesystem,
		Description: "Edits carry the ID of their request, so either NameNode can answer a retry without executing it again. Hadoop does this only for calls such as create and rename, and simply repeats idempotent ones such as mkdirs.",
		Sentences:   []string{"{node} answers {peer}'s request {a} from its retry cache."},
		Labels:      []string{"duplicate request"},
	},
	ruleRestart: {
		ID: "hdfs.restart", Title: "A restart closes the segment", Source: sourceJournal,
		Description: "A JournalNode keeps its epochs and segments on disk, but forgets which segment was open. Without its disk, it refuses all calls.",
		Sentences: []string{
			restartJournal:     "{node} restarts with its promise of epoch {term}, but with no open segment.",
			restartUnformatted: "{node} has lost its disk, and is no longer formatted.",
		},
		Labels: []string{restartUnformatted: "not formatted"},
	},
	ruleIgnore: {
		ID: "hdfs.ignore", Title: "Ignore invalid messages", Source: "Parley",
		Description: "A node ignores messages that are malformed or out of place.",
		Sentences:   []string{"{node} ignores an invalid message from {peer}."},
		Labels:      []string{"invalid message"},
	},
	ruleTimeThroughLog: spec.TimeRule("hdfs.time-through-log"),
}
