//go:build wasip1

package main

import (
	"parley/consensus/hosting"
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
	// unaskedEffort is added for a message that the room has not asked for. So a visitor can send 500 of these a second,
	// which is half of what Cloudflare recommends for an object.
	unaskedEffort = 80
	// tabStepEffort is what a maker pays for a step that a tab has done. It is more than messageEffort, so the World
	// slows down before the effects of its tabs reach messageRate.
	tabStepEffort = 2 * messageEffort
)

// costs is what a room needs to divide its effort between its maker and its visitors.
type costs struct {
	worldEffort     int // the part of Room.Effort that the maker has paid for
	chargedTabSteps int
	chargeRecord    func(effort int) // charges whoever has caused the next record; nil: nobody
}

// throttle is room.Config.Throttle.
func (r *hostedRoom) throttle(now room.RealTime, effort int) room.RealTime {
	tabSteps := r.Stats().TabSteps
	debt := worldEfforts.Spend(int64(now), r.maker, worldRate, effort+tabStepEffort*(tabSteps-r.chargedTabSteps))
	r.worldEffort += effort
	r.chargedTabSteps = tabSteps
	r.chargeRecord = func(effort int) { worldEfforts.Spend(int64(now), r.maker, worldRate, effort) }
	return now + room.RealTime(debt)
}

// receiveWithinRate passes a message to the room, and charges its sender. If they are beyond messageRate, it closes their
// connection instead.
func (r *hostedRoom) receiveWithinRate(nowMs float64, peer uint32, message []byte) {
	now, sender := toRealTime(nowMs), r.VisitorOf(room.Peer(peer))
	if wait := messageEfforts.Take(int64(now), sender, messageRate, messageEffort); wait > 0 {
		closeConn(r, nowMs, peer, room.CloseTooBusy)
		return
	}
	effortBefore, worldEffortBefore, partsBefore := r.Effort(), r.worldEffort, r.Stats().EffectParts
	r.Receive(now, room.Peer(peer), message)
	worldEffort := r.worldEffort - worldEffortBefore
	chargeSender := func(effort int) { messageEfforts.Spend(int64(now), sender, messageRate, effort) }
	chargeSender(max(r.Effort()-effortBefore-worldEffort, 0))
	if r.Stats().EffectParts == partsBefore {
		chargeSender(unaskedEffort)
	}
	// The effects of a tab let the World continue, which may then do the actions of others. The maker pays for that record.
	if worldEffort == 0 || hosting.IsPageFrame(message) {
		r.chargeRecord = chargeSender
	}
}
