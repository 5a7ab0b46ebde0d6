package room

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/server/limit"
)

// Strangers join a long run again and again. They get few bytes, and a pupil from elsewhere still gets the run soon.
func TestDownloadsShareOneRate(t *testing.T) {
	l := newLab(t, "nodes 9\nclients 9\npace 1000/s\n", 94)
	const school = "198.51.100.1"
	l.enter("Ada", l.owner, school)
	l.runWorldTo(50_000)
	l.until(Second)
	l.room.downloads.bucket.Spend(int64(l.now), downloadRate, downloadRate.Burst)
	join := func(address string) *tab {
		x := l.newTab("Guest", "")
		x.from = limit.VisitorOf(address)
		x.connect()
		l.pump()
		return x
	}
	effortBefore := l.room.Effort()
	for i := range 40 {
		join(fmt.Sprintf("%d.0.0.1", 1+i%4))
	}
	l.until(Second)
	if effort := l.room.Effort() - effortBefore; effort > 5000 {
		t.Errorf("the strangers have caused the effort %d in a second", effort)
	}
	inClassroom, atHome := join(school), join("192.0.2.1")
	if inClassroom.log.Len() != l.room.log.Len() {
		t.Errorf("a pupil in the classroom has only %d events at once", inClassroom.log.Len())
	}
	if l.until(2 * Second); atHome.log.Len() != l.room.log.Len() {
		t.Errorf("a pupil at home has only %d events after two seconds", atHome.log.Len())
	}
}

// Each request of a guest can make the room write its whole record. So long records allow few requests.
func TestGuestsCauseFewLongWrites(t *testing.T) {
	l := newLab(t, "nodes 3\n", 94)
	const school = "198.51.100.1"
	l.enter("Ada", l.owner, school)
	l.room.earlierRuns = make([]earlierRun, 1)
	l.room.earlierRuns[0].Script = string(make([]byte, 2<<20))
	l.room.dirty = true
	for address, allowsAll := range map[string]bool{school: true, "192.0.2.1": false} {
		guest := l.enter("Guest", "", address)
		l.room.guestWrites.Spend(int64(l.now), guest.from, visitorWriteRate, visitorWriteRate.Burst-8<<10)
		for range 20 {
			guest.ask(frame.Conduct{Verb: frame.Rename, Text: "Guest"})
			l.pump()
		}
		if refusals := len(guest.refused); allowsAll && refusals > 0 || !allowsAll && refusals < 10 {
			t.Errorf("%d of 20 requests from %s were refused", refusals, address)
		}
	}
}

// A class behind another router than its teacher's gets in and can work, even with a long record.
func TestALongRecordKeepsNoClassOut(t *testing.T) {
	l := newLab(t, "nodes 3\n", 94)
	l.enter("Ada", l.owner, "198.51.100.1")
	l.room.recordBytes = 2 << 20
	for i := range 30 * 4 {
		if !l.room.allowGuestWrite(limit.VisitorOf("192.0.2.1")) {
			t.Fatalf("write %d is refused", i+1)
		}
	}
}

// Long commands would make the room so large that it is the first to sleep when memory is scarce.
func TestGuestsSendFewLongCommands(t *testing.T) {
	l, tabs := class(t, "nodes 3\nclients 2\n", 94)
	tabs[0].conduct(frame.SetPace, 0, uint64(consensus.Second))
	tabs[0].conduct(frame.Play, 0, 0)
	mallory := l.enter("Mallory", "", "192.0.2.1")
	for range 50 {
		mallory.act("request c1: set x " + strings.Repeat("y", 990))
		l.until(2 * Second)
	}
	if n := len(mallory.acted); n < 30 || n > 40 {
		t.Errorf("%d of 50 long commands were taken", n)
	}
	mallory.refused = nil
	mallory.act("request c1: set x 1")
	if l.until(Second); len(mallory.refused) > 0 {
		t.Errorf("a short command is refused: %q", mallory.refused)
	}
}

// In a lesson, a guest says again and again that their tab has lost its engine.
func TestFewLongCatchUps(t *testing.T) {
	l, tabs := class(t, classScript, 76)
	ada, mallory := tabs[0], tabs[1]
	ada.ask(frame.Load{Script: "nodes 5\nclients 2\npace 20/s\n", Lesson: "leader-crash"})
	ada.conduct(frame.SetPace, 0, uint64(consensus.Second))
	ada.conduct(frame.Play, 0, 0)
	l.until(10 * Second)
	l.rest(ada)
	inputs, catchUps := len(l.room.seat(2).catchUpInputs), 0
	for range 30 {
		clear(mallory.engines)
		mallory.lose()
		mallory.connect()
		if l.pump(); mallory.engines[2] != nil {
			catchUps++
		}
	}
	if catchUps != memberCrashRate.Burst {
		t.Errorf("the guest has got %d inputs %d times", inputs, catchUps)
	}
}
