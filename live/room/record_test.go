package room

import (
	"bytes"
	"errors"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// encodeEdited encodes a record that decodeRecord returned, with its actions as they are now.
func encodeEdited(rec *roomRecord) []byte {
	var stream gobStream
	for i := range rec.actions {
		stream.add(&rec.actions[i])
	}
	rec.ActionStream = stream.encoded.Bytes()
	return rec.encode()
}

// A record holds all of a room: the restored room is stored as the same bytes. A part of a record is refused.
func TestRecords(t *testing.T) {
	l, tabs := class(t, classScript, 30)
	ada := tabs[0]
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.ask(frame.Load{Script: "nodes 3\nat 5ms crash n2\n", Lesson: "leader-crash"})
	ada.ask(frame.Conduct{Verb: frame.Remove, Member: tabs[3].joined.Member})
	ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
	ada.conduct(frame.SetSkipIdle, 0, 0)
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	ada.act("restart n2")
	ada.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	ada.conduct(frame.AskQuestion, 0, 1)
	l.until(Second)
	b := l.room.Stop(l.now)
	rec, err := decodeRecord(b)
	if err != nil || len(rec.Members) != 4 || len(rec.actions) != 1 || !rec.Locked || len(rec.Earlier) != 1 || len(rec.Spare) != 2 || rec.AnswerTime == 0 {
		t.Fatalf("%+v, %v", rec, err)
	}
	r, err := Restore(l.c, roomID, b, l.now+Hour)
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := decodeRecord(r.encodeRecord()); !reflect.DeepEqual(again, rec) {
		t.Errorf("%+v is stored again as\n%+v", rec, again)
	}
	for _, part := range [][]byte{nil, b[:1], b[:len(b)/2], b[:len(b)-1], b[1:]} {
		if _, err := Restore(l.c, roomID, part, l.now); err == nil {
			t.Errorf("%d bytes of %d were taken", len(part), len(b))
		}
	}
}

// If a record does not give the stored run, the run begins again. Members never get another run than they have seen.
func TestDamagedRecords(t *testing.T) {
	l, tabs := class(t, classScript, 33)
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(Second)
	tabs[0].act("crash n2")
	l.until(Second)
	stored := l.room.Stop(l.now)
	unreadable, _ := decodeRecord(stored)
	unreadable.Script = "engine none\n"
	if _, err := Restore(l.c, roomID, encodeEdited(unreadable), l.now); err == nil || !strings.Contains(err.Error(), "read the room's script") {
		t.Errorf("an unreadable script: got %v", err)
	}
	l.c.OnReplayFailed = nil
	for name, damage := range map[string]func(*roomRecord){
		"an unreadable action": func(rec *roomRecord) { rec.actions[0].Line = "at 1s fly" },
		"another digest":       func(rec *roomRecord) { rec.Digest++ },
		"more events":          func(rec *roomRecord) { rec.Events++ },
		"a missing action":     func(rec *roomRecord) { rec.actions = nil },
		"an action too many": func(rec *roomRecord) {
			rec.actions = append(rec.actions, doneAction{Did: frame.Did{Line: "at 100s heal all"}})
		},
		"half of the run": func(rec *roomRecord) { rec.Horizon /= 2 },
	} {
		rec, _ := decodeRecord(stored)
		damage(rec)
		if r, err := Restore(l.c, roomID, encodeEdited(rec), l.now); err != nil || r.hasBegun() || !r.restarted {
			t.Errorf("%s: the run has not begun again: %v", name, err)
		}
	}
}

func TestARoomRefusesPlugins(t *testing.T) {
	const want = "a live room cannot run your implementation"
	if _, err := New(Config{}, roomID, "engine own 0123456789abcdef\n", NewToken(), 0); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("got %v, want %q", err, want)
	}
}

