package draft

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/replay"
	"parley/consensus/scenario"
	"parley/consensus/scenario/library"
	"parley/web/snippet"
	"parley/web/texts"
	"parley/web/view"
)

// Draft is a figure that an author makes of a run.
type Draft struct {
	site     string // "https://parley.example"
	example  string // the name of the scenario that the run is; "" if it is none
	run      *view.Run
	original replay.Recording // the recording with which the editor was opened

	figure           // the current state
	history []figure // the state before each change, the latest last

	phone         bool   // the preview is as narrow as a phone
	form          string // the form of the snippet: one of snippet.Forms, or scriptForm
	copied        string // the ID of the field that was copied last, if nothing was changed since
	shortID       string // the ID of the short link, "" if there is none
	shortCode     string // the code of the full link for which shortID was made
	savedHTML     string // the HTML for an article that came with the file that was saved last
	savedAddress  string // the address of that file
	previewMoment string // the moment that the preview jumps to, written as in snippet.Look; "" for the beginning
	focus         string // the ID of the field that gets the focus; "" leaves the focus where it is
	problem       string // why the last edit was refused
}

// figure is the part of a draft that Undo restores.
type figure struct {
	title    string
	captions []scenario.Marker // in the order of time; a change makes a new list
	look     snippet.Look
}

// New returns a figure that shows a run from the beginning to the end. code is the link of the run, and
// example the name of the scenario if it comes with Parley. An error is a sentence without a full stop.
func New(site, code, example string, run *view.Run) (*Draft, error) {
	rec, err := replay.ReadLink(code)
	if err != nil {
		return nil, err
	}
	return &Draft{
		site: site, example: example, run: run, original: rec, form: snippet.Forms[0],
		figure: figure{title: rec.Script.Title, captions: rec.Script.Markers, look: snippet.Look{View: library.Parts(example)}},
	}, nil
}

// changes are the edits of the title, the captions and the time range, by name. n is the index of a caption.
var changes = map[string]func(d *Draft, n int, value string) error{
	"title":   (*Draft).setTitle,
	"caption": (*Draft).editCaption,
	"earlier": func(d *Draft, n int, _ string) error { return d.moveCaption(n, false) },
	"later":   func(d *Draft, n int, _ string) error { return d.moveCaption(n, true) },
	"delete":  (*Draft).deleteCaption,
	"add":     (*Draft).addCaption,
	"suggest": (*Draft).suggestCaptions,
	"from":    func(d *Draft, _ int, value string) error { return d.set("t", momentAttribute(value)) },
	"to":      func(d *Draft, _ int, value string) error { return d.set("until", momentAttribute(value)) },
}

// Do applies an edit of the form. what is the name of the edit, and may be followed by a space and an argument. If the
// edit is refused, the form shows why. draft.js also reports results through Do: "short" has the ID of a short link,
// "refused" the server's reason for making none, "saved" the HTML for a saved file, and "copied" the ID of a field.
// "uncopied" means that copying failed.
func (d *Draft) Do(what, value string) {
	name, argument, _ := strings.Cut(what, " ")
	n, _ := strconv.Atoi(argument)
	d.focus, d.copied = "", ""
	if name != "copied" {
		d.problem = ""
	}
	old := d.figure
	var err error
	switch change := changes[name]; {
	case change != nil:
		err = change(d, n, value)
	case name == "undo" && len(d.history) > 0:
		d.figure, d.history = d.history[len(d.history)-1], d.history[:len(d.history)-1]
		return
	case name == "part":
		d.setPart(argument, value != "")
	case name == "show" && n < len(d.captions):
		d.previewMoment = scenario.FormatSpan(d.captions[n].At)
	case name == "phone":
		d.phone = value != ""
	case name == "form":
		d.form = value
	case name == "short":
		d.shortID, d.shortCode = value, d.Code()
	case name == "saved":
		d.savedHTML, d.savedAddress = value, d.OfflineAddress()
	case name == "copied":
		d.copied = value
	case name == "refused":
		d.problem = cmp.Or(texts.Sentence(value), texts.Get("share.short-failed"))
	case name == "uncopied":
		d.problem = texts.Get("share.not-copied")
	default:
		err = d.set(name, value)
	}
	if err != nil {
		d.figure, d.problem = old, texts.Error(err)
	} else if !d.equals(&old) {
		d.history = append(d.history, old)
	}
}

// equals reports whether the figure equals an earlier state.
func (d *Draft) equals(old *figure) bool {
	return d.title == old.title && d.look == old.look && slices.Equal(d.captions, old.captions)
}

// set sets an attribute. The preview goes to the moment that was chosen.
func (d *Draft) set(name, value string) error {
	for _, a := range d.look.Fields() {
		if a.Name == name {
			*a.Value = value
		}
	}
	if name != "t" && name != "until" {
		return nil
	}
	d.previewMoment = value
	if from, until := d.timeRange(); from >= until {
		return errors.New(texts.Get("draft.empty"))
	}
	return nil
}

// timeRange returns the first and the last moment of the figure.
func (d *Draft) timeRange() (from, until consensus.Time) {
	if from, _ = scenario.ParseSpan(d.look.T); d.look.T == "" {
		from = d.run.FigureStart(d.captions).T
	}
	if until, _ = scenario.ParseSpan(d.look.Until); d.look.Until == "" {
		until = d.original.End
	}
	return from, until
}

// momentAttribute returns the attribute for a moment of the preview, which is given in nanoseconds.
func momentAttribute(ns string) string {
	t, _ := strconv.ParseInt(ns, 10, 64)
	return scenario.FormatSpan(roundUp(consensus.Time(t)))
}

// roundUp rounds a moment up to a multiple of 10 µs, which is easier to read.
func roundUp(t consensus.Time) consensus.Time {
	const grain = 10 * consensus.Microsecond
	return (t + grain - 1) / grain * grain
}

// shows reports whether the figure has a part: one of scenario.Views.
func (d *Draft) shows(part string) bool {
	return slices.Contains(strings.Split(d.look.View, ","), part) || d.look.View == "" && part == scenario.Views[0]
}

// setPart shows or hides a part. A figure without parts shows the first of scenario.Views.
func (d *Draft) setPart(part string, on bool) {
	var list []string
	for _, p := range scenario.Views {
		if p == part && on || p != part && d.shows(p) {
			list = append(list, p)
		}
	}
	d.look.View = cmp.Or(strings.Join(list, ","), scenario.Views[0])
	if d.look.View == scenario.Views[0] && library.Parts(d.example) == "" {
		d.look.View = ""
	}
}

// setTitle sets the title, and returns an error if it is not valid.
func (d *Draft) setTitle(_ int, value string) error {
	if value != texts.Say(d.title) { // a title that comes with Parley keeps its translations
		d.title = strings.TrimSpace(value)
	}
	return d.validate()
}
