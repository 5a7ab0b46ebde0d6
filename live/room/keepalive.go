package room

import (
	"parley/live/frame"
)

// When a computer falls asleep or loses its network, its socket may stay open. So each tab sends a ping every
// Limits.PingInterval. If nothing has come from a tab for Limits.SilenceTimeout, the room closes the connection with
// CloseIdle, and no node crashes. The same tab may come back. Meanwhile the relay's engine continues without it (catchup.go).
//
// A relay may reply to pings without calling Pinged: on Cloudflare a ping does not wake the room. So before the room
// closes a connection, it asks the relay when the last ping came (Out.QueryPing). Pings that the relay reports count
// as frames (Limits.FramesPerSecond).
//
// A room in which nothing happens (paused, in its lobby, waiting for an owner, or over) does not wake up to check for
// silent tabs, since nobody waits for them. It checks when something else wakes it.

// pingQueryTimeout is how long a relay has to reply to Out.QueryPing.
const pingQueryTimeout = Second

// Pinged is called when a ping came from a connection, now or earlier. A relay calls it for
// each ping, or for the last one when it is asked and before Disconnect.
func (r *Room) Pinged(now RealTime, p Peer, pingedAt RealTime) {
	r.advanceClock(now)
	if c := r.connByPeer[p]; c != nil && !r.endedByOwner {
		if accepted := r.chargeMessage(now, c, len(frame.Ping)); accepted {
			c.noteAlive(min(pingedAt, now))
		}
	}
	r.update(now)
}

// noteAlive stores that a message or a ping was received at the given time.
func (c *conn) noteAlive(at RealTime) {
	if at > c.lastReceivedAt {
		c.lastReceivedAt, c.pingQueriedAt = at, 0
	}
}

// closeSilentConns closes the connections that have been silent for too long.
func (r *Room) closeSilentConns(now RealTime) {
	for i := 0; i < len(r.conns); i++ {
		c := r.conns[i]
		switch {
		case c.member == nil || now < c.lastReceivedAt+r.config.Limits.SilenceTimeout:
		case c.pingQueriedAt == 0:
			c.pingQueriedAt = now
			r.outs = append(r.outs, Out{Peer: c.peer, QueryPing: true})
		case now >= c.pingQueriedAt+pingQueryTimeout:
			r.removeConn(now, c, Dropped)
			r.sendClose(c, frame.CloseIdle, "this tab was silent for too long")
			i = -1 // the list has changed: begin again
		}
	}
}

// addSilenceDeadlines adds the times at which closeSilentConns has to be called.
func (r *Room) addSilenceDeadlines(next *earliestTime) {
	isPlaying := r.state == frame.Playing && !r.runIsOver() && !r.questions.awaitsOwner
	isAdvancing := isPlaying && (r.currentWork != nil || !r.world.Idle())
	for _, c := range r.conns {
		switch {
		case c.member == nil:
		case c.pingQueriedAt != 0:
			next.add(c.pingQueriedAt + pingQueryTimeout)
		case isAdvancing:
			next.add(c.lastReceivedAt + r.config.Limits.SilenceTimeout)
		}
	}
}
