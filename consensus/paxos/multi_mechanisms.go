package paxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules of the options that production systems add to Multi-Paxos.
const (
	ruleLease consensus.RuleNumber = ruleMultiDeadline + 1 + iota
	ruleCheckQuorum
	ruleLeaseAfterRestart
	ruleLeaseFromRequest
	ruleReadIndex
	ruleReadAfterRecovery
	ruleLeaseRead
	ruleLocalRead
	ruleCompact
	ruleInstall
	ruleReportCompacted
	ruleSnapshotKeepsPromise
	ruleFence
)

// Their outcomes, as positions in Rule.Sentences.
const ( // of ruleLease
	leaseGranted uint8 = iota
	leaseGained
	leaseExtended
	leaseOver
	leaseRefuses
	leaseWaits
	leaseOutbids
)
const ( // of ruleLeaseAfterRestart
	afterRestartWaits uint8 = iota
	afterRestartOff
)
const ( // of ruleReadIndex
	readConfirming uint8 = iota
	readAnswered
)
const ( // of ruleReadAfterRecovery
	recoveryHolds uint8 = iota
	recoveryOff
)
const ( // of ruleCompact
	compactDone uint8 = iota
	compactAcknowledges
)
const ( // of ruleInstall; see spec.PayloadSnapshot for the first two
	installBegins uint8 = iota
	installNextChunk
	installChunk
	installDone
	installDeposes
)
const ( // of ruleReportCompacted
	compactedReported uint8 = iota
	compactedOff
)
const ( // of ruleFence
	fenceProposed uint8 = iota
	fenceIgnores
	fenceHolds
)

// Sources that only these rules and their options cite.
const (
	paperLive   = "Paxos Made Live, "
	raftThesis  = "Ongaro's thesis, "
	fenceSource = "Parley, after Kongfy's post on ghost entries (2018)"
)

