package components

import (
	"strconv"
	"strings"

	"parley/web/app/page"
	"parley/web/app/search"
	"parley/web/render/view"
	"parley/web/texts"
)

// Campaign offers two searches for a run that goes wrong. The campaign (Page.Fuzzer) tries many runs, if a rule is off,
// a node lies, disks are wiped or the engine is the visitor's own. The model check (Page.ModelChecker) tries every
// order of events.
type Campaign struct {
	*page.Page
	CampaignShown, CampaignRunning, CanOpenFoundRun bool
	SafetyFuzzLabel, StallFuzzLabel                 string // the labels of the buttons that start a campaign; "" hides a button
	CampaignStatus                                  string
	// ShortestScenario names the scenario library's shortest run that goes wrong for the same rule or lie; "" if there
	// is none.
	ShortestScenario string

	ModelCheckStatus string // the progress of the model check, or why it is not possible
	ModelCheckLabel  string // the label of the button that starts or stops it, or opens its result; "" hides it
	OnModelCheck     func() // the action of that button
	AriaBusy         string // "true" during the model check, so that a screen reader does not read each number
}

func newCampaign(p *page.Page) Campaign {
	c := Campaign{Page: p}
	switch s, e := p.Side(), p.ModelChecker.ModelCheck(); {
	case e != nil:
		c.fillModelCheck(e)
		c.fillModelCheckButton(e)
	case !s.HasRun() || !p.Traits().OwnsRun: // no search is offered
	case s.HasPlugin():
		c.ModelCheckStatus = texts.Get("every.own")
	case s.Run.Protocol.ComparesClocks:
		c.ModelCheckStatus = texts.Get("every.clocks")
	case s.Run.Protocol.IsByzantine():
		c.ModelCheckStatus = texts.Get("every.gossip")
	}
	if h := p.Fuzzer.Campaign(); h != nil {
		c.CampaignShown, c.CampaignRunning = true, h.Running
		c.CanOpenFoundRun = h.HasFoundRun() && !h.Running
		c.ShortestScenario = p.Fuzzer.ShortestScenario()
		c.offerFuzzing(p)
		c.fillProgress(p, h)
	}
	return c
}

// offerFuzzing labels the buttons that start a campaign, and describes the goal of the campaign. If there are several
// reasons to search, a later one overrides an earlier one.
func (c *Campaign) offerFuzzing(p *page.Page) {
	safetyRule, progressRule, speedRule := p.Fuzzer.RulesOff()
	if byzantineNodes := view.ByzantineNodes(p.Side().State()); byzantineNodes.Len() > 0 && progressRule == nil && speedRule == nil {
		c.SafetyFuzzLabel, c.CampaignStatus = texts.Get("hunt.start.disaster"), texts.Count("hunt.says.liars", byzantineNodes.Len())
	}
	if p.Side().HasPlugin() {
		c.SafetyFuzzLabel, c.StallFuzzLabel = texts.Get("hunt.start.own"), texts.Get("hunt.start.stalls")
		c.CampaignStatus = texts.Get("hunt.says.own")
	}
	if p.Fuzzer.WipesDisks() {
		c.SafetyFuzzLabel, c.CampaignStatus = texts.Get("hunt.start.disaster"), texts.Get("hunt.says.wipes")
	}
	if speedRule != nil {
		c.CampaignStatus = texts.Join(texts.Say(speedRule.WhenOff), texts.Get("hunt.says.slow"))
	}
	if progressRule != nil {
		c.StallFuzzLabel, c.CampaignStatus = texts.Get("hunt.start.stalls"), texts.Get("hunt.says.stalls")
	}
	if safetyRule != nil {
		c.SafetyFuzzLabel = texts.Get("hunt.start.breaks")
		c.CampaignStatus = texts.Get("hunt.says.breaks", "name", texts.Say(safetyRule.Title))
	}
}

// fillProgress replaces the status with the progress or the result of a campaign that has begun.
func (c *Campaign) fillProgress(p *page.Page, h *search.Campaign) {
	runs := strconv.FormatUint(h.RunCount, 10)
	if h.RunCount > 0 {
		kind := "breaks"
		if h.SeeksStall {
			kind = "stalls"
		}
		c.CampaignStatus = texts.Get("hunt.nothing."+kind, "runs", runs, "events", strconv.FormatUint(h.EventCount, 10))
		if h.UnknownReason != "" {
			c.CampaignStatus = texts.Get("hunt.unknown", "runs", runs, "why", texts.Sentence(h.UnknownReason))
		}
		if h.RulePairCount > 0 && !h.SeeksStall && !p.Side().HasPlugin() { // a plugin names no rules
			c.CampaignStatus = texts.Join(c.CampaignStatus, texts.Get("hunt.pairs", "pairs", strconv.FormatUint(h.RulePairCount, 10)))
		}
	}
	switch {
	case h.BrokenInvariant > 0: // it counts from 1; 0: none
		c.CampaignStatus = texts.Get("hunt.found", "name", p.Side().Run.InvariantName(h.BrokenInvariant-1),
			"runs", runs, "actions", strconv.Itoa(int(h.ActionCount)))
	case h.StallReason != "":
		reason := texts.Get("stall." + strings.ReplaceAll(h.StallReason, " ", "-"))
		c.CampaignStatus = texts.Join(texts.Get("hunt.stalled", "runs", runs), reason)
	}
}

// fillModelCheck fills in the progress or the result of the model check, which tries every order of events.
func (c *Campaign) fillModelCheck(e *search.ModelCheck) {
	c.AriaBusy = strconv.FormatBool(e.Running)
	states := view.FormatInt(int64(e.StateCount))
	switch {
	case e.StateCount == 0:
		c.ModelCheckStatus = texts.Get("every.says")
	case e.HasFoundRun():
		c.ModelCheckStatus = texts.Get("every.broken", "events", strconv.Itoa(int(e.MoveCount)))
	case e.Exhausted:
		c.ModelCheckStatus = texts.Get("every.all", "states", states)
	default:
		c.ModelCheckStatus = texts.Get("every.safe", "states", states, "events", strconv.Itoa(int(e.Depth)))
	}
	if e.Done && !e.HasFoundRun() && c.Fuzzer.ShortestScenario() != "" {
		c.ModelCheckStatus = texts.Join(c.ModelCheckStatus, texts.Get("every.longer"))
	}
}

// fillModelCheckButton offers the next step of the model check: to start, stop or continue it, or to open its result.
func (c *Campaign) fillModelCheckButton(e *search.ModelCheck) {
	switch {
	case e.Running:
		c.ModelCheckLabel, c.OnModelCheck = texts.Get("search.stop"), c.ModelChecker.Stop
	case e.HasFoundRun():
		c.ModelCheckLabel, c.OnModelCheck = texts.Get("hunt.open"), c.ModelChecker.Open
	case e.StateCount == 0:
		c.ModelCheckLabel, c.OnModelCheck = texts.Get("every.start"), c.ModelChecker.Start
	case !e.Done:
		c.ModelCheckLabel, c.OnModelCheck = texts.Get("every.go-on"), c.ModelChecker.Start
	}
}
