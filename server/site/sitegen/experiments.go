package sitegen

import (
	"fmt"
	"html/template"
	"io/fs"
	"slices"
	"strings"

	"parley/consensus/lab/sweep"
	"parley/web/render/picture/plot"
)

// menuExperiments are the names of the experiments in the menu. The first is also the page /experiments.
var menuExperiments = []string{"my-timeout", "handles", "my-regions", "my-mechanisms", "contention"}

// paper is a section of /papers. Name is the prefix of the keys of its texts.
type paper struct {
	Name, Source string
	sweepNames   []string
	Experiments  []experiment
}

var papers = []paper{
	{Name: "raft", Source: "https://raft.github.io/raft.pdf", sweepNames: []string{"raft-spread", "raft-timeouts"}},
	{Name: "splits", Source: "https://github.com/ongardie/dissertation", sweepNames: []string{"split-votes"}},
	{Name: "flexible", Source: "https://arxiv.org/abs/1608.06696", sweepNames: []string{"flexible-gain", "flexible-cost"}},
	{Name: "omni", Source: "https://doi.org/10.1145/3552326.3587441", sweepNames: []string{"partial-connectivity"}},
	{Name: "versus", Source: "https://arxiv.org/abs/2004.05074", sweepNames: []string{"election-bytes"}},
	{Name: "load", Source: "https://github.com/ongardie/dissertation", sweepNames: []string{"pipelining"}},
}

// variantsExperiment is the experiment that the playground shows under "Compare five variants".
const variantsExperiment = "partial-connectivity"

// The widths of the pictures that the build draws, in pixels.
const (
	fullWidth       = 1118 // the whole width of a page
	besideFormWidth = 798  // beside a form with several inputs
	popoverWidth    = 860  // in a popover of the playground
	narrowWidth     = 364  // on a phone
	articleWidth    = 720  // in an article
)

// experiment is a sweep with its rendered HTML, as the templates read it.
type experiment struct {
	Name                 string
	Text                 string // the script of the sweep
	Form, Advice, Tables template.HTML
	Wide, Narrow         template.HTML // the plot as SVG, for large screens and for phones
	Own                  bool          // the experiment has a page of its own, whose address holds the sweep
	Embedded             bool          // an article shows it in an iframe
}

// addExperiments adds these files:
//
//	papers/index.html, papers/zh.html                     the figures of papers
//	experiments/index.html, experiments/zh.html           the first experiment
//	experiments/NAME.html, experiments/zh/NAME.html       an experiment; NAME.svg is its picture for articles
//	experiments/NAME.csv                                  its results
//	experiments/figure.html, experiments/zh/figure.html   the page that an article shows in an iframe
//	experiments/variants.html, experiments/zh/variants.html   the same for the playground, with variantsExperiment
func (b *builder) addExperiments() error {
	if b.experiments == nil {
		return nil
	}
	for _, name := range menuExperiments {
		if _, err := b.addExperiment(name, name); err != nil {
			return err
		}
		b.addExperimentItem(name, b.address("experiments/"+name))
	}
	if err := b.addPapers(); err != nil {
		return err
	}
	// The page for iframes has no results, because its address holds the sweep.
	return b.addPage("iframe", page{
		section: b.experimentsSection(), Path: "experiments/figure", Title: b.lang.Get("site.experiments"), Embedded: true,
		Data: experiment{Name: menuExperiments[0], Own: true, Embedded: true},
	})
}

func (b *builder) experimentsSection() section {
	return section{
		Name: "questions", Styles: []string{"/assets/experiments.css"}, Script: "/assets/experiments.js", Type: "website",
		Texts: "/assets/experiments." + b.code + ".txt",
	}
}

// addExperimentItem offers an experiment or a paper in the library and the search.
func (b *builder) addExperimentItem(name, address string) {
	b.items = append(b.items, item{
		Kind: "experiment", Name: name, Address: address, About: b.experimentText(name + ".about"), Keywords: b.experimentText(name + ".words"),
		Title: strings.TrimLeft(b.experimentText(name+".title"), "0123456789. "), // the papers are numbered
	})
}

