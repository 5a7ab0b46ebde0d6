package timeline

import (
	"math"

	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// PrepareForPrint turns a scene into that of a file with a timeline of width w, and returns the file's height. That is the
// wanted height, unless the texts need more. If none is wanted, the contents decide.
func PrepareForPrint(s *view.Scene, w, wanted float64) (height float64) {
	const ample, detailedHeight = 1e6, 400
	s.IsForPrint, s.TimelineHeading = true, headingOf(s)

	d := Timeline{EventIndex: new(EventIndex)}
	d.EventIndex.CatchUp(s.Run)
	frameHeight := d.layOut(w, ample, s)
	laneCount := float64(d.axes.laneCount())

	switch {
	case wanted > 0:
		return math.Ceil(max(wanted, frameHeight+framedLaneHeightMin*laneCount+1))
	case d.axes.isOverview:
		return math.Ceil(frameHeight + printedLaneHeight*laneCount)
	}
	return math.Ceil(max(detailedHeight, frameHeight+printedLaneHeight*laneCount))
}

// headingOf returns the story's findings, and then the settings. A short range has a heading only if something went wrong.
func headingOf(s *view.Scene) *[]string {
	run := s.Run
	downtime := run.Downtime(s.TimelineStart, s.Cursor)
	sentences := narrate.DescribeDowntime(run, s.Cursor, &downtime)

	switch {
	case len(sentences) > 0:
	case !isOverview(s):
		return nil
	case len(run.Index.Requests) == 0:
		sentences = []string{run.Lang.Get("overview.no-requests")}
	default:
		sentences = []string{run.Lang.Get("overview.no-outage")}
	}
	return new(append(sentences, narrate.DescribeSetup(run)))
}
