package room

import (
	"parley/consensus/frame"
	"parley/consensus/hosting"
)

// When a computer falls asleep or loses its network, its socket may stay open. So each tab sends a ping every
// Limits.Ping. If nothing has come from a tab for Limits.Silence, the room closes the connection with CloseIdle, as if
// it had broken. The same tab may come back. Meanwhile the relay's engine continues without it (catchup.go).
//
// A relay may answer pings without calling Pinged: on Cloudflare a ping does not wake the room. So before the room
// closes a connection, it asks the relay when the last ping came (Out.QueryPing). Pings that the relay reports count
// as frames (Limits.Frames).
//
// A room in which nothing happens (paused, in its lobby, or over) does not wake up to look for
// silent tabs, since nobody waits for them. It looks when something else wakes it.

// pingQueryWithin is how long a relay has to answer Out.QueryPing.
const pingQueryWithin = Second

// Pinged is called when a ping came from a connection, now or at an earlier moment. A relay calls it for
// each ping, or for the last one when it is asked.
func (r *Room) Pinged(now Moment, p Peer, at Moment) {
	r.now = now
	if c := r.peers[p]; c != nil && !r.ended && r.withinRate(now, c, len(hosting.Ping)) {
		c.noteAlive(min(at, now))
	}
	r.update(now)
}

// noteAlive notes that something has come from a connection.
func (c *conn) noteAlive(at Moment) {
	if at > c.lastHeard {
		c.lastHeard, c.pingQueried = at, 0
	}
}

// closeSilent closes the connections that have been silent for too long.
func (r *Room) closeSilent(now Moment) {
	for i := 0; i < len(r.conns); i++ {
		c := r.conns[i]
		switch {
		case c.member == nil || now < c.lastHeard+r.config.Limits.Silence:
		case c.pingQueried == 0:
			c.pingQueried = now
			r.outs = append(r.outs, Out{Peer: c.peer, QueryPing: true})
		case now >= c.pingQueried+pingQueryWithin:
			r.removeConn(now, c, false)
			r.sendClose(c, hosting.CloseIdle, "nothing was heard of this tab for too long")
			i = -1 // the list has changed
		}
	}
}

// addSilenceDeadlines adds the moments at which closeSilent has to be called.
func (r *Room) addSilenceDeadlines(next *earliest) {
	active := r.state == frame.Playing && !r.runIsOver() && (r.work != nil || !r.world.Idle())
	for _, c := range r.conns {
		switch {
		case c.member == nil:
		case c.pingQueried != 0:
			next.add(c.pingQueried + pingQueryWithin)
		case active:
			next.add(c.lastHeard + r.config.Limits.Silence)
		}
	}
}
