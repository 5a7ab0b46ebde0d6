package room

import "parley/server/limit"

// A tab that joins has to download the trace so far. That can be megabytes, and a stranger can join again and again. So
// all downloads of a room share one rate, and the addresses take turns. Tabs with the address of an owner do not wait,
// and neither does a tab that has caught up.

// downloads shares downloadRate between addresses, by start-time fair queueing (Goyal, Vin and Cheng, 1996).
type downloads struct {
	bucket limit.Bucket
	clock  int64       // virtual; it advances by the lead of the address that is served
	leads  limit.Table // how far each address is ahead of clock
}

// downloadRate is the effort that a room spends on downloads. It stands for 200 MiB at once, and then 5 MiB a second.
var downloadRate = limit.PerSecond(2500, 100<<10)

// serveDownloads sends the next pieces of the trace to tabs that have joined. It stops when Effort reaches effortEnd.
func (r *Room) serveDownloads(now RealTime, effortEnd int) {
	d := &r.downloads
	for r.Effort() < effortEnd && d.wait(now) == 0 {
		c, lead := r.nextDownload()
		if c == nil {
			return
		}
		effortBefore := r.Effort()
		r.sendTrace(c)
		c.isDownloading = c.awaitsDrain
		effort := r.Effort() - effortBefore
		d.bucket.Spend(int64(now), downloadRate, effort)
		d.clock += lead
		d.leads.Spend(d.clock, c.visitor, downloadRate, effort)
	}
}

// wait returns how long it takes until downloadRate allows the next piece.
func (d *downloads) wait(now RealTime) RealTime {
	return RealTime(d.bucket.Take(int64(now), downloadRate, 0))
}

// nextDownload returns the connection that gets the next piece, or nil, and the lead of its address. Among equal leads,
// the tab that lacks least goes first.
func (r *Room) nextDownload() (next *conn, leastLead int64) {
	for _, c := range r.conns {
		if !c.isDownloading || c.awaitsDrain {
			continue
		}
		lead := r.downloads.leads.TimeUntilFull(r.downloads.clock, c.visitor)
		if next == nil || lead < leastLead || lead == leastLead && c.eventsSent > next.eventsSent {
			next, leastLead = c, lead
		}
	}
	return next, leastLead
}
