package view

import (
	"parley/consensus"
	"parley/consensus/check/availability"
)

// Pictures get their outages from the meter that the story and what-if use.
type (
	// Findings are the ways in which a cluster did not work.
	Findings = availability.Findings
	// Outage is a period in which something did not work.
	Outage = availability.Outage
)

// The kinds of findings that a picture draws.
const (
	FoundOutage     = availability.FoundOutage
	FoundStarvation = availability.FoundStarvation
)

// Findings returns the findings from a moment up to the cursor. An outage that includes that moment is not cut off.
func (run *Run) Findings(from consensus.Time, at Cursor) Findings {
	return run.Index.Meter.Findings(run.Index.Meter.Widened(at.Since(from)))
}

// Since returns the part of the run from a moment up to the cursor, as the meter takes it.
func (c Cursor) Since(from consensus.Time) availability.Window {
	return availability.Window{From: from, To: c.T, Events: c.Events}
}
