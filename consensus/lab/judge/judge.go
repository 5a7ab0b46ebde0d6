// Package judge puts an engine through tests: elections, replication, persistence and so on. For each bug it returns a
// short run, and a summary of what happened in that run.
//
// It knows nothing about the disk or the messages of an engine. A driver watches the events of a run and acts on them: it
// cuts links, crashes nodes, sends requests and lets timers expire. Its actions are an ordinary script, so a link repeats
// the run.
//
// A bug is a mistake of the engine: a broken invariant or a lack of progress. A disturbance is what the driver does to
// the cluster, such as a crash. A test case is a list of steps that leads to a critical situation. If it misses that
// situation, this is reported, but is no bug.
//
// A [Judge] does one task at a time, and the result depends on nothing but the task. Package report hands out the
// tasks and collects the results.
//
//	judge.go      the tasks, and what is measured before them
//	tests.go      the table of tests
//	testcases.go  how the driver reaches each situation; randomfaults.go: random disturbances
//	driver.go     the steps that a test case is made of
//	run.go        one run, until something is wrong
//	summary.go    a bug in words
//	clues.go      mistakes that can be seen in the notes of an engine
package judge

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/lab/scope"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

const ms = consensus.Millisecond

// firstTimerID is the timer that the judge takes for the election timer of an engine, or for its tick.
const firstTimerID = 0

// Judge tests one engine. It is safe for concurrent use.
type Judge struct {
	// PausesOnly replaces crashes by pauses, for an engine that persists nothing yet. Set it before the first task.
	PausesOnly bool
	// Unimplemented is the ID of the first test whose subject seems to be missing from an engine that elects a leader:
	// "replication", "persistence" or "". New sets it.
	Unimplemented string

	setup               scenario.Setup // the engine, with its options and the rules that are off
	protocol            *spec.Protocol
	isLikeRaft          bool // the engine has the invariants of Raft
	allowsEarlyTimeouts bool // its invariants hold even if timers expire early

	// What the engine has shown in a run without disturbances.
	electionTime       consensus.Duration // about how long an election takes
	respondsToRequests bool
	failsEarly         bool // a bug ended the run before any response, so the engine may be able to respond
	reportsRole        bool // with a consensus.Note
	reportsLog         bool // with a consensus.Note
	setsFlagYes        bool // on its positive replies
	makesSnapshots     bool
	countsTicks        bool                  // its first timer is a periodic tick, from which it derives its timeouts
	heartbeatKind      consensus.MessageKind // the kind of message that an idle leader sends when its timer expires
}

// New returns a judge for the engine of a setup, with its options and the rules that are off. It measures the engine
// in a first run. It refuses the algorithms that [scope.TestSuite] excludes.
func New(s scenario.Setup) (*Judge, error) {
	j := &Judge{setup: scenario.Defaults()}
	j.setup.Engine, j.setup.File, j.setup.EarlierEpochs = s.Engine, s.File, s.EarlierEpochs
	j.setup.Options, j.setup.RulesOff = s.Options, s.RulesOff
	config, err := catalog.Config(j.setup)
	if err != nil {
		return nil, err
	}
	j.protocol = config.Algorithm.Protocol
	if err := scope.TestSuite(j.protocol); err != nil {
		return nil, err
	}
	j.isLikeRaft = slices.ContainsFunc(j.protocol.Invariants, func(i spec.Invariant) bool {
		return i.Kind == spec.ElectionSafety
	})
	j.allowsEarlyTimeouts = !s.NeedsAccurateClocks(j.protocol)
	return j, j.measureEngine()
}

// Bounds of Judge.electionTime.
const (
	electionTimeMin  = 300 * ms
	electionTimeMax  = 10 * consensus.Second
	electionTimeStep = 100 * ms // the time is rounded up to a multiple of this
)

// measureEngine watches a run without disturbances. The waits of the tests are multiples of the election time in that run.
func (j *Judge) measureEngine() error {
	j.electionTime = electionTimeMax
	const variant, seed, nodeCount = 0, 1, 3
	d := j.newDriver(variant, seed)
	d.setup.Parameters[scenario.Patience] = int64(electionTimeMin)
	d.start(nodeCount)
	if d.err != nil {
		return d.err
	}
	electionTime := d.measureElectionTime()
	j.respondsToRequests = d.writeUntil(10*electionTime, func() bool { return d.responseCount > 0 })
	j.failsEarly = !j.respondsToRequests && d.bug != nil
	d.wait(2 * electionTime)
	expiries := j.detectFeatures(d.events)
	const expiriesPerElectionMax = 8 // An election timer expires far less often.
	j.countsTicks = expiries > expiriesPerElectionMax*(int(d.world.Now()/electionTime)+1)
	switch {
	case d.bug != nil || d.leaders.Len() == 0:
	case !j.respondsToRequests:
		j.Unimplemented = "replication"
	case !d.usesDisk():
		j.Unimplemented = "persistence"
	}
	j.makesSnapshots = j.respondsToRequests && d.loadUntilSnapshot(n1)
	j.electionTime = electionTime
	return nil
}

