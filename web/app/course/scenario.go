package course

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/model/playback"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// playLinkedCaptions plays the captions of a link that has just been opened, from the marker that the link names. A link
// to a moment without a marker stays in the playground.
func (c *Course) playLinkedCaptions() {
	step := 0
	if link := c.ws.Share.Origin().LinkInfo; link.HasAt {
		step = c.ws.Player.MarkerAt(link.At)
	}
	c.playCaptions(step)
}

// OffersCaptions reports whether the run in the playground has captions that can be played as a walkthrough.
func (c *Course) OffersCaptions() bool {
	isScenario := len(c.ws.Player.Markers) > 0 && !c.ws.Share.IsRunChanged()
	return isScenario && c.ws.Player.Phase() == player.Running && c.ws.CanExperiment() && c.ws.Traits().CanSimulate
}

// ResumeCaptions plays the captions of the run in the playground, from the last one that the run has passed.
func (c *Course) ResumeCaptions() {
	if c.OffersCaptions() {
		c.ws.History.RememberRun()
		c.playCaptions(max(0, c.ws.Player.LastMarkerBetween(0, c.ws.Player.T())))
	}
}

// playCaptions turns the open run into a walkthrough with one step for each marker, and shows a step. It does nothing if there
// is no such step.
func (c *Course) playCaptions(step int) {
	s := c.ws.Player.Sides[0]
	origin := c.ws.Share.Origin()
	markers := c.ws.Player.Markers
	if step < 0 || step >= len(markers) {
		return
	}

	plan := &lesson.Lesson{Text: lesson.Text{Title: cmp.Or(texts.Say(c.ws.Share.Title), texts.Get("story.untitled"))}}
	for _, m := range markers {
		caption := cmp.Or(texts.Say(m.Caption), narrate.LastSentence(&s.Run, s.Run.CursorAt(m.At)))
		plan.Steps = append(plan.Steps, lesson.Step{Kind: lesson.Tell, Run: "run", Text: lesson.Section{Paragraphs: []string{caption}}})
	}
	if origin != nil && c.ws.Share.ScenarioName() != "" {
		origin.LinkInfo.Until = 0 // a visitor who takes over plays on beyond the end of the scenario
	}

	l := c.newWalkthrough(captions)
	l.Plan, l.StepIndex = plan, step
	l.files = lesson.Files{"run.txt": s.Script}
	l.walkthrough.markers = markers
	if s.Head.Time >= markers[len(markers)-1].At { // otherwise GoTo opens the run again, and computes more of it
		l.locateSteps(s)
	}
	l.GoTo(step)
}

// ContinueFrom takes a walkthrough of captions to a moment. Between two markers, it is then on its way to the later one.
func (l *Lesson) ContinueFrom(t consensus.Time, playing bool) {
	step := slices.IndexFunc(l.walkthrough.markers, func(m scenario.Marker) bool { return m.At >= t })
	if l.located.at(step) == nil || t == l.player.T() {
		return
	}
	l.GoTo(step)
	l.player.Show(t)
	l.playTo(l.walkthrough.markers[step].At, playback.WaitMax, l.arriveAtStep)
	l.player.SetPlaying(playing && l.IsMoving())
}

// markerPlaces returns the places of the markers that the run reaches.
func markerPlaces(s *player.Side, markers []scenario.Marker) (places []lesson.Place) {
	for i, m := range markers {
		if m.At <= s.Head.Time || s.Head.State == frame.Idle {
			places = append(places, lesson.Place{PreviousEnd: markers[max(0, i-1)].At, Start: m.At, End: m.At})
		}
	}
	return places
}

// showScenarioAddress puts the step of a scenario into the address bar, so that a reload continues there.
func (l *Lesson) showScenarioAddress() {
	name := l.ws.Share.ScenarioName()
	if name == "" || l.course.Platform == nil {
		return
	}
	address := "#s=" + name
	if l.StepIndex > 0 {
		address += "&t=m" + strconv.Itoa(l.StepIndex+1)
	}
	l.course.Platform.ShowAddress(address, true /* replace */)
}

// IsAtLastCaption reports whether a walkthrough of captions has ended. Such a walkthrough has no summary.
func (l *Lesson) IsAtLastCaption() bool {
	return l.kind == captions && l.StepIndex == len(l.walkthrough.markers)-1
}
