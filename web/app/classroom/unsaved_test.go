package classroom_test

import (
	"strings"
	"testing"

	"parley/live/frame"
	"parley/web/app/components/dialogs"
	"parley/web/app/live"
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

func TestUnsavedResultsAreReported(t *testing.T) {
	p, _ := pagetest.InRoom(t, pagetest.NewRelay())
	p.Stored[pagetest.Refuses] = "yes"
	p.Classroom.Room().RecordResult(live.Result{Run: 1, Number: 1, Question: "Who leads?"})
	pagetest.Contains(t, "the warning", strings.Join(p.Player.Unsaved.Warnings, "\n"), "couldn’t store the class’s answers")

	p.Classroom.Dialog.Toggle()
	p.Classroom.ShowResults()
	pagetest.Contains(t, "the dialog", dialogs.NewRooms(p.Page).Description, "couldn’t store the results")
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
