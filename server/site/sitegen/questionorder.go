package sitegen

import (
	"context"
	"encoding/json"
	"fmt"
	"html/template"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// orderedStepsMax bounds the requests that a reader can order, because the site holds a picture of every partial order.
const orderedStepsMax = 6

// An ordering lets the reader interleave the requests of a run's clients. All orders are played when the site is built,
// so the exercise needs no WebAssembly. The run's last request stays last, and its response is the outcome.
type ordering struct {
	Label   string
	Task    template.HTML
	Clients []orderedClient
	States  map[string]*orderState // by the clients that have moved: "001" is the first one twice, then the second

	question    *Question
	run, lang   string
	stage       scenario.Stage
	otherLines  string   // of the script
	times       []string // of its requests
	lastRequest string
	pictures    map[string][]byte // by file name
}

type orderedClient struct {
	Name  string
	Steps []orderedStep
}

type orderedStep struct{ Verb, Text, request string }

// orderState is what why.js shows after some steps.
type orderState struct {
	Picture     string        `json:"picture"`
	Description string        `json:"description"`
	Outcome     template.HTML `json:"outcome,omitempty"` // once all steps are taken
}

// JSON returns States for why.js.
func (o *ordering) JSON() (string, error) {
	data, err := json.Marshal(o.States)
	return string(data), err
}

// orderings plays the runs that the page's "order:" lines name. The names of their pictures begin with basePath.
func (q *Question) orderings(ctx context.Context, lang, basePath string) (all []*ordering, err error) {
	for _, line := range q.notes(lang)["order"] {
		fields := strings.SplitN(line, " | ", 3)
		if len(fields) < 3 || q.Parts[fields[0]+".txt"] == "" {
			return nil, fmt.Errorf(`%s.txt: expected "order: RUN | LABEL | TASK" with a run of this page, not %q`, lang, line)
		}
		parsed, _ := lesson.Parse(q.Name, q.Parts, lang)
		o := &ordering{
			Label: fields[1], Task: bold(fields[2]), States: map[string]*orderState{}, pictures: map[string][]byte{},
			question: q, run: fields[0], lang: lang, stage: parsed.Steps[0].Stage,
		}
		if err := o.readScript(); err != nil {
			return nil, err
		}
		if err := o.explore(ctx, basePath, "", o.otherLines); err != nil {
			return nil, err
		}
		all = append(all, o)
	}
	return all, nil
}

// note returns the text of the line "name: key | text".
func (o *ordering) note(name, key string) (string, error) {
	for _, line := range o.question.notes(o.lang)[name] {
		if text, ok := strings.CutPrefix(line, key+" | "); ok {
			return text, nil
		}
	}
	return "", fmt.Errorf(`%s.txt has no line "%s: %s | …"`, o.lang, name, key)
}

// readScript divides the requests of the run among its clients.
func (o *ordering) readScript() error {
	var requests []string
	for _, line := range statementsOf(o.question.Parts[o.run+".txt"]) {
		if words := strings.Fields(line); len(words) > 4 && words[0] == "at" && words[2] == "request" {
			o.times = append(o.times, words[1])
			requests = append(requests, strings.Join(words[3:], " "))
		} else {
			o.otherLines += line + "\n"
		}
	}

	last := len(requests) - 1
	if last < 2 || last > orderedStepsMax {
		return fmt.Errorf("to be ordered, the run %s needs 3 to %d requests", o.run, orderedStepsMax+1)
	}

	o.lastRequest = requests[last]
	o.Clients = make([]orderedClient, 2)
	for _, request := range requests[:last] {
		words := strings.Fields(request)
		i := slices.Index([]string{"c1:", "c2:"}, words[0])
		if i < 0 {
			return fmt.Errorf(`to be ordered, the request %q must begin with "c1:" or "c2:"`, request)
		}
		text, err := o.note("step", words[1])
		if err != nil {
			return err
		}
		o.Clients[i].Steps = append(o.Clients[i].Steps, orderedStep{words[1], text, request})
	}
	return nil
}

// explore adds the state at the end of a script, and all states that can follow it.
func (o *ordering) explore(ctx context.Context, basePath, order, text string) error {
	next := "at " + o.times[len(order)] + " request "
	for i, client := range o.Clients {
		if taken := strings.Count(order, strconv.Itoa(i)); taken < len(client.Steps) {
			if err := o.explore(ctx, basePath, order+strconv.Itoa(i), text+next+client.Steps[taken].request+"\n"); err != nil {
				return err
			}
		}
	}

	end := timeOf(next)
	isComplete := len(order) == len(o.times)-1
	if isComplete {
		end = lesson.ScriptLength(text)
		text = text + next + o.lastRequest + "\n"
	}

	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return err
	}
	played, err := play(ctx, script, end)
	if err != nil {
		return err
	}

	run := &played.View
	run.SetLanguage(texts.For(o.lang))
	for i := range o.Clients {
		o.Clients[i].Name = run.Name(consensus.Client(i + 1))
	}

	const width, height = 380, 296
	s := view.Scene{Run: run, Cursor: run.CursorAt(end), Stage: o.stage}
	file := basePath + "." + o.run + "-order" + order + ".svg"
	o.pictures[file] = scene.SVG("ring", s, width, height, display.Document{Title: o.Label})
	o.States[order] = &orderState{Picture: "/" + file, Description: scene.Describe("ring", &s, width, height)}
	if !isComplete {
		return nil
	}

	last := run.Index.Requests[len(run.Index.Requests)-1]
	if last.EndEvent == 0 || run.Event(int(last.EndEvent)-1).Kind != trace.Response {
		return fmt.Errorf("in the order %s of the run %s, the last request gets no response", order, o.run)
	}
	outcome, err := o.note("outcome", o.run+" "+run.Text(run.Event(int(last.EndEvent)-1).TextID()))
	o.States[order].Outcome = bold(outcome)
	return err
}
