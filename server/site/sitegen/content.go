package sitegen

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"maps"
	"reflect"
	"regexp"
	"slices"

	"parley/web/lesson"
)

// Content holds the sources of pages.
type Content struct {
	Lessons   map[string]lesson.Files // by the names of their folders
	Questions []*Question             // the questions and then the failures, each sorted by Number

	// Quote returns a function of Parley's source as HTML. If it is nil, Build links to the article but leaves out its page.
	Quote func(file, function string) (string, error)

	// Repository is Parley's source tree, which the manual links to. If it is nil, Build indexes the manual but leaves out its pages.
	Repository fs.FS

	// SourceURL is where readers get Parley's source and releases. The manual and the article link to it, unless it is "".
	SourceURL string

	// Postpone, if it is not nil, receives a function that draws a picture, and Build leaves that file out.
	Postpone func(file string, draw func() ([]byte, error))

	own            *Content                // what Add has added; nil if it was not called
	otherQuestions []*Question             // which Questions may refer to, see Add
	otherLessons   map[string]lesson.Files // likewise
	unreadable     []lesson.Diagnostic     // the files that Read has left out
	glossaryText   string                  // the content of glossaryFile
	experiments    fs.FS                   // laid out like content/experiments; nil if there are none
	article        fs.FS                   // laid out like content/article

	courseText, topicsText, systemsText string // content/course.txt and so on
}

// Published returns the content that comes with Parley, given a folder that is laid out like content.Files.
func Published(folder fs.FS) (*Content, error) {
	var problems []error
	sub := func(name string) fs.FS {
		dir, err := fs.Sub(folder, name)
		problems = append(problems, err)
		return dir
	}
	text := func(name string) string {
		data, err := fs.ReadFile(folder, name)
		problems = append(problems, err)
		return string(data)
	}
	c := &Content{
		experiments: sub("experiments"), article: sub("article"),
		courseText: text("course.txt"), topicsText: text("topics.txt"), systemsText: text("systems.txt"),
	}
	lessons, questions := sub("lessons"), sub("questions")
	problems = append(problems, c.read(lessons, ""), c.read(questions, ""))
	for _, mistake := range c.unreadable {
		problems = append(problems, mistake)
	}
	return c, errors.Join(problems...)
}

// ChangedSince returns, for Check, the lessons and questions that old lacks or has in another form.
func (c *Content) ChangedSince(old *Content) *Content {
	changed := &Content{Lessons: maps.Clone(c.Lessons), otherLessons: c.Lessons, otherQuestions: c.Questions, glossaryText: c.glossaryText}
	maps.DeleteFunc(changed.Lessons, func(name string, files lesson.Files) bool { return maps.Equal(files, old.Lessons[name]) })
	isSame := func(q *Question) bool { return reflect.DeepEqual(q, old.question(q.Name)) }
	changed.Questions = slices.DeleteFunc(slices.Clone(c.Questions), isSame)
	return changed
}

// lessonHeading matches a line such as "lesson 4 raft", and captures what precedes the part of the course.
var lessonHeading = regexp.MustCompile(`((?:^|[\r\n])[\t\pZ]*lesson[\t\pZ]+(?:\d+[\t\pZ]+)?)\w+`)

// Add adds an author's lessons and questions to published content. From then on, their questions may refer to those of c,
// and Build leaves out the pages of all other lessons and questions, which the site already has. New lessons move to
// lesson.OwnPart, so that their numbers clash with no others. Add returns the folders and files that replace one of c.
func (c *Content) Add(own *Content) (replaced []string) {
	for _, name := range slices.Sorted(maps.Keys(own.Lessons)) {
		files := maps.Clone(own.Lessons[name])
		if c.Lessons[name] != nil {
			replaced = append(replaced, name)
		} else {
			files["lesson.txt"] = lessonHeading.ReplaceAllString(files["lesson.txt"], "${1}"+lesson.OwnPart)
		}
		c.Lessons[name] = files
	}

	for _, q := range own.Questions {
		if i := slices.Index(c.Questions, c.question(q.Name)); i >= 0 {
			c.Questions[i] = q
			replaced = append(replaced, q.Name+".txt")
			c.glossaryText = cmp.Or(own.glossaryText, c.glossaryText) // the author is editing Parley's own pages
		} else {
			c.Questions = append(c.Questions, q)
		}
	}

	c.own = own
	own.otherQuestions, own.otherLessons = c.Questions, c.Lessons
	return replaced
}

// Check plays all lessons and questions in all languages, and returns their mistakes in the order of files and lines.
// If transcript is not nil, it receives the texts that a reader sees.
func (c *Content) Check(ctx context.Context, transcript io.Writer) []lesson.Diagnostic {
	return slices.Concat(c.unreadable, checkLessons(ctx, c.Lessons, transcript), c.checkExplainedControls(), c.checkQuestions(ctx, transcript))
}
