package caspaxos

import (
	"parley/consensus"
	"parley/consensus/spec"
)

// The rules, as positions in Protocol.Rules, counted from 1. Traces name rules by this number: add new ones at the end.
const (
	ruleRestart consensus.RuleNumber = iota + 1
	ruleRequest
	rulePrepare
	rulePromise
	ruleSeparateBallots
	ruleKeepPromise
	ruleChange
	ruleReadWritesBack
	ruleFailedCompareWritesBack
	ruleAccept
	ruleChosen
	ruleConflict
	ruleNoBlindRetry
	ruleBackoff
	ruleContentionTimeout
	ruleRetransmit
	ruleIgnore
)

// The outcomes of the rules that have several, as positions in Rule.Sentences.
const (
	restartEmpty, restartWithData                  uint8 = 0, 1
	requestQueued, requestRepeated, requestDropped uint8 = 0, 1, 2
	promiseEmpty, promiseWithValue                 uint8 = 0, 1
	changeApplied, changeFirst                     uint8 = 0, 1
	writeBackDone, writeBackOff                    uint8 = 0, 1
	acceptedNew, acceptedAgain                     uint8 = 0, 1
	conflictReported, conflictOwn                  uint8 = 0, 1
	blindRetryAvoided, blindRetryOff               uint8 = 0, 1
	backoffWaits, backoffOff                       uint8 = 0, 1
	timeoutRejects, timeoutStopsResending          uint8 = 0, 1
	ignoredLate, ignoredInvalid                    uint8 = 0, 1
)

// The sources of rules.
const (
	paper      = "CASPaxos (Rystsov), section 2.2"
	steroids   = "Schottdorf, Paxos on Steroids and a Crash Course in TLA+"
	notInPaper = "not in the paper"
)

