package room

import (
	"fmt"
	"maps"
	"slices"

	"parley/live/frame"
)

// durable is the part of a room that no restart may change. The lab checks after each call that the room stores
// every change of it, and after each restart that it is back.
type durable struct {
	run, nextMember  uint32
	lesson           string
	state            frame.RoomState
	rights           frame.Rights
	asking           frame.QuestionMode
	pace             uint64
	hurry, ended     bool
	key              tokenHash
	actions, earlier int
	code             string
	locked           bool
	members          [8]memberRecord // the first ones
	holders, spare   [NodesMax]uint32
}

func durableOf(r *Room) durable {
	d := durable{
		run: r.number, nextMember: r.nextMemberNumber, lesson: r.lesson, state: r.state, rights: r.rights, asking: r.questionMode,
		pace: r.pace, hurry: r.skipsIdle, ended: r.lessonEnded, key: r.ownerKeyHash, actions: len(r.actions), earlier: len(r.earlierRuns), code: r.code, locked: r.locked,
	}
	for i, m := range r.members[:min(len(r.members), len(d.members))] {
		d.members[i] = memberRecord{Number: m.number, Name: m.name, TokenHash: m.tokenHash, Held: m.everHeldNodes, Owner: m.isOwner,
			Excused: m.isExcused, HungUpWorker: m.hungUpWorker, SkipsQuestions: m.skipsQuestions, WasIdle: m.wasIdle, LacksLesson: m.lacksLesson}
	}
	for i := range r.seats[:min(len(r.seats), len(d.holders))] {
		d.holders[i] = memberNumberOf(r.seats[i].holder)
	}
	for i, m := range r.spareHolders[:min(len(r.spareHolders), len(d.spare))] {
		d.spare[i] = memberNumberOf(m)
	}
	return d
}

// save stores the record of the room if the room asks for that.
func (l *lab) save() {
	now := durableOf(l.room)
	if b := l.room.TakeUnsavedRecord(); b != nil {
		l.store, l.stored, l.storedAt = b, now, l.now
	} else if now != l.stored {
		l.t.Fatalf("the room has changed from\n%+v to\n%+v, and is not stored", l.stored, now)
	}
}

// checkTabs checks that each connected tab knows all that the room does not plan to send any more, and no secret answer.
func (l *lab) checkTabs() {
	r := l.room
	for _, x := range l.tabs {
		c := r.connByPeer[x.peer]
		if !x.open || c == nil || c.member == nil {
			continue
		}
		want := *r.roomState()
		if !r.stateChanged && describeRoom(x.room) != describeRoom(want) {
			l.t.Fatalf("%s knows the room as\n%s, and it is\n%s", x.name, describeRoom(x.room), describeRoom(want))
		}
		if r.questionMode != frame.AsksNever && !r.questions.changed && !slices.EqualFunc(x.asked.List, r.questions.list, func(shown frame.Question, q question) bool {
			isSame := shown.Number == q.Number && shown.Open == q.Open && shown.Right == q.Right
			return isSame && maps.Equal(countAnswers(shown.Given), visibleAnswers(&q, c.member))
		}) {
			l.t.Fatalf("%s is asked %+v, and the questions are %+v", x.name, x.asked.List, r.questions.list)
		}
		for i, line := range x.dids {
			if i >= len(r.actions) || line != r.actions[i].Line {
				l.t.Fatalf("%s knows the actions %q, and they are %+v", x.name, x.dids, r.actions)
			}
		}
		if len(c.roomRequests) > 0 {
			l.t.Fatalf("%s waits for the answers to %v", x.name, c.roomRequests)
		}
	}
}

func countAnswers(given []frame.MemberAnswer) map[frame.MemberAnswer]int {
	counts := map[frame.MemberAnswer]int{}
	for _, g := range given {
		counts[g]++
	}
	return counts
}

// visibleAnswers counts the answers to a question as a member may see them.
func visibleAnswers(q *question, m *member) map[frame.MemberAnswer]int {
	var visible []frame.MemberAnswer
	for _, g := range q.Given {
		switch {
		case g.Member == m.number, m.isOwner && !q.Open:
		case m.isOwner:
			g.Choice = frame.Hidden
		case q.Open || q.Kind == frame.QuestionWillAccept:
			g = frame.MemberAnswer{Choice: frame.Hidden}
		default:
			g.Member = 0
		}
		visible = append(visible, g)
	}
	return countAnswers(visible)
}

// describeRoom returns the state of a room without the latencies, which are sent less often.
func describeRoom(f frame.Room) string {
	f.Seats = slices.Clone(f.Seats)
	for i := range f.Seats {
		f.Seats[i].LatencyMicros = 0
	}
	return fmt.Sprintf("%+v", f)
}
