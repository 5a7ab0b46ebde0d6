// Package experiments makes the pages under /experiments, and /papers. It reads the folder experiments:
//
//	NAME.txt           a sweep
//	results/NAME.txt   its results, so that the build need not run it; `parley sweep -results` writes them
//	texts/en.txt       the texts of the pages; other languages also translate the plots and the sweeps
//
// The tests check the results against runs, and the results against the papers.
package experiments

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io/fs"
	"slices"
	"strings"

	"parley/consensus/sweep"
	"parley/docs"
	"parley/web/plot"
	"parley/web/texts"
)

// menu has the experiments that the pages offer. The first is also the page /experiments.
var menu = []string{"handles", "my-timeout", "my-regions", "my-mechanisms"}

// paper is a section of /papers. Its name begins the keys of its texts.
type paper struct {
	Name, Source string
	sweeps       []string
	Experiments  []experiment
}

var papers = []paper{
	{Name: "raft", Source: "https://raft.github.io/raft.pdf", sweeps: []string{"raft-spread", "raft-timeouts"}},
	{Name: "splits", Source: "https://github.com/ongardie/dissertation", sweeps: []string{"split-votes"}},
	{Name: "flexible", Source: "https://arxiv.org/abs/1608.06696", sweeps: []string{"flexible-gain", "flexible-cost"}},
	{Name: "omni", Source: "https://doi.org/10.1145/3552326.3587441", sweeps: []string{"partial-connectivity"}},
	{Name: "versus", Source: "https://arxiv.org/abs/2004.05074", sweeps: []string{"election-bytes"}},
	{Name: "load", Source: "https://github.com/ongardie/dissertation", sweeps: []string{"pipelining"}},
}

// The widths of the pictures that the build draws, in pixels.
const (
	wideWidth    = 1118 // the whole width of a page
	besideWidth  = 798  // beside a form with several inputs
	narrowWidth  = 364  // on a phone
	articleWidth = 720  // in an article
)

// experiment is a sweep with its finished picture.
type experiment struct {
	Name, Text                         string
	Form, Advice, Wide, Narrow, Tables template.HTML
	Own                                bool // it is the only experiment on its page, and the page's address holds its sweep
	Embedded                           bool
}

// page is what the templates get.
type page struct {
	Path, Title, About, Limits string
	Embedded                   bool
	Menu                       []string
	Experiment                 experiment
	Papers                     []paper
}

//go:embed pages.html
var pagesTemplate string

// Site returns the pages by their paths, and the assets by their names:
//
//	papers/index.html, papers/zh.html                     the figures of papers
//	experiments/index.html, experiments/zh.html           the first experiment
//	experiments/NAME.html, experiments/zh/NAME.html       an experiment; NAME.svg is its picture for articles
//	experiments/figure.html, experiments/zh/figure.html   what an article shows in its iframe
//	experiments.zh.txt                                    an asset: the texts for the program
//
// It changes the language of package texts while it works.
func Site(folder fs.FS) (pages, assets map[string][]byte, err error) {
	defer texts.Use(texts.Language(), texts.File(texts.Language()))
	pages, assets = map[string][]byte{"experiments/manual.txt": []byte(docs.Experiments + "\n" + docs.Scripts)}, map[string][]byte{}
	for _, lang := range texts.Codes() {
		pageTexts, err := textsOf(folder, lang)
		if err != nil {
			return nil, nil, err
		}
		all := texts.File(lang) + pageTexts
		assets["experiments."+lang+".txt"] = []byte(all)
		texts.Use(lang, all)
		b := builder{folder: folder, lang: lang, files: pages}
		if err := b.addAll(); err != nil {
			return nil, nil, err
		}
	}
	return pages, assets, nil
}

