package components

import (
	"parley/web/page"
	"parley/web/share"
	"parley/web/texts"
)

// Sharing is the dialog that offers the run to others.
type Sharing struct {
	*page.Page
	Heading     string
	Description string
	NeedsFile   string // says that the receiver needs the file of an own engine
	Rows        []ShareRow
	Short       string // the label of the button that makes a short link; "": no button
	QR          string // the address in the QR code
	CopyQR      string // the label of the button that copies the QR code
	Lesson      bool   // a lesson is offered, not a run
	Exports     []Choice
	Figures     string // what the editor of figures is for, or why this run cannot be one
}

// ShareRow is a text that the dialog offers to copy.
type ShareRow struct {
	Name, Label, Text, Copy, CopyHint string
	Lines                             string // the number of lines of the text field
}

func newSharing(p *page.Page) Sharing {
	s := p.Share
	c := Sharing{Page: p, Heading: texts.Get("share.title"), Description: texts.Get("share.making"), Figures: texts.Get("draft.offer.says")}
	if !s.Open {
		return c
	}
	first := p.Player.Sides[0]
	if first.HasOwnEngine() {
		c.Figures = texts.Get("draft.offer.own")
	}
	for _, k := range share.Kinds {
		if k.Name == "json" && p.Side().Run.Source.Real { // a journal has no place for names and fields
			continue
		}
		c.Exports = append(c.Exports, Choice{Name: k.Name, Title: texts.Get("export." + k.Name + ".says")})
	}
	if c.Lesson = s.Lesson != nil; c.Lesson {
		c.Heading, c.Description = texts.Get("share.lesson.title"), texts.Get("share.lesson")
		c.addRows(s)
		return c
	}
	if s.Problem != "" {
		c.Description = texts.Get("share.wrong", "why", s.Problem)
	}
	if p.HasRoomEngines() {
		c.NeedsFile = texts.Get("room.share-trace")
	}
	if !s.HasLink || s.Outside == nil {
		return c
	}
	switch {
	case !s.Link.Fits:
		c.Description = texts.Get("share.long")
	case s.Example() != "":
		c.Description = texts.Get("share.says-example")
	default:
		c.Description = texts.Count("share.says", len(s.Link.Code))
		if s.WhyUnreachable() == "" && !first.HasOwnEngine() {
			c.Description = texts.Join(c.Description, texts.Get("share.same"))
		}
	}
	if first.HasOwnEngine() {
		c.NeedsFile = texts.Get("share.needs-file", "name", first.FileName)
		if p.RunsExample() {
			c.NeedsFile = texts.Get("share.example-engine")
		}
	}
	switch {
	case s.Short != "" || s.Link.Code == "":
	case s.Shortening:
		c.Short = texts.Get("share.asking")
	default:
		c.Short = texts.Get("share.make-short")
	}
	c.addRows(s)
	return c
}

// Export makes a file of the scene that is shown.
func (c *Sharing) Export(name string) { c.Share.Export(name, c.Scene(c.Side())) }

// addRows adds a row for each item that can be copied.
func (c *Sharing) addRows(s *share.Share) {
	items, best := s.Items()
	for _, i := range items {
		r := ShareRow{Name: i.Name, Label: texts.Get("share." + i.Name), Text: i.Text, Copy: copyLabel(s, i.Name), Lines: "3"}
		if i.Name == "link" || i.Name == "short" {
			r.Lines = "1"
		}
		r.CopyHint = texts.Get("share.copy.says", "what", r.Label)
		c.Rows = append(c.Rows, r)
	}
	if best != "" && s.WhyUnreachable() == "" {
		c.QR, c.CopyQR = best, copyLabel(s, "qr")
	}
}

// copyLabel returns the label of the button that copies an item.
func copyLabel(s *share.Share, name string) string {
	if s.Copied == name {
		return texts.Get("share.copied")
	}
	return texts.Get("share.copy")
}