// A lobby is stored too: who sits where, and who is the owner.
func TestALobbyIsStored(t *testing.T) {
	l, tabs := class(t, classScript, 31)
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
	ada.ask(frame.Conduct{Verb: frame.MakeOwner, Member: ben.joined.Member})
	l.pump()
	l.kill()
	for _, x := range tabs {
		x.connect()
	}
	l.until(Second)
	for i, s := range ben.room.Seats {
		if s.Member != tabs[i].joined.Member || s.State != frame.SeatInTab {
			t.Errorf("N%d: %+v", i+1, s)
		}
	}
	if m := ben.room.Members; !m[0].Owner || !m[1].Owner || m[2].Owner || ben.room.Rights != frame.MayAct || ben.room.State != frame.Lobby {
		t.Errorf("%+v", ben.room)
	}
	ben.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	l.rest(ben)
	l.same()
}

// When the server has another version of the engine, a run may not follow from its record any more. Then it begins
// again with the same people, and their tabs run its nodes.
func TestARunOfAnotherVersionBeginsAnew(t *testing.T) {
	l, tabs := class(t, classScript, 32)
	l.c.OnReplayFailed = nil
	ada, ben := tabs[0], tabs[1]
	ada.conduct(frame.Play, 0, 0)
	l.until(Second)
	ada.act("add n6") // the new run has no seat for it
	for range 3 {
		ada.act("crash n2")
		l.until(Second)
		ada.act("restart n2")
		l.until(Second)
	}
	x, err := decodeRecord(l.room.Stop(l.now))
	if err != nil {
		t.Fatal(err)
	}
	x.Digest++
	if l.room, err = Restore(l.c, roomID, encodeEdited(x), l.now); err != nil {
		t.Fatal(err)
	}
	l.stored = durableOf(l.room)
	for _, x := range tabs {
		x.open, x.send = false, nil
		x.connect()
	}
	l.until(Second)
	if ben.room.State != frame.Lobby || ben.room.RunNumber != 2 || ben.room.Seats[1].Member != ben.joined.Member || !ben.room.Members[0].Owner {
		t.Fatalf("%+v", ben.room)
	}
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(5 * Second)
	if s := l.room.Stats(); s.TabSteps < 30 {
		t.Errorf("the tabs have done only %d pieces of work of %d events", s.TabSteps, s.Events)
	}
	l.rest(ada)
	l.same()
}

// An invalid script, or one that is too large for a page, makes no room.
func TestBadScripts(t *testing.T) {
	for script, why := range map[string]string{
		"engine none\n":            "none",
		"engine raft\nnodes 11\n":  "a room can have at most 10 nodes, but this script has 11",
		"engine raft\nat 1s fly\n": "fly",
	} {
		if _, err := New(Config{}, roomID, script, "t", 0); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%q: %v", script, err)
		}
	}
}

// IDs and tokens are too long to guess, and an invalid ID is recognized at once.
func TestNames(t *testing.T) {
	l := newLab(t, classScript, 1)
	if id := NewID(); !ValidID(id) || len(id)*5 < 100 {
		t.Errorf("%q", id)
	}
	if token := NewToken(); len(token)*5 < 128 || len(token) > frame.TokenMax {
		t.Errorf("%q", token)
	}
	for _, s := range []string{"", "abc", roomID + "a", strings.ToUpper(roomID), roomID[:25] + "1", roomID[:25] + "/", roomID[:24] + "é"} {
		if ValidID(s) {
			t.Errorf("%q passes for an ID", s)
		}
	}
	for in, out := range map[string]string{
		"": defaultName, " \x00\n ": defaultName, "\xff\xfe": defaultName, "Ada": "Ada", "  A  b ": "A b", "\u202eevil": "evil",
		strings.Repeat("é", 40): strings.Repeat("é", 32), strings.Repeat("x", 63) + "é": strings.Repeat("x", 63),
	} {
		if got := cleanName(in); got != out {
			t.Errorf("%q is shown as %q, want %q", in, got, out)
		}
	}
	if hashToken("a") == hashToken("b") || bytes.Contains(l.store, []byte(l.owner)) {
		t.Error("a token stands in the store")
	}
}

