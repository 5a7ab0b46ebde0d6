package dialogs

import (
	"cmp"
	"strconv"

	"parley/web/app/components/widget"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/texts"
)

// Results shows what a class has answered, by question and by student.
type Results struct{ All live.Results }

// formatScore formats how many answers were right.
func formatScore(s live.Score) string {
	if s.Total == 0 {
		return "–"
	}
	return texts.Get("results.score", "n", strconv.Itoa(s.Correct), "all", strconv.Itoa(s.Total))
}

// ClassRow is a row in the list of earlier classes.
type ClassRow struct {
	Date, Summary, Warning string
	Buttons                []widget.Button
}

// addClasses lists the classes whose results this browser keeps.
func (c *Rooms) addClasses(p *page.Page) {
	dialog := &p.Classroom.Dialog
	for _, class := range dialog.Classes {
		row := ClassRow{
			Date:    cmp.Or(class.Date, texts.Get("results.undated")),
			Summary: texts.Count("results.summary", len(class.Results), "first", class.Results[0].Question),
			Buttons: []widget.Button{
				roomButton("class-results", "", func() { dialog.ShownClass, dialog.ConfirmKey = class, "" }),
				roomButton("class-csv", "", func() { p.Classroom.SaveResults(class) }),
				confirmingButton(p, "delete-class", "delete-"+class.RoomID, func() { p.Classroom.DeleteResults(class) }),
			},
		}
		if class.IsUnsaved {
			row.Warning = texts.Get("results.unsaved")
		}
		c.Classes = append(c.Classes, row)
	}
}

// fillResults fills in the dialog that shows the results of a class.
func (c *Rooms) fillResults(p *page.Page, class *live.Class) {
	if class.Date != "" {
		c.Title += " · " + class.Date
	}

	c.Description = texts.Get("results.says")
	if class.IsUnsaved {
		c.Warning = texts.Get("results.unsaved")
	} else {
		c.Description = texts.Join(c.Description, texts.Get("results.kept"))
	}
	if n := class.Lacking(); n > 0 {
		c.Warning = texts.Join(c.Warning, texts.Count("results.lacking", n))
	}

	back := roomButton("back", "", func() { p.Classroom.Dialog.ShownClass = nil })
	if r := p.Classroom.Room(); r == nil || !r.IsConnected() {
		back.Label = texts.Get("results.back")
	}
	c.Buttons = append(c.Buttons, roomButton("save-results", "main", func() { p.Classroom.SaveResults(class) }), back)
}