var ruleTable = [...]spec.Rule{
	ruleRestart - 1: {
		ID: "caspaxos.restart", Title: "Registers survive a crash", Source: paper,
		Description: "An acceptor writes its promise and its value to disk before it replies. A proposer's pending requests are lost in a crash.",
		Sentences: []string{
			restartEmpty:    "{node} starts with no registers.",
			restartWithData: "{node} restarts and reads its registers from disk: {a} in all.",
		},
	},
	ruleRequest - 1: {
		ID: "caspaxos.request", Title: "Any node takes requests", Source: notInPaper,
		Description: "A node proposes the requests that it receives, one at a time for each key. It keeps the number of each client's last write on disk, and ignores duplicate messages.",
		Sentences: []string{
			requestQueued:   "{node} queues {entry} behind another request for the same key.",
			requestRepeated: "{node} ignores {entry}: it has already seen that request or a later one.",
			requestDropped:  "{node} drops {entry}: the client has moved on.",
		},
		Labels: []string{requestQueued: "request waits"},
	},
	rulePrepare - 1: {
		ID: "caspaxos.prepare", Title: "Every request starts with phase 1", Source: paper,
		Description: "For each request, the proposer picks a ballot higher than any it has seen, and asks all acceptors to promise it for that key.",
		Sentences:   []string{"{node} starts phase 1 with ballot {term} for {entry}. It needs {a} promises."},
	},
	rulePromise - 1: {
		ID: "caspaxos.promise", Title: "Promise, and report the value", Source: paper,
		Description: "An acceptor promises to reject lower ballots for the key, and reports the value that it accepted last, with its ballot.",
		Sentences: []string{
			promiseEmpty:     "{node} promises ballot {term}. It has accepted nothing for this key.",
			promiseWithValue: "{node} promises ballot {term}, and reports the value that it accepted with ballot {a:term}.",
		},
		Labels: []string{promiseWithValue: "has a value from {a:term}"},
	},
	ruleSeparateBallots - 1: {
		ID: "caspaxos.separate-ballots", Title: "Keep two ballots: promised, accepted", Source: paper,
		Description: "An acceptor stores the ballot that it promised separately from the ballot of its value. A promise must not make an old value look new.",
		Protects:    oneHistory, Switchable: true,
		WhenOff:   "One variable holds both ballots, so each promise makes the acceptor's value look newer. A stale value can then beat a chosen one, and an acknowledged write is lost.",
		Sentences: []string{"{node} promises ballot {term}, and reports its value from ballot {a:term} as if it were from {b:term}: one variable holds both ballots."},
	},
	ruleKeepPromise - 1: {
		ID: "caspaxos.keep-promise", Title: "Reject lower ballots", Source: paper,
		Description: "An acceptor rejects a prepare or an accept whose ballot is lower than the one it promised for that key.",
		Sentences:   []string{"{node} rejects {peer}'s ballot {term}: it has promised {a:term}."},
	},
	ruleChange - 1: {
		ID: "caspaxos.change", Title: "Apply the command to the newest value", Source: paper,
		Description: "With promises from a majority, the proposer takes the reported value with the highest ballot, applies the command to it, and proposes the result.",
		Sentences: []string{
			changeApplied: "{node} applies {entry} to the value from ballot {a:term}, and proposes the result with ballot {term}.",
			changeFirst:   "The promises report no value, so {node} applies {entry} to an empty register, and proposes the result with ballot {term}.",
		},
		Labels: []string{changeApplied: "builds on {a:term}"},
	},
	ruleReadWritesBack - 1: {
		ID: "caspaxos.read-writes-back", Title: "A read writes its value back", Source: steroids,
		Description: "A read runs phase 2 as well, with the value unchanged. The value that phase 1 found may be on a minority only, and must be chosen before a client sees it.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A read responds right after phase 1. It can return a value that only one acceptor has, and a later read that asks other acceptors returns an older one.",
		Sentences: []string{
			writeBackDone: "{node} has the result of {entry}, but first writes the value back with ballot {term}.",
			writeBackOff:  "{node} responds to {entry} right after phase 1, without writing the value back.",
		},
		DecisiveOutcomes: 1 << writeBackOff,
		Labels:           []string{writeBackDone: "writes back first"},
	},
	ruleFailedCompareWritesBack - 1: {
		ID: "caspaxos.failed-compare-writes-back", Title: "A failed compare writes back too", Source: steroids,
		Description: "A compare-and-swap that fails tells the client something about the value, just like a read. So it runs phase 2 too, with the value unchanged.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "A failed compare responds right after phase 1. It can fail because of a value that only one acceptor has, and that later requests never see.",
		Sentences: []string{
			writeBackDone: "{entry} changes nothing, but {node} first writes the value back with ballot {term}.",
			writeBackOff:  "{entry} changes nothing, and {node} responds right after phase 1, without writing the value back.",
		},
		DecisiveOutcomes: 1 << writeBackOff,
		Labels:           []string{writeBackDone: "writes back first"},
	},
	ruleAccept - 1: {
		ID: "caspaxos.accept", Title: "Accept, and overwrite the register", Source: paper,
		Description: "Unless it has promised a higher ballot, an acceptor replaces its value with the proposed one. It keeps no history.",
		Sentences: []string{
			acceptedNew:   "{node} accepts the value of ballot {term}.",
			acceptedAgain: "{node} has already accepted the value of ballot {term}, and says so again.",
		},
		QuietOutcomes: 1 << acceptedAgain,
	},
	ruleChosen - 1: {
		ID: "caspaxos.chosen", Title: "Respond once a majority has accepted", Source: paper,
		Description: "Once a majority has accepted a value in one ballot, every later value builds on it, and the proposer responds. Nobody tells the acceptors.",
		Sentences:   []string{"A majority has accepted ballot {term}, so {node} responds to {entry}."},
	},
	ruleConflict - 1: {
		ID: "caspaxos.conflict", Title: "Give way to a higher ballot", Source: paper,
		Description: "A proposer abandons phase 1 at the first conflict. It abandons phase 2 when a majority can no longer accept, or when it times out after a conflict.",
		Sentences: []string{
			conflictReported: "{node} learns that {peer} has rejected ballot {term} in favor of {a:term}.",
			conflictOwn:      "{node} abandons ballot {term}: it has itself promised {peer}'s ballot {a:term} in the meantime.",
		},
		Labels: []string{conflictOwn: "gives up {term}"},
	},
	ruleNoBlindRetry - 1: {
		ID: "caspaxos.no-blind-retry", Title: "Never retry a partly accepted write", Source: "scylladb/scylladb#25602",
		Description: "A write that is preempted in phase 2 is on some acceptors, and a rival may build on it. The proposer cannot tell, so it reports the outcome as unknown.",
		Protects:    linearizability, Switchable: true,
		WhenOff: "The proposer retries with a new ballot. If a rival has built on the first attempt, the write is applied twice, or a compare-and-swap that succeeded is reported as failed.",
		Sentences: []string{
			blindRetryAvoided: "{node} abandons phase 2 of ballot {term}. A rival may still build on {entry}, so it reports the outcome as unknown.",
			blindRetryOff:     "{node} abandons phase 2 of ballot {term} and will retry {entry}, although a rival may build on the first attempt.",
		},
		DecisiveOutcomes: 1 << blindRetryOff,
		Labels:           []string{blindRetryAvoided: "unsafe to retry"},
	},
	ruleBackoff - 1: {
		ID: "caspaxos.back-off", Title: "Back off before a new ballot", Source: notInPaper,
		Description: "A preempted proposer waits a random time before its next ballot for that key. The maximum wait doubles with each conflict in a row.",
		Switchable:  true,
		WhenOff:     "Proposers retry at once, and can keep preempting each other until the contention timeout rejects their requests.",
		Sentences: []string{
			backoffWaits: "{node} backs off for {a} ms before it starts a ballot for {entry}.",
			backoffOff:   "{node} starts a ballot for {entry} at once: backoff is off.",
		},
		DecisiveOutcomes: 1 << backoffOff,
		Labels:           []string{backoffWaits: "backs off {a} ms"},
	},
	ruleContentionTimeout - 1: {
		ID: "caspaxos.contention-timeout", Title: "Reject requests that wait too long", Source: notInPaper,
		Description: "A proposer starts no new ballot and resends no prepare for a request that is older than the contention timeout. Otherwise, requests that clients have given up on would keep preempting the others, or be proposed long afterward.",
		Sentences: []string{
			timeoutRejects:        "{node} rejects {entry}: it has waited longer than the contention timeout.",
			timeoutStopsResending: "{node} stops resending ballot {term}: {entry} has waited longer than the contention timeout.",
		},
		Labels: []string{timeoutRejects: "waited too long", timeoutStopsResending: "waited too long"},
	},
	ruleRetransmit - 1: {
		ID: "caspaxos.retransmit", Title: "Resend to silent acceptors", Source: notInPaper,
		Description: "A proposer without a majority resends its prepare or accept, with the same ballot, to the acceptors that have not replied.",
		Sentences:   []string{"{node} resends ballot {term} to the acceptors that have not replied."},
		Labels:      []string{"no quorum yet"},
	},
	ruleIgnore - 1: {
		ID: "caspaxos.ignore", Title: "Ignore late and invalid messages", Source: notInPaper,
		Description: "A reply counts only once, and only for the ballot and the phase that it answers.",
		Sentences: []string{
			ignoredLate:    "{node} no longer needs {peer}'s reply for ballot {term}.",
			ignoredInvalid: "{node} ignores an invalid message from {peer}.",
		},
		QuietOutcomes: 1 << ignoredLate,
		Labels:        []string{ignoredLate: spec.LabelLate, ignoredInvalid: "invalid message"},
	},
}
