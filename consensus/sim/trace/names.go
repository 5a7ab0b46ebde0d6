package trace

import "strconv"

// kindNames is for exports and transcripts.
var kindNames = [kindCount]string{
	None: "none", Send: "send", Deliver: "deliver", Loss: "loss", Duplicate: "duplicate", Delay: "delay",
	TimerSet: "timer-set", TimerCancel: "timer-cancel", TimerFire: "timer-fire",
	Write: "write", Sync: "sync", WriteLost: "write-lost",
	Rule: "rule", Role: "role", Term: "term", Vote: "vote", Tally: "tally", Leader: "leader", Entry: "entry",
	Truncate: "truncate", Commit: "commit", Chosen: "chosen", Apply: "apply", Progress: "progress", Compact: "compact",
	Invoke: "invoke", Retry: "retry", Response: "answer", Refuse: "refuse", GiveUp: "give-up",
	Boot: "boot", Crash: "crash", Cut: "cut", Heal: "heal", Partition: "partition", Clock: "clock",
	Parameter: "dial", Option: "option", Switch: "switch", Refused: "refused", Violation: "violation",
	Pause: "pause", Wake: "wake", Served: "served", Lie: "lie",
	Members: "members", Wipe: "wipe", Added: "added", Removed: "removed", Operate: "operate", Byzantine: "liar", Remark: "remark",
	Register: "register", Manual: "manual", Automatic: "automatic", Replicas: "replicas", Flush: "flush", Signal: "signal", Hint: "hint",
	Account: "account",
}

// ExitNames has the name of each Exit, which is also the action that causes it.
var ExitNames = [...]string{ExitCrashed: "crash", ExitStopped: "stop", ExitKilled: "kill"}

// KindCount is the number of kinds, including the unused None. All kinds are below it.
const KindCount = int(kindCount)

// String returns the name of the kind: lower-case words with hyphens.
func (k Kind) String() string {
	if k < kindCount {
		return kindNames[k]
	}
	return "kind-" + strconv.Itoa(int(k))
}

// KindNamed returns the kind with that name, and false if there is none.
func KindNamed(name string) (Kind, bool) {
	for k := Send; k < kindCount; k++ {
		if kindNames[k] == name {
			return k, true
		}
	}
	return None, false
}

// causeTexts has the name of each cause, and the end of a sentence that begins with "the message was lost:".
var causeTexts = [...]struct{ name, description string }{
	CauseLoss:      {"loss", "the network lost it"},
	CauseCut:       {"cut", "the link is cut"},
	CausePartition: {"partition", "a partition separates them"},
	CauseDown:      {"down", "the receiver is down"},
	CauseDropped:   {"dropped", "somebody dropped it"},
	CauseFull:      {"full", "the receiver's inbox is full"},
	CauseSilent:    {"silent", "the sender stays silent"},
}

// String returns the name of the cause, one word.
func (c Cause) String() string {
	if c == 0 || int(c) >= len(causeTexts) {
		return "cause-" + strconv.Itoa(int(c))
	}
	return causeTexts[c].name
}

// Description explains the cause.
func (c Cause) Description() string {
	if c == 0 || int(c) >= len(causeTexts) {
		return "the cause is unknown"
	}
	return causeTexts[c].description
}
