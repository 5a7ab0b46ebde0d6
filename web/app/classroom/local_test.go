package classroom_test

import (
	"maps"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
	"parley/web/app/workspace"
)

func TestTheLastTabGetsItsRunBack(t *testing.T) {
	visit := func(r *pagetest.Relay, id string, stored pagetest.Storage, entry workspace.Work) *pagetest.Visitor {
		p := pagetest.NewVisitor(t, maps.Clone(stored))
		p.Relay, r.P = r, p
		p.SetPlatform(&pagetest.Platform{})
		p.StartAtEntry("?room="+id, entry)
		p.Engines[0].Restart()
		p.Pump()
		return p
	}
	r := pagetest.NewRelay()
	r.Room.State, r.Now = frame.Paused, consensus.Second
	r.Script += "at 5s crash n1\n" // later than the member's action
	p := visit(r, "local-a", pagetest.Storage{"run.room.local-a": "secret"}, nil)
	r.Did(1, frame.MemberRequest, "crash n3")
	p.Classroom.SaveLocalRun()

	gone := pagetest.NewRelay()
	gone.Refuses = frame.CloseHostGone
	fromStorage := visit(gone, "local-a", p.Stored, nil)
	fromEntry := visit(gone, "local-a", pagetest.Storage{"places": "local-a secret"}, p.HistoryEntry())
	for _, reloaded := range []*pagetest.Visitor{fromStorage, fromEntry} {
		pagetest.Expect(t, "in the playground", reloaded.Traits().CanSimulate, true)
		pagetest.Expect(t, "the moment", reloaded.Player.T(), consensus.Second)
		pagetest.Expect(t, "the events", reloaded.Side().Cursor.Events, p.Side().Cursor.Events)
		pagetest.Expect(t, "N3 is up", reloaded.Side().Node(3).Up, false)
		pagetest.Expect(t, "a notice says why", strings.Contains(reloaded.Notices(), "last tab"), true)
	}
	pagetest.Expect(t, "another room", visit(gone, "local-b", p.Stored, nil).Screen().Room.Kind, "closed")
}
