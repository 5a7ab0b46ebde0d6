package room

import (
	"fmt"
	"testing"

	"parley/consensus"
	"parley/live/frame"
)

func TestARoomOutlivesItsRun(t *testing.T) {
	for name, spoil := range map[string]func(*lab, *roomRecord){
		"a difference": func(_ *lab, rec *roomRecord) { rec.Digest++ },
		"a difference in a fast run": func(l *lab, rec *roomRecord) {
			rec.Digest++
			rec.Horizon += 1000 * consensus.Second
			l.c.Limits.Events = 2 * rec.Events
		},
		"a panic": func(l *lab, rec *roomRecord) {
			rec.Horizon += 1000 * consensus.Second
			l.c.OnRestoreProgress = func(int, int) bool { panic("a bug") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			l, tabs := class(t, classScript, 1)
			ada, ben := tabs[0], tabs[1]
			ada.conduct(frame.SetLocked, 0, 1)
			ada.conduct(frame.Play, 0, 0)
			l.until(Second)
			ada.ask(frame.Load{Script: classScript})
			ada.conduct(frame.Play, 0, 0)
			l.until(5 * Second)
			code := ada.room.Code

			failures := 0
			l.c.OnReplayFailed = func(error) { failures++ }
			rec, _ := decodeRecord(l.room.Stop(l.now))
			spoil(l, rec)
			l.store = encodeEdited(rec)
			for range 2 { // the second time, the lobby is restored
				l.room, l.store = restoredRoom(t, l)
				for _, x := range tabs {
					x.open, x.send = false, nil
					x.connect()
				}
				l.until(Second)
				got := ben.room
				isKept := got.Locked && got.Code == code && len(got.Members) == 5 && len(got.EarlierRuns) == 2 && got.EarlierRuns[1] == frame.Earlier{Number: 2}
				if !isKept || got.State != frame.Lobby || !got.Restarted || got.RunNumber != 3 || failures != 1 {
					t.Fatalf("after %d failed replays, the room is %+v", failures, got)
				}
			}

			ada.ask(frame.Load{Script: classScript})
			l.until(Second)
			if ben.room.Restarted {
				t.Error("the next run counts as restarted, too")
			}
		})
	}
}

// restoredRoom restores the stored room of a lab, and returns it with its next record.
func restoredRoom(t *testing.T, l *lab) (*Room, []byte) {
	t.Helper()
	r, err := Restore(l.c, roomID, l.store, l.now)
	if err != nil {
		t.Fatalf("the room is lost: %v", err)
	}
	l.stored = durableOf(r)
	return r, r.encodeRecord()
}

// The stored horizon of a fast room lies far beyond the limits of its run.
func TestAFastRoomSurvivesAKill(t *testing.T) {
	for name, lower := range map[string]func(*Limits){
		"events": func(limits *Limits) { limits.Events = 10_000 },
		"memory": func(limits *Limits) { limits.MemoryBytes = 2 << 20 },
	} {
		t.Run(name, func(t *testing.T) {
			l := newLab(t, "nodes 9\nclients 3\npace 100/s\n", 1)
			lower(&l.c.Limits)
			l.room.config.Limits = l.c.Limits
			ada := l.newTab("Ada", l.owner)
			ada.connect()
			ada.conduct(frame.SetPace, 0, PaceMax)
			ada.conduct(frame.Play, 0, 0)
			var killed []byte // the first record of the run
			for i := 0; ada.room.State != frame.Over && i < 10_000; i++ {
				l.until(Millisecond)
				if killed == nil && l.room.hasBegun() {
					killed = l.store
				}
			}
			seen := l.room.Stats().Events

			l.store = killed
			for range 2 {
				l.room, l.store = restoredRoom(t, l)
				ada.open, ada.send = false, nil
				ada.connect()
				l.until(Second)
				if events := l.room.Stats().Events; events < seen || ada.room.State != frame.Over || ada.room.Restarted {
					t.Fatalf("%d events of %d are restored, and the room is %+v", events, seen, ada.room)
				}
			}
		})
	}
}

func TestALongRunKeepsEarlierRuns(t *testing.T) {
	const script = "nodes 3\nclients 8\n"
	l := newLab(t, script, 1)
	ada := l.newTab("Ada", l.owner)
	ada.connect()
	ada.conduct(frame.SetPace, 0, uint64(100*consensus.Millisecond))
	for run, isKept := range []bool{true, true, false, true} {
		ada.conduct(frame.Play, 0, 0)
		l.until(3 * Second)
		for i := 0; run == 2 && i < 3500; i++ {
			ada.act(fmt.Sprintf("request c%d: set student %d", 1+i%8, i))
			l.until(200 * Millisecond)
		}

		ada.ask(frame.Load{Script: script})
		l.until(3 * Second)
		if got := ada.room.EarlierRuns; len(got) != run+1 || (got[run].Title != "") != isKept {
			t.Fatalf("after run %d, the earlier runs are %+v", run+1, got)
		}
	}
}

func TestClosedTabsDoNotFillARoom(t *testing.T) {
	l := newLab(t, "nodes 3\n", 1)
	l.room.config.Limits.Members = 4
	join := func(token string) *tab {
		x := l.newTab("Tab", token)
		x.connect()
		l.until(Second)
		return x
	}
	creator := join(l.owner)
	creator.shut()
	for i := range 20 {
		x := join(l.owner)
		if !x.open {
			t.Fatalf("tab %d: %d %s", i+1, x.code, x.why)
		}
		x.shut()
	}

	for i := range 5 {
		if x := join(""); x.open != (i < 4) {
			t.Errorf("guest %d of a room for 4: open is %t", i+1, x.open)
		}
	}
	if !join(l.owner).open {
		t.Error("the guests have taken the places of owners")
	}
	if l.room.memberByNumber(creator.joined.Member) == nil {
		t.Error("the creator is forgotten")
	}
}
