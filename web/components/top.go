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
	IsAlgorithmFixed     bool
	LessonSwitchLabel    string // of the button that switches between lesson and playground; "" without a lesson
	Headline             string
	Warning, WarningHint string // names the rules that are off, or a guarantee (promise) that is lost; "" for none
	lostPromisesReason   string // why promises are lost, other than by rules that are off
	Origin               Origin
	CanCompare, CanShare bool
	CompareHint          string
	CanOpenRoom          bool
	RoomHint             string
	ThemeLabel, Language string
}

// popoverLegend repeats a constant for the template, which cannot import packages.
const popoverLegend = page.PopoverLegend

// ShowRules shows which rules are switched off, and explains why other promises are lost.
func (c *Top) ShowRules() {
	if c.lostPromisesReason != "" {
		c.Player.Notify(player.Notice{Kind: player.NoticeInfo, Text: c.lostPromisesReason})
	}
	if c.Side().State().RulesOff != 0 {
		c.ShowTab(page.TabRules)
	}
}

// ToggleLesson opens the playground from a lesson, or returns to the lesson.
func (c *Top) ToggleLesson() {
	if l := c.Lesson(); l != nil {
		l.OpenPlayground()
	} else {
		c.BackToLesson()
	}
}

func newTop(p *page.Page) Top {
	s, traits := p.Side(), p.Traits()
	running := p.Player.Phase == player.Running
	mayChoose := traits.OwnsRun || p.Room() != nil && p.Room().IsOwner()
	c := Top{
		Page: p, IsAlgorithmFixed: s.IsTrace || !mayChoose,
		Headline: texts.Get("status.starting"), ThemeLabel: texts.Get("top.to-dark"), Language: texts.Language(),
		Origin:      newOrigin(p),
		CanCompare:  running && traits.HasCompareButton && !p.Player.Sides[0].IsTrace && len(p.Player.OfferedAlgorithms) > 1,
		CompareHint: texts.Get("compare.off.says"),
		CanOpenRoom: running && traits.HasRoomButton, RoomHint: texts.Get("room.button.says"),
		CanShare: running && (traits.HasShareButton || p.Lesson() != nil),
	}
	if p.Lesson() != nil {
		c.LessonSwitchLabel = texts.Get("learn.explore")
	} else if p.PausedLesson() != nil {
		c.LessonSwitchLabel = texts.Get("learn.return")
	}
	if p.Dark {
		c.ThemeLabel = texts.Get("top.to-light")
	}
	engine := p.Player.Sides[0].Algorithm()
	offered := p.Player.Algorithms()
	if len(offered) == 0 { // the engine is still being loaded
		offered = []string{engine}
	}
	for _, name := range offered {
		c.Algorithms = append(c.Algorithms, Choice{name, p.Player.Title(name), name == engine && !p.EngineDialog.Open})
	}
	if traits.OwnsRun {
		c.Algorithms = append(c.Algorithms, Choice{page.OwnEngineChoice, texts.Get("own.entry"), p.EngineDialog.Open})
	}
	if !s.HasRun() {
		return c
	}
	c.Machines = machineChoices(p)
	if !p.Player.IsComparing() {
		c.CompareHint = texts.Get("compare.on.says", "side", player.AlgorithmTitle(p.SecondAlgorithm()))
	}
	if s.IsTrace {
		c.CompareHint = texts.Get("trace.only")
	}
	c.Headline = s.Run.Headline(s.Cursor)
	if s.HaltReason() != "" && s.Cursor.T >= s.Head.Time {
		c.Headline = firstSentence(s.HaltReason())
	}
	c.showLostPromises(s)
	return c
}

// showLostPromises names the rules that are off, or else the first promise that is lost for another reason.
func (c *Top) showLostPromises(s *player.Side) {
	var rulesOff, hints []string
	for i := range s.Run.Protocol.Rules {
		if rule := consensus.RuleID(i + 1); s.State().RulesOff.Has(rule) {
			v := s.Run.RuleView(s.Cursor, rule)
			rulesOff = append(rulesOff, v.Name)
			hints = append(hints, v.Name)
			if v.Protects != "" {
				hints = append(hints, texts.Get("promise.one", "name", v.Protects))
			}
		}
	}
	if len(rulesOff) > 0 {
		c.Warning = texts.Count("top.rules-off", len(rulesOff), "name", rulesOff[0])
		hints = append(hints, texts.Get("top.rules-off.says"))
	}
	for _, lost := range s.Run.LostPromises(s.Cursor) {
		c.Warning, c.lostPromisesReason = cmp.Or(c.Warning, lost.Label), texts.Join(c.lostPromisesReason, lost.Why)
		hints = append(hints, lost.Why)
	}
	c.WarningHint = strings.Join(hints, "\n")
}

// Origin is the badge that shows whether the run still matches the link or file that it came from.
type Origin struct {
	State, Label, Description string // State: "", "same", "differs", "changed"
	CanReturn                 bool
}

func newOrigin(p *page.Page) (origin Origin) {
	o, phase := p.Share.Origin, p.Player.Phase
	switch {
	case o == nil || !p.Traits().HasShareButton: // there is no origin to show
	case !p.Side().HasRun() || phase == player.Opening: // the run is not known yet
	case p.Share.IsRunChanged():
		origin = Origin{State: "changed", Label: texts.Get("link.changed"), Description: texts.Get("link.changed.says")}
		origin.CanReturn = phase == player.Running
		if o.Title != "" {
			origin.Label = texts.Get("link.changed-titled", "title", texts.Say(o.Title))
		}
	case o.Verdict.State == frame.Equal:
		origin = Origin{State: "same", Label: texts.Get("link.same"), Description: texts.Get("link.same.says")}
	case o.Verdict.State == frame.Differs:
		origin = Origin{State: "differs", Label: texts.Get("link.differs"), Description: texts.Get("link.differs.says")}
	}
	return origin
}
