package search

import (
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
)

// Explorer tries every order of events in a small cluster. It finds the shortest run that breaks a promise, or shows
// that there is none.
type Explorer struct {
	player      *player.Player
	workers     *Workers
	isOwnRun    func() bool
	show        func(Found)
	exploration Exploration
}

// Exploration is the progress of an Explorer.
type Exploration struct {
	Running bool
	frame.Explored
	setup string // the script that is explored; "" before the first start
}

// NewExplorer returns an explorer; the arguments are those of NewHunter.
func NewExplorer(w *Workers, own func() bool, show func(Found)) *Explorer {
	return &Explorer{player: w.player, workers: w, isOwnRun: own, show: show}
}

// setup returns the script to explore: three nodes with the current rules and options. It returns "" if this run cannot
// be explored.
func (x *Explorer) setup() string {
	s := x.player.Side()
	if !s.HasRun() || !x.isOwnRun() || !s.Run.Protocol.Explorable() {
		return ""
	}
	setup, plain := s.Setup(), scenario.Defaults()
	setup.Seed, setup.Disks, setup.Nodes, setup.Clients, setup.Dials = 1, nil, 3, plain.Clients, plain.Dials
	return setup.Text()
}

// Exploration returns the results for the rules as they are now, nil if that cannot be tried here.
func (x *Explorer) Exploration() *Exploration {
	switch x.setup() {
	case "":
		return nil
	case x.exploration.setup:
		return &x.exploration
	}
	return &Exploration{}
}

// Start begins to try every order with the rules as they are now, or continues where it was stopped.
func (x *Explorer) Start() {
	current := x.Exploration()
	if current == nil || current.Running || current.Done || x.player.Phase != player.Running {
		return
	}
	from := ""
	if current.setup == "" || x.workers.task != x {
		x.workers.begin(x, 1)
		from = x.setup()
		x.exploration = Exploration{setup: from}
	}
	x.exploration.Running, x.player.Urgent = true, true
	x.request(from)
}

// Stop stops the exploration, and keeps its result so far.
func (x *Explorer) Stop() { x.exploration.Running = false }

func (x *Explorer) reset() { x.exploration = Exploration{} }

// request asks the worker to explore more states. A setup starts a new exploration, and "" continues the last one.
func (x *Explorer) request(setup string) {
	ask(x.workers, 0, frame.Explore{Script: setup}, func(f frame.Explored) {
		x.exploration.Explored = f
		switch {
		case f.Done:
			x.workers.end()
		case x.setup() != x.exploration.setup: // The rules have changed, so nobody sees the result.
			x.Stop()
		case x.exploration.Running:
			x.request("")
		}
	})
}

// Open shows the run that breaks a promise.
func (x *Explorer) Open() {
	x.show(Found{Script: x.exploration.Script, End: x.exploration.At, Broken: true})
}
