package room

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest"
	"parley/consensus/guest/guesttest"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

const ownScript = "engine own tabs\nseed 7\nclients 2\npace 20/s\nloss 1%\n"

// bring gives the tab the file with a digest of package guesttest.
func (x *tab) bring(digest uint64) {
	x.file = frame.File{Name: fmt.Sprint("raft", digest, ".wasm"), Digest: digest}
	x.ask(frame.Conduct{Verb: frame.UseOwnEngine, Value: digest, Text: x.file.Name})
}

// ownClass returns a class of five with their own Rafts, which has played for a virtual second.
func ownClass(t *testing.T) (*lab, []*tab) {
	t.Helper()
	l, tabs := class(t, ownScript, 1)
	for _, x := range tabs {
		x.bring(guesttest.Raft)
	}
	l.pump()
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(Second)
	l.wantDown()
	return l, tabs
}

// wantDown checks that exactly these nodes are down.
func (l *lab) wantDown(nodes ...consensus.NodeID) {
	l.t.Helper()
	for i := range l.room.seats {
		if s := &l.room.seats[i]; l.room.world.Up(s.node) == consensus.SetOf(nodes...).Has(s.node) {
			l.t.Fatalf("%v is up: %v, with the failure %q; down should be %v", s.node, l.room.world.Up(s.node), s.ownEngine.Failure, nodes)
		}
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

// wantAnswers checks that the cluster answers clients in the next three seconds.
func (l *lab) wantAnswers(x *tab) {
	l.t.Helper()
	before := x.count(trace.Answer)
	if l.until(3 * Second); x.count(trace.Answer) < before+10 {
		l.t.Fatalf("clients got %d answers; the room is %+v", x.count(trace.Answer)-before, x.room)
	}
}

func TestOwnEnginesNeedConsent(t *testing.T) {
	forbidding := Config{Limits: DefaultLimits()}
	forbidding.Limits.AllowOwnEngines = false
	if _, err := New(forbidding, roomID, ownScript, NewToken(), 0); err == nil {
		t.Error("a server that forbids own engines has made a room for them")
	}
	if _, err := New(Config{}, roomID, "engine own 0123456789abcdef\n", NewToken(), 0); err == nil || !strings.Contains(err.Error(), "runs no own engine") {
		t.Errorf("a room for a file on the server: %v", err)
	}
	l, tabs := class(t, classScript, 1)
	tabs[1].bring(guesttest.Raft)
	tabs[1].ask(frame.Load{Script: ownScript})
	tabs[0].ask(frame.Load{Script: ownScript, Lesson: "lesson"})
	if l.until(Second); len(tabs[1].refused) != 2 || len(tabs[0].refused) != 1 || tabs[1].room.OwnEngines {
		t.Errorf("the guest was refused %q, the owner %q", tabs[1].refused, tabs[0].refused)
	}
	tabs[0].ask(frame.Load{Script: ownScript})
	if l.until(Second); !tabs[1].room.OwnEngines {
		t.Errorf("the owner was refused %q", tabs[0].refused)
	}
}

func TestANodeIsUpWhileItsTabHasAFile(t *testing.T) {
	l, tabs := class(t, ownScript, 1)
	for _, x := range tabs[:3] {
		x.bring(guesttest.Raft)
	}
	tabs[4].conduct(frame.Release, 5, 0)
	l.pump()
	tabs[0].conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.wantAnswers(tabs[0])
	l.wantDown(4, 5)
	if tabs[0].act("restart n4"); len(tabs[0].asked.List) > 0 {
		t.Errorf("the room asks %+v", tabs[0].asked)
	}
	if l.until(Second); len(tabs[0].refused) != 1 {
		t.Errorf("a node without a file was started: %q", tabs[0].refused)
	}

	for _, c := range []struct {
		what string
		do   func()
		down []consensus.NodeID
	}{
		{"a file comes", func() { tabs[3].bring(guesttest.OtherRaft) }, []consensus.NodeID{5}},
		{"a seat is taken", func() { tabs[3].conduct(frame.Claim, 5, 0) }, nil},
		{"the tab is closed", tabs[1].shut, []consensus.NodeID{2}},
		{"it is back without its file", tabs[1].connect, []consensus.NodeID{2}},
		{"the file is back", func() { tabs[1].bring(guesttest.Raft) }, nil},
		{"a seat is left", func() { tabs[3].conduct(frame.Release, 5, 0) }, []consensus.NodeID{5}},
		{"the owner crashes a node", func() { tabs[0].act("crash n2") }, []consensus.NodeID{2, 5}},
		{"a new file does not undo that", func() { tabs[1].bring(guesttest.OtherRaft) }, []consensus.NodeID{2, 5}},
	} {
		t.Log(c.what)
		c.do()
		l.wantAnswers(tabs[0])
		l.wantDown(c.down...)
	}
	if got := tabs[4].room.Seats[3].File; got != tabs[3].file {
		t.Errorf("N4 is shown with %+v", got)
	}
	if n := tabs[0].count(trace.Violation); n > 0 {
		t.Errorf("%d promises were broken", n)
	}
}

func TestAFailureCostsOneNode(t *testing.T) {
	for _, file := range []uint64{guesttest.Traps, guesttest.Halts} {
		l, tabs := ownClass(t)
		tabs[1].bring(file)
		l.wantAnswers(tabs[0])
		l.wantDown(2)
		if got := tabs[4].room.Seats[1].Failure; got != guesttest.FailureText || tabs[4].count(trace.Violation) != 1 {
			t.Errorf("the others read %q, and see %d broken promises", got, tabs[4].count(trace.Violation))
		}
		tabs[1].bring(guesttest.OtherRaft)
		l.wantAnswers(tabs[0])
		if l.wantDown(); tabs[4].room.Seats[1].Failure != "" {
			t.Error("the failure is still shown")
		}
	}
}

func TestASilentOwnEngineCrashes(t *testing.T) {
	l, tabs := ownClass(t)
	tabs[1].lose() // a short break is no crash
	l.until(Second)
	tabs[1].connect()
	if l.wantAnswers(tabs[0]); tabs[0].count(trace.Crash) > 0 {
		t.Fatal("a tab that was back after a second has crashed")
	}
	tabs[2].mute = true
	l.until(l.c.Limits.OwnEffectsTimeout + Second)
	l.wantDown(3)
	l.wantAnswers(tabs[0])
	tabs[2].mute = false
	l.wantAnswers(tabs[0])
	l.wantDown()

	tabs[3].lag = 2 * Second // each answer would be in time, but not all of them
	l.until(Minute)
	if tabs[0].head.Time < 20*consensus.Second {
		t.Errorf("a slow tab has held the run at %v", tabs[0].head.Time)
	}
}

// Each limit ends the engine that exceeds it, and the others go on.
func TestOwnEnginesAreBounded(t *testing.T) {
	random := func(size int) []byte {
		b := make([]byte, size)
		_, _ = rand.NewChaCha8([32]byte{byte(rand.Uint32()), byte(rand.Uint32())}).Read(b)
		return b
	}
	message := consensus.Message{To: 1, Kind: consensus.KindEngine + guest.KindsMax - 1}
	note := func(notes ...consensus.Note) func(*consensus.Effects) {
		return func(fx *consensus.Effects) { fx.Notes = append(fx.Notes, notes...) }
	}
	for _, c := range []struct {
		why string
		lie func(*consensus.Effects)
	}{
		{"a step writes", func(fx *consensus.Effects) { fx.Write = make([]byte, ownStepBytesMax) }},
		{"a step writes", func(fx *consensus.Effects) { fx.Write = make([]byte, 5<<20) }},
		{"a disk holds", func(fx *consensus.Effects) { fx.Write = make([]byte, 30<<10) }},
		{"its share", func(fx *consensus.Effects) { fx.Write, fx.Replace = random(30<<10), true }},
		{"its share", note(consensus.Note{Kind: consensus.NoteTruncate, A: 1}, consensus.Note{Kind: consensus.NoteEntry, A: guest.RemoteIndexMax})},
		{"its share", func(fx *consensus.Effects) {
			for range 3000 {
				fx.Note(consensus.Note{Kind: consensus.NoteRole})
			}
		}},
		{"too often", func(fx *consensus.Effects) { fx.SetTimer(0, 0) }},
		{"too many messages", func(fx *consensus.Effects) {
			for range 2000 {
				fx.Send(message, nil)
			}
		}},
		{"an answer has", func(fx *consensus.Effects) { fx.Answer(consensus.Reply{}, make([]byte, 20<<10)) }},
		{"an answer has", func(fx *consensus.Effects) { fx.Answer(consensus.Reply{}, make([]byte, 6<<10)) }}, // as a readable text
		{"no own engine", note(slices.Repeat([]consensus.Note{{Kind: consensus.NoteTruncate, A: 1}, {Kind: consensus.NoteEntry, A: guest.RemoteIndexMax}}, 40)...)},
		{"no own engine", func(fx *consensus.Effects) { fx.Timers = make([]consensus.TimerChange, 100_000) }},
		{"indexes", note(consensus.Note{Kind: consensus.NoteCommit, A: 1 << 31})},
		{"no own engine", note(consensus.Note{Kind: consensus.NoteRule, Rule: 900})},
		{"no own engine", note(consensus.Note{Kind: consensus.NoteRole, Sub: 9})},
		{"no own engine", func(fx *consensus.Effects) { fx.Send(consensus.Message{To: 9, Kind: message.Kind}, nil) }},
		{"no own engine", func(fx *consensus.Effects) {
			fx.SelfProposed = []consensus.Request{{Client: consensus.ClientFirst, Seq: 1}}
		}},
		{"\ufffd[2J\ufffd{1}{1}", func(fx *consensus.Effects) {
			fx.Failure = consensus.Failure{Kind: 77, Text: "\x1b[2J\u202e{1}{1}\u2068" + strings.Repeat("x", 9000)}
		}},
	} {
		l, tabs := ownClass(t)
		tabs[1].lie = c.lie
		for range 10 {
			if l.room.world.Up(2) {
				l.until(Second)
			}
		}
		l.wantAnswers(tabs[0])
		if got := tabs[0].room.Seats[1].Failure; !strings.Contains(phrase.English(got), c.why) || len(got) > consensus.FailureTextMax {
			t.Errorf("the failure is %.200q, want %q", got, c.why)
		}
		l.wantDown(2)
	}
}

// Bytes that are no effects cost the node, and its tab stays in the room.
func TestAnAnswerThatCannotBeReadCrashesItsNode(t *testing.T) {
	l, tabs := ownClass(t)
	ben := tabs[1]
	ben.mute = true
	l.until(Second / 2)
	ben.say(&hosting.Done{Place: l.room.seat(2).currentTask.Place, Size: 3, Effects: []byte{0xff, 0xff, 0xff}})
	l.until(Second / 2)
	if l.wantDown(2); !ben.open || tabs[0].room.Seats[1].Failure != phrase.Of(guest.ErrImpossible) {
		t.Errorf("the tab is closed with %d, and the others read %q", ben.code, tabs[0].room.Seats[1].Failure)
	}
}

// Messages on a slow link stay in the room's memory, though their sender keeps within its rate.
func TestOwnMessagesDoNotFillTheRoom(t *testing.T) {
	l, tabs := ownClass(t)
	l.room.config.Limits.MemoryBytes = 12 << 20
	tabs[1].act("latency n2 60s")
	if l.until(Second / 10); len(tabs[1].acted) != 1 {
		t.Fatal(tabs[1].refused)
	}
	tabs[1].lie = func(fx *consensus.Effects) {
		fx.SetTimer(0, 20*consensus.Millisecond)
		for range 10 {
			fx.Send(consensus.Message{To: 1, Kind: consensus.KindEngine}, make([]byte, 16<<10))
		}
	}
	l.until(3 * Second)
	l.wantAnswers(tabs[0])
	l.wantDown(2)
}

// The World keeps the text of each failure. So a node that fails again and again uses up its own share, and no other.
func TestFailuresCountForTheirNode(t *testing.T) {
	l, tabs := ownClass(t)
	l.room.config.Limits.MemoryBytes = 8 << 20
	tabs[1].lie = func(fx *consensus.Effects) { fx.Failure.Kind = consensus.Trapped }
	l.until(Second / 5)
	l.rest(tabs[0])
	for range l.room.config.Limits.MemoryBytes / 3 / consensus.FailureTextMax {
		tabs[1].act("restart n2")
		l.until(Second / 2)
	}
	if got := tabs[1].said(); !strings.Contains(got, "its share") {
		t.Errorf("the last restart was refused with %q", got)
	}
	tabs[0].conduct(frame.Play, 0, 0)
	l.wantAnswers(tabs[0])
	l.wantDown(2)
}

// On a small server the memory of a room runs out before its events do.
func TestOwnEventsDoNotFillTheRoom(t *testing.T) {
	l, tabs := ownClass(t)
	l.room.config.Limits.MemoryBytes = 5 << 20
	tabs[1].lie = func(fx *consensus.Effects) {
		fx.Notes = append(fx.Notes, slices.Repeat([]consensus.Note{{Kind: consensus.NoteRole}}, 3000)...)
	}
	l.until(2 * Second)
	l.wantAnswers(tabs[0])
	l.wantDown(2)
}

// An engine can keep within all limits and still be expensive. The relay has to know that, to share its processors.
func TestOwnEnginesCountAsEffort(t *testing.T) {
	l, tabs := ownClass(t)
	effortOfStep := func(lie func(*consensus.Effects)) int {
		before := l.room.Effort()
		tabs[1].lie = func(fx *consensus.Effects) { lie(fx); tabs[1].lie = nil }
		for tabs[1].lie != nil {
			l.until(10 * Millisecond)
		}
		l.until(10 * Millisecond)
		return l.room.Effort() - before
	}
	const size, timers = 200 << 10, 10_000
	if got := effortOfStep(func(fx *consensus.Effects) { fx.Write = make([]byte, size) }); got < size/tapeBytesPerEffort {
		t.Errorf("to compress %d bytes counts %d", size, got)
	}
	effortOfStep(func(fx *consensus.Effects) {
		for i := range consensus.Duration(timers) { // each leaves a void key in the World's queue
			fx.SetTimer(5, 1000*consensus.Second-i)
		}
	})
	before := l.room.Effort()
	if l.room.Tick(l.now); l.room.Effort()-before < timers/backlogPerEffort {
		t.Errorf("a look at %d keys counts %d", timers, l.room.Effort()-before)
	}
	l.wantDown()
	l, tabs = ownClass(t)
	refused := func(fx *consensus.Effects) { fx.Write, fx.Messages = make([]byte, size), []consensus.Message{{To: 99}} }
	if got := effortOfStep(refused); got < size/tapeBytesPerEffort {
		t.Errorf("to receive and refuse %d bytes counts %d", size, got)
	}
}

// lab.restart and tab.receive check that nothing is lost that a tab was shown.
func TestOwnEnginesSurviveTheRelay(t *testing.T) {
	l, tabs := ownClass(t)
	l.lag = 3 * Millisecond
	for range 5 { // the relay hibernates, and nobody notices
		l.until(Second / 3)
		l.rest(tabs[0])
		l.forget(l.room.Stop(l.now))
		tabs[0].conduct(frame.Play, 0, 0)
	}
	if l.wantAnswers(tabs[0]); tabs[0].count(trace.Crash) > 0 {
		t.Fatal("a node has crashed while the relay slept")
	}
	for range 5 {
		l.until(Second / 3)
		l.kill()
		l.until(Minute) // the World waits while nobody is there
		for _, x := range tabs {
			x.connect()
		}
		l.wantAnswers(tabs[0])
		l.wantDown()
	}
	late := l.newTab("Late", "")
	late.connect()
	if l.rest(tabs[0]); late.head != tabs[0].head || late.count(trace.Violation) > 0 || tabs[0].opened != 1 {
		t.Errorf("a late comer has %+v with %d violations, the owner has %+v", late.head, late.count(trace.Violation), tabs[0].head)
	}
	t.Logf("%d steps with %d events take %d bytes", tabs[0].works*5, late.log.Len(), l.room.tape.deflated.Len())
}

// What one member does with their tab and their file concerns only their own node, and only if it has to.
func TestWhatMakesAnOwnEngineRestart(t *testing.T) {
	l, tabs := ownClass(t)
	ada, ben, cleo, dan := tabs[0], tabs[1], tabs[2], tabs[3]
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second/4))
	for _, c := range []struct {
		what       string
		do         func()
		where, did string
	}{
		{"the same file", func() { ben.bring(guesttest.Raft) }, "Ada Ben Cleo Dan Eve", ""},
		{"another file", func() { ben.bring(guesttest.OtherRaft) }, "Ada Ben Cleo Dan Eve", "crash n2, restart n2"},
		{"another worker", func() { ben.lose(); ben.instance++; ben.connect() }, "Ada Ben Cleo Dan Eve", "crash n2, restart n2"},
		{"the seat is given", func() { ada.ask(give(2, cleo)) }, "Ada Cleo Cleo Dan Eve", "crash n2, restart n2"},
		{"a file that fails", func() { dan.bring(guesttest.Traps) }, "Ada Cleo Cleo down Eve", "crash n4, restart n4"},
		{"its tab says that it is there", func() { dan.say(hosting.ProbeReply{}) }, "Ada Cleo Cleo down Eve", ""},
		{"its tab connects again", func() { dan.lose(); dan.connect() }, "Ada Cleo Cleo down Eve", ""},
		{"another member brings a file", func() { ben.bring(guesttest.Raft) }, "Ada Cleo Cleo down Eve", ""},
		{"the failed node is given", func() { ada.ask(give(4, ben)) }, "Ada Cleo Cleo Ben Eve", "restart n4"},
		{"the owner crashes it", func() { ada.act("crash n4") }, "Ada Cleo Cleo down Eve", "crash n4"},
		{"it is given while it is down", func() { ada.ask(give(4, ada)) }, "Ada Cleo Cleo down Eve", ""},
		{"the owner starts it", func() { ada.act("restart n4") }, "Ada Cleo Cleo Ada Eve", "restart n4"},
	} {
		before := len(l.room.actions)
		c.do()
		l.until(2 * Second)
		l.checkTabs()
		// A node whose engine is lost while it has work fails at once, without a crash as an action.
		if where, did := l.whereNodesRun(), l.didSince(before); where != c.where || did != c.did && !strings.HasSuffix(c.did, ", "+did) {
			t.Fatalf("%s: the nodes run at %q after %q, want %q after %q", c.what, where, did, c.where, c.did)
		}
	}
	ada.ask(frame.Load{Script: classScript})
	if l.until(Second); len(ada.room.EarlierRuns) > 0 || ada.room.Seats[0].File != (frame.File{}) {
		t.Errorf("the next run, with Parley's engines, is %+v", ada.room)
	}
}

