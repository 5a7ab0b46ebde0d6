package why

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/lesson"
)

// Folder has the pages that Read has found.
type Folder struct {
	Pages        []*Page // the questions and then the failures, each sorted by Number
	glossaryText string  // the content of glossaryFile
}

// Page is a question or a failure.
type Page struct {
	Name         string   // the name of its file without .txt, which also ends its address
	Kind         string   // one of pageKinds
	Number       int      // its position among the questions, or among the failures
	ReaderGroups []string // the groups of the overview in which it appears
	Sources      []Link
	Explains     []string // IDs of rules, and names of options and operations
	RelatedNames []string // names of related pages

	// parts are the sections of the page's file. Each is padded with empty lines, to keep the line numbers of the file.
	parts           lesson.Files
	firstLineByPart map[string]int
	changesByPart   map[string][]string            // the lines with + and - of a variant
	notesByLanguage map[string]map[string][]string // the inner key is one of noteNames
	mistakes        []lesson.Mistake
}

// Link is a text that leads to an address.
type Link struct{ Text, Address string }

var (
	// pageKinds has "question" first. The others are failures: an outage that has happened, or a warning by maintainers.
	pageKinds = []string{"question", "outage", "warning"}
	// readerGroups are the groups of the overview, by what a reader is doing.
	readerGroups = []string{"implementing", "operating", "learning"}
	// noteNames are the names of the notes: lines "name: text" that a page has and a lesson does not.
	noteNames = []string{"words", "advice", "seen", "simplified"}
)

// partPrefix begins the line before each part of a file.
const partPrefix = "=== "

// Read returns the pages in a folder and its subfolders.
func Read(dir fs.FS) (*Folder, error) {
	f := &Folder{}
	err := fs.WalkDir(dir, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || path.Ext(file) != ".txt" {
			return err
		}
		content, err := fs.ReadFile(dir, file)
		text := scenario.TrimByteOrderMark(string(content))
		if d.Name() == glossaryFile {
			f.glossaryText = text
		} else if strings.Contains(text, "\n"+partPrefix+"lesson.txt") {
			f.Pages = append(f.Pages, parsePage(strings.TrimSuffix(d.Name(), ".txt"), text))
		}
		return err
	})
	slices.SortStableFunc(f.Pages, func(a, b *Page) int { return cmp.Or(a.sortGroup()-b.sortGroup(), a.Number-b.Number) })
	return f, err
}

// pageByName returns nil if there is no such page.
func (f *Folder) pageByName(name string) *Page {
	if i := slices.IndexFunc(f.Pages, func(p *Page) bool { return p.Name == name }); i >= 0 {
		return f.Pages[i]
	}
	return nil
}

// IsFailure reports whether the page is about a failure.
func (p *Page) IsFailure() bool { return p.Kind != pageKinds[0] }

// sortGroup returns 0 for a question and 1 for a failure.
func (p *Page) sortGroup() int {
	if p.IsFailure() {
		return 1
	}
	return 0
}

func (p *Page) addMistake(line int, message string) {
	p.mistakes = append(p.mistakes, lesson.Mistake{Line: line, Why: message})
}

// parsePage splits the file of a page into the files of a lesson, and reads the lines that a lesson does not have.
func parsePage(name, text string) *Page {
	p := &Page{
		Name: name, parts: lesson.Files{}, firstLineByPart: map[string]int{},
		changesByPart: map[string][]string{}, notesByLanguage: map[string]map[string][]string{},
	}
	part := ""
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		lineNumber := i + 1
		switch nextPart, beginsPart := strings.CutPrefix(line, partPrefix); {
		case beginsPart:
			part = nextPart
			p.parts[part] = strings.Repeat("\n", lineNumber)
			p.firstLineByPart[part] = lineNumber
		case part == "":
			p.readHeaderLine(lineNumber, line)
		default:
			p.readPartLine(part, line)
		}
	}
	p.deriveVariants()
	return p
}

// readHeaderLine reads a line before the first part.
func (p *Page) readHeaderLine(lineNumber int, line string) {
	words := strings.Fields(line)
	switch {
	case len(words) == 0 || line[0] == '#':
	case slices.Contains(pageKinds, words[0]) && len(words) > 1:
		p.Kind, p.ReaderGroups = words[0], words[2:]
		p.Number, _ = strconv.Atoi(words[1])
		for _, r := range p.ReaderGroups {
			if !slices.Contains(readerGroups, r) {
				p.addMistake(lineNumber, "the readers of a question are "+strings.Join(readerGroups, ", ")+", not "+r)
			}
		}
	case words[0] == "source" && len(words) > 2 && strings.HasPrefix(words[1], "https://"):
		p.Sources = append(p.Sources, Link{strings.Join(words[2:], " "), words[1]})
	case words[0] == "explains":
		p.Explains = append(p.Explains, words[1:]...)
	case words[0] == "see":
		p.RelatedNames = append(p.RelatedNames, words[1:]...)
	default:
		p.addMistake(lineNumber, `a page begins with lines such as "question 3 operating", "source https://… its name", `+
			`"explains pre-vote" and "see wipe"`)
	}
}

// readPartLine adds a line to its part. A note is stored separately, and leaves an empty line in the part.
func (p *Page) readPartLine(part, line string) {
	if name, text, _ := strings.Cut(line, ": "); slices.Contains(noteNames, name) {
		p.addNote(part, name, text)
		line = ""
	}
	p.parts[part] += line + "\n"
}

func (p *Page) addNote(part, name, text string) {
	lang := strings.TrimSuffix(part, ".txt")
	if p.notesByLanguage[lang] == nil {
		p.notesByLanguage[lang] = map[string][]string{}
	}
	p.notesByLanguage[lang][name] = append(p.notesByLanguage[lang][name], text)
}
