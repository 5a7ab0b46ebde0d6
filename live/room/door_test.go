package room

import (
	"testing"

	"parley/internal/limit"
	"parley/live/frame"
)

// lockedRoom returns a locked room with its owner and one member.
func lockedRoom(t *testing.T) (l *lab, owner, member *tab) {
	l = newLab(t, classScript, 1)
	owner, member = l.enter("Ada", l.owner, "192.0.2.1"), l.enter("Ben", "", "192.0.2.1")
	owner.conduct(frame.SetLocked, 0, 1)
	l.until(Second)
	return l, owner, member
}

func (l *lab) answerKnock(owner *tab, verb frame.Verb) {
	l.t.Helper()
	if len(owner.room.Knocks) == 0 {
		l.t.Fatal("the owner sees nobody knocking")
	}
	owner.ask(frame.Conduct{Verb: verb, Member: owner.room.Knocks[0].Number})
	l.until(Second)
}

// isAtDoor reports whether a tab is knocking, and has received no frame about the room.
func (x *tab) isAtDoor() bool { return x.open && x.knocked && len(x.answers) == 1 && x.answers[0] == 1 }

func (x *tab) isInside() bool { return x.open && x.joined.Member != 0 && x.opened > 0 }

func TestKnocking(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	ada.conduct(frame.Play, 0, 0)
	cy, eve, late := l.guest("Cy"), l.guest("Eve"), l.guest("Late")
	if !cy.isAtDoor() || !eve.isAtDoor() || len(ada.room.Knocks) != 3 || len(ada.room.Members) != 2 {
		t.Fatalf("newcomers are not kept at the door: %+v", ada.room)
	}
	if !ben.room.Locked || len(ben.room.Knocks) != 0 {
		t.Errorf("a guest sees %+v, want the lock without the knocks", ben.room)
	}
	for _, verb := range []frame.Verb{frame.Admit, frame.Refuse, frame.SetLocked, frame.ChangeCode} {
		l.refuses(ben, frame.Conduct{Verb: verb, Member: ada.room.Knocks[0].Number}, "only the owner can do that, and that is Ada")
	}
	l.refuses(ada, frame.Conduct{Verb: frame.Refuse, Member: uint32(ben.peer)}, "this person is no longer waiting")
	l.refuses(ada, frame.Conduct{Verb: frame.Admit, Member: 999}, "this person is no longer waiting")

	l.answerKnock(ada, frame.Admit)
	l.answerKnock(ada, frame.Refuse)
	if !cy.isInside() || eve.code != frame.CloseRefused || !late.isAtDoor() {
		t.Errorf("admitted: %v; refused with code %d; still waiting: %v", cy.isInside(), eve.code, late.isAtDoor())
	}
	ada.conduct(frame.SetLocked, 0, 0)
	l.until(Second)
	if !late.isInside() || len(ada.room.Knocks) != 0 {
		t.Error("unlocking the room did not admit those who were knocking")
	}
}

func TestANewRunDoesNotReachTheDoor(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	eve := l.guest("Eve")
	before := ben.opened
	ada.ask(frame.Load{Script: "nodes 3\n"})
	l.until(Second)
	if ben.opened != before+1 || !eve.isAtDoor() {
		t.Errorf("a member has got %d new scripts, and a newcomer at the door %d", ben.opened-before, eve.opened)
	}
}

func TestAKnockEnds(t *testing.T) {
	for name, test := range map[string]struct {
		do   func(*lab, *tab)
		code int
	}{
		"nobody answers":      {func(l *lab, _ *tab) { l.until(DefaultLimits().KnockTimeout) }, frame.CloseLocked},
		"it sends a command":  {func(_ *lab, x *tab) { x.conduct(frame.SetLocked, 0, 0) }, frame.CloseBadHello},
		"it says Hello again": {func(l *lab, x *tab) { x.say(&frame.Hello{Room: roomID}) }, frame.CloseBadHello},
		"it floods": {func(l *lab, x *tab) {
			for range 10 {
				l.room.Pinged(l.now, x.peer, l.now)
			}
		}, frame.CloseRateLimit},
		"it leaves": {func(_ *lab, x *tab) { x.lose() }, 0},
	} {
		l, ada, _ := lockedRoom(t)
		eve := l.guest("Eve")
		test.do(l, eve)
		l.until(Second)
		if eve.open || eve.code != test.code || len(ada.room.Knocks) != 0 || !ada.room.Locked {
			t.Errorf("%s: open %v with code %d, and the owner sees %+v", name, eve.open, eve.code, ada.room.Knocks)
		}
	}
}

