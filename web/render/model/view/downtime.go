package view

import (
	"parley/consensus"
	"parley/consensus/check/availability"
)

// Pictures get their outages from the meter that the story and what-if use.
type (
	// Downtime is how the clients of a run went unserved.
	Downtime = availability.Downtime
	// Outage is a period in which something did not work.
	Outage = availability.Outage
)

// Downtime returns the downtime from a moment up to the cursor. An outage that includes that moment is not cut off.
func (run *Run) Downtime(from consensus.Time, at Cursor) Downtime {
	return run.Index.Meter.Downtime(run.Index.Meter.Widened(at.Since(from)))
}

// Since returns the part of the run from a moment up to the cursor, as the meter takes it.
func (c Cursor) Since(from consensus.Time) availability.Window {
	return availability.Window{From: from, To: c.T, Events: c.Events}
}
