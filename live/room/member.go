package room

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/consensus"
	"parley/internal/limit"
	"parley/live/frame"
)

// member is a person in a room. A token identifies them when they come back.
type member struct {
	number         uint32
	name           string
	tokenHash      tokenHash
	conn           *conn // nil: not connected
	disconnectedAt RealTime
	hungUpWorker   uint64            // the worker of a tab that has hung up and may still reconnect (see HungUp); 0: none
	everHeldNodes  consensus.NodeSet // late effects for one of these nodes are ignored, not punished
	isOwner        bool              // may do everything

	isExcused      bool // they missed their last question, so the World does not wait for them until they answer again
	wasIdle        bool // they have let a countdown run out since their last answer
	skipsQuestions bool // they have sent frame.SkipQuestions, and have not answered since
	lacksLesson    bool // see frame.SetLacksLesson

	nextRoutineQuestion RealTime // see routineInterval

	requestBucket limit.Bucket
	changeBucket  limit.Bucket // changes that everybody sees, such as a new name
	partBucket    limit.Bucket // the frames of long effects
	crashBucket   limit.Bucket // crashes of their nodes, because the tab closed
}

// connectedInRecord is the disconnectedAt of a restored member who was connected when the room was stored. It is later
// than any real time, and is replaced by the present time as soon as any member is back.
const connectedInRecord RealTime = 1 << 62

// These rates limit what one member can do. Somebody who evades them by joining again is kept out by the lock.
var (
	guestRequestRate = limit.PerSecond(2, 100)
	ownerRequestRate = limit.PerSecond(10, 500)
	// A node that crashes because its tab closes. People reload pages, and may have several nodes.
	crashRate = limit.Rate{Burst: 10, Every: int64(20 * Second)}
	// A new name, a new code, or a node that moves to another tab.
	changeRate = limit.Rate{Burst: 3, Every: int64(20 * Second)}
	// Parts of effects that need several frames. A burst is enough for two steps with effects of the largest size.
	partRate = limit.PerSecond(32, 270)
)

// defaultName is the name of members who gave none.
const defaultName = "Somebody"

func (r *Room) addMember(hash tokenHash, name string) *member {
	m := &member{number: r.nextMemberNumber, name: cleanName(name), tokenHash: hash}
	r.nextMemberNumber++
	r.members = append(r.members, m)
	r.stateChanged, r.dirty = true, true
	return m
}

// chargeRequest counts a request of a member. A simple request has the cost 1. It refuses the request if the member
// has asked too often.
func (r *Room) chargeRequest(now RealTime, m *member, cost int) error {
	rate := guestRequestRate
	if m.isOwner {
		rate = ownerRequestRate
	}
	if m.requestBucket.Take(int64(now), rate, cost) != 0 {
		return errors.New("you have sent too many requests: wait a few seconds")
	}
	return nil
}

func (r *Room) renameMember(now RealTime, m *member, name string) error {
	before := m.name
	m.name = cleanName(name)
	r.distinguish(m, r.members)
	if m.name != before && !r.allowVisibleChange(now, m) {
		m.name = before
		return errors.New("you have changed your name too often: try again in 20 s")
	}
	r.distinguishGuests()
	return nil
}

// distinguishGuests appends their number to the names of guests who could otherwise pass for an owner, or for somebody
// who came earlier. A refusal would not do: the guest may have come before the owner, or be a namesake.
func (r *Room) distinguishGuests() {
	rivals := slices.DeleteFunc(slices.Clone(r.members), func(m *member) bool { return !m.isOwner })
	for _, m := range r.members {
		if !m.isOwner {
			r.distinguish(m, rivals)
			rivals = append(rivals, m)
		}
	}
}

// distinguish appends a number to the name of a guest, if one of the rivals has the same name. Owners
// keep their names, because each of their tabs is a member.
func (r *Room) distinguish(m *member, rivals []*member) {
	hasSameName := func(other *member) bool {
		isNamelessOwner := other.isOwner && other.name == defaultName
		return other != m && !isNamelessOwner && strings.EqualFold(other.name, m.name)
	}

	chosen := m.name
	for n := m.number; !m.isOwner && slices.ContainsFunc(rivals, hasSameName); n++ {
		m.name = numberedName(chosen, n) // somebody may have typed that very name
	}
}

func numberedName(name string, number uint32) string {
	suffix := " (" + strconv.Itoa(int(number)) + ")"
	return strings.ToValidUTF8(name[:min(len(name), frame.NameMax-len(suffix))], "") + suffix
}

// allowVisibleChange counts a change that everybody notices, and reports whether it is allowed.
func (r *Room) allowVisibleChange(now RealTime, m *member) bool {
	return m.changeBucket.Take(int64(now), changeRate, 1) == 0
}

// allowCrash counts a crash that a member causes by closing the tab, and reports whether it is allowed. If it is not, the
// relay's engine continues.
func (r *Room) allowCrash(m *member) bool {
	if m.isOwner {
		return true
	}
	return m.crashBucket.Take(int64(r.now), crashRate, 1) == 0
}

// forgetMember drops a member, with their answers to open questions. So nobody can vote again and again as a newcomer,
// and a question has no more answers than the room has members. Their results stay, with their name.
func (r *Room) forgetMember(m *member) {
	r.members = slices.DeleteFunc(r.members, func(other *member) bool { return other == m })
	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Open && q.isAnsweredBy(m) {
			q.removeAnswer(m)
			r.questions.changed = true
		}
	}
	if r.membersInResults()[m.number] {
		r.formerMembers = append(r.formerMembers, frame.MemberName{Member: m.number, Name: m.name})
	}
}

// hasSeat reports whether a member holds a seat, still runs a node, or is about to get a seat. A seat in an earlier run
// with more nodes also counts.
func (r *Room) hasSeat(m *member) bool {
	return slices.ContainsFunc(r.seats, func(s seat) bool { return s.holder == m || s.runningMember == m }) ||
		slices.ContainsFunc(r.pendingOps, func(op operation) bool { return op.newHolder == m }) ||
		slices.Contains(r.spareHolders, m)
}

// memberByNumber returns the member with that number, nil if there is none.
func (r *Room) memberByNumber(number uint32) *member {
	return find(r.members, func(m *member) bool { return m.number == number })
}

// memberByToken returns the member with that token, nil if there is none.
func (r *Room) memberByToken(token string) *member {
	hash := hashToken(token)
	return find(r.members, func(m *member) bool { return m.tokenHash == hash })
}

// find returns the first element for which match is true, or nil.
func find[T any](list []*T, match func(*T) bool) *T {
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i]
	}
	return nil
}

// cleanName returns a name without characters that cannot be seen, cut to frame.NameMax bytes.
func cleanName(s string) string {
	s = strings.Map(func(c rune) rune {
		switch {
		case c == utf8.RuneError || unicode.Is(unicode.Cf, c):
			return -1
		case unicode.IsControl(c) || unicode.IsSpace(c):
			return ' '
		}
		return c
	}, s)
	s = strings.Join(strings.Fields(s), " ")
	s = strings.ToValidUTF8(s[:min(len(s), frame.NameMax)], "")
	return strings.Clone(cmp.Or(strings.TrimSpace(s), defaultName)) // a substring would keep the whole text in memory
}
