package poster

import (
	"context"
	"errors"
	"fmt"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/web/view"
)

// Budget bounds what it may cost to run a script. A link of a hundred characters can ask for any
// amount.
type Budget struct {
	Events        int // events of the run
	Bytes         int // bytes that the nodes read and write in all; also the most that the World may hold
	InFlight      int // messages that are under way at the same time
	DiagramEvents int // events in the window of a diagram
}

var (
	// ServerBudget is for requests to a server. It allows a fraction of a second of work.
	ServerBudget = Budget{Events: 100_000, Bytes: 32 << 20, InFlight: 500, DiagramEvents: 1500}
	// LocalBudget is for commands on one's own machine.
	LocalBudget = Budget{Events: 1_000_000, Bytes: 4 << 30, InFlight: 10_000, DiagramEvents: 100_000}
)

// ErrBudget means that a run costs more than its budget. The error that wraps it names the limit.
var ErrBudget = errors.New("the run is too large for this")

// Run is a World that runs a script, with its trace so far.
type Run struct {
	World *sim.World
	View  view.Run

	budget       Budget
	ioBytes      int // how many bytes the engines have read and written
	textsDrained int // how many of the World's texts were passed to View
}

// Open returns the run of a script, at its beginning. AdvanceUntil and AdvanceTo run it.
func Open(script *scenario.Script, budget Budget) (*Run, error) {
	c, err := registry.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	r := &Run{budget: budget}
	newEngine := c.Algorithm.New
	c.Algorithm.New = func(c consensus.Config) consensus.Engine { return withByteCounter(newEngine(c), &r.ioBytes) }
	if r.World, err = sim.New(c); err != nil {
		return nil, err
	}
	r.View.Open(r.World.Protocol(), r.World.Machine(), script.Setup)
	return r, r.World.Schedule(script.Actions)
}

// countingEngine is an engine that counts the bytes that it reads and writes.
type countingEngine struct {
	consensus.Engine
	ioBytes *int
}

func (c countingEngine) Step(in *consensus.Input, out *consensus.Effects) {
	c.Engine.Step(in, out)
	*c.ioBytes += sim.BytesOfStep(in, out)
}

// CachedBytes implements consensus.Caching.
func (c countingEngine) CachedBytes() int {
	if e, ok := c.Engine.(consensus.Caching); ok {
		return e.CachedBytes()
	}
	return 0
}

// countingOperable is a countingEngine that takes the requests of operators.
type countingOperable struct {
	consensus.Operable
	counter countingEngine
}

func (c countingOperable) Step(in *consensus.Input, out *consensus.Effects) { c.counter.Step(in, out) }

// CachedBytes implements consensus.Caching.
func (c countingOperable) CachedBytes() int { return c.counter.CachedBytes() }

// withByteCounter wraps an engine so that it adds the bytes of each step to *ioBytes. An Operable engine stays Operable.
func withByteCounter(engine consensus.Engine, ioBytes *int) consensus.Engine {
	if operable, ok := engine.(consensus.Operable); ok {
		return countingOperable{operable, countingEngine{engine, ioBytes}}
	}
	return countingEngine{engine, ioBytes}
}

const (
	// AdvanceUntil checks the budget and its condition after this number of events, or after this virtual time.
	eventsPerCheck = 1024
	timePerCheck   = 250 * consensus.Millisecond
)

// AdvanceUntil runs the World until isDone returns true, or until the World is full. The error is a sentence
// without a full stop. It wraps ErrBudget if the run costs too much, or goes beyond the deadline of ctx.
func (r *Run) AdvanceUntil(ctx context.Context, isDone func() bool) error {
	for !isDone() && !r.World.Full() && r.World.Now() < scenario.RunMax {
		r.advanceToNextCheck(ctx)
		if err := r.drainEvents(); err != nil {
			return err
		}
		if err := r.checkBudget(ctx); err != nil {
			return err
		}
	}
	return nil
}

// advanceToNextCheck runs the World for eventsPerCheck events or for timePerCheck. It stops earlier if ctx ends, or if the
// budget of bytes is exceeded.
func (r *Run) advanceToNextCheck(ctx context.Context) {
	until := min(r.World.Now()+timePerCheck, scenario.RunMax)
	eventLimit := r.World.EventCount() + eventsPerCheck
	for ctx.Err() == nil && max(r.ioBytes, r.World.HeldBytes()) <= r.budget.Bytes && r.World.EventCount() < eventLimit {
		if stepped := r.World.StepUntil(until); !stepped {
			r.World.RunUntil(until, 0) // nothing more happens: this sets the clock
			return
		}
	}
}

// checkBudget returns an error if the run has exceeded its budget, or if ctx has ended.
func (r *Run) checkBudget(ctx context.Context) error {
	switch b := r.budget; {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("%w: it takes too long", ErrBudget)
	case ctx.Err() != nil:
		return errors.New("the request was cancelled")
	case r.World.EventCount() > b.Events:
		return fmt.Errorf("%w: it has more than %d events", ErrBudget, b.Events)
	case r.ioBytes > b.Bytes:
		return fmt.Errorf("%w: its nodes read and write more than %d MiB", ErrBudget, b.Bytes>>20)
	case r.World.HeldBytes() > b.Bytes:
		return fmt.Errorf("%w: its messages and disks take more than %d MiB", ErrBudget, b.Bytes>>20)
	case r.World.InFlight() > b.InFlight:
		return fmt.Errorf("%w: more than %d messages are under way at the same time", ErrBudget, b.InFlight)
	}
	return nil
}

// AdvanceTo runs the World until it reaches a moment. The error is a sentence without a full
// stop. It is an *OptionsError if the run ends before that moment.
func (r *Run) AdvanceTo(ctx context.Context, moment view.NamedMoment) error {
	reached := func() bool { return r.View.Includes(moment, r.World.Now()) }
	if err := r.AdvanceUntil(ctx, reached); err != nil || reached() {
		return err
	}
	return &OptionsError{fmt.Errorf("the run has %d events, numbered from 0: there is no event %d", r.View.Len(), moment.Event)}
}

// drainEvents moves the new events from the World to the view.
func (r *Run) drainEvents() error {
	from, events := r.World.Drain()
	firstText := r.textsDrained
	var texts []string
	for ; r.textsDrained < r.World.TextCount(); r.textsDrained++ {
		texts = append(texts, r.World.Text(uint32(r.textsDrained)))
	}
	return r.View.Add(uint32(from), events, uint32(firstText), texts)
}
