package sweep

import (
	"cmp"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/replay"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

// Runs returns the number of runs. They are numbered from 0: first all cells with seed 1, then all with seed 2. So all
// curves of a plot grow together.
func (s *Sweep) Runs() int { return s.Seeds * len(s.Cells) }

// RunOf returns the number of the run of a cell with a seed.
func (s *Sweep) RunOf(cell, seed int) int { return (seed-1)*len(s.Cells) + cell }

// Point is what a measure has found in a run.
type Point struct {
	Value int64          // in millionths of the measure's unit, rounded down to thousandths; or Never
	At    consensus.Time // the moment that explains the value; the link of the point opens there
}

// run is a run of a sweep, as far as it has come.
type run struct {
	script scenario.Script
	world  *sim.World
	events []trace.Event
}

// Run does one run and returns a point for each measure. It returns none for a skipped cell.
func (s *Sweep) Run(number int) ([]Point, error) {
	_, points, err := s.run(number)
	return points, err
}

// Link returns the address of a run in the playground, beginning with #. It opens at the moment that explains the value
// of a measure.
func (s *Sweep) Link(number, measure int) (string, error) {
	script, points, err := s.run(number)
	if err != nil || measure < 0 || measure >= len(points) {
		return "", cmp.Or(err, errNoRun)
	}
	if len(s.Title) <= scenario.TitleMax {
		script.Title = s.Title
	}
	config, err := registry.Config(script.Setup)
	if err != nil {
		return "", err
	}
	recording, err := rerun.Record(script, config, script.For, 0)
	if err != nil {
		return "", err
	}
	code, err := recording.Link()
	return replay.Address{Code: code, At: points[measure].At, Timed: true}.String(), err
}

var errNoRun = errors.New("the sweep has no such run")

// run returns the script of a run, with the time at which it has ended, and its points.
func (s *Sweep) run(number int) (scenario.Script, []Point, error) {
	if number < 0 || number >= s.Runs() {
		return scenario.Script{}, nil, errNoRun
	}
	p, err := s.expand(s.Cells[number%len(s.Cells)].Values, number/len(s.Cells)+1)
	if err != nil || p.skipped {
		return scenario.Script{}, nil, err
	}
	r, err := p.start()
	if err != nil {
		return scenario.Script{}, nil, err
	}
	end := r.script.End()
	for seen, reached := 0, false; !reached; seen = len(r.events) {
		if reached = r.runUntil(end); !reached && r.world.Full() {
			return r.script, nil, phrase.Errorf("a run is too large at {1}; let it end earlier", r.world.Now().String())
		}
		for i := seen; i < len(r.events) && p.untilElected; i++ {
			if e := &r.events[i]; e.T > p.windows[0].from && r.isElection(e) {
				end, reached = min(end, e.T), true
			}
		}
	}
	r.script.For = end
	points := make([]Point, len(s.Measures))
	for i, m := range s.Measures {
		w := p.windows[i]
		if w.to = min(cmp.Or(w.to, end), end); w.from >= w.to {
			return r.script, nil, phrase.Errorf("the measure {1} begins when the run has ended; add a line such as for 20s", m.Name)
		}
		points[i] = m.measure(r, w)
		if points[i].Value != Never {
			points[i].Value -= points[i].Value % (One / 1000)
		}
	}
	return r.script, points, nil
}

// start returns the run with all its actions scheduled. If a line names the leader or a follower, start first runs to
// the time of that line, because the leader is not known before.
func (p *plan) start() (*run, error) {
	dependsOnLeader := func(l scriptLine) bool { return withNodeNames(l.text, 1) != withNodeNames(l.text, consensus.NodesMax) }
	firstDependent := slices.IndexFunc(p.lines, dependsOnLeader)
	lines := firstDependent + 1
	if firstDependent < 0 {
		lines = len(p.lines)
	}
	script, err := p.script(lines, 1)
	if err != nil {
		return nil, err
	}
	config, err := registry.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	config.Watch = nil // no measure reads the checks
	r := &run{script: script}
	if r.world, err = sim.New(config); err != nil {
		return nil, err
	}
	if firstDependent < 0 {
		return r, r.world.Schedule(script.Actions)
	}
	known := len(script.Actions) - 1
	if err := r.world.Schedule(script.Actions[:known]); err != nil {
		return nil, err
	}
	for !r.runUntil(script.Actions[known].At) && !r.world.Full() {
	}
	if r.script, err = p.script(len(p.lines), r.lastLeader()); err != nil {
		return nil, err
	}
	return r, r.world.Schedule(r.script.Actions[known:])
}

// runUntil runs for a few events, at most to time t, and reports whether it has reached t.
func (r *run) runUntil(t consensus.Time) bool {
	const batch = 64 // It is small, so that a run ends soon after the election that it waits for.
	reached := r.world.RunUntil(t, batch)
	_, events := r.world.Drain()
	r.events = append(r.events, events...)
	return reached
}

// lastLeader returns the node that was elected last, or N1 if none was.
func (r *run) lastLeader() consensus.NodeID {
	for i := len(r.events) - 1; i >= 0; i-- {
		if r.isElection(&r.events[i]) {
			return r.events[i].Node
		}
	}
	return 1
}

// isElection reports whether a node becomes the leader with this event.
func (r *run) isElection(e *trace.Event) bool {
	return e.Kind == trace.Role && r.world.Protocol().Roles[e.Sub].Leads
}
