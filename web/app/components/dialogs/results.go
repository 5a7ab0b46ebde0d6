package dialogs

import (
	"cmp"
	"strconv"
	"strings"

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

// formatRightAnswer returns the right answer to a question, or why it has none.
func formatRightAnswer(r live.Result) string {
	return cmp.Or(r.RightAnswer, texts.Get("results.unscored"))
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
		row := ClassRow{Date: cmp.Or(class.Date, texts.Get("results.undated")), Summary: summaryOf(class), Warning: warningOf(p, class)}
		if len(class.Results) > 0 {
			row.Buttons = []widget.Button{
				roomButton("class-results", "", func() { dialog.ShownClass, dialog.ConfirmKey = class, "" }),
				roomButton("class-csv", "", func() { p.Classroom.SaveResults(class) }),
			}
		}
		row.Buttons = append(row.Buttons, returnButtons(p, class)...)
		row.Buttons = append(row.Buttons, confirmingButton(p, "delete-class", "delete-"+class.RoomID, func() { p.Classroom.DeleteResults(class) }))
		c.Classes = append(c.Classes, row)
	}
}

// summaryOf names a class by its lessons and scenarios, or else by its first question.
func summaryOf(class *live.Class) string {
	if len(class.Results) == 0 {
		return texts.Get("results.empty")
	}
	titles := strings.Join(class.Titles(), live.TitleSeparator)
	return texts.Count("results.summary", len(class.Results), "about", cmp.Or(titles, class.Results[0].Question))
}

// warningOf says what may be wrong with the results of a class, or returns "".
func warningOf(p *page.Page, class *live.Class) (warning string) {
	if class.IsUnsaved {
		warning = texts.Get("results.unsaved")
	}
	if n := class.Lacking(); n > 0 {
		warning = texts.Join(warning, texts.Count("results.lacking", n))
	}
	if p.Classroom.HasUnknownEnd(class) {
		warning = texts.Join(warning, texts.Get("results.unknown-end"))
	}
	return warning
}

// returnButtons returns the button that leads back to the room of a class, if that may still exist.
func returnButtons(p *page.Page, class *live.Class) []widget.Button {
	if !p.Classroom.CanReturnTo(class) {
		return nil
	}
	return []widget.Button{roomButton("class-return", "", func() { p.Classroom.ReturnTo(class) })}
}

// fillResults fills in the dialog that shows the results of a class.
func (c *Rooms) fillResults(p *page.Page, class *live.Class) {
	if class.Date != "" {
		c.Title += " · " + class.Date
	}

	c.Description, c.Warning = texts.Get("results.says"), warningOf(p, class)
	if !class.IsUnsaved {
		c.Description = texts.Join(c.Description, texts.Get("results.kept"))
	}

	back := roomButton("back", "", func() { p.Classroom.Dialog.ShownClass = nil })
	if r := p.Classroom.Room(); r == nil || !r.IsConnected() {
		back.Label = texts.Get("results.back")
	}
	c.Buttons = append(c.Buttons, roomButton("save-results", "main", func() { p.Classroom.SaveResults(class) }))
	c.Buttons = append(append(c.Buttons, returnButtons(p, class)...), back)
}
