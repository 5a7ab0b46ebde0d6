package verdict

import (
	"parley/consensus/check/availability"
	"parley/consensus/sim"
	"parley/consensus/sim/trace"
)

// NewMeter returns a meter for the events of a world. An outage is no violation, so a [Monitor] does without one.
func NewMeter(w *sim.World) *availability.Meter {
	isRead := func(invoke *trace.Event) bool { return w.Machine().IsRead(w.Text(invoke.TextID())) }
	return availability.NewMeter(availability.Cluster{Protocol: w.Protocol(), Setup: w.Setup()}, isRead)
}