// experimentText returns a text from content/experiments/texts. The prefix keeps its keys apart from the playground's.
func (b *builder) experimentText(key string) string { return b.lang.Get("x." + key) }

// readSweep returns the text of the sweep NAME.txt, and its results. Those are stored in results/NAME.txt, so that the build
// need not run the sweep. The tests compare them with new runs and with the numbers in the papers.
func readSweep(folder fs.FS, name string) (string, sweep.Results, error) {
	text, err := fs.ReadFile(folder, name+".txt")
	if err != nil {
		return "", sweep.Results{}, err
	}
	s, err := sweep.Parse(string(text))
	if err != nil {
		return "", sweep.Results{}, fmt.Errorf("%s.txt: %w", name, err)
	}
	stored, _ := fs.ReadFile(folder, "results/"+name+".txt") // if the file is missing, ReadResults fails
	r, err := sweep.ReadResults(s, string(stored))
	if err != nil {
		err = fmt.Errorf("%s: %w; run `make experiments`", name, err)
	}
	return string(text), r, err
}

// addPapers adds the page /papers, and the experiments that it shows.
func (b *builder) addPapers() error {
	sections := slices.Clone(papers)
	for i, p := range papers {
		b.addExperimentItem(p.Name, b.address("papers")+"#"+p.Name)
		for _, name := range p.sweepNames {
			e, err := b.addExperiment(name, p.Name)
			if err != nil {
				return err
			}
			sections[i].Experiments = append(sections[i].Experiments, e)
		}
	}
	return b.addPage("papers", page{
		section: b.experimentsSection(), Path: "papers",
		Title: b.experimentText("papers.title"), Description: b.experimentText("papers.about"),
		Data: map[string]any{"Menu": menuExperiments, "Current": "papers", "Papers": sections},
	})
}

// addExperiment adds the page and the picture of a sweep. The keys of its texts begin with textKey.
func (b *builder) addExperiment(name, textKey string) (experiment, error) {
	script, results, err := readSweep(b.experiments, name)
	if err != nil {
		return experiment{}, err
	}

	e := b.renderExperiment(name, script, results)
	own := e
	own.Own = true
	current := name
	if !slices.Contains(menuExperiments, name) {
		current = "papers"
	}

	p := page{
		section: b.experimentsSection(), Path: "experiments/" + name,
		Title: b.experimentText(textKey + ".title"), Description: b.experimentText(textKey + ".about"),
		Data: map[string]any{"Menu": menuExperiments, "Current": current, "Experiment": own, "Limits": b.experimentText(textKey + ".limits")},
	}
	b.files[p.Path+".csv"] = []byte(results.CSV())
	b.files[b.filePath(p.Path)+".svg"] = []byte(plot.SVG(b.lang, results, articleWidth))
	if err := b.addPage("experiment", p); err != nil {
		return e, err
	}

	if name == variantsExperiment {
		own.Embedded = true
		own.Wide = template.HTML(plot.SVG(b.lang, results, popoverWidth))
		return e, b.addPage("iframe", page{section: p.section, Path: "experiments/variants", Title: p.Title, Embedded: true, Data: own})
	}
	if name == menuExperiments[0] { // it is also the page /experiments
		p.Path = "experiments"
		return e, b.addPage("experiment", p)
	}
	return e, nil
}

// renderExperiment makes the HTML of a sweep and its results. Package plot escapes all texts.
func (b *builder) renderExperiment(name, script string, results sweep.Results) experiment {
	width := fullWidth
	if len(results.Inputs) > 1 {
		width = besideFormWidth
	}
	return experiment{
		Name:   name,
		Text:   script,
		Form:   template.HTML(plot.Form(b.lang, results.Sweep)),
		Advice: template.HTML(plot.AdviceHTML(b.lang, results)),
		Wide:   template.HTML(plot.SVG(b.lang, results, width)),
		Narrow: template.HTML(plot.SVG(b.lang, results, narrowWidth)),
		Tables: template.HTML(plot.HTML(b.lang, results)),
	}
}
