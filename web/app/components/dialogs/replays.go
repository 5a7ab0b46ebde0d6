package dialogs

import (
	"cmp"

	"parley/consensus/lab/whatif/result"
	"parley/web/app/page"
	"parley/web/app/tools"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Replays is the table of the same faults with other settings.
type Replays struct {
	Dialog *tools.WhatIf

	Title, Introduction string
	Headings            []string
	Rows                []ReplayRow // the original run, and then the best changes first
	FoldLabel           string      // of the button that shows or hides the changes that make no difference; "" hides it
	AwaitsRows          bool        // some changes have no row yet
	CanPlay             bool

	Status    string // the progress, the conclusion, or why there is none
	StopLabel string // of the button that stops or continues; "" hides it
	Algorithm string // leads to its questions under /why
}

// ReplayRow is the outcome of one replay.
type ReplayRow struct {
	Label, Remarks string
	Effect         string // "original", "warned", or one of effectNames
	IsHarmed       bool   // the result says what went wrong
	Cells          []ReplayCell
	Play           func()
}

// ReplayCell is a cell of a ReplayRow.
type ReplayCell struct {
	Heading string
	Lines   []string
}

var effectNames = [...]string{
	result.Harmless: "harmless", result.Prevents: "prevents", result.Unconfirmed: "unconfirmed", result.Helped: "helped",
	result.Lucky: "lucky", result.Unknown: "unknown", result.Fails: "fails", result.NoDifference: "same",
}

// NewReplays returns the dialog with the rows that are known so far.
func NewReplays(p *page.Page) Replays {
	d := p.WhatIf
	c := Replays{Dialog: d}
	if !d.Open {
		return c
	}

	side, j := p.Player.Sides[d.Side], d.Job
	title := texts.Get("command.what-if")
	introduction := texts.Get("whatif.each")
	if j != nil && j.Change != "" {
		title = texts.Get("whatif.own.title")
		introduction = texts.Get("whatif.own")
	}
	c.Title = p.Player.WithSideTitle(side, title)
	c.Algorithm = side.Run.Protocol.Name
	c.Status = cmp.Or(d.Problem, texts.Get("whatif.running"))
	if j == nil {
		return c
	}

	hint := texts.Get("whatif.in-room")
	if c.CanPlay = p.Traits().CanEdit; c.CanPlay {
		hint = texts.Get("whatif.choose")
	}
	c.Introduction = texts.Join(introduction, hint)

	switch {
	case d.IsRunning():
		c.StopLabel = texts.Get("test.stop")
		c.AwaitsRows = len(j.Rows) == 0 || uint64(len(j.Rows))*result.ReplaysPerRow < j.Total
		if !c.AwaitsRows {
			c.Status = texts.Get("whatif.confirming")
		}
	case !j.Done:
		c.Status = cmp.Or(j.Problem, texts.Get("whatif.stopped"))
		c.StopLabel = texts.Get("test.continue")
	case j.Change != "":
		c.Status = texts.Get("whatif.own.conclusion")
	default:
		c.Status = texts.Sentence(result.Conclusion(j.Rows))
	}

	if len(j.Rows) > 0 {
		c.fillTable(p, j.Rows)
	}
	return c
}

func (c *Replays) fillTable(p *page.Page, rows []result.Row) {
	for _, heading := range result.Headings() {
		c.Headings = append(c.Headings, texts.Sentence(heading))
	}
	shown, folded := result.Arrange(rows)
	if len(folded) > 0 {
		c.FoldLabel = texts.Sentence(result.FoldedLine(folded))
	}
	if c.Dialog.IsUnfolded {
		shown = append(shown, folded...)
	}
	for _, row := range shown {
		c.addRow(p, row)
	}
	c.Rows[0].Effect = "original"
}

func (c *Replays) addRow(p *page.Page, row result.Row) {
	shown := ReplayRow{
		Label: texts.Sentence(row.Label), Effect: effectNames[row.Effect], Play: func() { p.PlayRow(row) },
		IsHarmed: row.Effect == result.Fails || row.Effect == result.NoDifference,
	}
	if row.HasCaveat() {
		shown.Effect = "warned"
	}
	for _, remark := range row.Remarks {
		shown.Remarks = texts.Join(shown.Remarks, wording.BindUnits(texts.Sentence(remark)))
	}
	for i, lines := range row.Cells() {
		if len(lines) == 0 {
			continue
		}
		cell := ReplayCell{Heading: c.Headings[i]}
		for _, line := range lines {
			cell.Lines = append(cell.Lines, wording.BindUnits(texts.Sentence(line)))
		}
		shown.Cells = append(shown.Cells, cell)
	}
	c.Rows = append(c.Rows, shown)
}
