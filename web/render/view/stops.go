package view

// stopAfter returns where the cursor stops when it steps to event i. That is the end of the event's block, so that
// the user sees the messages that the block sends.
func (run *Run) stopAfter(i int) int {
	_, end := run.StepEvents(i)
	return end
}

// NextStop returns the position of the cursor after one step forward. A position is the number of events before the
// cursor. If no later stop exists, the position does not change.
func (run *Run) NextStop(position int, level Level) int {
	if position < 0 || position >= run.Len() {
		return min(max(position, 0), run.Len())
	}
	if level == Everything {
		return position + 1
	}
	for k := run.synopsisCountBefore(position); k < len(run.index.synopsis); k++ {
		if stop := run.stopAfter(int(run.index.synopsis[k].event)); stop > position {
			return stop
		}
	}
	return position
}

// PrevStop returns the position of the cursor after one step back. It returns 0 if no earlier stop exists.
func (run *Run) PrevStop(position int, level Level) int {
	position = min(position, run.Len()+1) // +1: from beyond the end, the first step back may stop at the last event
	if position <= 0 {
		return 0
	}
	if level == Everything {
		return position - 1
	}
	for k := run.synopsisCountBefore(position) - 1; k >= 0; k-- {
		if stop := run.stopAfter(int(run.index.synopsis[k].event)); stop < position {
			return stop
		}
	}
	return 0
}

// announcedSentencesMax bounds the sentences that a screen reader gets for one step.
const announcedSentencesMax = 4

// Announcement returns the text for a screen reader when the cursor moves from one position to another.
// When the cursor moves back, the text begins with the new time.
func (run *Run) Announcement(from, to int) string {
	from, to = max(0, min(from, run.Len())), max(0, min(to, run.Len()))
	if to == 0 {
		return run.Lang.Get("spoken.beginning")
	}
	if to < from {
		sentence := run.announcedText(run.lastStepStart(to), to)
		return run.Lang.Get("spoken.back", "time", run.FormatTime(run.Event(to-1).T), "sentence", sentence)
	}
	if to == from {
		return run.Lang.Get("spoken.end")
	}
	return run.announcedText(from, to)
}

// lastStepStart returns the first event of the block of the last synopsis line before a position.
func (run *Run) lastStepStart(position int) int {
	if k := run.synopsisCountBefore(position) - 1; k >= 0 {
		first, _ := run.StepEvents(int(run.index.synopsis[k].event))
		return first
	}
	return position - 1
}

// announcedText joins the last sentences of the synopsis between two positions. If the synopsis has none there, it
// returns the sentence of the last event.
func (run *Run) announcedText(from, to int) string {
	begin, end := run.synopsisCountBefore(from), run.synopsisCountBefore(to)
	begin = max(begin, end-announcedSentencesMax)
	if begin >= end {
		return run.Sentence(to - 1)
	}
	text := ""
	for _, line := range run.index.synopsis[begin:end] {
		text = run.Lang.Join(text, run.Sentence(int(line.event)))
	}
	return text
}
