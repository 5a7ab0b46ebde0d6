package why

import (
	"context"
	"errors"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
	"parley/server/lessons"
	"parley/server/poster"
	"parley/web/lesson"
	"parley/web/snippet"
)

// cureRun is the name of the run that repeats the faults of a failure, with the cure switched on.
const cureRun = "cure"

// run is one run of a page in one language, as the templates show it.
type run struct {
	Name, Title string
	Situation   []template.HTML
	Question    string
	Choices     []choice
	Answered    consensus.Time // when the run has shown the answer
	Timeline    []moment       // the steps of the kind tell
	Script      []string
	Changes     []string // the lines in which a variant differs from the first run
	Figure      figure

	outcome moment          // the prediction and its answer, as an item of a timeline
	script  scenario.Script // with a marker at each step
}

// choice is an answer that a reader can predict.
type choice struct {
	Text  string
	Why   template.HTML
	Right bool
}

// moment is an item of a timeline.
type moment struct {
	At    string // a time of the run; "" for what people saw
	Title string
	Text  template.HTML
}

// figure has the attributes of a <parley-play>.
type figure struct {
	ID, Lang, Title, Code, From, Until, View string
	Picture                                  string // the address of its pictures, without their width and extension
	Shown                                    string // the moment of these pictures
	Narrow, Wide                             int    // its heights in pixels, at the two widths
}

// Style reserves the space of the figure, so nothing jumps when it starts.
func (f figure) Style() template.CSS {
	return template.CSS("padding-top:" + snippet.Height(fmt.Sprint(f.Narrow), fmt.Sprint(f.Wide), "100%"))
}

// Playground returns the address that opens the playground at the moment that the picture shows.
func (f figure) Playground() string { return "/#" + f.Code + "&t=" + f.Shown }

// The widths of the pictures of a figure, in pixels.
const (
	narrowWidth = 320
	wideWidth   = 640
)

// play plays the steps of one run, and fills their texts with the numbers of the run.
func (p *Page) play(ctx context.Context, l *lesson.Lesson, steps []lesson.Step, lang string) (*run, error) {
	part := steps[0].Run + ".txt"
	r := &run{Name: steps[0].Run, Script: statements(p.files[part]), Changes: p.changes[part]}
	var err error
	if r.script, err = scenario.ParseFor(p.files[part], registry.Known()); err != nil {
		return nil, err
	}
	end := lesson.ScriptLength(p.files[part])
	played, err := lessons.Play(ctx, r.script, end)
	if err != nil {
		return nil, err
	}
	places, unreached := lesson.Locate(steps, &played.View, end)
	if unreached != "" {
		return nil, errors.New("the run never comes to the step " + steps[len(places)].ID)
	}
	r.script.Title, r.script.Markers = l.Text.Title, nil
	for i := range steps {
		before, after := lesson.ValuesAt(&played.View, steps, places, i, false), lesson.ValuesAt(&played.View, steps, places, i, true)
		r.addStep(&steps[i], &places[i], &before, &after)
	}
	r.Figure = figure{
		ID: "run-" + r.Name, Lang: lang, Title: r.script.Markers[0].Caption, View: viewOf(l),
		From: scenario.FormatSpan(places[0].At), Until: scenario.FormatSpan(places[len(places)-1].Until),
	}
	r.Figure.Narrow = poster.FigureHeight(&r.script, r.Figure.View, false, narrowWidth)
	r.Figure.Wide = poster.FigureHeight(&r.script, r.Figure.View, false, wideWidth)
	r.Figure.Code, err = link(r.script, end)
	return r, err
}

// addStep adds the texts and the markers of a step. before and after are the values before and after its answer.
func (r *run) addStep(s *lesson.Step, place *lesson.Place, before, after *lesson.Values) {
	fill := func(v *lesson.Values, text string) string {
		filled, _ := v.Fill(text) // Check reports unknown names
		return filled
	}
	title := fill(before, s.Text.Title)
	r.script.Markers = append(r.script.Markers, scenario.Marker{At: place.At, Caption: title})
	if s.Kind == lesson.Tell {
		text := lessons.Bold(fill(before, strings.Join(s.Text.Paragraphs, " ")))
		r.Timeline = append(r.Timeline, moment{scenario.FormatSpan(place.At), title, text})
		return
	}
	r.Title, r.Question, r.Answered = title, fill(before, s.Text.Question), place.Until
	for _, paragraph := range s.Text.Paragraphs {
		r.Situation = append(r.Situation, lessons.Bold(fill(before, paragraph)))
	}
	for _, a := range s.Text.Answers {
		c := choice{fill(before, a.Text), lessons.Bold(fill(after, a.Why)), a.Key == place.Right}
		if r.Choices = append(r.Choices, c); c.Right {
			r.outcome = moment{scenario.FormatSpan(place.Until), title, c.Why}
			r.script.Markers = append(r.script.Markers, scenario.Marker{At: place.Until, Caption: r.Question + " → " + c.Text})
		}
	}
}

// viewOf returns the parts of the figures of a page: the ring, and what its first step shows.
func viewOf(l *lesson.Lesson) string {
	if slices.Contains(l.Steps[0].Show, "diagram") {
		return "ring,diagram"
	}
	return "ring,logs"
}

// link returns the full link of a run, without its #.
func link(script scenario.Script, end consensus.Time) (string, error) {
	config, err := registry.Config(script.Setup)
	if err != nil {
		return "", err
	}
	recording, err := rerun.Record(script, config, end, 0)
	if err != nil {
		return "", err
	}
	return recording.Link()
}

// draw adds the pictures of the figure at a moment to the site, for phones and for wider screens.
func (r *run) draw(ctx context.Context, site map[string][]byte, name, at string) (err error) {
	f := &r.Figure
	f.Picture, f.Shown = "/"+name, at
	for _, width := range []int{narrowWidth, wideWidth} {
		look := poster.Options{T: at, View: f.View, Lang: f.Lang, Width: width}
		if site[fmt.Sprintf("%s.%d.svg", name, width)], err = poster.Draw(ctx, &r.script, look, poster.Owner); err != nil {
			return err
		}
	}
	return nil
}

// Adds reports whether a variant has added a line to the script of the first run.
func (r run) Adds(line string) bool { return slices.Contains(r.Changes, "+ "+line) }

// Removed returns the lines of the first run that a variant does not have.
func (r run) Removed() (lines []string) {
	for _, change := range r.Changes {
		if line, ok := strings.CutPrefix(change, "- "); ok {
			lines = append(lines, line)
		}
	}
	return lines
}
