// Package replay stores runs as links and as text. A [Recording] does not have the trace of a run. It has
// everything that determines the run (the setup, the actions, and the behavior epochs of engine
// and World) and digests of what happened. Package rerun runs it again and compares the
// digests.
//
// # Forms
//
// A recording has two forms: the code of a link, and a text. The text is a script with a line for
// each digest. It keeps all known digits of the digests. A link has the first two hexadecimal
// digits for each action (one if there are many actions) and the whole digest at the end. So a
// different run is always detected. But the digits of an action can match by chance (1 in 256, or
// 1 in 16 with one digit). Then a later action is reported as the first that differs.
//
// A link is short because similar values are together: first all kinds of the actions, then all
// their times, and so on. These columns are compressed. Random bits, such as digests and the low
// bits of times, are kept apart, because they would make the compressed part longer.
//
// # Epochs
//
// A recording has the behavior epoch of its engine and that of the World. A deliberate change to
// runs of Raft or Paxos raises an epoch, and package catalog keeps the earlier engine. A bug fix raises
// none, nor does a change to a model of another system: an affected recording plays on today's engine
// and reports that it differs. The golden recordings of package rerun catch accidental changes.
//
// A recording leaves out settings with their default value. The defaults of each epoch of the World
// are in epoch.go and never change, so a link keeps its meaning for ever.
//
// # Where to look
//
//	recording.go  Recording and its bounds
//	link.go       the code of a link: its characters, length and checksum
//	binary.go     the bytes in that code
//	text.go       the text form
//	address.go    everything after the # of a link, such as the moment to show
//	epoch.go      the defaults of each epoch
//	error.go      what can be wrong with a link
package replay

import (
	"errors"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// DigestDigits is the number of hexadecimal digits of a digest.
const DigestDigits = 16

const (
	bitsPerDigit = 4
	digestBits   = DigestDigits * bitsPerDigit
)

// Recording is a run: everything that determines it, and digests of its events.
type Recording struct {
	Epochs Epochs
	Script scenario.Script

	// End is the virtual time at which the recording ends. No action is later.
	End consensus.Time
	// Digest is the digest of all events up to and including End.
	Digest trace.Digest
	// Checks has one digest, called a check, for each action. It covers all events up to and including that action.
	Checks []trace.Digest
	// KnownDigits is the number of known hexadecimal digits of each check, 1 to 16. The other digits
	// are zero.
	KnownDigits int
}

// Epochs are the behavior epochs of a run.
type Epochs = scenario.Epochs

// Validate returns an error if the recording is incomplete or exceeds a limit.
func (r *Recording) Validate() error {
	if r.Epochs.Engine == 0 || r.Epochs.World == 0 {
		return errors.New("the epochs are missing")
	}
	if _, err := defaultsOf(r.Epochs); err != nil {
		return err
	}

	if err := r.Script.Validate(); err != nil {
		return err
	}

	if r.End < 0 || r.End > scenario.RunMax {
		return phrase.Errorf("the end must be 0s to {1}, not {2}",
			scenario.FormatSpan(scenario.RunMax), scenario.FormatSpan(r.End))
	}
	if n := len(r.Script.Actions); n > 0 && r.Script.Actions[n-1].At > r.End {
		return phrase.Errorf("the recording ends at {1}, before its last action", scenario.FormatSpan(r.End))
	}

	if len(r.Checks) != len(r.Script.Actions) {
		return phrase.Errorf("there are {1} actions, but {2} digests", len(r.Script.Actions), len(r.Checks))
	}
	if r.KnownDigits < 1 || r.KnownDigits > DigestDigits {
		return phrase.Errorf("a digest has 1 to 16 known digits, not {1}", r.KnownDigits)
	}
	for _, d := range r.Checks {
		if d != firstDigits(d, r.KnownDigits) {
			return errors.New("a digest has more digits than are known")
		}
	}
	return nil
}

// MatchesCheck reports whether d begins with the known digits of r.Checks[i].
func (r *Recording) MatchesCheck(i int, d trace.Digest) bool {
	return r.Checks[i] == firstDigits(d, r.KnownDigits)
}

// TrimChecks returns a copy of the recording whose checks have at most the given number of digits.
func (r Recording) TrimChecks(digits int) Recording {
	if digits >= r.KnownDigits {
		return r
	}
	checks := make([]trace.Digest, len(r.Checks))
	for i, d := range r.Checks {
		checks[i] = firstDigits(d, digits)
	}
	r.Checks, r.KnownDigits = checks, digits
	return r
}

// firstDigits keeps the given number of leading digits of d, and sets the others to zero.
func firstDigits(d trace.Digest, digits int) trace.Digest {
	droppedBits := digestBits - bitsPerDigit*digits
	return d >> droppedBits << droppedBits
}
