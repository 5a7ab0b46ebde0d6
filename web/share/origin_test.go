package share

import (
	"strings"
	"testing"

	"parley/consensus/frame"
	"parley/web/texts"
)

type storage map[string]string

func (s storage) Keep(key, value string) { s[key] = value }
func (s storage) Kept(key string) string { return s[key] }

func TestARecordingCountsOnlyWhileItIsUnchanged(t *testing.T) {
	s, b := newShare()
	kept := storage{}
	s.storage, s.Origin = kept, &Origin{Address: "code", Linked: frame.Linked{Recorded: true, Until: 9}}
	s.player.Sides[0].Script = "recorded"
	s.NoteOpened("Title")
	for _, script := range []string{"changed", "recorded", "changed", "recorded"} {
		s.player.Sides[0].Script = script
		before := b.requests
		_, byLink := s.OpenCommand(script).(frame.OpenLink)
		s.Verify()
		answer(s, b.requests, frame.Verdict{State: frame.Stopped})
		s.KeepOrigin()
		unchanged := script == "recorded"
		got := [4]bool{byLink, b.requests > before, s.End() == 9, kept[KeptChanged] == ""}
		if got != [4]bool{unchanged, unchanged, unchanged, unchanged} || kept[KeptAddress] != "code" || s.Title != "Title" {
			t.Errorf("%s: opened by its link, verified, stopped at its end, kept as unchanged: %v; kept is %v", script, got, kept)
		}
	}
}

func TestADifferenceBlamesAnotherVersionOnlyIfThereIsOne(t *testing.T) {
	for _, other := range []bool{false, true} {
		s, _ := newShare()
		s.Origin = &Origin{Linked: frame.Linked{Recorded: true, OtherEpoch: other}}
		s.Verify()
		if answer(s, 1, frame.Verdict{State: frame.Differs}); strings.Contains(s.player.Spoken, texts.Get("link.epoch")) != other {
			t.Errorf("the notice is %q", s.player.Spoken)
		}
	}
}

func TestAReloadOpensTheLatestLink(t *testing.T) {
	s, b := newShare()
	kept := storage{}
	s.storage, s.Origin = kept, &Origin{Address: "s=minority", Changed: true}
	for _, code := range []string{"first", "second"} {
		s.Offer(0, true)
		if answer(s, b.requests, frame.Link{Code: code, Fits: true}); kept[KeptAddress] != code+"&t=0s" || kept[KeptChanged] != "" {
			t.Errorf("after the %s link the tab keeps %v", code, kept)
		}
	}
}

func TestAScenarioNeedsNoServerForItsShortLink(t *testing.T) {
	s, b := newShare()
	s.Origin = &Origin{Address: "s=minority"}
	s.Offer(0, false)
	s.MakeShort() // there is no link yet
	answer(s, 1, frame.Link{Code: "code", Fits: true})
	if early := s.Short; early != "" {
		t.Errorf("the short link %q came before the link", early)
	}
	if s.MakeShort(); s.Short != "https://parley.example/s/minority?t=0s" || len(b.shortened) > 0 {
		t.Errorf("the short link is %q, and the server was asked %d times", s.Short, len(b.shortened))
	}
}

func TestANewTitleIsCopiedOrRefused(t *testing.T) {
	s, b := newShare()
	s.Title = "Old"
	s.Offer(0, true)
	answer(s, 1, frame.Link{Code: "old", Fits: true})
	if shown := s.TitleField.Text; shown != "Old" {
		t.Errorf("the field has %q", shown)
	}
	s.SetTitle("two\nlines", 0, true)
	s.SetTitle("New", 0, true)
	s.Copy("link", "old")
	answer(s, 2, frame.Link{Code: "new", Fits: true})
	if len(b.copied) != 1 || !strings.Contains(b.copied[0], "#new") || len(b.shortened) > 0 || s.TitleField.Problem != "" {
		t.Errorf("%q was copied, and the field says %q", b.copied, s.TitleField.Problem)
	}
	s.SetTitle("Newer", 0, true)
	answer(s, 3, frame.Refused{Why: "too long"})
	if items, _ := s.Items(); len(items) > 0 || s.Problem == "" {
		t.Errorf("after a refusal the dialog offers %v and says %q", items, s.Problem)
	}
}

func TestATraceHasNoLink(t *testing.T) {
	s, b := newShare()
	s.player.Sides[0].Traced = true
	if s.Offer(0, true); s.Problem != texts.Get("trace.no-link") || b.requests > 0 {
		t.Errorf("the dialog says %q after %d requests", s.Problem, b.requests)
	}
}
