package view

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/texts"
)

// LexiconRow is a line of the legend: the words of several algorithms for the same thing.
type LexiconRow struct {
	Concept string        // one of consensus.Concepts, for tests and style sheets
	Words   []LexiconWord // one for each algorithm, in the given order
}

// LexiconWord is an algorithm's word for a concept.
type LexiconWord struct {
	Name        string // "AppendEntries"; a dash when the algorithm has no such thing
	Description string // explains the word, or why it is missing; may be ""
	IsMissing   bool   // the algorithm has no such thing
}

// Lexicon compares the words of several algorithms, one row for each concept. It leaves out
// concepts for which no algorithm has a word.
func Lexicon(algorithms ...*consensus.Protocol) []LexiconRow {
	var rows []LexiconRow
	for _, concept := range consensus.Concepts {
		row := LexiconRow{Concept: concept}
		hasWord := false
		for _, p := range algorithms {
			w := lexiconWord(p, concept)
			hasWord = hasWord || !w.IsMissing
			row.Words = append(row.Words, w)
		}
		if hasWord {
			rows = append(rows, row)
		}
	}
	return rows
}

// FilterWords returns the rows that contain the query: first the matches in a word, then the matches in a description.
// If the query is a sentence, a row also matches when one of its words appears in that sentence.
func FilterWords(rows []LexiconRow, query string) []LexiconRow {
	query = strings.ToLower(strings.TrimSpace(query))
	if query == "" {
		return rows
	}
	isSentence := strings.Contains(query, " ")
	appearsInQuery := func(w LexiconWord) bool { return !w.IsMissing && strings.Contains(query, stem(w.Name)) }
	var inWord, inDescription []LexiconRow
	for _, r := range rows {
		names, descriptions := r.Concept, ""
		for _, w := range r.Words {
			names += "\n" + w.Name
			descriptions += "\n" + w.Description
		}
		if strings.Contains(strings.ToLower(names), query) || isSentence && slices.ContainsFunc(r.Words, appearsInQuery) {
			inWord = append(inWord, r)
		} else if strings.Contains(strings.ToLower(descriptions), query) {
			inDescription = append(inDescription, r)
		}
	}
	return append(inWord, inDescription...)
}

// stem returns a word without its ending, so that "leads" is found with "leader".
func stem(word string) string {
	const stemMin, endingMax = 4, 4 // in characters
	if runes := []rune(word); len(runes) > stemMin && !strings.Contains(word, " ") {
		word = string(runes[:max(stemMin, len(runes)-endingMax)])
	}
	return strings.ToLower(word)
}

// lexiconWord returns an algorithm's word for a concept.
func lexiconWord(p *consensus.Protocol, concept string) LexiconWord {
	w := LexiconWord{Name: texts.Get("lexicon.none"), IsMissing: true}
	for i := range p.Words {
		info := &p.Words[i]
		if info.Concept != concept {
			continue
		}
		w.Description = texts.Say(info.Description)
		if info.Name != "" {
			w.Name, w.IsMissing = texts.Say(info.Name), false
		}
	}
	return w
}
