package classroom_test

import (
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/app/components/dialogs"
	"parley/web/app/page/pagetest"
)

func TestTheDialogSaysWhenTheRoomEnds(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	p.Classroom.Dialog.Toggle()
	for seconds, want := range map[uint32]string{86400: "24 hours", 3600: "1 hour", 5400: "90 minutes", 60: "1 minute", 61: "61 seconds"} {
		r.Change(func(room *frame.Room) { room.RetentionSeconds = seconds })
		pagetest.Contains(t, "the dialog", dialogs.NewRooms(p.Page).Lifetime, "ends "+want+" after")
	}
}

func TestUnsavedResultsLastForThePage(t *testing.T) {
	r := pagetest.NewRelay()
	p, out := pagetest.InRoom(t, r)
	r.Owns()
	p.Stored[pagetest.Refuses] = "yes"
	r.Close(0, whoLeads(1))
	pagetest.Contains(t, "the warning", strings.Join(p.Player.Unsaved.Warnings, "\n"), "couldn’t store the class’s answers")

	p.Acted(func() { p.RestoreHistoryEntry("", nil) })
	p.Acted(p.Classroom.ShowEarlierClasses)
	pagetest.Contains(t, "the list after Back", dialogs.NewRooms(p.Page).Classes[0].Warning, "couldn’t store these results")
	p.Press("class-csv")
	pagetest.Contains(t, "the file", out.Saved, "Ben,1,1,N1")

	p.Acted(func() { p.RestoreHistoryEntry("r/abc", nil) })
	p.Classroom.ShowResults()
	pagetest.Contains(t, "the dialog after Return", dialogs.NewRooms(p.Page).Warning, "couldn’t store these results")

	delete(p.Stored, pagetest.Refuses)
	r.Close(0, whoLeads(2))
	pagetest.Expect(t, "the warning once there is space", dialogs.NewRooms(p.Page).Warning, "")
	pagetest.Contains(t, "the storage", p.Stored["results.abc"], "term 1?")
}

func TestAnUnsavedOwnerKeyLastsForThePage(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	r.Owns()
	p.Stored[pagetest.Refuses] = "yes"
	r.Say(frame.OwnerKey{Key: "new"})
	pagetest.Contains(t, "the warning", strings.Join(p.Player.Unsaved.Warnings, "\n"), "Keep the owner link")

	p.Acted(func() { p.RestoreHistoryEntry("", nil) })
	p.Acted(func() { p.RestoreHistoryEntry("r/abc", nil) })
	pagetest.Contains(t, "the owner link after Back and Forward", p.Classroom.OwnersAddress(), "#owner=new")
}

func TestAMemberReturnsWithoutStorage(t *testing.T) {
	r := pagetest.NewRelay()
	p, _ := pagetest.InRoom(t, r)
	token := p.Classroom.Room().Token
	clear(p.Stored)
	p.Stored[pagetest.Refuses] = "yes"

	p.Acted(func() { p.RestoreHistoryEntry("", nil) })
	p.Acted(func() { p.RestoreHistoryEntry("r/abc", nil) })
	if len(r.Joined) != 2 || r.Joined[1].Token != token || token == "" {
		t.Errorf("after Back and Forward, the member with the token %q has joined as %+v", token, r.Joined)
	}
}
