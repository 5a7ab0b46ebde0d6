package paxos

import "parley/consensus/spec"

// synodCode is the pseudocode of a Synod node, in the phases of "Paxos Made Simple", section
// 2.2. The page highlights a line when one of its rules fires.
var synodCode = []spec.CodeLine{
	{Block: "Acceptor, on disk, for each slot", Text: "promised: the highest ballot it promised", Rules: []string{"synod.persist-before-reply", "synod.restart"}},
	{Block: "Acceptor, on disk, for each slot", Text: "accepted: the proposal (ballot, value) it accepted last", Rules: []string{"synod.persist-before-reply"}},

	{Block: "Phase 1 (a), proposer", Text: "b ← a ballot higher than any I have seen, with my ID", Rules: []string{"synod.prepare", "synod.unique-ballots"}},
	{Block: "Phase 1 (a), proposer", Text: "send prepare(slot, b) to the acceptors", Rules: []string{"synod.prepare", "synod.retransmit"}},

	{Block: "Phase 1 (b), acceptor", Text: "slot is decided: send the decision, else", Rules: []string{"synod.answer-with-decision"}},
	{Block: "Phase 1 (b), acceptor", Text: "b < promised: send nack(promised), else", Rules: []string{"synod.keep-promise", "synod.nack"}},
	{Block: "Phase 1 (b), acceptor", Text: "promised ← b, send promise(slot, b, accepted)", Rules: []string{"synod.promise"}},

	{Block: "Phase 2 (a), proposer", Text: "promises for b from a phase-1 quorum:", Rules: []string{"synod.phase-1-quorum", "synod.quorums-meet", "synod.count-current-promises"}},
	{Block: "Phase 2 (a), proposer", Text: "v ← the reported value with the highest ballot,", Indent: 1, Rules: []string{"synod.adopt", "synod.adopt-highest"}},
	{Block: "Phase 2 (a), proposer", Text: "or if none was reported: the client's value or a no-op", Indent: 2, Rules: []string{"synod.adopt", "synod.fill-gaps"}},
	{Block: "Phase 2 (a), proposer", Text: "send accept(slot, b, v) to the acceptors", Indent: 1, Rules: []string{"synod.accept", "synod.retransmit"}},

	{Block: "Phase 2 (b), acceptor", Text: "slot is decided: send the decision, else", Rules: []string{"synod.answer-with-decision"}},
	{Block: "Phase 2 (b), acceptor", Text: "b < promised: send nack(promised), else", Rules: []string{"synod.keep-promise", "synod.nack"}},
	{Block: "Phase 2 (b), acceptor", Text: "promised ← b", Rules: []string{"synod.accept-raises-promise"}},
	{Block: "Phase 2 (b), acceptor", Text: "accepted ← (b, v), send accepted(slot, b)", Rules: []string{"synod.accepted"}},

	{Block: "Proposer, preempted", Text: "on seeing a ballot higher than b: stop", Rules: []string{"synod.give-way", "synod.nack"}},
	{Block: "Proposer, preempted", Text: "wait a random time, longer each time, then phase 1 (a) again", Rules: []string{"synod.back-off"}},

	{Block: "Learning", Text: "a phase-2 quorum accepted the same ballot: chosen", Rules: []string{"synod.chosen-by-quorum", "synod.count-one-ballot"}},
	{Block: "Learning", Text: "the proposer announces the decision", Indent: 1, Rules: []string{"synod.pass-on"}},
	{Block: "Learning", Text: "on receiving a decision: store it", Rules: []string{"synod.learn"}},
	{Block: "Learning", Text: "periodically: ask another node for decisions", Rules: []string{"synod.ask"}},
	{Block: "Learning", Text: "no node knows: find out by running a ballot with no value of my own", Rules: []string{"synod.find-out"}},
	{Block: "Learning", Text: "all slots up to here are decided: delete promises and accepted proposals", Rules: []string{"synod.forget"}},

	{Block: "Clients", Text: "command: propose it in the first slot not known to be decided", Rules: []string{"synod.propose-command", "synod.redirect", "synod.bounded-pending"}},
	{Block: "Clients", Text: "another value is chosen there: propose it in the next slot", Indent: 1, Rules: []string{"synod.propose-command"}},
	{Block: "Clients", Text: "propose SLOT VALUE: respond with the value chosen in SLOT", Rules: []string{"synod.one-decision-a-slot"}},
	{Block: "Clients", Text: "execute the slots in order, each command once", Rules: []string{"synod.execute-in-order", "synod.execute-once"}},
	{Block: "Clients", Text: "respond after the command is executed", Indent: 1, Rules: []string{"synod.answer-after-execution"}},
	{Block: "Clients", Text: "an earlier slot is open: propose a no-op there", Indent: 1, Rules: []string{"synod.fill-gaps"}},
	{Block: "Clients", Text: "deadline passed on my clock: propose a command to expire it", Rules: []string{"synod.time-through-log"}},

	{Block: "All nodes", Text: "a message is late, invalid or too far ahead: ignore it", Rules: []string{"synod.stale-answer-ignored", "synod.bounded-slots", "synod.malformed-ignored"}},
}

