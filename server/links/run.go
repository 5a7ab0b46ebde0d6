package links

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"
	"sync"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/server/internal/respond"
	"parley/server/picture/poster"
	"parley/server/picture/raster"
	"parley/web/render/export/snippet"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// jsonFormatVersion is the version of the document at /s/ID.json.
const jsonFormatVersion = 1

// Run describes a recording or a scenario.
type Run struct {
	Title       string        // the author's title, or a phrase made of the setup
	Description string        // a phrase that describes the run
	Engine      string        // its algorithm's name
	Link        string        // the fragment of its full link, without #; a Store keeps this
	JSON        func() []byte // returns the document of /s/ID.json
	Script      scenario.Script
	End         consensus.Time // where the recording or the scenario ends
	// HasOtherEpoch is true if the algorithm behaved differently when this was recorded. Then a picture
	// that is drawn here could show what did not happen.
	HasOtherEpoch bool
}

// scenarioName returns the name of a scenario that comes with Parley, and "" for all other runs.
func (r *Run) scenarioName() string {
	name, named := strings.CutPrefix(r.Link, "s=")
	if !named {
		return ""
	}
	return name
}

// needsEngineFile reports whether the run uses a plugin, which a user supplies as a WebAssembly file. The
// server never has that file.
func (r *Run) needsEngineFile() bool { return r.Script.Setup.File != 0 }

// errNoFigure says why a run of a plugin cannot be shown on other pages.
var errNoFigure = errors.New("a figure cannot run your implementation, because its readers don't have the file")

// translated returns the run with its title and its description in a language, if there are translations.
func (r Run) translated(lang string) Run {
	r.Title, _ = texts.Translate(lang, r.Title)
	r.Description, _ = texts.Translate(lang, r.Description)
	return r
}

// Read reads a recording, as a text or as a link, and describes it. The error is a
// sentence without a full stop.
func Read(text string) (Run, error) {
	rec, link, err := readRecording(strings.TrimSpace(text))
	if err != nil {
		return Run{}, err
	}
	algorithm, err := catalog.Algorithm(rec.Script.Setup.Engine)
	if err != nil {
		return Run{}, err
	}
	hasSameEpoch := catalog.Adapt(&rec)
	title := cmp.Or(rec.Script.Title, snippet.DefaultTitle(algorithm.Protocol.Title, rec.Script.Setup.Seed))
	return Run{
		Title: title, Description: describeRun(&rec, algorithm.Protocol), Engine: algorithm.Protocol.Name, Link: link,
		JSON:   func() []byte { return recordingJSON(&rec, phrase.English(title), link) },
		Script: rec.Script, End: rec.End, HasOtherEpoch: !hasSameEpoch,
	}, nil
}

// FindScenario returns a scenario that comes with Parley, and whether there is one with this name.
func FindScenario(name string) (Run, bool) {
	link := replay.Address{Scenario: name}.String()[1:]
	entry, _, ok := library.Find(name)
	if !ok {
		return Run{}, false
	}
	script := scenarioScript(entry.Name)
	return Run{
		Title: script.Title, Description: entry.Summary, Engine: script.Setup.Engine, Link: link, Script: script, End: script.Duration,
		JSON: func() []byte {
			return respond.MustJSON(struct {
				Format int    `json:"format"`
				Title  string `json:"title"`
				Engine string `json:"engine"`
				Link   string `json:"link"`
				Text   string `json:"text"`
			}{jsonFormatVersion, script.Title, script.Setup.Engine, link, script.String()})
		},
	}, true
}

// scenarioScripts holds the scripts of the scenarios that were asked for, by name. Parsing one for each request would
// cost more than the limit for requests allows for.
var scenarioScripts sync.Map

// scenarioScript returns the script of a scenario that exists. Callers share its lists, and must not change them.
func scenarioScript(name string) scenario.Script {
	script, found := scenarioScripts.Load(name)
	if !found {
		script, _ = library.Script(name, catalog.Known())
		scenarioScripts.Store(name, script)
	}
	return script.(scenario.Script)
}

// readRecording reads a recording, as a text or as a link, and returns it with its link.
func readRecording(text string) (rec replay.Recording, link string, err error) {
	if strings.ContainsAny(text, " \n") { // a link has no spaces and no line breaks
		return readRecordingText(text)
	}
	return readRecordingLink(text)
}

// readRecordingText reads the text of a recording, and makes its link.
func readRecordingText(text string) (rec replay.Recording, link string, err error) {
	rec, isRecording, err := replay.ReadTextFor(text, catalog.Known())
	switch {
	case err != nil:
		return rec, "", err
	case !isRecording:
		return rec, "", errors.New(
			"it is a script, not a recording; record it with parley run -format link")
	}
	link, err = rec.Link()
	if link == "" {
		return rec, "", err
	}
	return rec, link, nil // an error only means that the link is too long to share in full; it can still be stored
}

