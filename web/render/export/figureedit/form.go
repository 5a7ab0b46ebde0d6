package figureedit

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/render/export/snippet"
	"parley/web/render/picture/scene"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// fillHTML replaces the placeholders in a piece of HTML. args holds pairs of a name and a value. {name} becomes its
// value in args, or else the translated text with this key. The replacement is escaped.
func fillHTML(html string, args ...string) string {
	return texts.Expand(html, func(name string) string {
		for i := 0; i < len(args); i += 2 {
			if args[i] == name {
				return snippet.EscapeHTML(args[i+1])
			}
		}
		return snippet.EscapeHTML(texts.Get(name))
	})
}

// choice is an option of a drop-down list.
type choice struct{ value, title string }

// dropDown returns the HTML of a drop-down list. If the chosen value is not among the choices, it is added.
func dropDown(name, label, chosen string, choices []choice) string {
	html := fillHTML(`<label class="row"><span>{label}</span><select id="draft-{name}" data-do="{name}">`,
		"name", name, "label", label)
	found := false
	for _, c := range choices {
		selected := ""
		if c.value == chosen {
			selected, found = " selected", true
		}
		html += fillHTML(`<option value="{value}"`, "value", c.value) + selected + fillHTML(`>{title}</option>`, "title", c.title)
	}
	if !found {
		html += fillHTML(`<option value="{value}" selected>{value}</option>`, "value", chosen)
	}
	return html + "</select></label>"
}

// lookChoices holds the attributes that are chosen from a list. Here the title of a choice is the key of a translated
// text. The value "" is the default.
var lookChoices = map[string][]choice{
	"mode":  {{"", "draft.mode.watch"}, {"play", "draft.mode.play"}},
	"loop":  {{"", "draft.loop.no"}, {"1", "draft.loop.yes"}},
	"speed": {{"0.5", "draft.speed.half"}, {"", "draft.speed.usual"}, {"2", "draft.speed.double"}},
	"theme": {{"", "draft.theme.auto"}, {"light", "draft.theme.light"}, {"dark", "draft.theme.dark"}},
	"lang":  {{"", "draft.lang.auto"}, {"en", "draft.lang.en"}, {"zh", "draft.lang.zh"}},
}

// Form returns the form as HTML. draft.js puts the preview into #draft-preview, and reads these attributes:
//
//	data-do     the command that draft.js passes to HandleCommand, with the value of the element
//	data-here   pass the moment of the preview as the value instead
//	data-page   an action that draft.js handles itself: "close", "save", "script", "picture",
//	            or "copy" and the ID of a field
func (d *Draft) Form() string {
	if d.pictureFormat != "" {
		return d.pictureForm()
	}

	mainButton := fillHTML(`<button type="button" class="main" data-page="copy draft-snippet">{copy}</button>`,
		"copy", d.copyLabel("draft-snippet", "draft.copy.figure"))
	exports := d.snippetSection("draft.copy") + d.pageSection("draft.whole")
	if d.IsLocal {
		mainButton = fillHTML(`<button type="button" class="main" data-page="save">{draft.save.figure}</button>`)
		if d.IsStatic { // only a server that stores the run can make a single page of it
			mainButton = fillHTML(`<button type="button" class="main" data-page="copy draft-command">{copy}</button>`,
				"copy", d.copyLabel("draft-command", "draft.command.copy"))
		}
		exports = d.pageSection("draft.copy") + d.snippetSection("draft.copy.site")
	}

	return d.header("draft.title", mainButton) + d.localSection() + d.nameSection() + d.partsSection() + d.previewSection() +
		d.rangeSection() + d.captionsSection("") + d.lookSection() + exports + d.linksSection()
}

// localSection returns the notice that readers cannot reach this site, or "" if they can.
func (d *Draft) localSection() string {
	if !d.IsLocal {
		return ""
	}
	notice := texts.Get("draft.local")
	if d.IsStatic {
		notice = texts.Get("draft.local.command")
	}
	return fillHTML(`<section><p id="draft-local">{notice} `+
		`<a class="question" href="docs/embed" target="_blank">{share.guide}</a></p></section>`, "notice", notice)
}

