package trace

import "parley/consensus"

// Watcher looks at every event of a run and reports broken invariants. Package check implements it.
// A World gets its Watcher from sim.Config.
type Watcher interface {
	// Observe takes the next event, which it must not keep. It calls report with a Violation for
	// each invariant that this event breaks, and with any Account events. The World sets the time.
	Observe(e *Event, report func(Event))
	// Clone returns an independent copy that continues after the same events.
	Clone() Watcher
}

// StepWatcher is a Watcher that needs things that a single event does not show.
type StepWatcher interface {
	Watcher
	// ObserveCommand takes an Invoke event before Observe does, with its text.
	ObserveCommand(invoke Event, command string)
	// ObserveResponse does the same for a Response event. It must not keep the result.
	ObserveResponse(response Event, result []byte)
	// EndStep is called after the last effect of a node's step.
	EndStep(node consensus.NodeID, report func(Event))
}
