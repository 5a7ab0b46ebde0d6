package primarybackup

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
	{Block: "State", Text: "on disk: log[], since (the view that I am in)", Rules: []string{"primary-backup.restart"}},

	{Block: "Primary", Text: "write from a client: append it to my log, send it to all backups", Rules: []string{"primary-backup.write", "primary-backup.once", "primary-backup.busy"}},
	{Block: "Primary", Text: "“copies” nodes have it: apply it, respond", Indent: 1, Rules: []string{"primary-backup.answer"}},
	{Block: "Primary", Text: "read from a client: respond from my state", Rules: []string{"primary-backup.read"}},
	{Block: "Primary", Text: "deadline passed on my clock: write a command to expire it", Rules: []string{"primary-backup.time-through-log"}},
	{Block: "Primary", Text: "at each heartbeat: resend whatever is unacknowledged", Rules: []string{"primary-backup.copy"}},
	{Block: "Primary", Text: "fewer than “votes” nodes reply: step down", Indent: 1, Rules: []string{"primary-backup.ask"}},

	{Block: "Backup", Text: "copy from a primary: delete what it does not have, append the rest", Rules: []string{"primary-backup.copy", "primary-backup.discard"}},
	{Block: "Backup", Text: "request from a client: redirect to the primary", Rules: []string{"primary-backup.redirect"}},
	{Block: "Backup", Text: "nothing heard for a while:", Rules: []string{"primary-backup.takeover", "primary-backup.ask"}},
	{Block: "Backup", Text: "if “votes” > 1: ask the others, continue if enough agree", Indent: 1, Rules: []string{"primary-backup.ask"}},
	{Block: "Backup", Text: "since ← my wall clock, become primary", Indent: 1, Rules: []string{"primary-backup.takeover"}},

	{Block: "Two primaries", Text: "the other's view is later: become its backup", Rules: []string{"primary-backup.later-clock"}},
	{Block: "Two primaries", Text: "it is earlier: ignore the other", Rules: []string{"primary-backup.later-clock", "primary-backup.ignore"}},
}

// conceptWords are this design's names for the concepts of consensus. An empty Name means that the design lacks the
// concept, and the Description then explains the consequence.
var conceptWords = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "view (a timestamp)", Description: "The wall-clock time at which a primary took over. If the clock is wrong, the older primary can win."},
	{Concept: spec.ConceptOwner, Description: "Nothing prevents two primaries at the same time."},
	{Concept: spec.ConceptLeader, Name: "primary", Description: "Any node that believes it is the primary."},
	{Concept: spec.ConceptCandidate, Name: "candidate", Description: "Only if other nodes have to agree to a new view."},
	{Concept: spec.ConceptFollower, Name: "backup", Description: "Replicates the log of whichever primary it hears from."},
	{Concept: spec.ConceptDetector, Name: "failover timeout", Description: "A false suspicion creates a second primary."},
	{Concept: spec.ConceptDuel, Name: "split brain", Description: "Two primaries serve clients. It ends when they meet, and the writes of one are deleted."},
	{Concept: spec.ConceptPropose, Name: "copy", Description: "Carries entries of the primary's log."},
	{Concept: spec.ConceptAccept, Name: "copy reply", Description: "Acknowledges the log up to an index. By default, nobody waits for it."},
	{Concept: spec.ConceptHeartbeat, Name: "copy without entries", Description: "Shows that the primary is alive."},
	{Concept: spec.ConceptLog, Name: "log", Description: "The writes in the primary's order."},
	{Concept: spec.ConceptIndex, Name: "index", Description: "A position in the log."},
	{Concept: spec.ConceptValue, Name: "entry", Description: "A client's write."},
	{Concept: spec.ConceptDecided, Description: "No entry is ever safe from deletion."},
	{Concept: spec.ConceptBound, Description: "A new primary may be missing acknowledged writes, whichever options are on. Raft's voters reject a candidate whose log is behind, which requires terms in the log."},
	{Concept: spec.ConceptRepair, Name: "full copy", Description: "A backup deletes whatever its primary does not have."},
	{Concept: spec.ConceptExecute, Name: "apply", Description: "As soon as an entry arrives. If it is deleted later, the state is rebuilt without it."},
	{Concept: spec.ConceptQuorum, Description: "By default, a node asks nobody. Two options add quorums."},
	{Concept: spec.ConceptPersist, Name: "log", Description: "Written to disk before the node replies."},
	{Concept: spec.ConceptRoundTrips, Name: "none", Description: "The primary responds immediately. That speed is why people build systems this way."},
}

var headlines = spec.Headlines{
	Beginning:      "No primary yet: the first node to time out takes over.",
	Leader:         "{node} is the primary.",
	OneCandidate:   "No primary: {names} asks whether it may take over.",
	ManyCandidates: "No primary: {names} ask whether they may take over.",
	Idle:           "No primary: the next node to time out takes over.",
}
