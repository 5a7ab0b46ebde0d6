package lessons

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/scenario/library"
	"parley/server/poster"
	"parley/server/raster"
	"parley/web/lesson"
	"parley/web/texts"
	"parley/web/view"
)

// Site returns the files that a site has for lessons, by their paths:
//
//	learn/list.en.txt, list.zh.txt     a line for each lesson: its name, its part of the course and its title
//	learn/index.html, learn/zh.html    the catalogue in each language
//	learn/leader-crash.html            the page of a lesson, with its first step in all languages
//	learn/leader-crash.zh.txt          what that page downloads
//	learn/leader-crash.svg, .zh.svg    its picture in each language
//	learn/leader-crash.png             what chats show of a link to it; parley.png is for all other pages
//	learn/leader-crash.first.zh.svg    the cluster at the first step, also first-narrow for phones
//
// index is the site's index.html, of which the pages of lessons are made.
func Site(ctx context.Context, all map[string]lesson.Files, index string) (map[string][]byte, error) {
	site := map[string][]byte{}
	title, about := between(index, "<title>", "</title>"), between(index, `<meta name="description" content="`, `">`)
	card, err := raster.Card(poster.Unknown(title, about), "")
	if err != nil {
		return nil, err
	}
	site["learn/parley.png"] = card
	moments := map[string]string{} // by lesson: its lesson.MomentsFile
	for _, lang := range texts.Codes() {
		course := parse(all, lang)
		for i, l := range course {
			files := all[l.Name]
			if lang == texts.English {
				if moments[l.Name], err = addPages(ctx, site, l, index, files); err != nil {
					return nil, fmt.Errorf("make the page of the lesson %s: %w", l.Name, err)
				}
			}
			bundle := lesson.Files{lang + ".txt": files[l.Text.File], lesson.MomentsFile: moments[l.Name]}
			for name, text := range files {
				if !slices.Contains(files.Languages(), strings.TrimSuffix(name, ".txt")) {
					bundle[name] = text
				}
			}
			if i+1 < len(course) {
				bundle[lesson.NextFile] = course[i+1].Name + "\n" + course[i+1].Text.Title
			}
			site["learn/"+l.Name+"."+lang+".txt"] = []byte(lesson.Bundle(bundle))
		}
		list := ""
		for _, l := range course {
			list += l.Name + " " + l.Part + " " + l.Text.Title + "\n"
		}
		site["learn/list."+lang+".txt"] = []byte(list)
		page, err := catalogue(course, lang)
		if err != nil {
			return nil, err
		}
		name := "index"
		if lang != texts.English {
			name = lang
		}
		site["learn/"+name+".html"] = page
	}
	return site, nil
}

// parse returns the lessons in a language, in the order of the course. It leaves out lessons that cannot be parsed;
// Check reports their mistakes.
func parse(all map[string]lesson.Files, lang string) (course []*lesson.Lesson) {
	for _, name := range Names(all) {
		if l, problems := lesson.Parse(name, all[name], lang); len(problems) == 0 && len(l.Steps) > 0 {
			course = append(course, l)
		}
	}
	slices.SortStableFunc(course, func(a, b *lesson.Lesson) int {
		return cmp.Or(slices.Index(lesson.Parts, a.Part)-slices.Index(lesson.Parts, b.Part), a.Number-b.Number)
	})
	return course
}

// addPages adds the page of a lesson and its pictures in all languages. It returns the lesson's lesson.MomentsFile.
func addPages(ctx context.Context, site map[string][]byte, l *lesson.Lesson, index string, files lesson.Files) (moments string, err error) {
	name := "learn/" + l.Name
	runs := lessonRuns{lesson: l, files: files, runs: map[string]*poster.Run{}}
	for i := range l.Steps {
		if s := &l.Steps[i]; s.Kind == lesson.Predict {
			_, places, err := runs.until(ctx, i)
			if err != nil {
				return "", err
			}
			if len(places) > 0 {
				moments += s.Run + " " + scenario.FormatSpan(places[len(places)-1].At) + "\n"
			}
		}
	}
	if err := addCover(ctx, site, name, &runs); err != nil {
		return "", err
	}
	r, places, err := runs.until(ctx, 0)
	if err != nil {
		return "", err
	}
	for _, lang := range texts.Codes() {
		for _, size := range firstStepSizes {
			site[name+".first"+size.name+"."+lang+".svg"] = r.Ring(lastPlace(r, places, 0), lang, l.Steps[0].Plain, size.width, size.height)
		}
	}
	site[name+".html"], err = pageOf(l, index, files, r, places)
	return moments, err
}

