package room

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/guest"
	"parley/consensus/hosting"
	"parley/consensus/phrase"
	"parley/consensus/sim"
	"parley/consensus/trace"
	"parley/server/limit"
)

// This file has the limits for own engines. An engine that exceeds one of them crashes, and the other nodes continue.

const (
	ownStepBytesMax = 256 << 10 // the encoded effects of one step
	ownDiskBytesMax = 1 << 20   // the disk of one node
)

// ownStepUsageMax is the most that one step may use of a run. A node's share is checked before its step, so a larger step
// could take the shares of the others.
var ownStepUsageMax = usage{Bytes: ownRunBytesMax / 16, Events: 1 << 15}

// The bytes that all nodes of a run may use together, see usage. Limits.Events bounds their events.
const (
	tapeBytesMax   = 2 << 20
	ownRunBytesMax = 64 << 20
)

const (
	// bytesPerMessageCost is how many bytes of a message count as another message.
	bytesPerMessageCost = 1 << 10
	// bytesPerLogIndex is the memory that the checks or a page need for each index of a log.
	bytesPerLogIndex = 32
)

// Rates in virtual time. Each step needs a round trip to a tab, so an engine with a very short timer or a flood of
// messages would stop virtual time for the whole room.
var (
	ownTimerRate   = limit.Rate{Burst: 100, Every: int64(consensus.Millisecond / 2)}
	ownMessageRate = limit.Rate{Burst: 1000, Every: int64(consensus.Millisecond / 10)}
)

var errShareExhausted = errors.New("the engine has used up its share of this run: begin the run again")

// usage is what a node has used of a run.
type usage struct {
	Tape   int // bytes of the tape
	Bytes  int // bytes of effects, messages and failures, and bytesPerLogIndex for each new index of its log
	Events int
}

// allowance counts what an own engine has used so far. The exported fields are stored.
type allowance struct {
	Used      usage
	LastIndex uint32 // the last index of its log
	Longest   uint32 // the highest LastIndex so far

	timerBucket, messageBucket limit.Bucket
}

// checkOwnEffects decodes the effects that a tab has sent for the current work, and checks them against the limits.
// After an error the node crashes.
func (r *Room) checkOwnEffects(s *seat, encoded []byte) (*consensus.Effects, error) {
	if len(encoded) == 0 || len(encoded) > ownStepBytesMax {
		return nil, phrase.Errorf("in a room, a step writes and sends at most {1} KiB, and about 1 MiB a second",
			ownStepBytesMax>>10)
	}
	fx, err := hosting.DecodeEffects(encoded)
	if err != nil {
		return nil, guest.ErrImpossible
	}
	if err := guest.AdmitRemote(fx, s.node, r.script.Setup.Nodes); err != nil {
		return nil, err
	}
	if err := r.checkUsage(s, fx); err != nil {
		return nil, err
	}
	if err := s.ownEngine.Allowance.chargeRates(r.currentWork, fx); err != nil {
		return nil, err
	}
	return fx, nil
}

// checkUsage returns an error if a step is too large, or if the node has no space left in the run or on its disk.
func (r *Room) checkUsage(s *seat, fx *consensus.Effects) error {
	spent := &s.ownEngine.Allowance
	step := allowance{LastIndex: spent.LastIndex} // counts this step alone
	const tapeBytes = 0                           // the step is not on the tape yet
	step.charge(fx, tapeBytes)
	switch {
	case step.Used.Bytes > ownStepUsageMax.Bytes || step.Used.Events > ownStepUsageMax.Events:
		return guest.ErrImpossible
	case !r.hasShareLeft(spent.Used):
		return errShareExhausted
	case len(fx.Write) > 0 && !fx.Replace && r.world.DiskSize(s.node)+len(fx.Write) > ownDiskBytesMax:
		return phrase.Errorf("in a room, a disk holds at most {1} KiB", ownDiskBytesMax>>10)
	}
	return nil
}

