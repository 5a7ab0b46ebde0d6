package spec

// Word is an algorithm's name for a concept that other algorithms have too. The legend of a
// comparison shows the words of two algorithms side by side.
type Word struct {
	Concept     string // one of Concepts
	Name        string // "AppendEntries", "accept (2a)"; empty if the algorithm has no such thing
	Description string // what it is, or why the algorithm does without it
}

// Concepts lists all concepts in the order of the legend. An algorithm has at most one Word
// for each.
var Concepts = [...]string{
	ConceptTerm, ConceptOwner, ConceptLeader, ConceptCandidate, ConceptFollower, ConceptDetector, ConceptDuel,
	ConceptAsk, ConceptGrant, ConceptRefusal, ConceptPropose, ConceptAccept, ConceptHeartbeat, ConceptAnnounce,
	ConceptLog, ConceptIndex, ConceptValue, ConceptDecided, ConceptDecidedUpTo, ConceptBound, ConceptRepair, ConceptNoOp,
	ConceptExecute, ConceptQuorum, ConceptPersist, ConceptRoundTrips,
	ConceptPreVote, ConceptStickiness, ConceptCheckQuorum, ConceptTransfer,
	ConceptMembers, ConceptJoint, ConceptNonVoter,
	ConceptRecovery, ConceptSnapshot, ConceptReadIndex, ConceptLease, ConceptPipeline, ConceptParallelWrite, ConceptMissing,
}

// The concepts.
const (
	ConceptTerm        = "term"          // the logical clock of leadership
	ConceptOwner       = "owner"         // why two nodes cannot lead in the same term
	ConceptLeader      = "leader"        // the node that proposes
	ConceptCandidate   = "candidate"     // a node that wants to lead
	ConceptFollower    = "follower"      // a node that follows a leader
	ConceptDetector    = "detector"      // how nodes detect a failed leader
	ConceptDuel        = "duel"          // what happens when two nodes want to lead, and how it ends
	ConceptAsk         = "ask"           // the message with which a node asks to lead
	ConceptGrant       = "grant"         // the reply that agrees
	ConceptRefusal     = "refusal"       // the reply that does not agree
	ConceptPropose     = "propose"       // the message that carries commands
	ConceptAccept      = "accept"        // the reply to that message
	ConceptHeartbeat   = "heartbeat"     // how a leader shows that it is alive
	ConceptAnnounce    = "announce"      // how the other nodes learn a decision
	ConceptLog         = "log"           // the sequence of commands
	ConceptIndex       = "index"         // a position in the log
	ConceptValue       = "value"         // the content of such a position
	ConceptDecided     = "decided"       // a value that can never change again
	ConceptDecidedUpTo = "decided-up-to" // the last position before the first undecided one
	ConceptBound       = "bound"         // the restriction that makes a new leader keep all decisions
	ConceptRepair      = "repair"        // how differences between nodes are removed
	ConceptNoOp        = "no-op"         // a command that does nothing
	ConceptExecute     = "execute"       // how commands reach the state machine
	ConceptQuorum      = "quorum"        // how many nodes must agree
	ConceptPersist     = "persist"       // what must be on disk before a reply
	ConceptRoundTrips  = "round-trips"   // the cost of a decision without failures
)

// The concepts of the mechanisms that production systems add. An algorithm without them has no Word for them.
const (
	ConceptPreVote       = "pre-vote"       // how a node avoids elections that it cannot win
	ConceptStickiness    = "stickiness"     // how nodes stay with a leader that works
	ConceptCheckQuorum   = "check-quorum"   // how a leader without a quorum steps down
	ConceptTransfer      = "transfer"       // how a leader passes leadership to another node
	ConceptMembers       = "members"        // which nodes belong to the cluster
	ConceptJoint         = "joint"          // how several members change at once
	ConceptNonVoter      = "non-voter"      // a member without a vote
	ConceptRecovery      = "recovery"       // what operators do when a quorum is lost permanently
	ConceptSnapshot      = "snapshot"       // how the log is kept short
	ConceptReadIndex     = "read-index"     // a read that is not in the log
	ConceptLease         = "lease"          // a read that relies on clocks
	ConceptPipeline      = "pipeline"       // how many commands are in flight at once
	ConceptParallelWrite = "parallel-write" // how a leader sends while its disk still writes
	ConceptMissing       = "missing"        // the features of real systems that Parley leaves out
)

// Headlines are sentences that sum up the state of a cluster in the algorithm's own words.
// {node} and {names} are the nodes that the sentence is about, {term} is their term, and
// all indexes up to {decided} are decided.
type Headlines struct {
	Beginning      string // nothing has happened yet
	Leader         string // {node} leads
	OneCandidate   string // {names}, a single node, wants to lead
	ManyCandidates string // {names}, several nodes, want to lead
	Idle           string // no node leads or wants to lead
	DecidedSuffix  string // added to Leader and Idle once a value is decided; may be empty
}
