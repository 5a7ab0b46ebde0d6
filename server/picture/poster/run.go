package poster

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// Budget bounds what it may cost to run a script. Even a link of a hundred characters can describe an
// endless run.
type Budget struct {
	Events         int // events of the run
	Bytes          int // bytes that the nodes read and write in all; also the most that the World may hold
	InFlight       int // messages that are under way at the same time
	TimelineEvents int // events in the window of a timeline
}

var (
	// ServerBudget is for requests to a server. It allows a fraction of a second of work.
	ServerBudget = Budget{Events: 100_000, Bytes: 32 << 20, InFlight: 500, TimelineEvents: 1500}
	// LocalBudget is for commands on one's own machine. It adds no limit to those of the World, which stops by itself
	// after the step that reaches sim.EventsMax.
	LocalBudget = Budget{Events: 2 * sim.EventsMax, Bytes: math.MaxInt, InFlight: math.MaxInt, TimelineEvents: 100_000}
)

// ErrBudget means that a run costs more than its budget. The error that wraps it names the limit.
var ErrBudget = errors.New("the run is too large")

// Run is a World that runs a script, with its trace so far.
type Run struct {
	World *sim.World
	View  view.Run

	end     consensus.Time // of the script
	budget  Budget
	ioBytes int // how many bytes the engines have read and written
}

// Open returns the run of a script, at its beginning. AdvanceUntil and AdvanceTo run it.
func Open(script *scenario.Script, budget Budget) (*Run, error) {
	c, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	r := &Run{end: script.End(), budget: budget}
	c.Host = countingHost{sim.NewHost(&c), &r.ioBytes}
	if r.World, err = sim.New(c); err != nil {
		return nil, err
	}
	r.View.Open(r.World.Protocol(), r.World.Machine(), script.Setup, presenter.For)
	r.View.Script = script.String()
	return r, r.World.Schedule(script.Actions)
}

// countingHost counts the bytes that its engines read and write.
type countingHost struct {
	sim.Host
	ioBytes *int
}

func (h countingHost) Step(w *sim.Work, out *consensus.Effects) {
	h.Host.Step(w, out)
	*h.ioBytes += sim.BytesOfStep(&w.Input, out)
}

const (
	// AdvanceUntil checks the budget and its condition after this number of events, or after this virtual time.
	eventsPerCheck = 1024
	timePerCheck   = 250 * consensus.Millisecond
)

// AdvanceUntil runs the World until isDone returns true, or until the run reaches its maximum size. The error is a sentence
// without a full stop. It wraps ErrBudget if the run costs too much, or goes beyond the deadline of ctx.
func (r *Run) AdvanceUntil(ctx context.Context, isDone func() bool) error {
	for !isDone() && !r.World.LimitReached() && r.World.Now() < scenario.RunMax {
		r.advanceToNextCheck(ctx)
		if err := r.checkBudget(ctx); err != nil {
			return err
		}
		if err := r.AddEvents(r.World.Drain()); err != nil {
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
			const noEventLimit = 0
			r.World.RunUntil(until, noEventLimit) // nothing more happens before until, so this only sets the clock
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
		return errors.New("the request was canceled")
	case r.World.EventCount() > b.Events:
		return fmt.Errorf("%w: it has more than %d events", ErrBudget, b.Events)
	case r.ioBytes > b.Bytes:
		return fmt.Errorf("%w: its nodes read and write more than %d MiB", ErrBudget, b.Bytes>>20)
	case r.World.HeldBytes() > b.Bytes:
		return fmt.Errorf("%w: its messages and disks take more than %d MiB", ErrBudget, b.Bytes>>20)
	case r.World.InFlightCount() > b.InFlight:
		return fmt.Errorf("%w: more than %d messages are in flight at once", ErrBudget, b.InFlight)
	}
	return nil
}

// AdvanceToTime runs the World until a time, or a little further. It returns the same errors as AdvanceUntil.
func (r *Run) AdvanceToTime(ctx context.Context, until consensus.Time) error {
	return r.AdvanceUntil(ctx, func() bool { return r.World.Now() >= until })
}

// AdvanceTo runs the World until it reaches a moment. The error is a sentence without a full
// stop. It is an *OptionsError if the run ends before that moment.
func (r *Run) AdvanceTo(ctx context.Context, moment playback.NamedMoment) error {
	reached := func() bool { return playback.Includes(&r.View, moment, r.World.Now()) }
	if err := r.AdvanceUntil(ctx, reached); err != nil || reached() {
		return err
	}
	if moment.Event < 0 { // the moment is a time
		if why := phrase.English(r.Cutoff(ctx, max(r.end, min(moment.T, scenario.RunMax)))); why != "" {
			return &OptionsError{errors.New(strings.ToLower(why[:1]) + strings.TrimSuffix(why[1:], "."))}
		}
		return &OptionsError{fmt.Errorf("the run ends at %s", r.World.Now())}
	}
	return &OptionsError{fmt.Errorf("the run has %d events, numbered from 0: there is no event %d", r.View.Len(), moment.Event)}
}

// Cutoff returns a phrase that says where and why the run has ended before end, or "". Finding a pace that fits takes further
// runs, which only LocalBudget allows.
func (r *Run) Cutoff(ctx context.Context, end consensus.Time) string {
	return lab.ExplainCutoff(r.World, end, func() bool { return r.budget == LocalBudget && ctx.Err() == nil })
}

// CheckResponses checks the clients' responses so far, because the message flow shows the wrong ones. It returns the
// same errors as AdvanceUntil.
func (r *Run) CheckResponses(ctx context.Context) error {
	r.View.CheckResponsesWhile(r.World.MachineType(), func() bool { return ctx.Err() == nil })
	return r.checkBudget(ctx)
}

// AddEvents adds events of the World to r.View, together with all texts that r.View lacks.
func (r *Run) AddEvents(firstEventIndex int, events []trace.Event) error {
	firstText := len(r.View.Trace().Texts())
	var texts []string
	for i := firstText; i < r.World.TextCount(); i++ {
		texts = append(texts, r.World.Text(uint32(i)))
	}
	return r.View.AddEvents(uint32(firstEventIndex), events, uint32(firstText), texts)
}
