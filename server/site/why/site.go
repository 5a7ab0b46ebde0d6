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
	"parley/server/picture/poster"
	"parley/server/picture/raster"
	"parley/server/site/lessons"
	"parley/web/lesson"
	"parley/web/texts"
)

// The labels of these pages are not in package texts, because every visitor of the playground would then download them.
//
//go:embed pages.html en.txt zh.txt
var embedded embed.FS

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"say": pageLabel, "address": pageAddress, "bold": lessons.Bold, "languages": texts.Codes, "join": strings.Join,
	"hasPrefix": strings.HasPrefix, "breakable": withLineBreaks,
}).ParseFS(embedded, "pages.html"))

// pageLabel looks up key in LANG.txt, whose lines are "key = label". It returns "" if the key is missing.
func pageLabel(lang, key string) string {
	labels, _ := embedded.ReadFile(lang + ".txt")
	_, rest, _ := strings.Cut("\n"+string(labels), "\n"+key+" = ")
	label, _, _ := strings.Cut(rest, "\n")
	return label
}

// pageAddress returns the address of a page in a language: /why/wipe or /why/zh/wipe. The overview has the name "".
func pageAddress(lang, name string) string {
	if lang == texts.English {
		lang = ""
	}
	return path.Join("/why", lang, name)
}

// pageHead has the values for the <head> and the <header> of an HTML page.
type pageHead struct{ Lang, Name, Title, Description, PreviewImagePath string }

// pageView is a page in one language.
type pageView struct {
	pageHead
	*Page
	Name                       string // shadows pageHead.Name and Page.Name, so that .Name is not ambiguous
	Conclusion, FurtherReading string
	Notes                      map[string][]string // the key is one of noteNames
	Symptoms                   []timelineItem      // only on a page about a failure
	FirstRun                   *run
	Comparison                 []run // for a failure: the failing run and the cure run, shown side by side
	Variants                   []*run
	PlaygroundLinks            []Link // the rules, options and operations in the playground
	Related                    []Link
}

