package room

import (
	"slices"

	"parley/live/frame"
)

// A question counts as missed only for a member who could have answered it. An open socket does not prove that: a phone
// that has lost its network looks connected until Limits.SilenceTimeout. Pings are too rare to tell, and on Cloudflare
// they do not reach the room. So during a countdown, the room probes the tabs of those who have not answered yet.

// presenceTimeout is how long a tab may take to reply to such a probe.
const presenceTimeout = 3 * Second

// lastProbeLead is how long before the end of a countdown the room probes for the last time. A tab has at least half
// of that time to reply.
const lastProbeLead = Second

// probeIfSilent asks a tab for a sign of life, if its member is about to miss a question.
func (r *Room) probeIfSilent(c *conn) {
	if c.isProbeOverdue(r.now) { // the connection is not stored, so a restart would forget its silence
		r.markAbsent(c.member)
	}

	mayMiss := func(q question) bool {
		return q.Open && slices.Contains(q.Present, c.member.number) && !q.isAnsweredBy(c.member)
	}
	if c.probedAt == 0 && r.questions.deadline != 0 && slices.ContainsFunc(r.questions.list, mayMiss) {
		c.probedAt = r.now
		r.sendFrame(c, frame.Append(nil, 0, frame.Probe{}))
	}
}

// noteHeard is called for each frame of a member's tab. Any frame counts as the reply to a probe.
func (r *Room) noteHeard(c *conn) {
	if c.probedAt == 0 {
		return
	}
	if c.isProbeOverdue(r.now) {
		r.markAbsent(c.member)
	}
	c.probedAt = 0

	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Open && !slices.Contains(q.Heard, c.member.number) {
			q.Heard = append(q.Heard, c.member.number)
		}
	}
}

func (c *conn) isProbeOverdue(now RealTime) bool {
	return c.probedAt != 0 && now > c.probedAt+presenceTimeout
}

// markAbsent records that a member has lost a part of the countdown.
func (r *Room) markAbsent(m *member) {
	for i := range r.questions.list {
		q := &r.questions.list[i]
		if at := slices.Index(q.Present, m.number); at >= 0 {
			q.Present, r.dirty = slices.Delete(q.Present, at, at+1), true
		}
	}
}

// markLatecomersAbsent handles the members who are not back soon after a restart of the relay, while the countdown runs.
// No disconnection has marked them.
func (r *Room) markLatecomersAbsent() {
	if r.unattended || r.state == frame.Paused {
		return
	}
	for _, m := range r.members {
		if m.conn == nil && r.now > m.disconnectedAt+presenceTimeout {
			r.markAbsent(m)
		}
	}
}

// missedBy returns the numbers of the members who had their whole countdown for a question, and have not answered.
// A question that closes early counts against nobody. The short countdown of an excused member counts only if they have let
// one run out before: they may be excused because they were offline, or because an owner cut the last question short.
func (r *Room) missedBy(q *question) []uint32 {
	return slices.DeleteFunc(r.idleMembers(q), func(number uint32) bool {
		m := r.memberByNumber(number)
		return m.isExcused && !m.wasIdle
	})
}

// idleMembers returns the numbers of the members who were reachable until their countdown for a question ran out.
func (r *Room) idleMembers(q *question) []uint32 {
	return slices.DeleteFunc(r.silentMembers(q), func(number uint32) bool {
		m := r.memberByNumber(number)
		deadline := r.questions.deadline
		if m.isExcused && r.questions.excusedDeadline != 0 {
			deadline = min(deadline, r.questions.excusedDeadline)
		}
		isUnheard := m.conn.probedAt != 0 && r.now > m.conn.probedAt+lastProbeLead/2
		wasReachable := slices.Contains(q.Present, number) && slices.Contains(q.Heard, number) && !isUnheard
		return r.now < deadline || !wasReachable
	})
}
