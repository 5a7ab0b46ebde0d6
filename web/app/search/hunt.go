package search

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/web/app/player"
	"parley/web/render/view"
)

// huntNodesMin is the size of the smallest cluster that a Hunter searches.
const huntNodesMin = 3

// Hunter looks for a run in which something goes wrong, because a rule is off, a node lies, a disk is wiped or an own engine
// has a mistake.
type Hunter struct {
	*Workers
	hunt Hunt
}

// Hunt is the progress of a Hunter.
type Hunt struct {
	Running        bool
	SeeksStall     bool           // the hunt looks for a run without progress instead of a broken promise
	frame.Hunted                  // the combined result of all workers
	script         string         // the script that is searched, with seed 1; "" before the first start
	answerByWorker []frame.Hunted // the latest answer of each worker
}

// HasFoundRun reports whether the hunt has found a run that goes wrong.
func (h *Hunt) HasFoundRun() bool { return h.Script != "" }

// startScript returns the script from which a hunt starts. It contains the algorithm, its options, the rules that
// are off, and either the liars or the wipe of a disk. The seed decides which runs are tried.
// The script is "" if the run cannot be searched, or if nothing can go wrong in it.
func (h *Hunter) startScript(seed uint64) string {
	s := h.player.Side()
	if !s.HasRun() || !h.isOwnRun() {
		return ""
	}
	breaksAssumption := s.State().RulesOff != 0 || s.LiarLines() != "" || h.WipesDisks()
	if !breaksAssumption && !s.HasOwnEngine() {
		return ""
	}
	setup := s.Setup()
	setup.Seed = seed
	setup.Disks = nil
	setup.Nodes = max(setup.Nodes, len(s.State().Nodes), huntNodesMin)
	if h.WipesDisks() {
		return setup.Text() + scenario.Action{Kind: scenario.Wipe, Node: 1}.String() + "\n"
	}
	return setup.Text() + s.LiarLines()
}

// WipesDisks reports whether the hunt wipes disks, because a disk of the run was wiped. It does not if a rule is off or a
// node lies, because a wipe would hide what these break.
func (h *Hunter) WipesDisks() bool {
	st := h.player.Side().State()
	return st.Wiped.Len() > 0 && st.RulesOff == 0 && view.Liars(st).Len() == 0
}

// Hunt returns the hunt for the current rules, or nil if there is nothing to search for.
func (h *Hunter) Hunt() *Hunt {
	switch h.startScript(1) {
	case "":
		return nil
	case h.hunt.script:
		return &h.hunt
	}
	return &Hunt{}
}

// RulesOff returns up to three rules that are off: the first one that protects a promise, the first one that progress
// needs, and the first one that only improves speed. Each is nil if there is no such rule.
func (h *Hunter) RulesOff() (promise, progress, speed *consensus.Rule) {
	s := h.player.Side()
	for _, disabled := range s.DisabledRules() {
		switch r := &s.Run.Protocol.Rules[disabled.ID-1]; {
		case r.Protects != "":
			promise = cmp.Or(promise, r)
		case r.NeededForLiveness:
			progress = cmp.Or(progress, r)
		default:
			speed = cmp.Or(speed, r)
		}
	}
	return promise, progress, speed
}

// ShortestScenario returns the name of the library's shortest run that shows the purpose of a rule that is off now.
// If no promise needs such a rule, it returns the run for a current lie, or "". A rule that protects linearizability
// has one run for each state machine.
func (h *Hunter) ShortestScenario() string {
	if h.startScript(1) == "" {
		return ""
	}
	r, _, _ := h.RulesOff()
	if r == nil {
		return h.shortestLieScenario()
	}
	name := strings.Replace(r.ID, ".", "-without-", 1)
	if linearizability.IsInvariant(r.Protects) {
		name += "-" + h.player.Side().Setup().Machine
	}
	return name
}

// shortestLieScenario returns the name of the library's shortest run in which a current lie breaks a promise, or "".
func (h *Hunter) shortestLieScenario() string {
	s := h.player.Side()
	for _, n := range s.State().Nodes {
		for to := range len(s.State().Nodes) + 1 {
			if lie := n.Lies.To(consensus.NodeID(to)); s.Run.Protocol.IsBrokenBy(lie) {
				return s.Run.Protocol.Name + "-lie-" + lie.String()
			}
		}
	}
	return ""
}

// Start looks for a broken promise. If seeksStall is true, it looks for a run without progress instead. A hunt that was
// stopped continues.
func (h *Hunter) Start(seeksStall bool) {
	current := h.Hunt()
	if current == nil || current.Running || h.player.Phase != player.Running {
		return
	}
	isSameHunt := current.script != "" && current.SeeksStall == seeksStall
	if !isSameHunt || current.Done || h.task != h {
		h.beginHunt(seeksStall)
	}
	h.hunt.Running = true
	for i := range h.active {
		h.requestRuns(i, "") // does nothing if the worker is still busy
	}
}

// beginHunt discards the results, and gives each worker a script with a seed of its own.
func (h *Hunter) beginHunt(seeksStall bool) {
	h.beginTask(h, len(h.ports))
	h.hunt = Hunt{
		script: h.startScript(1), SeeksStall: seeksStall, answerByWorker: make([]frame.Hunted, len(h.active)),
	}
	for i := range h.active {
		h.requestRuns(i, h.startScript(uint64(i+1)))
	}
}

// Stop stops the hunt. It keeps the results so far.
func (h *Hunter) Stop() { h.hunt.Running = false }

func (h *Hunter) reset() { h.hunt = Hunt{} }

// requestRuns lets worker i search for a while. A script starts a new search; "" continues the last one.
func (h *Hunter) requestRuns(i int, script string) {
	request := frame.Hunt{Script: script, FindStalls: h.hunt.SeeksStall}
	askWorker(h.Workers, i, request, func(answer frame.Hunted) {
		h.hunt.mergeAnswer(i, answer)
		h.continueOrFinish(i, answer)
	})
}

// mergeAnswer merges an answer of worker i into the result.
func (h *Hunt) mergeAnswer(i int, answer frame.Hunted) {
	total := answer
	hasShorterRun := h.Script != "" && (answer.Script == "" || answer.ActionCount > h.ActionCount) // from another worker
	if hasShorterRun && !answer.Done {
		total = h.Hunted
	}
	previous := h.answerByWorker[i]
	total.RunCount = h.RunCount + answer.RunCount - previous.RunCount
	total.EventCount = h.EventCount + answer.EventCount - previous.EventCount
	total.RulePairCount = max(h.RulePairCount, answer.RulePairCount) // not a sum: the workers cover mostly the same pairs of rules
	h.Hunted = total
	h.answerByWorker[i] = answer
}

// continueOrFinish takes the next step after an answer of worker i. The first worker that is done ends the hunt.
func (h *Hunter) continueOrFinish(i int, answer frame.Hunted) {
	switch {
	case h.startScript(1) != h.hunt.script: // The rules have changed, so the result would not be shown.
		h.Stop()
	case answer.Done:
		wasRunning := h.hunt.Running
		h.endTask()
		if wasRunning {
			h.Open()
		}
	case h.hunt.Running:
		h.requestRuns(i, "")
	}
}

// Open shows the shortest run that was found.
func (h *Hunter) Open() {
	result := &h.hunt
	h.showRun(Found{
		Script: result.Script, End: result.At, BreaksPromise: result.BrokenInvariant > 0,
		StallReason: strings.ReplaceAll(result.StallReason, " ", "-"),
	})
}
