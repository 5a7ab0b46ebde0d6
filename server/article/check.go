package article

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/replay"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
	"parley/consensus/sweep"
	"parley/server/links"
	"parley/server/poster"
	"parley/web/view"
)

// Checker replays the runs that pages mention, each run once, and finds what is no longer true. The zero value is ready
// to use. It is not safe for concurrent use.
type Checker struct {
	Site     string                                // for pages that name no site
	Captions io.Writer                             // gets the captions that links lead to; may be nil
	Lesson   func(name string) bool                // reports whether there is a lesson
	Figure   func(page, name string, f *Run) error // gets each figure of a page; may be nil

	runs map[string]*Run // by full link
}

// Run is a run that a page shows.
type Run struct {
	links.Run
	Look links.Look

	end    consensus.Time // where the recording or the scenario ends; 0: it has no end
	err    error          // why the run cannot be shown
	played *poster.Run    // runs only as far as the checks need
}

// Mistake is something in a page that is wrong.
type Mistake struct {
	Page string
	Line int
	Why  error // a sentence without a full stop
}

func (m *Mistake) Error() string { return formatAtLine(m.Page, m.Line, m.Why.Error()) }

// lineMax is the largest number of characters in a message about a line of a page.
const lineMax = 1000

// formatAtLine returns a message about a line of a page. It is one line, whatever pages and sites have sent.
func formatAtLine(page string, number int, text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if c := []rune(text); len(c) > lineMax {
		text = string(c[:lineMax]) + "…"
	}
	return fmt.Sprintf("%s:%d: %s", page, number, text)
}

// ErrDiffers says that a recording gives another run than the recorded one.
var ErrDiffers = errors.New("the run is not the one that was recorded")

// mentionsMax is the largest number of mentions and links that are checked in one page.
const mentionsMax = 1000

// Check returns the mistakes of a page in the order of their lines.
func (c *Checker) Check(ctx context.Context, p *Page) (mistakes []Mistake) {
	addMistake := func(line int, err error) {
		if err != nil {
			mistakes = append(mistakes, Mistake{p.Name, line, err})
		}
	}
	if n := len(p.Mentions) + len(p.Gotos); n > mentionsMax {
		addMistake(1, fmt.Errorf("the page mentions runs %d times, and at most %d are checked", n, mentionsMax))
		return mistakes
	}
	figures := map[string]*Run{} // by ID; nil for a figure whose run cannot be checked
	for i := range p.Mentions {
		m := &p.Mentions[i]
		run, err := c.checkMention(ctx, p, m)
		addMistake(m.Line, err)
		if m.Element == "parley-play" {
			if _, twice := figures[m.ID]; twice && m.ID != "" {
				addMistake(m.Line, fmt.Errorf("another figure has the id %q", m.ID))
			}
			figures[m.ID] = run
		}
		if run != nil && m.isFigure() && c.Figure != nil {
			addMistake(m.Line, c.Figure(p.Name, m.ID, run))
		}
	}
	for _, g := range p.Gotos {
		run, ok := figures[g.Figure]
		switch {
		case !ok:
			addMistake(g.Line, fmt.Errorf("data-parley-goto names the figure %q, and no parley-play has that id", g.Figure))
		case g.Moment == "":
			addMistake(g.Line, errors.New("data-parley-goto is written as figure#moment, and there is no moment"))
		case run != nil:
			caption, err := run.captionAt(ctx, g.Moment)
			addMistake(g.Line, err)
			if err == nil && c.Captions != nil {
				fmt.Fprintln(c.Captions, formatAtLine(p.Name, g.Line, g.Figure+"#"+g.Moment+": "+caption))
			}
		}
	}
	slices.SortStableFunc(mistakes, func(a, b Mistake) int { return a.Line - b.Line })
	return mistakes
}

// checkMention returns the run of a mention, nil for a lesson. The error says what is wrong with it.
func (c *Checker) checkMention(ctx context.Context, p *Page, m *Mention) (*Run, error) {
	if m.isOtherPage() {
		run, err := c.checkOtherPage(ctx, p, m)
		if errors.Is(err, errNoFigure) && m.Element == "iframe" {
			err = nil
		}
		return run, err
	}
	a := m.address
	a.Site = cmp.Or(a.Site, p.site, c.Site)
	query := url.Values{}
	maps.Copy(query, a.Look)
	maps.Copy(query, m.look) // the attributes of a figure override its address
	look, err := links.ParseLook(query)
	if err != nil {
		return nil, err
	}
	link, err := a.Resolve(ctx)
	if err != nil {
		return nil, err
	}
	return c.checkLink(ctx, link, look)
}

// errNoFigure says that a page is not a figure.
var errNoFigure = errors.New("is neither the address of a run nor a page that parley export has made")

// lessonPath is where a site has its lessons.
const lessonPath = "/learn/"

