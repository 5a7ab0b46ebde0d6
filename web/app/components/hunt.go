package components

import (
	"strconv"
	"strings"

	"parley/web/app/page"
	"parley/web/app/search"
	"parley/web/render/view"
	"parley/web/texts"
)

// Hunt offers two searches for a run that goes wrong. The hunt (Page.Hunter) tries many runs, if a rule is off, a node
// lies, disks are wiped or the engine is the visitor's own. The exploration (Page.Explorer) tries every order of events.
type Hunt struct {
	*page.Page
	HuntShown, HuntRunning, CanOpenFoundRun bool
	SafetySearchLabel, StallSearchLabel     string // the labels of the buttons that start a hunt; "" hides a button
	HuntStatus                              string
	// ShortestScenario names the library's shortest run that goes wrong for the same rule or lie; "" if there is none.
	ShortestScenario string

	ExploreStatus string // the progress of the exploration, or why it is not possible
	ExploreLabel  string // the label of the button that starts or stops it, or opens its result; "" hides it
	OnExplore     func() // the action of that button
	AriaBusy      string // "true" during the exploration, so that a screen reader does not read each number
}

func newHunt(p *page.Page) Hunt {
	c := Hunt{Page: p}
	switch s, e := p.Side(), p.Explorer.Exploration(); {
	case e != nil:
		c.fillExploration(e)
		c.fillExploreButton(e)
	case !s.HasRun() || !p.Traits().OwnsRun: // no search is offered
	case s.HasOwnEngine():
		c.ExploreStatus = texts.Get("every.own")
	case s.Run.Protocol.ComparesClocks:
		c.ExploreStatus = texts.Get("every.clocks")
	case s.Run.Protocol.IsByzantine():
		c.ExploreStatus = texts.Get("every.gossip")
	}
	if h := p.Hunter.Hunt(); h != nil {
		c.HuntShown, c.HuntRunning = true, h.Running
		c.CanOpenFoundRun = h.HasFoundRun() && !h.Running
		c.ShortestScenario = p.Hunter.ShortestScenario()
		c.offerSearches(p)
		c.fillProgress(p, h)
	}
	return c
}

// offerSearches labels the buttons that start a hunt, and describes the goal of the hunt. If there are several
// reasons to search, a later one overrides an earlier one.
func (c *Hunt) offerSearches(p *page.Page) {
	safetyRule, progressRule, speedRule := p.Hunter.RulesOff()
	if liars := view.Liars(p.Side().State()); liars.Len() > 0 && progressRule == nil && speedRule == nil {
		c.SafetySearchLabel, c.HuntStatus = texts.Get("hunt.start.disaster"), texts.Count("hunt.says.liars", liars.Len())
	}
	if p.Side().HasOwnEngine() {
		c.SafetySearchLabel, c.StallSearchLabel = texts.Get("hunt.start.own"), texts.Get("hunt.start.stalls")
		c.HuntStatus = texts.Get("hunt.says.own")
	}
	if p.Hunter.WipesDisks() {
		c.SafetySearchLabel, c.HuntStatus = texts.Get("hunt.start.disaster"), texts.Get("hunt.says.wipes")
	}
	if speedRule != nil {
		c.HuntStatus = texts.Join(texts.Say(speedRule.WhenOff), texts.Get("hunt.says.slow"))
	}
	if progressRule != nil {
		c.StallSearchLabel, c.HuntStatus = texts.Get("hunt.start.stalls"), texts.Get("hunt.says.stalls")
	}
	if safetyRule != nil {
		c.SafetySearchLabel = texts.Get("hunt.start.breaks")
		c.HuntStatus = texts.Get("hunt.says.breaks", "name", texts.Say(safetyRule.Title))
	}
}

// fillProgress replaces the status with the progress or the result of a hunt that has begun.
func (c *Hunt) fillProgress(p *page.Page, h *search.Hunt) {
	runs := strconv.FormatUint(h.RunCount, 10)
	if h.RunCount > 0 {
		kind := "breaks"
		if h.SeeksStall {
			kind = "stalls"
		}
		c.HuntStatus = texts.Get("hunt.nothing."+kind, "runs", runs, "events", strconv.FormatUint(h.EventCount, 10))
		if h.RulePairCount > 0 && !h.SeeksStall && !p.Side().HasOwnEngine() { // an own engine names no rules
			c.HuntStatus = texts.Join(c.HuntStatus, texts.Get("hunt.pairs", "pairs", strconv.FormatUint(h.RulePairCount, 10)))
		}
	}
	switch {
	case h.BrokenInvariant > 0: // it counts from 1; 0: none
		c.HuntStatus = texts.Get("hunt.found", "name", p.Side().Run.InvariantName(h.BrokenInvariant-1),
			"runs", runs, "actions", strconv.Itoa(int(h.ActionCount)))
	case h.StallReason != "":
		reason := texts.Get("stall." + strings.ReplaceAll(h.StallReason, " ", "-"))
		c.HuntStatus = texts.Join(texts.Get("hunt.stalled", "runs", runs), reason)
	}
}

// fillExploration fills in the progress or the result of the exploration, which tries every order of events.
func (c *Hunt) fillExploration(e *search.Exploration) {
	c.AriaBusy = strconv.FormatBool(e.Running)
	states := view.FormatInt(int64(e.StateCount))
	switch {
	case e.StateCount == 0:
		c.ExploreStatus = texts.Get("every.says")
	case e.HasFoundRun():
		c.ExploreStatus = texts.Get("every.broken", "events", strconv.Itoa(int(e.MoveCount)))
	case e.Exhausted:
		c.ExploreStatus = texts.Get("every.all", "states", states)
	default:
		c.ExploreStatus = texts.Get("every.safe", "states", states, "events", strconv.Itoa(int(e.Depth)))
	}
	if e.Done && !e.HasFoundRun() && c.Hunter.ShortestScenario() != "" {
		c.ExploreStatus = texts.Join(c.ExploreStatus, texts.Get("every.longer"))
	}
}

// fillExploreButton offers the next step of the exploration: to start, stop or continue it, or to open its result.
func (c *Hunt) fillExploreButton(e *search.Exploration) {
	switch {
	case e.Running:
		c.ExploreLabel, c.OnExplore = texts.Get("trials.stop"), c.Explorer.Stop
	case e.HasFoundRun():
		c.ExploreLabel, c.OnExplore = texts.Get("hunt.open"), c.Explorer.Open
	case e.StateCount == 0:
		c.ExploreLabel, c.OnExplore = texts.Get("every.start"), c.Explorer.Start
	case !e.Done:
		c.ExploreLabel, c.OnExplore = texts.Get("every.go-on"), c.Explorer.Start
	}
}
