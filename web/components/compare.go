package components

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/web/page"
	"parley/web/player"
	"parley/web/scene"
	"parley/web/texts"
	"parley/web/view"
)

// adaptToComparison adapts the screen to a comparison of two runs.
func (c *Screen) adaptToComparison(p *page.Page) {
	one := p.Player.Sides[0]
	c.PartnersHint = texts.Get("compare.with", "side", one.Title())
	two := p.Player.Sides[1]
	if two.Algorithm() == one.Algorithm() {
		c.Partners = append(c.Partners, Choice{two.Algorithm(), two.Title(), true})
	}
	for _, name := range p.Player.Algorithms() {
		if name != one.Algorithm() {
			c.Partners = append(c.Partners, Choice{name, p.Player.Title(name), name == two.Algorithm()})
		}
	}
	// Each headline has a line of its own.
	var headlines []string
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			headlines = append(headlines, p.Player.WithSideTitle(s, firstSentence(s.Run.Headline(s.Cursor))))
		}
		if p.Player.Phase == player.Running && s.Leader() != consensus.None {
			c.Acts.CanCrash, c.Acts.CrashHint = true, texts.Get("compare.crash.says")
		}
	}
	if headlines != nil {
		c.Top.Headline = strings.Join(headlines, "\n")
	}
}

// firstSentence returns the first sentence of a text. Two headlines have no room for more.
func firstSentence(sentences string) string {
	stop := texts.Get("list.stop")
	for i := range sentences {
		if rest, ok := strings.CutPrefix(sentences[i:], stop); ok && texts.Join(sentences[:i]+stop, strings.TrimLeft(rest, " ")) == sentences {
			return sentences[:i+len(stop)] // the full stop in a ballot, such as 2.N3, does not end a sentence
		}
	}
	return sentences
}

// Numbers is the panel that shows the metrics of two runs side by side.
type Numbers struct {
	*page.Page
	Difference string // how the two runs differ, in one sentence
	Verdict    string
	One, Other string // the algorithms
	Outages    Outages
	Metrics    []view.Comparison
}

func newNumbers(p *page.Page) Numbers {
	a, b := p.Player.Sides[0], p.Player.Sides[1]
	c := Numbers{Page: p, One: a.Title(), Other: b.Title()}
	if a.HasRun() && b.HasRun() {
		one, other := a.Run.Metrics(a.Cursor), b.Run.Metrics(b.Cursor)
		c.Verdict, c.Metrics = verdict(c.One, c.Other, one, other), view.Compare(one, other)
		c.Difference = difference(a, b)
		c.Outages = newOutages(p, [2]string{c.One, c.Other}, &one, &other)
	}
	return c
}

// difference says how two runs with the same faults and requests differ.
func difference(a, b *player.Side) string {
	one, other := a.Run.Protocol.Name, b.Run.Protocol.Name
	if a.HasOwnEngine() || b.HasOwnEngine() {
		return texts.Get("compare.own-engine", "one", a.Title(), "other", b.Title())
	}
	if one == other {
		return texts.Get("compare.same", "algorithm", player.AlgorithmTitle(one))
	}
	return texts.Get("compare.differs", "one", a.Title(), "way", texts.Get("algorithm."+one+".way"), "other", b.Title(), "otherway", texts.Get("algorithm."+other+".way"))
}

// rulesOff says which rules are off in the runs that are compared.
func rulesOff(p *player.Player) (text string) {
	for _, s := range p.Sides {
		for i := range s.Run.Protocol.Rules {
			if rule := consensus.RuleID(i + 1); s.State().Off.Has(rule) {
				text = texts.Join(text, p.WithSideTitle(s, texts.Get("compare.off", "rule", s.Run.RuleName(rule))))
			}
		}
	}
	return cmp.Or(text, texts.Get("compare.all-on"))
}

// Milestones returns the moments that the diagrams of a comparison mark: the first leader and the first answer since the
// last fault, or since the beginning. Each diagram shows the moments of both sides.
func Milestones(p *page.Page) (all [2][]scene.Milestone) {
	if !p.Player.Comparing() {
		return all
	}
	var own [2][]scene.Milestone
	for i, s := range p.Player.Sides {
		metrics := s.Run.Metrics(s.Cursor)
		mark := func(at consensus.Time, since consensus.Time, key string) {
			if at >= 0 && since >= 0 {
				own[i] = append(own[i], scene.Milestone{T: since + at, Text: texts.Get(key)})
			}
		}
		if metrics.Fault >= 0 {
			mark(metrics.LeaderAfter, metrics.Fault, "compare.mark-leader")
			mark(metrics.ServedAgainIn, metrics.Fault, "compare.mark-answer")
		} else {
			mark(metrics.FirstLeader, 0, "compare.mark-leader")
			mark(metrics.FirstDecision, 0, "compare.mark-decided")
		}
	}
	for i := range own {
		all[i] = own[i]
		for _, theirs := range own[1-i] {
			theirs.Theirs = true
			all[i] = append(all[i], theirs)
		}
	}
	return all
}
