//go:build wasip1

package main

import (
	"parley/server/limit"
	"parley/server/room"
)

// All rooms of an isolate share one thread, and its clock stands still while they work. So their work is limited by its
// effort (room.Room.Effort). The maker of a room pays for its World, and each visitor pays for their own messages. So a
// guest who floods a room does not slow down its run.

var (
	// worldRate is how much effort the Worlds of a maker's rooms may spend. Beyond it, they wait.
	worldRate = limit.PerSecond(50_000, 200_000)
	// messageRate is how much effort a visitor's messages may cause. Beyond it, their connections are closed.
	messageRate = limit.PerSecond(50_000, 500_000)

	worldEfforts, messageEfforts limit.Table
)

const (
	// messageEffort is what the runtime and room.mjs spend on each message.
	messageEffort = 20
	// tabStepEffort is what a maker pays for a step that a tab has done. It is more than messageEffort, so the World
	// slows down before the answers of its tabs reach messageRate.
	tabStepEffort = 2 * messageEffort
)

// costs is what a room needs to divide its effort between its maker and its visitors.
type costs struct {
	worldEffort     int // the part of Room.Effort that the maker has paid for
	chargedTabSteps int

	// The message that was received since the last record. lastSender is 0 if there is none.
	lastSender limit.Visitor
	lastSentAt room.Moment
}

// throttle is room.Config.Throttle.
func (r *hostedRoom) throttle(now room.Moment, effort int) room.Moment {
	tabSteps := r.Stats().TabSteps
	worldEfforts.Spend(int64(now), r.maker, worldRate, effort+tabStepEffort*(tabSteps-r.chargedTabSteps))
	r.worldEffort += effort
	r.chargedTabSteps = tabSteps
	return now + room.Moment(worldEfforts.Take(int64(now), r.maker, worldRate, 0))
}

// receiveWithinRate passes a message to the room, and charges its sender. If they are beyond messageRate, it closes their
// connection instead.
func (r *hostedRoom) receiveWithinRate(nowMs float64, peer uint32, message []byte) {
	now, sender := toMoment(nowMs), r.VisitorOf(room.Peer(peer))
	if wait := messageEfforts.Take(int64(now), sender, messageRate, messageEffort); wait > 0 {
		closeConn(r, nowMs, peer, room.CloseTooBusy)
		return
	}
	before := r.Effort() - r.worldEffort
	r.Receive(now, room.Peer(peer), message)
	messageEfforts.Spend(int64(now), sender, messageRate, max(r.Effort()-r.worldEffort-before, 0))
	r.lastSender, r.lastSentAt = sender, now
}

// chargeRecord charges the sender of the last message for the record that follows from it.
func (r *hostedRoom) chargeRecord(recordBytes int) {
	if r.lastSender != 0 {
		messageEfforts.Spend(int64(r.lastSentAt), r.lastSender, messageRate, recordBytes/room.BytesPerEffort)
		r.lastSender = 0
	}
}
