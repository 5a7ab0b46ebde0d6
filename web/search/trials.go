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

// ClientsMin is the smallest number of clients in a trial. Some delays appear only when two clients send
// requests at once.
const ClientsMin = 2

// trialPace is the minimum load in a trial: 50 commands per second, in thousandths. A client must be waiting for an
// answer when the node crashes.
const trialPace = 50_000

// Trials tries both runs of a comparison with other seeds. In each trial, the node that serves clients crashes.
type Trials struct {
	player  *player.Player
	results TrialResults
	scripts [2]string // by side, with seed 0
}

// TrialResults holds the runs of the seeds that have been tried.
type TrialResults struct {
	Running     bool
	PickedIndex int              // the index in Runs of the seed whose runs can be opened
	Runs        [2][]frame.Tried // by side and seed
}

// NewTrials returns the trials of the runs that a player compares.
func NewTrials(p *player.Player) *Trials { return &Trials{player: p} }

// Outages returns how long clients of a side waited, by seed.
func (t *TrialResults) Outages(side int) (all []view.Outage) {
	for _, r := range t.Runs[side] {
		all = append(all, view.OutageOf(r.UntilElection, r.UntilLeader, r.UntilRequest, r.UntilAnswer))
	}
	return all
}

// SeedsDone returns how many seeds were tried on both sides.
func (t *TrialResults) SeedsDone() int { return min(len(t.Runs[0]), len(t.Runs[1])) }

// trialScript returns the script of a trial: the setup of a side with another seed, and with enough load.
func (t *Trials) trialScript(side, seed int) string {
	setup := t.player.Sides[side].Setup()
	setup.Seed = uint64(seed)
	setup.Clients = max(setup.Clients, ClientsMin)
	setup.Dials[scenario.Pace] = max(setup.Dials[scenario.Pace], trialPace)
	return setup.Text()
}

// currentScripts returns the scripts of both sides with seed 0. They identify the settings of the comparison.
func (t *Trials) currentScripts() [2]string {
	return [2]string{t.trialScript(0, 0), t.trialScript(1, 0)}
}

// Results returns the results for the runs that are compared. They are empty if the settings have changed since.
func (t *Trials) Results() *TrialResults {
	if !t.player.IsComparing() || !t.player.Sides[1].HasRun() || t.scripts != t.currentScripts() {
		return &TrialResults{}
	}
	return &t.results
}

// Start begins to try all seeds, or continues where it was stopped.
func (t *Trials) Start() {
	if t.player.Phase != player.Running || !t.player.IsComparing() {
		return
	}
	t.results = *t.Results() // discards the results of other settings
	if t.results.SeedsDone() == SeedsMax {
		return
	}
	t.results.Running = true
	t.scripts = t.currentScripts()
	for side := range t.scripts {
		t.runNextTrial(side)
	}
}

// Stop stops after the seeds that are being tried.
func (t *Trials) Stop() { t.results.Running = false }

// runNextTrial asks the worker of a side for its next trial. The worker can handle other commands between two trials.
func (t *Trials) runNextTrial(side int) {
	settingsChanged := t.Results() != &t.results
	if settingsChanged || t.results.SeedsDone() == SeedsMax {
		t.Stop()
	}
	seedsDone, scripts := len(t.results.Runs[side]), t.scripts
	if seedsDone == SeedsMax || !t.results.Running {
		return
	}
	player.Ask(t.player.Sides[side], frame.Try{Script: t.trialScript(side, seedsDone+1)}, func(f frame.Tried) {
		if t.scripts == scripts && len(t.results.Runs[side]) == seedsDone {
			t.results.Runs[side] = append(t.results.Runs[side], f)
			t.runNextTrial(side)
		}
	}, func(why string) {
		t.Stop()
		t.player.Fail(why)
	})
}

// Pick chooses a seed by its index in the results.
func (t *Trials) Pick(index int) { t.results.PickedIndex = max(0, min(index, t.results.SeedsDone()-1)) }

// Open picks a seed by its index, and returns the scripts of its two runs and the moment to show. It returns nil if
// the seed was not tried.
func (t *Trials) Open(index int) (scripts []string, goal *player.Goal) {
	results := t.Results()
	if index < 0 || index >= results.SeedsDone() {
		return nil, nil
	}
	one, other := results.Runs[0][index], results.Runs[1][index]
	t.Stop()
	t.Pick(index)
	at := max(0, min(one.CrashAt, other.CrashAt)-leadInTime)
	goal = &player.Goal{Cursor: at, Frontier: at, ComputeUntil: max(one.CrashAt, other.CrashAt) + consensus.Second, Playing: true}
	return []string{one.Script, other.Script}, goal
}

// leadInTime is how long before the crash the playback of a trial begins.
const leadInTime = 20 * consensus.Millisecond
