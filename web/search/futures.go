package search

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Futures tries other continuations from several moments of a run that breaks a promise. The results show when the
// violation became inevitable.
type Futures struct {
	player        *player.Player
	script        string           // the script of the run
	moments       []view.RiskPoint // the moments whose futures are tried
	momentsDone   int
	lastRequest   uint32
	workerRefused bool
}

// NewFutures returns a Futures that is idle until Start is called.
func NewFutures(p *player.Player) *Futures { return &Futures{player: p} }

// Start discards all results, and sets the run and the moments to try.
func (f *Futures) Start(script string, moments []view.RiskPoint) {
	f.player.Sides[0].DropRequest(f.lastRequest)
	*f = Futures{player: f.player, script: script, moments: moments}
}

// RiskPoints returns the moments whose futures have been tried. It returns nil if a different run is shown.
func (f *Futures) RiskPoints() []view.RiskPoint {
	if len(f.moments) > 0 && !f.player.IsComparing() && f.player.Sides[0].Script == f.script {
		return f.moments[:f.momentsDone]
	}
	return nil
}

// Tick asks the run's worker to try the futures of the next moment, once it has finished the previous one.
func (f *Futures) Tick() {
	p, s := f.player, f.player.Sides[0]
	if f.workerRefused || f.momentsDone == len(f.moments) {
		return
	}
	if p.Phase != player.Running || s.Script != f.script || s.IsPending(f.lastRequest) {
		return
	}
	moment := &f.moments[f.momentsDone]
	f.lastRequest = player.Ask(s, frame.Foresee{Script: f.script, At: moment.T}, func(a frame.Foreseen) {
		moment.BrokenFutures, moment.TriedFutures = int(a.BrokenRunCount), int(a.RunCount)
		f.momentsDone++
		p.NeedsRender, p.NeedsPaint = true, true
	}, func(string) { f.workerRefused = true })
}

// DecisiveMoment describes the moment at which the share of futures that break the promise rose most, and returns its time.
// The description is "" if there is no such moment, or if some futures have not been tried yet.
func (f *Futures) DecisiveMoment() (text string, at consensus.Time) {
	points := f.RiskPoints()
	i := view.SteepestRise(points)
	if i == 0 || len(points) < len(f.moments) {
		return "", 0
	}
	from, to := &points[i-1], &points[i]
	return texts.Get("futures.steepest", "time", view.FormatDuration(to.T), "says", to.Text,
		"before", strconv.Itoa(from.BrokenFutures), "after", strconv.Itoa(to.BrokenFutures),
		"all", strconv.Itoa(to.TriedFutures)), to.T
}
