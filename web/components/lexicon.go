package components

import (
	"parley/consensus"
	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// Lexicon explains the words of an algorithm, and what they are called in another one.
type Lexicon struct {
	*page.Page
	Description, NoMatchText string
	FirstTitle, SecondTitle  string            // of the algorithms; "" unless two runs are compared
	SingleRows               []view.LexiconRow // the words if a single run is shown
	PairedRows               []view.LexiconRow // the words if two runs are compared
}

func newLexicon(p *page.Page) Lexicon {
	c := Lexicon{Page: p, Description: texts.Get("words.says")}
	var protocols []*consensus.Protocol
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			protocols = append(protocols, s.Run.Protocol)
		}
	}
	words := view.FilterWords(view.Lexicon(protocols...), p.WordFilter)
	if len(protocols) == 2 {
		c.Description, c.PairedRows = texts.Get("compare.words.says"), words
		c.FirstTitle, c.SecondTitle = p.Player.Sides[0].Title(), p.Player.Sides[1].Title()
	} else {
		c.SingleRows = words
	}
	if len(words) == 0 {
		c.NoMatchText = texts.Get("words.none", "sought", p.WordFilter)
	}
	return c
}
