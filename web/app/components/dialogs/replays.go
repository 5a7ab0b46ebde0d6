package dialogs

import (
	"cmp"

	"parley/consensus/lab/whatif/result"
	"parley/web/app/page"
	"parley/web/app/tools"
	"parley/web/texts"
)

// Replays is the table of the same faults with other settings.
type Replays struct {
	Dialog *tools.WhatIf

	Title, Introduction string
	Headings            []string
	Rows                []ReplayRow // the original run, and then the best changes first
	CanPlay             bool

	Status    string // the progress, the conclusion, or why there is none
	StopLabel string // of the button that stops or continues; "" hides it
	Algorithm string // leads to its questions under /why
}

// ReplayRow is the outcome of one replay.
type ReplayRow struct {
	Label, Remarks string
	Verdict        string // "original", or one of replayVerdicts
	Cells          []ReplayCell
	Play           func()
}

// ReplayCell is a cell of a ReplayRow.
type ReplayCell struct {
	Heading string
	Lines   []string
	Tone    string // "bad", "price", "good" or "none"
}

var replayVerdicts = [...]string{result.Unknown: "unknown", result.Failed: "failed", result.Diverged: "diverged", result.Safe: "safe"}

// NewReplays returns the dialog with the rows that are known so far.
func NewReplays(p *page.Page) Replays {
	d := p.WhatIf
	c := Replays{Dialog: d}
	if !d.Open {
		return c
	}
	side, j := p.Player.Sides[d.Side], d.Job
	title, introduction := texts.Get("command.what-if"), texts.Get("whatif.each")
	if j != nil && j.Change != "" {
		title, introduction = texts.Get("whatif.own.title"), texts.Get("whatif.own")
	}
	c.Title, c.Algorithm = p.Player.WithSideTitle(side, title), side.Run.Protocol.Name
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
	case !j.Done:
		c.Status, c.StopLabel = cmp.Or(j.Problem, texts.Get("whatif.stopped")), texts.Get("test.continue")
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
	c.addRow(p, rows[0], "original")
	for _, verdict := range [...]result.Verdict{result.Safe, result.Diverged, result.Unknown, result.Failed} {
		for _, row := range rows[1:] {
			if row.Verdict == verdict {
				c.addRow(p, row, replayVerdicts[verdict])
			}
		}
	}
}

func (c *Replays) addRow(p *page.Page, row result.Row, verdict string) {
	shown := ReplayRow{Label: texts.Sentence(row.Label), Verdict: verdict, Play: func() { p.PlayRow(row) }}
	for _, remark := range row.Remarks {
		shown.Remarks = texts.Join(shown.Remarks, texts.Sentence(remark))
	}
	tones := [...]string{"none", "none", "none"}
	for i, damage := range [...][]string{row.Broken, row.Harm} {
		if len(damage) > 0 {
			tones[i] = "bad"
		} else if row.Verdict == result.Safe {
			tones[i] = "good"
		}
	}
	if len(row.Price) > 0 {
		tones[2] = "price"
	}
	for i, lines := range row.Cells() {
		cell := ReplayCell{Heading: c.Headings[i], Tone: tones[i]}
		for _, line := range lines {
			cell.Lines = append(cell.Lines, texts.Sentence(line))
		}
		shown.Cells = append(shown.Cells, cell)
	}
	c.Rows = append(c.Rows, shown)
}
