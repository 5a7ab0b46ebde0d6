package share

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/export/snippet"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// Lesson is a step of a lesson that the dialog offers instead of a run.
type Lesson struct {
	Address string // "learn/leader-crash/3"
	Title   string
}

// figure returns the lesson as a figure.
func (l *Lesson) figure(site string) snippet.Figure {
	name := strings.TrimPrefix(l.Address, "learn/")
	folder, _, _ := strings.Cut(name, "/")
	picture := site + "/learn/" + folder + ".start." + texts.Page().Code() + ".svg"
	return snippet.Figure{
		Site: site, Title: l.Title, Picture: picture,
		Address: site + "/" + l.Address, IframeAddress: site + "/embed?lesson=" + name,
		Attributes: []snippet.Attribute{{Name: "height", Value: scene.LessonHeights}},
	}
}

// OpenForLesson opens the dialog for a step of a lesson.
func (s *Share) OpenForLesson(l Lesson) {
	s.IsOpen = true
	s.Lesson = &l
	s.CopiedItem, s.CopyError = "", ""
	s.FindSites(func() {})
}

// StepParameter is followed by the number of a step, from 1. It makes a link open with the walkthrough that explains how
// its run breaks a guarantee.
const StepParameter = "&step="

// OverviewParameter ends a link that opens on the overview of the whole run, and not on its captions.
const OverviewParameter = "&show=overview"

// Walkthrough describes the open walkthrough of a run that fails. The receiver's page generates it again from the run.
type Walkthrough struct {
	Scenario, Title string         // of the built-in run; "" if a search has found the run
	End             consensus.Time // how much of the run the walkthrough depends on
	Step            int            // from 1
	IsStall         bool           // only the search knows why the run stalls, so a link has no walkthrough
}

// LinkedName returns the name of the scenario that a full link has in place of the run's code, or "".
func (s *Share) LinkedName() string {
	if w := s.Walkthrough; w != nil && w.Title == s.Title {
		return w.Scenario
	}
	return s.ScenarioName()
}

// linkParameters returns what a link says about the sender's screen, without a leading separator.
func (s *Share) linkParameters() string {
	moment := s.player.T()
	if s.IsInRoom { // the link lacks later actions, so its receiver would see another run from there on
		moment = min(moment, s.linkEnd)
	}

	parameters := "t=" + scenario.FormatSpan(moment) + s.Stage.LinkParameter()
	if w := s.Walkthrough; w != nil && !w.IsStall {
		parameters += StepParameter + strconv.Itoa(w.Step)
	} else if s.ShowsOverview {
		parameters += OverviewParameter
	}
	return parameters
}
