// Package poster draws a moment of a run as SVG, without a browser. It runs the script up to that
// moment (run.go), and the painters of the page draw the trace. A Budget bounds what that costs.
package poster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/web/scene"
	"parley/web/texts"
	"parley/web/view"
)

const (
	// nodesMax is the largest cluster that is drawn.
	nodesMax = 16
	// Ahead is how far the run continues beyond the moment: a message that is under way is drawn
	// according to when it arrives.
	Ahead = consensus.Second
	// defaultLength is how far the run goes if the look names no moment.
	defaultLength = 2 * consensus.Second
	// diagramSpan is the time across a diagram.
	diagramSpan = 160 * consensus.Millisecond
)

// Width and Height are the size of a poster in pixels. As SVG it can be shown in any size.
const (
	Width  = 640
	Height = 480
)

// Options say what a poster shows.
type Options struct {
	T     string // the moment, see view.ParseNamedMoment; "" for the one at which a figure begins
	View  string // "logs" or "diagram"; all others are drawn as the ring
	Theme string // "light", "dark", or "" for both: the reader's system chooses
	Lang  string // the language: "zh"; English if there is no such language
	// Width is that of a figure in an article, which is then drawn with all its parts and the caption, as in
	// scene.FigureSVG. 0: one part is drawn.
	Width int
	Acts  bool // the figure has controls with which its reader can act
}

// languageLock is locked while a picture is drawn, because package texts has one language at a time.
var languageLock sync.Mutex

// useLanguage makes lang the language of package texts, or English if there is no such language. It holds languageLock
// until the caller calls release.
func useLanguage(lang string) (release func()) {
	languageLock.Lock()
	if !slices.Contains(texts.Codes(), lang) {
		lang = texts.English
	}
	if lang != texts.Language() {
		texts.Use(lang, texts.File(lang))
	}
	return languageLock.Unlock
}

// LookError says what is wrong with the look that was asked for, and not with the run.
type LookError struct{ Why error }

// Error returns a sentence without a full stop.
func (e *LookError) Error() string { return e.Why.Error() }

// Draw returns the poster of a run. The error is a sentence without a full stop: a
// *LookError if another look could be drawn, or one that wraps ErrBudget.
func Draw(ctx context.Context, script *scenario.Script, look Options, budget Budget) ([]byte, error) {
	r, at, err := runToMoment(ctx, script, look, budget)
	if err != nil {
		return nil, err
	}
	return r.draw(script, look, at)
}

// runToMoment runs a script up to the moment that a look asks for.
func runToMoment(ctx context.Context, script *scenario.Script, look Options, budget Budget) (r *Run, at view.Cursor, err error) {
	if script.Setup.Nodes > nodesMax {
		return nil, at, fmt.Errorf("%w: it has %d nodes, and pictures have room for %d", ErrBudget, script.Setup.Nodes, nodesMax)
	}
	var named *view.NamedMoment
	if look.T != "" {
		p, err := view.ParseNamedMoment(look.T, script.Markers)
		if err != nil {
			return nil, at, &LookError{err}
		}
		named = &p
	}
	if r, err = Open(script, budget); err != nil {
		return nil, at, err
	}
	until := defaultLength
	if named != nil {
		if err := r.Reach(ctx, *named); err != nil {
			return nil, at, err
		}
		until = r.View.Cursor(*named).T + Ahead
	} else if len(script.Markers) > 0 {
		until = script.Markers[0].At + Ahead
	}
	if err := r.Until(ctx, func() bool { return r.World.Now() >= until }); err != nil {
		return nil, at, err
	}
	if named != nil {
		return r, r.View.Cursor(*named), nil
	}
	return r, r.View.FigureStart(script.Markers), nil
}

// draw returns the SVG of a moment: a whole figure if the look has a width, and otherwise one part.
func (r *Run) draw(script *scenario.Script, look Options, at view.Cursor) ([]byte, error) {
	defer useLanguage(look.Lang)()
	s := r.Scene(at)
	part, err := r.choosePart(look, &s)
	if err != nil {
		return nil, err
	}
	p := scene.Picture{
		Title: r.World.Protocol().Title + ", the cluster at " + view.FormatTime(at.T), Description: r.View.Headline(at),
		Scheme: Schemes[look.Theme],
	}
	if look.Width > 0 {
		p.Title = texts.Say(script.Title)
		f := scene.FigureOf(&r.View, script.Markers, look.View, look.Acts)
		return scene.FigureSVG(s, f, look.Width, script.Markers, p), nil
	}
	return scene.SVG(part, s, Width, Height, p), nil
}

// Ring draws the cluster of a lesson at a moment, in a language and a size. If plain is set, nodes show their names
// instead of their terms. As in lessons, the dials of single links are not shown.
func (r *Run) Ring(at view.Cursor, lang string, plain bool, width, height float64) []byte {
	defer useLanguage(lang)()
	s := r.Scene(at)
	s.Plain, s.Staged = plain, true
	return scene.SVG("ring", s, width, height, scene.Picture{Title: r.World.Protocol().Title, Description: r.View.Headline(at)})
}