// readRecordingLink reads a full link. It returns the encoded part of that link unchanged, because encoding a
// recording again takes a hundred times as long as decoding it.
func readRecordingLink(text string) (rec replay.Recording, link string, err error) {
	a, err := replay.ParseAddress(text)
	if err != nil {
		return rec, "", err
	}
	if a.Scenario != "" {
		return rec, "", phrase.Errorf("a built-in scenario already has a short link, /s/{1}", a.Scenario)
	}
	if rec, err = replay.ReadLink(a.Code); err != nil {
		return rec, "", err
	}
	catalog.Adapt(&rec)
	return rec, a.Code, catalog.CheckNames(&rec)
}

// describeRun returns the description of a run, as a phrase.
func describeRun(rec *replay.Recording, p *spec.Protocol) string {
	if rec.Script.Setup.File != 0 {
		return phrase.Format("A run of a custom implementation, {1} long. To open it, you need its WebAssembly file.",
			wording.FormatDurationTruncated(rec.End))
	}
	return phrase.Format("A run of {1}, {2} long. Nodes: {3}. Rewind it, or change what happens.",
		p.Title, wording.FormatDurationTruncated(rec.End), rec.Script.Setup.Nodes)
}

// recordingJSON returns a recording as JSON.
func recordingJSON(rec *replay.Recording, title, link string) []byte {
	type marker struct {
		Time    int64  `json:"time"`
		Caption string `json:"caption"`
	}

	s := &rec.Script
	markers := make([]marker, len(s.Markers))
	for i, m := range s.Markers {
		markers[i] = marker{int64(m.At), texts.Plain(m.Caption)}
	}

	return respond.MustJSON(struct {
		Format  int      `json:"format"`
		Title   string   `json:"title"`
		Engine  string   `json:"engine"`
		Epoch   uint32   `json:"epoch"`
		World   uint32   `json:"world"`
		Nodes   int      `json:"nodes"`
		Clients int      `json:"clients"`
		Seed    string   `json:"seed"` // more digits than a number has in JavaScript
		Actions int      `json:"actions"`
		End     int64    `json:"end"` // nanoseconds
		Digest  string   `json:"digest"`
		Markers []marker `json:"markers"`
		Link    string   `json:"link"`
		Text    string   `json:"text"`
	}{
		jsonFormatVersion, title, s.Setup.Engine, rec.Epochs.Engine, rec.Epochs.World, s.Setup.Nodes, s.Setup.Clients,
		strconv.FormatUint(s.Setup.Seed, 10), len(s.Actions), int64(rec.End), rec.Digest.String(), markers, link,
		rec.TextFor(catalog.Known()),
	})
}

// drawPoster draws the poster or the preview of a run, or only its title if the run is too large or needs a file.
func drawPoster(ctx context.Context, run Run, l Look) (svg []byte, err error) {
	if run.needsEngineFile() {
		return poster.TitleSVG(phrase.English(run.Title), l.Theme), nil
	}
	if options := l.WithScenarioView(&run).PosterOptions(run.End); l.previewSize.W > 0 {
		run.Script.Title = run.Title
		if run.scenarioName() == "" {
			run.Script.Duration = 0 // a recording plays on beyond its end
		}
		svg, err = poster.Preview(ctx, &run.Script, options, l.previewSize, poster.ServerBudget)
	} else {
		svg, err = poster.Draw(ctx, &run.Script, options, poster.ServerBudget)
	}
	if errors.Is(err, poster.ErrBudget) {
		return poster.TitleSVG(phrase.English(run.Title), l.Theme), nil
	}
	return svg, err
}

// drawCard draws the picture that chats show for a run. If the run cannot be drawn, the picture has its title.
func drawCard(ctx context.Context, run Run, look Look) ([]byte, error) {
	algorithm, err := catalog.Algorithm(run.Engine)
	if err != nil {
		return nil, err
	}
	moment, err := findCardMoment(ctx, &run, look)
	if errors.Is(err, poster.ErrBudget) {
		moment = run.placeholderMoment()
	} else if err != nil {
		return nil, err
	}
	return raster.Card(moment, algorithm.Protocol.Title)
}

// findCardMoment returns the moment that a card shows. Its texts are English if the fonts lack the look's language.
func findCardMoment(ctx context.Context, run *Run, look Look) (*poster.Moment, error) {
	if run.HasOtherEpoch || run.needsEngineFile() {
		return run.placeholderMoment(), nil
	}
	options := look.PosterOptions(run.End)
	options.Lang = poster.Language(look.Lang, &run.Script)
	moment, err := poster.FindMoment(ctx, &run.Script, options, poster.ServerBudget)
	if err != nil || options.Lang == texts.English || raster.HasGlyphs(moment.Title+moment.Description) {
		return moment, err
	}
	options.Lang = texts.English
	return poster.FindMoment(ctx, &run.Script, options, poster.ServerBudget)
}

// placeholderMoment returns a moment that has the run's title and description, but does not show the run.
func (r *Run) placeholderMoment() *poster.Moment {
	return poster.PlaceholderMoment(phrase.English(r.Title), phrase.English(r.Description))
}
