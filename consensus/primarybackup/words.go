package primarybackup

import "parley/consensus"

var pseudocode = []consensus.CodeLine{
	{Block: "State", Text: "on disk: log[], since (the takeover that I follow)", Rules: []string{"copying.restart"}},
	{Block: "State", Text: "with “truncate-to-watermark”: at a restart, remove what is above my high watermark", Indent: 1, Rules: []string{"copying.watermark"}},

	{Block: "Primary", Text: "write from a client: append it to my log, send it to all backups", Rules: []string{"copying.write", "copying.once", "copying.busy"}},
	{Block: "Primary", Text: "“copies” nodes have it: apply it, answer", Indent: 1, Rules: []string{"copying.answer"}},
	{Block: "Primary", Text: "read from a client: answer from my state", Rules: []string{"copying.read"}},
	{Block: "Primary", Text: "deadline passed on my clock: write the command that ends it", Rules: []string{"copying.time-through-log"}},
	{Block: "Primary", Text: "at each heartbeat: send what is not confirmed", Rules: []string{"copying.copy"}},
	{Block: "Primary", Text: "fewer than “votes” nodes answer: stop being the primary", Indent: 1, Rules: []string{"copying.ask"}},

	{Block: "Backup", Text: "copy from a primary: remove what it does not have, append the rest", Rules: []string{"copying.copy", "copying.discard"}},
	{Block: "Backup", Text: "request from a client: name the primary", Rules: []string{"copying.redirect"}},
	{Block: "Backup", Text: "nothing heard for a while:", Rules: []string{"copying.takeover", "copying.ask"}},
	{Block: "Backup", Text: "if “votes” > 1: ask the others, go on if enough agree", Indent: 1, Rules: []string{"copying.ask"}},
	{Block: "Backup", Text: "since ← my wall clock, become primary", Indent: 1, Rules: []string{"copying.takeover"}},

	{Block: "Two primaries", Text: "the other's takeover is later: become its backup", Rules: []string{"copying.later-clock"}},
	{Block: "Two primaries", Text: "it is earlier: ignore the other", Rules: []string{"copying.later-clock", "copying.ignore"}},
}

// conceptWords are this design's names for the concepts of consensus. An empty Name means that the design lacks the
// concept, and the Description then explains the consequence.
var conceptWords = []consensus.Word{
	{Concept: consensus.ConceptTerm, Name: "time of the takeover", Description: "A wall clock. It can be wrong, and then the older primary wins."},
	{Concept: consensus.ConceptOwner, Description: "Nothing prevents two primaries at the same time."},
	{Concept: consensus.ConceptLeader, Name: "primary", Description: "Whoever believes to be it."},
	{Concept: consensus.ConceptCandidate, Name: "candidate", Description: "Only if others have to agree to a takeover."},
	{Concept: consensus.ConceptFollower, Name: "backup", Description: "Copies the log of the primary that it hears."},
	{Concept: consensus.ConceptDetector, Name: "takeover timeout", Description: "A wrong suspicion makes a second primary."},
	{Concept: consensus.ConceptDuel, Name: "split brain", Description: "Two primaries serve clients. It ends when they meet, and the writes of one are deleted."},
	{Concept: consensus.ConceptPropose, Name: "copy", Description: "Carries entries of the primary's log."},
	{Concept: consensus.ConceptAccept, Name: "copy reply", Description: "Confirms the log up to an index. By default nobody waits for it."},
	{Concept: consensus.ConceptHeartbeat, Name: "copy without entries", Description: "Shows that the primary is alive."},
	{Concept: consensus.ConceptLog, Name: "log", Description: "The writes in the primary's order."},
	{Concept: consensus.ConceptIndex, Name: "index", Description: "A place in the log."},
	{Concept: consensus.ConceptValue, Name: "entry", Description: "A client's write."},
	{Concept: consensus.ConceptDecided, Description: "No entry is ever safe from being removed."},
	{Concept: consensus.ConceptBound, Description: "A new primary may lack acknowledged writes, whatever options are on. Raft's voters refuse a candidate whose log is behind. For that they need terms in the log."},
	{Concept: consensus.ConceptRepair, Name: "full copy", Description: "A backup removes whatever its primary does not have."},
	{Concept: consensus.ConceptExecute, Name: "apply", Description: "As soon as an entry arrives. When it is removed, the state is computed again without it."},
	{Concept: consensus.ConceptQuorum, Description: "By default a node asks nobody. Two options add it."},
	{Concept: consensus.ConceptPersist, Name: "log", Description: "Written to disk before the node answers."},
	{Concept: consensus.ConceptRoundTrips, Name: "none", Description: "The primary answers at once. This speed is why people build it."},
}

var headlines = consensus.Headlines{
	Beginning:      "No primary yet: the first node to time out takes over.",
	Leader:         "{node} is the primary.",
	OneCandidate:   "No primary: {names} asks whether it may take over.",
	ManyCandidates: "No primary: {names} ask whether they may take over.",
	Idle:           "No primary: the next node whose timer expires takes over.",
}