// measureElectionTime waits for the first leader or answer. It returns that time or the longest election timer,
// whichever is longer.
func (d *driver) measureElectionTime() consensus.Duration {
	hasProgress := func() bool { return d.responseCount > 0 || d.leaders.Len() > 0 }
	d.writeUntil(3*electionTimeMax, hasProgress)
	timeout := electionTimeMin
	if hasProgress() {
		timeout = max(timeout, d.world.Now())
	}
	for i := range d.events {
		if e := &d.events[i]; e.Kind == trace.TimerSet && e.Timer() == firstTimerID {
			timeout = max(timeout, e.Timeout())
		}
	}
	return min(timeout+electionTimeStep-1, electionTimeMax) / electionTimeStep * electionTimeStep
}

// detectFeatures finds out which notes the engine reports, and which flags and kinds its messages have.
// It returns how often the first timer has expired.
func (j *Judge) detectFeatures(events []trace.Event) (expiries int) {
	var firedNode consensus.NodeID // the node whose timer began the current step
	for i := range events {
		switch e := &events[i]; e.Kind {
		case trace.Role:
			j.reportsRole = true
		case trace.Entry:
			j.reportsLog = true
		case trace.TimerFire:
			firedNode = e.Node
			if e.Timer() == firstTimerID {
				expiries++
			}
		case trace.Deliver:
			firedNode = consensus.None
			j.setsFlagYes = j.setsFlagYes || isYesReply(e)
		case trace.Send:
			if e.Node == firedNode && j.respondsToRequests {
				j.heartbeatKind = e.MessageKind()
			}
		}
	}
	return expiries
}

// Do lists the tests, plays one run of a test, or shortens the run of a bug, depending on the task.
func (j *Judge) Do(task suite.Examine) (suite.Examined, error) {
	effort := int(max(task.Effort, 1))
	switch {
	case task.Task == suite.ListTests:
		return suite.Examined{Tests: j.listTests(effort)}, nil
	case task.Task == suite.ShortenRun:
		return j.shortenRun(task.Script, effort)
	case int(task.TestIndex) >= len(tests):
		return suite.Examined{}, errors.New("there is no such test")
	}

	d := j.performRun(&tests[task.TestIndex], int(task.RunIndex))
	if d.err != nil {
		return suite.Examined{}, d.err
	}

	// The account of writes relies on the engine's notes, so the driver reads all keys instead.
	v := d.checks.VerdictWith(d.probe)
	result := suite.Examined{MissReason: d.missReason}
	switch {
	case d.bug != nil:
		result.Bug = d.bugWithSummary() // The user may interrupt the judge before the run is shortened.
	case d.isOver():
		result.UnknownReason = phrase.Format("the run had too many events")
	case v.Recovery.Status == verdict.Unknown:
		result.UnknownReason = v.Recovery.Why
	case v.Responses.Status == verdict.Unknown:
		result.UnknownReason = v.Responses.Why
	case v.Recovery.IsAllowed:
		result.MissReason = phrase.Format("the cluster stalled, as these settings allow: {1}", v.Probe.Why)
	}

	if result.UnknownReason != "" {
		script := scenario.Script{Setup: *d.world.Setup(), Actions: d.world.Actions(), Duration: d.world.Now()}
		result.UnknownScript = script.String()
	}
	return result, nil
}

// The budget for shortening one run, for each unit of effort.
const (
	shortenRunsMax   = 150
	shortenEventsMax = 400_000
)

// shortenRun makes the run of a bug short, and returns the bug with its summary.
func (j *Judge) shortenRun(text string, effort int) (suite.Examined, error) {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return suite.Examined{}, err
	}
	r, err := j.replay(script)
	if err != nil {
		return suite.Examined{}, err
	}
	r.checkEnd()
	if r.bug == nil {
		return suite.Examined{}, phrase.Errorf("the failing run did not fail again when it was replayed")
	}
	r, err = j.replay(j.shrinkScript(r, len(script.Setup.Options), effort))
	if err != nil {
		return suite.Examined{}, err
	}
	r.checkEnd()
	return suite.Examined{Bug: r.bugWithSummary()}, nil
}

// shrinkScript searches, within its budget, for the shortest script that has the same bug as a run. The script keeps all
// of its optionCount options, because the engine would behave differently without one of them.
func (j *Judge) shrinkScript(faulty *run, optionCount, effort int) scenario.Script {
	shrinker := fuzz.NewShrinkerWith(*faulty.bugForShrinker(), func(candidate scenario.Script) (*fuzz.Finding, int, error) {
		if len(candidate.Setup.Options) < optionCount {
			return nil, 0, nil
		}
		r, err := j.replay(candidate)
		if err != nil {
			return nil, 0, err
		}
		if faulty.bug.id == bugInProbe || faulty.bug.needsProbe() && r.looksStalled() {
			r.checkEnd()
		}
		return r.bugForShrinker(), len(r.events) + r.probe.Events, nil
	})
	runsLeft := shortenRunsMax * effort
	if faulty.bug.needsProbe() { // Each such run is long.
		runsLeft /= 5
	}
	for runsLeft > 0 && shrinker.EventCount < shortenEventsMax*effort && shrinker.Next() {
		runsLeft--
	}
	return shrinker.Best.Script
}

// replay runs a script to its end, or until something is wrong.
func (j *Judge) replay(script scenario.Script) (*run, error) {
	r, err := j.newRun(script)
	if err == nil {
		r.advance(script.Duration, nil)
		r.checkResponses()
	}
	return r, err
}