// An own engine continues after a broken connection only if it is where the World has left it, or one answer further.
func TestWhichOwnEnginesContinue(t *testing.T) {
	// whileAway breaks Ben's connection, and changes his tab when the World has come to wait for it.
	whileAway := func(change func(ben *tab)) func(*lab, *tab, *tab) {
		return func(l *lab, _, ben *tab) {
			ben.lose()
			l.until(Second)
			change(ben)
		}
	}
	for name, c := range map[string]struct {
		leave   func(l *lab, ada, ben *tab)
		crashes int
		where   string
	}{
		"the same engine":    {whileAway(func(*tab) {}), 0, "Ben"},
		"its answer is lost": {func(_ *lab, _, ben *tab) { ben.loseAnswer() }, 0, "Ben"},
		"one step behind":    {whileAway(func(ben *tab) { ben.engines[2].seq-- }), 1, "Ben"},
		"two steps ahead":    {whileAway(func(ben *tab) { ben.engines[2].seq += 2 }), 1, "Ben"},
		"another boot":       {whileAway(func(ben *tab) { ben.engines[2].boot++ }), 1, "Ben"},
		"another file":       {whileAway(func(ben *tab) { ben.file.Digest = guesttest.OtherRaft }), 1, "Ben"},
		"no file":            {whileAway(func(ben *tab) { ben.file = frame.File{} }), 1, "down"},
		"it was away too long": {func(l *lab, _, ben *tab) {
			ben.lose()
			l.until(l.c.Limits.OwnEffectsTimeout + Second)
		}, 1, "Ben"},
		"the owner has crashed it": {func(l *lab, ada, ben *tab) {
			l.rest(ada)
			ada.act("latency 11ms") // An action comes after all work that was sent ahead.
			l.pump()
			ben.lose()
			ada.act("crash n2")
			l.pump()
		}, 1, "down"},
	} {
		l, tabs := ownClass(t)
		ada, ben := tabs[0], tabs[1]
		ada.conduct(frame.SetPace, 0, uint64(consensus.Second/4))
		c.leave(l, ada, ben)
		ben.connect()
		l.until(Second)
		if got := ada.count(trace.Crash); got != c.crashes || l.whereNodesRun() != "Ada "+c.where+" Cleo Dan Eve" || l.room.currentWork != nil {
			t.Errorf("%s: after %d crashes the nodes run at %q, and the World waits for %+v", name, got, l.whereNodesRun(), l.room.currentWork)
		}
	}
}

