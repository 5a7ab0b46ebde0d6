package timeline

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
)

// PrepareForPrint turns a scene into that of a file with a timeline of width w, and returns the file's height. That is the
// wanted height, unless the texts need more. If none is wanted, the contents decide.
func PrepareForPrint(s *view.Scene, title string, w, wanted float64) (height float64) {
	const ample, detailedHeight = 1e9, 400
	s.IsForPrint, s.TimelineTexts = true, &view.TimelineTexts{Title: s.Run.Lang.Say(title), Heading: headingOf(s)}

	d := Timeline{EventIndex: new(EventIndex)}
	display.NewDrawing(display.PanelTheme(s.Dark), func(l *display.List) { d.Draw(l, w, ample, s) }) // shows which bars lack words
	remarks := []string{outageList(s.Run, d.frame.findings.Of(view.FoundOutage)), d.shortenedHosts(s), d.key(s.Run)}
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
			"from", run.Setup.FormatMoment(s.TimelineStart), "until", run.Setup.FormatMoment(s.Cursor.T), "end", scenario.FormatLength(s.RunEnd)))
	}

	noRequests, noOutage := "overview.no-requests", "overview.no-outage"
	if len(heading) > 0 {
		noRequests, noOutage = "overview.part.no-requests", "overview.part.no-outage"
	}

	findings := run.Findings(s.TimelineStart, s.Cursor)
	sentences := append(narrate.DescribeIncidents(run, s.Cursor), narrate.DescribeFindings(run, s.Cursor, findings)...)
	switch {
	case len(sentences) == 0 && !isOverview(s) && s.Cutoff == "":
		return nil
	case !run.HasRequests(s.Cursor):
		sentences = append(sentences, run.Lang.Get(noRequests))
	case len(sentences) == 0:
		sentences = []string{run.Lang.Get(noOutage)}
	}

	heading = append(append(heading, sentences...), narrate.DescribeSetup(run))
	if note := narrate.DescribeShortenedTimes(run); note != "" && findings.Total() > 0 {
		heading = append(heading, note)
	}
	return heading
}

// outageList names the longest outages in the order of time, if the headline has only summed them up.
func outageList(run *view.Run, outages view.Findings) string {
	if len(outages) <= narrate.ListedOutagesMax {
		return ""
	}

	var items []string
	for i, o := range outages {
		rank := 0
		for k, other := range outages {
			if other.Duration() > o.Duration() || other.Duration() == o.Duration() && k < i {
				rank++
			}
		}
		if rank < narrate.ListedOutagesMax {
			items = append(items, run.Lang.Get("overview.outages.item", "length", scenario.FormatLength(o.Duration()), "time", run.Setup.FormatMoment(o.From)))
		}
	}
	return run.Lang.Get("overview.outages", "list", run.Lang.Clauses(items[0], items[1:]...))
}

// shortenedHosts gives the whole names of the hosts that are too long for their lanes.
func (d *Timeline) shortenedHosts(s *view.Scene) (text string) {
	for i := range d.axes.nodeLaneCount {
		id := consensus.NodeID(i + 1)
		if host := s.Run.Setup.HostName(id); d.axes.isOverview && d.axes.hostLabel(s.Run, id) != host {
			text = s.Run.Lang.Join(text, s.Run.Name(id)+" = "+host+s.Run.Lang.Get("list.stop"))
		}
	}
	return text
}

// key explains the kinds of bars that an overview has drawn, but that were all too narrow to explain themselves.
func (d *Timeline) key(run *view.Run) (text string) {
	for _, key := range d.frame.keys {
		if !key.isLabeled {
			text = run.Lang.Join(text, run.Lang.Get(key.text, "leader", run.LeaderWord()))
		}
	}
	return text
}
