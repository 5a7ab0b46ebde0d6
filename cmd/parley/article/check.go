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
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/sweep"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/server/links"
	"parley/server/picture/poster"
	"parley/web/render/model/playback"
)

// Checker replays the runs that pages mention, each run once, and finds the mistakes in those pages. The zero value
// is ready to use. It is not safe for concurrent use.
type Checker struct {
	DefaultSite string                                // used for pages that name no site
	Captions    io.Writer                             // receives the caption of the moment that each Goto names; may be nil
	Warnings    io.Writer                             // receives a line for each warning, such as a hidden caption; may be nil
	CheckLesson func(name string) error               // fails for an unknown lesson; may be nil: then lessons are not checked
	OnFigure    func(page, id string, run *Run) error // called for each figure of a page; may be nil

	runCache     map[string]*Run  // by the code of the recording, or the name of the scenario
	programCache map[string]error // the results of checkProgram, by the program's file name or address
}

// Run is a run that a page shows.
type Run struct {
	links.Run
	Look links.Look

	end        consensus.Time // where the recording or the scenario ends; 0: it has no end
	err        error          // why the run cannot be shown
	warnings   []error        // about its actions that could not happen, and its hidden captions
	simulation *poster.Run    // is advanced only as far as the checks need
}

// Diagnostic is something in a page that is wrong.
type Diagnostic struct {
	Page string
	Line int
	Err  error // a sentence without a full stop
}

func (m *Diagnostic) Error() string { return formatAtLine(m.Page, m.Line, m.Err.Error()) }

// messageRunesMax is the length at which formatAtLine truncates a text.
const messageRunesMax = 1000

// formatAtLine returns a message about a line of a page. It collapses line breaks, because the text may quote
// an untrusted page or site.
func formatAtLine(page string, line int, text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if runes := []rune(text); len(runes) > messageRunesMax {
		text = string(runes[:messageRunesMax]) + "…"
	}
	return fmt.Sprintf("%s:%d: %s", page, line, text)
}

// ErrDiffers means that a recording gives a run that differs from the recorded one.
var ErrDiffers = errors.New("the run does not match the recording")

// mentionsMax is the largest number of Mentions and Gotos that are checked in one page.
const mentionsMax = 1000

// Check returns the mistakes of a page in the order of their lines. It removes the mentions that turn out to be foreign.
func (c *Checker) Check(ctx context.Context, p *Page) (mistakes []Diagnostic) {
	p.Mentions = slices.DeleteFunc(p.Mentions, func(m Mention) bool { return c.isForeign(p, &m) })

	addDiagnostic := func(line int, err error) {
		if err != nil {
			mistakes = append(mistakes, Diagnostic{p.Name, line, err})
		}
	}
	if n := len(p.Mentions) + len(p.Gotos); n > mentionsMax {
		addDiagnostic(1, fmt.Errorf("the page references %d runs; at most %d are checked", n, mentionsMax))
		return mistakes
	}

	mistakes = append(mistakes, p.unreadable...)
	addDiagnostic(1, p.checkWhole())
	addDiagnostic(p.programLine, c.checkProgram(ctx, p))

	c.warnOfUnchecked(p)

	figures := map[string]*Run{}  // by ID; nil for a figure whose run cannot be checked
	hasWarned := map[error]bool{} // a page may mention a run many times
	for i := range p.Mentions {
		m := &p.Mentions[i]
		run, err := c.checkMention(ctx, p, m)
		addDiagnostic(m.Line, err)
		if run != nil {
			for _, warning := range run.warnings {
				if !hasWarned[warning] {
					hasWarned[warning] = true
					c.warn(p, m.Line, warning.Error())
				}
			}
		}

		if m.Element == "parley-play" {
			addDiagnostic(m.Line, p.checkScriptSite(m))
			if _, isDuplicate := figures[m.ID]; isDuplicate && m.ID != "" {
				addDiagnostic(m.Line, fmt.Errorf("duplicate figure id %q", m.ID))
			}
			figures[m.ID] = run
		}
		if run != nil && m.isFigure() && c.OnFigure != nil {
			addDiagnostic(m.Line, c.OnFigure(p.Name, m.ID, run))
		}
	}

	for i := range p.pageLinks {
		addDiagnostic(p.pageLinks[i].Line, c.checkFigureLink(ctx, p, &p.pageLinks[i]))
	}

	// These links are checked last, because one may come before its figure in the page.
	for _, link := range p.Gotos {
		addDiagnostic(link.Line, c.checkGoto(ctx, p, link, figures))
	}

	slices.SortStableFunc(mistakes, func(a, b Diagnostic) int { return a.Line - b.Line })
	return mistakes
}

func (c *Checker) warn(p *Page, line int, text string) {
	if c.Warnings != nil {
		fmt.Fprintln(c.Warnings, "warning:", formatAtLine(p.Name, line, text))
	}
}