// addCover adds the pictures that represent a lesson in the catalogue and in chats.
func addCover(ctx context.Context, site map[string][]byte, name string, runs *lessonRuns) error {
	l := runs.lesson
	step := coverStep(l)
	r, places, err := runs.until(ctx, step)
	if err != nil {
		return err
	}
	at, plain := lastPlace(r, places, 0), l.Steps[step].Plain
	if l.Steps[step].Kind == lesson.Do { // a little later, the messages have left the nodes and do not cover them
		at = lastPlace(r, places, 4*consensus.Millisecond)
	}
	for _, lang := range texts.Codes() {
		file := name + "." + lang + ".svg"
		if lang == texts.English {
			file = name + ".svg"
		}
		site[file] = r.Ring(at, lang, plain, poster.Width, poster.Height)
	}
	card := r.Moment(at, l.Text.Title, l.Text.About)
	card.Scene.Plain, card.Scene.Staged = plain, true
	site[name+".png"], err = raster.Card(card, "")
	return err
}

// lastPlace returns the moment some time after the last of the places, or the beginning if there is none.
func lastPlace(r *poster.Run, places []lesson.Place, after consensus.Duration) view.Cursor {
	if len(places) == 0 {
		return view.Cursor{}
	}
	return r.View.Moment(places[len(places)-1].At + after)
}

// Bold returns a text as HTML, with its **bold** words.
func Bold(text string) template.HTML {
	var b strings.Builder
	for i, part := range strings.Split(template.HTMLEscapeString(text), "**") {
		if i%2 == 1 {
			part = `<span class="bold">` + part + `</span>`
		}
		b.WriteString(part)
	}
	return template.HTML(b.String())
}

// firstStepSizes are the sizes of the picture of the first step: for a laptop and for a phone.
var firstStepSizes = []struct {
	name          string
	width, height float64
}{{"", 960, 600}, {"-narrow", 390, 226}}

// pageOf returns the page of a lesson: index.html with the title and the first step of the lesson. The page has these
// texts in all languages, and the style sheet shows only the reader's language. So the page is right before any script
// runs.
func pageOf(l *lesson.Lesson, index string, files lesson.Files, r *poster.Run, places []lesson.Place) ([]byte, error) {
	type version struct {
		Lang, Number, Title string
		Paragraphs          []template.HTML
	}
	var versions []version
	titles := map[string]string{}
	for _, lang := range texts.Codes() {
		translated, _ := lesson.Parse(l.Name, files, lang)
		fill := func(text string) string {
			if len(places) == 0 {
				return lesson.BlankPlaceholders(text)
			}
			v := lesson.ValuesAt(&r.View, translated.Steps, places, 0, false)
			text, _ = v.Fill(text)
			return text
		}
		entry := version{Lang: lang, Number: numberLabel(translated, lang), Title: strings.ReplaceAll(fill(translated.Steps[0].Text.Title), "**", "")}
		for _, p := range translated.Steps[0].Text.Paragraphs {
			entry.Paragraphs = append(entry.Paragraphs, Bold(fill(p)))
		}
		versions, titles[lang] = append(versions, entry), translated.Text.Title
	}
	var card bytes.Buffer
	task := l.Steps[0].Kind == lesson.Do // a task hides the buttons, since continuing would give the answer away
	if err := templates.ExecuteTemplate(&card, "card", map[string]any{"Versions": versions, "Task": task}); err != nil {
		return nil, err
	}
	return adaptIndex(index, l, card.String(), titles, task)
}

// adaptIndex turns index.html into the page of a lesson. card is the HTML of its first step, and titles are its titles by
// language.
func adaptIndex(index string, l *lesson.Lesson, card string, titles map[string]string, task bool) ([]byte, error) {
	escape := template.HTMLEscapeString
	page := translatable.ReplaceAllStringFunc(index, func(element string) string {
		m := translatable.FindStringSubmatch(element)
		return m[1] + m[3] + ">" + inAllLanguages(func(lang string) string { return say(lang, m[2]) })
	})
	picture := ""
	for _, lang := range texts.Codes() {
		for _, size := range firstStepSizes {
			picture += "--" + lang + size.name + ":url(/learn/" + l.Name + ".first" + size.name + "." + lang + ".svg);"
		}
	}
	for _, change := range [][2]string{
		{between(page, "<title>", "</title>"), escape(l.Text.Title) + " · Parley"},
		{between(page, `<meta name="description" content="`, `">`), escape(l.Text.About)},
		{`"/learn/parley.png"`, `"/learn/` + l.Name + `.png"`},
		{`<script src=`, `<meta name="parley-lesson" content="` + l.Name + `" data-task="` + strconv.FormatBool(task) + `">` + "\n    <script src="},
		{`data-mode=""`, `data-lesson data-mode="lesson"`},
		{between(page, `<p class="headline" id="headline"`, `</p>`), ">" + inAllLanguages(func(lang string) string { return titles[lang] })},
		{`<aside class="panels"`, card + `<aside class="panels"`},
		{between(page, `<div id="ring" class="surface" tabindex="-1">`, `</div>`), `<i class="static first" style="` + picture + `"></i>`},
	} {
		if change[0] == "" || !strings.Contains(page, change[0]) {
			return nil, fmt.Errorf("make the page of a lesson: index.html has no %q", change[1])
		}
		page = strings.ReplaceAll(page, change[0], change[1])
	}
	return []byte(page), nil
}

