package paxos

import (
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// The rules of Multi-Paxos only.
const (
	ruleFailureDetector consensus.RuleNumber = lastSharedRule + 1 + iota
	ruleStableLeader
	ruleOnePhase1
	ruleWindow
	ruleHeartbeat
	ruleSameBallot
	ruleCatchUp
	ruleAnnounce
	ruleMultiDeadline
)

// The outcomes that Multi-Paxos adds to shared rules, as positions in Rule.Sentences.
const (
	keepRefusedHeartbeat = keepOff + 1
	learnUpTo            = learnNew + 1
	redirectNoLeader     = redirectTo + 1
	redirectDeposed      = redirectTo + 2
	redirectRead         = redirectTo + 3

	oneBallotOffRecovered uint8 = 0

	preemptedAsProposer uint8 = 0
	preemptedAsLeader   uint8 = 1
	preemptedByDecision uint8 = 2
)

// The outcomes of the rules of Multi-Paxos only.
const ( // of ruleFailureDetector
	detectorLeaderSilent uint8 = iota
	detectorNoLeader
)
const ( // of ruleOnePhase1
	onePhase1FoundValues uint8 = iota
	onePhase1NoValues
)
const ( // of ruleStableLeader
	stableLeaderWaits uint8 = iota
	stableLeaderOff
)
const ( // of ruleHeartbeat
	heartbeatSent uint8 = iota
	heartbeatReceived
)
const ( // of ruleSameBallot
	sameBallotMismatch uint8 = iota
	sameBallotOff
)
const ( // of ruleCatchUp
	catchUpAsks uint8 = iota
	catchUpRestarts
)

// multiRules has the shared rules, with additional sentences for Multi-Paxos, followed by its own rules.
// Multi-Paxos needs ruleFillGaps for liveness.
var multiRules = ruleTable("multipaxos", ruleFillGaps, map[consensus.RuleNumber][]string{
	rulePrepare: {"{node} starts phase 1 with ballot {term} for all slots from {a} on. It needs {b} promises."},
	rulePromise: {
		promiseGiven:     "{node} promises ballot {term} to {peer}, for all slots. It currently stores no proposals from slot {a} on.",
		promiseWithVotes: "{node} promises ballot {term} to {peer}, for all slots, and reports what it has accepted from slot {a} on.",
		promiseAgain:     "{node} repeats its promise of ballot {term} to {peer}.",
	},
	ruleKeepPromise: {"{node} does not follow {peer} with ballot {term}: it has already promised ballot {b:term}."},
	ruleOneBallot:   {"{node} also counts {b} acceptances from earlier ballots for slot {a}: the one-ballot rule is off."},
	rulePreempted: {
		"{node} stops leading with ballot {b:term}: {peer} has started ballot {term}.",
		"{node} stops leading with ballot {b:term}: {peer} reports that a different value is chosen in slot {a}.",
	},
	ruleLearn: {"{node} learns from {peer} that all slots up to {a} are chosen."},
	// Not "ignores": a node that no longer follows an old leader may still accept its proposal.
	ruleStale: {"{node} gets a late message from {peer} about ballot {term}: it has moved on in the meantime."},
	ruleRedirect: {
		"{node} rejects {peer}'s request {a}: it is not the leader and does not know who is.",
		"{node} is no longer the leader and rejects {peer}'s request {a}. It cannot know whether the request will be chosen.",
		"{node} is no longer the leader and rejects {peer}'s read {a}.",
	},
	ruleFillGaps: {
		"{node} proposes a no-op in slot {a}: no promise reports a value there, but one reports a value in slot {b}.",
		"{node} leaves slot {a} open: filling gaps is off.",
	},
}, map[consensus.RuleNumber][]string{
	rulePromise:  {promiseWithVotes: "reports its values"},
	ruleFillGaps: {"fills the gap in slot {a}"},
}, slices.Concat(leaderRules, mechanismRules)...)

var leaderRules = []spec.Rule{
	{
		ID: "failure-detector", Title: "Replace a silent leader",
		Source:      paperModerate + "section 3; " + paperSimple + "section 2.4",
		Description: "A node that hears nothing from a leader within its election timeout tries to become the leader. A false suspicion costs time, never safety.",
		Sentences: []string{
			detectorLeaderSilent: "{node} timed out waiting for its leader {peer}, and tries to become the leader.",
			detectorNoLeader:     "{node} timed out waiting for a leader, and tries to become the leader.",
		},
	},
	{
		ID: "stable-leader", Title: "Defer to the current leader", Source: paperSimple + "section 2.4; " + paperModerate + "section 3",
		Description:       "A node that learns of a higher ballot lets that proposer lead. It tries again only after it stops hearing from a leader.",
		NeededForLiveness: true, Switchable: true,
		WhenOff: "The node retries immediately. Nodes can preempt one another forever, so nothing is chosen.",
		Sentences: []string{
			stableLeaderWaits: "{node} lets {peer} lead with ballot {term}.",
			stableLeaderOff:   "{node} immediately tries a ballot higher than {peer}'s {term}: the rule is off.",
		},
		DecisiveOutcomes: 1 << stableLeaderOff,
	},
	{
		ID: "one-phase-1", Title: "One phase 1 for all slots",
		Source:      paperSimple + "section 3; " + paperModerate + "Figures 6 and 7",
		Description: "A leader runs phase 1 once for all slots. After that, each slot takes one round trip.",
		Sentences: []string{
			onePhase1FoundValues: "{node} leads with ballot {term}: one phase 1 covers all slots from {a} on. Slot {b:next} is the first that is not known to be chosen. Values to re-propose from there on: {c}.",
			onePhase1NoValues:    "{node} leads with ballot {term}: one phase 1 covers all slots from {a} on. It has nothing to re-propose there.",
		},
	},
	{
		ID: "window", Title: "Limit open slots",
		Source:      paperSimple + "section 3, α; " + paperModerate + "section 2.1, WINDOW",
		Description: "A leader proposes only within a limited window of slots beyond the chosen prefix of the log.",
		Sentences:   []string{"{node} queues {peer}'s request {a}: its window of {b} slots is full."},
		Labels:      []string{"waits for a free slot"},
	},
	{
		ID: "heartbeat", Title: "Heartbeats", Source: paperModerate + "section 3",
		Description: "A leader sends heartbeats at regular intervals. They also say how far the log is chosen.",
		Sentences: []string{
			heartbeatSent:     "{node} sends heartbeats as the leader: its first unchosen slot is {a:next}.",
			heartbeatReceived: "{node} hears from its leader {peer}, whose first unchosen slot is {a:next}.",
		},
		QuietOutcomes: 1<<heartbeatSent | 1<<heartbeatReceived,
	},
	{
		ID: "learn-same-ballot", Title: "Learn only from the same ballot", Source: paperSimple + "sections 2.2 and 2.3",
		Description: "A leader announces only that a slot is chosen, not its value. A node may use the value it accepted only if it accepted it with the leader's ballot.",
		Protects:    agreement, Switchable: true,
		WhenOff: "A node uses whatever value it accepted in a chosen slot, even one from an old ballot that was never chosen.",
		Sentences: []string{
			sameBallotMismatch: "{node} learns from {peer} that slot {a} is chosen, but its own value there is from ballot {b:term}, not {term}: it must ask for the chosen value.",
			sameBallotOff:      "{node} treats its own value from ballot {b:term} in slot {a} as chosen, although {peer} leads with ballot {term}: the ballot check is off.",
		},
		DecisiveOutcomes: 1 << sameBallotOff,
		Labels:           []string{sameBallotMismatch: "slot {a} has another ballot"},
	},
	{
		ID: "catch-up", Title: "New leaders catch up", Source: paperModerate + "section 4.2",
		Description: "A new leader fetches the values chosen under earlier leaders from the nodes that know them.",
		Sentences: []string{
			catchUpAsks:     "{node} does not know what is chosen in slots {range}, and asks {peer}.",
			catchUpRestarts: "{node} cannot get the chosen values from slot {a} on and starts phase 1 again.",
		},
		Labels: []string{catchUpAsks: "lacks slot {a}"},
	},
	{
		ID: "announce", Title: "Announce decisions immediately",
		Source:        paperSimple + "section 2.3; " + paperModerate + "Figure 6, decision",
		Description:   "With the \"announce\" option, a leader tells the other nodes that a value is chosen right away, instead of with its next message.",
		Sentences:     []string{"{node} announces that all slots up to {a} are chosen."},
		QuietOutcomes: 1 << onlyOutcome,
	},
	spec.TimeRule("time-through-log"),
}
