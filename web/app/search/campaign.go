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

// campaignNodesMin is the size of the smallest cluster that a Fuzzer searches.
const campaignNodesMin = 3

// Fuzzer looks for a run in which something goes wrong, because a rule is off, a node lies, a disk is wiped or a plugin
// has a mistake.
type Fuzzer struct {
	*Workers
	campaign Campaign
}

// Campaign is the progress of a Fuzzer.
type Campaign struct {
	Running        bool
	SeeksStall     bool           // the campaign looks for a run without progress instead of a broken guarantee
	frame.Fuzzed                  // the combined result of all workers
	script         string         // the script that is searched, with seed 1; "" before the first start
	answerByWorker []frame.Fuzzed // the latest answer of each worker
}

// HasFoundRun reports whether the campaign has found a run that goes wrong.
func (h *Campaign) HasFoundRun() bool { return h.Script != "" }

// startScript returns the script from which a campaign starts. It contains the algorithm, its options, the rules that
// are off, and either the Byzantine nodes or the wipe of a disk. The seed decides which runs are tried.
// The script is "" if the run cannot be searched, or if nothing can go wrong in it.
func (h *Fuzzer) startScript(seed uint64) string {
	s := h.player.Side()
	if !s.HasRun() || !h.isOwnRun() {
		return ""
	}
	breaksAssumption := s.State().RulesOff != 0 || s.ByzantineLines() != "" || h.WipesDisks()
	if !breaksAssumption && !s.HasPlugin() {
		return ""
	}
	setup := s.Setup()
	setup.Seed = seed
	setup.Disks = nil
	setup.Nodes = max(setup.Nodes, len(s.State().Nodes), campaignNodesMin)
	if h.WipesDisks() {
		return setup.Text() + scenario.Action{Kind: scenario.Wipe, Node: 1}.String() + "\n"
	}
	return setup.Text() + s.ByzantineLines()
}

// WipesDisks reports whether the campaign wipes disks, because a disk of the run was wiped. It does not if a rule is
// off or a node lies, because a wipe would hide what these break.
func (h *Fuzzer) WipesDisks() bool {
	st := h.player.Side().State()
	return st.Wiped.Len() > 0 && st.RulesOff == 0 && view.ByzantineNodes(st).Len() == 0
}

// Campaign returns the campaign for the current rules, or nil if there is nothing to search for.
func (h *Fuzzer) Campaign() *Campaign {
	switch h.startScript(1) {
	case "":
		return nil
	case h.campaign.script:
		return &h.campaign
	}
	return &Campaign{}
}

// RulesOff returns up to three rules that are off: the first one that protects a guarantee, the first one that progress
// needs, and the first one that only improves speed. Each is nil if there is no such rule.
func (h *Fuzzer) RulesOff() (invariant, progress, speed *consensus.Rule) {
	s := h.player.Side()
	for _, disabled := range s.DisabledRules() {
		switch r := &s.Run.Protocol.Rules[disabled.ID-1]; {
		case r.Protects != "":
			invariant = cmp.Or(invariant, r)
		case r.NeededForLiveness:
			progress = cmp.Or(progress, r)
		default:
			speed = cmp.Or(speed, r)
		}
	}
	return invariant, progress, speed
}

// ShortestScenario returns the name of the scenario library's shortest run that shows the purpose of a rule that is off
// now. If no guarantee needs such a rule, it returns the run for a current lie, or "". A rule that protects linearizability
// has one run for each state machine.
func (h *Fuzzer) ShortestScenario() string {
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

// shortestLieScenario returns the name of the scenario library's shortest run in which a current lie breaks a
// guarantee, or "".
func (h *Fuzzer) shortestLieScenario() string {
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

// Start looks for a broken guarantee. If seeksStall is true, it looks for a run without progress instead. A campaign
// that was stopped continues.
func (h *Fuzzer) Start(seeksStall bool) {
	current := h.Campaign()
	if current == nil || current.Running || h.player.Phase != player.Running {
		return
	}
	isSameCampaign := current.script != "" && current.SeeksStall == seeksStall
	if !isSameCampaign || current.Done || h.task != h {
		h.beginCampaign(seeksStall)
	}
	h.campaign.Running = true
	for i := range h.active {
		h.requestRuns(i, "") // does nothing if the worker is still busy
	}
}

// beginCampaign discards the results, and gives each worker a script with a seed of its own.
func (h *Fuzzer) beginCampaign(seeksStall bool) {
	h.beginTask(h, len(h.ports))
	h.campaign = Campaign{
		script: h.startScript(1), SeeksStall: seeksStall, answerByWorker: make([]frame.Fuzzed, len(h.active)),
	}
	for i := range h.active {
		h.requestRuns(i, h.startScript(uint64(i+1)))
	}
}

// Stop stops the campaign. It keeps the results so far.
func (h *Fuzzer) Stop() { h.campaign.Running = false }

func (h *Fuzzer) reset() { h.campaign = Campaign{} }

// requestRuns lets worker i search for a while. A script starts a new search; "" continues the last one.
func (h *Fuzzer) requestRuns(i int, script string) {
	request := frame.Fuzz{Script: script, FindStalls: h.campaign.SeeksStall}
	askWorker(h.Workers, i, request, func(answer frame.Fuzzed) {
		h.campaign.mergeAnswer(i, answer)
		h.continueOrFinish(i, answer)
	})
}

// mergeAnswer merges an answer of worker i into the result.
func (h *Campaign) mergeAnswer(i int, answer frame.Fuzzed) {
	total := answer
	hasShorterRun := h.Script != "" && (answer.Script == "" || answer.ActionCount > h.ActionCount) // from another worker
	if hasShorterRun && !answer.Done {
		total = h.Fuzzed
	}
	previous := h.answerByWorker[i]
	total.RunCount = h.RunCount + answer.RunCount - previous.RunCount
	total.EventCount = h.EventCount + answer.EventCount - previous.EventCount
	total.RulePairCount = max(h.RulePairCount, answer.RulePairCount) // not a sum: the workers cover mostly the same pairs of rules
	total.UnknownReason = cmp.Or(h.UnknownReason, answer.UnknownReason)
	h.Fuzzed = total
	h.answerByWorker[i] = answer
}

// continueOrFinish takes the next step after an answer of worker i. The first worker that is done ends the campaign.
func (h *Fuzzer) continueOrFinish(i int, answer frame.Fuzzed) {
	switch {
	case h.startScript(1) != h.campaign.script: // The rules have changed, so the result would not be shown.
		h.Stop()
	case answer.Done:
		wasRunning := h.campaign.Running
		h.endTask()
		if wasRunning {
			h.Open()
		}
	case h.campaign.Running:
		h.requestRuns(i, "")
	}
}

// Open shows the shortest run that was found.
func (h *Fuzzer) Open() {
	result := &h.campaign
	h.showRun(Found{
		Script: result.Script, End: result.At, ViolatesInvariant: result.BrokenInvariant > 0,
		StallReason: strings.ReplaceAll(result.StallReason, " ", "-"),
	})
}
