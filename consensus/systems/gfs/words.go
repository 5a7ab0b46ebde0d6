package gfs

import "parley/consensus"

var pseudocode = []consensus.CodeLine{
	{Block: "Master", Text: "on disk: version, reserved version", Rules: []string{"gfs.restart"}},
	{Block: "Master", Text: "client: name the primary, or for a read any current replica", Rules: []string{"gfs.locate"}},
	{Block: "Master", Text: "HeartBeat: the replica is current unless its version is lower", Rules: []string{"gfs.heartbeat", "gfs.stale"}},
	{Block: "Master", Text: "no lease, or other replicas: reserve a version, send SetVersion", Rules: []string{"gfs.reserve-version", "gfs.raise-version"}},
	{Block: "Master", Text: "a replica does not confirm: start over without it", Rules: []string{"gfs.raise-again"}},
	{Block: "Master", Text: "a replica is stale: have it cloned, then start over", Rules: []string{"gfs.re-replicate", "gfs.clone-between-leases"}},
	{Block: "Master", Text: "all have confirmed, and the old lease is over: Grant", Rules: []string{"gfs.lease"}},
	{Block: "Primary", Text: "append: write at my end, send Apply to the secondaries", Rules: []string{"gfs.append"}},
	{Block: "Primary", Text: "all have written it: return the offset; otherwise an error", Rules: []string{"gfs.all-replicas"}},
	{Block: "Primary", Text: "lease not extended in time: stop", Rules: []string{"gfs.lease-clock"}},
	{Block: "Every chunkserver", Text: "Apply for another version: reject it", Rules: []string{"gfs.check-version", "gfs.ignore"}},
	{Block: "Every chunkserver", Text: "Apply: write the record at its offset, even after a gap", Rules: []string{"gfs.same-offset"}},
	{Block: "Every chunkserver", Text: "read: return my records", Rules: []string{"gfs.read"}},
}

const (
	noElections     = "Chunkservers do not campaign: the master chooses."
	onlyClientKnows = "Replicas do not record which appends succeeded."
)

var words = []consensus.Word{
	{Concept: consensus.ConceptTerm, Name: "version", Description: "Rises with every new lease."},
	{Concept: consensus.ConceptOwner, Name: "master", Description: "It grants at most one lease per version."},
	{Concept: consensus.ConceptLeader, Name: "primary", Description: aboutPrimary},
	{Concept: consensus.ConceptCandidate, Description: noElections},
	{Concept: consensus.ConceptFollower, Name: "secondary", Description: aboutChunkserver},
	{Concept: consensus.ConceptDetector, Name: "lease", Description: "It expires unless heartbeats extend it."},
	{Concept: consensus.ConceptDuel, Description: noElections},
	{Concept: consensus.ConceptAsk, Description: noElections},
	{Concept: consensus.ConceptGrant, Name: "Grant", Description: aboutGrant},
	{Concept: consensus.ConceptRefusal, Description: noElections},
	{Concept: consensus.ConceptPropose, Name: "Apply", Description: aboutApply},
	{Concept: consensus.ConceptAccept, Name: "Apply reply", Description: aboutApplyReply},
	{Concept: consensus.ConceptHeartbeat, Name: "HeartBeat", Description: aboutHeartbeat},
	{Concept: consensus.ConceptAnnounce, Description: onlyClientKnows},
	{Concept: consensus.ConceptLog, Name: "chunk", Description: "A part of a file. Its replicas need not be identical."},
	{Concept: consensus.ConceptIndex, Name: "offset", Description: "A record's position, counted from 0."},
	{Concept: consensus.ConceptValue, Name: "record", Description: "A client's write."},
	{Concept: consensus.ConceptDecided, Name: "confirmed", Description: "Written at the same offset on every current replica."},
	{Concept: consensus.ConceptDecidedUpTo, Description: onlyClientKnows},
	{Concept: consensus.ConceptBound, Name: "current replicas", Description: "Each has every confirmed record, so any of them can be the primary."},
	{Concept: consensus.ConceptRepair, Name: "Clone", Description: aboutClone},
	{Concept: consensus.ConceptNoOp, Name: "gap", Description: "Where a replica has missed a record. The paper calls such a region inconsistent."},
	{Concept: consensus.ConceptExecute, Name: "read", Description: "Readers skip gaps, and must cope with duplicates."},
	{Concept: consensus.ConceptQuorum, Name: "current replicas", Description: "All of them must have a record, but the set can shrink."},
	{Concept: consensus.ConceptPersist, Name: "version and records", Description: "A chunkserver stores both before it replies."},
	{Concept: consensus.ConceptRoundTrips, Name: "one round trip", Description: "From the primary to all secondaries and back."},
}

var headlines = consensus.Headlines{
	Beginning: "No primary yet: the chunkservers are reporting to the master.",
	Leader:    "{node} is the primary of version {term}.",
	Idle:      "No primary: appends must wait until the master grants a lease.",
}
