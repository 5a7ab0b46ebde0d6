package sitegen

import (
	"context"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	"parley/server/picture/raster"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

// addLessons adds these files:
//
//	learn/list.en.txt, list.zh.txt     a line for each lesson: its name, its part of the course and its title
//	learn/leader-crash.html            the page of a lesson, with its first step in all languages
//	learn/leader-crash.zh.txt          the texts and scripts that this page downloads
//	learn/leader-crash.svg, .zh.svg    its picture in each language
//	learn/leader-crash.start.zh.svg    its poster in an article: the first step, because a later one may give away an answer
//	learn/leader-crash.png             its link preview; parley.png is the preview of all other pages
//	learn/leader-crash.first.zh.svg    the stage at the first step; also first-narrow for phones, first-logs and so on
func (b *builder) addLessons(ctx context.Context, indexHTML string) (err error) {
	isEnglish := b.code == texts.English // the files that all languages share are added once, with the English ones
	if isEnglish {
		title := between(indexHTML, "<title>", "</title>")
		about := between(indexHTML, `<meta name="description" content="`, `">`)
		if b.files["learn/parley.png"], err = raster.Card(poster.PlaceholderMoment(title, about), ""); err != nil {
			return err
		}
	}

	course, list := b.parseCourse(b.code), ""
	for i, l := range course {
		files := b.Lessons[l.Name]
		needsPage := b.own == nil || b.own.Lessons[l.Name] != nil
		if isEnglish && needsPage {
			if b.moments[l.Name], err = Moments(ctx, l, files); err == nil {
				err = b.addLessonPage(ctx, newLessonRuns(l, files), indexHTML)
			}
			if err != nil {
				return fmt.Errorf("make the page of the lesson %s: %w", l.Name, err)
			}
		}
		if needsPage {
			b.files["learn/"+l.Name+"."+b.code+".txt"] = b.bundleLesson(l, files, course[i+1:])
		}

		b.items = append(b.items, item{
			Kind: lessonKind(l), Name: l.Name, Title: l.Text.Title, About: l.Text.About, Address: fileAddress("learn/" + l.Name),
			Keywords: strings.Join([]string{
				l.Name, l.Text.Keywords, b.lang.Get("learn.part."+l.Part) + " " + l.Text.Title, strings.Join(boldWords(files[l.Text.File]), " "),
			}, ","),
			Headings: stepHeadings(l),
		})
		list += l.Name + " " + l.Part + " " + l.Text.Title + "\n"
	}

	b.files["learn/list."+b.code+".txt"] = []byte(list)
	if b.own != nil || len(course) == 0 {
		return nil
	}
	return b.addPractice(indexHTML)
}

// stepHeadings returns the headings of a lesson's steps as plain text, one on each line.
func stepHeadings(l *lesson.Lesson) string {
	var headings []string
	for _, step := range l.Steps {
		headings = append(headings, texts.Plain(lesson.BlankPlaceholders(step.Text.Title)))
	}
	return strings.Join(headings, "\n")
}

// bundleLesson returns the file that the page of a lesson downloads.
func (b *builder) bundleLesson(l *lesson.Lesson, files lesson.Files, laterLessons []*lesson.Lesson) []byte {
	text := files[l.Text.File]
	bundle := lesson.Files{b.code + ".txt": text, lesson.MomentsFile: b.moments[l.Name], lesson.TermsFile: b.termsFile(text)}
	for name, text := range files { // add the files that all languages share
		if !slices.Contains(files.Languages(), strings.TrimSuffix(name, ".txt")) {
			bundle[name] = text
		}
	}
	if len(l.Breaks) > 0 {
		bundle[lesson.BreaksFile] = b.breaksFile(l)
	}
	if len(laterLessons) > 0 {
		next := laterLessons[0]
		bundle[lesson.NextFile] = next.Name + "\n" + next.Text.Title
	}
	if next := b.after(lessonKind(l), l.Name); !next.IsLesson {
		bundle[lesson.ExitFile] = strings.TrimPrefix(next.Address, fileAddress("")) + "\n" + next.Text
	}
	return []byte(lesson.Bundle(bundle))
}

// addLessonPage adds the page of a lesson and its pictures in all languages.
func (b *builder) addLessonPage(ctx context.Context, runs *lessonRuns, indexHTML string) error {
	l := runs.lesson
	basePath := "learn/" + l.Name
	if err := b.addCover(ctx, basePath, runs); err != nil {
		return err
	}

	r, places, err := runs.locateUpTo(ctx, 0)
	if err != nil {
		return err
	}

	first := &l.Steps[0]
	s := scene.Still(&r.View, cursorAfter(r, places, 0))
	s.Stage = first.Stage
	s.Simplified = first.Simplified
	s.HidesOverrides = first.Kind != lesson.Do
	s.Quorums = first.Quorums
	s.Pointer = first.Pointer

	surfaces, _ := lessonLayout(first)
	for _, lang := range texts.Codes() {
		b.addStill(basePath+".start."+lang+".svg", lang, "ring", s, poster.Width, poster.Height)
		for _, surface := range surfaces {
			for i, size := range surface.sizes {
				b.addStill(surface.posterFile(l.Name, screenSuffixes[i], lang), lang, surface.picture, s, size[0], size[1])
			}
		}
	}

	b.files[basePath+".html"], err = b.lessonPage(l, indexHTML, runs.files, r, places)
	return err
}

// addCover adds the pictures that represent a lesson in the library and in link previews.
func (b *builder) addCover(ctx context.Context, basePath string, runs *lessonRuns) error {
	l := runs.lesson
	step := coverStep(l)
	r, places, err := runs.locateUpTo(ctx, step)
	if err != nil {
		return err
	}

	cover, delay := &l.Steps[step], consensus.Duration(0)
	if cover.Kind == lesson.Do {
		delay = 4 * consensus.Millisecond // by then the messages no longer hide the nodes in the picture
	} else if last := len(places) - 1; cover.IsCover && last >= 0 {
		delay = places[last].End - places[last].Start
	}

	r.View.SetLanguage(texts.For(texts.English))
	preview := r.Moment(cursorAfter(r, places, delay), l.Text.Title, l.Text.About)
	if slices.Contains(cover.VisiblePanels, "large-logs") {
		preview.Part = "logs"
	}
	s := &preview.Scene
	s.Stage = cover.Stage
	s.Simplified = cover.Simplified
	s.HidesOverrides = true
	s.Quorums = cover.Quorums
	s.Pointer = cover.Pointer

	for _, lang := range texts.Codes() {
		file := basePath + "." + lang + ".svg"
		if lang == texts.English {
			file = basePath + ".svg"
		}
		b.addStill(file, lang, preview.Part, *s, poster.Width, poster.Height)
	}

	// The pictures share one run and may be drawn later, in any order. So each sets its language when it is drawn.
	return b.addPicture(basePath+".png", func() ([]byte, error) {
		r.View.SetLanguage(texts.For(texts.English))
		return raster.Card(preview, "")
	})
}

// addStill adds one of scene.Pictures as SVG.
func (b *builder) addStill(file, lang, picture string, s view.Scene, w, h float64) {
	_ = b.addPicture(file, func() ([]byte, error) { // which cannot fail
		s.Run.SetLanguage(texts.For(lang))
		document := display.Document{Title: s.Run.Protocol.Title, Description: narrate.Headline(s.Run, s.Cursor)}
		return scene.SVG(picture, s, w, h, document), nil
	})
}

// cursorAfter returns the moment that is delay after the start of the last step in places. Without places, it returns the
// beginning of the run.
func cursorAfter(r *poster.Run, places []lesson.Place, delay consensus.Duration) view.Cursor {
	if len(places) == 0 {
		return view.Cursor{}
	}
	return r.View.CursorAt(places[len(places)-1].Start + delay)
}

// screenSuffixes distinguish the posters for a laptop and for a phone, in file names and CSS classes.
var screenSuffixes = [2]string{"", "-narrow"}

// lessonSurface is an element of a lesson's page that shows a poster of the first step until the program runs.
type lessonSurface struct {
	id      string
	picture string        // one of scene.Pictures
	sizes   [2][2]float64 // its typical width and height in CSS pixels, in the order of screenSuffixes
}

func (s lessonSurface) posterFile(lessonName, screenSuffix, lang string) string {
	return "learn/" + lessonName + ".first" + strings.TrimSuffix("-"+s.id, "-ring") + screenSuffix + "." + lang + ".svg"
}

// lessonLayout returns the surfaces of a step as lesson.css lays them out, and the value of html[data-fold] that selects
// this layout.
func lessonLayout(step *lesson.Step) (surfaces []lessonSurface, folds string) {
	type sizes = [2][2]float64
	stage := lessonSurface{"ring", "ring", sizes{{960, 600}, {390, 254}}}
	switch {
	case slices.Contains(step.VisiblePanels, lesson.Board): // only the program draws it
		return nil, "panels logs timeline"
	case slices.Contains(step.VisiblePanels, lesson.LargeLogs):
		stage.sizes[0], folds = [2]float64{392, 600}, "panels ring"
		surfaces = []lessonSurface{{"logs", "logs", sizes{{588, 533}, {390, 226}}}}
	case slices.Contains(step.VisiblePanels, "logs"):
		stage.sizes, folds = sizes{{608, 600}, {390, 184}}, "panels"
		surfaces = []lessonSurface{{"logs", "logs", sizes{{372, 533}, {390, 113}}}}
	default:
		folds = "panels logs"
	}
	if !slices.Contains(step.VisiblePanels, "timeline") {
		return append(surfaces, stage), folds + " timeline"
	}
	stage.sizes[0][1], stage.sizes[1][1] = 400, 184
	return append(surfaces, stage, lessonSurface{"timeline", "timeline", sizes{{960, 200}, {390, 113}}}), folds
}

// lessonPage returns index.html with the title and the first step of the lesson. The page has these
// texts in all languages, and the style sheet shows only the reader's language. So the page is in the right language
// even before any JavaScript runs.
func (b *builder) lessonPage(l *lesson.Lesson, indexHTML string, files lesson.Files, r *poster.Run, places []lesson.Place) ([]byte, error) {
	var versions []firstStepText
	titleByLanguage := map[string]string{}
	for _, lang := range texts.Codes() {
		translated, _ := lesson.Parse(l.Name, files, lang)
		versions = append(versions, newFirstStepText(translated, texts.For(lang), r, places))
		titleByLanguage[lang] = translated.Text.Title
	}
	isTask := l.Steps[0].Kind == lesson.Do // a task hides the buttons, because continuing would reveal the answer
	card, err := b.render("card", map[string]any{"Versions": versions, "Task": isTask})
	if err != nil {
		return nil, err
	}
	if indexHTML, err = withHeader(indexHTML, sectionOf(l.Part)); err != nil {
		return nil, err
	}
	return adaptIndex(indexHTML, l, card, titleByLanguage, isTask)
}

// firstStepText is the first step of a lesson in one language, for the template "card".
type firstStepText struct {
	Lang           *texts.Language
	Heading, Title string
	Paragraphs     []template.HTML
}

// newFirstStepText fills the placeholders of the first step with the values of the run.
func newFirstStepText(l *lesson.Lesson, lang *texts.Language, r *poster.Run, places []lesson.Place) firstStepText {
	fill := func(text string) string {
		if len(places) == 0 {
			return lesson.BlankPlaceholders(text)
		}
		r.View.SetLanguage(lang)
		v := lesson.ValuesAt(&r.View, l.Steps, places, 0, beforeAnswer)
		text, _ = v.Fill(text)
		return text
	}
	title := texts.Plain(fill(l.Steps[0].Text.Title))
	step := firstStepText{Lang: lang, Heading: l.Heading(lang), Title: title}
	for _, p := range l.Steps[0].Text.Paragraphs {
		step.Paragraphs = append(step.Paragraphs, bold(fill(p)))
	}
	return step
}

// adaptIndex turns index.html into the page of a lesson. card is the HTML of the first step.
func adaptIndex(indexHTML string, l *lesson.Lesson, card string, titleByLanguage map[string]string, isTask bool) ([]byte, error) {
	page := translateElements(indexHTML)
	surfaces, folds := lessonLayout(&l.Steps[0])
	meta := `content="` + l.Name + `" data-steps="` + strconv.Itoa(len(l.Steps)) +
		`" data-task="` + strconv.FormatBool(isTask) + `" data-fold="` + folds + `"`
	changes := [][2]string{{`"/learn/parley.png"`, `"/learn/` + l.Name + `.png"`}, {`</main>`, card + `</main>`}}
	for _, s := range surfaces {
		start := `<div id="` + s.id + `"`
		start += between(page, start, ">") + ">"
		changes = append(changes, [2]string{start + between(page, start, "</div>"), start + s.posterHTML(l.Name)})
	}
	if surfaces == nil { // hides the playground's ring, and tells boot.js that there is no picture to preload
		meta += " data-board"
		changes = append(changes, [2]string{`<div id="app"`, `<div id="app" data-board`})
	}
	if role := l.Steps[0].LogsRole(); role != "" && !isTask {
		changes = append(changes, [2]string{`<div id="app"`, `<div id="app" data-logs="` + role + `"`})
	}
	if slices.Contains(l.Steps[0].VisiblePanels, lesson.Options) { // so that the picture stays in place when they appear
		changes = append(changes, [2]string{`<div class="rings"`, `<div class="rings" data-below-options`})
	}
	return playerPage(page, func(lang string) string { return titleByLanguage[lang] }, l.Text.About, meta, changes)
}

// playerPage gives index.html the layout of the lesson player, and then makes more replacements. meta has the attributes
// of the element that tells boot.js what to open.
func playerPage(page string, title func(lang string) string, about, meta string, more [][2]string) ([]byte, error) {
	changes := [][2]string{
		{between(page, "<title>", "</title>"), template.HTMLEscapeString(title(texts.English)) + " · Parley"},
		{between(page, `<meta name="description" content="`, `">`), template.HTMLEscapeString(about)},
		{`<meta name="viewport"`, `<meta name="parley-lesson" ` + meta + ">\n    " + `<meta name="viewport"`},
		{`data-mode=""`, `data-lesson data-mode="lesson"`},
		{between(page, `<h1 class="headline" id="headline"`, `</h1>`), ">" + inAllLanguages(title)},
		{` data-side-panel="data-side-panel"`, ""},
	}
	for _, change := range append(changes, more...) {
		original, replacement := change[0], change[1]
		if original == "" || !strings.Contains(page, original) {
			return nil, fmt.Errorf("make the page of a lesson: index.html has no %q", replacement)
		}
		page = strings.ReplaceAll(page, original, replacement)
	}
	return []byte(page), nil
}

// posterHTML returns the elements that show the surface at the first step of a lesson, one for each language and
// size. The style sheet hides all but one, and browsers load only its picture.
func (s lessonSurface) posterHTML(lessonName string) (html string) {
	for _, lang := range texts.Codes() {
		html += `<span data-in="` + lang + `">`
		for _, suffix := range screenSuffixes {
			picture := fileAddress(s.posterFile(lessonName, suffix, lang))
			html += `<i class="static first` + suffix + `" style="background-image:url(` + picture + `)"></i>`
		}
		html += `</span>`
	}
	return html
}

// translateElements gives each translatableElement its text in all languages.
func translateElements(indexHTML string) string {
	return translatableElement.ReplaceAllStringFunc(indexHTML, func(element string) string {
		m := translatableElement.FindStringSubmatch(element)
		tagStart, key, otherAttributes := m[1], m[2], m[3]
		return tagStart + otherAttributes + ">" + inAllLanguages(func(lang string) string { return texts.For(lang).Get(key) })
	})
}

// translatableElement matches the elements of index.html whose texts boot.js translates.
var translatableElement = regexp.MustCompile(`(<[a-z][^>]*) data-text="([^"]+)"([^>]*)>[^<]*`)

// inAllLanguages returns HTML with a text in all languages. The style sheet shows one of them.
func inAllLanguages(text func(lang string) string) (all string) {
	for _, lang := range texts.Codes() {
		all += `<span data-in="` + lang + `">` + template.HTMLEscapeString(text(lang)) + "</span>"
	}
	return all
}

// between returns the part of text between the first prefix and the next suffix.
func between(text, prefix, suffix string) string {
	_, rest, _ := strings.Cut(text, prefix)
	inside, _, _ := strings.Cut(rest, suffix)
	return inside
}

// coverStep returns the index of the step whose picture shows what the lesson is about. Unless the lesson names
// one, that is the first question, but no earlier than the second step, if there is one.
func coverStep(l *lesson.Lesson) int {
	if step := slices.IndexFunc(l.Steps, func(s lesson.Step) bool { return s.IsCover }); step >= 0 {
		return step
	}
	step := slices.IndexFunc(l.Steps, func(s lesson.Step) bool { return s.Kind == lesson.Predict })
	return max(step, min(1, len(l.Steps)-1), 0)
}

// lessonRuns caches the runs of a lesson, so that each is played only once.
type lessonRuns struct {
	lesson    *lesson.Lesson
	files     lesson.Files
	runByName map[string]*poster.Run
}

func newLessonRuns(l *lesson.Lesson, files lesson.Files) *lessonRuns {
	return &lessonRuns{lesson: l, files: files, runByName: map[string]*poster.Run{}}
}

// locateUpTo returns the run of a step, and the places (times) of that run's steps, up to and including the given step.
func (lr *lessonRuns) locateUpTo(ctx context.Context, step int) (*poster.Run, []lesson.Place, error) {
	steps := lr.lesson.Steps
	name := steps[step].Run
	text := lr.files[name+".txt"]
	end := lesson.ScriptLength(text)
	if lr.runByName[name] == nil {
		script, err := scenario.ParseFor(text, catalog.Known())
		if err != nil {
			return nil, nil, err
		}
		if lr.runByName[name], err = play(ctx, script, end); err != nil {
			return nil, nil, err
		}
	}
	r := lr.runByName[name]
	firstStep := step
	for firstStep > 0 && steps[firstStep-1].Run == name {
		firstStep--
	}
	places, _ := lesson.Locate(steps[firstStep:step+1], &r.View, end)
	return r, places, nil
}

// Moments plays the runs of a lesson, and returns the content of its lesson.MomentsFile: a line for each step, with the
// name of its run, its start, its end and the number of its right answer.
func Moments(ctx context.Context, l *lesson.Lesson, files lesson.Files) (moments string, err error) {
	steps, runs := l.Steps, newLessonRuns(l, files)
	for i, step := range steps {
		if isLastOfRun := i+1 == len(steps) || steps[i+1].Run != step.Run; !isLastOfRun {
			continue
		}
		_, places, err := runs.locateUpTo(ctx, i)
		if err != nil {
			return "", err
		}
		firstStep := i
		for firstStep > 0 && steps[firstStep-1].Run == step.Run {
			firstStep--
		}
		for n, place := range places {
			right := slices.IndexFunc(steps[firstStep+n].Text.Answers, func(a lesson.AnswerText) bool { return a.Key == place.RightKey })
			moments += fmt.Sprintln(step.Run, scenario.FormatSpan(place.Start), scenario.FormatSpan(place.End), right+1)
		}
	}
	return moments, nil
}