// chargeRates counts the timer and the messages of a step, and returns an error if one of their rates is exceeded.
func (a *allowance) chargeRates(w *sim.Work, fx *consensus.Effects) error {
	now := int64(w.At)
	if w.Input.Kind == consensus.InputTimer {
		if wait := a.timerBucket.Take(now, ownTimerRate, 1); wait != 0 {
			return errors.New("the timers of the engine expire too often: in a room, wait at least a millisecond")
		}
	}
	if wait := a.messageBucket.Take(now, ownMessageRate, messageCost(&w.Input, fx)); wait != 0 {
		return errors.New("the engine sends too many messages: in a room, about ten in a millisecond")
	}
	return nil
}

// messageCost returns how many messages a step counts for. One short reply is free, so that the victim of a flood does
// not crash.
func messageCost(in *consensus.Input, fx *consensus.Effects) (cost int) {
	for i := range fx.Messages {
		cost += 1 + len(fx.Messages[i].Data)/bytesPerMessageCost
	}
	for i := range fx.Replies {
		cost += 1 + len(fx.Replies[i].Result)/bytesPerMessageCost
	}
	isReply := func(m consensus.Message) bool { return m.To == in.Message.From }
	if in.Kind == consensus.InputMessage && slices.ContainsFunc(fx.Messages, isReply) {
		cost--
	}
	return cost
}

// hasShareLeft reports whether a node may take another step. The node's usage must be less than what remains of the run's
// limits. So one node can take half of a run, and equally busy nodes share it evenly. While the World holds more than a
// quarter of the room's memory, only nodes that have used at most the average may continue.
func (r *Room) hasShareLeft(used usage) bool {
	totalBytes := 0
	for i := range r.seats {
		totalBytes += r.seats[i].ownEngine.Allowance.Used.Bytes
	}
	if r.world.HeldBytes() > r.config.Limits.MemoryBytes/4 && used.Bytes > totalBytes/len(r.seats) {
		return false
	}
	remaining := usage{
		Tape:   tapeBytesMax - r.tape.deflated.Len(),
		Bytes:  ownRunBytesMax - totalBytes,
		Events: r.config.Limits.Events - r.world.EventCount(),
	}
	remaining.Events = min(remaining.Events, (r.config.Limits.MemoryBytes-r.memoryBytes())/trace.EventSize)
	return used.Tape < remaining.Tape && used.Bytes < remaining.Bytes && used.Events < remaining.Events
}

// charge adds a step to the usage. The step has made the tape grow by tapeBytes.
func (a *allowance) charge(fx *consensus.Effects, tapeBytes int) {
	a.Used.Tape += tapeBytes
	a.Used.Bytes += sim.BytesOfStep(&consensus.Input{}, fx)
	if fx.Failure.Kind == consensus.Trapped {
		a.Used.Bytes += consensus.FailureTextMax // as the World counts it
	}
	a.Used.Events += 1 + len(fx.Notes) + len(fx.Timers) + len(fx.Messages) + len(fx.Replies)
	for _, n := range fx.Notes {
		switch n.Kind {
		case consensus.NoteEntry, consensus.NoteCompact:
			last := max(a.LastIndex, n.A)
			a.Used.Bytes += bytesPerLogIndex * int(last-a.LastIndex)
			a.LastIndex, a.Longest = last, max(a.Longest, last)
		case consensus.NoteTruncate:
			a.LastIndex = min(a.LastIndex, n.A-1)
		}
	}
}

// ownEngineMemory estimates the additional bytes that a run of own engines takes: the tape with its copy in a record,
// and the logs that the checks keep.
func (r *Room) ownEngineMemory() int {
	size := compressorBytes + 2*r.tape.deflated.Cap()
	for i := range r.seats {
		size += 2 * bytesPerLogIndex * int(r.seats[i].ownEngine.Allowance.Longest)
	}
	return size
}
