package draft

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// momentsMax is how many moments of each kind are offered at most.
const momentsMax = 24

// commitGap is the minimum time between an offered commit and the moment before it. It is about one message latency.
const commitGap = 10 * consensus.Millisecond

// moments returns the moments that deserve a caption, in the order of time: elections, faults, repairs and commits.
// Each has a sentence that describes it.
func (d *Draft) moments() (all []scenario.Marker) {
	timeline := d.run.Timeline(momentsMax, view.Scale{}, d.original.End)
	slices.SortFunc(timeline.Marks, func(a, b view.TimelineMark) int { return cmp.Compare(a.Event, b.Event) })
	for _, mark := range timeline.Marks {
		at := roundUp(d.run.Event(mark.Event).T)
		if mark.Mark == view.MarkCommit && (len(all) > 0 && at-all[len(all)-1].At < commitGap || d.beforeAnyRequest(mark.Event)) {
			continue
		}
		if (len(all) == 0 || all[len(all)-1].At != at) && at <= d.original.End {
			all = append(all, scenario.Marker{At: at, Caption: d.run.Sentence(mark.Event)})
		}
	}
	return all
}

// beforeAnyRequest reports whether no client has sent a command before an event. A commit there means nothing
// to readers.
func (d *Draft) beforeAnyRequest(event int) bool {
	clients := d.run.State(event).Clients
	return len(clients) > 0 && !slices.ContainsFunc(clients, func(c trace.ClientState) bool { return c.Seq > 0 })
}

// includes reports whether a moment is in the time range of the figure.
func (d *Draft) includes(at consensus.Time) bool {
	from, until := d.timeRange()
	return at >= from && at <= until
}

// validate returns an error if the title or a caption is not valid.
func (d *Draft) validate() error {
	rec := d.recording()
	return rec.Validate()
}

// insertCaption adds a caption in the order of time, moves the preview to it, and returns its index.
func (d *Draft) insertCaption(caption scenario.Marker) int {
	i := 0
	for i < len(d.captions) && d.captions[i].At <= caption.At {
		i++
	}
	d.captions = slices.Insert(slices.Clone(d.captions), i, caption)
	d.previewMoment = scenario.FormatSpan(caption.At)
	return i
}

// removeCaption returns caption n and takes it out of the list.
func (d *Draft) removeCaption(n int) scenario.Marker {
	caption := d.captions[n]
	d.captions = slices.Delete(slices.Clone(d.captions), n, n+1)
	return caption
}

// addCaption adds a caption at a moment of the preview, given in nanoseconds. Its first text describes the latest
// event.
func (d *Draft) addCaption(_ int, ns string) error {
	t, _ := strconv.ParseInt(ns, 10, 64)
	caption := scenario.Marker{At: min(max(0, roundUp(consensus.Time(t))), d.original.End)}
	if last := d.run.Feed(d.run.Moment(caption.At), view.FeedQuery{Before: 1}); len(last) > 0 {
		caption.Caption = last[0].Text
	}
	d.focus = captionID(d.insertCaption(caption))
	return d.validate()
}

// captionID returns the ID of the text field of caption n.
func captionID(n int) string { return "draft-caption-" + strconv.Itoa(n) }

// suggestCaptions adds a caption at each moment of the figure that has none.
func (d *Draft) suggestCaptions(int, string) error {
	for _, caption := range d.moments() {
		if d.includes(caption.At) && !slices.ContainsFunc(d.captions, func(o scenario.Marker) bool { return o.At == caption.At }) {
			d.insertCaption(caption)
		}
	}
	return d.validate()
}

// editCaption replaces the text of caption n, and returns an error if the text is not valid.
func (d *Draft) editCaption(n int, text string) error {
	if n >= len(d.captions) || text == texts.Say(d.captions[n].Caption) {
		return nil // a caption that comes with Parley keeps its translations
	}
	caption := d.removeCaption(n)
	caption.Caption = text
	d.insertCaption(caption)
	return d.validate()
}

// deleteCaption deletes caption n, and moves the preview to its moment.
func (d *Draft) deleteCaption(n int, _ string) error {
	if n < len(d.captions) {
		d.previewMoment = scenario.FormatSpan(d.removeCaption(n).At)
	}
	return nil
}

// moveCaption moves a caption to the next step of the story, or to the one before.
func (d *Draft) moveCaption(n int, later bool) error {
	if n >= len(d.captions) {
		return nil
	}
	from := d.captions[n].At
	to, events := from, d.run.Moment(from).Events
	for to == from {
		next := d.run.PrevStop(events, view.Story)
		if later {
			next = d.run.NextStop(events, view.Story)
		}
		if to = roundUp(d.run.At(next).T); next == events || to > d.original.End {
			return nil
		}
		events = next
	}
	caption := d.removeCaption(n)
	caption.At = to
	d.insertCaption(caption)
	return nil
}
