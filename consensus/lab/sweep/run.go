package sweep

import (
	"cmp"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/check/availability"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// RunCount returns the number of runs. They are numbered from 0: first all cells with seed 1, then all with seed 2. So
// all cells get results at the same rate while the sweep runs.
func (s *Sweep) RunCount() int { return s.Seeds * len(s.Cells) }

// RunNumber returns the run index for a cell and seed.
func (s *Sweep) RunNumber(cell, seed int) int { return (seed-1)*len(s.Cells) + cell }

// Point is the result of one measure in one run.
type Point struct {
	Value int64          // in millionths of the measure's unit, rounded down to thousandths; or Never
	At    consensus.Time // the moment that explains the value; the link of the point opens there
}

// run is a run in progress, with its events so far.
type run struct {
	script scenario.Script
	world  *sim.World
	events []trace.Event
	meter  *availability.Meter
}

// Run executes one run and returns a point for each measure. It returns none for a skipped cell.
func (s *Sweep) Run(runNumber int) ([]Point, error) {
	_, points, err := s.execute(runNumber)
	return points, err
}

// Link returns the address of a run in the playground, beginning with #. It opens at the moment that explains the value
// of a measure.
func (s *Sweep) Link(runNumber, measure int) (string, error) {
	script, points, err := s.execute(runNumber)
	if err != nil || measure < 0 || measure >= len(points) {
		return "", cmp.Or(err, errNoRun)
	}
	if len(s.Title) <= scenario.TitleMax {
		script.Title = s.Title
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return "", err
	}
	recording, err := rerun.Record(script, config, script.Duration, 0) // 0: the default limit of events
	if err != nil {
		return "", err
	}
	code, err := recording.Link()
	return replay.Address{Code: code, At: points[measure].At, HasAt: true}.String(), err
}

var errNoRun = errors.New("the sweep has no such run")

// execute simulates and measures one run. In the returned script, Duration is the time at which the run ended.
func (s *Sweep) execute(runNumber int) (scenario.Script, []Point, error) {
	if runNumber < 0 || runNumber >= s.RunCount() {
		return scenario.Script{}, nil, errNoRun
	}

	// This is the inverse of RunNumber.
	cell := runNumber % len(s.Cells)
	seed := runNumber/len(s.Cells) + 1
	runPlan, err := s.expand(s.Cells[cell].Values, seed)
	if err != nil || runPlan.skipped {
		return scenario.Script{}, nil, err
	}

	current, err := runPlan.startRun()
	if err != nil {
		return scenario.Script{}, nil, err
	}
	end, err := runPlan.runToEnd(current)
	if err != nil {
		return current.script, nil, err
	}

	current.script.Duration = end
	points, err := runPlan.measureAll(current)
	return current.script, points, err
}

// runToEnd runs to the end of the script, or to the election or response that ends the run. It returns the time of that end.
func (p *plan) runToEnd(r *run) (consensus.Time, error) {
	scriptEnd := r.script.End()
	eventsChecked := 0
	for {
		reachedEnd := r.runBatch(scriptEnd)
		if !reachedEnd && r.world.LimitReached() {
			return 0, phrase.Errorf("a run grows too large at {1}; end it earlier", r.world.Now().String())
		}
		for i := eventsChecked; i < len(r.events); i++ {
			if e := &r.events[i]; p.endsAtElection && e.T > p.windows[0].from && r.isElection(e) {
				return min(scriptEnd, e.T), nil
			}
		}
		if f := r.meter.Failover(len(r.events)); p.endsWhenServed && f.FaultAt >= p.windows[0].from && f.ServedAfter >= 0 {
			return min(scriptEnd, f.FaultAt+f.ServedAfter), nil
		}
		if reachedEnd {
			return scriptEnd, nil
		}
		eventsChecked = len(r.events)
	}
}

// measureAll returns a point for each measure of a run that has ended.
func (p *plan) measureAll(r *run) ([]Point, error) {
	end := r.script.Duration
	points := make([]Point, len(p.sweep.Measures))
	for i, m := range p.sweep.Measures {
		w := p.windows[i]
		w.to = min(cmp.Or(w.to, end), end)
		if w.from >= w.to {
			return nil, phrase.Errorf("the metric {1} starts after the run ends; add a line such as for 20s", m.Name)
		}
		points[i] = m.compute(r, w)
		if points[i].Value != Never {
			points[i].Value -= points[i].Value % (One / 1000) // round down to thousandths
		}
	}
	return points, nil
}

// anyLeader leads until the real leader is known. startRun parses the script again before it schedules an action that
// depends on the leader.
const anyLeader = 1

// startRun returns the run with all its actions scheduled. If a line names the leader or a follower, startRun first runs
// to the time of the first such line, because the leader is not known before.
func (p *plan) startRun() (*run, error) {
	firstDependent := slices.IndexFunc(p.lines, scriptLine.dependsOnLeader)
	if firstDependent < 0 {
		r, err := p.newRun(len(p.lines))
		if err != nil {
			return nil, err
		}
		return r, r.world.Schedule(r.script.Actions)
	}
	r, err := p.newRun(firstDependent + 1)
	if err != nil {
		return nil, err
	}

	// The line may stand for several actions, and repetitions of earlier lines may follow the first of them.
	actionLines := scenario.ActionLines(p.scriptText(firstDependent+1, anyLeader), p.sweep.knownNames)
	independentCount := slices.Index(actionLines, firstDependent+1)
	if err := r.world.Schedule(r.script.Actions[:independentCount]); err != nil {
		return nil, err
	}
	r.runUntil(r.script.Actions[independentCount].At)
	if r.script, err = p.parseScript(len(p.lines), r.lastLeader()); err != nil {
		return nil, err
	}
	return r, r.world.Schedule(r.script.Actions[independentCount:])
}

// dependsOnLeader reports whether two different leaders give the line different texts.
func (l scriptLine) dependsOnLeader() bool {
	return withNodeNames(l.text, 1) != withNodeNames(l.text, consensus.NodesMax)
}

// newRun returns a run at time 0 for the first lineCount lines of the plan. No action is scheduled yet.
func (p *plan) newRun(lineCount int) (*run, error) {
	script, err := p.parseScript(lineCount, anyLeader)
	if err != nil {
		return nil, err
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	config.Watch = nil // no measure reads the checks
	world, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	return &run{script: script, world: world, meter: verdict.NewMeter(world)}, nil
}

// runUntil runs to time t, or until the World is full.
func (r *run) runUntil(t consensus.Time) {
	for {
		if reached := r.runBatch(t); reached || r.world.LimitReached() {
			return
		}
	}
}

// runBatch runs for a few events, at most to time t, and reports whether it has reached t.
func (r *run) runBatch(t consensus.Time) bool {
	const batchEvents = 64 // A batch is small, so that a run ends soon after the election that it waits for.
	reached := r.world.RunUntil(t, batchEvents)
	_, events := r.world.Drain()
	r.events = append(r.events, events...)
	for i := range events {
		r.meter.Observe(&events[i])
	}
	return reached
}

// lastLeader returns the node that was elected last, or N1 if none was. In an algorithm without lasting leaders, it
// returns the node that answered a client last.
func (r *run) lastLeader() consensus.NodeID {
	isLeaderless := r.world.Protocol().Leadership == spec.LeaderNone
	for i := len(r.events) - 1; i >= 0; i-- {
		switch e := &r.events[i]; {
		case isLeaderless && isResponse(e) && e.Peer.IsNode():
			return e.Peer
		case !isLeaderless && r.isElection(e):
			return e.Node
		}
	}
	return 1
}

// isElection reports whether a node becomes the leader with this event.
func (r *run) isElection(e *trace.Event) bool {
	return e.Kind == trace.Role && r.world.Protocol().Roles[e.Role()].IsLeader
}