// checkOtherPage checks a figure that shows another page: a lesson, an experiment, or a page that `parley export` has made.
func (c *Checker) checkOtherPage(ctx context.Context, p *Page, m *Mention) (*Run, error) {
	u, err := url.Parse(m.Text)
	if err != nil || m.Text == "" {
		return nil, fmt.Errorf("src=%q %w", m.Text, errNoFigure)
	}
	if name, ok := strings.CutPrefix(u.Path, lessonPath); ok {
		if name, _, _ = strings.Cut(name, "/"); c.Lesson != nil && !c.Lesson(name) {
			return nil, fmt.Errorf("there is no lesson %q", name)
		}
		return nil, nil
	}
	if strings.HasPrefix(u.Path, "/experiments/") && path.Base(u.Path) == "figure.html" {
		text, err := replay.ReadTextCode(u.Fragment)
		if err == nil {
			_, err = sweep.Parse(text)
		}
		return nil, err
	}
	if path.Ext(u.Path) != ".html" || u.Host != "" {
		return nil, fmt.Errorf("src=%q %w", m.Text, errNoFigure)
	}
	content, err := Load(ctx, resolveName(p.Name, u.Path))
	if err != nil {
		return nil, fmt.Errorf("read the figure: %w", err)
	}
	for _, mention := range Parse(u.Path, content).Mentions {
		if mention.Element == "meta" {
			return c.checkMention(ctx, p, &mention)
		}
	}
	return nil, fmt.Errorf("%s %w", u.Path, errNoFigure)
}

// checkLink replays a link unless that was done before, and checks that the run has the moments of a look.
func (c *Checker) checkLink(ctx context.Context, link string, look links.Look) (*Run, error) {
	a, err := replay.ParseAddress(link)
	if err != nil {
		return nil, err
	}
	key := a.Code + a.Scenario
	cached := c.runs[key]
	if cached == nil {
		cached = new(Run)
		cached.err = cached.open(ctx, &a)
		if c.runs == nil {
			c.runs = map[string]*Run{}
		}
		c.runs[key] = cached
	}
	if cached.err != nil {
		return nil, cached.err
	}
	run := *cached
	run.Look = look.Or(a)
	for _, moment := range []string{run.Look.T, run.Look.Until} {
		if moment != "" {
			if _, err := run.captionAt(ctx, moment); err != nil {
				return nil, err
			}
		}
	}
	return &run, nil
}

// open prepares the run of a link. It runs a recording again, and returns an error if the result differs.
func (r *Run) open(ctx context.Context, a *replay.Address) (err error) {
	if a.Scenario != "" {
		var ok bool
		if r.Run, ok = links.Named(a.Scenario); !ok {
			return fmt.Errorf("there is no scenario %q (see `parley scenarios`)", a.Scenario)
		}
		r.end = r.Script.For
	} else {
		rec, err := replay.ReadLink(a.Code)
		if err != nil {
			return err
		}
		if r.Run, err = links.Read(a.Code); err != nil {
			return err
		}
		rec.Script, r.end = r.Script, rec.End // this script names the engine of its epoch
		if err := checkUnchanged(ctx, &rec); err != nil {
			return err
		}
	}
	r.played, err = poster.Open(&r.Script, poster.Owner)
	return err
}

// checkUnchanged returns an error unless a recording gives the run that was recorded.
func checkUnchanged(ctx context.Context, rec *replay.Recording) error {
	verdict, here, err := Replay(ctx, rec, poster.Owner.Events)
	if err != nil {
		return err
	}
	switch verdict.State {
	case rerun.Running:
		return ctx.Err()
	case rerun.Differs:
		return fmt.Errorf("%w: %s; it was recorded with %s, and this program has %s",
			ErrDiffers, verdict.Sentence(), rec.Epochs, here)
	case rerun.Stopped:
		return errors.New(verdict.Sentence())
	}
	return nil
}

// captionAt checks that the run has a moment, and returns the author's caption at it.
func (r *Run) captionAt(ctx context.Context, moment string) (caption string, err error) {
	named, err := view.ParseNamedMoment(moment, r.Script.Markers)
	if err != nil {
		return "", err
	}
	t := named.T
	if named.Event >= 0 {
		seen := func() bool { return r.played.View.Includes(named, r.played.World.Now()) }
		if err := r.played.Until(ctx, func() bool { return seen() || r.end > 0 && r.played.World.Now() > r.end }); err != nil {
			return "", err
		}
		if t = r.played.View.Cursor(named).T; !seen() {
			t = r.end + 1 // the run ends before the event
		}
	}
	if r.end > 0 && t > r.end {
		return "", fmt.Errorf("the run ends at %s, before %s", scenario.FormatSpan(r.end), moment)
	}
	for _, m := range r.Script.Markers {
		if m.At == t {
			caption = m.Caption
		}
	}
	return caption, nil
}