// A start does not depend on earlier inputs. So a new worker gets the start that its tab has missed, without another restart.
func TestAMissedStartOfAnOwnEngineIsSentAgain(t *testing.T) {
	l, tabs := ownClass(t)
	ada, ben := tabs[0], tabs[1]
	ada.act("crash n2")
	l.until(Second / 10)
	ben.lose()
	ben.instance++
	ada.act("restart n2")
	if l.until(Second / 10); l.room.currentWork == nil || l.room.currentWork.Input.Kind != consensus.InputStart {
		t.Fatalf("the World waits for %+v", l.room.currentWork)
	}
	ben.connect()
	if l.until(Second / 10); l.didSince(0) != "crash n2, restart n2" || l.whereNodesRun() != "Ada Ben Cleo Dan Eve" {
		t.Errorf("after %q the nodes run at %q", l.didSince(0), l.whereNodesRun())
	}
}

// A guest whose tab loses its engine again and again gets only a few restarts. Then somebody has to start the node.
func TestAnOwnEngineIsRevivedOnlyAFewTimes(t *testing.T) {
	l, tabs := ownClass(t)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second/10))
	for range memberCrashRate.Burst + 1 {
		l.wantDown()
		ben.lose()
		ben.instance++
		ben.connect()
		l.until(Second / 4)
	}
	l.wantDown(2)
	ada.act("restart n2")
	l.until(Second / 4)
	l.wantDown()
}

