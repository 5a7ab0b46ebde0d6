package room

import (
	"fmt"
	"testing"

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

// The steps of own engines are stored before anybody sees them. A download does not make the room store them more often.
func TestDownloadsWaitForTheTape(t *testing.T) {
	l, _ := ownClass(t)
	guest := l.enter("Mallory", "", "192.0.2.1")
	r := l.room
	c := r.connByPeer[guest.peer]
	c.isDownloading, r.tape.unsaved, r.lastFlush = true, true, l.now
	if r.Tick(l.now); r.dirty {
		t.Error("the download has caused a write")
	}
	if l.until(Second); c.isDownloading {
		t.Error("the download does not end")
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
		for range 20 {
			guest.ask(frame.Conduct{Verb: frame.Rename, Text: "Guest"})
			l.pump()
		}
		if refusals := len(guest.refused); allowsAll && refusals > 0 || !allowsAll && refusals < 10 {
			t.Errorf("%d of 20 requests from %s were refused", refusals, address)
		}
	}
}
