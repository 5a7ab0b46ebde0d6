// Package rerun records runs, and runs recordings again to compare their digests. It knows no
// engine: the caller gives it the Config of the World.
//
// Its tests have golden recordings of each scenario of the library, each kind of action, each state machine, and each
// option and lie of Raft and Paxos. They fail when the same recording gives a different run although no epoch was raised.
// After a bug fix, or a change to a model of another system than Raft or Paxos, the affected ones are recorded again,
// under the same epoch.
package rerun

import (
	"errors"
	"math"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// EventsMax is the largest number of events of a recording. A longer run is stopped.
const EventsMax = sim.EventsMax

// State is the state of a Check.
type State uint8

// States of a check.
const (
	Running State = iota
	Equal         // the run is the same as the recorded one
	Differs       // the run is different from some moment on
	Stopped       // the run has too many events, or needs too much memory (sim.HeldMax)
)

// Verdict is the result of a Check so far.
type Verdict struct {
	State State
	// ActionNumber is the number of the first action with a different digest, from 1, if the State is
	// Differs. It is 0 if the run differs only after the last action.
	ActionNumber int
	// At is the time of that action or the end of the recording. In other states it is the time
	// that the run has reached.
	At consensus.Time
	// SameUntil is the time up to which the run is known to be the same.
	SameUntil consensus.Time
	// EventCount is the number of events up to At.
	EventCount int
}

// Check runs a recording again, step by step. It is not safe for concurrent use. Make one with New.
type Check struct {
	recording *replay.Recording
	world     *sim.World
	verdict   Verdict
	maxEvents int
}

// New returns a Check of a valid recording. It runs at most maxEvents events (0: as many as a run can have). The
// algorithm of config may have a different epoch than the recording; then the run will probably differ.
// The error is written for the user.
func New(recording *replay.Recording, config sim.Config, maxEvents int) (*Check, error) {
	config.Setup = recording.Script.Setup
	config.Watch = nil // its reports are not part of the digest
	w, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	if err := w.Schedule(recording.Script.Actions); err != nil {
		return nil, err
	}
	w.Mute()
	if maxEvents <= 0 || maxEvents >= EventsMax {
		maxEvents = math.MaxInt // The World stops by itself, after the step that reaches EventsMax.
	}
	return &Check{recording: recording, world: w, maxEvents: maxEvents}, nil
}

// Run continues for about the given number of events, and returns the result so far.
func (c *Check) Run(events int) Verdict {
	stopAtEvent := c.world.EventCount() + events
	for c.verdict.State == Running && c.world.EventCount() < stopAtEvent {
		c.step()
	}
	return c.verdict
}

// step does the next step of the run and compares the digest.
func (c *Check) step() {
	w, recording := c.world, c.recording
	actionsBefore := w.ActionsDone()
	stepped := w.StepUntil(recording.End)
	c.verdict.At, c.verdict.EventCount = w.Now(), w.EventCount()
	switch {
	case w.ActionsDone() > actionsBefore: // The step was an action.
		c.compareAction(actionsBefore)
	case stepped: // Other steps have no recorded digest.
	case w.LimitReached() && w.Now() < recording.End:
		c.verdict.State = Stopped
	default: // The run has reached the end of the recording.
		c.compareEnd()
	}
	if c.verdict.State == Running && w.EventCount() > c.maxEvents {
		c.verdict.State = Stopped
	}
}

// compareAction compares the digest after the action with that index, from 0.
func (c *Check) compareAction(index int) {
	if c.recording.MatchesCheck(index, c.world.Digest()) {
		c.verdict.SameUntil = c.world.Now()
		return
	}
	c.verdict.State = Differs
	c.verdict.ActionNumber = index + 1
}

// compareEnd compares the digest of the whole run.
func (c *Check) compareEnd() {
	c.verdict.At = c.recording.End
	if c.world.Digest() != c.recording.Digest {
		c.verdict.State = Differs
		return
	}
	c.verdict.State = Equal
	c.verdict.SameUntil = c.recording.End
}

// Sentence returns the verdict as a sentence without a full stop.
func (v Verdict) Sentence() string {
	at := scenario.FormatSpan(v.At)
	switch v.State {
	case Equal:
		return "the run is the same as the recorded one: " + strconv.Itoa(v.EventCount) + " events up to " + at
	case Differs:
		if v.ActionNumber > 0 {
			return "the run differs from action " + strconv.Itoa(v.ActionNumber) + " on (t = " + at + ")"
		}
		return "the run differs from what was recorded after " + scenario.FormatSpan(v.SameUntil)
	case Stopped:
		return "the recording is too large: it was stopped after " + strconv.Itoa(v.EventCount) + " events, at " + at
	}
	return "the run is the same up to " + at
}

// Record runs a valid script up to time end and returns its recording, without later actions and
// markers. It refuses a run with more than maxEvents events (0: as many as a run can have). The error is written for the user.
func Record(script scenario.Script, config sim.Config, end consensus.Time, maxEvents int) (replay.Recording, error) {
	script.CutAfter(end)
	recording := replay.Recording{Epochs: config.Epochs(), Script: script, End: end, KnownDigits: replay.DigestDigits}
	check, err := New(&recording, config, maxEvents)
	if err != nil {
		return recording, err
	}
	recording.Checks = make([]trace.Digest, 0, len(script.Actions))
	for {
		actionsBefore := check.world.ActionsDone()
		stepped := check.world.StepUntil(end)
		if check.world.ActionsDone() > actionsBefore {
			recording.Checks = append(recording.Checks, check.world.Digest())
		}
		endedEarly := !stepped && check.world.LimitReached() && check.world.Now() < end
		switch {
		case check.world.EventCount() > check.maxEvents || endedEarly:
			return recording, errors.New("the run is too large for a recording at " + scenario.FormatSpan(check.world.Now()) +
				": record a shorter time")
		case !stepped && actionsBefore < len(script.Actions):
			return recording, errors.New("the run reaches its limit before " + strconv.Quote(script.Actions[actionsBefore].String()) +
				": move that action to an earlier time")
		case !stepped:
			recording.Digest = check.world.Digest()
			return recording, recording.Validate()
		}
	}
}
