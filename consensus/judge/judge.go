// Package judge puts an engine through trials: elections, replication, persistence and so on. For each fault it returns a
// short run, and a story of what happened in that run.
//
// It knows nothing about the disk or the messages of an engine. A driver watches the events of a run and acts on them: it
// cuts links, crashes nodes, sends requests and lets timers expire. Its actions are an ordinary script, so a link repeats
// the run. Only a broken promise or a lack of progress is a fault. A missed situation is only reported.
//
// A [Judge] does one task at a time, and the result depends on nothing but the task. Package report hands out the
// tasks and collects the results.
//
//	judge.go   the tasks, and what is measured before them
//	trials.go  the table of trials
//	plays.go   how the driver reaches each situation; storms.go: random faults
//	driver.go  the steps that a play is made of
//	run.go     one run, until something is wrong
//	story.go   a fault in words
//	clues.go   mistakes that can be seen in the notes of an engine
package judge

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/search"
	"parley/consensus/trace"
)

const ms = consensus.Millisecond

// Judge tries one engine. It is safe for concurrent use.
type Judge struct {
	setup               scenario.Setup // the engine, with its options and the rules that are off
	protocol            *consensus.Protocol
	likeRaft            bool // the engine has the invariants of Raft
	allowsEarlyTimeouts bool // its promises hold although timers expire early

	// What the engine has shown in a run without faults.
	timeout         consensus.Duration // about the time for an election
	answersRequests bool
	notesRole       bool
	notesLog        bool
	usesFlags       bool // its replies have consensus.FlagYes
	makesSnapshots  bool
	countsTicks     bool  // its first timer only drives a counter
	heartbeatKind   uint8 // the kind of message that an idle cluster sends after a timer; its sender leads
}

// New returns a judge for the engine of a setup, with its options and the rules that are off. It does the first run.
func New(s scenario.Setup) (*Judge, error) {
	j := &Judge{setup: scenario.Defaults()}
	j.setup.Engine, j.setup.File, j.setup.Earlier, j.setup.Options, j.setup.Off = s.Engine, s.File, s.Earlier, s.Options, s.Off
	config, err := registry.Config(j.setup)
	if err != nil {
		return nil, err
	}
	j.protocol = config.Algorithm.Protocol
	j.likeRaft = slices.ContainsFunc(j.protocol.Invariants, func(i consensus.Invariant) bool { return i.ID == check.ElectionSafety })
	j.allowsEarlyTimeouts = !slices.ContainsFunc(j.protocol.Options, func(o consensus.OptionInfo) bool {
		return o.NeedsClocks && s.Option(j.protocol, o.Name) != 0
	})
	return j, j.measure()
}

// Bounds of Judge.timeout.
const (
	timeoutMin  = 300 * ms
	timeoutMax  = 10 * consensus.Second
	timeoutStep = 100 * ms // it is rounded up to a multiple of this
)

// measure watches a run without faults. All waits of the trials are multiples of the time for an election in it.
func (j *Judge) measure() error {
	j.timeout = timeoutMax // so that nothing counts as a stall
	d := j.newDriver(0, 1)
	d.setup.Dials[scenario.Patience] = int64(timeoutMin)
	if d.start(3); d.err != nil {
		return d.err
	}
	timeout := d.measureTimeout()
	j.answersRequests = d.askUntil(10*timeout, func() bool { return d.answered > 0 })
	d.wait(2 * timeout)
	expiries := j.learnFrom(d.events)
	j.countsTicks = expiries > 8*int(d.world.Now()/timeout)+8 // An election timer would expire far less often.
	j.makesSnapshots = j.answersRequests && d.loadUntilSnapshot(1)
	j.timeout = timeout
	return nil
}

// measureTimeout waits for the first leader or answer. It returns that time or the longest election timer, whichever is longer.
func (d *driver) measureTimeout() consensus.Duration {
	hasProgress := func() bool { return d.answered > 0 || d.leads.Len() > 0 }
	d.askUntil(3*timeoutMax, hasProgress)
	timeout := timeoutMin
	if hasProgress() {
		timeout = max(timeout, d.world.Now())
	}
	for i := range d.events {
		if e := &d.events[i]; e.Kind == trace.TimerSet && e.Sub == 0 {
			timeout = max(timeout, consensus.Duration(trace.Wide(e.C, e.D)))
		}
	}
	return min(timeout+timeoutStep-1, timeoutMax) / timeoutStep * timeoutStep
}

// learnFrom finds out what the engine notes, and how its messages look. It returns how often the first timer has expired.
func (j *Judge) learnFrom(events []trace.Event) (expiries int) {
	var fired consensus.NodeID // the node whose timer began the current step
	for i := range events {
		switch e := &events[i]; e.Kind {
		case trace.Role:
			j.notesRole = true
		case trace.Entry:
			j.notesLog = true
		case trace.TimerFire:
			if fired = e.Node; e.Sub == 0 {
				expiries++
			}
		case trace.Deliver:
			fired, j.usesFlags = consensus.None, j.usesFlags || isYes(e)
		case trace.Send:
			if e.Node == fired && j.answersRequests {
				j.heartbeatKind = e.Sub
			}
		}
	}
	return expiries
}

// Do lists the trials, plays one run of a trial, or shortens the run of a fault, as the task says.
func (j *Judge) Do(task frame.Examine) (frame.Examined, error) {
	effort := int(max(task.Effort, 1))
	switch {
	case task.Task == frame.ListTrials:
		return frame.Examined{Trials: j.list(effort)}, nil
	case task.Task == frame.ShortenRun:
		return j.shorten(task.Script, effort)
	case int(task.Trial) >= len(trials):
		return frame.Examined{}, errors.New("there is no such trial")
	}
	d := j.play(&trials[task.Trial], int(task.Run))
	if d.err != nil {
		return frame.Examined{}, d.err
	}
	result := frame.Examined{Missed: d.missed}
	if d.fault != nil {
		result.Fault = d.summary()
	}
	return result, nil
}

// What shortening one fault may cost, for each unit of effort.
const (
	shortenRuns   = 150
	shortenEvents = 400_000
)

// shorten makes the run of a fault short, and returns the fault with its story.
func (j *Judge) shorten(text string, effort int) (frame.Examined, error) {
	script, err := scenario.ParseFor(text, registry.Known())
	if err != nil {
		return frame.Examined{}, err
	}
	r, err := j.replay(script)
	if err != nil {
		return frame.Examined{}, err
	}
	if r.fault == nil {
		return frame.Examined{}, phrase.Errorf("the run that showed a fault did not show it a second time")
	}
	s := search.NewShrinkerWith(*r.asFound(), func(x scenario.Script) (*search.Found, int, error) {
		if len(x.Setup.Options) < len(script.Setup.Options) { // That would be another engine.
			return nil, 0, nil
		}
		r, err := j.replay(x)
		if err != nil {
			return nil, 0, err
		}
		return r.asFound(), len(r.events), nil
	})
	runs := shortenRuns * effort
	if r.fault.broke == noLeader || r.fault.broke == unanswered { // Each such run is long.
		runs /= 5
	}
	for runs > 0 && s.Events < shortenEvents*effort && s.Next() {
		runs--
	}
	if r, err = j.replay(s.Best.Script); err != nil {
		return frame.Examined{}, err
	}
	return frame.Examined{Fault: r.faultWithStory()}, nil
}

// replay runs a script to its end, or until something is wrong.
func (j *Judge) replay(script scenario.Script) (*run, error) {
	r, err := j.newRun(script)
	if err == nil {
		r.advance(script.For, nil)
		r.judgeAnswers()
	}
	return r, err
}
