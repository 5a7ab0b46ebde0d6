//go:build wasip1

package main

import (
	"parley/consensus/hosting"
	"parley/server/limit"
	"parley/server/room"
)

// All rooms of a V8 isolate share one thread, and the clock does not advance while they compute. So their work is measured
// in effort, an estimate of its cost (room.Room.Effort). The maker of a room (the visitor who created it) is charged for
// its World, and each visitor for their own messages. So a guest who floods a room does not slow down its run.

var (
	// worldRate is how much effort the Worlds of a maker's rooms may spend. Beyond it, the Worlds wait.
	worldRate = limit.PerSecond(50_000, 200_000)
	// messageRate is how much effort a visitor's messages may cause. Beyond it, their connections are closed.
	messageRate = limit.PerSecond(50_000, 500_000)

	worldEffortByMaker, messageEffortBySender limit.Table
)

const (
	// messageEffort is what the runtime and room.mjs spend on each message.
	messageEffort = 20
	// unsolicitedEffort is added for a message that the room was not waiting for. So a visitor can send 500 of these a
	// second, which is half of what Cloudflare recommends for a Durable Object.
	unsolicitedEffort = 80
	// tabStepEffort is what a maker pays for a step that a tab has done. It is more than messageEffort, so the World
	// slows down before the messages of its tabs exceed messageRate.
	tabStepEffort = 2 * messageEffort
)

// effortAccount divides a room's effort between its maker and its visitors.
type effortAccount struct {
	worldEffort     int // the part of Room.Effort that the maker has paid for
	chargedTabSteps int
	chargeRecord    func(effort int) // charges the visitor who caused the next write to storage; may be nil
}

// throttle charges the maker for effort, and returns the time until which the World must wait (room.Config.Throttle).
func (r *hostedRoom) throttle(now room.RealTime, effort int) room.RealTime {
	tabSteps := r.Stats().TabSteps
	totalEffort := effort + tabStepEffort*(tabSteps-r.chargedTabSteps)
	wait := worldEffortByMaker.Spend(int64(now), r.maker, worldRate, totalEffort)
	r.worldEffort += effort
	r.chargedTabSteps = tabSteps
	r.chargeRecord = func(effort int) { worldEffortByMaker.Spend(int64(now), r.maker, worldRate, effort) }
	return now + room.RealTime(wait)
}

// receiveWithinRate passes a message to the room, and charges its sender. If the sender has exceeded messageRate, it
// closes the connection instead.
func (r *hostedRoom) receiveWithinRate(nowMs float64, peer uint32, message []byte) {
	now, sender := toRealTime(nowMs), r.VisitorOf(room.Peer(peer))
	if wait := messageEffortBySender.Take(int64(now), sender, messageRate, messageEffort); wait > 0 {
		closeConn(r, nowMs, peer, room.CloseTooBusy)
		return
	}
	effortBefore, worldEffortBefore, partsBefore := r.Effort(), r.worldEffort, r.Stats().EffectParts
	r.Receive(now, room.Peer(peer), message)
	worldEffort := r.worldEffort - worldEffortBefore
	chargeSender := func(effort int) { messageEffortBySender.Spend(int64(now), sender, messageRate, effort) }
	chargeSender(max(r.Effort()-effortBefore-worldEffort, 0))
	if wasSolicited := r.Stats().EffectParts != partsBefore; !wasSolicited {
		chargeSender(unsolicitedEffort)
	}
	// The sender also pays for storing the room, unless the message only let the World continue. The World may then have
	// applied the actions of other members, so the maker pays.
	if worldEffort == 0 || hosting.IsPageFrame(message) {
		r.chargeRecord = chargeSender
	}
}