// header returns the heading with the buttons that stay in view, and the problem with the last command.
func (d *Draft) header(titleKey, mainButton string) string {
	disabled := ""
	if len(d.undoStack) == 0 {
		disabled = " disabled"
	}
	_, wrongText := d.wrongField()
	return fillHTML(`<header><h2 id="draft-heading">{title}</h2><p class="wrong" role="alert">{problem}</p>`+
		`<button type="button" data-do="undo"`, "title", texts.Get(titleKey), "problem", cmp.Or(d.problem, wrongText)) +
		disabled + fillHTML(`>{notice.undo}</button>`) + mainButton +
		fillHTML(`<button type="button" class="plain icon i-close" data-page="close" aria-label="{pop.close}" title="{pop.close}">`+
			`</button></header>`)
}

// partsSection returns a check box for each part of a figure.
func (d *Draft) partsSection() string {
	html := fillHTML(`<section><h3>{draft.what}</h3><div class="parts">`)
	for _, p := range scenario.Views {
		checked := ""
		if d.showsPart(p) {
			checked = " checked"
		} else if !d.offersPart(p) {
			continue
		}
		html += fillHTML(`<label class="check"><input type="checkbox" id="draft-part-{part}" data-do="part {part}"`, "part", p)
		html += checked + fillHTML(`><span>{title}</span></label>`, "title", texts.Get("draft.part."+p))
	}
	return html + `</div></section>`
}

// heightAttribute returns the heights of the figure on a narrow and on a wide screen, separated by a space.
func (d *Draft) heightAttribute() string {
	_, captions := d.fittingTexts()
	f := scene.FigureOf(d.run, captions, d.look.View, d.look.Mode == "play")
	return f.Heights()
}

// previewSection returns the choice of a width, and the preview.
func (d *Draft) previewSection() string {
	return fillHTML(`<section class="shown" aria-label="{draft.preview}">`+
		`<div class="forms widths" role="group" aria-label="{draft.width}">
<button type="button" data-do="phone" value="" aria-pressed="{wide}">{draft.wide}</button>
<button type="button" data-do="phone" value="yes" aria-pressed="{phone}">{draft.phone}</button></div>`,
		"wide", strconv.FormatBool(!d.phonePreview), "phone", strconv.FormatBool(d.phonePreview)) + d.liveFigure() + `</section>`
}

// liveFigure returns the container of the figure, and buttons for the moment that it shows.
func (d *Draft) liveFigure() string {
	narrow, wide, _ := strings.Cut(d.heightAttribute(), " ")
	size := "width:640px;padding-top:" + snippet.HeightCSS(narrow, wide, "100%") // a column of text
	if d.phonePreview {
		size = "width:320px;height:" + narrow + "px"
	} else if d.look.View == string(scenario.StageFlow) { // on a low screen, the buttons below it must stay in sight
		size = "width:640px;height:clamp(420px,100dvh - 150px," + wide + "px)"
	}
	return fillHTML(`<div id="draft-preview" style="{size}"></div>
<div class="here"><button type="button" data-do="from" data-here>{draft.from-here}</button>
<button type="button" data-do="add" data-here class="main">{draft.add}</button>
<button type="button" data-do="to" data-here>{draft.to-here}</button></div>`, "size", size)
}

// rangeSection returns the lists for the first and the last moment, for that of the poster, and for the detail of the message flow.
func (d *Draft) rangeSection() string {
	from := []choice{{"", texts.Get("draft.first")}, {"0s", texts.Get("draft.beginning")}}
	to := []choice{{"", texts.Get("draft.end")}}
	moments := d.notableMoments()
	from, to = append(from, d.momentChoices(moments)...), append(to, d.momentChoices(moments)...)

	look := d.shownLook()
	html := fillHTML(`<section><h3>{draft.where}</h3>`)
	if d.isStill() && !d.stillHasRange() {
		return html + dropDown("until", texts.Get("draft.moment"), look.Until, to) + `</section>`
	}

	html += dropDown("t", texts.Get("draft.from"), look.T, from) + dropDown("until", texts.Get("draft.to"), look.Until, to)
	if d.pictureFormat == "" {
		html += dropDown("poster-at", texts.Get("draft.poster.at"), look.Poster, d.posterChoices(moments))
	}
	if scene.HasFlow(d.look.View) && d.pictureFormat != "gif" {
		details := []choice{{"", texts.Get("draft.detail.auto")}}
		for _, detail := range scenario.Details {
			details = append(details, choice{detail, texts.Get("draft.detail." + detail)})
		}
		html += dropDown("detail", texts.Get("draft.detail"), d.detail, details)
		if !d.isStill() {
			html += fillHTML(`<p class="aside">{draft.detail.says}</p>`)
		}
	}
	return html + `</section>`
}

