package sitegen

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/internal/stray"
	"parley/internal/textfile"
	"parley/web/lesson"
)

// contentFile is a question, or one file of a lesson. Ours have up to 12 kB.
var contentFile = textfile.Kind{Name: "a file of a lesson or a question", BytesMax: 1 << 20}

// ErrNoLessons means that a folder has neither lessons nor questions.
var ErrNoLessons = errors.New("no lesson.txt in this directory or its subdirectories")

// Read returns the lessons and questions in a folder and its subfolders. If the folder itself is a single lesson, that
// lesson is named rootName. A file that cannot be read is a mistake for [Content.Check], and its lesson or question is left out.
func Read(dir fs.FS, rootName string) (*Content, error) {
	c := new(Content)
	err := c.read(dir, rootName)
	if err == nil && len(c.Lessons)+len(c.Questions)+len(c.unreadable) == 0 {
		err = ErrNoLessons
	}
	return c, err
}

func (c *Content) read(dir fs.FS, rootName string) error {
	if c.Lessons == nil {
		c.Lessons = map[string]lesson.Files{}
	}

	var files []string
	err := fs.WalkDir(stray.Hide(dir), ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && !d.IsDir() && path.Ext(file) == ".txt" {
			files = append(files, file)
		}
		return err
	})

	isInLesson := map[string]bool{}
	for _, file := range files {
		if path.Base(file) == lesson.StepsFile {
			for _, own := range c.readLesson(dir, path.Dir(file), rootName) {
				isInLesson[own] = true
			}
		}
	}

	var glossaries []string
	for _, file := range files {
		switch {
		case isInLesson[file]:
		case path.Base(file) == glossaryFile:
			glossaries = append(glossaries, file)
		default:
			c.readQuestion(dir, file)
		}
	}
	slices.SortStableFunc(c.Questions, func(a, b *Question) int { return cmp.Or(a.sortGroup()-b.sortGroup(), a.Number-b.Number) })

	if len(c.Lessons)+len(c.Questions) > 0 { // otherwise the folder serves another purpose
		for _, file := range glossaries {
			text, err := readText(dir, file)
			c.glossaryText = text
			c.noteUnreadable(file, err)
		}
	}
	return err
}

// readLesson reads the lesson in a folder, and returns the paths of its files. Notes and other files stay unread.
func (c *Content) readLesson(dir fs.FS, folder, rootName string) (paths []string) {
	name := folder
	if folder == "." {
		name = rootName
	}
	files, isWhole := lesson.Files{}, true
	read := func(file string) {
		text, err := readText(dir, path.Join(folder, file))
		files[file] = text
		paths = append(paths, path.Join(folder, file))
		c.noteUnreadable(path.Join(name, file), err)
		isWhole = isWhole && err == nil
	}

	read(lesson.StepsFile)
	isNamed := map[string]bool{"run": true} // the steps name their other runs
	for _, line := range scenario.Lines(files[lesson.StepsFile]) {
		if word, rest := scenario.CutWord(scenario.PlainSpaces(line)); word == "run" {
			isNamed[strings.TrimSuffix(rest, ".txt")] = true
		}
	}

	entries, _ := fs.ReadDir(stray.Hide(dir), folder) // the caller has listed it
	for _, e := range entries {
		stem, isText := strings.CutSuffix(e.Name(), ".txt")
		isLanguage := len(stem) == len("en")
		if isText && e.Name() != lesson.StepsFile && e.Name() != glossaryFile && (isLanguage || isNamed[stem]) {
			read(e.Name())
		}
	}

	if isWhole {
		c.Lessons[name] = files
	}
	return paths
}

// stepsPart matches the line that makes a file a question.
var stepsPart = regexp.MustCompile(`[\r\n]===[\t\pZ]+lesson\.txt`)

// readQuestion adds a file if it is a question. Only its text can tell, so other files are read up to the limit, but not kept.
func (c *Content) readQuestion(dir fs.FS, file string) {
	text, err := readText(dir, file)
	isKnown := err == nil || errors.Is(err, textfile.ErrTooLarge) || errors.Is(err, textfile.ErrNotText)
	if isKnown && !stepsPart.MatchString("\n"+strings.ReplaceAll(text, "\x00", "")) { // UTF-16 without a mark has zeros
		return
	}

	c.noteUnreadable(file, err)
	if err == nil {
		c.Questions = append(c.Questions, parseQuestion(strings.TrimSuffix(path.Base(file), ".txt"), text))
	}
}

func readText(dir fs.FS, file string) (string, error) {
	f, err := dir.Open(file)
	if err != nil {
		return "", err
	}
	defer f.Close()
	return textfile.Read(f, contentFile)
}

// noteUnreadable records why a file cannot be read, unless err is nil.
func (c *Content) noteUnreadable(file string, err error) {
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok {
		err = errors.New("cannot read the file: " + pathErr.Err.Error())
	}
	if err != nil {
		c.unreadable = append(c.unreadable, lesson.Diagnostic{File: file, Why: err.Error()})
	}
}
