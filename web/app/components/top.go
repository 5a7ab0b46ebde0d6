package components

import (
	"cmp"
	"slices"
	"strings"

	"parley/live/frame"
	"parley/web/app/components/panels"
	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/presenter"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// Top is the toolbar and the headline above the cluster.
type Top struct {
	*page.Page
	MainAlgorithms       []widget.Choice // those with a button of their own
	OtherAlgorithm       string          // the title of the current algorithm, if it has no button
	Algorithms           []widget.ChoiceGroup
	IsAlgorithmFixed     bool
	LessonSwitchLabel    string // of the button that switches between lesson and playground; "" without a lesson
	Headline             string
	TabHint              []Span // what closing this tab does to its node
	Warning, WarningHint string // names the rules that are off, or a guarantee that is lost; "" for none
	lostGuaranteesReason string // why guarantees are lost, other than by rules that are off
	Origin               Origin
	CanCompare, CanShare bool
	CompareHint          string
	CanOpenRoom          bool
	RoomLabel            string
	RoomHint             string
}

// ShowRules shows which rules are switched off, and explains why other guarantees are lost.
func (c *Top) ShowRules() {
	if c.lostGuaranteesReason != "" {
		c.Player.Notify(player.Notice{Kind: player.NoticeInfo, Text: c.lostGuaranteesReason})
	}
	if c.Side().State().RulesOff != 0 {
		c.ShowTab(workspace.TabRules)
	}
}

// HeadlineBySide returns the headline of each run that is shown.
func (c *Top) HeadlineBySide() []string { return strings.Split(c.Headline, "\n") }

// ToggleLesson opens the playground from a lesson, or returns to the lesson.
func (c *Top) ToggleLesson() {
	if l := c.Course.Lesson(); l != nil {
		l.OpenPlayground()
	} else if c.Course.HasPausedPractice() {
		c.Course.BackToPractice()
	} else if c.Course.OffersCaptions() {
		c.Course.ResumeCaptions()
	} else {
		c.Course.BackToLesson()
	}
}

func newTop(p *page.Page) Top {
	s, traits := p.Side(), p.Traits()
	running := p.Player.Phase() == player.Running
	c := Top{
		Page:              p,
		Algorithms:        groupAlgorithms(algorithmChoices(p)),
		IsAlgorithmFixed:  !traits.ChoosesAlgorithm,
		LessonSwitchLabel: lessonSwitchLabel(p),
		Headline:          headline(p),
		Origin:            newOrigin(p),
		CanCompare:        running && traits.HasCompareButton && len(p.Player.OfferedAlgorithms) > 1,
		CompareHint:       compareHint(p),
		CanShare:          running && (traits.HasShareButton || traits.IsNarrated),
		CanOpenRoom:       running && traits.HasRoomButton,
		RoomLabel:         roomLabel(p),
		RoomHint:          texts.Get("room.button.says"),
	}
	c.fillMainAlgorithms(p.Player.Sides[0].Algorithm())
	if s.HasRun() {
		c.fillWarning(s)
	}
	if !traits.HasRoomButton {
		c.RoomHint = texts.Get("room.button.comparing")
	}
	return c
}

// fillMainAlgorithms sets MainAlgorithms and OtherAlgorithm.
func (c *Top) fillMainAlgorithms(current string) {
	names := presenter.MainAlgorithms(current)
	c.MainAlgorithms, c.OtherAlgorithm = nil, ""
	for _, name := range names {
		c.MainAlgorithms = append(c.MainAlgorithms, widget.Choice{Name: name, Title: shortTitle(name), Chosen: name == current})
	}
	if current != "" && !slices.Contains(names, current) {
		c.OtherAlgorithm = c.Player.Title(current)
	}
}

// MenuLabel returns the text on the closed menu of all algorithms.
func (c *Top) MenuLabel() string { return cmp.Or(c.OtherAlgorithm, texts.Get("top.more")) }

func shortTitle(algorithm string) string {
	return texts.Or("algorithm."+algorithm+".short", player.AlgorithmTitle(algorithm))
}

// algorithmChoices returns the algorithms that can be chosen, each with a system that uses it.
func algorithmChoices(p *page.Page) (list []widget.Choice) {
	current := p.Player.Sides[0].Algorithm()
	offered := p.Player.Algorithms()
	if len(offered) == 0 { // the worker is still being loaded
		offered = []string{current}
	}
	for _, name := range offered {
		title := p.Player.Title(name)
		if s := p.Player.Sides[0]; s.HasRun() && !p.Player.Fits(name, p.NewRuns.MachineFor(name)) {
			title = texts.Get("top.only-keys", "algorithm", title)
		} else if system := texts.Or("algorithm."+name+".system", ""); system != "" && name != current {
			title = texts.Get("top.used-by", "algorithm", title, "system", system)
		} else if relative := texts.Or("algorithm."+name+".relative", ""); relative != "" && name != current {
			title = texts.Get("top.related-to", "algorithm", title, "system", relative)
		}
		list = append(list, widget.Choice{Name: name, Title: title, Chosen: name == current})
	}
	return list
}

// groupAlgorithms divides a menu of algorithms into its groups, without changing their order.
func groupAlgorithms(choices []widget.Choice) (groups []widget.ChoiceGroup) {
	for _, choice := range choices {
		title := texts.Or("algorithm."+choice.Name+".group", texts.Get("algorithm.own"))
		if len(groups) == 0 || groups[len(groups)-1].Title != title {
			groups = append(groups, widget.ChoiceGroup{Title: title})
		}
		last := &groups[len(groups)-1]
		last.Choices = append(last.Choices, choice)
	}
	return groups
}

func lessonSwitchLabel(p *page.Page) string {
	switch {
	case p.Course.Practice() != nil: // its card has the button
	case p.Course.HasPausedPractice():
		return texts.Get("practice.return")
	case p.Traits().IsNarrated:
		return texts.Get("learn.explore")
	case p.Course.OffersCaptions():
		return texts.Get("story.play")
	case p.Course.PausedLesson() != nil:
		return texts.Get("learn.return")
	}
	return ""
}

// headline describes the state of the cluster at the cursor, or why the run has ended there.
func headline(p *page.Page) string {
	s := p.Side()
	switch {
	case p.IsLoading():
		return texts.Get("status.loading")
	case p.Traits().IsNarrated: // until the title of the walkthrough is known
		return texts.Get("learn.title")
	case !s.HasRun():
		return texts.Get("status.starting")
	case s.HaltReason() != "" && s.Cursor.T >= s.Head.Time:
		return panels.FirstSentence(s.HaltReason())
	}
	return p.Headline(s)
}

// compareHint returns the tooltip of the button that begins or ends a comparison.
func compareHint(p *page.Page) string {
	if p.Side().HasRun() && !p.Player.IsComparing() {
		return texts.Get("compare.on.says", "side", player.AlgorithmTitle(p.SecondAlgorithm()))
	}
	return texts.Get("compare.off.says")
}

// fillWarning names the rules that are off, or else the first guarantee that is lost for another reason. The tooltip
// lists all of them.
func (c *Top) fillWarning(s *player.Side) {
	var hints []string
	if rules := s.DisabledRules(); len(rules) > 0 {
		c.Warning = texts.Count("top.rules-off", len(rules), "name", rules[0].Name)
		for _, rule := range rules {
			hints = append(hints, rule.Name)
			if rule.Protects != "" {
				hints = append(hints, texts.Get("promise.one", "name", rule.Protects))
			}
		}
		hints = append(hints, texts.Get("top.rules-off.says"))
	}
	for _, lost := range narrate.LostGuarantees(&s.Run, s.Cursor) {
		c.Warning = cmp.Or(c.Warning, lost.Label)
		c.lostGuaranteesReason = texts.Join(c.lostGuaranteesReason, lost.Why)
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
	o, phase := p.Share.Origin(), p.Player.Phase()
	switch {
	case o == nil || isLessonOrFigure(p): // there is no origin to show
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

// roomLabel names what the room's dialog is for at the moment.
func roomLabel(p *page.Page) string {
	if r := p.Classroom.Room(); r != nil && !r.IsPersonal() {
		return texts.Get("room.button.controls")
	}
	return texts.Get("room.button")
}
