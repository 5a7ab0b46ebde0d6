package room

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
)

// dealtGame returns a room whose game has just been dealt: the owner's tab, the traitor's, and those of the others.
// One of these has no node.
func dealtGame(t *testing.T) (l *lab, owner, traitor *tab, others []*tab) {
	t.Helper()
	l, tabs := class(t, classScript, 1)
	owner, others = tabs[0], append(tabs[1:], l.newTab("Fay", ""))
	others[4].connect()
	owner.conduct(frame.NewGame, 0, 0)
	owner.conduct(frame.Play, 0, 0)
	l.until(Second)
	for _, x := range slices.Clone(others) {
		if x.asked.IsTraitor {
			traitor, others = x, slices.DeleteFunc(others, func(o *tab) bool { return o == x })
		}
	}
	if traitor == nil || len(others) != 4 || owner.asked.IsTraitor || owner.node() != consensus.None || traitor.node() == consensus.None {
		t.Fatalf("the game has %d traitors, and the seats %+v", 5-len(others), owner.room.Seats)
	}
	return l, owner, traitor, others
}

// node returns the first node of a tab, None if it has none.
func (x *tab) node() consensus.NodeID {
	return consensus.NodeID(1 + slices.IndexFunc(x.room.Seats, func(s frame.Seat) bool { return s.Member == x.joined.Member }))
}

// knowsOnlyItsNode checks that a tab was sent nothing about other nodes.
func (x *tab) knowsOnlyItsNode() {
	x.l.t.Helper()
	if id := x.node(); len(x.dids) > 0 || (id == consensus.None) != (x.log.Len() == 0) {
		x.l.t.Fatalf("%s, on %v, has %d events and the actions %q", x.name, id, x.log.Len(), x.dids)
	}
	for _, e := range x.log.Events(0, x.log.Len()) {
		if e.Node != x.node() && e.Kind != trace.Invoke {
			x.l.t.Fatalf("%s, on %v, was sent %+v", x.name, x.node(), e)
		}
	}
}

// A whole game, in which the relay is killed once. Until the end, nobody learns more than their node knows.
func TestGame(t *testing.T) {
	l, owner, traitor, others := dealtGame(t)
	all := append(others, owner, traitor)
	for turn := 1; turn <= frame.GameTurns; turn++ {
		owner.conduct(frame.NextGameStage, 0, 0)
		if l.until(12 * Second); turn == 2 {
			l.kill()
			for _, x := range all {
				x.connect()
			}
			l.until(Second)
		}
		for _, x := range all {
			if x.knowsOnlyItsNode(); x.room.Game.Turn() != turn || x.asked.IsTraitor != (x == traitor) {
				t.Fatalf("%s is in stage %d of turn %d, and the traitor: %v", x.name, x.room.Game, turn, x.asked.IsTraitor)
			}
		}
	}
	owner.conduct(frame.NextGameStage, 0, 0)
	l.until(Second)
	for _, x := range others {
		x.ask(frame.Choose{QuestionNumber: x.asked.List[0].Number, Choice: 2})
	}
	l.until(30 * Second) // longer than a room waits for other answers
	if q := owner.asked.List[0]; !q.Open || q.Right != 0 || len(q.Given) != 4 || q.Given[0].Choice != frame.Hidden {
		t.Fatalf("during the vote the owner sees %+v", q)
	}
	owner.conduct(frame.NextGameStage, 0, 0)
	l.until(20 * Second)
	l.rest(owner)
	l.same()
	evidence, _ := l.room.protocol.Rule(l.room.protocol.Byzantine.EvidenceRule)
	for _, x := range all {
		if q := x.asked.List[0]; q.Open || q.Right != frame.Choice(traitor.node()) || x.log.Len() != l.room.log.Len() || len(x.refused) > 0 {
			t.Fatalf("in the end %s has %d of %d events, %+v, and was refused %q", x.name, x.log.Len(), l.room.log.Len(), q, x.refused)
		}
		if !slices.ContainsFunc(x.log.Events(0, x.log.Len()), func(e trace.Event) bool {
			return e.Kind == trace.Rule && e.Rule == evidence && e.Peer == traitor.node()
		}) {
			t.Fatalf("%s sees no proof of the lie", x.name)
		}
	}
}

