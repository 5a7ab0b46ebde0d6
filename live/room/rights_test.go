package room

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

// The owners decide what the others may do: watch, act on their own node, send requests as clients, or everything. Only
// an owner controls the time, loads another run or changes the rights, even while no owner is present.
func TestRights(t *testing.T) {
	l, tabs := class(t, "nodes 5\nclients 2\n", 50)
	ada, ben := tabs[0], tabs[1]
	viewer := l.newTab("Vic", "")
	viewer.connect()
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	for rights := frame.MayWatch; rights <= frame.MayAct; rights++ {
		ada.conduct(frame.SetRights, 0, uint64(rights))
		l.until(Second)
		if viewer.room.Rights != rights {
			t.Fatalf("the rights are %d, not %d", viewer.room.Rights, rights)
		}
		for _, c := range []struct {
			line string
			from frame.Rights // for Ben, who runs N2
			all  frame.Rights // for everybody
		}{
			{"crash n2", frame.MayControlNode, frame.MayAct}, {"restart n2", frame.MayControlNode, frame.MayAct}, {"timeout n2", frame.MayControlNode, frame.MayAct},
			{"cut n2 > n3", frame.MayControlNode, frame.MayAct}, {"heal n2 > n3", frame.MayControlNode, frame.MayAct}, {"cut n3 > n2", frame.MayControlNode, frame.MayAct},
			{"latency n2 > n4 90ms", frame.MayControlNode, frame.MayAct}, {"clock n2 offset 1ms drift 0ppm", frame.MayControlNode, frame.MayAct},
			{"latency n2 30ms", frame.MayControlNode, frame.MayAct}, {"disk n2 1ms", frame.MayControlNode, frame.MayAct},
			{"disk n3 1ms", frame.MayAct, frame.MayAct}, {"disk 1ms", frame.MayAct, frame.MayAct},
			{"request c1: set x 3", frame.MayRequest, frame.MayRequest}, {"pause c2 10ms", frame.MayRequest, frame.MayRequest}, {"wake c2", frame.MayRequest, frame.MayRequest},
			{"crash n3", frame.MayAct, frame.MayAct}, {"restart n3", frame.MayAct, frame.MayAct}, {"cut n1 > n3", frame.MayAct, frame.MayAct},
			{"partition n1 | n2 n3", frame.MayAct, frame.MayAct}, {"heal all", frame.MayAct, frame.MayAct}, {"loss 2%", frame.MayAct, frame.MayAct},
			{"latency 20ms", frame.MayAct, frame.MayAct}, {"off raft.vote-once", frame.MayAct, frame.MayAct}, {"on raft.vote-once", frame.MayAct, frame.MayAct},
		} {
			for _, x := range []*tab{ben, viewer} {
				may := rights >= c.all || x == ben && rights >= c.from
				x.acted, x.refused = nil, nil
				x.act(c.line)
				l.until(300 * Millisecond)
				said := x.said()
				if barred := strings.Contains(said, "only"); barred == may || len(x.acted) == 0 && said == "" {
					t.Errorf("with rights %d, %q by %s: %q, %q", rights, c.line, x.name, x.acted, said)
				}
			}
		}
	}
	ada.conduct(frame.SetPace, 0, PaceMin) // so that the long absences below add few events
	l.until(Second)
	only := "only the owner can do that, and that is Ada"
	for range 2 {
		for _, v := range []frame.Verb{frame.Play, frame.Pause, frame.Step, frame.SetRights, frame.SetPace, frame.MakeOwner, frame.Remove, frame.End} {
			l.refuses(ben, frame.Conduct{Verb: v, Member: viewer.joined.Member, Value: PaceDefault}, only)
		}
		l.refuses(ben, frame.Load{Script: "nodes 3\n"}, only)
		ada.shut()
		l.until(10 * Minute)
	}
	ada.connect()
	ada.conduct(frame.Pause, 0, 0)
	l.until(Second)
	if ben.room.State != frame.Paused {
		t.Errorf("after a long absence the owner has lost the rights: %q", ada.said())
	}
	l.settle()
	l.same()
}

// An action may have to wait for its turn, and its sender may have lost the right to it by then.
func TestAWaitingActionNeedsItsRightAgain(t *testing.T) {
	for rights, wantActions := range map[frame.Rights]int{frame.MayAct: 1, frame.MayWatch: 0} {
		l := newLab(t, "nodes 3\n", 1)
		ada, eve := l.enter("Ada", l.owner, ""), l.guest("Eve")
		ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
		ada.conduct(frame.Play, 0, 0)
		l.until(Second)

		l.room.throttledUntil = l.now + Second
		eve.act("crash n1")
		l.pump()
		ada.conduct(frame.SetRights, 0, uint64(rights))
		l.until(2 * Second)
		if len(ada.dids) != wantActions {
			t.Errorf("with the rights %d, a guest has done %q", rights, ada.dids)
		}
	}
}

// The room's key opens the room as an owner on any device, after a restart of the relay too. The first owner stays
// one, and a token does not show the key.
func TestTheKey(t *testing.T) {
	l, tabs := class(t, classScript, 51)
	phone := l.newTab("Ada's phone", l.owner)
	phone.connect()
	l.until(Second)
	if m := phone.room.Members; len(m) != 6 || !m[0].Owner || !m[5].Owner || phone.token == l.owner {
		t.Fatalf("%+v", m)
	}
	phone.conduct(frame.Play, 0, 0)
	l.until(Second)
	l.kill()
	other := l.newTab("Ada's tablet", l.owner)
	for _, x := range []*tab{phone, other} {
		x.connect()
		l.until(Second)
		x.conduct(frame.SetPace, 0, PaceMin)
		l.until(Second)
		if x.said() != "" || x.room.Pace != PaceMin {
			t.Errorf("%s is no owner", x.name)
		}
	}
	l.refuses(other, frame.Conduct{Verb: frame.Remove, Member: tabs[0].joined.Member}, "the creator of a room cannot be removed")
	other.ask(frame.Conduct{Verb: frame.Remove, Member: phone.joined.Member})
	l.until(Second)
	l.kill()
	back := l.newTab("Ada", l.owner)
	back.connect()
	other.connect()
	l.until(Second)
	if phone.code != frame.CloseRemoved || !back.isInside() || !other.open {
		t.Errorf("after an owner's tab was removed, the key gets %d %s", back.code, back.why)
	}
	l.refuses(other, frame.Conduct{Verb: frame.Remove, Member: other.joined.Member}, "you own this room: leave it if you want to go")
}

// The key stays valid when guests leave or are removed, and when owners only close their tabs.
func TestTheKeyOutlastsOthers(t *testing.T) {
	l, tabs := class(t, classScript, 52)
	tabs[0].ask(frame.Conduct{Verb: frame.Remove, Member: tabs[1].joined.Member})
	tabs[2].say(frame.Bye{})
	l.until(Second)
	tabs[3].lose()
	tabs[0].shut()
	phone := l.newTab("Ada's phone", l.owner)
	phone.connect()
	phone.conduct(frame.SetPace, 0, PaceMin)
	l.until(Second)
	if !phone.open || phone.room.Pace != PaceMin {
		t.Errorf("the key makes no owner: %d %s %q", phone.code, phone.why, phone.refused)
	}
}
