package search

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
	"parley/web/render/view"
)

// SeedsMax is how many seeds are tried: 1, 2, 3 and so on.
const SeedsMax = 100

// ClientsMin is the smallest number of clients in a measured run. Some delays appear only when two clients send
// requests at once.
const ClientsMin = 2

// failoverPace is the minimum load in a run: 50 commands per second, in thousandths. A client must be waiting for an
// answer when the node crashes.
const failoverPace = 50_000

// Failovers measures both runs of a comparison with other seeds. In each run, the node that serves clients crashes.
type Failovers struct {
	player       *player.Player
	results      FailoverResults
	scripts      [2]string // by side, with seed 0
	lastRequests [2]uint32 // by side
}

// FailoverResults holds the runs of the seeds that have been tried.
type FailoverResults struct {
	Running     bool
	PickedIndex int                 // the index in Runs of the seed whose runs can be opened
	Runs        [2][]frame.Failover // by side and seed
}

// NewFailovers returns the measurements for the runs that a player compares.
func NewFailovers(p *player.Player) *Failovers { return &Failovers{player: p} }

// Outages returns how long clients of a side waited, by seed.
func (r *FailoverResults) Outages(side int) (all []view.Outage) {
	for _, r := range r.Runs[side] {
		all = append(all, view.OutageOf(r.UntilElection, r.UntilLeader, r.UntilRequest, r.UntilResponse))
	}
	return all
}

// SeedsDone returns how many seeds were tried on both sides.
func (r *FailoverResults) SeedsDone() int { return min(len(r.Runs[0]), len(r.Runs[1])) }

// seedScript returns the script to measure: the setup of a side with another seed, and with enough load.
func (fs *Failovers) seedScript(side, seed int) string {
	setup := fs.player.Sides[side].Setup()
	setup.Seed = uint64(seed)
	setup.Clients = max(setup.Clients, ClientsMin)
	setup.Parameters[scenario.Pace] = max(setup.Parameters[scenario.Pace], failoverPace)
	return setup.Text()
}

// currentScripts returns the scripts of both sides with seed 0. They identify the settings of the comparison.
func (fs *Failovers) currentScripts() [2]string {
	return [2]string{fs.seedScript(0, 0), fs.seedScript(1, 0)}
}

// hasOtherSettings reports whether the results belong to other runs than those that are compared.
func (fs *Failovers) hasOtherSettings() bool {
	return !fs.player.IsComparing() || !fs.player.Sides[1].HasRun() || fs.scripts != fs.currentScripts()
}

// Results returns the results for the runs that are compared. They are empty if the settings have changed since.
func (fs *Failovers) Results() *FailoverResults {
	if fs.hasOtherSettings() {
		return &FailoverResults{}
	}
	return &fs.results
}

// Start begins to try all seeds, or continues where it was stopped.
func (fs *Failovers) Start() {
	if fs.player.Phase != player.Running || !fs.player.IsComparing() {
		return
	}
	if fs.hasOtherSettings() {
		fs.discardResults()
	}
	if fs.results.SeedsDone() == SeedsMax {
		return
	}
	fs.results.Running = true
	for side := range fs.scripts {
		fs.measureNextSeed(side)
	}
}

// discardResults discards the results and requests of other settings.
func (fs *Failovers) discardResults() {
	fs.results, fs.scripts = FailoverResults{}, fs.currentScripts()
	for side, request := range fs.lastRequests {
		fs.player.Sides[side].DropRequest(request)
	}
}

// Stop stops after the seeds that are being tried.
func (fs *Failovers) Stop() { fs.results.Running = false }

// measureNextSeed asks the worker of a side for its next run. The worker can handle other commands between two runs.
func (fs *Failovers) measureNextSeed(side int) {
	if fs.hasOtherSettings() || fs.results.SeedsDone() == SeedsMax {
		fs.Stop()
	}
	seedsDone := len(fs.results.Runs[side])
	if seedsDone == SeedsMax || !fs.results.Running || fs.player.Sides[side].IsPending(fs.lastRequests[side]) {
		return
	}
	command := frame.MeasureFailover{Script: fs.seedScript(side, seedsDone+1)}
	fs.lastRequests[side] = player.Ask(fs.player.Sides[side], command, func(f frame.Failover) {
		fs.results.Runs[side] = append(fs.results.Runs[side], f)
		fs.measureNextSeed(side)
	}, func(why string) {
		fs.Stop()
		fs.player.Fail(why)
	})
}

// Pick chooses a seed by its index in the results.
func (fs *Failovers) Pick(index int) {
	fs.results.PickedIndex = max(0, min(index, fs.results.SeedsDone()-1))
}

// Open picks a seed by its index, and returns the scripts of its two runs and the moment to show. It returns nil if
// the seed was not tried.
func (fs *Failovers) Open(index int) (scripts []string, goal *player.Goal) {
	results := fs.Results()
	if index < 0 || index >= results.SeedsDone() {
		return nil, nil
	}
	one, other := results.Runs[0][index], results.Runs[1][index]
	fs.Stop()
	fs.Pick(index)
	at := max(0, min(one.CrashAt, other.CrashAt)-leadInTime)
	goal = &player.Goal{Cursor: at, Frontier: at, ComputeUntil: max(one.CrashAt, other.CrashAt) + consensus.Second, Playing: true}
	return []string{one.Script, other.Script}, goal
}

// leadInTime is how long before the crash the playback of a measured run begins.
const leadInTime = 20 * consensus.Millisecond
