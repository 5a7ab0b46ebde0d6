package gfs

import "parley/consensus/spec"

var pseudocode = []spec.CodeLine{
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

var words = []spec.Word{
	{Concept: spec.ConceptTerm, Name: "version", Description: "Rises with every new lease."},
	{Concept: spec.ConceptOwner, Name: "master", Description: "It grants at most one lease per version."},
	{Concept: spec.ConceptLeader, Name: "primary", Description: aboutPrimary},
	{Concept: spec.ConceptCandidate, Description: noElections},
	{Concept: spec.ConceptFollower, Name: "secondary", Description: aboutChunkserver},
	{Concept: spec.ConceptDetector, Name: "lease", Description: "It expires unless heartbeats extend it."},
	{Concept: spec.ConceptDuel, Description: noElections},
	{Concept: spec.ConceptAsk, Description: noElections},
	{Concept: spec.ConceptGrant, Name: "Grant", Description: aboutGrant},
	{Concept: spec.ConceptRefusal, Description: noElections},
	{Concept: spec.ConceptPropose, Name: "Apply", Description: aboutApply},
	{Concept: spec.ConceptAccept, Name: "Apply reply", Description: aboutApplyReply},
	{Concept: spec.ConceptHeartbeat, Name: "HeartBeat", Description: aboutHeartbeat},
	{Concept: spec.ConceptAnnounce, Description: onlyClientKnows},
	{Concept: spec.ConceptLog, Name: "chunk", Description: "A part of a file. Its replicas need not be identical."},
	{Concept: spec.ConceptIndex, Name: "offset", Description: "A record's position, counted from 0."},
	{Concept: spec.ConceptValue, Name: "record", Description: "A client's write."},
	{Concept: spec.ConceptDecided, Name: "confirmed", Description: "Written at the same offset on every current replica."},
	{Concept: spec.ConceptDecidedUpTo, Description: onlyClientKnows},
	{Concept: spec.ConceptBound, Name: "current replicas", Description: "Each has every confirmed record, so any of them can be the primary."},
	{Concept: spec.ConceptRepair, Name: "Clone", Description: aboutClone},
	{Concept: spec.ConceptNoOp, Name: "gap", Description: "Where a replica has missed a record. The paper calls such a region inconsistent."},
	{Concept: spec.ConceptExecute, Name: "read", Description: "Readers skip gaps, and must cope with duplicates."},
	{Concept: spec.ConceptQuorum, Name: "current replicas", Description: "All of them must have a record, but the set can shrink."},
	{Concept: spec.ConceptPersist, Name: "version and records", Description: "A chunkserver stores both before it replies."},
	{Concept: spec.ConceptRoundTrips, Name: "one round trip", Description: "From the primary to all secondaries and back."},
}

var headlines = spec.Headlines{
	Beginning: "No primary yet: the chunkservers are reporting to the master.",
	Leader:    "{node} is the primary of version {term}.",
	Idle:      "No primary: appends must wait until the master grants a lease.",
}
