package classroom_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

func TestAnOpenInvitationFollowsTheServer(t *testing.T) {
	r := pagetest.NewRelay()
	p, out := pagetest.InRoom(t, r)
	r.Owns()
	out.Sites = []string{}
	p.Acted(p.Classroom.Dialog.Toggle)
	pagetest.Contains(t, "on localhost", p.Screen().Room.UnreachableReason, "-addr")

	reconnect := func() string {
		r.Say(frame.ConnStatus{State: frame.Lost}, frame.Joined{Room: "abc", Token: "secret", Member: r.Me})
		return p.Screen().Room.QRAddress
	}
	out.Sites = []string{"http://a.example", "http://b.example"}
	p.Classroom.Lessons = p.Classroom.Lessons[:1]
	pagetest.Expect(t, "after the restart", reconnect(), "http://a.example/r/abc")

	p.Share.ChosenSite = "http://b.example"
	pagetest.Expect(t, "the chosen address", reconnect(), "http://b.example/r/abc")
	out.Offline = true
	pagetest.Expect(t, "after a failed request", reconnect(), "http://b.example/r/abc")
	pagetest.Expect(t, "the lessons", len(p.Classroom.Lessons), 2)

	out.Offline, out.Sites = false, []string{"http://c.example"}
	pagetest.Expect(t, "once the chosen address is gone", reconnect(), "http://c.example/r/abc")
}

func TestShareFollowsTheServer(t *testing.T) {
	p, out := pagetest.PausedAt(t, pagetest.LedByN4, 100*consensus.Millisecond).Connect()
	p.Acted(p.ToggleShare)
	p.Acted(p.Share.MakeShortLink)
	out.Short("abc", "")

	out.Sites, out.NoShortLinks = []string{"http://a.example"}, true
	p.Acted(p.Share.FollowServer)
	if _, link := p.Share.Items(); !strings.HasPrefix(link, "http://a.example/#") || p.Share.CanShorten() {
		t.Errorf("the link is %s; it can be shortened: %v", link, p.Share.CanShorten())
	}
}
