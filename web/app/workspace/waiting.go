package workspace

import (
	"slices"

	"parley/consensus"
	"parley/web/app/player"
	"parley/web/texts"
)

// requestsMax is the number of requests that can wait for a client.
const requestsMax = 99

// requestQueue holds the requests that wait for an idle client.
type requestQueue struct {
	waiting   []*waitingRequest // the oldest is first
	notBefore consensus.Time    // no request is sent before this moment, so that looking at the past does not fork the run
}

// A waitingRequest is identified by its address.
type waitingRequest struct {
	send func() // lets a client send it
}

// Clear drops the requests that wait.
func (r *Requests) Clear() { r.queue = requestQueue{} }

// sendWhenIdle queues a request until a client is idle. It sends at once if a client is idle already, or if the
// request cannot be queued. Call it in the turn of a click: a request that is queued here holds up no later click.
func (r *Requests) sendWhenIdle(command func(client consensus.NodeID) string, node consensus.NodeID) {
	w := r.ws
	send := func() { r.sendFromIdleClient(command, node) }
	canQueue := w.Traits().CanEdit && len(w.Side().State().Clients) > 0 && len(r.queue.waiting) != requestsMax
	if !canQueue || r.hasIdleClient() && w.IsSettled() { // in a lesson, the previous click may still take that client
		send()
		return
	}
	r.queue.waiting = append(r.queue.waiting, &waitingRequest{send})
	r.queue.notBefore = w.Player.T()
	w.Popover.Close()
	w.Playback.ResumeUnlessHeld() // no client becomes idle while time stands still
	if len(r.queue.waiting) == 1 && !r.hasIdleClient() {
		w.Player.Notify(player.Notice{Kind: player.NoticeInfo, Text: texts.Get("notice.request-waits")})
	}
}

// WaitingCount returns how many requests wait for an idle client.
func (r *Requests) WaitingCount() int { return len(r.queue.waiting) }

// sendQueued sends the request that has waited longest as soon as a client is idle.
func (r *Requests) sendQueued() {
	w := r.ws
	isDue := len(r.queue.waiting) > 0 && w.Player.T() >= r.queue.notBefore
	if isDue && w.IsSettled() && r.hasIdleClient() {
		next, popover := r.queue.waiting[0], w.Popover
		r.queue.waiting = r.queue.waiting[1:]
		next.send()
		w.Popover.restore(popover) // send closes it, but the visitor may be using a menu
		r.queue.notBefore = w.Player.T()
	}
}

// saveQueue returns the queue for a version in the history. It is empty if a request is due and a client is idle: that
// client would take it as soon as Undo has restored the version, and so add an action.
func (r *Requests) saveQueue() requestQueue {
	if r.WaitingCount() == 0 || r.ws.Player.T() >= r.queue.notBefore && r.hasIdleClient() {
		return requestQueue{}
	}
	return r.queue.clone()
}

func (q requestQueue) clone() requestQueue { return requestQueue{slices.Clone(q.waiting), q.notBefore} }

// cancelLast drops the latest request that waits, unless it is in an earlier queue too. It reports whether it did.
func (r *Requests) cancelLast(earlier requestQueue) bool {
	last := r.WaitingCount() - 1
	if last < 0 || slices.Contains(earlier.waiting, r.queue.waiting[last]) {
		return false
	}

	r.queue.waiting = r.queue.waiting[:last]
	if last == 0 {
		r.ws.Player.DropNotices(player.NoticeInfo) // it says that a request waits
	}
	return true
}
