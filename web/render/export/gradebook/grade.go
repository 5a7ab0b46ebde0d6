package gradebook

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/internal/phrase"
	"parley/web/texts"
)

// The limits of the text that Grade accepts.
const (
	linksMax     = 2000
	megabytesMax = 8
)

// Book is a class's results for one set.
type Book struct {
	Title string
	Sets  []string // a label for each set that has results, beginning with the one that has the most

	lang      *texts.Language
	site      string
	problems  []problem.Problem
	solutions []problem.Solution
	entries   []*entry // all links, in the order of the text
	graded    []*entry // sorted by name
}

// entry is a link that was handed in.
type entry struct {
	homework.Found
	setID    string // "" unless the link is an intact result
	note     string // why the teacher should check it
	original *entry // the first entry that this one repeats, or nil
}

func (e *entry) repeats(other *entry) bool {
	return e.setID == other.setID && strings.EqualFold(e.Name, other.Name) && slices.Equal(e.Answers, other.Answers)
}

// Grade finds the links in a text, and grades those that answer Book.Sets[setIndex]. Every other link gets a note. site is
// as for [Figure]. It fails if the text has no links or is too long, or if the solver refuses a problem.
func Grade(lang *texts.Language, site, text string, setIndex int) (*Book, error) {
	tooMuch := phrase.Errorf("That is too much to grade at once. Paste at most {1} links and {2} MB of text.", linksMax, megabytesMax)
	if len(text) > megabytesMax<<20 {
		return nil, tooMuch
	}

	b := &Book{Title: lang.Get("homework.untitled"), lang: lang, site: site}
	var setIDs []string
	sets := map[string]homework.Set{}
	for _, found := range homework.Find(text, linksMax+1) {
		e := &entry{Found: found}
		if len(e.Answers) > 0 {
			e.setID = e.ID()
			if same := slices.IndexFunc(b.entries, e.repeats); same >= 0 {
				e.original = b.entries[same]
			} else {
				sets[e.setID] = e.Set
				setIDs = append(setIDs, e.setID)
			}
		}
		b.entries = append(b.entries, e)
		if len(b.entries) > linksMax {
			return nil, tooMuch
		}
	}
	if len(b.entries) == 0 {
		return nil, phrase.Errorf("No result links found. Students get theirs after the last problem.")
	}

	setID := ""
	for i, t := range rank(setIDs) {
		set := sets[t.name]
		b.Sets = append(b.Sets, titleOf(lang, set)+" ("+strconv.Itoa(t.count)+")")
		if i == setIndex {
			setID = t.name
			b.Title = titleOf(lang, set)
			b.problems = set.Problems
		}
	}

	for i, p := range b.problems {
		solution, err := practice.Solve(p)
		if err != nil {
			return nil, phrase.Errorf("Problem {1} cannot be graded: {2}", i+1, err)
		}
		b.solutions = append(b.solutions, solution)
	}

	b.admit(setID)
	return b, nil
}

// admit decides which entries are graded, and writes the notes.
func (b *Book) admit(setID string) {
	byName := map[string][]*entry{}
	for _, e := range b.entries {
		name := strings.ToLower(e.Name)
		namesakes := byName[name]
		switch {
		case e.Err != nil:
			e.note = b.lang.Error(e.Err)
		case e.setID == "":
			e.note = b.lang.Get("homework.unanswered")
		case e.setID != setID:
			e.note = b.lang.Get("homework.other-set", "title", titleOf(b.lang, e.Set))
		case e.original != nil:
			e.note = b.lang.Get("homework.duplicate", "line", strconv.Itoa(e.original.Line))
		default:
			if len(namesakes) > 0 {
				e.note = b.lang.Get("homework.same-name", "line", strconv.Itoa(namesakes[0].Line))
				namesakes[0].note = b.lang.Get("homework.same-name", "line", strconv.Itoa(e.Line))
			}
			byName[name] = append(namesakes, e)
			b.graded = append(b.graded, e)
		}
	}

	slices.SortStableFunc(b.graded, func(x, y *entry) int { return cmp.Compare(strings.ToLower(x.Name), strings.ToLower(y.Name)) })
}

// marks returns right or wrong for each of a student's answers, and how many are right.
func (b *Book) marks(e *entry, right, wrong string) (marks []string, score int) {
	for i, s := range b.solutions {
		mark := wrong
		if e.Answers[i] == s.Right {
			mark = right
			score++
		}
		marks = append(marks, mark)
	}
	return marks, score
}

// diagnose returns the name of the only mistake that leads to a wrong answer to problem i. If several do, the answer
// identifies none of them, and the name is "".
func (b *Book) diagnose(i int, answer problem.Answer) string {
	var names []string
	for _, m := range b.solutions[i].Mistakes {
		if m.Answer == answer && answer != b.solutions[i].Right {
			names = append(names, m.Name)
		}
	}
	if len(slices.Compact(names)) != 1 {
		return ""
	}
	return b.lang.Sentence(names[0])
}

// mistakesOf returns the names of a student's mistakes, each once.
func (b *Book) mistakesOf(e *entry) (names []string) {
	for i := range b.problems {
		if name := b.diagnose(i, e.Answers[i]); name != "" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

type tally struct {
	name  string
	count int
}

// rank counts names, and returns the most frequent first. Ties keep their order.
func rank(names []string) (all []tally) {
	for _, name := range names {
		if i := slices.IndexFunc(all, func(t tally) bool { return t.name == name }); i >= 0 {
			all[i].count++
		} else {
			all = append(all, tally{name, 1})
		}
	}
	slices.SortStableFunc(all, func(x, y tally) int { return y.count - x.count })
	return all
}
