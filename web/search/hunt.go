package search

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/view"
)

// Hunter looks for a run in which something goes wrong, because a rule is off, a node lies, a disk is wiped or an own engine
// has a mistake.
type Hunter struct {
	player   *player.Player
	workers  *Workers
	isOwnRun func() bool
	show     func(Found)
	hunt     Hunt
}

// Hunt is the progress of a Hunter.
type Hunt struct {
	Running      bool
	Stalls       bool           // it looks for a run in which nobody makes progress
	frame.Hunted                // the combined result of all workers
	setup        string         // the script that is searched, with seed 1; "" before the first start
	byWorker     []frame.Hunted // the latest answer of each worker
}

// NewHunter returns a hunter. own reports whether the run that is shown is the visitor's own, because only then a
// search is possible. show is called with the run that is found.
func NewHunter(w *Workers, own func() bool, show func(Found)) *Hunter {
	return &Hunter{player: w.player, workers: w, isOwnRun: own, show: show}
}

// setup returns the script from which a hunt starts. It has the algorithm, its options, the rules that are off and the
// liars, or else a wipe. It is "" if one of our engines has none of these, because nothing can go wrong then.
// The seed decides which runs are tried.
func (h *Hunter) setup(seed uint64) string {
	s := h.player.Side()
	if !s.HasRun() || !h.isOwnRun() {
		return ""
	}
	if s.State().Off == 0 && s.LiarLines() == "" && !h.WipesDisks() && !s.HasOwnEngine() {
		return ""
	}
	setup := s.Setup()
	setup.Seed, setup.Disks, setup.Nodes = seed, nil, max(setup.Nodes, len(s.State().Nodes), 3)
	if h.WipesDisks() {
		return setup.Text() + scenario.Action{Kind: scenario.Wipe, Node: 1}.String() + "\n"
	}
	return setup.Text() + s.LiarLines()
}

// WipesDisks reports whether the hunt wipes disks, because a disk of the run was wiped. It does not if a rule is off or a
// node lies, because a wipe would hide what these break.
func (h *Hunter) WipesDisks() bool {
	st := h.player.Side().State()
	return st.Wiped.Len() > 0 && st.Off == 0 && view.Liars(st).Len() == 0
}

// Hunt returns the hunt with the rules as they are now, nil if there is nothing to search for.
func (h *Hunter) Hunt() *Hunt {
	switch h.setup(1) {
	case "":
		return nil
	case h.hunt.setup:
		return &h.hunt
	}
	return &Hunt{}
}

// RulesOff returns up to three rules that are off: the first one that protects a promise, the first one that progress
// needs, and the first one that only improves speed. Each is nil if there is no such rule.
func (h *Hunter) RulesOff() (promise, progress, speed *consensus.Rule) {
	s := h.player.Side()
	for _, id := range s.Setup().Off {
		i, ok := s.Run.Protocol.Rule(id)
		if !ok {
			continue
		}
		switch r := &s.Run.Protocol.Rules[i-1]; {
		case r.Protects != "":
			promise = cmp.Or(promise, r)
		case r.Progress:
			progress = cmp.Or(progress, r)
		default:
			speed = cmp.Or(speed, r)
		}
	}
	return promise, progress, speed
}

// ShortestExample returns the name of the library's shortest run that shows the purpose of a rule that is off now. It is "" if no
// promise needs such a rule. Where only clients notice that the rule is off, there is a run for each state machine.
func (h *Hunter) ShortestExample() string {
	if h.setup(1) == "" {
		return ""
	}
	r, _, _ := h.RulesOff()
	if r == nil {
		return h.shortestLie()
	}
	name := strings.Replace(r.ID, ".", "-without-", 1)
	if strings.HasSuffix(r.Protects, ".linearizability") {
		name += "-" + h.player.Side().Setup().Machine
	}
	return name
}

// shortestLie returns the name of the library's shortest disaster for a lie that a node tells now, or "".
func (h *Hunter) shortestLie() string {
	s := h.player.Side()
	for _, n := range s.State().Nodes {
		for to := range len(s.State().Nodes) + 1 {
			if lie := n.Lies.To(consensus.NodeID(to)); s.Run.Protocol.BreaksBy(lie) {
				return s.Run.Protocol.Name + "-lie-" + lie.String()
			}
		}
	}
	return ""
}

// Start looks for a broken promise. If stalls is true, it looks for a run without progress instead. A hunt that was
// stopped continues.
func (h *Hunter) Start(stalls bool) {
	current := h.Hunt()
	if current == nil || current.Running || h.player.Phase != player.Running {
		return
	}
	if current.setup == "" || current.Stalls != stalls || current.Done || h.workers.task != h {
		h.workers.begin(h, len(h.workers.links))
		h.hunt = Hunt{setup: h.setup(1), Stalls: stalls, byWorker: make([]frame.Hunted, len(h.workers.active))}
		for i := range h.workers.active {
			h.request(i, h.setup(uint64(i+1)))
		}
	}
	h.hunt.Running = true
	for i := range h.workers.active {
		h.request(i, "")
	}
}

// Stop stops the hunt. It keeps the results so far.
func (h *Hunter) Stop() { h.hunt.Running = false }

func (h *Hunter) reset() { h.hunt = Hunt{} }

// request lets worker i search for a while. from is the setup to begin with; "" continues its search.
func (h *Hunter) request(i int, from string) {
	ask(h.workers, i, frame.Hunt{Script: from, Stalls: h.hunt.Stalls}, func(f frame.Hunted) { h.receive(i, f) })
}

// receive merges an answer of worker i into the result. The first worker that is done ends the hunt.
func (h *Hunter) receive(i int, f frame.Hunted) {
	current, before := &h.hunt, h.hunt.byWorker[i]
	total := f
	if current.Script != "" && !f.Done && (f.Script == "" || f.Actions > current.Actions) {
		total = current.Hunted // another worker has found a shorter run
	}
	total.Runs, total.Events = current.Runs+f.Runs-before.Runs, current.Events+f.Events-before.Events
	total.Covered = max(current.Covered, f.Covered) // most pairs are the same for all workers
	current.Hunted, current.byWorker[i] = total, f
	switch {
	case h.setup(1) != current.setup:
		h.Stop()
	case f.Done:
		running := current.Running
		h.workers.end()
		if running {
			h.Open()
		}
	case current.Running:
		h.request(i, "")
	}
}

// Open shows the shortest run that was found.
func (h *Hunter) Open() {
	f := &h.hunt
	h.show(Found{Script: f.Script, End: f.At, Broken: f.Broke > 0, Stalled: strings.ReplaceAll(f.Stalled, " ", "-")})
}
