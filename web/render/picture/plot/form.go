package plot

import (
	"strings"

	"parley/consensus"
	"parley/consensus/lab/sweep"
	"parley/internal/markup"
	"parley/web/texts"
)

// Form returns the fields of a sweep's inputs as HTML. Each input also has a slider from 0 to 1000, which the page keeps
// synchronized with its field.
func Form(lang *texts.Language, s *sweep.Sweep) string {
	var b strings.Builder
	formatNumber := func(n sweep.Number) string { return consensus.FormatDecimal(n.Value, sweep.One) }
	for _, input := range s.Inputs {
		label, unit := markup.Escape(lang.Say(input.Label)), input.Max.Unit
		b.WriteString(`<div class="input"><label><span>` + label + `</span>`)
		b.WriteString(`<input type="number" step="any" required autocomplete="off" name="` + input.Name +
			`" value="` + formatNumber(input.Value) +
			`" min="` + formatNumber(input.Min) + `" max="` + formatNumber(input.Max) +
			`" data-unit="` + unit + `">`)
		b.WriteString(`<span>` + unit + `</span></label>`)
		b.WriteString(`<input type="range" max="1000" aria-label="` + label + `"></div>`)
	}
	return b.String()
}

// AdviceHTML returns the paragraphs of Advice as HTML.
func AdviceHTML(lang *texts.Language, r sweep.Results) (html string) {
	for _, paragraph := range Advice(lang, r) {
		html += "<p>" + markup.Escape(paragraph) + "</p>"
	}
	return html
}