// The lock and the code survive the relay. Members and the owner key still get in, however many knock from their address.
func TestALockedRoomKeepsItsMembers(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	ada.conduct(frame.ChangeCode, 0, 0)
	l.until(Second)
	code := ben.room.Code
	if code == frame.Code(roomID) || frame.ParseCode(code) != code {
		t.Fatalf("the new code is %q", code)
	}
	l.kill()
	for range knocksPerClient {
		if eve := l.enter("Eve", "", "192.0.2.1"); !eve.isAtDoor() {
			t.Fatalf("a newcomer is not at the door: %d %s", eve.code, eve.why)
		}
	}
	l.connectSilently("192.0.2.1")
	ben.connect()
	phone := l.enter("Ada's phone", l.owner, "192.0.2.1")
	if !ben.isInside() || !phone.isInside() || phone.room.Code != code || l.room.About().Code != code {
		t.Errorf("member: %d %s; owner: %d %s, sees the code %q", ben.code, ben.why, phone.code, phone.why, phone.room.Code)
	}
}

func TestAKnockOutlivesHibernation(t *testing.T) {
	l, ada, _ := lockedRoom(t)
	cy := l.guest("Cy")
	l.forget()
	l.answerKnock(ada, frame.Admit)
	if !cy.isInside() || ada.room.Members[2].Name != "Cy" {
		t.Errorf("not admitted: %d %s %q", cy.code, cy.why, ada.refused)
	}
}

func TestRemovingAMemberLocksTheRoom(t *testing.T) {
	l, tabs := class(t, classScript, 2)
	ada, eve := tabs[0], tabs[1]
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: eve.joined.Member})
	l.until(Second)
	if eve.code != frame.CloseRemoved || !ada.room.Locked || ada.room.Seats[1].Member != 0 {
		t.Fatalf("closed with %d, room %+v", eve.code, ada.room)
	}
	eve.connect()
	l.until(Second)
	if eve.code != frame.CloseUnknownToken {
		t.Errorf("the old token gets code %d", eve.code)
	}
	if !l.guest("Eve").isAtDoor() {
		t.Error("a removed member is back after a reload")
	}
}

func TestAFullRoomHasAPlaceForItsOwner(t *testing.T) {
	l, ada, _ := lockedRoom(t)
	l.room.config.Limits.Members = 2
	cy := l.guest("Cy")
	l.answerKnock(ada, frame.Admit)
	if cy.open || ada.said() != "this room is full" {
		t.Error("a guest was admitted to a full room")
	}
	if !l.enter("Ada's phone", l.owner, "").isInside() {
		t.Error("a full room keeps its owner out")
	}
}

// connectSilently opens as many connections as an address may have, and sends nothing.
func (l *lab) connectSilently(address string) {
	from := limit.ClientOf(address)
	for i := range l.c.Limits.connsPerClient() {
		l.room.Connect(l.now, Peer(1_000_000+1000*len(l.room.conns)+i), from)
	}
}

func TestAFloodPushesOutNoKnock(t *testing.T) {
	l, ada, _ := lockedRoom(t)
	cy := l.enter("Cy", "", "192.0.2.1")
	for i := range knocksPerClient + 1 {
		if eve := l.enter("Eve", "", "203.0.113.1"); eve.isAtDoor() != (i < knocksPerClient) || eve.open != eve.isAtDoor() {
			t.Fatalf("knock %d from one address: open %v, code %d", i+1, eve.open, eve.code)
		}
	}
	if len(ada.room.Knocks) != knocksPerClient+1 {
		t.Errorf("the owner sees %d knocks", len(ada.room.Knocks))
	}
	l.connectSilently("203.0.113.2")
	l.connectSilently("203.0.113.3")
	if l.room.connByPeer[cy.peer] == nil || len(l.room.conns) != l.c.Limits.connectionsMax() {
		t.Errorf("the honest knock is gone, or the room has the wrong number of connections: %d", len(l.room.conns))
	}
}

// The creator need not be the first member.
func TestAnAppointedOwnerCannotRemoveTheCreator(t *testing.T) {
	l := newLab(t, classScript, 1)
	ben, ada := l.guest("Ben"), l.enter("Ada", l.owner, "")
	ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: ben.joined.Member})
	l.until(Second)
	l.forget()
	l.refuses(ben, frame.Conduct{Verb: frame.Remove, Member: ada.joined.Member}, "the creator of a room cannot be removed")
	if m := ben.room.Members; m[0].Creator || !m[1].Creator {
		t.Errorf("the members are %+v", m)
	}
}

