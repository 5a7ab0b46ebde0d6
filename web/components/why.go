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
	feedLines         = 18 // about events up to the cursor
	feedAhead         = 3  // about later events, when the cursor is in the past
	feedLinesCompared = 10 // in place of feedLines when runs are compared: their lines are longer
)

// Why is the panel "Why". It holds the feed, which lists what happened, and by which rule.
type Why struct {
	*page.Page
	Lines    []FeedRow
	Notice   string // a text that is shown in place of the lines, or above them
	HasOlder bool
}

// FeedRow is a line of the feed.
type FeedRow struct {
	Side, Event                                  int
	SideTitle                                    string // names the side when runs are compared
	Class, Timing, Time, Text, Rule, Description string
}

// ShowLine shows the moment after the event of a line. The lines stay where they are.
func (c *Why) ShowLine(line FeedRow) {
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
		size = feedLinesCompared
	}
	// One extra line shows whether older lines exist.
	q := view.FeedQuery{Before: size + 1, After: max(feedAhead, p.PinnedLines()), Level: p.Player.Level, Until: p.Player.Frontier}
	if p.FeedPagesBack > 0 {
		q.Before, q.After = size*(p.FeedPagesBack+1)+1, 0
	}
	lines := mergedFeed(p, q)
	c := Why{Page: p}
	if p.Narrow && p.OffersFirstLesson() {
		c.Notice = texts.Get("page.about") // a phone has no space for this text beside the ring
	}
	before := 0
	for before < len(lines) && !lines[before].After {
		before++
	}
	ahead := min(len(lines)-before, q.After)
	lines = lines[:before+ahead]
	if more := before - (q.Before - 1); more > 0 {
		c.HasOlder = true
		lines = lines[more:]
	}
	if p.FeedPagesBack > 0 {
		lines = lines[:max(0, len(lines)-size*p.FeedPagesBack)]
	}
	if len(lines) == 0 && p.Player.Phase == player.Running {
		c.Notice = texts.Get(leaderlessKey(p.Side(), "why.empty"))
		if r := p.Room(); r != nil && r.WhyCannotPlay() != "" {
			c.Notice = r.StatusText()
		}
	}
	for i := len(lines) - 1; i >= 0; i-- {
		c.Lines = append(c.Lines, newFeedRow(p, &lines[i]))
	}
	return c
}

// sideLine is a line of a side's feed.
type sideLine struct {
	view.Line
	side *player.Side
}

// mergedFeed returns the lines of all sides around the cursor, in the order of time. Lines about events after the cursor come
// last.
func mergedFeed(p *page.Page, q view.FeedQuery) []sideLine {
	var all []sideLine
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			for _, l := range s.Run.Feed(s.Cursor, q) {
				all = append(all, sideLine{l, s})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b sideLine) int {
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

func newFeedRow(p *page.Page, l *sideLine) FeedRow {
	line := FeedRow{Side: l.side.Number, Event: l.Event, Class: l.Class.String(), Time: l.Time, Text: l.Text, Rule: l.RuleName, SideTitle: p.Player.SideTitle(l.side)}
	switch {
	case l.After:
		line.Timing = "later"
	case l.Now:
		line.Timing = "now"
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
