package dialogs

import (
	"strconv"

	"parley/web/app/components/widget"
	"parley/web/app/page"
	"parley/web/app/share"
	"parley/web/texts"
)

// Sharing is the dialog that offers the run to others.
type Sharing struct {
	*page.Page
	Heading          string
	Description      string
	WholeRunOffer    string // says that only one moment of an incident is shared; "" hides the button that shares all of it
	SideNote         string // says which run of a comparison is offered; "" if there is only one
	EngineFileNote   string // explains that the receiver needs the file of a plugin
	Rows             []ShareRow
	ShortLinkLabel   string // "" hides the button that makes a short link
	QRAddress        string
	CopyQRLabel      string
	SharesLesson     bool // a lesson is offered, not a run
	Exports          []widget.Choice
	FigureEditorHint string // what the editor of figures is for, or why this run cannot be one
}

// ShareRow is a text that the dialog offers to copy.
type ShareRow struct {
	Name, Label, Text, CopyLabel, CopyHint string
	LineCount                              string // the height of the text field
}

// NewSharing returns the dialog that shares the run.
func NewSharing(p *page.Page) Sharing {
	dialog := p.Share
	c := Sharing{
		Page: p, Heading: texts.Get("share.title"), Description: texts.Get("share.making"),
		FigureEditorHint: texts.Get("draft.offer.says"),
	}
	if !dialog.IsOpen {
		return c
	}

	if dialog.Side().HasPlugin() {
		c.FigureEditorHint = texts.Get("draft.offer.own")
	}
	if dialog.Lesson != nil {
		c.SharesLesson = true
		c.Heading = texts.Get("share.lesson.title")
		c.Description = texts.Get("share.lesson")
		c.addRows(dialog)
	} else {
		c.fillRun(p)
	}
	c.Exports = exportChoices(p, dialog.HasLink && c.EngineFileNote == "")
	return c
}

// exportChoices returns the formats in which the run can be saved. Stills are left to the figure editor, if it can open the run.
func exportChoices(p *page.Page, hasEditor bool) (list []widget.Choice) {
	for _, format := range share.ExportFormats {
		if hasEditor && (format.Name == "ring" || format.Name == "flow") {
			continue
		}
		list = append(list, widget.Choice{Name: format.Name, Title: texts.Get("export." + format.Name + ".says")})
	}
	return list
}

// fillRun offers the link to the run, once it is ready.
func (c *Sharing) fillRun(p *page.Page) {
	dialog, side := p.Share, p.Share.Side()
	if p.Player.IsComparing() {
		c.SideNote = texts.Get("share.side", "side", side.Title())
	}
	if dialog.LinkError != "" {
		c.Description = texts.Get("share.wrong", "why", dialog.LinkError)
	}
	if !dialog.HasLink || dialog.Platform == nil {
		return
	}
	c.Description = describeLink(dialog, side.HasPlugin())
	if w := dialog.Walkthrough; w != nil && w.IsStall {
		c.Description = texts.Join(c.Description, texts.Get("share.run-only"))
	} else if w != nil && dialog.Link.FitsInLink {
		c.Description = texts.Join(c.Description, texts.Get("share.at-step", "n", strconv.Itoa(w.Step)))
	}

	if p.OffersToShareWholeRun() {
		c.WholeRunOffer = texts.Get("share.whole.says", "time", side.Run.Setup.FormatMoment(p.Player.T()))
	}
	if side.HasPlugin() {
		c.EngineFileNote = texts.Get("share.needs-file", "name", side.FileName)
		if p.EngineDialog.RunsExampleEngine() {
			c.EngineFileNote = texts.Get("share.example-engine")
		}
	}
	c.ShortLinkLabel = shortLinkLabel(dialog)
	c.addRows(dialog)
}

// describeLink explains what the link contains, or that the run is too long for a link.
func describeLink(s *share.Share, hasPlugin bool) string {
	switch {
	case !s.Link.FitsInLink && !s.CanShorten():
		return texts.Get("share.long-file")
	case !s.Link.FitsInLink:
		return texts.Get("share.long")
	case s.LinkedName() != "":
		return texts.Get("share.says-example")
	}
	description := texts.Count("share.says", len(s.Link.Code))
	if s.WhyUnreachable() == "" && !hasPlugin {
		return texts.Join(description, texts.Get("share.same"))
	}
	return description
}

func shortLinkLabel(s *share.Share) string {
	switch {
	case s.ShortLink != "" || s.Link.Code == "": // there is nothing to shorten
		return ""
	case !s.CanShorten():
		return ""
	case s.IsShortening:
		return texts.Get("share.asking")
	}
	return texts.Get("share.make-short")
}

// Export makes a file of the scene that is shown.
func (c *Sharing) Export(name string) { c.Share.Export(name, c.Scene(c.Share.Side())) }

// addRows adds a row for each item that can be copied.
func (c *Sharing) addRows(s *share.Share) {
	items, qrAddress := s.Items()
	for _, item := range items {
		r := ShareRow{
			Name: item.Name, Label: texts.Get("share." + item.Name), Text: item.Text,
			CopyLabel: copyLabel(s.CopiedItem == item.Name), LineCount: "3",
		}
		if item.Name == "link" || item.Name == "short" {
			r.LineCount = "1"
		}
		r.CopyHint = texts.Get("share.copy.says", "what", r.Label)
		c.Rows = append(c.Rows, r)
	}

	if qrAddress != "" && s.WhyUnreachable() == "" {
		c.QRAddress = qrAddress
		c.CopyQRLabel = copyLabel(s.CopiedItem == "qr")
	}
}

// copyLabel returns the label of a button that copies.
func copyLabel(isCopied bool) string {
	if isCopied {
		return texts.Get("share.copied")
	}
	return texts.Get("share.copy")
}
