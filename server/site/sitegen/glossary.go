package sitegen

import (
	"cmp"
	"encoding/csv"
	"errors"
	"fmt"
	"html/template"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"parley/consensus/catalog"
	"parley/consensus/spec"
)

// basicTerms are the terms that are not in spec.Concepts. Their texts are site.term.NAME, NAME.about and NAME.words.
var basicTerms = []string{
	"consensus", "node", "state-machine", "safety", "liveness", "partition", "split-brain", "linearizable", "stale-read",
	"primary", "fencing-token", "byzantine", "commit-index", "log-matching", "paxos-roles", "paxos-phases", "two-phase-commit",
}

// term is an entry of the glossary.
type term struct {
	ID, Title, About string
	Words            []word // what each algorithm calls it; nil for one of basicTerms
}

// word is the name that one or more algorithms have for a concept.
type word struct{ Algorithms, Name, Description string }

// addGlossary adds learn/glossary.html. It fills b.terms.
func (b *builder) addGlossary() error {
	tables, err := b.glossaryTables(b.code)
	if err != nil {
		return fmt.Errorf("read %s: %w", glossaryFile, err)
	}

	b.terms = map[string]string{}
	pageAddress := b.address("learn/glossary")
	add := func(t term, names []string) {
		// "accept (2a)" and "learner (non-voter)" are two names each.
		names = strings.FieldsFunc(strings.ToLower(strings.Join(names, ",")), func(r rune) bool { return strings.ContainsRune(",()，、（）", r) })
		for _, name := range names {
			if name = strings.TrimSpace(name); name != "" && b.terms[name] == "" {
				b.terms[name] = pageAddress + "#" + t.ID
			}
		}
		b.items = append(b.items, item{
			Kind: "term", Name: t.ID, Title: t.Title, About: t.About, Keywords: strings.Join(names, ","), Address: pageAddress + "#" + t.ID,
		})
	}

	var basics, concepts []term
	for _, name := range basicTerms {
		key := "site.term." + name
		t := term{ID: name, Title: b.lang.Get(key), About: b.lang.Get(key + ".about")}
		basics = append(basics, t)
		add(t, []string{t.Title, b.lang.Or(key+".words", "")})
	}

	for _, concept := range spec.Concepts {
		t := b.conceptTerm(concept)
		concepts = append(concepts, t)
		names := []string{b.lang.Or("site.term."+concept+".words", "")}
		for _, w := range t.Words {
			names = append(names, w.Name)
		}
		add(t, names)
	}

	for _, t := range tables {
		for _, row := range t.Rows {
			names := slices.DeleteFunc(slices.Clone(row.Names), func(name string) bool { return glossaryNote(name) != "" })
			b.items = append(b.items, item{
				Kind: "term", Name: strings.Join(row.Names, ""), Title: row.Text, Algorithm: b.lang.Get("site.glossary.systems"),
				About: strings.Join(names, " · "), Address: pageAddress + "#systems",
			})
		}
	}

	return b.addPage("glossary", page{
		section: b.learnSection(), Path: "learn/glossary", Title: b.lang.Get("site.glossary"), Description: b.lang.Get("site.glossary.about"),
		Data: map[string]any{"Basics": basics, "Concepts": concepts, "Tables": tables},
	})
}

// conceptTerm returns the entry for one of spec.Concepts. The first algorithm that has a name for it gives the title.
func (b *builder) conceptTerm(concept string) term {
	t := term{ID: concept}
	for _, a := range catalog.Algorithms() {
		for _, w := range a.Protocol.Glossary {
			if w.Concept != concept || w.Name+w.Description == "" {
				continue
			}
			next := word{b.lang.Get("algorithm." + a.Protocol.Name), b.lang.Say(w.Name), b.lang.Say(w.Description)}
			if t.Title == "" {
				t.Title, t.About = next.Name, next.Description
			}
			if i := slices.IndexFunc(t.Words, func(o word) bool { return o.Name == next.Name && o.Description == next.Description }); i >= 0 {
				t.Words[i].Algorithms += " · " + next.Algorithms
			} else {
				t.Words = append(t.Words, next)
			}
		}
	}
	return t
}

// linkedTerms are the entries that the text of a question links to. Links on everyday words, such as "node" or "leader",
// would only be noise there.
var linkedTerms = []string{
	"term", "duel", "detector", "heartbeat", "decided", "no-op", "quorum", "pre-vote", "check-quorum", "joint", "non-voter",
	"snapshot", "read-index", "lease", "partition", "split-brain", "linearizable", "stale-read", "byzantine", "commit-index", "log-matching", "paxos-roles", "paxos-phases",
}

