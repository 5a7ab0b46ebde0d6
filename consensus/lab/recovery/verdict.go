package recovery

import (
	"parley/consensus"
	"parley/internal/phrase"
)

// Outcome is what a probe has observed. The zero value means that there was no probe.
type Outcome uint8

// The outcomes.
const (
	Works   Outcome = iota + 1 // a write took effect and could be read
	Stalled                    // it neither served the client nor made progress, because of a bug or a rule that is off
	Allowed                    // it stalled under faults or settings for which the algorithm guarantees no progress
	Unknown                    // the probe used up its budget
)

// String returns the name of the outcome in English.
func (o Outcome) String() string {
	switch o {
	case Works:
		return "works"
	case Stalled:
		return "stalled"
	case Allowed:
		return "stalled, as these settings allow"
	}
	return "unknown"
}

// The symptoms of a stall.
const (
	NoLeader   = "no leader"
	Duel       = "duel"
	Unanswered = "unanswered"
)

// Describe returns a clause that describes a symptom, as a phrase.
func Describe(symptom string) string {
	switch symptom {
	case NoLeader:
		return phrase.Format("no node won an election")
	case Duel:
		return phrase.Format("nodes kept preempting each other")
	}
	return phrase.Format("no node completed the request")
}

// Verdict is the result of a probe.
type Verdict struct {
	Outcome Outcome
	Symptom string             // for Stalled and Allowed: NoLeader, Duel or Unanswered
	Waited  consensus.Duration // from the end of the run to the end of the probe
	Events  int                // the cost of the probe
	// Why is a phrase that explains the outcome. For Works, it is empty unless the script's own clients were left waiting.
	Why string
	// UnderLoad is true if the cluster served a single patient client, so that the outcome is about the script's load.
	UnderLoad bool
	// LeaderOnly is true if Works means only that a plugin has elected a leader. See [Monitor.Probe].
	LeaderOnly bool
	// Violation is a phrase that names an invariant that held during the run but broke in an unchanged copy, or "". It is a
	// failure whatever the outcome.
	Violation string
}

// Name returns the outcome in English, and says if only the load has stalled or only the election was checked.
func (v Verdict) Name() string {
	switch {
	case v.LeaderOnly:
		return "has a leader, but requests were not checked because the run sent none"
	case v.UnderLoad && v.Outcome == Stalled:
		return "stalled under this load"
	case v.UnderLoad && v.Outcome == Allowed:
		return "stalled under this load, as these settings allow"
	}
	return v.Outcome.String()
}

// String returns the outcome and its explanation in English.
func (v Verdict) String() string {
	text := v.Name()
	if v.Why != "" {
		text += ": " + phrase.English(v.Why)
	}
	if v.Violation != "" {
		text += "; " + phrase.English(v.Violation)
	}
	return text
}
