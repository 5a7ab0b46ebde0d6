package room

import (
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/live/frame"
)

// stranger is a connection that says whatever a test wants.
func (l *lab) stranger() *tab {
	x := l.newTab("Mallory", "")
	l.peers++
	x.peer, x.open = l.peers, true
	l.room.Connect(l.now, x.peer, 0)
	return x
}

func hello() *frame.Hello {
	return &frame.Hello{Room: roomID, Name: "M", Instance: 1, Algorithms: []frame.Algorithm{{Name: "raft", Epoch: 1, WorldEpoch: sim.Epoch}}}
}

// wait advances the room until the node's tab has work that it does not answer.
func (l *lab) wait(x *tab, node consensus.NodeID) {
	l.t.Helper()
	x.mute = true
	for range 200 {
		if l.room.currentWork != nil && l.room.currentWork.Node == node {
			return
		}
		l.until(50 * Millisecond)
	}
	l.t.Fatalf("%v never has work", node)
}

// A connection that violates the protocol is closed with the right code, and other members do not notice. The run is
// that of its recording, which has the fate of the intruder's node as an action.
func TestHostilePeers(t *testing.T) {
	work := &frame.Work{Place: frame.Place{Node: 1, Boot: 1, Seq: 1}, Input: consensus.Input{Kind: consensus.InputTimer}}
	done := func(node consensus.NodeID, boot, seq uint32) *frame.Done {
		return &frame.Done{Place: frame.Place{Node: node, Boot: boot, Seq: seq}}
	}
	old := frame.Append(nil, 0, frame.Bye{})
	old[0]--
	for name, c := range map[string]struct { // any order: each has a room of its own
		code     int
		stranger func(l *lab, x *tab) // who has only connected
		member   func(l *lab, x *tab) // Eve, who holds N5
	}{
		"silent":            {code: 4001, stranger: func(l *lab, x *tab) { l.until(11 * Second) }},
		"empty":             {code: 4000, stranger: func(l *lab, x *tab) { x.sends(nil) }},
		"nonsense":          {code: 4000, stranger: func(l *lab, x *tab) { x.sends([]byte{frame.Version, 99, 0, 0, 0, 0}) }},
		"half a hello":      {code: 4000, stranger: func(l *lab, x *tab) { x.sends(frame.Append(nil, 0, hello())[:9]) }},
		"command first":     {code: 4001, stranger: func(l *lab, x *tab) { x.act("crash n1") }},
		"work first":        {code: 4001, stranger: func(l *lab, x *tab) { x.say(done(1, 1, 1)) }},
		"old":               {code: 4002, stranger: func(l *lab, x *tab) { x.sends(old) }},
		"another room":      {code: 4004, stranger: func(l *lab, x *tab) { h := hello(); h.Room = "z" + roomID[1:]; x.say(h) }},
		"a wrong token":     {code: 4005, stranger: func(l *lab, x *tab) { h := hello(); h.Token = NewToken(); x.say(h) }},
		"too large at once": {code: 1009, stranger: func(l *lab, x *tab) { x.sends(make([]byte, frame.TabSizeMax+1)) }},
		"another engine":    {code: 1000, stranger: func(l *lab, x *tab) { h := hello(); h.Algorithms[0].Epoch++; x.say(h) }},
		"no engine":         {code: 1000, stranger: func(l *lab, x *tab) { h := hello(); h.Algorithms = nil; x.say(h) }},
		"a second hello":    {code: 4001, member: func(l *lab, x *tab) { x.say(hello()) }},
		"malformed":         {code: 4000, member: func(l *lab, x *tab) { x.sends(frame.Append(nil, 0, done(5, 1, 1))[:8]) }},
		"half a command":    {code: 4000, member: func(l *lab, x *tab) { x.sends([]byte{frame.Version, 10, 0, 0}) }},
		"a relay's frame":   {code: 4000, member: func(l *lab, x *tab) { x.say(work) }},
		"an answer":         {code: 4000, member: func(l *lab, x *tab) { x.ask(frame.Refused{Why: "no"}) }},
		"another command":   {code: 4000, member: func(l *lab, x *tab) { x.ask(frame.Open{Script: "engine raft\n"}) }},
		"a node of others":  {code: 4006, member: func(l *lab, x *tab) { x.say(done(1, 1, 1)) }},
		"no node":           {code: 4006, member: func(l *lab, x *tab) { x.say(done(77, 1, 1)) }},
		"work of nobody":    {code: 4006, member: func(l *lab, x *tab) { x.say(done(5, 1, 1_000_000)) }},
		"before any boot":   {code: 4006, member: func(l *lab, x *tab) { x.say(done(5, 0, 1)) }},
		"a boot to come":    {code: 4006, member: func(l *lab, x *tab) { x.say(done(5, 9, 1)) }},
		"before the first":  {code: 4006, member: func(l *lab, x *tab) { x.say(done(5, 1, 0)) }},
		"a part too many": {code: 4000, member: func(l *lab, x *tab) {
			l.wait(x, 5)
			x.say(&frame.Done{Place: l.room.seat(5).currentTask.Place, Size: 100, Offset: 9, Effects: []byte("part")})
		}},
		"a part too long": {code: 4000, member: func(l *lab, x *tab) {
			l.wait(x, 5)
			x.say(&frame.Done{Place: l.room.seat(5).currentTask.Place, Size: 3, Effects: []byte("part")})
		}},
		"an empty part": {code: 4000, member: func(l *lab, x *tab) {
			l.wait(x, 5)
			x.say(&frame.Done{Place: l.room.seat(5).currentTask.Place, Size: 3})
		}},
		"wrong effects": {code: 4007, member: func(l *lab, x *tab) {
			x.lie = func(fx *consensus.Effects) { fx.SetTimer(7, consensus.Second) }
			l.until(20 * Second)
		}},
		"a flood of frames": {code: 4008, member: func(l *lab, x *tab) {
			for range 300 {
				x.conduct(frame.Rename, 0, 0)
			}
		}},
		"a flood of pings": {code: 4008, member: func(l *lab, x *tab) {
			for range 300 {
				l.room.Pinged(l.now, x.peer, l.now)
			}
		}},
		"a flood of bytes": {code: 4008, member: func(l *lab, x *tab) {
			for range 60 {
				x.act("request c1: set x " + strings.Repeat("y", 15<<10))
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			l, tabs := class(t, classScript, 8)
			ada, eve := tabs[0], tabs[4]
			ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
			ada.conduct(frame.Play, 0, 0)
			l.until(3 * Second)
			x := eve
			if c.stranger != nil {
				x = l.stranger()
				c.stranger(l, x)
			} else {
				c.member(l, x)
			}
			l.until(Second)
			if x.open || x.code != c.code || c.code != 1000 && x.why == "" {
				t.Errorf("closed with %d %q, want %d", x.code, x.why, c.code)
			}
			if c.code == 1000 && (len(x.wanted) != 1 || x.wanted[0] != (frame.Wanted{Engine: "raft", EngineEpoch: 1, WorldEpoch: sim.Epoch})) {
				t.Errorf("wanted is %+v", x.wanted)
			}
			l.until(3 * Second)
			l.rest(ada)
			l.same()
			for _, y := range tabs {
				if y != x && !y.open {
					t.Errorf("%s was closed with %d %s", y.name, y.code, y.why)
				}
			}
			switch {
			case c.member == nil:
				want(t, ada)
			case c.code == 4007:
				want(t, ada, "crash n5", frame.WrongTabEffects, "restart n5", frame.SeatMoved)
			default:
				want(t, ada, "crash n5", frame.TabGone)
			}
			if c.member != nil && c.code != 4007 { // and may come back
				x.mute, x.lie = false, nil
				x.load()
				x.connect()
				ada.conduct(frame.Play, 0, 0)
				l.until(5 * Second)
				want(t, ada, "restart n5", frame.TabBack)
			}
		})
	}
}

// Repeated and late answers have no effect.
func TestAnswersThatComeAgain(t *testing.T) {
	l, tabs := class(t, classScript, 9)
	ada, eve := tabs[0], tabs[4]
	ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	var all [][]byte
	for range 20 {
		l.until(300 * Millisecond)
		if e := eve.engines[5]; e != nil {
			all = append(all, e.last...)
			eve.sends(e.last...)
			eve.sends(all[len(all)/2])
		}
	}
	ada.conduct(frame.Release, 5, 0)
	l.until(2 * Second)
	eve.sends(all[len(all)-1]) // the seat is not hers any more
	l.until(2 * Second)
	l.rest(ada)
	l.same()
	if !eve.open || len(all) < 10 {
		t.Errorf("closed with %d %s after %d answers", eve.code, eve.why, len(all))
	}
}

// A tab that lies costs the room one crash: the relay runs its node from then on, the tab is
// told why, and the run is that of its recording.
func TestALie(t *testing.T) {
	for name, lie := range map[string]func(*consensus.Effects){ // any order: each has a room of its own
		"less":     func(fx *consensus.Effects) { fx.Messages = nil },
		"more":     func(fx *consensus.Effects) { fx.Note(consensus.Note{Kind: consensus.NoteCommit, A: 1 << 31}) },
		"disk":     func(fx *consensus.Effects) { fx.Write = append(fx.Write, make([]byte, 1<<20)...) },
		"no timer": func(fx *consensus.Effects) { fx.SetTimer(200, consensus.Second) },
		"nobody":   func(fx *consensus.Effects) { fx.Send(consensus.Message{To: 77, Kind: 16}, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			l, tabs := class(t, classScript, 10)
			ada, eve := tabs[0], tabs[4]
			ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
			ada.conduct(frame.Play, 0, 0)
			l.until(3 * Second)
			want(t, ada)
			eve.lie = lie
			l.until(8 * Second)
			want(t, ada, "crash n5", frame.WrongTabEffects, "restart n5", frame.SeatMoved)
			if eve.code != frame.CloseWrongEffects || !strings.Contains(eve.why, "the room runs the node now") {
				t.Errorf("the liar was closed with %d %q", eve.code, eve.why)
			}
			for _, x := range tabs[:4] {
				if !x.open {
					t.Errorf("%s was closed with %d %s", x.name, x.code, x.why)
				}
			}
			l.rest(ada)
			l.same()
			l.kill()
			l.until(Second)
			if ada.room.Seats[4].State != frame.SeatRelay {
				t.Errorf("the seat is %+v", ada.room.Seats[4])
			}
		})
	}
}

// Somebody who once held a node must not be able to answer for its present tab, which would be sent away for the lie.
func TestAFormerHolderCannotAnswerForANode(t *testing.T) {
	l := newLab(t, "nodes 3\n", 1)
	ada, ben, eve := l.enter("Ada", l.owner, ""), l.guest("Ben"), l.guest("Eve")
	eve.conduct(frame.Claim, 1, 0)
	eve.conduct(frame.Release, 1, 0)
	l.pump()
	ben.conduct(frame.Claim, 1, 0)
	l.pump()

	ben.lag = 100 * Millisecond // so that Eve answers first
	ada.conduct(frame.Play, 0, 0)
	l.pump()
	eve.sends(frame.EncodeDone(l.room.seat(1).currentTask.Place, &consensus.Effects{Halts: true})...)
	l.until(Second)
	if !ben.open || len(ada.dids) > 0 {
		t.Errorf("the honest tab is closed with %d, and the run has the actions %q", ben.code, ada.dids)
	}
}

func TestALieInTheLastStepCostsTheNode(t *testing.T) {
	for _, actions := range []string{"at 500ms kill n5\n", "at 500ms stop n5\nat 500ms restart n5\n"} {
		l, tabs := class(t, "engine redis\nnodes 5\n"+actions, 10)
		ada, eve := tabs[0], tabs[4]
		eve.lie = func(fx *consensus.Effects) { fx.Halts = false }
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
		ada.conduct(frame.Play, 0, 0)
		l.until(3 * Second)
		if eve.code != frame.CloseWrongEffects || l.seatHolders() != "Ada Ben Cleo Dan -" {
			t.Errorf("%q: the tab is closed with %d, and the seats are held by %s", actions, eve.code, l.seatHolders())
		}
		if isUp := l.room.world.Up(5); isUp != strings.Contains(actions, "restart") {
			t.Errorf("%q: N5 is up: %v", actions, isUp)
		}
	}
}

// Tabs that answer late, or keep reconnecting, do not stop the time for everybody.
func TestSlowTabsDoNotStopTheRoom(t *testing.T) {
	for name, dawdle := range map[string]func(l *lab, x *tab){
		"answers late": func(l *lab, x *tab) { x.lag = 9 * Second; l.until(9 * Second) },
		"comes back":   func(l *lab, x *tab) { x.lose(); l.until(9 * Second); x.connect(); l.pump() },
	} {
		t.Run(name, func(t *testing.T) {
			l, tabs := class(t, classScript, 12)
			ada, eve := tabs[0], tabs[4]
			ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
			ada.conduct(frame.Play, 0, 0)
			l.until(3 * Second)
			began := l.room.world.Now()
			for range 30 {
				l.pump()
				dawdle(l, eve)
			}
			if passed := l.room.world.Now() - began; passed < 25*consensus.Second {
				t.Errorf("in 270 s, in which 27 s would have passed, %v did", passed)
			}
			want(t, ada)
			eve.lag = 0
			l.rest(ada)
			l.settle()
			l.same()
		})
	}
}

// A second tab with a token is sent away if the first one answers, and takes its place if
// it does not.
func TestASecondTab(t *testing.T) {
	l, tabs := class(t, classScript, 11)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	second := l.newTab("Ben", ben.token)
	second.connect()
	l.pump()
	third := l.newTab("Ben", ben.token)
	third.connect()
	l.pump()
	if ben.asks != 1 || third.code != 4009 || !second.open || second.joined.Member != 0 {
		t.Fatalf("it was asked %d times, %+v", ben.asks, second.joined)
	}
	l.room.Pinged(l.now, ben.peer, l.now) // it may have been sent before
	l.pump()
	if !second.open {
		t.Errorf("a ping was taken for the answer: the second tab was closed with %d", second.code)
	}
	ben.say(frame.ProbeReply{})
	l.pump()
	if second.code != 4009 || !ben.open {
		t.Errorf("the second tab was closed with %d", second.code)
	}
	l.lag = 5 * Second // the first one does not answer
	second.lose()
	second.l.lag = 0
	ben.mute, ben.send = true, nil
	second.connect()
	l.pump()
	l.until(4 * Second)
	if ben.open || ben.code != 4009 || second.joined.Member != ben.joined.Member || !second.open {
		t.Errorf("the first was closed with %d, the second is %+v", ben.code, second.joined)
	}
	want(t, ada, "crash n2", frame.TabGone, "restart n2", frame.TabBack)

	// The same tab with a new connection while the old one stands still: it goes on.
	n, peer := len(ada.dids), second.peer
	second.connect()
	l.until(3 * Second)
	if len(ada.dids) != n || !second.open || second.peer == peer {
		t.Errorf("%q, closed with %d", ada.dids[n:], second.code)
	}
	l.rest(ada)
	l.same()
}

// A full room admits a newcomer only if it can drop an absent member who has left no trace.
func TestAFullRoom(t *testing.T) {
	l := newLab(t, classScript, 12)
	l.c.Limits.Members = 3
	l.room, _ = New(l.c, roomID, classScript, l.owner, l.now)
	tabs := []*tab{l.newTab("Ada", l.owner), l.newTab("Ben", ""), l.newTab("Cleo", ""), l.newTab("Dan", "")}
	for _, x := range tabs {
		x.connect()
		l.pump()
	}
	dan := tabs[3]
	if dan.open || dan.code != 1013 || dan.why != "this room is full" {
		t.Errorf("closed with %d %q", dan.code, dan.why)
	}
	tabs[1].conduct(frame.Claim, 1, 0)
	l.pump()
	tabs[1].shut() // holds a seat: stays a member
	dan.connect()
	l.pump()
	if dan.open {
		t.Error("somebody with a seat was thrown out for a newcomer")
	}
	tabs[2].shut()
	dan.connect()
	l.pump()
	if !dan.open || len(dan.room.Members) != 3 {
		t.Errorf("closed with %d %q", dan.code, dan.why)
	}
	tabs[2].connect()
	l.pump()
	if tabs[2].code != 4005 {
		t.Errorf("who made room was let in with %d", tabs[2].code)
	}
	silent := []*tab{l.stranger(), l.stranger(), l.stranger(), l.stranger()} // now all six connections are taken
	tabs[1].connect()
	l.pump()
	if silent[0].code != 1013 || !silent[1].open || !tabs[1].open || !dan.open {
		t.Errorf("silent connections keep a member out: %d %s", tabs[1].code, tabs[1].why)
	}
}

// A follower that comes back gets many entries in one message, which is longer than a frame. The tab's answer comes in parts.
func TestLongAnswers(t *testing.T) {
	script := "engine raft\nclients 1\nat 900ms partition n5\n"
	for i := range 100 {
		script += "at " + strconv.Itoa(1000+20*i) + "ms request c1: set x" + strconv.Itoa(i) + " " + strings.Repeat("v", 900) + "\n"
	}
	l, tabs := class(t, script+"at 6s heal all\n", 5)
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(10 * Second)
	longest := 0
	for _, x := range tabs {
		longest = max(longest, x.longest)
	}
	l.rest(tabs[0])
	if longest < 2 || len(tabs[0].dids) > 0 {
		t.Errorf("the longest answer had %d parts, and the room did %v until %v", longest, tabs[0].dids, l.room.world.Now())
	}
	l.same()
}

// Tabs that send more than the effects of a step may take lose their nodes, and the run goes on as it was.
func TestEndlessAnswers(t *testing.T) {
	for name, size := range map[string]uint32{"more than is allowed": frame.EffectsMax + 1, "without an end": frame.EffectsMax} {
		t.Run(name, func(t *testing.T) {
			l, tabs := class(t, classScript, 8)
			ada := tabs[0]
			ada.conduct(frame.Play, 0, 0)
			for i, eve := range tabs[3:] { // together they send more than one may
				node := consensus.NodeID(i + 4)
				l.until(Second)
				l.wait(eve, node)
				part := frame.Done{Place: l.room.seat(node).currentTask.Place, Size: size, Effects: make([]byte, 30<<10)}
				for part.Offset < frame.EffectsMax*2/3 {
					eve.say(&part)
					part.Offset += uint32(len(part.Effects))
				}
			}
			l.until(3 * Second)
			l.rest(ada)
			l.same()
			if s := ada.room.Seats; s[3].Member != 0 || s[4].Member != 0 && size > frame.EffectsMax || s[0].Member == 0 {
				t.Errorf("the seats are %+v", s)
			}
		})
	}
}

// A guest who begins the longest answer that is allowed, and never finishes it, loses their own node and no other.
func TestAnUnfinishedAnswerHurtsNobodyElse(t *testing.T) {
	l, tabs := class(t, classScript, 8)
	ada, eve := tabs[0], tabs[4]
	ada.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	l.wait(eve, 5)
	part := frame.Done{Place: l.room.seat(5).currentTask.Place, Size: frame.EffectsMax}
	others, _ := l.room.effectsBytes()
	for fill := uint32(frame.EffectsMax - others - 1); part.Offset < fill; { // so the answer of another tab exceeds the limit
		part.Effects = make([]byte, min(31<<10, fill-part.Offset))
		eve.say(&part)
		part.Offset += uint32(len(part.Effects))
	}
	l.until(10 * Second)
	want(t, ada, "crash n5", frame.SeatMoved, "restart n5", frame.SeatMoved)
	if n, _ := l.room.effectsBytes(); n > 1000 {
		t.Errorf("answers take %d bytes", n)
	}
}

// The parts of an answer are no way around the rate of a connection, neither tiny ones nor the first one again and again.
func TestPartsAreLimited(t *testing.T) {
	for _, step := range []uint32{0, 1} {
		l, tabs := class(t, classScript, 8)
		eve := tabs[4]
		tabs[0].conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
		tabs[0].conduct(frame.Play, 0, 0)
		l.until(Second)
		l.wait(eve, 5)
		part := frame.Done{Place: l.room.seat(5).currentTask.Place, Size: 1 << 20, Effects: []byte{0}}
		for range 1000 {
			eve.say(&part)
			part.Offset += step
		}
		l.pump()
		if eve.code != frame.CloseRateLimit {
			t.Errorf("after 1000 parts at once, the connection is closed with %d", eve.code)
		}
	}
}
