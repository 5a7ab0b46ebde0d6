package share

import (
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/texts"
)

func TestARecordingCountsOnlyWhileItIsUnchanged(t *testing.T) {
	s, b := newShare()
	s.origin = &Origin{Address: "code", LinkInfo: frame.Linked{IsRecording: true, Until: 9}}
	s.player.Sides[0].Script = "recorded"
	s.RecordOpenedRun("Title")
	for _, script := range []string{"changed", "recorded", "changed", "recorded"} {
		s.player.Sides[0].Script = script
		before := b.requests
		_, byLink := s.BeginRun(script, s.origin).(frame.OpenLink)
		s.Verify()
		answer(s, b.requests, frame.Verdict{State: frame.Stopped})
		unchanged := script == "recorded"
		got := [4]bool{byLink, b.requests > before, s.StopTime() == 9, !s.IsRunChanged()}
		if got != [4]bool{unchanged, unchanged, unchanged, unchanged} || s.Origin().Address != "code" || s.Title != "Title" {
			t.Errorf("%s: opened by its link, verified, stopped at its end, unchanged: %v", script, got)
		}
	}
}

func TestADifferenceBlamesAnotherVersionOnlyIfThereIsOne(t *testing.T) {
	for _, other := range []bool{false, true} {
		s, _ := newShare()
		s.origin = &Origin{LinkInfo: frame.Linked{IsRecording: true, OtherEpoch: other}}
		s.Verify()
		answer(s, 1, frame.Verdict{State: frame.Differs})
		if strings.Contains(s.player.Announcement, texts.Get("link.epoch")) != other {
			t.Errorf("the notice is %q", s.player.Announcement)
		}
	}
}

func TestAReloadOpensTheLatestLink(t *testing.T) {
	s, b := newShare()
	s.origin = &Origin{Address: "s=minority", ChangedBeforeReload: true}
	for _, code := range []string{"first", "second"} {
		s.OpenForRun(0, true)
		answer(s, b.requests, frame.Link{Code: code, FitsInLink: true})
		if s.Origin().Address != code+"&t=0s" || s.IsRunChanged() {
			t.Errorf("after the %s link the origin is %+v", code, s.Origin())
		}
	}
}

func TestAScenarioNeedsNoServerForItsShortLink(t *testing.T) {
	s, b := newShare()
	s.origin = &Origin{Address: "s=minority"}
	s.OpenForRun(0, false)
	s.MakeShortLink() // there is no link yet
	answer(s, 1, frame.Link{Code: "code", FitsInLink: true})
	if early := s.ShortLink; early != "" {
		t.Errorf("the short link %q came before the link", early)
	}
	s.MakeShortLink()
	if s.ShortLink != "https://parley.example/s/minority?t=0s" || len(b.shortened) > 0 {
		t.Errorf("the short link is %q, and the server was asked %d times", s.ShortLink, len(b.shortened))
	}
}

func TestANewTitleIsCopiedOrRefused(t *testing.T) {
	s, b := newShare()
	s.Title = "Old"
	s.OpenForRun(0, true)
	answer(s, 1, frame.Link{Code: "old", FitsInLink: true})
	if shown := s.TitleField.Text; shown != "Old" {
		t.Errorf("the field has %q", shown)
	}
	s.SetTitle("two\nlines", 0, true)
	s.SetTitle("New", 0, true)
	s.Copy("link", "old")
	answer(s, 2, frame.Link{Code: "new", FitsInLink: true})
	if len(b.copied) != 1 || !strings.Contains(b.copied[0], "#new") || len(b.shortened) > 0 || s.TitleField.Problem != "" {
		t.Errorf("%q was copied, and the field says %q", b.copied, s.TitleField.Problem)
	}
	s.SetTitle("Newer", 0, true)
	answer(s, 3, frame.Refused{Why: "too long"})
	if items, _ := s.Items(); len(items) > 0 || s.LinkError == "" {
		t.Errorf("after a refusal the dialog offers %v and says %q", items, s.LinkError)
	}
}
