package room

import (
	"cmp"
	"errors"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/server/limit"
)

// member is a person in a room. A token identifies them when they come back.
type member struct {
	number         uint32
	name           string
	tokenHash      tokenHash
	conn           *conn // nil: not connected
	disconnectedAt RealTime
	everHeldNodes  consensus.NodeSet // late effects for one of these nodes are ignored, not punished
	visitor        Visitor           // of the last connection
	isOwner        bool              // may do everything

	watchOnly        bool // can only watch until the owner gives them a node, see ban
	missedQuestions  int  // how many questions they did not answer in time
	probationAnswers int  // answers that they have to give before the World waits for them again, see setMisses
	skipsQuestions   bool // they have sent frame.SkipQuestions, and have not answered since
	hasSecondChance  bool // set by an answer or a miss; cleared when the World waits in vain while they are excused

	requestBucket limit.Bucket
	changeBucket  limit.Bucket // changes that everybody sees, such as a new name
	partBucket    limit.Bucket // the frames of long effects
	crashBucket   limit.Bucket // crashes of their nodes, because the tab closed or came back
}

// These rates limit the requests of members. A person who joins again without their token is a new member. So there are
// also rates for all members from one address (a visitor), which are enough for thirty pupils.
var (
	// Requests of a guest, of an owner, and of all guests from one address.
	guestRequestRate   = limit.PerSecond(2, 100)
	ownerRequestRate   = limit.PerSecond(10, 500)
	visitorRequestRate = limit.PerSecond(20, 1000)
	// Refused requests, signs of life and outdated effects from one address.
	visitorIdleMessageRate = limit.PerSecond(50, 2000)
	// A node that crashes or starts because its tab closes or comes back. People reload pages, and may have several nodes.
	memberCrashRate = limit.Rate{Burst: 10, Every: int64(20 * Second)}
	// A new name, or a node that moves to another tab. The second rate also counts the crashes of all members from one
	// address.
	memberChangeRate  = limit.Rate{Burst: 3, Every: int64(20 * Second)}
	visitorChangeRate = limit.Rate{Burst: 60, Every: int64(4 * Second)}
	// Parts of effects that need several frames. A burst is enough for two steps with effects of the largest size.
	memberPartRate, visitorPartRate = limit.PerSecond(32, 270), limit.PerSecond(128, 1000)
	// Newcomers from one address.
	visitorJoinRate = limit.Rate{Burst: 120, Every: int64(2 * Second)}
	// The KiB of long records that the guests from one address make the room write. The burst lets thirty of them join
	// and take a node.
	visitorWriteRate = limit.PerSecond(512, 256<<10)
	// The bytes of long commands of the guests from one address. Each node keeps a copy of them.
	visitorCommandRate = limit.PerSecond(16, 32<<10)
)

// freeRecordBytes is the part of a record that does not count against visitorWriteRate. A lesson needs less.
const freeRecordBytes = 256 << 10

// freeCommandBytes is the part of a command that does not count against visitorCommandRate.
const freeCommandBytes = 64

// allowGuestCommand counts the bytes of a command, and reports whether it is allowed. The memory of a room counts
// against its maker, and the largest room sleeps first. So a stranger must not be able to make a class's room large.
func (r *Room) allowGuestCommand(m *member, command string) bool {
	if len(command) <= freeCommandBytes || m.visitor == 0 || r.isOwnerAddress(m.visitor) {
		return true
	}
	return r.guestCommands.Take(int64(r.now), m.visitor, visitorCommandRate, len(command)-freeCommandBytes) == 0
}

// allowGuestWrite counts a request or a Hello as one write of the room, and reports whether it is allowed.
// After many long records the relay lets the room rest, and everybody would notice that.
func (r *Room) allowGuestWrite(from Visitor) bool {
	if r.recordBytes <= freeRecordBytes || from == 0 || r.isOwnerAddress(from) {
		return true
	}
	return r.guestWrites.Take(int64(r.now), from, visitorWriteRate, (r.recordBytes-freeRecordBytes)>>10) == 0
}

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
	var allowed bool
	if m.isOwner {
		allowed = m.requestBucket.Take(int64(now), ownerRequestRate, cost) == 0
	} else {
		allowed = r.takeTokens(now, m, &m.requestBucket, guestRequestRate, &r.requestBuckets, visitorRequestRate, cost) &&
			r.allowGuestWrite(m.visitor)
	}
	if !allowed {
		return errors.New("you have asked for much in a short time: wait a few seconds")
	}
	return nil
}