// posterChoices lists the captions, and then the notable moments that have none.
func (d *Draft) posterChoices(notable []scenario.Marker) []choice {
	uncaptioned := slices.DeleteFunc(slices.Clone(notable), func(m scenario.Marker) bool { return d.hasCaptionAt(m.At) })
	return slices.Concat([]choice{{"", texts.Get("draft.poster.auto")}}, d.momentChoices(d.captions), d.momentChoices(uncaptioned))
}

func (d *Draft) momentChoices(moments []scenario.Marker) (choices []choice) {
	for _, m := range moments {
		choices = append(choices, choice{scenario.FormatSpan(m.At), wording.BriefTime(d.run, m.At) + "  " + texts.Plain(m.Caption)})
	}
	return choices
}

// titleField returns the field for the title.
func (d *Draft) titleField() string {
	return fillHTML(`<label class="row"><span>{share.run-title}</span><input type="text" id="draft-title" data-do="title"`+
		invalidAttribute(d.title, scenario.TitleMax)+` autocomplete="off" value="{title}"></label>`, "title", texts.Say(d.title))
}

// captionsSection returns the fields for the captions, after the HTML of other fields.
func (d *Draft) captionsSection(otherFields string) string {
	html := fillHTML(`<section><h3>{draft.captions}</h3>`) + otherFields + fillHTML(`<p class="aside">{draft.captions.says}</p><ol>`)
	for i, caption := range d.captions {
		unseen := ""
		if !d.isCaptionShown(i) {
			unseen = " data-off"
		}
		html += "<li" + unseen
		html += fillHTML(`><button type="button" class="plain" data-do="show {i}" title="{draft.show}">{time}</button>
<textarea id="{id}" data-do="caption {i}" rows="2"`+invalidAttribute(caption.Caption, scenario.CaptionMax)+` aria-label="{says}">{text}</textarea>
<button type="button" class="plain icon i-back" data-do="earlier {i}" aria-label="{draft.earlier}" title="{draft.earlier}">`+
			`</button>
<button type="button" class="plain icon i-on" data-do="later {i}" aria-label="{draft.later}" title="{draft.later}"></button>
<button type="button" class="plain icon i-close" data-do="delete {i}" aria-label="{draft.delete}" title="{draft.delete}">`+
			`</button></li>`,
			"i", strconv.Itoa(i), "id", captionID(i), "time", wording.BriefTime(d.run, caption.At), "text", texts.Say(caption.Caption),
			"says", texts.Get("draft.caption", "n", strconv.Itoa(i+1)))
	}
	return html + fillHTML(`</ol><button type="button" data-do="suggest">{draft.suggest}</button>
<button type="button" data-page="script">{command.edit-script}</button></section>`)
}

// lookSection returns a list for each attribute in lookChoices.
func (d *Draft) lookSection() string {
	html := fillHTML(`<section><h3>{draft.look}</h3>`)
	for _, name := range [...]string{"mode", "loop", "speed", "theme", "lang"} {
		html += d.lookDropDown(name)
	}
	return html + `</section>`
}

// lookDropDown returns the list for an attribute in lookChoices.
func (d *Draft) lookDropDown(name string) string {
	var choices []choice
	for _, c := range lookChoices[name] {
		choices = append(choices, choice{c.value, texts.Get(c.title)})
	}
	fields := d.look.Fields()
	chosen := fields[slices.IndexFunc(fields, func(f snippet.Field) bool { return f.Name == name })].Value
	return dropDown(name, texts.Get("draft."+name), *chosen, choices)
}

// snippetSection returns the snippets that the author can copy, which load the figure from a Parley site.
func (d *Draft) snippetSection(titleKey string) string {
	html := fillHTML(`<section><h3>{title}</h3>`, "title", texts.Get(titleKey))
	if d.IsLocal {
		html += fillHTML(`<p class="aside">{note}</p>`, "note", texts.Get("draft.copy.local", "url", d.siteURL))
	}

	html += fillHTML(`<div class="forms" role="group" aria-label="{draft.form}">`)
	for _, f := range append(snippet.Forms[:], scriptFormat) {
		html += fillHTML(`<button type="button" data-do="form" value="{form}" aria-pressed="{on}">{title}</button>`,
			"form", f, "on", strconv.FormatBool(f == d.snippetFormat), "title", texts.Get("share."+f))
	}
	note := texts.Get("draft.copy.says")
	if d.hasPosterFile() {
		note = texts.Get("draft.poster.saved", "file", d.PosterName())
	} else if !d.usesServer() {
		note = texts.Get("draft.copy.static")
	}
	html += fillHTML(`</div>`+
		`<textarea id="draft-snippet" readonly rows="6" spellcheck="false" aria-label="{title}">{snippet}</textarea>
<button type="button" class="{class}" data-page="copy draft-snippet">{copy}</button><p class="aside">{note}</p>`,
		"title", texts.Get(titleKey), "class", buttonClass(!d.IsLocal),
		"note", note, "snippet", d.unlessWrong(d.Snippet), "copy", d.copyLabel("draft-snippet", "share.copy"))
	if d.snippetFormat == "mdx" {
		html += fillHTML(`<p class="aside">{note}</p>`, "note", texts.Get("draft.copy.mdx", "url", d.siteURL+"/embed.js"))
	}
	if !d.usesServer() && d.snippetFormat != "iframe" && d.snippetFormat != scriptFormat {
		html += fillHTML(`<button type="button" data-page="poster">{draft.poster}</button>`)
	}
	return html + `</section>`
}