// FuzzReceive: whatever a stranger sends, before Hello and as a member with a seat, nothing
// breaks, and the run stays that of the recording.
func FuzzReceive(f *testing.F) {
	f.Add([]byte{}, true)
	f.Add(frame.Append(nil, 0, hello()), false)
	for _, b := range [][]byte{
		frame.Append(nil, 0, frame.Bye{}),
		frame.Append(nil, 0, &frame.Done{Place: frame.Place{Node: 2, Boot: 1, Seq: 1}}),
		frame.Append(nil, 1, frame.Conduct{Verb: frame.Claim, Node: 3}),
		frame.Append(nil, 1, frame.ActLine{Text: "crash n1"}),
	} {
		f.Add(b, true)
	}
	f.Fuzz(func(t *testing.T, b []byte, member bool) {
		l := newLab(t, "engine raft\nnodes 3\n", 1)
		ada := l.newTab("Ada", l.owner)
		ada.connect()
		ada.conduct(frame.Play, 0, 0)
		ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
		l.pump()
		x := l.stranger()
		if member {
			x.say(hello())
			x.conduct(frame.Claim, 2, 0)
			l.until(Second)
			x.mute = true
		}
		x.sends(b)
		l.until(12 * Second)
		l.rest(ada)
		l.settle()
		l.same()
	})
}

// FuzzLies is FuzzReceive for well-formed answers and commands with any values in their fields.
func FuzzLies(f *testing.F) {
	for kind := range byte(5) {
		f.Add(kind, byte(2), uint32(1), uint32(1), uint64(1<<63), "crash n1")
	}
	f.Add(byte(3), byte(frame.Claim), uint32(3), uint32(0), PaceMax, "x")
	f.Fuzz(func(t *testing.T, kind, node byte, boot, seq uint32, value uint64, text string) {
		l := newLab(t, "engine raft\nnodes 3\n", 1)
		ada := l.newTab("Ada", l.owner)
		ada.connect()
		ada.conduct(frame.Play, 0, 0)
		ada.conduct(frame.SetRights, 0, uint64(frame.MayAct))
		x := l.newTab("Eve", "")
		x.connect()
		l.pump()
		x.conduct(frame.Claim, 2, 0)
		l.until(Second)
		x.mute = true
		text = text[:min(len(text), frame.NameMax)]
		at := frame.Place{Node: consensus.NodeID(node), Boot: boot, Seq: seq}
		for n := range uint32(4) {
			switch at.Seq = seq + n; kind % 5 {
			case 0:
				x.say(&frame.Done{Place: at, Size: uint32(value), Offset: uint32(value >> 32), Effects: []byte(text)})
			case 1:
				x.say(frame.ProbeReply{})
			case 2:
				x.ask(frame.ActLine{Text: text})
			case 3:
				x.ask(frame.Conduct{Verb: 1 + frame.Verb(node)%frame.Remove, Node: consensus.NodeID(boot), Member: seq, Value: value, Text: text})
			case 4:
				x.ask(frame.NewActLine(scenario.Action{Kind: scenario.ActionKind(node), Node: consensus.NodeID(boot), Peer: consensus.NodeID(seq), Message: boot, Value: int64(value), Text: text}))
			}
			l.until(5 * Second)
		}
		if !ada.open {
			t.Fatalf("the owner was closed with %d %s", ada.code, ada.why)
		}
		x.shut()
		l.rest(ada)
		l.settle()
		l.same()
	})
}

// A room that was active when the server ended is opened within its limits, or not at all.
func TestRestoringIsBounded(t *testing.T) {
	l, tabs := class(t, classScript, 94)
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	l.until(20 * Second)
	events := l.room.Stats().Events
	for name, c := range map[string]struct {
		change func(*Config)
		err    error
	}{
		"as it was":       {func(*Config) {}, nil},
		"too many events": {func(c *Config) { c.Limits.Events = events / 2 }, ErrTooLarge},
		"too many bytes":  {func(c *Config) { c.Limits.MemoryBytes = emptyRoomBytes + events/2*trace.EventSize }, ErrTooLarge},
		"no memory":       {func(c *Config) { c.OnRestoreProgress = func(int, int) bool { return false } }, ErrTooLarge},
	} {
		changed := l.c
		c.change(&changed)
		if _, err := Restore(changed, roomID, l.store, l.now); !errors.Is(err, c.err) {
			t.Errorf("%s: %v, want %v", name, err, c.err)
		}
	}
}