// Only files that restart a node count against a member's limit.
func TestHowOftenAFileCanBeBrought(t *testing.T) {
	l, tabs := class(t, ownScript, 1)
	ben, fay := tabs[1], l.guest("Fay")
	for i, c := range []struct {
		who     *tab
		refused int
	}{{ben, 0}, {fay, 0}, {ben, 1}} { // in the lobby, without a node, with one
		for range memberCrashRate.Burst + 1 {
			c.who.bring(guesttest.Raft)
		}
		if l.pump(); len(c.who.refused) != c.refused {
			t.Errorf("case %d: %s is refused %q", i+1, c.who.name, c.who.refused)
		}
		tabs[0].conduct(frame.Play, 0, 0)
		l.pump()
	}
}

func TestWhatAStepCostsAnOwnEngine(t *testing.T) {
	var a allowance
	for _, c := range []struct {
		kind        consensus.NoteKind
		index, last uint32
		cells       int
	}{{consensus.NoteEntry, 10, 10, 10}, {consensus.NoteEntry, 4, 10, 0}, {consensus.NoteTruncate, 4, 3, 0}, {consensus.NoteCompact, 5, 5, 2}} {
		fx, before := consensus.Effects{Notes: []consensus.Note{{Kind: c.kind, A: c.index}}}, a.Used
		a.charge(&fx, 7)
		want := usage{Tape: before.Tape + 7, Events: before.Events + 2, Bytes: before.Bytes + sim.BytesOfStep(&consensus.Input{}, &fx) + c.cells*bytesPerLogIndex}
		if a.Used != want || a.LastIndex != c.last || a.Longest != 10 {
			t.Errorf("after %+v the engine has used %+v, want %+v", c, a, want)
		}
	}
	fromN2 := consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: 2}}
	for _, c := range []struct {
		input consensus.Input
		sends []consensus.Message
		cost  int
	}{
		{fromN2, []consensus.Message{{To: 2, Data: make([]byte, bytesPerMessageCost-1)}}, 0},
		{fromN2, []consensus.Message{{To: 2, Data: make([]byte, bytesPerMessageCost)}}, 1},
		{fromN2, []consensus.Message{{To: 2}, {To: 2}}, 1},
		{fromN2, []consensus.Message{{To: 3}}, 1},
		{consensus.Input{Kind: consensus.InputTimer, Message: fromN2.Message}, []consensus.Message{{To: 2}}, 1},
	} {
		if got := messageCost(&c.input, &consensus.Effects{Messages: c.sends}); got != c.cost {
			t.Errorf("%d messages to %v count as %d, want %d", len(c.sends), c.sends[0].To, got, c.cost)
		}
	}
}

