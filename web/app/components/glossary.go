package components

import (
	"parley/consensus"
	"parley/web/app/page"
	"parley/web/render/view"
	"parley/web/texts"
)

// Glossary is the panel that defines an algorithm's terms. When two runs are compared, it shows the terms of both
// algorithms side by side.
type Glossary struct {
	*page.Page
	Description, NoMatchText string
	FirstTitle, SecondTitle  string             // the titles of the two compared algorithms; "" for a single run
	SingleRows               []view.GlossaryRow // the terms if a single run is shown
	PairedRows               []view.GlossaryRow // the terms if two runs are compared
}

func newGlossary(p *page.Page) Glossary {
	c := Glossary{Page: p, Description: texts.Get("words.says")}
	var protocols []*consensus.Protocol
	for _, s := range p.Player.Sides {
		if s.HasRun() {
			protocols = append(protocols, s.Run.Protocol)
		}
	}
	rows := view.FilterGlossary(view.Glossary(texts.Page(), protocols...), p.GlossaryQuery)
	if len(protocols) == 2 {
		c.Description, c.PairedRows = texts.Get("compare.words.says"), rows
		c.FirstTitle, c.SecondTitle = p.Player.Sides[0].Title(), p.Player.Sides[1].Title()
	} else {
		c.SingleRows = rows
	}
	if len(rows) == 0 {
		c.NoMatchText = texts.Get("words.none", "sought", p.GlossaryQuery)
	}
	return c
}
