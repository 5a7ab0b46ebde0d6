package view

import "parley/web/texts"

// stopAfter returns the position at which a step to event i stops. That is the end of the event's block, so that the
// messages of the block are seen leaving.
func (s *Run) stopAfter(i int) int {
	_, end := s.Block(i)
	return end
}

// NextStop returns the position of the cursor after a step forward from position n. A position is a number of events.
// It returns n if no later stop exists.
func (s *Run) NextStop(n int, level Level) int {
	if n < 0 || n >= s.Len() {
		return min(max(n, 0), s.Len())
	}
	if level == Everything {
		return n + 1
	}
	for k := s.storyBefore(n); k < len(s.index.story); k++ {
		if stop := s.stopAfter(int(s.index.story[k].event)); stop > n {
			return stop
		}
	}
	return n
}

// PrevStop returns the position of the cursor after a step back from position n. It returns 0 if no earlier stop exists.
func (s *Run) PrevStop(n int, level Level) int {
	n = min(n, s.Len()+1) // a step can end with the last event
	if n <= 0 {
		return 0
	}
	if level == Everything {
		return n - 1
	}
	for k := s.storyBefore(n) - 1; k >= 0; k-- {
		if stop := s.stopAfter(int(s.index.story[k].event)); stop < n {
			return stop
		}
	}
	return 0
}

// spokenMax bounds the sentences that a screen reader gets for one step.
const spokenMax = 4

// Announcement returns the text for a screen reader when the cursor moves from one number of events to
// another: the last sentences of the story between them, or the last sentence of all if there are
// none. When the cursor moves back, the text begins with the new time.
func (s *Run) Announcement(from, to int) string {
	from, to = max(0, min(from, s.Len())), max(0, min(to, s.Len()))
	if to == 0 {
		return texts.Get("spoken.beginning")
	}
	if to < from {
		return texts.Get("spoken.back", "time", s.FormatTime(s.Event(to-1).T), "sentence", s.spokenText(s.lastStepStart(to), to))
	}
	if to == from {
		return texts.Get("spoken.end")
	}
	return s.spokenText(from, to)
}

// lastStepStart returns the first event of the last step before event n that belongs to the story.
func (s *Run) lastStepStart(n int) int {
	if k := s.storyBefore(n) - 1; k >= 0 {
		first, _ := s.Block(int(s.index.story[k].event))
		return first
	}
	return n - 1
}

// spokenText joins the last sentences of the story between two events.
func (s *Run) spokenText(from, to int) string {
	begin, end := s.storyBefore(from), s.storyBefore(to)
	begin = max(begin, end-spokenMax)
	if begin >= end {
		return s.Sentence(to - 1)
	}
	text := ""
	for _, line := range s.index.story[begin:end] {
		text = texts.Join(text, s.Sentence(int(line.event)))
	}
	return text
}
