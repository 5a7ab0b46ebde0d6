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
	FirstTitle, SecondTitle  string // of the algorithms; "" unless two runs are compared
	Words                    []view.LexiconRow
}

// SingleRows returns the words if a single run is shown, and nil otherwise.
func (c *Lexicon) SingleRows() []view.LexiconRow {
	if c.SecondTitle != "" {
		return nil
	}
	return c.Words
}

// PairedRows returns the words if two runs are compared, and nil otherwise.
func (c *Lexicon) PairedRows() []view.LexiconRow {
	if c.SecondTitle == "" {
		return nil
	}
	return c.Words
}

func newLexicon(p *page.Page) Lexicon {
	c := Lexicon{Page: p, Description: texts.Get("words.says")}
	var protocols []*consensus.Protocol
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			protocols = append(protocols, s.Run.Protocol)
		}
	}
	if p.Player.IsComparing() && len(protocols) == 2 {
		c.Description = texts.Get("compare.words.says")
		c.FirstTitle, c.SecondTitle = p.Player.Sides[0].Title(), p.Player.Sides[1].Title()
	}
	c.Words = view.FilterWords(view.Lexicon(protocols...), p.WordFilter)
	if len(c.Words) == 0 {
		c.NoMatchText = texts.Get("words.none", "sought", p.WordFilter)
	}
	return c
}