// Beginning returns a moving picture of how a run begins on the page, at its usual speed. It lasts for
// view.BeginningTime, and the run must have reached that time. boot.js puts it into the page, and lets visitors steer it.
func (r *Run) Beginning(theme, lang string, width, height float64) ([]byte, error) {
	defer useLanguage(lang)()
	at := r.View.Opening()
	return scene.RingMoving(r.Scene(at), width, height, scene.Moving{
		Picture: scene.Picture{Title: r.World.Protocol().Title, Scheme: Schemes[theme], Transparent: true},
		From:    at.T, Until: at.T + view.SpeedDefault.Virtual(view.BeginningTime), Lasts: view.BeginningTime, Steered: true,
	})
}

// FigureHeight returns the height of a figure of a run in an article, in pixels.
func FigureHeight(script *scenario.Script, parts string, acts bool, width int) int {
	run := view.Run{Protocol: new(consensus.Protocol), Setup: script.Setup}
	if a, err := registry.Algorithm(script.Setup.Engine); err == nil {
		run.Protocol = a.Protocol
	}
	languageLock.Lock()
	defer languageLock.Unlock()
	f := scene.FigureOf(&run, script.Markers, parts, acts)
	for _, a := range script.Actions {
		if a.Kind == scenario.Add {
			f.Nodes++
		}
	}
	return f.Height(width)
}

// choosePart returns the first part that a look asks for and that can be drawn.
func (r *Run) choosePart(look Options, s *view.Scene) (string, error) {
	for part := range strings.SplitSeq(look.View, ",") {
		if part != "ring" && part != "logs" && part != "diagram" {
			continue
		}
		if n := r.View.Before(s.Left+diagramSpan) - r.View.Before(s.Left); part == "diagram" && n > r.budget.Lines {
			return "", fmt.Errorf("%w: %d events happen within %s, and a diagram has room for %d", ErrBudget, n, scenario.FormatSpan(diagramSpan), r.budget.Lines)
		}
		return part, nil
	}
	return "ring", nil
}

// Scene returns what pictures show of a moment.
func (r *Run) Scene(at view.Cursor) view.Scene {
	return view.Scene{
		Run: &r.View, Cursor: at, Frontier: at.T, Still: true,
		Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1},
		Span: diagramSpan, Left: max(0, at.T-diagramSpan*3/4),
	}
}

// Moment is a moment of a run, for pictures in other formats than SVG.
type Moment struct {
	Title       string // of the run; "" if it has none
	Description string // the caption at this moment, or else a sentence about the state of the cluster
	Scene       view.Scene
	Part        string // "ring", "logs" or "diagram"

	lang string
}

// Draw draws the moment on w by h pixels.
func (m *Moment) Draw(w, h float64) scene.Drawing {
	defer useLanguage(m.lang)()
	return scene.Draw(m.Part, m.Scene, w, h)
}

// Moment returns a moment of the run, in English.
func (r *Run) Moment(at view.Cursor, title, description string) *Moment {
	return &Moment{Title: title, Description: description, Scene: r.Scene(at), Part: "ring"}
}

// Find returns the moment that a look asks for. It returns the same errors as Draw.
func Find(ctx context.Context, script *scenario.Script, look Options, budget Budget) (*Moment, error) {
	if look.T == "" && len(script.Markers) > 0 {
		look.T = "m1" // the picture shows the caption of the first marker
	}
	r, at, err := runToMoment(ctx, script, look, budget)
	if err != nil {
		return nil, err
	}
	defer useLanguage(look.Lang)()
	m := &Moment{Title: texts.Say(script.Title), Description: r.View.Headline(at), Scene: r.Scene(at), lang: look.Lang}
	m.Scene.Dark = look.Theme == "dark"
	for _, marker := range script.Markers {
		if marker.At == at.T && marker.Caption != "" {
			m.Description = texts.Say(marker.Caption)
		}
	}
	m.Part, err = r.choosePart(look, &m.Scene)
	return m, err
}

// defaultElection returns a new cluster in the middle of its first election.
func defaultElection() (*Run, view.Cursor) {
	r, at, err := runToMoment(context.Background(), &scenario.Script{Setup: scenario.Defaults()}, Options{}, Owner)
	if err != nil {
		panic(err) // the default setup always runs
	}
	return r, at
}

// Unknown returns a moment that shows no particular run, for a run that cannot be drawn.
func Unknown(title, description string) *Moment {
	r, at := defaultElection()
	return r.Moment(at, title, description)
}

// Schemes are the colour schemes, by the names that Options.Theme may have.
var Schemes = map[string]scene.Scheme{"": scene.Both, "auto": scene.Both, "light": scene.Light, "dark": scene.Dark}

// Plain returns a picture that shows no particular run.
func Plain() []byte {
	r, at := defaultElection()
	return r.Ring(at, texts.English, false, Width, Height)
}

// Title returns a picture with a title and nothing else, for a run that costs too much.
func Title(title, theme string) []byte { return scene.TitleSVG(title, Width, Height, Schemes[theme]) }
