package search

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/view"
)

// SeedsMax is how many seeds are tried: 1, 2, 3 and so on.
const SeedsMax = 100

// ClientsMin is the smallest number of clients in a trial. Some delays appear only when two ask at once.
const ClientsMin = 2

// trialPace is the minimum load in a trial: 50 commands per second, in thousandths. A client must be waiting for an
// answer when the node crashes.
const trialPace = 50_000

// Trials tries both runs of a comparison with other seeds. In each trial, the node that serves clients crashes.
type Trials struct {
	player  *player.Player
	results TrialResults
	setups  [2]string // by side, with seed 0
}

// TrialResults has the results of the trials.
type TrialResults struct {
	Running bool
	Picked  int              // the seed whose runs can be opened, counted from 0
	Runs    [2][]frame.Tried // by side and seed
}

// NewTrials returns the trials of the runs that a player compares.
func NewTrials(p *player.Player) *Trials { return &Trials{player: p} }

// Outages returns how long clients of a side waited, by seed.
func (t *TrialResults) Outages(side int) (all []view.Outage) {
	for _, r := range t.Runs[side] {
		all = append(all, view.OutageOf(r.Noticed, r.Leader, r.Asked, r.Served))
	}
	return all
}

// Done returns how many seeds were tried on both sides.
func (t *TrialResults) Done() int { return min(len(t.Runs[0]), len(t.Runs[1])) }

// setup returns the setup of a side with another seed.
func (t *Trials) setup(side, seed int) string {
	setup := t.player.Sides[side].Setup()
	setup.Seed = uint64(seed)
	setup.Clients = max(setup.Clients, ClientsMin)
	setup.Dials[scenario.Pace] = max(setup.Dials[scenario.Pace], trialPace)
	return setup.Text()
}

// Results returns the results for the runs that are compared. They are empty if the settings have changed since.
func (t *Trials) Results() *TrialResults {
	if !t.player.Comparing() || !t.player.Sides[1].HasRun() || t.setups != [2]string{t.setup(0, 0), t.setup(1, 0)} {
		return &TrialResults{}
	}
	return &t.results
}

// Start begins to try all seeds, or continues where it was stopped.
func (t *Trials) Start() {
	if t.player.Phase != player.Running || !t.player.Comparing() {
		return
	}
	if t.results = *t.Results(); t.results.Done() == SeedsMax {
		return
	}
	t.results.Running = true
	t.setups = [2]string{t.setup(0, 0), t.setup(1, 0)}
	for side := range t.setups {
		t.try(side)
	}
}

// Stop stops after the seeds that are being tried.
func (t *Trials) Stop() { t.results.Running = false }

// try asks the worker of a side for its next trial. The worker can handle other commands between two trials.
func (t *Trials) try(side int) {
	if t.Results() != &t.results { // A setting has changed, so the next trial would not belong to the others.
		t.Stop()
	}
	done, setups := len(t.results.Runs[side]), t.setups
	if done == SeedsMax || !t.results.Running {
		t.results.Running = t.results.Running && t.results.Done() < SeedsMax
		return
	}
	player.Ask(t.player.Sides[side], frame.Try{Script: t.setup(side, done+1)}, func(f frame.Tried) {
		if t.setups == setups && len(t.results.Runs[side]) == done {
			t.results.Runs[side] = append(t.results.Runs[side], f)
			t.try(side)
		}
	}, func(why string) {
		t.Stop()
		t.player.Fail(why)
	})
}

// Pick chooses a seed, counted from 0.
func (t *Trials) Pick(seed int) { t.results.Picked = max(0, min(seed, t.results.Done()-1)) }

// Open picks a seed, and returns the scripts of its two runs and the moment to show. It returns nil if the seed was not
// tried.
func (t *Trials) Open(seed int) (scripts []string, goal *player.Goal) {
	tried := t.Results()
	if seed < 0 || seed >= tried.Done() {
		return nil, nil
	}
	one, other := tried.Runs[0][seed], tried.Runs[1][seed]
	t.Stop()
	t.Pick(seed)
	at := max(0, min(one.Fault, other.Fault)-beforeCrash)
	return []string{one.Script, other.Script}, &player.Goal{Cursor: at, Frontier: at, Ahead: max(one.Fault, other.Fault) + consensus.Second, Playing: true}
}

// beforeCrash is how long before the crash the runs of a trial are shown.
const beforeCrash = 20 * consensus.Millisecond
