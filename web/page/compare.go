package page

import (
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
)

// compareWith opens the run of a script beside the first one.
func (p *Page) compareWith(script string) {
	p.Player.AddSecond(script)
	p.enter(comparison{playground{p}}, p.Player)
}

// nameSides gives titles to two runs of the same algorithm. The titles say which run has more rules off, or which
// options are on in one run only.
func (p *Page) nameSides() {
	if !p.Player.Comparing() {
		return
	}
	a, b := p.Player.Sides[0], p.Player.Sides[1]
	a.Variant, b.Variant = nil, nil
	if !a.HasRun() || !b.HasRun() || a.Run.Protocol.Name != b.Run.Protocol.Name {
		return
	}
	for i, o := range a.Run.Protocol.Options {
		switch one, other := a.Run.Option(a.Run.State(0), i), b.Run.Option(b.Run.State(0), i); {
		case o.Unit == "on" && one > other:
			a.Variant = append(a.Variant, o.Label)
		case o.Unit == "on" && one < other:
			b.Variant = append(b.Variant, o.Label)
		}
	}
	if len(a.Run.Setup.Off) == len(b.Run.Setup.Off) {
		return
	}
	a.TitleKey, b.TitleKey = "compare.rule-on", "compare.rule-off"
	if len(a.Run.Setup.Off) > len(b.Run.Setup.Off) {
		a.TitleKey, b.TitleKey = b.TitleKey, a.TitleKey
	}
}

// endComparison ends a comparison, if there is one. The first run stays.
func (p *Page) endComparison() {
	if p.Player.Comparing() {
		p.FocusSide(0)
		p.Trials.Stop()
		p.Player.DropSecond()
		p.Side().Variant = nil
		p.enter(playground{p}, p.Player)
		p.keepScripts()
	}
}

// FocusSide chooses the side that the inspector, the rules and the settings show.
func (p *Page) FocusSide(side int) {
	if side >= len(p.Player.Sides) || side == p.Player.Focused {
		return
	}
	p.Player.Focused = side
	p.Popover, p.Rules.Open = Popover{}, 0
	if s := p.Side(); s.HasRun() {
		p.Forms.reset(s.Run.Setup, s.Run.Protocol)
		p.ArrangeRules()
	}
}

// Partner returns the algorithm that Compare opens beside the run. Usually that is the first algorithm offered. If the
// run already has the first one, it is the second. But a state machine other than the default gets the last algorithm,
// which shows what the machine loses without consensus. And a run with liars gets the algorithm that tolerates them.
func (p *Page) Partner() string {
	all, run := p.Player.Offered, &p.Side().Run
	switch {
	case len(all) < 2:
		return ""
	case hasLiars(p.Side()) && !run.Protocol.IsByzantine() && p.Player.Tolerant != "":
		return p.Player.Tolerant
	case run.Protocol.Name != all[0]:
		return all[0]
	case run.Machine.Name != scenario.Defaults().Machine:
		return all[len(all)-1]
	}
	return all[1]
}

// ToggleCompare begins or ends a comparison. The second algorithm gets the same nodes, seed, dials and actions.
func (p *Page) ToggleCompare() {
	if p.Player.Phase != player.Running || !p.mayReplace() {
		return
	}
	if p.Player.Comparing() {
		p.endComparison()
		return
	}
	if other := p.Partner(); other != "" {
		p.Player.Drop(player.NoticeFork, player.NoticeNote) // they would cover the titles of the rings
		p.openBeside(other)
		if p.Narrow || !p.Fold.Panels {
			p.ShowTab(TabCompare)
		}
	}
}

// ChooseBeside compares the first run with that of another algorithm.
func (p *Page) ChooseBeside(name string) {
	if p.Player.Phase != player.Running || !p.Player.Comparing() || !p.Player.Offers(name) {
		return
	}
	for _, s := range p.Player.Sides {
		if s.Algorithm() == name {
			return
		}
	}
	p.endComparison()
	p.openBeside(name)
}

// openBeside compares the run that is shown with another algorithm, at the same moment.
func (p *Page) openBeside(algorithm string) {
	p.Player.Goal = p.Player.CurrentGoal(p.Player.Playing)
	p.compareWith(p.scriptBeside(p.Side(), algorithm))
}

// focusedOnlyNote returns the notice that an action was applied to the focused side only.
func (p *Page) focusedOnlyNote() string { return texts.Get("compare.own", "side", p.Side().Title()) }

// OpenTrial opens both runs of a seed that was tried, counted from 0, shortly before the crash.
func (p *Page) OpenTrial(seed int) {
	if p.Player.Phase != player.Running || !p.mayReplace() {
		return
	}
	scripts, goal := p.Trials.Open(seed)
	if scripts == nil {
		return
	}
	p.replace(scripts)
	p.Player.Goal = goal
	p.offerBack(uint64(seed+1), noLiars)
}
