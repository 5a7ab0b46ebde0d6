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
	Description string // explains it, or why it is missing; may be ""
	None        bool   // the algorithm has no such thing
}

// Lexicon compares the words of several algorithms, one row for each concept. It leaves out
// concepts for which no algorithm has a word.
func Lexicon(algorithms ...*consensus.Protocol) []LexiconRow {
	var rows []LexiconRow
	for _, concept := range consensus.Concepts {
		row := LexiconRow{Concept: concept}
		exists := false
		for _, p := range algorithms {
			w := lexiconWord(p, concept)
			exists = exists || !w.None
			row.Words = append(row.Words, w)
		}
		if exists {
			rows = append(rows, row)
		}
	}
	return rows
}

// FilterWords returns the rows that contain a text: first those that have it in a word, then those that have it in
// an explanation. If the text is a sentence, it also returns the rows whose words appear in it.
func FilterWords(rows []LexiconRow, text string) []LexiconRow {
	text = strings.ToLower(strings.TrimSpace(text))
	if text == "" {
		return rows
	}
	isSentence := strings.Contains(text, " ")
	appears := func(w LexiconWord) bool { return !w.None && strings.Contains(text, stem(w.Name)) }
	var inWord, inExplanation []LexiconRow
	for _, r := range rows {
		names, description := r.Concept, ""
		for _, w := range r.Words {
			names, description = names+"\n"+w.Name, description+"\n"+w.Description
		}
		if strings.Contains(strings.ToLower(names), text) || isSentence && slices.ContainsFunc(r.Words, appears) {
			inWord = append(inWord, r)
		} else if strings.Contains(strings.ToLower(description), text) {
			inExplanation = append(inExplanation, r)
		}
	}
	return append(inWord, inExplanation...)
}

// stem returns a word without its ending, so that "leads" is found with "leader". It cuts off at most four characters,
// and keeps at least four.
func stem(word string) string {
	if runes := []rune(word); len(runes) > 4 && !strings.Contains(word, " ") {
		word = string(runes[:max(4, len(runes)-4)])
	}
	return strings.ToLower(word)
}

// lexiconWord returns an algorithm's word for a concept.
func lexiconWord(p *consensus.Protocol, concept string) LexiconWord {
	w := LexiconWord{Name: texts.Get("lexicon.none"), None: true}
	for i := range p.Words {
		v := &p.Words[i]
		if v.Concept != concept {
			continue
		}
		w.Description = texts.Say(v.Description)
		if v.Name != "" {
			w.Name, w.None = texts.Say(v.Name), false
		}
	}
	return w
}
