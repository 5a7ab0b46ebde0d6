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
	Description, Empty string
	One, Other         string // the algorithms, when two runs are compared
	Words              []view.LexiconRow
}

// SingleRows returns the words if a single run is shown, and nil otherwise.
func (c *Lexicon) SingleRows() []view.LexiconRow { return c.rows(false) }

// PairedRows returns the words if two runs are compared, and nil otherwise.
func (c *Lexicon) PairedRows() []view.LexiconRow { return c.rows(true) }

func (c *Lexicon) rows(both bool) []view.LexiconRow {
	if both != (c.Other != "") {
		return nil
	}
	return c.Words
}

func newLexicon(p *page.Page) Lexicon {
	c := Lexicon{Page: p, Description: texts.Get("words.says")}
	var all []*consensus.Protocol
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			all = append(all, s.Run.Protocol)
		}
	}
	if p.Player.Comparing() && len(all) == 2 {
		c.Description = texts.Get("compare.words.says")
		c.One, c.Other = p.Player.Sides[0].Title(), p.Player.Sides[1].Title()
	}
	c.Words = view.FilterWords(view.Lexicon(all...), p.WordFilter)
	if len(c.Words) == 0 {
		c.Empty = texts.Get("words.none", "sought", p.WordFilter)
	}
	return c
}