func TestOnlyOnePersonsRoomIsDisposable(t *testing.T) {
	handover := frame.Load{Script: classScript, Continues: true}
	for name, share := range map[string]func(*lab, *tab){
		"a guest":   func(l *lab, _ *tab) { l.guest("Ben").lose() },
		"a lock":    func(_ *lab, x *tab) { x.conduct(frame.SetLocked, 0, 1); x.conduct(frame.SetLocked, 0, 0) },
		"questions": func(_ *lab, x *tab) { x.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits)) },
		"rights":    func(_ *lab, x *tab) { x.conduct(frame.SetRights, 0, uint64(frame.MayAct)) },
		"a code":    func(_ *lab, x *tab) { x.conduct(frame.ChangeCode, 0, 0) },
		"a key":     func(_ *lab, x *tab) { x.conduct(frame.ReplaceOwnerKey, 0, 0) },
		"a lesson":  func(_ *lab, x *tab) { x.ask(frame.Load{Script: classScript, Lesson: "election"}) },
	} {
		l := newLab(t, classScript, 1)
		check := func(after string, want bool) {
			l.until(Second)
			l.forget()
			if l.room.Stats().Disposable != want {
				t.Errorf("after %s, Disposable is %t", after, !want)
			}
		}
		ada := l.enter("Ada", l.owner, "")
		check("entering", false)
		ada.ask(handover)
		l.enter("Ada's node", l.owner, "")
		check("opening a node in a tab", true)
		changesBefore := l.room.Stats().AccessChanges
		share(l, ada)
		l.until(Second)
		if l.room.Stats().AccessChanges == changesBefore {
			t.Errorf("after %s, the room's other copy still lets it give way", name)
		}
		check(name, false)
		ada.ask(handover)
		check(name+" and another run", false)
	}
}

// Removing a member locks the room, even if it is locked already. That must not open the door for those who knock.
func TestARemovalAdmitsNobody(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	eve := l.guest("Eve")
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: ben.joined.Member})
	l.until(Second)
	if ben.code != frame.CloseRemoved || !eve.isAtDoor() {
		t.Errorf("the member is closed with %d; the newcomer is still at the door: %v", ben.code, eve.isAtDoor())
	}
}

func TestAWrongTokenLearnsNothing(t *testing.T) {
	l, _, _ := lockedRoom(t)
	if eve := l.enter("Eve", NewToken(), ""); eve.code != frame.CloseUnknownToken || len(eve.answers) > 0 {
		t.Errorf("closed with %d, after the frames %v", eve.code, eve.answers)
	}
}

func TestNoQuestionReachesTheDoor(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	eve := l.guest("Eve")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.Play, 0, 0)
	l.waits(ben)
	if !eve.isAtDoor() {
		t.Errorf("a newcomer at the door knows %+v", eve.asked)
	}
}

func TestAnAbsentMemberCanBeRemoved(t *testing.T) {
	l, ada, ben := lockedRoom(t)
	ben.lose()
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: ben.joined.Member})
	l.until(Second)
	ben.connect()
	l.until(Second)
	if ben.code != frame.CloseUnknownToken {
		t.Errorf("the old token gets code %d", ben.code)
	}
}

func TestAnAbsentGuestGivesWayInARoomFullOfGuests(t *testing.T) {
	l := newLab(t, classScript, 1)
	l.room.config.Limits.Members = 1
	l.guest("Ben").lose()
	if cy := l.guest("Cy"); !cy.isInside() {
		t.Errorf("a newcomer is told %q", cy.why)
	}
}

func TestNewCodesAreLimitedAndStored(t *testing.T) {
	l, ada, _ := lockedRoom(t)
	for range changeRate.Burst {
		ada.conduct(frame.ChangeCode, 0, 0)
	}
	l.refuses(ada, frame.Conduct{Verb: frame.ChangeCode}, "you have changed the code too often: try again in 20 s")

	l.room.ChangeCode() // as a relay does after a collision
	code := l.room.About().Code
	l.pump()
	l.kill()
	if got := l.room.About().Code; got != code {
		t.Errorf("after a restart, the code %s is %s", code, got)
	}
}

func TestNoGuestKeepsAnOwnersNameWhenOwnersChange(t *testing.T) {
	l := newLab(t, classScript, 1)
	ada, ben := l.enter("Ada", l.owner, ""), l.guest("Ben")
	l.guest("Ben")
	l.enter("Ada", l.owner, "")

	ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: ben.joined.Member})
	l.until(Second)
	if name := ada.room.Members[2].Name; name != "Ben (3)" {
		t.Errorf("the namesake of a new owner is called %q", name)
	}

	ada.conduct(frame.ReplaceOwnerKey, 0, 0)
	l.until(Second)
	if name := ada.room.Members[3].Name; name != "Ada (4)" {
		t.Errorf("a demoted owner is called %q", name)
	}
}