// linksSection returns the field with links to the captions, or "" if there are none.
func (d *Draft) linksSection() string {
	links := d.unlessWrong(d.CaptionLinks)
	if links == "" {
		return ""
	}
	return fillHTML(`<section><h3>{draft.links}</h3><p class="aside" id="draft-links-note">{draft.links.says}</p>
<textarea id="draft-links" readonly rows="4" spellcheck="false" aria-label="{draft.links}" aria-describedby="draft-links-note">`+
		`{links}</textarea><button type="button" data-page="copy draft-links">{copy}</button></section>`,
		"links", links, "copy", d.copyLabel("draft-links", "share.copy"))
}

// pageSection returns the ways to publish without a Parley site: the command that exports the figure, the button that
// saves it as a single page, and the HTML that embeds that page.
func (d *Draft) pageSection(titleKey string) string {
	html := fillHTML(`<section><h3>{title}</h3>`, "title", texts.Get(titleKey))
	html += fillHTML(`<p class="aside">{draft.command.says} <a class="question" href="docs/embed" target="_blank">{share.guide}</a></p>
<textarea id="draft-command" readonly rows="3" spellcheck="false" aria-label="{draft.command}">{command}</textarea>
<div class="commands"><button type="button" class="{class}" data-page="copy draft-command">{copy}</button>
<button type="button" id="draft-replacing" value="{replacing}" data-page="copy draft-replacing">{replace}</button></div>`,
		"class", buttonClass(d.IsLocal && d.IsStatic),
		"command", d.unlessWrong(d.ExportCommand), "copy", d.copyLabel("draft-command", "draft.command.copy"),
		"replacing", d.unlessWrong(d.replacingCommand),
		"replace", d.copyLabel("draft-replacing", "draft.command.replace", "file", d.Name()+".html"))
	if d.IsStatic {
		return html + `</section>`
	}

	isSaved := !d.IsWrong() && d.savedHTML != "" && d.savedAddress == d.OfflineAddress()
	html += fillHTML(`<p class="aside links">{draft.whole.says}</p>
<button type="button" class="{class}" data-page="save">{draft.whole.save}</button>`, "class", buttonClass(d.IsLocal && !isSaved))
	if isSaved {
		html += fillHTML(`<p class="aside">{note}</p>
<textarea id="draft-saved" readonly rows="4" spellcheck="false" aria-label="{note}">{saved}</textarea>
<button type="button" class="{class}" data-page="copy draft-saved">{copy}</button>`,
			"note", texts.Get("draft.whole.saved", "file", d.Name()+".html"),
			"saved", d.savedHTML, "class", buttonClass(d.IsLocal), "copy", d.copyLabel("draft-saved", "share.copy"))
	}
	return html + `</section>`
}

func buttonClass(isMain bool) string {
	if isMain {
		return "main"
	}
	return ""
}

// copyLabel returns the label of the button that copies a field: "Copied" if the field was just copied, or else
// the text with defaultKey.
func (d *Draft) copyLabel(fieldID, defaultKey string, args ...string) string {
	if d.copiedFieldID == fieldID {
		return texts.Get("share.copied")
	}
	return texts.Get(defaultKey, args...)
}

// PreviewMoment returns the moment that the preview jumps to.
func (d *Draft) PreviewMoment() string {
	from, _ := d.timeRange()
	return cmp.Or(d.previewMoment, scenario.FormatSpan(from))
}

// FocusFieldID returns the ID of the field in which the author will want to type next, "" for none.
func (d *Draft) FocusFieldID() string { return d.focusFieldID }
