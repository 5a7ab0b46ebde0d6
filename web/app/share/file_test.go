package share

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/live/frame"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/texts"
)

// downloads is a browser that notes the files and drafts that it is asked for.
type downloads struct {
	*browser
	given []string
	order ExportRequest
	done  func(why string)
}

func (d *downloads) SaveFile(_, _, text string) { d.given = append(d.given, text) }

func (d *downloads) OpenFigureEditor(request EditorRequest) {
	d.given = append(d.given, request.LinkCode)
}

func (d *downloads) ExportFile(_ [][]byte, order ExportRequest, done func(why string)) {
	d.order, d.done = order, done
}

func newDownloads() (*Share, *downloads) {
	s, b := newShare()
	s.FollowEditor = func() EditHandler { return nil }
	d := &downloads{browser: b}
	s.Platform = d
	s.player.Sides[0].Run.Open(&spec.Protocol{}, &consensus.MachineInfo{}, scenario.Defaults(), presenter.For)
	return s, d
}

func TestAnExportCoversWhatWasSeenAndSaysHowItWent(t *testing.T) {
	s, d := newDownloads()
	s.Title = "Split brain"
	for _, c := range []struct {
		left        consensus.Time
		from, until int64
		why, status string
	}{{-10, 0, 90, "too long", texts.Get("export.wrong", "why", "too long")}, {50, 50, 120, "", ""}} {
		s.Export("moving", view.Scene{Run: &s.player.Sides[0].Run, TimelineStart: c.left, TimelineSpan: 100, Frontier: 120})
		if o := d.order; o.FileName != "split-brain-moving.svg" || o.From != c.from || o.Until != c.until || s.ExportStatus != texts.Get("export.making") {
			t.Errorf("%s from %d until %d is ordered, and the dialog says %q", o.FileName, o.From, o.Until, s.ExportStatus)
		}
		d.done(c.why)
		if s.ExportStatus != c.status {
			t.Errorf("the dialog says %q, want %q", s.ExportStatus, c.status)
		}
	}
}

func TestARecordingAndADraftWaitForTheLink(t *testing.T) {
	s, d := newDownloads()
	s.OpenForRun(0, true)
	for range 2 {
		s.SaveRecording()
		s.OpenFigureEditor(true)
		answer(s, 1, frame.Link{Code: "code", Text: "text"})
	}
	if !slices.Equal(d.given, []string{"text", "code"}) || s.IsOpen {
		t.Errorf("the browser got %q; the dialog is open: %t", d.given, s.IsOpen)
	}
}

func TestNothingIsSavedOrCopiedWhileTheTitleIsWrong(t *testing.T) {
	s, d := newDownloads()
	s.OpenForRun(0, true)
	answer(s, 1, frame.Link{Code: "old", Text: "old", FitsInLink: true})

	s.SetTitle(strings.Repeat("题", 45), 0, true)
	s.SaveRecording()
	s.Export("json", view.Scene{Run: &s.player.Sides[0].Run})
	s.Copy("link", "old")
	s.MakeShortLink()
	s.OpenFigureEditor(true)
	if len(d.given)+len(d.copied)+len(d.shortened) > 0 || d.order.Format != "" {
		t.Fatalf("saved %q, exported %q, copied %q, shortened %d links", d.given, d.order.Format, d.copied, len(d.shortened))
	}

	s.SetTitle("题", 0, true)
	s.SaveRecording()
	answer(s, 2, frame.Link{Code: "new", Text: "new"})
	if !slices.Equal(d.given, []string{"new"}) {
		t.Errorf("with a corrected title, saved %q", d.given)
	}
}
