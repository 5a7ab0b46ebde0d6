package timeline

import (
	"math"
	"slices"

	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// PrepareForPrint turns a scene into that of a file with a timeline of width w, and returns the file's height. That is the
// wanted height, unless the texts need more. If none is wanted, the contents decide.
func PrepareForPrint(s *view.Scene, w, wanted float64) (height float64) {
	const ample, detailedHeight = 1e9, 400
	s.IsForPrint, s.TimelineTexts = true, &view.TimelineTexts{Heading: headingOf(s)}

	d := Timeline{EventIndex: new(EventIndex)}
	d.EventIndex.CatchUp(s.Run)
	d.layOut(w, ample, s)
	remarks := []string{outageList(s.Run, d.frame.findings.Of(view.FoundOutage)), d.key(s)}
	s.TimelineTexts.Remarks = slices.DeleteFunc(remarks, func(text string) bool { return text == "" })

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

// headingOf returns what the picture leaves out, the story's findings, and then the settings. A short range has a heading only
// if something went wrong.
func headingOf(s *view.Scene) (heading []string) {
	run := s.Run
	if s.Cutoff != "" {
		heading = append(heading, run.Lang.Sentence(s.Cutoff))
	}
	isExcerpt := s.RunEnd > 0 && (s.TimelineStart > 0 || s.Cursor.T < s.RunEnd && s.Cutoff == "")
	if isExcerpt {
		heading = append(heading, run.Lang.Get("overview.excerpt",
			"from", narrate.Moment(s.TimelineStart), "until", narrate.Moment(s.Cursor.T), "end", narrate.Moment(s.RunEnd)))
	}

	noRequests, noOutage := "overview.no-requests", "overview.no-outage"
	if len(heading) > 0 {
		noRequests, noOutage = "overview.part.no-requests", "overview.part.no-outage"
	}

	sentences := append(narrate.DescribeIncidents(run, s.Cursor), narrate.DescribeFindings(run, s.Cursor, run.Findings(s.TimelineStart, s.Cursor))...)
	switch {
	case len(sentences) > 0:
	case !isOverview(s) && s.Cutoff == "":
		return nil
	case len(run.Index.Requests) == 0:
		sentences = []string{run.Lang.Get(noRequests)}
	default:
		sentences = []string{run.Lang.Get(noOutage)}
	}
	return append(append(heading, sentences...), narrate.DescribeSetup(run))
}

// outageList names each outage, if the headline has only summed them up.
func outageList(run *view.Run, outages view.Findings) string {
	if len(outages) <= narrate.ListedOutagesMax {
		return ""
	}

	items := make([]string, len(outages))
	for i, o := range outages {
		items[i] = run.Lang.Get("overview.outages.item", "length", narrate.Seconds(o.Duration()), "time", narrate.Moment(o.From))
	}
	return run.Lang.Get("overview.outages", "list", run.Lang.Clauses(items[0], items[1:]...))
}

// keys explain the bars that are narrower than their words need, in pixels.
var keys = [statusCount]struct {
	text  string
	width float64
}{
	isCandidate: {"overview.key.candidate", 60}, isLeader: {"overview.key.leader", 90},
	isPaused: {"overview.key.paused", 36}, isDown: {"overview.key.down", 28},
}

// key explains the kinds of bars that an overview has, but that are all too narrow to explain themselves.
func (d *Timeline) key(s *view.Scene) (text string) {
	const visibleMin = 3
	a, run := &d.axes, s.Run

	for kind, key := range keys {
		widest := 0.
		for i := range a.nodeLaneCount {
			for _, p := range d.EventIndex.nodePeriods[i].statuses[kind] {
				widest = max(widest, a.x(min(p.to, s.Cursor.T))-a.x(max(p.from, a.Start)))
			}
		}
		if a.isOverview && widest >= visibleMin && widest < key.width {
			text = run.Lang.Join(text, run.Lang.Get(key.text, "leader", run.LeaderWord()))
		}
	}
	return text
}
