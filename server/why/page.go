package why

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/scenario"
	"parley/web/lesson"
)

// Folder has the pages of a folder.
type Folder struct {
	Pages []*Page // the questions and then the failures, each by their numbers
	words string  // the content of wordsFile
}

// Page is a question or a failure.
type Page struct {
	Name     string   // the name of its file without .txt, which also ends its address
	Kind     string   // one of kinds
	Number   int      // its place among the questions, or among the failures
	Readers  []string // the groups of the overview in which it appears, see readers
	Sources  []Link
	Explains []string // IDs of rules, and names of options and operations
	See      []string // names of related pages

	files    lesson.Files                   // the parts of the file; each begins with empty lines, so that line numbers are those of the file
	lines    map[string]int                 // by part: the line on which it begins
	changes  map[string][]string            // by part: the lines with + and - of a variant
	notes    map[string]map[string][]string // by language and by one of noteNames
	mistakes []lesson.Mistake
}

// Link is a text that leads to an address.
type Link struct{ Text, Address string }

var (
	// kinds are the kinds of pages. A failure is an outage that has happened, or a warning by maintainers.
	kinds = []string{"question", "outage", "warning"}
	// readers are the groups of the overview, by what a reader is doing.
	readers = []string{"implementing", "operating", "learning"}
	// noteNames are the lines that the texts of a page have in addition to those of a lesson.
	noteNames = []string{"words", "advice", "seen", "simplified"}
)

// partMark begins the line before each part of a file.
const partMark = "=== "

// Read returns the pages in a folder and in the folders in it.
func Read(dir fs.FS) (*Folder, error) {
	f := &Folder{}
	err := fs.WalkDir(dir, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(file) != ".txt" {
			return err
		}
		content, err := fs.ReadFile(dir, file)
		text := scenario.TrimByteOrderMark(string(content))
		if d.Name() == wordsFile {
			f.words = text
		} else if strings.Contains(text, "\n"+partMark+"lesson.txt") {
			f.Pages = append(f.Pages, parsePage(strings.TrimSuffix(d.Name(), ".txt"), text))
		}
		return err
	})
	slices.SortStableFunc(f.Pages, func(a, b *Page) int { return cmp.Or(a.section()-b.section(), a.Number-b.Number) })
	return f, err
}

// page returns the page of a name, or nil.
func (f *Folder) page(name string) *Page {
	if i := slices.IndexFunc(f.Pages, func(p *Page) bool { return p.Name == name }); i >= 0 {
		return f.Pages[i]
	}
	return nil
}

// IsFailure reports whether the page is about a failure.
func (p *Page) IsFailure() bool { return p.Kind != kinds[0] }

// section returns 0 for a question and 1 for a failure.
func (p *Page) section() int {
	if p.IsFailure() {
		return 1
	}
	return 0
}

// report notes a mistake in a line of the page's file.
func (p *Page) report(line int, why string) {
	p.mistakes = append(p.mistakes, lesson.Mistake{Line: line, Why: why})
}

// parsePage splits the file of a page into the files of a lesson, and reads the lines that a lesson does not have.
func parsePage(name, text string) *Page {
	p := &Page{
		Name: name, files: lesson.Files{}, lines: map[string]int{},
		changes: map[string][]string{}, notes: map[string]map[string][]string{},
	}
	part := ""
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		switch next, begins := strings.CutPrefix(line, partMark); {
		case begins:
			part = next
			p.files[part], p.lines[part] = strings.Repeat("\n", i+1), i+1
		case part == "":
			p.readHead(i+1, line)
		case p.readNote(part, line):
			p.files[part] += "\n"
		default:
			p.files[part] += line + "\n"
		}
	}
	p.deriveVariants()
	return p
}

// readHead reads a line before the first part.
func (p *Page) readHead(number int, line string) {
	words := strings.Fields(line)
	switch {
	case len(words) == 0 || line[0] == '#':
	case slices.Contains(kinds, words[0]) && len(words) > 1:
		p.Kind, p.Readers = words[0], words[2:]
		p.Number, _ = strconv.Atoi(words[1])
		for _, r := range p.Readers {
			if !slices.Contains(readers, r) {
				p.report(number, "the readers of a question are "+strings.Join(readers, ", ")+", not "+r)
			}
		}
	case words[0] == "source" && len(words) > 2 && strings.HasPrefix(words[1], "https://"):
		p.Sources = append(p.Sources, Link{strings.Join(words[2:], " "), words[1]})
	case words[0] == "explains":
		p.Explains = append(p.Explains, words[1:]...)
	case words[0] == "see":
		p.See = append(p.See, words[1:]...)
	default:
		p.report(number, `a page begins with lines such as "question 3 operating", "source https://… its name", "explains pre-vote" and "see wipe"`)
	}
}

// readNote keeps a line of a text if it begins with one of noteNames, and reports whether it does.
func (p *Page) readNote(part, line string) bool {
	name, text, _ := strings.Cut(line, ": ")
	if !slices.Contains(noteNames, name) {
		return false
	}
	lang := strings.TrimSuffix(part, ".txt")
	if p.notes[lang] == nil {
		p.notes[lang] = map[string][]string{}
	}
	p.notes[lang][name] = append(p.notes[lang][name], text)
	return true
}