// A node may use less of a run than is left for all.
func TestTheShareOfAnOwnEngine(t *testing.T) {
	r := newLab(t, ownScript, 1).room
	r.seats[0].ownEngine.Allowance.Used.Bytes = 1000
	r.tape.deflated.WriteString("abc")
	left := usage{Tape: tapeBytesMax - 3, Bytes: ownRunBytesMax - 1000, Events: r.config.Limits.Events - r.world.EventCount()}
	for used, want := range map[usage]bool{
		{left.Tape - 1, left.Bytes - 1, left.Events - 1}: true, {Tape: left.Tape}: false, {Bytes: left.Bytes}: false, {Events: left.Events}: false,
	} {
		if r.hasShareLeft(used) != want {
			t.Errorf("a node that has used %+v may continue: %t", used, !want)
		}
	}
}

// A node that has crashed for silence starts again when its own tab answers, and only that one time.
func TestOnlyItsOwnTabRevivesASilentNode(t *testing.T) {
	l, tabs := ownClass(t)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second/10))
	ben.mute = true
	l.until(l.c.Limits.OwnEffectsTimeout + Second)
	ada.say(hosting.ProbeReply{})
	l.until(Second)
	if l.wantDown(2); ada.room.Seats[1].Failure != errTabTimeout.Error() {
		t.Errorf("the others read %q", ada.room.Seats[1].Failure)
	}
	ben.mute = false
	l.until(Second)
	if l.wantDown(); ada.room.Seats[1].Failure != "" {
		t.Errorf("the others still read %q", ada.room.Seats[1].Failure)
	}
}

