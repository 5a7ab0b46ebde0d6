package figureedit

import (
	"cmp"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/render/export/snippet"
	"parley/web/texts"
)

// Name returns the name of the figure's files, which also gives the id of its element. It follows the title until the
// author, a page or a script has chosen one. Without a title, the digest tells the runs of an article apart.
func (d *Draft) Name() string {
	if d.name == "" && d.isScenario() {
		return d.scenarioName
	}

	const digestDigits = 6
	return cmp.Or(d.name, snippet.FileName(texts.Say(d.title)), "run-"+d.original.Digest.String()[:digestDigits])
}

// setName sets the name. A text that is no valid name is converted like a title.
func (d *Draft) setName(_ int, value string) error {
	d.name = strings.TrimSuffix(oneLine(value), ".html")
	if scenario.CheckFigureName(d.name) != nil {
		d.name = snippet.FileName(d.name)
	}
	return nil
}

// nameSection returns the fields for the title and the name.
func (d *Draft) nameSection() string {
	return `<section class="names">` + d.titleField() + fillHTML(`<label class="row"><span>{draft.name}</span>`+
		`<input type="text" id="draft-name" data-do="name" autocomplete="off" autocapitalize="none" spellcheck="false" value="{name}">`+
		`</label></section>`, "name", d.Name())
}
