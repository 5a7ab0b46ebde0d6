package tools

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/scope"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/live/frame"
	"parley/web/app/jobs"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// Tests is the dialog that tests the algorithm of the run, with its current options and rules. One test runs at a time,
// and only while the dialog is open.
type Tests struct {
	Open  bool
	Jobs  *jobs.Pool
	Seeds SeedsSweep

	ws *workspace.Workspace
	// rule is set if the dialog was opened to show what breaks without it. The other rules then count as on, and the
	// run that is found opens by itself.
	rule *spec.Rule
}

// testedNodesMin is the size of the smallest cluster that survives a crash. A model check could not handle more.
const testedNodesMin = 3

// Toggle opens the dialog, or closes it.
func (t *Tests) Toggle() {
	w := t.ws
	if t.Open || !w.Side().HasRun() {
		t.close()
		return
	}
	w.CloseDialogs()
	t.Open = true
}

func (t *Tests) close() {
	t.Jobs.Stop()
	t.Open, t.rule, t.Seeds = false, nil, SeedsSweep{} // the results of a sweep live in its figure
}

// Stop stops the test that is running, and keeps its results so far.
func (t *Tests) Stop() {
	t.Jobs.Stop()
	t.Seeds.IsRunning = false
}

// Start begins a job, or continues it if it was stopped.
func (t *Tests) Start(kind frame.JobKind) {
	if t.ws.Player.Phase() == player.Running && t.WhyNot(kind) == "" {
		t.Stop()
		t.Jobs.Start(frame.Job{Kind: kind, Script: t.script(kind)})
	}
}

// Job returns the job of a kind for the current rules, or nil if there is none.
func (t *Tests) Job(kind frame.JobKind) *jobs.Job {
	if t.WhyNot(kind) != "" {
		return nil
	}
	return t.Jobs.Job(frame.Job{Kind: kind, Script: t.script(kind)})
}

func (t *Tests) handleProgress(j *jobs.Job) {
	switch {
	case j.Kind == frame.WhatIf: // it belongs to another dialog
	case t.Job(j.Kind) != j: // the rules have changed, so the result would not be shown
		t.Jobs.Stop()
	case j.Done && t.rule != nil && j.Kind == frame.RandomFaults:
		t.OpenRun(j.Found)
	}
}

// WhyNotTestable explains why the run cannot be tested at all, or returns "".
func (t *Tests) WhyNotTestable() string {
	if !t.ws.Side().HasRun() || !t.ws.Traits().CanSimulate {
		return texts.Get("test.not.own")
	}
	return ""
}

// WhyNot explains why a job does not apply to the run, or returns "".
func (t *Tests) WhyNot(kind frame.JobKind) string {
	if why := t.WhyNotTestable(); why != "" {
		return why
	}
	s := t.ws.Side()
	var err error
	switch kind {
	case frame.RandomFaults:
		if off := t.RulesOff(); len(off) > 0 && !slices.ContainsFunc(off, CanBreak) {
			return texts.Get("test.not.slower")
		}
	case frame.ModelChecking:
		setup := s.Setup()
		err = scope.ModelChecker(s.Run.Protocol, &setup)
	case frame.TestSuite:
		err = scope.TestSuite(s.Run.Protocol)
	}
	if err != nil {
		return texts.Get("test.not.handled", "why", texts.Error(err))
	}
	return ""
}

// CanBreak reports whether safety or liveness depends on a rule. The other rules are optimizations.
func CanBreak(r *spec.Rule) bool { return r.Protects != "" || r.NeededForLiveness }

// RulesOff returns the rules that are off in the tests.
func (t *Tests) RulesOff() (rules []*spec.Rule) {
	if t.rule != nil {
		return []*spec.Rule{t.rule}
	}
	s := t.ws.Side()
	for _, r := range s.DisabledRules() {
		rules = append(rules, &s.Run.Protocol.Rules[r.ID-1])
	}
	return rules
}