// withTerms is like bold, and also links the first mention of each of linkedTerms to the glossary.
func (b *builder) withTerms(text string) template.HTML {
	if b.termPattern == nil {
		var patterns []string
		longestFirst := func(x, y string) int { return cmp.Or(len(y)-len(x), strings.Compare(x, y)) }
		for _, name := range slices.SortedFunc(maps.Keys(b.terms), longestFirst) {
			if _, id, _ := strings.Cut(b.terms[name], "#"); !slices.Contains(linkedTerms, id) {
				continue
			}
			if pattern := regexp.QuoteMeta(name); len(name) == utf8.RuneCountInString(name) {
				patterns = append(patterns, `\b`+pattern+`\b`)
			} else { // Chinese has no spaces between words
				patterns = append(patterns, pattern)
			}
		}
		b.termPattern = regexp.MustCompile("(?i)" + strings.Join(patterns, "|"))
	}
	isLinked := map[string]bool{}
	return template.HTML(b.termPattern.ReplaceAllStringFunc(string(bold(text)), func(name string) string {
		address := b.terms[strings.ToLower(name)]
		if isLinked[address] {
			return name
		}
		isLinked[address] = true
		return `<a class="term" href="` + address + `">` + name + `</a>`
	}))
}

// termsFile returns the lesson.TermsFile for the texts of a lesson, which introduce a term in bold.
func (b *builder) termsFile(text string) (file string) {
	for _, words := range boldWords(text) {
		name := strings.ToLower(words)
		if address := cmp.Or(b.terms[name], b.terms[strings.TrimSuffix(name, "s")]); address != "" {
			_, id, _ := strings.Cut(address, "#")
			file += id + " " + words + "\n"
		}
	}
	return file
}

// glossaryFile lists Parley's terms and those of other systems. A comment in the file explains its columns.
const glossaryFile = "words.txt"

// glossaryTable is a table of the names that other systems use.
type glossaryTable struct {
	Title   string
	Systems []link // the columns, each with a link to the system's documentation
	Rows    []glossaryRow
}

// glossaryRow is one concept or setting.
type glossaryRow struct {
	link           // Parley's term, and the page that explains it
	Names []string // the term of each system, in the order of Systems
}

// glossaryTables returns the tables of glossaryFile in a language.
func (c *Content) glossaryTables(lang string) (tables []glossaryTable, err error) {
	rows, err := readGlossaryRows(c.glossaryText)
	if err != nil || len(rows) == 0 {
		return nil, err
	}

	const englishColumn = 1 // stands in for an empty cell of another language
	header := rows[0]
	for _, row := range rows {
		if row[0] == "page" {
			header = row
			continue
		}

		langColumn := slices.Index(header, lang)
		// The columns of the systems follow those of the languages, whose codes have two letters.
		firstSystemColumn := 1 + slices.IndexFunc(header[1:], func(name string) bool { return len(name) > 2 })
		explanation, exists := c.pageLink(row[0], lang)
		switch {
		case langColumn < 0:
			return nil, errors.New(`a row that begins with "page" must come first, and have a column ` + lang)
		case len(row) != len(header):
			return nil, fmt.Errorf("the row %q must have %d columns", strings.Join(row, " | "), len(header))
		case row[0] == "table":
			t := glossaryTable{Title: cmp.Or(row[langColumn], row[englishColumn])}
			for i := firstSystemColumn; i < len(row); i++ {
				t.Systems = append(t.Systems, link{header[i], row[i]})
			}
			tables = append(tables, t)
		case len(tables) == 0 || !exists:
			return nil, errors.New(`a row must begin with "table" or, after that, with the name of a page, not with ` + row[0])
		default:
			t := &tables[len(tables)-1]
			t.Rows = append(t.Rows, glossaryRow{link{cmp.Or(row[langColumn], row[englishColumn]), explanation.Address}, row[firstSystemColumn:]})
		}
	}
	return tables, nil
}

// readGlossaryRows splits the text of glossaryFile into rows of cells, without the spaces around the cells.
func readGlossaryRows(text string) ([][]string, error) {
	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.Comment, reader.FieldsPerRecord = '|', '#', -1
	rows, err := reader.ReadAll()
	for _, row := range rows {
		for i := range row {
			row[i] = strings.TrimSpace(row[i])
		}
	}
	return rows, err
}

// glossaryNote returns the key of the text for a cell such as "(none)", or "" if the cell holds a system's own term.
func glossaryNote(cell string) string {
	if !strings.HasPrefix(cell, "(") {
		return ""
	}
	return "q.cell." + strings.Trim(cell, "()")
}

// withLineBreaks returns the name of a setting as HTML in which a line can end after each of its parts.
func withLineBreaks(name string) template.HTML {
	return template.HTML(strings.NewReplacer(".", ".<wbr>", "_", "_<wbr>").Replace(template.HTMLEscapeString(name)))
}
