package components

import (
	"parley/web/page"
	"parley/web/share"
	"parley/web/texts"
)

// Sharing is the dialog that offers the run to others.
type Sharing struct {
	*page.Page
	Heading          string
	Description      string
	EngineFileNote   string // explains that the receiver needs the file of an own engine
	Rows             []ShareRow
	ShortLinkLabel   string // "" hides the button that makes a short link
	QRAddress        string
	CopyQRLabel      string
	SharesLesson     bool // a lesson is offered, not a run
	Exports          []Choice
	FigureEditorHint string // what the editor of figures is for, or why this run cannot be one
}

// ShareRow is a text that the dialog offers to copy.
type ShareRow struct {
	Name, Label, Text, CopyLabel, CopyHint string
	LineCount                              string // the height of the text field
}

func newSharing(p *page.Page) Sharing {
	dialog := p.Share
	c := Sharing{
		Page: p, Heading: texts.Get("share.title"), Description: texts.Get("share.making"),
		FigureEditorHint: texts.Get("draft.offer.says"),
	}
	if !dialog.IsOpen {
		return c
	}
	firstSide := p.Player.Sides[0]
	if firstSide.HasOwnEngine() {
		c.FigureEditorHint = texts.Get("draft.offer.own")
	}
	for _, kind := range share.ExportFormats {
		if kind.Name == "json" && p.Side().Run.Source.FromLogs { // a journal has no place for names and fields
			continue
		}
		c.Exports = append(c.Exports, Choice{Name: kind.Name, Title: texts.Get("export." + kind.Name + ".says")})
	}
	if c.SharesLesson = dialog.Lesson != nil; c.SharesLesson {
		c.Heading, c.Description = texts.Get("share.lesson.title"), texts.Get("share.lesson")
		c.addRows(dialog)
		return c
	}
	if dialog.LinkError != "" {
		c.Description = texts.Get("share.wrong", "why", dialog.LinkError)
	}
	if p.HasRoomEngines() {
		c.EngineFileNote = texts.Get("room.share-trace")
	}
	if !dialog.HasLink || dialog.Outside == nil {
		return c
	}
	switch {
	case !dialog.Link.FitsInLink:
		c.Description = texts.Get("share.long")
	case dialog.ExampleName() != "":
		c.Description = texts.Get("share.says-example")
	default:
		c.Description = texts.Count("share.says", len(dialog.Link.Code))
		if dialog.WhyUnreachable() == "" && !firstSide.HasOwnEngine() {
			c.Description = texts.Join(c.Description, texts.Get("share.same"))
		}
	}
	if firstSide.HasOwnEngine() {
		c.EngineFileNote = texts.Get("share.needs-file", "name", firstSide.FileName)
		if p.RunsExampleEngine() {
			c.EngineFileNote = texts.Get("share.example-engine")
		}
	}
	switch {
	case dialog.ShortLink != "" || dialog.Link.Code == "": // there is nothing to shorten
	case dialog.Shortening:
		c.ShortLinkLabel = texts.Get("share.asking")
	default:
		c.ShortLinkLabel = texts.Get("share.make-short")
	}
	c.addRows(dialog)
	return c
}

// Export makes a file of the scene that is shown.
func (c *Sharing) Export(name string) { c.Share.Export(name, c.Scene(c.Side())) }

// addRows adds a row for each item that can be copied.
func (c *Sharing) addRows(s *share.Share) {
	items, qrAddress := s.Items()
	for _, item := range items {
		r := ShareRow{Name: item.Name, Label: texts.Get("share." + item.Name), Text: item.Text, CopyLabel: copyLabel(s, item.Name), LineCount: "3"}
		if item.Name == "link" || item.Name == "short" {
			r.LineCount = "1"
		}
		r.CopyHint = texts.Get("share.copy.says", "what", r.Label)
		c.Rows = append(c.Rows, r)
	}
	if qrAddress != "" && s.WhyUnreachable() == "" {
		c.QRAddress, c.CopyQRLabel = qrAddress, copyLabel(s, "qr")
	}
}

// copyLabel returns the label of the button that copies an item.
func copyLabel(s *share.Share, name string) string {
	if s.CopiedItem == name {
		return texts.Get("share.copied")
	}
	return texts.Get("share.copy")
}
