package view

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/web/texts"
)

// GlossaryRow is a row of the glossary: the words of several algorithms for the same thing.
type GlossaryRow struct {
	Concept string         // one of consensus.Concepts, for tests and style sheets
	Words   []GlossaryWord // one for each algorithm, in the given order
}

// GlossaryWord is an algorithm's word for a concept.
type GlossaryWord struct {
	Name        string // "AppendEntries"; a dash when the algorithm has no such thing
	Description string // explains the word, or why it is missing; may be ""
	IsMissing   bool   // the algorithm has no such thing
}

// Glossary compares the words of several algorithms, one row for each concept. It leaves out
// concepts for which no algorithm has a word.
func Glossary(lang *texts.Language, algorithms ...*consensus.Protocol) []GlossaryRow {
	var rows []GlossaryRow
	for _, concept := range consensus.Concepts {
		row := GlossaryRow{Concept: concept}
		hasWord := false
		for _, p := range algorithms {
			w := glossaryWord(lang, p, concept)
			hasWord = hasWord || !w.IsMissing
			row.Words = append(row.Words, w)
		}
		if hasWord {
			rows = append(rows, row)
		}
	}
	return rows
}

// FilterGlossary returns the rows that contain the query: first the matches in a word, then the matches in a description.
// If the query is a sentence, a row also matches when one of its words appears in that sentence.
func FilterGlossary(rows []GlossaryRow, query string) []GlossaryRow {
	query = strings.ToLower(strings.TrimSpace(query))
	if query == "" {
		return rows
	}
	isSentence := strings.Contains(query, " ")
	appearsInQuery := func(w GlossaryWord) bool { return !w.IsMissing && strings.Contains(query, stem(w.Name)) }
	var inWord, inDescription []GlossaryRow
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

// glossaryWord returns an algorithm's word for a concept.
func glossaryWord(lang *texts.Language, p *consensus.Protocol, concept string) GlossaryWord {
	w := GlossaryWord{Name: lang.Get("lexicon.none"), IsMissing: true}
	for i := range p.Glossary {
		info := &p.Glossary[i]
		if info.Concept != concept {
			continue
		}
		w.Description = lang.Say(info.Description)
		if info.Name != "" {
			w.Name, w.IsMissing = lang.Say(info.Name), false
		}
	}
	return w
}
