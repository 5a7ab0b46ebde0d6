package relay

import (
	"bytes"
	"cmp"
	"strings"
	"time"

	"parley/live/room"
)

// echo is a room for tests: what a connection sends, all get, and its record is all that
// was sent. Words starting with ! are commands.
type echo struct {
	peers  map[room.Peer]bool
	outs   []room.Out
	record []byte
	dirty  bool
	over   bool
	effort int
	title  string
	code   string
	due    room.RealTime // when it wants a Tick; 0: never
	size   int           // what Stats tells beside the record
	hoard  [][]byte      // of which Stats does not tell
	enter  room.RealTime // when it is over if nobody has come in; 0: not because of that

	accessChanges int
}

func (e *echo) all(frame []byte) {
	for p := range e.peers {
		e.outs = append(e.outs, room.Out{Peer: p, Frame: frame})
	}
}

func (e *echo) Connect(_ room.RealTime, p room.Peer, _ room.ClientAddress) {
	e.peers[p], e.enter = true, 0
	e.outs = append(e.outs, room.Out{Peer: p, Frame: append([]byte("so far "), e.record...)})
}

func (e *echo) Receive(now room.RealTime, p room.Peer, b []byte) {
	switch word := string(b); {
	case word == "!close":
		delete(e.peers, p)
		e.outs = append(e.outs, room.Out{Peer: p, Frame: []byte("bye"), Close: 4006, CloseReason: strings.Repeat("é", 100)})
	case word == "!work":
		e.effort += 1 << 30
		e.all([]byte("worked"))
	case word == "!slow": // only with a fake clock
		time.Sleep(2 * time.Duration(room.SliceTime))
	case word == "!rename":
		e.title, e.dirty = "Renamed", true
		e.all([]byte("renamed"))
	case word == "!unsaved": // only Stop returns this
		e.record = append(e.record, '*')
		e.all([]byte("noted"))
	case word == "!wake":
		e.due = now + room.Millisecond
	case word == "!panic":
		panic("as it was told")
	case word == "!over":
		e.over = true
	case word == "!hoard":
		e.hoard = append(e.hoard, bytes.Repeat([]byte("x"), 1<<20))
		e.outs = append(e.outs, room.Out{Peer: p, Frame: []byte("more")})
	case word == "!grow":
		e.size += 1000
		e.all([]byte("grown"))
	case word == "!more":
		e.outs = append(e.outs, room.Out{Peer: p, Frame: []byte("piece"), ReportDrained: true})
	case word == "!much":
		for range 8 {
			e.all(bytes.Repeat([]byte("x"), 64<<10))
		}
	default:
		e.record = append(e.record, b...)
		e.dirty = true
		e.all(append([]byte(nil), b...))
	}
}

func (e *echo) Pinged(_ room.RealTime, p room.Peer, _ room.RealTime) {
	e.outs = append(e.outs, room.Out{Peer: p, Frame: []byte("heard")})
}

func (e *echo) Drained(_ room.RealTime, p room.Peer) {
	e.outs = append(e.outs, room.Out{Peer: p, Frame: []byte("drained")})
}

func (e *echo) Disconnect(_ room.RealTime, p room.Peer, ending room.Ending) {
	delete(e.peers, p)
	e.all([]byte(map[room.Ending]string{room.Closed: "one left", room.HungUp: "one hung up", room.Dropped: "one lost"}[ending]))
}

func (e *echo) Tick(now room.RealTime) {
	if e.due != 0 && now >= e.due {
		e.due = 0
		e.all([]byte("woken"))
	}
}

func (e *echo) Effort() int          { return e.effort }
func (e *echo) EndRun(room.RealTime) { e.all([]byte("full")) }
func (e *echo) NextTickTime() (room.RealTime, bool) {
	return cmp.Or(e.enter, e.due), cmp.Or(e.enter, e.due) != 0
}
func (e *echo) Stop(room.RealTime) []byte { return append([]byte{}, e.record...) }
func (e *echo) Stats() room.Stats {
	return room.Stats{
		Events: len(e.record), MemoryBytes: 1 + len(e.record) + e.size, Retention: 24 * room.Hour,
		Disposable: string(e.record) == "solo", AccessChanges: e.accessChanges,
	}
}
func (e *echo) IsOver(now room.RealTime) bool { return e.over || e.enter != 0 && now >= e.enter }
func (e *echo) About() room.About {
	return room.About{Engine: "raft", Title: cmp.Or(e.title, "Echo"), Nodes: 3, Code: e.code}
}

func (e *echo) TakeUnsavedRecord() []byte {
	if !e.dirty {
		return nil
	}
	e.dirty = false
	return append([]byte(nil), e.record...)
}

func (e *echo) TakeOuts() []room.Out {
	outs := e.outs
	e.outs = nil
	return outs
}