// textsOf returns the texts of the experiments in a language, as texts.Use takes them.
func textsOf(folder fs.FS, lang string) (string, error) {
	english, err := fs.ReadFile(folder, "texts/en.txt")
	if err != nil {
		return "", err
	}
	translated, err := fs.ReadFile(folder, "texts/"+lang+".txt")
	return texts.Pack(string(translated), string(english)), err
}

// read returns the text of a sweep, and its stored results.
func read(folder fs.FS, name string) (string, sweep.Results, error) {
	text, err := fs.ReadFile(folder, name+".txt")
	if err != nil {
		return "", sweep.Results{}, err
	}
	s, err := sweep.Parse(string(text))
	if err != nil {
		return "", sweep.Results{}, fmt.Errorf("%s.txt: %w", name, err)
	}
	stored, _ := fs.ReadFile(folder, "results/"+name+".txt") // ReadResults refuses a missing file as it does an old one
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

// text returns a text of the pages. Their keys have a prefix, because they are used together with those of the playground.
func text(key string) string { return texts.Get(keyPrefix + key) }

// keyPrefix begins the keys of the texts in the folder experiments.
const keyPrefix = "x."

// builder makes the files of one language.
type builder struct {
	folder    fs.FS
	lang      string
	templates *template.Template
	files     map[string][]byte
}

// addAll adds all pages and pictures of the builder's language.
func (b *builder) addAll() error {
	b.templates = template.Must(template.New("").Funcs(template.FuncMap{
		"text": text, "address": address, "lang": func() string { return b.lang },
		"otherLanguages": func() []string {
			return slices.DeleteFunc(texts.Codes(), func(code string) bool { return code == b.lang })
		},
	}).Parse(pagesTemplate))
	for _, name := range menu {
		if _, err := b.addExperiment(name, name); err != nil {
			return err
		}
	}
	sections := slices.Clone(papers)
	for i, p := range papers {
		for _, name := range p.sweeps {
			e, err := b.addExperiment(name, p.Name)
			if err != nil {
				return err
			}
			sections[i].Experiments = append(sections[i].Experiments, e)
		}
	}
	if err := b.add("papers", page{Path: "papers", Title: text("papers.title"), About: text("papers.about"), Papers: sections}); err != nil {
		return err
	}
	empty := experiment{Name: menu[0], Own: true, Embedded: true}
	return b.add("figure", page{Path: "experiments/figure", Title: text("nav.experiments"), Embedded: true, Experiment: empty})
}

// addExperiment adds the page and the picture of a sweep. The keys of its texts begin with key.
func (b *builder) addExperiment(name, key string) (experiment, error) {
	script, r, err := read(b.folder, name)
	if err != nil {
		return experiment{}, err
	}
	width := wideWidth
	if len(r.Inputs) > 1 {
		width = besideWidth
	}
	e := experiment{ // package plot escapes all texts
		Name: name, Text: script, Form: template.HTML(plot.Form(r.Sweep)), Advice: template.HTML(plot.AdviceHTML(r)),
		Wide: template.HTML(plot.SVG(r, width)), Narrow: template.HTML(plot.SVG(r, narrowWidth)), Tables: template.HTML(plot.HTML(r)),
	}
	p := page{
		Path: "experiments/" + name, Menu: menu, Experiment: e,
		Title: text(key + ".title"), About: text(key + ".about"), Limits: text(key + ".limits"),
	}
	p.Experiment.Own = true
	b.files[address(b.lang, p.Path)[1:]+".svg"] = []byte(plot.SVG(r, articleWidth))
	if err = b.add("page", p); err == nil && name == menu[0] {
		p.Path = "experiments"
		err = b.add("page", p)
	}
	return e, err
}

// add adds a page that a template makes.
func (b *builder) add(templateName string, p page) error {
	var html bytes.Buffer
	err := b.templates.ExecuteTemplate(&html, templateName, p)
	name := address(b.lang, p.Path)[1:]
	if !strings.Contains(name, "/") {
		name += "/index"
	}
	b.files[name+".html"] = html.Bytes()
	return err
}
