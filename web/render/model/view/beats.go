package view

import (
	"sort"

	"parley/consensus"
)

// Beat is a moment at which the story of a run advances: a node changes its state or sends news, a client acts, or a
// fault occurs. Heartbeats, and retransmissions that cannot arrive, are not beats. Neither is a background flush:
// hurrying to it would skip the time in which a crash loses data.
type Beat struct {
	At        consensus.Time
	BusyUntil consensus.Time // when the messages of this beat and all earlier ones are due; at least At
}

// addBeat records a beat that is no earlier than the last one.
func (x *Index) addBeat(at, busyUntil consensus.Time) {
	last := &x.beats[len(x.beats)-1]
	busyUntil = max(busyUntil, last.BusyUntil)
	if at <= last.At {
		last.BusyUntil = busyUntil
		return
	}
	if lull, ok := lullBetween(*last, at); ok {
		x.lulls.add(lull)
	}
	x.beats = append(x.beats, Beat{at, busyUntil})
}

// addBlockBeat records the beat of the block that is being closed, if it has one.
func (x *Index) addBlockBeat(run *Run) {
	b := &x.block
	changesState := b.class > ClassRule && !b.onlyFlushes
	if changesState {
		x.addBeat(b.at, b.at)
	}
	// A node that only forwards, redirects or refuses continues the beat that is under way.
	at := b.at
	if last := x.beats[len(x.beats)-1]; !b.hasNotableRule && at <= last.BusyUntil {
		at = last.At
	}
	for _, id := range b.sendNumbers {
		if sent, _ := run.MessageEvents(id); sent >= 0 {
			e, st := run.Event(sent), run.headState
			isBetweenNodes := st.Node(e.Node) != nil && st.Node(e.Peer) != nil
			if changesState || !isBetweenNodes || !run.IsHeartbeat(id) && run.Cluster().CanSend(st, e.Node, e.Peer) {
				x.addBeat(at, e.Arrival())
			}
		}
	}
}

// BeatsAround returns the last beat up to time t, and the time of the next one. ok is false if the trace has no later
// beat. The start of a run counts as a beat.
func (run *Run) BeatsAround(t consensus.Time) (last Beat, next consensus.Time, ok bool) {
	beats := run.Index.beats
	i := sort.Search(len(beats), func(i int) bool { return beats[i].At > t })
	if i > 0 {
		last = beats[i-1]
	}
	if i == len(beats) {
		return last, 0, false
	}
	return last, beats[i].At, true
}

// lullMargin is how long before a beat a lull ends. The heartbeat that causes the beat, if any, is sent in that time.
const lullMargin = 20 * consensus.Millisecond

// lullBetween returns the quiet period between a beat and a later moment. ok is false if a Scale would not shorten it.
func lullBetween(last Beat, next consensus.Time) (lull period, ok bool) {
	lull = period{last.BusyUntil, next - lullMargin}
	return lull, lull.to-lull.from > quietWidth
}

// NewStoryScale returns a scale that shortens the periods in which none of the runs has a beat, heartbeats or not. It
// depends on nothing after seenUntil, and moves nothing before the last beat as seenUntil grows.
func NewStoryScale(seenUntil consensus.Time, runs ...*Run) Scale {
	common := quietPeriods(nil).scaleWith(period{0, seenUntil})
	for i, run := range runs {
		if own := run.storyScale(seenUntil); i == 0 {
			common = own
		} else {
			common = commonScale(common, own, quietWidth)
		}
	}
	return common
}

func (run *Run) storyScale(seenUntil consensus.Time) Scale {
	last, _, _ := run.BeatsAround(seenUntil)
	lulls := run.Index.lulls
	lulls = lulls[:sort.Search(len(lulls), func(i int) bool { return lulls[i].to > last.At })]
	if open, ok := lullBetween(last, seenUntil); ok {
		return lulls.scaleWith(open)
	}
	return Scale{ended: lulls}
}