// A disk may be filled exactly, and a step that replaces it counts only its own bytes.
func TestTheLargestDiskOfAnOwnEngine(t *testing.T) {
	l, tabs := ownClass(t)
	const size = ownDiskBytesMax / 8
	var steps []bool // for each step, whether it replaces the disk
	tabs[1].lie = func(fx *consensus.Effects) {
		if fx.Write, fx.Replace = nil, false; len(steps) > 0 {
			fx.Write, fx.Replace, steps = make([]byte, size), steps[0], steps[1:]
		}
	}
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second/4))
	for i, next := range [][]bool{{true, false, false, false, false, false, false, false}, {true, false, false, false, false, false, false, false}, {false}} {
		steps = next
		if l.until(3 * Second); len(steps) > 0 || l.room.world.Up(2) != (i < 2) {
			t.Fatalf("in round %d, %d steps are left, and the failure is %q", i+1, len(steps), l.room.seat(2).ownEngine.Failure)
		}
	}
}

// While the World waits for a tab, its member brings a file again and again. The pending operations do not pile up.
func TestRestartsDoNotPileUp(t *testing.T) {
	l, tabs := ownClass(t)
	owner := tabs[0]
	owner.conduct(frame.Claim, 0, 0)
	tabs[1].mute = true
	l.until(Second)
	for i := range 100 {
		owner.bring(uint64(1 + i%2))
		l.pump()
	}
	if pending := len(l.room.pendingOps); pending == 0 || pending > 3*NodesMax {
		t.Errorf("%d operations are pending", pending)
	}
}