// warnOfUnchecked writes a warning for each line with a figure or a link that only the built site can tell from an example.
func (c *Checker) warnOfUnchecked(p *Page) {
	lines := map[int]bool{}
	for _, m := range p.unchecked {
		mayBeAnyPage := m.Element == "iframe" && m.embedsPage() && m.cover == ""
		if !mayBeAnyPage && !c.isForeign(p, &m) && len(lines) < mentionsMax {
			lines[m.Line] = true
		}
	}

	for _, line := range slices.Sorted(maps.Keys(lines)) {
		c.warn(p, line, "could not check this figure or link, because plain Markdown shows it as code or text; "+
			"if your site generator shows it, check the built site; if it is an example, put it in a fenced block")
	}
}

// isForeign reports whether a mention only looks like a short link. Many other sites have pages under /s/ too.
func (c *Checker) isForeign(p *Page, m *Mention) bool {
	site, id := m.address.Site, m.address.ID
	if m.isFigure() || id == "" || links.IsUsualID(id) {
		return false
	}
	isOwnSite := site == "" || strings.HasPrefix(p.Name, site+"/")
	isParleySite := p.isOnParleySite && isOwnSite || site == p.parleySite || site == c.DefaultSite
	_, isScenario := links.FindScenario(id)
	return !isParleySite && !isScenario
}

// checkGoto returns an error unless a link leads to a moment of one of the figures. It writes the caption of that moment
// to c.Captions.
func (c *Checker) checkGoto(ctx context.Context, p *Page, link Goto, figures map[string]*Run) error {
	run, ok := figures[link.Figure]
	switch {
	case !ok:
		return fmt.Errorf("data-parley-goto refers to figure %q, but no parley-play has that id", link.Figure)
	case link.Moment == "":
		return errors.New("data-parley-goto must have the form figure#moment, but the moment is missing")
	case run == nil: // the figure cannot be checked
		return nil
	}
	caption, err := run.captionAt(ctx, link.Moment)
	if err == nil && c.Captions != nil {
		fmt.Fprintln(c.Captions, formatAtLine(p.Name, link.Line, link.Figure+"#"+link.Moment+": "+caption))
	}
	return err
}

// checkMention returns the run that a mention refers to, or nil if it refers to something else, such as a lesson.
// The error describes the mistake in the mention.
func (c *Checker) checkMention(ctx context.Context, p *Page, m *Mention) (*Run, error) {
	if m.embedsPage() {
		run, err := c.checkEmbeddedPage(ctx, p, m)
		if errors.Is(err, errNotFigure) && m.Element == "iframe" && m.cover == "" {
			err = nil // an iframe may show any page
		}
		return run, err
	}
	address := m.address
	address.Site = cmp.Or(address.Site, p.parleySite, c.DefaultSite)
	query := url.Values{}
	maps.Copy(query, address.Look)
	maps.Copy(query, m.look) // the attributes of a figure override its address
	look, err := links.ParseLook(query)
	if err != nil {
		return nil, err
	}
	link, err := address.Resolve(ctx)
	if err != nil {
		return nil, err
	}
	return c.checkLink(ctx, link, look)
}

// errNotFigure means that an embedded page is not one of Parley's figures. Its text follows the address of that page.
var errNotFigure = errors.New("is neither a link to a run nor a page written by parley export")

// checkEmbeddedPage checks a figure that shows another page: a lesson, a problem set, an experiment, or an exported page.
func (c *Checker) checkEmbeddedPage(ctx context.Context, p *Page, m *Mention) (*Run, error) {
	u, err := url.Parse(m.RawAddress)
	if err != nil || m.RawAddress == "" {
		return nil, fmt.Errorf("src=%q %w", m.RawAddress, errNotFigure)
	}
	switch lesson, _ := ParseLesson(m.RawAddress); {
	case homework.IsFragment(u.Fragment):
		_, err := homework.Parse(u.Fragment)
		return nil, err
	case lesson != "":
		return nil, c.checkLessonExists(lesson)
	case strings.Contains(u.Path, "/experiments/") && path.Base(u.Path) == "figure.html":
		return nil, checkSweepCode(u.Fragment)
	case m.cover != "" && isWebAddress(m.RawAddress):
		return c.checkExportedPage(ctx, p, m, m.RawAddress)
	case (m.cover != "" || path.Ext(u.Path) == ".html") && u.Host == "":
		return c.checkExportedPage(ctx, p, m, u.Path)
	}
	return nil, fmt.Errorf("src=%q %w", m.RawAddress, errNotFigure)
}

func (c *Checker) checkLessonExists(nameAndStep string) error {
	name, _, _ := strings.Cut(nameAndStep, "/")
	if c.CheckLesson == nil {
		return nil
	}
	return c.CheckLesson(name)
}

// checkSweepCode returns an error unless code is the encoded script of an experiment.
func checkSweepCode(code string) error {
	text, err := replay.ReadTextCode(code)
	if err == nil {
		_, err = sweep.Parse(text)
	}
	return err
}