// multiCode is the pseudocode of a Multi-Paxos node, in the roles of "Paxos Made Moderately
// Complex".
var multiCode = []spec.CodeLine{
	{Block: "Acceptor, on disk", Text: "promised: the highest ballot it promised, for all slots", Rules: []string{"multipaxos.persist-before-reply", "multipaxos.restart"}},
	{Block: "Acceptor, on disk", Text: "accepted[slot]: the proposal (ballot, value) it accepted last", Rules: []string{"multipaxos.persist-before-reply"}},
	{Block: "Acceptor", Text: "prepare(b, from), b < promised: send nack(promised)", Rules: []string{"multipaxos.keep-promise", "multipaxos.nack"}},
	{Block: "Acceptor", Text: "prepare(b, from): promised ← b, send promise(b, accepted[from…], chosen up to)", Rules: []string{"multipaxos.promise"}},
	{Block: "Acceptor", Text: "accept(b, slot, v), b < promised: send nack(promised)", Rules: []string{"multipaxos.keep-promise", "multipaxos.nack"}},
	{Block: "Acceptor", Text: "accept(b, slot, v): promised ← b", Rules: []string{"multipaxos.accept-raises-promise"}},
	{Block: "Acceptor", Text: "accepted[slot] ← (b, v), send accepted(b, slot)", Indent: 1, Rules: []string{"multipaxos.accepted"}},

	{Block: "Failure detector", Text: "message from a leader: reset the election timer", Rules: []string{"multipaxos.heartbeat"}},
	{Block: "Failure detector", Text: "the election timeout expires: phase 1", Rules: []string{"multipaxos.failure-detector"}},
	{Block: "Failure detector", Text: "on seeing a higher ballot: stop,", Rules: []string{"multipaxos.give-way", "multipaxos.nack"}},
	{Block: "Failure detector", Text: "and let its proposer lead", Indent: 1, Rules: []string{"multipaxos.stable-leader"}},

	{Block: "Phase 1 (scout)", Text: "b ← a ballot higher than any I have seen, with my ID", Rules: []string{"multipaxos.prepare", "multipaxos.unique-ballots"}},
	{Block: "Phase 1 (scout)", Text: "send prepare(b, first slot not known to be chosen) to all", Rules: []string{"multipaxos.prepare", "multipaxos.retransmit"}},
	{Block: "Phase 1 (scout)", Text: "promises from a phase-1 quorum: lead, in all slots", Rules: []string{"multipaxos.phase-1-quorum", "multipaxos.quorums-meet", "multipaxos.one-phase-1"}},
	{Block: "Phase 1 (scout)", Text: "a slot with reported values: propose the one with the highest ballot", Indent: 1, Rules: []string{"multipaxos.adopt", "multipaxos.adopt-highest"}},
	{Block: "Phase 1 (scout)", Text: "an empty slot before such a slot: propose a no-op", Indent: 1, Rules: []string{"multipaxos.fill-gaps"}},
	{Block: "Phase 1 (scout)", Text: "earlier chosen values that I am missing: ask for them", Indent: 1, Rules: []string{"multipaxos.catch-up"}},

	{Block: "Phase 2 (commander)", Text: "client request: take the next slot in the window", Rules: []string{"multipaxos.propose-command", "multipaxos.window", "multipaxos.bounded-pending"}},
	{Block: "Phase 2 (commander)", Text: "send accept(b, slot, v) to all", Rules: []string{"multipaxos.accept", "multipaxos.retransmit"}},
	{Block: "Phase 2 (commander)", Text: "a phase-2 quorum accepted b: chosen", Rules: []string{"multipaxos.chosen-by-quorum", "multipaxos.count-one-ballot"}},
	{Block: "Phase 2 (commander)", Text: "tell all others with the next message, or immediately", Indent: 1, Rules: []string{"multipaxos.heartbeat", "multipaxos.announce"}},

	{Block: "Replica", Text: "the leader says that all slots up to c are chosen", Rules: []string{"multipaxos.learn"}},
	{Block: "Replica", Text: "accepted[slot] has the leader's ballot: it is the chosen value", Indent: 1, Rules: []string{"multipaxos.learn-same-ballot"}},
	{Block: "Replica", Text: "otherwise: ask for the value", Indent: 1, Rules: []string{"multipaxos.ask", "multipaxos.learn"}},
	{Block: "Replica", Text: "execute the slots in order, each command once", Rules: []string{"multipaxos.execute-in-order", "multipaxos.execute-once"}},
	{Block: "Replica", Text: "the leader responds to the client once it is executed", Indent: 1, Rules: []string{"multipaxos.answer-after-execution"}},
	{Block: "Replica", Text: "leader: deadline passed on my clock: propose a command to expire it", Rules: []string{"multipaxos.time-through-log"}},
	{Block: "Replica", Text: "client request, but I am not the leader: redirect", Rules: []string{"multipaxos.redirect"}},

	{Block: "Leader lease", Text: "acceptor, after a heartbeat: refuse other proposers for a while", Rules: []string{"multipaxos.lease"}},
	{Block: "Leader lease", Text: "do the same after a restart", Indent: 1, Rules: []string{"multipaxos.lease-after-restart"}},
	{Block: "Leader lease", Text: "leader, a quorum has replied: count the lease from when I asked", Rules: []string{"multipaxos.lease", "multipaxos.lease-from-request"}},
	{Block: "Leader lease", Text: "no quorum for an election timeout: step down", Indent: 1, Rules: []string{"multipaxos.check-quorum"}},

	{Block: "Reads", Text: "leader: send heartbeats, and wait for a quorum of replies", Rules: []string{"multipaxos.read-index"}},
	{Block: "Reads", Text: "with a lease, skip the heartbeats", Indent: 1, Rules: []string{"multipaxos.lease-read"}},
	{Block: "Reads", Text: "wait until the slots from phase 1 are executed, then respond", Rules: []string{"multipaxos.read-after-recovery"}},
	{Block: "Reads", Text: "local read: any node responds immediately", Rules: []string{"multipaxos.local-read"}},

	{Block: "Snapshots", Text: "enough slots are executed: save the state, discard those slots", Rules: []string{"multipaxos.compact"}},
	{Block: "Snapshots", Text: "prepare for discarded slots: report that they are chosen", Rules: []string{"multipaxos.report-compacted"}},
	{Block: "Snapshots", Text: "asked for discarded slots: send the snapshot", Rules: []string{"multipaxos.install-snapshot"}},
	{Block: "Snapshots", Text: "receiver: replace the state, keep promised and later slots", Indent: 1, Rules: []string{"multipaxos.install-snapshot", "multipaxos.snapshot-keeps-promise"}},

	{Block: "Fencing", Text: "new leader, all earlier slots are chosen: propose a fence", Rules: []string{"multipaxos.fence"}},
	{Block: "Fencing", Text: "phase 1: ignore proposals after a fence with a higher ballot", Rules: []string{"multipaxos.fence"}},

	{Block: "All nodes", Text: "a late reply or heartbeat, an invalid message, a slot too far ahead: ignore", Rules: []string{"multipaxos.stale-answer-ignored", "multipaxos.bounded-slots", "multipaxos.malformed-ignored"}},
}
