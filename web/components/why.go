package components

import (
	"cmp"
	"slices"
	"strconv"

	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// The numbers of lines that the feed shows at once.
const (
	feedLines = 18 // about events up to the cursor
	feedAhead = 3  // about later events, when the cursor is in the past
	feedBoth  = 10 // in place of feedLines when runs are compared: their lines are longer
)

// Why is the feed: what happened, and by which rule.
type Why struct {
	*page.Page
	Lines    []Line
	Empty    string // a text that is shown in place of the lines, or above them
	CanOlder bool
}

// Line is a line of the feed.
type Line struct {
	Side, Event                               int
	Mark                                      string // names the side when runs are compared
	Class, Now, Time, Text, Rule, Description string
}

// ShowLine shows the moment after the event of a line. The lines stay where they are.
func (c *Why) ShowLine(line Line) {
	c.JumpToEvent(line.Side, line.Event)
	later := 0
	for _, l := range c.Lines {
		if l.Event >= c.Player.Sides[l.Side].Cursor.Events {
			later++
		}
	}
	c.Page.PinFeed(later)
}

func newWhy(p *page.Page) Why {
	size := feedLines
	if p.Player.Comparing() {
		size = feedBoth
	}
	q := view.FeedQuery{Before: size + 1, After: max(feedAhead, p.PinnedLines()), Level: p.Player.Level, Until: p.Player.Frontier}
	if p.FeedPagesBack > 0 {
		q.Before, q.After = size*(p.FeedPagesBack+1)+1, 0
	}
	lines := mergedFeed(p, q)
	c := Why{Page: p}
	if p.Narrow && p.OffersFirstLesson() {
		c.Empty = texts.Get("page.about") // a phone has no room for it beside the ring
	}
	before := 0
	for before < len(lines) && !lines[before].After {
		before++
	}
	ahead := min(len(lines)-before, q.After)
	lines = lines[:before+ahead]
	if more := before - (q.Before - 1); more > 0 {
		c.CanOlder = true
		lines = lines[more:]
	}
	if p.FeedPagesBack > 0 {
		lines = lines[:max(0, len(lines)-size*p.FeedPagesBack)]
	}
	if len(lines) == 0 && p.Player.Phase == player.Running {
		c.Empty = texts.Get(leaderlessKey(p.Side(), "why.empty"))
		if r := p.Room(); r != nil && r.WhyCannotPlay() != "" {
			c.Empty = r.StatusText()
		}
	}
	for i := len(lines) - 1; i >= 0; i-- {
		c.Lines = append(c.Lines, newLine(p, &lines[i]))
	}
	return c
}

// feedLine is a line of a side's feed.
type feedLine struct {
	view.Line
	side *player.Side
}

// mergedFeed returns the lines of all sides around the cursor, in the order of time. Lines about events after the cursor come
// last.
func mergedFeed(p *page.Page, q view.FeedQuery) []feedLine {
	var all []feedLine
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			for _, l := range s.Run.Feed(s.Cursor, q) {
				all = append(all, feedLine{l, s})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b feedLine) int {
		if a.After != b.After {
			if b.After {
				return -1
			}
			return 1
		}
		return cmp.Compare(a.T, b.T)
	})
	return all
}

func newLine(p *page.Page, l *feedLine) Line {
	line := Line{Side: l.side.Number, Event: l.Event, Class: l.Class.String(), Time: l.Time, Text: l.Text, Rule: l.RuleName, Mark: p.Player.SideTitle(l.side)}
	switch {
	case l.After:
		line.Now = "later"
	case l.Now:
		line.Now = "now"
	}
	if l.Count > 1 {
		line.Text = texts.Join(line.Text, texts.Get("why.times", "n", strconv.Itoa(l.Count)))
	}
	line.Description = texts.Get("why.jump")
	if l.Rule != 0 {
		line.Description = texts.Get("why.rule", "says", l.side.Run.RuleDescription(l.Rule), "source", l.Source)
	}
	return line
}