// WipesDisks reports whether the random faults include wiping disks, because a disk of the run was wiped. They do not if
// a rule is off or a node lies, because a wipe would hide what these break.
func (t *Tests) WipesDisks() bool {
	st := t.ws.Side().State()
	return st.Wiped.Len() > 0 && st.RulesOff == 0 && view.ByzantineNodes(st).Len() == 0
}

// script describes what a job tests. It omits what the job ignores, so that results survive a change of those settings.
func (t *Tests) script(kind frame.JobKind) string {
	s := t.ws.Side()
	setup, defaults := s.Setup(), scenario.Defaults()
	setup.Seed, setup.Disks = 1, nil
	if t.rule != nil {
		setup.RulesOff = []string{t.rule.ID}
	}
	switch kind {
	case frame.TestSuite:
		defaults.Engine, defaults.File, defaults.Options, defaults.RulesOff = setup.Engine, setup.File, setup.Options, setup.RulesOff
		return defaults.Text()
	case frame.ModelChecking:
		setup.Nodes, setup.Clients, setup.Parameters = testedNodesMin, defaults.Clients, defaults.Parameters
		return setup.Text()
	}
	setup.Nodes = max(setup.Nodes, len(s.State().Nodes), testedNodesMin)
	if t.WipesDisks() {
		return setup.Text() + scenario.Action{Kind: scenario.Wipe, Node: 1}.String() + "\n"
	}
	return setup.Text() + s.ByzantineLines()
}

// OpenRun closes the dialog, and opens a run that a job has found.
func (t *Tests) OpenRun(f frame.Found) {
	t.openFoundRun(f, &workspace.FoundRun{Found: f, Side: t.ws.Side().Number})
}

// OpenUnknownRun is OpenRun for a run without a verdict, which has no failure to explain.
func (t *Tests) OpenUnknownRun(f frame.Found) { t.openFoundRun(f, nil) }

// ShowWhatBreaks shows why a rule is needed. The library has a run for each rule that protects an invariant.
// For a rule that liveness needs, random faults find one.
func (t *Tests) ShowWhatBreaks(id consensus.RuleNumber) {
	r := &t.ws.Side().Run.Protocol.Rules[id-1]
	t.close()
	if r.Protects != "" {
		t.ws.PlayScenario(lesson.ScenarioWithout(r.ID))
		return
	}
	t.Toggle()
	t.rule = r
	t.Start(frame.RandomFaults)
}

// KnownScenario returns the name of the library's run that violates an invariant because of a rule that is off,
// or else because of a current lie. It returns "" if there is none.
func (t *Tests) KnownScenario() string {
	for _, r := range t.RulesOff() {
		if r.Protects != "" {
			return lesson.ScenarioWithout(r.ID)
		}
	}
	s := t.ws.Side()
	for _, n := range s.State().Nodes {
		for to := range len(s.State().Nodes) + 1 {
			if lie := n.Lies.To(consensus.NodeID(to)); s.Run.Protocol.IsBrokenBy(lie) {
				return s.Run.Protocol.Name + "-lie-" + lie.String()
			}
		}
	}
	return ""
}

// spanAfterViolation is how far a found run is computed beyond the violation of an invariant.
const spanAfterViolation = consensus.Second

// openFoundRun closes the dialog, and opens a run that a search has found. toExplain is nil if it gets no walkthrough.
func (t *Tests) openFoundRun(f frame.Found, toExplain *workspace.FoundRun) {
	t.close()
	if f.Script == "" || t.ws.Player.Phase() != player.Running || !t.ws.CheckCanReplace() {
		return
	}
	t.ws.Store.SaveRun()
	side := t.ws.Side().Number
	scripts := t.ws.Scripts()
	scripts[side] = f.Script
	t.ws.OpenFound(scripts, &player.Goal{ComputeUntil: f.End + spanAfterViolation}, toExplain)
}
