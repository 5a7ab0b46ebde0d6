package why

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"html/template"
	"path"
	"slices"
	"strings"

	"parley/consensus"
	"parley/server/lessons"
	"parley/server/poster"
	"parley/server/raster"
	"parley/web/lesson"
	"parley/web/texts"
)

// The labels of these pages are not in package texts, because every visitor of the playground would then download them.
//
//go:embed pages.html en.txt zh.txt
var embedded embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"say": say, "address": address, "bold": lessons.Bold, "languages": texts.Codes, "join": strings.Join,
	"hasPrefix": strings.HasPrefix, "breakable": breakable,
}).ParseFS(embedded, "pages.html"))

// say returns a label in a language.
func say(lang, key string) string {
	labels, _ := embedded.ReadFile(lang + ".txt")
	_, rest, _ := strings.Cut("\n"+string(labels), "\n"+key+" = ")
	label, _, _ := strings.Cut(rest, "\n")
	return label
}

// address returns the address of a page in a language: /why/wipe or /why/zh/wipe. The overview has the name "".
func address(lang, name string) string {
	if lang == texts.English {
		lang = ""
	}
	return path.Join("/why", lang, name)
}

// head is what the beginning of each HTML page needs.
type head struct{ Lang, Name, Title, About, Picture string }

// pageView is a page in one language.
type pageView struct {
	head
	*Page
	Name         string // the same as in head and in Page
	Answer, Read string
	Notes        map[string][]string // by one of noteNames
	Seen         []moment            // what people saw of a failure, or would see
	First        *run
	Pair         []run // for a failure: the first run and the cure
	Variants     []*run
	Controls     []Link // the rules, options and operations in the playground
	Related      []Link
}

// Site returns the files of all pages by their paths. It does not judge their claims; Check does that.
//
//	why/index.html, why/zh.html            the overview in each language
//	why/words.html, why/zh/words.html      what other systems call each thing
//	why/wipe.html, why/zh/wipe.html        a page
//	why/wipe.png                           what chats show of a link to it
//	why/wipe.run.640.svg                   one of its runs before the figure starts, also 320 pixels wide
func (f *Folder) Site(ctx context.Context) (map[string][]byte, error) {
	site := map[string][]byte{}
	if len(f.Pages) == 0 {
		return site, nil
	}
	for _, lang := range texts.Codes() {
		var views []*pageView
		for _, p := range f.Pages {
			v, err := f.addPage(ctx, site, p, lang)
			if err != nil {
				return nil, fmt.Errorf("make the page %s: %w", address(lang, p.Name), err)
			}
			views = append(views, v)
		}
		if err := f.addLists(site, views, lang); err != nil {
			return nil, err
		}
	}
	return site, nil
}

// addPage adds a page and its pictures.
func (f *Folder) addPage(ctx context.Context, site map[string][]byte, p *Page, lang string) (*pageView, error) {
	l, mistakes := lesson.Parse(p.Name, p.files, lang)
	if len(mistakes) > 0 {
		return nil, mistakes[0]
	}
	if missing := f.missing(p); len(missing) > 0 {
		return nil, errors.New(missing[0])
	}
	file := address(lang, p.Name)[1:]
	v := &pageView{
		head: head{lang, p.Name, l.Text.Title, l.Text.About, "/" + file + ".png"},
		Page: p, Name: p.Name, Answer: l.Text.Learned, Read: l.Text.Read, Notes: p.notes[lang],
	}
	for _, steps := range lessons.StepsByRun(l) {
		r, err := p.play(ctx, l, steps, lang)
		if err == nil {
			err = v.addRun(ctx, site, r)
		}
		if err != nil {
			return nil, err
		}
	}
	for _, line := range v.Notes["seen"] {
		title, text, _ := strings.Cut(line, " | ")
		v.Seen = append(v.Seen, moment{Title: title, Text: lessons.Bold(text)})
	}
	for _, id := range p.Explains {
		label, _ := texts.Translate(lang, labelOf(p.protocol(), id))
		if slices.ContainsFunc(p.protocol().Options, func(o consensus.OptionInfo) bool { return o.Name == id }) {
			label = say(lang, "option") + label // an option and its rule can have the same label
		}
		v.Controls = append(v.Controls, Link{label, v.First.Figure.Playground() + "&show=" + id})
	}
	for _, name := range p.See {
		v.Related = append(v.Related, Link{f.page(name).title(lang), address(lang, name)})
	}
	card, err := poster.Find(ctx, &v.First.script, poster.Options{Lang: lang}, poster.Owner)
	if err != nil {
		return nil, err
	}
	card.Title, card.Description = v.Title, v.About
	if site[file+".png"], err = raster.Card(card, p.title(texts.English)); err != nil {
		return nil, err
	}
	return v, render(site, "page", v.head, v)
}

// title returns the title of a page in a language.
func (p *Page) title(lang string) string {
	l, _ := lesson.Parse(p.Name, p.files, lang)
	return l.Text.Title
}

// addRun gives a run its place on the page, and draws its pictures.
func (v *pageView) addRun(ctx context.Context, site map[string][]byte, r *run) error {
	file := address(v.Lang, v.Name)[1:] + "." + r.Name
	if v.IsFailure() && (v.First == nil || r.Name == cureRun) {
		// The failure and its cure are shown side by side. Their pictures show how they end.
		ended := *r
		ended.Figure.ID += "-end"
		if r.Choices != nil {
			ended.Timeline = append([]moment{r.outcome}, r.Timeline...)
		}
		if err := ended.draw(ctx, site, file+"-end", r.Figure.Until); err != nil {
			return err
		}
		v.Pair, r.Timeline = append(v.Pair, ended), nil
	}
	switch {
	case v.First == nil:
		v.First = r
	case r.Name == cureRun:
		return nil
	default:
		v.Variants = append(v.Variants, r)
	}
	return r.draw(ctx, site, file, r.Figure.From)
}

// addLists adds the overview, and the page with the words of other systems.
func (f *Folder) addLists(site map[string][]byte, views []*pageView, lang string) error {
	type group struct {
		Name  string
		Pages []*pageView
	}
	var groups []group
	for _, name := range append(slices.Clone(readers), "failures") {
		g := group{Name: name}
		for _, v := range views {
			if slices.Contains(v.Readers, name) || v.IsFailure() && name == "failures" {
				g.Pages = append(g.Pages, v)
			}
		}
		groups = append(groups, g)
	}
	overview := head{lang, "", say(lang, "overview"), say(lang, "overview.about"), views[0].Picture}
	if err := render(site, "overview", overview, groups); err != nil {
		return err
	}
	tables, err := f.wordTables(lang)
	if err != nil {
		return fmt.Errorf("read %s: %w", wordsFile, err)
	}
	return render(site, "words", head{lang, "words", say(lang, "words.title"), say(lang, "words.about"), views[0].Picture}, tables)
}

// render adds an HTML page to the site. Its template gets the head, and the content as Body.
func render(site map[string][]byte, templateName string, h head, content any) error {
	var page bytes.Buffer
	err := templates.ExecuteTemplate(&page, templateName, struct {
		head
		Body any
	}{h, content})
	file := address(h.Lang, h.Name)[1:]
	if file == "why" {
		file += "/index"
	}
	site[file+".html"] = page.Bytes()
	return err
}
