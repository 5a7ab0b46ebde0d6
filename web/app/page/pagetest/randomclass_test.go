package pagetest

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/live/frame"
	"parley/live/room"
)

// relayStore is what a relay keeps of a room: its last record, and the attachments of its sockets.
type relayStore struct {
	record      []byte
	storedAt    room.RealTime
	attachments map[room.Peer][]byte
}

// startStoring makes the browser store its room as the relays do.
func (c *class) startStoring() *relayStore {
	b, store := c.browser, &relayStore{attachments: map[room.Peer][]byte{}}
	b.persist = func() {
		if record := b.Room.TakeUnsavedRecord(); record != nil {
			store.record, store.storedAt = record, b.now
		}
		for _, s := range b.sockets {
			if attachment := b.Room.Attachment(s.peer); attachment != nil {
				store.attachments[s.peer] = attachment
			}
		}
	}
	return store
}

func (c *class) restore(record []byte, at room.RealTime) {
	restored, err := room.Restore(room.Config{}, c.Classroom.Room().ID, record, at)
	if err != nil {
		c.t.Fatal(err)
	}
	c.browser.Room = restored
}

// crashServer loses all that the relay has not stored, and all connections.
func (c *class) crashServer(store *relayStore) {
	c.restore(store.record, c.browser.now)
	clear(store.attachments)
	for _, p := range c.browser.Tabs {
		if !p.isOffline {
			c.reconnect(p)
		}
	}
}

// hibernate does what the Worker does with a room that has nothing to do: it forgets the room, and keeps the sockets.
func (c *class) hibernate(store *relayStore) (hasHibernated bool) {
	const evictedAfter = 10 * room.Second
	b := c.browser
	if due, isSet := b.Room.NextTickTime(); isSet && due < b.now+evictedAfter {
		return false
	}

	c.restore(b.Room.Stop(b.now), b.now)
	for _, s := range b.sockets {
		if attachment := store.attachments[s.peer]; s.peer == s.opener.peer && b.Room.Reattach(b.now, s.peer, attachment) {
			s.room, s.opener.room = b.Room, b.Room
		}
	}
	b.Pump()
	return true
}

// tryControl lets a student tap a node, or press any button of their phone other than an answer or a way out of the room.
func (c *class) tryControl(phone *Visitor) (name string) {
	if phone.isOffline || !phone.Side().HasRun() {
		return ""
	}

	names := slices.DeleteFunc(slices.Sorted(maps.Keys(phone.buttons())), func(name string) bool {
		return strings.HasPrefix(name, "answer") || slices.Contains([]string{"leave", "language", "skip"}, name)
	})
	if own := phone.Classroom.Room().MyNode(); own != 0 && c.random.IntN(3) == 0 {
		phone.Acted(func() { phone.Selection.ChooseNode(own) })
		return ""
	}
	name = names[c.random.IntN(len(names))]
	phone.Press(name)
	return name
}

// playRandomClass holds a class in which tabs silently lose their network, the server crashes, the teacher pauses, and
// during a lesson the students try their phones' controls.
func playRandomClass(t *testing.T, seed uint64, hibernates bool) *class {
	isLesson := seed%2 == 1
	lesson, withNodes := "", []int(nil)
	if isLesson {
		lesson, withNodes = "leader-crash", []int{1}
	}
	c := holdClass(t, beginJourney(t, "raft"), seed, lesson, withNodes...)
	c.Classroom.SetRights(strconv.Itoa(int(frame.MayAct)))
	store := c.startStoring()
	hasRow := func(student int) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(c.answers)), func(at cell) bool { return at.student == student })
	}
	for wait := 0; !hasRow(0) && wait < 400; wait++ { // that student runs no node, so their first question is for all
		c.browser.Wait(second / 2)
		c.answer(1)
	}

	tried, hibernations := map[string]bool{}, 0
	for range 300 {
		c.browser.Wait(second / 2)
		c.answer(0.8)
		switch p, dice := c.browser.Tabs[c.random.IntN(len(c.browser.Tabs))], c.random.IntN(100); {
		case dice < 2:
			c.crashServer(store)
		case dice < 8 && !p.isOffline:
			p.isOffline = true
		case dice < 10:
			c.isOffline = true
		case dice < 30 && p.isOffline:
			c.reconnect(p)
		case dice >= 30 && dice < 34 && !c.isOffline:
			c.Classroom.Room().SetPlaying(false)
			c.browser.Wait(6 * second)
			if hibernates && c.hibernate(store) {
				hibernations++
			}
			c.Classroom.Room().SetPlaying(true)
		case dice >= 50 && c.Classroom.IsLessonRunning():
			tried[c.tryControl(c.students[c.random.IntN(len(c.students))])] = true
			Expect(t, "the latest action in the lesson", c.Classroom.Room().LastActionText, "")
		case dice >= 90 && !isLesson:
			c.causeElection()
		}
		c.answer(0.8)
	}
	c.finish()

	t.Logf("%d answers, %d hibernations; the students tried %q", len(c.answers), hibernations, slices.Sorted(maps.Keys(tried)))
	if hibernates && hibernations == 0 {
		t.Error("the room has never hibernated")
	}
	return c
}

// The teacher's file and that of a second device have exactly what the students answered, with the same marks on both relays.
func TestRandomClasses(t *testing.T) {
	for seed := range uint64(10) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			var files []string
			for _, hibernates := range []bool{false, true} {
				c := playRandomClass(t, seed, hibernates)
				file := savedFile(c.Visitor)
				c.check(file)
				Expect(t, "the file of a second device", savedFile(c.openOwnerLink()), file)
				files = append(files, file)
			}
			Expect(t, "the file of the hibernating room", files[1], files[0])
		})
	}
}
