package view

import "parley/web/texts"

// stopAfter returns where the cursor stops when it steps to event i. That is the end of the event's block, so that
// the user sees the messages that the block sends.
func (s *Run) stopAfter(i int) int {
	_, end := s.Block(i)
	return end
}

// NextStop returns the position of the cursor after one step forward. A position is the number of events before the
// cursor. If no later stop exists, the position does not change.
func (s *Run) NextStop(position int, level Level) int {
	if position < 0 || position >= s.Len() {
		return min(max(position, 0), s.Len())
	}
	if level == Everything {
		return position + 1
	}
	for k := s.storyCountBefore(position); k < len(s.index.story); k++ {
		if stop := s.stopAfter(int(s.index.story[k].event)); stop > position {
			return stop
		}
	}
	return position
}

// PrevStop returns the position of the cursor after one step back. It returns 0 if no earlier stop exists.
func (s *Run) PrevStop(position int, level Level) int {
	position = min(position, s.Len()+1) // +1: from beyond the end, the first step back may stop at the last event
	if position <= 0 {
		return 0
	}
	if level == Everything {
		return position - 1
	}
	for k := s.storyCountBefore(position) - 1; k >= 0; k-- {
		if stop := s.stopAfter(int(s.index.story[k].event)); stop < position {
			return stop
		}
	}
	return 0
}

// announcedSentencesMax bounds the sentences that a screen reader gets for one step.
const announcedSentencesMax = 4

// Announcement returns the text for a screen reader when the cursor moves from one position to another.
// When the cursor moves back, the text begins with the new time.
func (s *Run) Announcement(from, to int) string {
	from, to = max(0, min(from, s.Len())), max(0, min(to, s.Len()))
	if to == 0 {
		return texts.Get("spoken.beginning")
	}
	if to < from {
		return texts.Get("spoken.back", "time", s.FormatTime(s.Event(to-1).T), "sentence", s.announcedText(s.lastStepStart(to), to))
	}
	if to == from {
		return texts.Get("spoken.end")
	}
	return s.announcedText(from, to)
}

// lastStepStart returns the first event of the block of the last story line before a position.
func (s *Run) lastStepStart(position int) int {
	if k := s.storyCountBefore(position) - 1; k >= 0 {
		first, _ := s.Block(int(s.index.story[k].event))
		return first
	}
	return position - 1
}

// announcedText joins the last sentences of the story between two positions. If the story has none there, it
// returns the sentence of the last event.
func (s *Run) announcedText(from, to int) string {
	begin, end := s.storyCountBefore(from), s.storyCountBefore(to)
	begin = max(begin, end-announcedSentencesMax)
	if begin >= end {
		return s.Sentence(to - 1)
	}
	text := ""
	for _, line := range s.index.story[begin:end] {
		text = texts.Join(text, s.Sentence(int(line.event)))
	}
	return text
}
