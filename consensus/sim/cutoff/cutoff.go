// Package cutoff explains why a run has ended before its script, and finds a pace with which the script fits.
//
// The page, the command line and pictures all show this sentence ahead of their findings, because those cover only a part
// of the script.
package cutoff

import (
	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

// Cutoff is the early end of a run.
type Cutoff struct {
	setup      *scenario.Setup
	at, end    consensus.Time
	nextAction consensus.Time // 0 if the run has reached all actions
	why        string
	isHalted   bool // an engine has ended the run, so a lighter load is no remedy

	search
}

// Of returns the early end of a run that should last until end, or nil if no limit has kept it from that. config must be
// able to start further Worlds like w.
func Of(w *sim.World, config sim.Config, end consensus.Time) *Cutoff {
	c := &Cutoff{setup: w.Setup(), at: w.Now(), end: end}
	switch {
	case !w.LimitReached() || c.at > end:
		return nil
	case w.HaltReason() != "":
		c.why, c.isHalted = w.HaltReason(), true
	case w.HoldsTooMuch():
		c.why = phrase.Format("its messages and disks exceed the limit of {1} MiB", sim.HeldMax>>20)
	case c.at < end:
		c.why = phrase.Format("it has reached the limit of {1} events", sim.EventLimit())
	default:
		return nil
	}

	for _, a := range w.Actions() {
		if a.At > c.at && a.At <= end && c.nextAction == 0 {
			c.nextAction = a.At
		}
	}
	if !c.isHalted && w.LoadCount() > 0 {
		c.search = search{config: config, actions: w.Actions(), failed: usageOf(w), isActive: true}
	}
	return c
}

// Phrase returns a sentence that says where the run ends and why. It names a pace once [Cutoff.Advance] has found one.
func (c *Cutoff) Phrase() string {
	at := c.setup.FormatExact(c.at - c.at%consensus.Millisecond)
	if c.isHalted {
		return phrase.Format("The run ends at {1}: {2}.", at, c.why)
	}

	missed := phrase.Format("the script's end at {1}", c.setup.FormatExact(c.end))
	if c.nextAction > 0 {
		missed = phrase.Format("the script's next action at {1} and its end at {2}", c.setup.FormatExact(c.nextAction), c.setup.FormatExact(c.end))
	}

	line := "pace " + scenario.FormatParameter(scenario.Pace, c.pace)
	advice := phrase.Format("use a shorter run or fewer messages")
	switch {
	case c.fits && c.changesActions:
		advice = phrase.Format("with “{1}” in place of every higher pace, the script fits", line)
	case c.fits:
		advice = phrase.Format("with “{1}”, the script fits", line)
	}
	return phrase.Format("The run ends at {1}, before {2}, because {3}; {4}.", at, missed, c.why, advice)
}
