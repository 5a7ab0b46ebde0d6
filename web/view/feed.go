package view

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Level says how much the feed shows, and at which events the step buttons stop.
type Level uint8

// Levels of the feed.
const (
	Story      Level = iota // events that change something: elections, entries, faults, requests
	Everything              // every event of the trace
)

// Line is a line of the feed.
type Line struct {
	Event    int // a click on the line moves the cursor to just after this event
	T        consensus.Time
	Time     string // "1 204.567"
	Text     string
	Class    Class
	Rule     consensus.RuleID
	RuleName string // "One vote per term"; "" when no rule fired
	Source   string // the place in the paper; "" when no rule fired
	Count    int    // how many equal lines this one stands for, at least 1
	After    bool   // later than the cursor
	Now      bool   // part of the step before the cursor
}

// FeedQuery selects lines of the feed.
type FeedQuery struct {
	Before, After int // the largest numbers of lines before and after the cursor
	Level         Level
	Until         consensus.Time // no later lines; 0: no limit
}

// feedMax bounds the number of lines on each side of the cursor.
const feedMax = 500

// Feed returns the lines around the cursor, in the order of the trace. Its cost depends on the
// number of lines, not on the length of the trace.
func (s *Run) Feed(at Cursor, q FeedQuery) []Line {
	q.Before, q.After = max(0, min(q.Before, feedMax)), max(0, min(q.After, feedMax))
	if q.Level == Everything {
		return s.feedAll(at, q)
	}
	story := s.index.story
	next := s.storyBefore(at.Events)
	now := s.stepAt(at)
	var lines []Line
	for i := next - 1; i >= 0 && len(lines) < q.Before; {
		last := story[i]
		lines = append(lines, s.line(int(last.event), last.class, int(last.repeats)+1, now))
		i -= int(last.repeats) + 1
	}
	slices.Reverse(lines)
	for i, k := next, 0; i < len(story) && k < q.After && s.happensBy(int(story[i].event), q.Until); k++ {
		last := i // the last of the equal lines that begin at i
		for last+1 < len(story) && story[last+1].repeats > 0 && s.happensBy(int(story[last+1].event), q.Until) {
			last++
		}
		lines = append(lines, s.line(int(story[i].event), story[i].class, last-i+1, now))
		i = last + 1
	}
	return lines
}

// feedAll is Feed at the level Everything.
func (s *Run) feedAll(at Cursor, q FeedQuery) []Line {
	n := max(0, min(at.Events, s.Len()))
	now := s.stepAt(at)
	var lines []Line
	for i := max(0, n-q.Before); i < s.Len() && i < n+q.After && (i < n || s.happensBy(i, q.Until)); i++ {
		lines = append(lines, s.line(i, s.class(i), 1, now))
	}
	return lines
}

// happensBy reports whether event i happens at or before until. An until of 0 means no limit.
func (s *Run) happensBy(i int, until consensus.Time) bool {
	return until <= 0 || s.Event(i).T <= until
}

// storyBefore returns how many of the first n events belong to the story.
func (s *Run) storyBefore(n int) int {
	story := s.index.story
	return sort.Search(len(story), func(i int) bool { return int(story[i].event) >= n })
}

// class returns the class of the line of event i.
func (s *Run) class(i int) Class {
	if k := s.storyBefore(i); k < len(s.index.story) && int(s.index.story[k].event) == i {
		return s.index.story[k].class
	}
	return ClassDetail
}

// shownStep is the step of a node that the feed highlights.
type shownStep struct {
	first, end int // the range of its events
	cursor     int // the number of events before the cursor
}

// stepAt returns the step that contains the last event before the cursor.
func (s *Run) stepAt(at Cursor) shownStep {
	step := shownStep{cursor: at.Events}
	if at.Events > 0 && at.Events <= s.Len() {
		step.first, step.end = s.Block(at.Events - 1)
	}
	return step
}

// line returns the line of event i, which stands for count equal lines.
func (s *Run) line(i int, class Class, count int, now shownStep) Line {
	e := s.Event(i)
	l := Line{
		Event: i, T: e.T, Time: s.FormatClock(e.T), Text: s.Sentence(i), Class: class,
		Count: count, After: i >= now.cursor,
		Now: i >= now.first && i < now.end,
	}
	if count > 1 {
		if text := s.repeatedSentence(e, count); text != "" {
			l.Text, l.Count = text, 1
		}
	}
	if r := s.rule(e.Rule); r != nil && (e.Kind == trace.Rule || e.Kind == trace.Switch) {
		l.Rule, l.RuleName, l.Source = e.Rule, s.RuleName(e.Rule), texts.Say(r.Source)
	}
	if e.Kind == trace.Violation {
		_, l.Source, _ = s.violation(e)
	}
	return l
}

// repeatedSentence returns one sentence for several merged lines that differ in more than their time. It returns ""
// if the sentence of the last line fits them all.
func (s *Run) repeatedSentence(e *trace.Event, count int) string {
	switch e.Kind {
	case trace.Cut:
		return texts.Count("feed.cut", count)
	case trace.Heal:
		return texts.Count("feed.heal", count)
	case trace.Loss:
		return texts.Count("feed.loss", count, "from", s.Name(e.Peer), "cause", s.causeOfMany(trace.Cause(e.Rule)))
	}
	return ""
}

// InStory reports whether event i belongs to the story.
func (s *Run) InStory(i int) bool { return s.class(i) != ClassDetail }

// NextChange returns the time of the next event, from event i on, that belongs to the story or sends a message other
// than a heartbeat.
func (s *Run) NextChange(i int) (t consensus.Time, ok bool) {
	for ; i < s.Len(); i++ {
		if e := s.Event(i); e.Kind == trace.Send && !s.IsRoutine(e.ID) || s.InStory(i) {
			return e.T, true
		}
	}
	return 0, false
}

// LastAct describes the last fault, change of a setting or request up to a moment, with its time.
func (s *Run) LastAct(until consensus.Time) string {
	for _, line := range slices.Backward(s.index.story) {
		e := s.Event(int(line.event))
		isAct := line.class == ClassFault || line.class == ClassSetting || e.Kind == trace.Invoke && e.Node.IsClient()
		if isAct && e.T > 0 && e.T <= until {
			return texts.Get("acts.last", "time", FormatSpan(e.T), "says", s.Sentence(int(line.event)))
		}
	}
	return texts.Get("acts.last.none")
}