// checkLink replays a link unless that was done before, and checks that the moments in look exist in the run.
func (c *Checker) checkLink(ctx context.Context, link string, look links.Look) (*Run, error) {
	address, err := replay.ParseAddress(link)
	if err != nil {
		return nil, err
	}
	cached := c.openOnce(ctx, &address)
	if cached.err != nil {
		return nil, cached.err
	}
	run := *cached
	run.Look = look.WithLinkDefaults(address)
	for _, moment := range []string{run.Look.T, run.Look.Until, run.Look.Poster} {
		if moment != "" {
			if _, err := run.captionAt(ctx, moment); err != nil {
				return nil, err
			}
		}
	}
	return &run, nil
}

// openOnce returns the run of an address from the cache, or else opens it and adds it to the cache.
func (c *Checker) openOnce(ctx context.Context, address *replay.Address) *Run {
	key := address.Code + address.Scenario
	if run := c.runCache[key]; run != nil {
		return run
	}
	run := new(Run)
	run.err = run.open(ctx, address)
	if c.runCache == nil {
		c.runCache = map[string]*Run{}
	}
	c.runCache[key] = run
	return run
}

// open prepares the run of a link. It runs a recording again, and returns an error if the result differs.
func (r *Run) open(ctx context.Context, a *replay.Address) (err error) {
	if a.Scenario != "" {
		var ok bool
		if r.Run, ok = links.FindScenario(a.Scenario); !ok {
			return fmt.Errorf("unknown scenario %q (see `parley scenarios`)", a.Scenario)
		}
		r.end = r.Script.Duration
	} else {
		rec, err := replay.ReadLink(a.Code)
		if err != nil {
			return err
		}
		if r.Run, err = links.Read(a.Code); err != nil {
			return err
		}
		r.end = rec.End
		catalog.Adapt(&rec)
		if err := checkUnchanged(ctx, &rec); err != nil {
			return err
		}
	}
	if r.simulation, err = poster.Open(&r.Script, poster.LocalBudget); err != nil {
		return err
	}

	skipped, err := findSkipped(r.Script, r.end)
	for _, action := range skipped {
		r.warnings = append(r.warnings, action)
	}
	for _, sentence := range HiddenCaptions(r.Script.Markers) {
		r.warnings = append(r.warnings, errors.New(sentence))
	}
	return err
}

// findSkipped returns the actions of a script that cannot happen by a time. If end is 0, it is the script's own.
func findSkipped(script scenario.Script, end consensus.Time) ([]*scenario.Error, error) {
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}

	script.Duration = cmp.Or(end, script.Duration)
	return rerun.FindSkipped(&script, config, nil, poster.LocalBudget.Events)
}

// checkUnchanged returns an error unless a recording gives the run that was recorded.
func checkUnchanged(ctx context.Context, rec *replay.Recording) error {
	verdict, currentEpochs, err := Replay(ctx, rec, poster.LocalBudget.Events)
	if err != nil {
		return err
	}
	switch verdict.State {
	case rerun.Running:
		return ctx.Err()
	case rerun.Differs:
		return fmt.Errorf("%w: %s; it was recorded with %s, but this binary has %s",
			ErrDiffers, verdict.Sentence(), rec.Epochs, currentEpochs)
	case rerun.Stopped:
		return errors.New(verdict.Sentence())
	}
	return nil
}

// captionAt returns the author's caption at a moment, if there is one. It fails if the run does not have that moment.
func (r *Run) captionAt(ctx context.Context, moment string) (caption string, err error) {
	named, err := playback.ParseNamedMoment(moment, &r.Script.Setup, r.Script.Markers)
	if err != nil {
		return "", err
	}
	t, err := r.timeOf(ctx, named)
	if err != nil {
		return "", err
	}
	if r.endsBefore(t) {
		return "", fmt.Errorf("the run ends at %s, before %s", scenario.FormatSpan(r.end), moment)
	}
	for _, m := range r.Script.Markers {
		if m.At == t {
			caption = m.Caption
		}
	}
	return caption, nil
}

// timeOf returns the time of a moment. If the moment is given as an event, it plays the run up to that event. If the run
// ends first, it returns a time after the end.
func (r *Run) timeOf(ctx context.Context, moment playback.NamedMoment) (consensus.Time, error) {
	if moment.Event < 0 { // the moment is given as a time
		return moment.T, nil
	}
	hasReachedEvent := func() bool { return playback.Includes(&r.simulation.View, moment, r.simulation.World.Now()) }
	shouldStop := func() bool { return hasReachedEvent() || r.endsBefore(r.simulation.World.Now()) }
	if err := r.simulation.AdvanceUntil(ctx, shouldStop); err != nil {
		return 0, err
	}
	if !hasReachedEvent() {
		return r.end + 1, nil
	}
	return playback.Cursor(&r.simulation.View, moment).T, nil
}

func (r *Run) endsBefore(t consensus.Time) bool { return r.end > 0 && t > r.end }