// BuildSite returns the files of all pages by their paths. It does not check their claims; Check does that.
//
//	why/index.html, why/zh.html            the overview in each language
//	why/words.html, why/zh/words.html      the glossary
//	why/wipe.html, why/zh/wipe.html        a page
//	why/wipe.png                           the preview picture for links to the page
//	why/wipe.run.640.svg                   the placeholder image shown while a figure loads; also as .320.svg
func (f *Folder) BuildSite(ctx context.Context) (map[string][]byte, error) {
	files := map[string][]byte{}
	if len(f.Pages) == 0 {
		return files, nil
	}
	for _, lang := range texts.Codes() {
		var views []*pageView
		for _, p := range f.Pages {
			v, err := f.addPage(ctx, files, p, lang)
			if err != nil {
				return nil, fmt.Errorf("make the page %s: %w", pageAddress(lang, p.Name), err)
			}
			views = append(views, v)
		}
		if err := f.addOverviewAndGlossary(files, views, lang); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// addPage adds a page and its pictures.
func (f *Folder) addPage(ctx context.Context, files map[string][]byte, page *Page, lang string) (*pageView, error) {
	parsed, mistakes := lesson.Parse(page.Name, page.parts, lang)
	if len(mistakes) > 0 {
		return nil, mistakes[0]
	}
	if problems := f.unmetRequirements(page); len(problems) > 0 {
		return nil, errors.New(problems[0])
	}
	basePath := pageAddress(lang, page.Name)[1:]
	view := &pageView{
		pageHead: pageHead{lang, page.Name, parsed.Text.Title, parsed.Text.About, "/" + basePath + ".png"},
		Page:     page, Name: page.Name, Conclusion: parsed.Text.Summary, FurtherReading: parsed.Text.PaperSection,
		Notes: page.notesByLanguage[lang],
	}
	for _, steps := range lessons.StepsByRun(parsed) {
		r, err := page.playRun(ctx, parsed, steps, lang)
		if err == nil {
			err = view.addRun(ctx, files, r)
		}
		if err != nil {
			return nil, err
		}
	}
	view.Symptoms = parseSymptoms(view.Notes["seen"])
	view.PlaygroundLinks = page.playgroundLinks(lang, view.FirstRun.Figure)
	for _, name := range page.RelatedNames {
		view.Related = append(view.Related, Link{f.pageByName(name).title(lang), pageAddress(lang, name)})
	}
	preview, err := view.drawPreview(ctx)
	if err != nil {
		return nil, err
	}
	files[basePath+".png"] = preview
	return view, renderPage(files, "page", view.pageHead, view)
}

// parseSymptoms reads lines of the form "title | text".
func parseSymptoms(lines []string) (symptoms []timelineItem) {
	for _, line := range lines {
		title, text, _ := strings.Cut(line, " | ")
		symptoms = append(symptoms, timelineItem{Title: title, Text: lessons.Bold(text)})
	}
	return symptoms
}

// playgroundLinks returns a link for each rule, option and operation that the page explains. Each link opens the run of
// a figure in the playground.
func (p *Page) playgroundLinks(lang string, f figure) (links []Link) {
	for _, id := range p.Explains {
		label, _ := texts.Translate(lang, controlLabel(p.protocol(), id))
		if slices.ContainsFunc(p.protocol().Options, func(o consensus.OptionInfo) bool { return o.Name == id }) {
			label = pageLabel(lang, "option") + label // an option and its rule can have the same label
		}
		links = append(links, Link{label, f.Playground() + "&show=" + id})
	}
	return links
}

// drawPreview returns the PNG that chats show for a link to the page.
func (v *pageView) drawPreview(ctx context.Context) ([]byte, error) {
	moment, err := poster.FindMoment(ctx, &v.FirstRun.markedScript, poster.Options{Lang: v.Lang}, poster.LocalBudget)
	if err != nil {
		return nil, err
	}
	moment.Title, moment.Description = v.Title, v.Description
	return raster.Card(moment, v.Page.title(texts.English))
}

// title returns the title of a page in a language.
func (p *Page) title(lang string) string {
	l, _ := lesson.Parse(p.Name, p.parts, lang)
	return l.Text.Title
}

// addRun stores the first run in FirstRun and later ones in Variants, and draws their pictures. On a page about a
// failure, the first run is also copied to Comparison, and the cure run (see cureRunName) goes only there.
func (v *pageView) addRun(ctx context.Context, files map[string][]byte, r *run) error {
	basePath := pageAddress(v.Lang, v.Name)[1:] + "." + r.Name
	if v.IsFailure() && (v.FirstRun == nil || r.Name == cureRunName) {
		if err := v.addToComparison(ctx, files, basePath+"-end", *r); err != nil {
			return err
		}
		r.Timeline = nil // the comparison shows it
	}
	switch {
	case v.FirstRun == nil:
		v.FirstRun = r
	case r.Name == cureRunName:
		return nil
	default:
		v.Variants = append(v.Variants, r)
	}
	return r.drawPictures(ctx, files, basePath, r.Figure.From)
}

// addToComparison adds a copy of the failing run or of the cure run to Comparison, with pictures of its end.
func (v *pageView) addToComparison(ctx context.Context, files map[string][]byte, basePath string, r run) error {
	r.Figure.ID += "-end"
	if r.Choices != nil {
		r.Timeline = append([]timelineItem{r.answerItem}, r.Timeline...)
	}
	if err := r.drawPictures(ctx, files, basePath, r.Figure.Until); err != nil {
		return err
	}
	v.Comparison = append(v.Comparison, r)
	return nil
}

// pageGroup is a section of the overview.
type pageGroup struct {
	Name  string
	Pages []*pageView
}

// groupPages returns a group for each of readerGroups, and one for the failures.
func groupPages(views []*pageView) (groups []pageGroup) {
	for _, name := range append(slices.Clone(readerGroups), "failures") {
		g := pageGroup{Name: name}
		for _, v := range views {
			if slices.Contains(v.ReaderGroups, name) || v.IsFailure() && name == "failures" {
				g.Pages = append(g.Pages, v)
			}
		}
		groups = append(groups, g)
	}
	return groups
}

func (f *Folder) addOverviewAndGlossary(files map[string][]byte, views []*pageView, lang string) error {
	imagePath := views[0].PreviewImagePath
	overview := pageHead{lang, "", pageLabel(lang, "overview"), pageLabel(lang, "overview.about"), imagePath}
	if err := renderPage(files, "overview", overview, groupPages(views)); err != nil {
		return err
	}
	tables, err := f.glossaryTables(lang)
	if err != nil {
		return fmt.Errorf("read %s: %w", glossaryFile, err)
	}
	glossary := pageHead{lang, "words", pageLabel(lang, "words.title"), pageLabel(lang, "words.about"), imagePath}
	return renderPage(files, "words", glossary, tables)
}

// renderPage adds an HTML page to the site. Its template gets the head, and the content as Body.
func renderPage(files map[string][]byte, templateName string, h pageHead, content any) error {
	var page bytes.Buffer
	err := templates.ExecuteTemplate(&page, templateName, struct {
		pageHead
		Body any
	}{h, content})
	basePath := pageAddress(h.Lang, h.Name)[1:]
	if basePath == "why" {
		basePath += "/index"
	}
	files[basePath+".html"] = page.Bytes()
	return err
}