// takeTokens takes cost from a member's own bucket and from that of their address. It takes nothing and returns
// false unless both have enough.
func (r *Room) takeTokens(
	now RealTime, m *member, bucket *limit.Bucket, rate limit.Rate, shared *limit.Table, sharedRate limit.Rate, cost int,
) bool {
	if bucket.Take(int64(now), rate, cost) != 0 {
		return false
	}
	if m.visitor != 0 && shared.Take(int64(now), m.visitor, sharedRate, cost) != 0 {
		bucket.Refund(rate, cost)
		return false
	}
	return true
}

func (r *Room) renameMember(now RealTime, m *member, name string) error {
	if name = cleanName(name); name == m.name {
		return nil
	}
	if !r.allowVisibleChange(now, m) {
		return errors.New("you have changed your name several times: try again in 20 s")
	}
	m.name = name
	return nil
}

// isExcused reports whether the World continues without waiting for the member's answers.
func (m *member) isExcused() bool { return m.probationAnswers > 0 || m.watchOnly }

// takesQuestions reports whether a member can and wants to answer. The page on a projector does not.
func (m *member) takesQuestions() bool { return !m.watchOnly && !m.skipsQuestions }

// allowVisibleChange counts a change that everybody notices, and reports whether it is allowed.
func (r *Room) allowVisibleChange(now RealTime, m *member) bool {
	return r.takeTokens(now, m, &m.changeBucket, memberChangeRate, &r.changeBuckets, visitorChangeRate, 1)
}

// allowCrash counts a crash and a start of a node that a member causes by closing the tab or by coming back, and reports
// whether it is allowed. If it is not, the relay runs the node from now on, without a crash.
func (r *Room) allowCrash(m *member) bool {
	if m.isOwner {
		return true
	}
	if r.isRecordingNearlyFull() {
		return false
	}
	return r.takeTokens(r.now, m, &m.crashBucket, memberCrashRate, &r.changeBuckets, visitorChangeRate, 1)
}

// makeSpaceForMember reports whether a newcomer can become a member. If the room is full, it removes an absent member.
func (r *Room) makeSpaceForMember(visitor Visitor) bool {
	if len(r.members) < min(r.config.Limits.Members, frame.MembersMax) {
		return true
	}
	victim := r.replaceableMember(visitor)
	if victim != nil {
		r.forgetMember(victim)
	}
	return victim != nil
}

// forgetMember drops a member, with their answers to open questions. So nobody can vote again and again as a newcomer,
// and a question has no more answers than the room has members.
func (r *Room) forgetMember(m *member) {
	r.members = slices.DeleteFunc(r.members, func(other *member) bool { return other == m })
	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Open && q.isAnsweredBy(m) {
			q.removeAnswer(m)
			r.questions.changed = true
		}
	}
}

// replaceableMember returns a guest who is gone and holds no seat, or nil. It prefers guests from the newcomer's address,
// and then the guest who left first.
func (r *Room) replaceableMember(newcomer Visitor) *member {
	isPreferred := func(a, b *member) bool {
		aSharesAddress, bSharesAddress := a.visitor == newcomer, b.visitor == newcomer
		if aSharesAddress != bSharesAddress {
			return aSharesAddress
		}
		return a.disconnectedAt < b.disconnectedAt
	}
	var best *member
	for _, m := range r.members {
		if m.conn != nil || m.isOwner || r.hasSeat(m) {
			continue
		}
		if best == nil || isPreferred(m, best) {
			best = m
		}
	}
	return best
}

// isOwnerAddress reports whether an address is that of an owner. A class in a school shares it with its teacher.
func (r *Room) isOwnerAddress(visitor Visitor) bool {
	return visitor != 0 && slices.ContainsFunc(r.members, func(m *member) bool { return m.isOwner && m.visitor == visitor })
}

// evictStranger removes the newest guest who has no seat and does not share an owner's address. It reports whether
// there was one. So strangers who fill a room cannot keep out its owners or their class.
func (r *Room) evictStranger() bool {
	for _, m := range slices.Backward(r.members) {
		if m.isOwner || m.conn == nil || r.hasSeat(m) || r.isOwnerAddress(m.visitor) {
			continue
		}
		r.closeConn(m.conn, closeTryAgainLater, "this room is full")
		r.forgetMember(m)
		return true
	}
	return false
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
