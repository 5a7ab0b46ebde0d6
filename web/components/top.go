package components

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
)

// Top is the bar at the top.
type Top struct {
	*page.Page
	Algorithms, Machines []Choice
	Fixed                bool   // another algorithm cannot be chosen here
	Explore              string // the label of the button between a lesson and the playground; "" without a lesson
	Headline             string
	Warning, WarningHint string // which rules are switched off, or which promise is gone; "": none
	whyLost              string // why promises are gone, apart from rules
	Origin               Origin
	CanCompare, CanShare bool
	CompareHint          string
	CanRoom              bool
	RoomHint             string
	Theme, Language      string
}

// popoverLegend is for the template, which imports no packages.
const popoverLegend = page.PopoverLegend

// ShowRules shows which rules are switched off, and says why other promises are gone.
func (c *Top) ShowRules() {
	if c.whyLost != "" {
		c.Player.Notify(player.Notice{Kind: player.NoticeNote, Text: c.whyLost})
	}
	if c.Side().State().Off != 0 {
		c.ShowTab(page.TabRules)
	}
}

// LeaveOrReturn opens the playground from a lesson, or returns to the lesson.
func (c *Top) LeaveOrReturn() {
	if l := c.Lesson(); l != nil {
		l.Explore()
	} else {
		c.BackToLesson()
	}
}

func newTop(p *page.Page) Top {
	s, traits := p.Side(), p.Traits()
	running := p.Player.Phase == player.Running
	mayChoose := traits.Own || p.Room() != nil && p.Room().IsOwner()
	c := Top{
		Page: p, Fixed: s.Traced || !mayChoose,
		Headline: texts.Get("status.starting"), Theme: texts.Get("top.to-dark"), Language: texts.Language(), Origin: newOrigin(p),
		CanCompare: running && traits.Compare && !p.Player.Sides[0].Traced && len(p.Player.Offered) > 1, CompareHint: texts.Get("compare.off.says"),
		CanRoom: running && traits.Room, RoomHint: texts.Get("room.button.says"),
		CanShare: running && (traits.Share || p.Lesson() != nil),
	}
	if p.Lesson() != nil {
		c.Explore = texts.Get("learn.explore")
	} else if p.PausedLesson() != nil {
		c.Explore = texts.Get("learn.return")
	}
	if p.Dark {
		c.Theme = texts.Get("top.to-light")
	}
	engine := p.Player.Sides[0].Algorithm()
	offered := p.Player.Algorithms()
	if len(offered) == 0 { // the engine is still being loaded
		offered = []string{engine}
	}
	for _, name := range offered {
		c.Algorithms = append(c.Algorithms, Choice{name, p.Player.Title(name), name == engine && !p.Own.Open})
	}
	if traits.Own {
		c.Algorithms = append(c.Algorithms, Choice{page.ChooseOwn, texts.Get("own.entry"), p.Own.Open})
	}
	if !s.HasRun() {
		return c
	}
	c.Machines = machineChoices(p)
	if !p.Player.Comparing() {
		c.CompareHint = texts.Get("compare.on.says", "side", player.AlgorithmTitle(p.Partner()))
	}
	if s.Traced {
		c.CompareHint = texts.Get("trace.only")
	}
	c.Headline = s.Run.Headline(s.Cursor)
	if s.Halted() != "" && s.Cursor.T >= s.Head.Time {
		c.Headline = firstSentence(s.Halted())
	}
	c.showLostPromises(s)
	return c
}

// showLostPromises names the rules that are off, or else the first promise that is gone for another reason.
func (c *Top) showLostPromises(s *player.Side) {
	var off, hints []string
	for i := range s.Run.Protocol.Rules {
		if rule := consensus.RuleID(i + 1); s.State().Off.Has(rule) {
			v := s.Run.RuleView(s.Cursor, rule)
			off = append(off, v.Name)
			hints = append(hints, v.Name)
			if v.Protects != "" {
				hints = append(hints, texts.Get("promise.one", "name", v.Protects))
			}
		}
	}
	if len(off) > 0 {
		c.Warning = texts.Count("top.rules-off", len(off), "name", off[0])
		hints = append(hints, texts.Get("top.rules-off.says"))
	}
	for _, lost := range s.Run.LostPromises(s.Cursor) {
		c.Warning, c.whyLost = cmp.Or(c.Warning, lost.Label), texts.Join(c.whyLost, lost.Why)
		hints = append(hints, lost.Why)
	}
	c.WarningHint = strings.Join(hints, "\n")
}

// Origin says where a run came from.
type Origin struct {
	State, Label, Description string // State: "", "same", "differs", "changed"
	CanReturn                 bool
}

func newOrigin(p *page.Page) (label Origin) {
	o, phase := p.Share.Origin, p.Player.Phase
	switch {
	case o == nil || !p.Side().HasRun() || !p.Traits().Share || phase == player.Opening:
	case p.Share.Changed():
		label = Origin{"changed", texts.Get("link.changed"), texts.Get("link.changed.says"), phase == player.Running}
		if o.Title != "" {
			label.Label = texts.Get("link.changed-titled", "title", texts.Say(o.Title))
		}
	case o.Verdict.State == frame.Equal:
		label = Origin{"same", texts.Get("link.same"), texts.Get("link.same.says"), false}
	case o.Verdict.State == frame.Differs:
		label = Origin{"differs", texts.Get("link.differs"), texts.Get("link.differs.says"), false}
	}
	return label
}