// A node that is added gets a seat, which a member can take. It is still theirs after the server was killed, also
// while their node is paused.
func TestAnAddedNodeHasASeat(t *testing.T) {
	l, tabs := class(t, classScript+"at 1ms timeout n1\n", 33)
	ada := tabs[0]
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	ada.act("add n6")
	ada.act("operator: add-voter n6")
	l.until(Second)
	fay := l.newTab("Fay", "")
	fay.connect()
	l.until(Second)
	fay.conduct(frame.Claim, 6, 0)
	l.until(2 * Second)
	ada.act("pause n6 500ms")
	ada.act("wipe n2")
	l.until(Second)
	l.kill()
	for _, x := range append(tabs, fay) {
		x.connect()
	}
	l.until(10 * Second)
	if seats := ada.room.Seats; len(seats) != 6 || seats[5].Member != fay.joined.Member || seats[5].State != frame.SeatInTab {
		t.Fatalf("the seats are %+v", seats)
	}
	l.rest(ada)
	l.same()
	if state, _ := l.solo().Inspect(6); state.Commit < 10 {
		t.Errorf("N6 has committed up to %d", state.Commit)
	}
}

// If another version has left a run, the room begins it again with nothing of its course.
func TestNothingIsLeftOfARunOfAnotherVersion(t *testing.T) {
	l, ada, _, _ := lessonRoom(t)
	l.c.OnReplayFailed = nil
	l.pose(ada, 1)
	rec, _ := decodeRecord(l.room.Stop(l.now))
	rec.Digest++
	r, err := Restore(l.c, roomID, encodeEdited(rec), l.now)
	if err != nil {
		t.Fatal(err)
	}
	again, _ := decodeRecord(r.encodeRecord())
	if again.State != frame.Lobby || len(again.Questions)+len(again.actions) > 0 || again.AnswerTime != 0 ||
		again.Lesson != rec.Lesson || again.QuestionMode != rec.QuestionMode || again.Boots < l.room.seat(2).boot {
		t.Errorf("the room is %+v", again)
	}
}

// A room that is stopped continues at the same moment. A room that has ended is not stored again.
func TestWhatStopStores(t *testing.T) {
	l, ada := quiet(t, classScript)
	ada.conduct(frame.Play, 0, 0)
	l.until(3 * Second)
	at := l.room.world.Now()
	l.stop()
	if l.room.world.Now() != at {
		t.Errorf("the run was at %v, and continues at %v", at, l.room.world.Now())
	}
	ada.connect()
	ada.conduct(frame.End, 0, 0)
	l.pump()
	if _, due := l.room.NextTickTime(); due || l.room.Stop(l.now) != nil || l.room.Reattach(l.now, 99, ada.kept) {
		t.Error("a room that has ended goes on")
	}
}

// Package gob finds fields by their names. So a renamed field would lose its value in the rooms that are stored.
func TestStoredFieldsKeepTheirNames(t *testing.T) {
	present := storedFields("", reflect.TypeFor[roomRecord]())
	released, err := os.ReadFile("testdata/fields.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range strings.Fields(string(released)) {
		if !slices.Contains(present, name) {
			t.Errorf("stored rooms have the field %s, and a record no longer does", name)
		}
	}
}

// storedFields returns the paths of all exported fields in a type, such as ".Seats.Member".
func storedFields(path string, t reflect.Type) (paths []string) {
	switch t.Kind() {
	case reflect.Slice, reflect.Array, reflect.Pointer:
		return storedFields(path, t.Elem())
	case reflect.Struct:
		for field := range t.Fields() {
			if field.IsExported() {
				paths = append(paths, storedFields(path+"."+field.Name, field.Type)...)
			}
		}
		return paths
	}
	return []string{path}
}
