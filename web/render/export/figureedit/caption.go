package figureedit

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/sorting"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// momentsMax is the largest number of moments of each kind that notableMoments returns.
const momentsMax = 24

// commitGap is the minimum time between a notable commit and the notable moment before it: about one message latency.
const commitGap = 10 * consensus.Millisecond

// notableMoments returns the moments that deserve a caption, in the order of time: elections, faults, repairs,
// commits, violations and wrong responses. Each has a sentence that describes it.
func (d *Draft) notableMoments() (markers []scenario.Marker) {
	add := func(at consensus.Time, caption string, takesPrecedence bool) {
		i, exists := slices.BinarySearchFunc(markers, at, func(m scenario.Marker, t consensus.Time) int { return cmp.Compare(m.At, t) })
		if exists && takesPrecedence {
			markers[i].Caption = caption
		} else if !exists && at <= d.original.End {
			markers = slices.Insert(markers, i, scenario.Marker{At: at, Caption: caption})
		}
	}

	scrubber := d.run.Scrubber(momentsMax, view.Scale{}, d.original.End)
	sorting.Func(scrubber.Marks, func(a, b view.ScrubberMark) int { return cmp.Compare(a.FirstEvent, b.FirstEvent) })
	for _, mark := range scrubber.Marks {
		at := roundUp(d.run.Event(mark.FirstEvent).T)
		isTooClose := len(markers) > 0 && at-markers[len(markers)-1].At < commitGap
		if mark.Kind == view.MarkCommit && (isTooClose || d.isBeforeAnyRequest(mark.FirstEvent)) {
			continue
		}

		caption := narrate.Sentence(d.run, mark.FirstEvent)
		e := d.run.Event(mark.FirstEvent)
		cursor := d.run.CursorAt(at)
		switch mark.Kind {
		case view.MarkElection:
			caption = narrate.LeaderSentence(d.run, e.Node, d.run.ShownTerm(cursor, d.run.State(cursor.Events).Node(e.Node)))
		case view.MarkCommit:
			caption = cmp.Or(narrate.DescribeDecision(d.run, cursor, d.run.State(cursor.Events)), caption)
		}
		add(at, caption, mark.Kind == view.MarkViolation)
	}

	end := d.run.CursorAt(d.original.End)
	wrong := d.run.WrongResponses(end)
	if stale := d.run.Anomalies(end); len(wrong) == 0 && len(stale) > 0 {
		wrong = stale[:1] // They are allowed, so one example is enough.
	}
	for _, anomaly := range wrong[:min(len(wrong), momentsMax)] {
		at := min(roundUp(d.run.Event(int(anomaly.ResponseEvent)).T), d.original.End)
		add(at, narrate.DescribeWrongResponse(d.run, anomaly), true)
	}
	return markers
}

// isBeforeAnyRequest reports whether no client has sent a command before an event. A commit there means nothing
// to readers.
func (d *Draft) isBeforeAnyRequest(event int) bool {
	clients := d.run.State(event).Clients
	return len(clients) > 0 && !slices.ContainsFunc(clients, func(c trace.ClientState) bool { return c.Seq > 0 })
}

// isInTimeRange reports whether a moment is in the time range of the figure.
func (d *Draft) isInTimeRange(at consensus.Time) bool {
	from, until := d.timeRange()
	return at >= from && at <= until
}

// validate returns an error if the recording cannot hold the captions. It ignores texts that are too long; see wrongField.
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

// takeCaption removes a caption from the list and returns it.
func (d *Draft) takeCaption(index int) scenario.Marker {
	caption := d.captions[index]
	d.captions = slices.Delete(slices.Clone(d.captions), index, index+1)
	return caption
}

// addCaption adds a caption at a moment of the preview, given in nanoseconds. Its initial text describes the
// latest event. Readers see only one caption at a moment, so if there is one, the author goes to that instead.
func (d *Draft) addCaption(_ int, ns string) error {
	caption := scenario.Marker{At: d.previewTime(ns)}
	if i := d.captionAt(caption.At); i >= 0 {
		d.focusFieldID, d.previewMoment = captionID(i), scenario.FormatSpan(caption.At)
		return nil
	}

	caption.Caption = narrate.LastSentence(d.run, d.run.CursorAt(caption.At))
	d.focusFieldID = captionID(d.insertCaption(caption))
	return d.validate()
}

// captionID returns the ID of the text field of a caption.
func captionID(index int) string { return "draft-caption-" + strconv.Itoa(index) }

// suggestCaptions adds a caption at each notable moment of the figure that has none.
func (d *Draft) suggestCaptions(int, string) error {
	count := len(d.captions)
	for _, caption := range d.notableMoments() {
		if d.isInTimeRange(caption.At) && !d.hasCaptionAt(caption.At) {
			d.insertCaption(caption)
		}
	}

	if len(d.captions) == count {
		d.problem = texts.Get("draft.suggest.none")
	}
	return d.validate()
}

// captionAt returns the index of the caption that readers see at a moment, which is the last one there; or -1.
func (d *Draft) captionAt(at consensus.Time) int {
	for i, caption := range slices.Backward(d.captions) {
		if caption.At == at {
			return i
		}
	}
	return -1
}

func (d *Draft) hasCaptionAt(at consensus.Time) bool { return d.captionAt(at) >= 0 }

// isCaptionShown reports whether readers see a caption: it is in the time range, and no other hides it.
func (d *Draft) isCaptionShown(index int) bool {
	at := d.captions[index].At
	return d.isInTimeRange(at) && d.captionAt(at) == index
}

// editCaption replaces the text of a caption, even if it is too long.
func (d *Draft) editCaption(index int, text string) error {
	if index >= len(d.captions) || text == texts.Say(d.captions[index].Caption) {
		return nil // a caption that comes with Parley keeps its translations
	}
	d.captions = slices.Clone(d.captions)
	d.captions[index].Caption = oneLine(text)
	d.previewMoment = scenario.FormatSpan(d.captions[index].At)
	return d.validate()
}

// deleteCaption deletes a caption, and moves the preview to its moment.
func (d *Draft) deleteCaption(index int, _ string) error {
	if index < len(d.captions) {
		d.previewMoment = scenario.FormatSpan(d.takeCaption(index).At)
	}
	return nil
}

// The directions of moveCaption.
const (
	moveEarlier = false
	moveLater   = true
)

// moveCaption moves a caption one step of the run later or earlier, if that is possible.
func (d *Draft) moveCaption(index int, later bool) error {
	if index >= len(d.captions) {
		return nil
	}
	if to, ok := d.adjacentStop(d.captions[index].At, later); ok {
		caption := d.takeCaption(index)
		caption.At = to
		d.insertCaption(caption)
	}
	return nil
}

// adjacentStop returns the moment that is one step later or earlier than from. A step leads to the next event of the
// synopsis, so it skips routine such as heartbeats. It also skips moments that have a caption. ok is false if there is
// no such moment.
func (d *Draft) adjacentStop(from consensus.Time, later bool) (to consensus.Time, ok bool) {
	position := d.run.CursorAt(from).Events
	for {
		next := playback.PrevStop(d.run, position, view.Synopsis)
		if later {
			next = playback.NextStop(d.run, position, view.Synopsis)
		}
		to = roundUp(d.run.CursorAfter(next).T)
		if next == position || to > d.original.End {
			return 0, false
		}
		if !d.hasCaptionAt(to) {
			return to, true
		}
		position = next
	}
}
