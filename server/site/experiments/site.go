// Package experiments makes the pages under /experiments, and /papers. It reads the folder experiments:
//
//	NAME.txt           a sweep: a script that is run with many settings and seeds
//	results/NAME.txt   its results, so that the build need not run the sweep; `parley sweep -results` writes them
//	texts/en.txt       the texts of the pages; the files of other languages also translate the plots and sweeps
//
// The tests compare the stored results with new runs and with the numbers in the papers.
package experiments

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io/fs"
	"slices"
	"strings"

	"parley/consensus/lab/sweep"
	"parley/docs"
	"parley/web/render/plot"
	"parley/web/texts"
)

// menuExperiments are the names of the experiments in the menu. The first is also the page /experiments.
var menuExperiments = []string{"handles", "my-timeout", "my-regions", "my-mechanisms"}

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

// The widths of the pictures that the build draws, in pixels.
const (
	fullWidth       = 1118 // the whole width of a page
	besideFormWidth = 798  // beside a form with several inputs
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

// pageData is the input of a template.
type pageData struct {
	Path, Title   string
	About, Limits string // the introduction, and the text about the limitations of the experiment
	Embedded      bool
	Menu          []string
	Experiment    experiment
	Papers        []paper
}

//go:embed pages.html
var pagesTemplate string

// Site returns the pages by their paths, and the assets by their names:
//
//	papers/index.html, papers/zh.html                     the figures of papers
//	experiments/index.html, experiments/zh.html           the first experiment
//	experiments/NAME.html, experiments/zh/NAME.html       an experiment; NAME.svg is its picture for articles
//	experiments/figure.html, experiments/zh/figure.html   the page that an article shows in an iframe
//	experiments.zh.txt                                    an asset: the texts that the page loads
func Site(folder fs.FS) (pages, assets map[string][]byte, err error) {
	pages = map[string][]byte{"experiments/manual.txt": []byte(docs.Experiments + "\n" + docs.Scripts)}
	assets = map[string][]byte{}
	for _, lang := range texts.Codes() {
		pageTexts, err := readTexts(folder, lang)
		if err != nil {
			return nil, nil, err
		}
		allTexts := texts.File(lang) + pageTexts
		assets["experiments."+lang+".txt"] = []byte(allTexts)
		b := builder{folder: folder, lang: texts.New(lang, allTexts), files: pages}
		if err := b.addAll(); err != nil {
			return nil, nil, err
		}
	}
	return pages, assets, nil
}

// readTexts returns the texts of the experiments in a language, in the format that texts.New takes.
func readTexts(folder fs.FS, lang string) (string, error) {
	english, err := fs.ReadFile(folder, "texts/en.txt")
	if err != nil {
		return "", err
	}
	translated, err := fs.ReadFile(folder, "texts/"+lang+".txt")
	return texts.Pack(string(translated), string(english)), err
}

// readSweep returns the text of a sweep, and its stored results.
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

// address returns the address of a page in a language: /experiments/zh/handles for experiments/handles.
func address(lang, path string) string {
	if lang == texts.English {
		return "/" + path
	}
	folder, name, _ := strings.Cut(path, "/")
	return strings.TrimSuffix("/"+folder+"/"+lang+"/"+name, "/")
}

// pageText returns a text of the pages in the current language.
func (b *builder) pageText(key string) string { return b.lang.Get(keyPrefix + key) }

// keyPrefix separates the keys in the folder experiments from those of the playground. Both are in one table.
const keyPrefix = "x."

// builder makes the files of one language.
type builder struct {
	folder    fs.FS
	lang      *texts.Language
	templates *template.Template
	files     map[string][]byte // the output, by path
}

// addAll adds all pages and pictures of the builder's language.
func (b *builder) addAll() error {
	b.templates = template.Must(template.New("").Funcs(template.FuncMap{
		"text": b.pageText, "address": address, "lang": func() string { return b.lang.Code() },
		"otherLanguages": func() []string {
			return slices.DeleteFunc(texts.Codes(), func(code string) bool { return code == b.lang.Code() })
		},
	}).Parse(pagesTemplate))
	for _, name := range menuExperiments {
		if _, err := b.addExperiment(name, name); err != nil {
			return err
		}
	}
	if err := b.addPapers(); err != nil {
		return err
	}
	return b.addFigurePage()
}

// addPapers adds the page /papers, and the experiments that it shows.
func (b *builder) addPapers() error {
	sections := slices.Clone(papers)
	for i, p := range papers {
		for _, name := range p.sweepNames {
			e, err := b.addExperiment(name, p.Name)
			if err != nil {
				return err
			}
			sections[i].Experiments = append(sections[i].Experiments, e)
		}
	}
	papersPage := pageData{Path: "papers", Title: b.pageText("papers.title"), About: b.pageText("papers.about"), Papers: sections}
	return b.addPage("papers", papersPage)
}

// addFigurePage adds the page that articles show in an iframe. It has no results, because its address holds the sweep.
func (b *builder) addFigurePage() error {
	empty := experiment{Name: menuExperiments[0], Own: true, Embedded: true}
	figurePage := pageData{Path: "experiments/figure", Title: b.pageText("nav.experiments"), Embedded: true, Experiment: empty}
	return b.addPage("figure", figurePage)
}

// addExperiment adds the page and the picture of a sweep. The keys of its texts begin with textKey.
func (b *builder) addExperiment(name, textKey string) (experiment, error) {
	script, results, err := readSweep(b.folder, name)
	if err != nil {
		return experiment{}, err
	}
	e := b.renderExperiment(name, script, results)
	p := pageData{
		Path: "experiments/" + name, Menu: menuExperiments, Experiment: e,
		Title: b.pageText(textKey + ".title"), About: b.pageText(textKey + ".about"), Limits: b.pageText(textKey + ".limits"),
	}
	p.Experiment.Own = true
	b.files[b.filePath(p.Path)+".svg"] = []byte(plot.SVG(b.lang, results, articleWidth))
	if err := b.addPage("page", p); err != nil {
		return e, err
	}
	if name == menuExperiments[0] { // it is also the page /experiments
		p.Path = "experiments"
		return e, b.addPage("page", p)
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

// addPage executes a template, and adds the result to the files.
func (b *builder) addPage(templateName string, p pageData) error {
	var html bytes.Buffer
	err := b.templates.ExecuteTemplate(&html, templateName, p)
	name := b.filePath(p.Path)
	if !strings.Contains(name, "/") {
		name += "/index"
	}
	b.files[name+".html"] = html.Bytes()
	return err
}

// filePath returns the path of a page's file, without an extension.
func (b *builder) filePath(path string) string {
	return strings.TrimPrefix(address(b.lang.Code(), path), "/")
}
