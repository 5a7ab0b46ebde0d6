package panels

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/sorting"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// The numbers of lines that the feed shows at once.
const (
	feedLines         = 18 // about events up to the cursor
	feedLinesAhead    = 3  // about later events, when the cursor is in the past
	feedLinesCompared = 10 // in place of feedLines when runs are compared: their lines are longer
)

// Why is the feed of events, which lists what happened, and by which rule.
type Why struct {
	*workspace.Workspace
	Lines    []FeedRow
	Notice   string // a text that is shown in place of the lines, or above them
	HasOlder bool
	IsBrief  bool // it has only the current sentence
}

// FeedRow is a line of the feed.
type FeedRow struct {
	Side, Event                              int
	SideTitle                                string // names the side when runs are compared
	Timing                                   string // "now", "later" or "", relative to the cursor
	Class, Time, Text, RuleName, Description string
	SourceRule                               consensus.RuleNumber // the rule whose Go the line offers; 0 for none
}

// ShowLine shows the moment after the event of a line. It pins the feed, so that the lines do not move.
func (c *Why) ShowLine(line FeedRow) {
	c.Playback.JumpToEvent(line.Side, line.Event)
	laterCount := 0
	for _, l := range c.Lines {
		if l.Event >= c.Player.Sides[l.Side].Cursor.Events {
			laterCount++
		}
	}
	c.Workspace.Feed.Pin(laterCount)
}

// NewWhy returns the list of events. isBrief selects the short form that accompanies the logs.
func NewWhy(w *workspace.Workspace, isBrief bool) Why {
	c := Why{Workspace: w, IsBrief: isBrief}
	var lines []sideLine
	if isBrief {
		// A merged line keeps the place of its first event, so a step that only joined one would seem to do nothing.
		s := w.Side()
		isAtStep := !w.Player.IsPlaying() && s.Run.CursorAfter(s.Cursor.Events) == s.Cursor
		lines = mergedFeed(w, narrate.FeedQuery{LinesBefore: 1, Until: w.Player.End(), SeparatesNodes: isAtStep})
		lines = lines[max(0, len(lines)-1):]
	} else {
		lines, c.HasOlder = visibleFeed(w)
	}

	if len(lines) == 0 && w.Player.Phase() == player.Running {
		c.Notice = emptyFeedNotice(w)
	}

	var hasCurrent [2]bool // by side
	for _, l := range slices.Backward(lines) {
		row := newFeedRow(w, &l)
		// Selecting a line makes it current. Between two steps, the latest line is.
		isLatest := !hasCurrent[row.Side] && (isBrief || w.Feed.PagesBack == 0)
		if !l.AfterCursor && (l.InCurrentStep || isLatest) {
			hasCurrent[row.Side] = true
			if w.OffersSource(l.side) {
				row.SourceRule = l.Rule
			}
		}
		c.Lines = append(c.Lines, row)
	}
	return c
}

// visibleFeed returns the page of the feed that the visitor has turned to, the oldest line first.
func visibleFeed(w *workspace.Workspace) (lines []sideLine, hasOlder bool) {
	pageSize := feedLines
	if w.Player.IsComparing() {
		pageSize = feedLinesCompared
	}
	maxPast := pageSize
	maxFuture := max(feedLinesAhead, w.Feed.PinnedLines())
	if w.Feed.PagesBack > 0 {
		maxPast, maxFuture = pageSize*(w.Feed.PagesBack+1), 0
	}

	lines = mergedFeed(w, narrate.FeedQuery{
		LinesBefore: maxPast + 1, // one extra line shows whether older lines exist
		LinesAfter:  maxFuture,
		Level:       w.Player.Level,
		Until:       w.Player.End(),
	})

	pastCount := 0
	for pastCount < len(lines) && !lines[pastCount].AfterCursor {
		pastCount++
	}
	futureCount := min(len(lines)-pastCount, maxFuture)
	lines = lines[max(0, pastCount-maxPast) : pastCount+futureCount]
	newerPages := min(w.Feed.PagesBack, max(0, pastCount-1)/pageSize) // an earlier moment has fewer pages
	return lines[:len(lines)-pageSize*newerPages], pastCount > maxPast
}

// emptyFeedNotice explains why the feed has no lines.
func emptyFeedNotice(w *workspace.Workspace) string {
	if w.Traits().IsPlayedByOthers {
		return texts.Get("why.empty-waiting")
	}
	if s := w.Side(); s.IsLeaderless() {
		return s.Run.Lang.Get("leaderless.why.empty")
	}
	return texts.Get("why.empty")
}

// sideLine is a line of a side's feed.
type sideLine struct {
	narrate.Line
	side *player.Side
}

// mergedFeed returns the lines of all sides around the cursor, in the order of time. Lines about events after the cursor come
// last.
func mergedFeed(w *workspace.Workspace, q narrate.FeedQuery) []sideLine {
	var all []sideLine
	for _, s := range w.Player.Sides {
		if s.HasRun() {
			for _, l := range narrate.Feed(&s.Run, s.Cursor, q) {
				all = append(all, sideLine{l, s})
			}
		}
	}
	sorting.StableFunc(all, func(a, b sideLine) int {
		if a.AfterCursor != b.AfterCursor {
			if b.AfterCursor {
				return -1
			}
			return 1
		}
		return cmp.Compare(a.T, b.T)
	})
	return all
}

func newFeedRow(w *workspace.Workspace, l *sideLine) FeedRow {
	line := FeedRow{
		Side: l.side.Number, Event: l.Event, Class: l.Class.String(), Time: l.TimeText, Text: l.Text,
		RuleName: l.RuleName, SideTitle: w.Player.SideTitle(l.side),
	}
	switch {
	case l.AfterCursor:
		line.Timing = "later"
	case l.InCurrentStep:
		line.Timing = "now"
	}
	if l.MergedLines > 1 {
		line.Text = texts.Join(line.Text, texts.Get("why.times", "n", strconv.Itoa(l.MergedLines)))
	}
	line.Description = texts.Get("why.jump")
	if l.Rule != 0 {
		line.Description = texts.Get("why.rule", "says", wording.RuleDescription(&l.side.Run, l.Rule), "source", l.Source)
	}
	return line
}