// translatable finds the elements of index.html whose texts boot.js translates.
var translatable = regexp.MustCompile(`(<[a-z][^>]*) data-text="([^"]+)"([^>]*)>[^<]*`)

// inAllLanguages returns HTML with a text in all languages. The style sheet shows one of them.
func inAllLanguages(text func(lang string) string) (all string) {
	for _, lang := range texts.Codes() {
		all += `<span data-in="` + lang + `">` + template.HTMLEscapeString(text(lang)) + "</span>"
	}
	return all
}

// numberLabel returns "Lesson 7 · Raft".
func numberLabel(l *lesson.Lesson, lang string) string {
	key := "learn.lesson"
	if l.Challenge {
		key = "learn.challenge"
	}
	return say(lang, key, "n", l.Number, "part", say(lang, "learn.part."+l.Part))
}

// between returns the part of text that follows before and ends at after.
func between(text, before, after string) string {
	_, rest, _ := strings.Cut(text, before)
	inside, _, _ := strings.Cut(rest, after)
	return inside
}

// coverStep returns the step whose picture shows what the lesson is about: the first question, or else the
// second step.
func coverStep(l *lesson.Lesson) int {
	step := slices.IndexFunc(l.Steps, func(s lesson.Step) bool { return s.Kind == lesson.Predict })
	return max(step, min(1, len(l.Steps)-1), 0)
}

// lessonRuns are the runs of a lesson, by name. Each is played once.
type lessonRuns struct {
	lesson *lesson.Lesson
	files  lesson.Files
	runs   map[string]*poster.Run
}

// until returns the run of a step, and the places of the run's steps up to this one.
func (p *lessonRuns) until(ctx context.Context, step int) (*poster.Run, []lesson.Place, error) {
	steps := p.lesson.Steps
	name := steps[step].Run
	text := p.files[name+".txt"]
	end := lesson.ScriptLength(text)
	if p.runs[name] == nil {
		script, err := scenario.ParseFor(text, registry.Known())
		if err != nil {
			return nil, nil, err
		}
		if p.runs[name], err = Play(ctx, script, end); err != nil {
			return nil, nil, err
		}
	}
	r, first := p.runs[name], step
	for first > 0 && steps[first-1].Run == name {
		first--
	}
	places, _ := lesson.Locate(steps[first:step+1], &r.View, end)
	return r, places, nil
}

//go:embed pages.html
var pagesTemplate string

var templates = template.Must(template.New("").Funcs(template.FuncMap{
	"say": say, "translate": translate, "name": func(lang string) string { return languageNames[lang] },
}).Parse(pagesTemplate))

// languageNames are the names of the languages, each in its own language.
var languageNames = map[string]string{"en": "English", "zh": "中文"}

// say returns a text of the page in a language, or the key if there is no such text. The values are pairs of a name and
// what replaces {name}.
func say(lang, key string, values ...any) string {
	_, rest, found := strings.Cut("\n"+texts.File(lang), "\n"+key+" = ")
	if !found {
		return key
	}
	text, _, _ := strings.Cut(rest, "\n")
	args := make([]string, len(values))
	for i, v := range values {
		args[i] = fmt.Sprint(v)
	}
	return texts.Fill(text, args...)
}

// translate returns the title of a scenario in a language.
func translate(lang, english string) string {
	title, _ := texts.Translate(lang, english)
	return title
}

// catalogue returns the page that lists all lessons and scenarios.
func catalogue(course []*lesson.Lesson, lang string) ([]byte, error) {
	type part struct {
		Name    string
		Lessons []*lesson.Lesson
	}
	var parts []part
	for _, l := range course {
		if n := len(parts); n == 0 || parts[n-1].Name != l.Part {
			parts = append(parts, part{Name: l.Part})
		}
		last := &parts[len(parts)-1]
		last.Lessons = append(last.Lessons, l)
	}
	var page bytes.Buffer
	err := templates.ExecuteTemplate(&page, "catalogue", map[string]any{
		"Lang": lang, "Languages": texts.Codes(), "Parts": parts, "Scenarios": library.All(),
	})
	return page.Bytes(), err
}