func TestOnlyTheTraitorActsInAGame(t *testing.T) {
	l, owner, traitor, others := dealtGame(t)
	self, next := strings.ToLower(traitor.node().String()), strings.ToLower((traitor.node()%4 + 1).String())
	refused := func(x *tab, want string, do func()) {
		t.Helper()
		x.refused = nil
		do()
		if l.until(Second); !strings.Contains(strings.Join(x.refused, ""), want) || want == "" && len(x.refused) > 0 {
			t.Errorf("%s was refused %q, want %q", x.name, x.refused, want)
		}
	}
	refused(traitor, "", func() { traitor.act("lie " + self + " silent to " + next) })
	rest := strings.Replace(" n1 n2 n3 n4", " "+self, "", 1)
	refused(traitor, "has to lie", func() { traitor.act("lie " + self + " honest to" + rest) })
	refused(traitor, "", func() { traitor.act("lie " + self + " honest to" + strings.Replace(rest, " "+next, "", 1)) })
	refused(traitor, "has to lie", func() { traitor.act("lie " + self + " honest to " + next) })
	traitor.answeredOnce()
	refused(traitor, "during the game", func() { traitor.act("lie " + next + " silent to " + self) })
	refused(traitor, "during the game", func() { traitor.act("crash " + self) })
	refused(owner, "during the game", func() { owner.act("lie " + self + " silent to " + next) })
	refused(owner, "during the game", func() { owner.conduct(frame.Claim, 1, 0) })
	refused(others[0], "only the owner", func() { others[0].conduct(frame.NextGameStage, 0, 0) })
	for _, x := range append(others, owner) {
		x.knowsOnlyItsNode()
	}
}

func TestAGameNeedsPlayers(t *testing.T) {
	l := newLab(t, classScript, 1)
	owner := l.newTab("Ada", l.owner)
	owner.connect()
	owner.conduct(frame.NextGameStage, 0, 0)
	owner.conduct(frame.NewGame, 0, 0)
	owner.conduct(frame.NextGameStage, 0, 0)
	if l.until(Second); len(owner.refused) != 2 || owner.room.Game != frame.GameLobby || owner.room.State != frame.Lobby {
		t.Errorf("alone, the owner gets %+v, and was refused %q", owner.room, owner.refused)
	}
}

// The World runs for one turn at a time. Meanwhile each tab has what its node has done and what clients have asked, and
// nothing of the network. Closing a tab changes nothing.
func TestTheTurnsOfAGame(t *testing.T) {
	l, owner, traitor, _ := dealtGame(t)
	if l.room.game.Until != consensus.Millisecond {
		t.Errorf("before the first turn the World may run until %v", l.room.game.Until)
	}
	for turn := 1; turn <= frame.GameTurns+1; turn++ { // the vote follows the last turn
		until := l.room.world.Now()
		if turn <= frame.GameTurns {
			until += turnTime
		}
		owner.conduct(frame.NextGameStage, 0, 0)
		l.until(12 * Second)
		if turn == 1 {
			traitor.shut()
		} else {
			traitor.lose()
		}
		traitor.connect()
		l.until(Second)
		played := min(turn, frame.GameTurns)
		if at := l.room.world.Now(); l.room.game.Until != until || at > until || owner.head.Time != at || traitor.head.Time != at {
			t.Fatalf("in turn %d the World may run until %v, want %v; it is at %v, and shown at %v", turn, l.room.game.Until, until, at, traitor.head.Time)
		}
		if traitor.count(trace.Invoke) != played || traitor.count(trace.Crash) > 0 || !slices.ContainsFunc(traitor.log.Texts(), func(s string) bool { return strings.Contains(s, "blue") }) {
			t.Errorf("after turn %d the traitor has %d commands, %d crashes and the texts %q", turn, traitor.count(trace.Invoke), traitor.count(trace.Crash), traitor.log.Texts())
		}
		for _, kind := range []trace.Kind{trace.Send, trace.Deliver, trace.Loss, trace.Delay, trace.Violation} {
			if traitor.count(kind) > 0 {
				t.Errorf("the traitor gets events of kind %d", kind)
			}
		}
	}
}

// Guests who have chosen a node keep it, and the others get what is left. Owners, absent guests and projectors get none.
func TestWhoGetsANodeInAGame(t *testing.T) {
	l := newLab(t, classScript, 1)
	ada, ben, _, projector, absent := l.enter("Ada", l.owner, ""), l.guest("Ben"), l.guest("Cleo"), l.guest("Projector"), l.guest("Absent")
	ada.conduct(frame.NewGame, 0, 0)
	ada.conduct(frame.Claim, 1, 0)
	l.pump()
	ben.conduct(frame.Claim, 3, 0)
	ben.conduct(frame.Claim, 4, 0)
	ben.ask(frame.Choose{})
	projector.ask(frame.Choose{})
	absent.conduct(frame.Claim, 2, 0)
	l.refuses(ada, frame.Conduct{Verb: frame.Pause}, "the run has not begun")
	absent.lose()
	ada.conduct(frame.Play, 0, 0)
	if l.until(Second); l.seatHolders() != "Cleo - Ben -" || ada.room.Game != frame.GameTraitorChosen {
		t.Errorf("in stage %d the seats are held by %s", ada.room.Game, l.seatHolders())
	}
}

// count returns how many events of a kind a tab has.
func (x *tab) count(kind trace.Kind) (n int) {
	for i := range x.log.Len() {
		if x.log.At(i).Kind == kind {
			n++
		}
	}
	return n
}