var mechanismRules = []spec.Rule{
	{
		ID: "lease", Title: "Refuse other proposers during a lease", Source: paperLive + "section 5.2", Option: "leader-lease",
		Description: "An acceptor that acknowledges a heartbeat refuses all other proposers for the minimum election timeout. Once a quorum has done so, the leader holds a lease: nobody else can finish phase 1.",
		Sentences: []string{
			leaseGranted:  "{node} grants {peer} a lease for {a} ms.",
			leaseGained:   "{node} holds a lease for {a} ms by its own clock: a quorum has acknowledged its heartbeats.",
			leaseExtended: "{node} extends its lease: {a} ms remain.",
			leaseOver:     "{node}'s lease has expired: it did not hear from a quorum in time.",
			leaseRefuses:  "{node} ignores {peer}'s prepare request: {a:node}'s lease lasts another {b} ms.",
			leaseWaits:    "{node} does not try to become the leader: {a:node}'s lease lasts another {b} ms.",
			leaseOutbids:  "{node} learns that {peer} has promised the higher ballot {term}. It still holds the lease, so it runs phase 1 again instead of yielding.",
		},
		QuietOutcomes: 1<<leaseGranted | 1<<leaseExtended,
		Labels: []string{
			leaseGained:  "holds the lease",
			leaseOver:    "lease expired",
			leaseRefuses: "{a:node} holds the lease",
			leaseWaits:   "{a:node} holds the lease",
		},
	},
	{
		ID: "check-quorum", Title: "Step down without a quorum", Source: raftThesis + "section 6.2", Option: "leader-lease",
		Description: "A leader that cannot renew its lease for an election timeout steps down. Otherwise the acceptors that still hear it would refuse everyone else forever.",
		Sentences:   []string{"{node} steps down: no quorum has acknowledged its heartbeats for {a} ms."},
		Labels:      []string{"too few replies"},
	},
	{
		ID: "lease-after-restart", Title: "Honor leases after a restart", Source: "PaxosLease (arXiv 1209.4187)", Option: "lease-reads",
		Description: "An acceptor does not write the leases it grants to disk. After a restart, it refuses other proposers for as long as a lease could last.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A restarted acceptor forgets the lease it granted, and helps a second node become the leader. The old leader still trusts its lease and serves stale reads.",
		Sentences: []string{
			afterRestartWaits: "{node} may have granted {peer} a lease before it crashed, so it refuses other proposers for {a} ms.",
			afterRestartOff:   "{node} forgets any lease that it granted {peer} before it crashed: the rule is off.",
		},
		DecisiveOutcomes: 1 << afterRestartOff,
		Labels:           []string{afterRestartWaits: "a lease may hold"},
	},
	{
		ID: "lease-from-request", Title: "Count a lease from the request", Source: raftThesis + "section 6.4.1", Option: "lease-reads",
		Description: "A leader counts its lease from the moment it sent the heartbeats. The acceptors started counting later, so its lease ends before theirs.",
		Protects:    linearizability, Switchable: true,
		WhenOff:   "The leader counts its lease from the arrival of the reply. If the reply was slow, it serves stale reads after the acceptors have moved on to another leader.",
		Sentences: []string{"{node} counts its lease from now, although it asked for it {a} ms ago: the rule is off."},
	},
	{
		ID: "read-index", Title: "Confirm leadership before a read", Source: raftThesis + "section 6.4", Option: "read-index",
		Description: "The leader serves a read from its own state, once a phase-2 quorum has acknowledged heartbeats sent after the read arrived.",
		Protects:    linearizability,
		Sentences: []string{
			readConfirming: "{node} holds {peer}'s read {a} and sends heartbeats: a quorum must confirm that it is still the leader.",
			readAnswered:   "{node} serves {peer}'s read {a} from its state after {b} slots: a quorum has confirmed its leadership.",
		},
		Labels: []string{readConfirming: "read waits for a quorum", readAnswered: "a quorum confirms it leads"},
	},
	{
		ID: "read-after-recovery", Title: "Finish old slots before serving reads", Source: raftThesis + "section 6.4", Option: "read-index",
		Description: "A new leader serves no reads until it has executed every slot that phase 1 found. Any of them may hold a write that an earlier leader acknowledged.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A new leader serves a read before its recovered slots are chosen again, and misses a write that the previous leader acknowledged.",
		Sentences: []string{
			recoveryHolds: "{node} cannot serve {peer}'s read {a} yet: as a new leader, it must first execute everything up to slot {b}.",
			recoveryOff:   "{node} does not wait for slot {b} before it serves {peer}'s read {a}: the rule is off.",
		},
		DecisiveOutcomes: 1 << recoveryOff,
		Labels:           []string{recoveryHolds: "read waits for slot {b}"},
	},
	{
		ID: "lease-read", Title: "Serve reads under a lease", Source: paperLive + "section 5.2", Option: "lease-reads",
		Description: "While its lease lasts by its own clock, the leader serves reads without asking anyone.",
		Sentences:   []string{"{node} serves {peer}'s read {a} locally, from its state after {b} slots: by its own clock, its lease has {c} ms left."},
		Labels:      []string{"holds the lease"},
	},
	{
		ID: "local-read", Title: "Read locally (unsafe)", Source: paperLive + "section 5.2", Option: "local-reads",
		Description: "A node serves a read from its own state immediately. It cannot know whether that state is current.",
		Sentences:   []string{"{node} serves {peer}'s read {a} from its own state after {b} slots, without checking with anyone. This is unsafe: the state may be stale."},
		Labels:      []string{"reads its own copy"},
	},
	{
		ID: "compact", Title: "Compact the log with snapshots", Source: paperLive + "section 5.5", Option: "snapshot-every",
		Description: "Each node snapshots its state independently, and discards the slots that the snapshot covers.",
		Sentences: []string{
			compactDone:         "{node} takes a snapshot of {b} bytes, which replaces its slots up to {a}.",
			compactAcknowledges: "{node} acknowledges {peer}'s proposal without storing it: slot {a} is chosen and already in its snapshot.",
		},
	},
	{
		ID: "install-snapshot", Title: "Send a snapshot for compacted slots", Source: paperLive + "section 5.5", Option: "snapshot-every",
		Description: "A node that is asked for a slot it has discarded sends its snapshot in chunks. The snapshot replaces the receiver's state, but not what it has accepted in later slots.",
		Sentences: []string{
			installBegins:    "{node} no longer has slot {a}, which {peer} needs. It sends its snapshot up to slot {b} instead: {c} bytes.",
			installNextChunk: "{node} sends {peer} the next snapshot chunk, starting at byte {a}.",
			installChunk:     "{node} has received {a} of the {b} bytes of {peer}'s snapshot.",
			installDone:      "{node} replaces its state with {peer}'s snapshot, up to slot {a}.",
			installDeposes:   "{node} stops leading: {peer}'s snapshot reaches slot {a}, so it may contradict {node}'s own proposals.",
		},
		QuietOutcomes: 1 << installNextChunk,
		Labels:        []string{installBegins: "slot {a} is compacted", installDone: "installs the snapshot"},
	},
	{
		ID: "report-compacted", Title: "Report compacted slots as chosen", Source: paperModerate + "section 4.2", Option: "snapshot-every",
		Description: "An acceptor that has discarded slots says in its promise that they are chosen, so that the proposer leaves them alone.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A compacted slot looks empty in phase 1. The new leader takes it to be free, and gets a second value chosen there.",
		Sentences: []string{
			compactedReported: "{node} has discarded slots {range}, and tells {peer} that everything up to there is chosen.",
			compactedOff:      "{node} has discarded slots {range}, and lets {peer} believe that it has accepted nothing there: the rule is off.",
		},
		DecisiveOutcomes: 1 << compactedOff,
	},
	{
		ID: "snapshot-keeps-promise", Title: "A snapshot never lowers the promise", Source: paperSimple + "section 2.2, P1a", Option: "snapshot-every",
		Description: "A node that installs a snapshot keeps its own promise. The sender may have promised less.",
		Protects:    monotonicity, Switchable: true,
		WhenOff:   "A node takes over the sender's promise along with its snapshot. If that is lower, it can accept proposals that it has promised to reject.",
		Sentences: []string{"{node} replaces its promise of ballot {term} with {peer}'s lower promise, {a:term}: the rule is off."},
	},
	{
		ID: "fence", Title: "Fence off older proposals", Source: fenceSource, Option: "fencing",
		Description: "Before it serves any client, a new leader gets a no-op chosen after all the slots that phase 1 found. Later leaders ignore proposals with lower ballots in the slots after this fence.",
		Sentences: []string{
			fenceProposed: "{node} puts up a fence in slot {a}: from there on, proposals with a ballot below {term} no longer count.",
			fenceHolds:    "{node} queues {peer}'s request {a}: it must put up its fence first.",
			fenceIgnores:  "{node} ignores {entry} from ballot {term} in slot {a}: that slot is after the fence of ballot {c:term}.",
		},
		Labels: []string{fenceIgnores: "slot {a} is fenced off", fenceHolds: "request waits"},
	},
}
