package linearizability

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/spec"
)

// orderingStepsMax bounds the commands that isPossible tries, not counting those that overwrite.
const orderingStepsMax = 512

// report classifies a wrong response and adds it to the verdict. missed are the finished commands whose effect or result
// is known to be newer than the response, the most relevant first.
func (c *Checker) report(a Anomaly, o *op, missed []*op) {
	isPossible, isDecided := true, true
	if len(missed) == 0 {
		isPossible, isDecided = c.isPossible(o)
	}

	own := slices.IndexFunc(missed, func(m *op) bool { return m.client == o.client })
	earlier := slices.IndexFunc(missed, func(m *op) bool { return m.endedAt < o.beganAt })
	switch lost := findLostWrite(o, missed); {
	case isDecided && !isPossible:
		a.Kind = spec.InventedValue
	case lost != nil:
		a.Kind, a.Missed = spec.LostWrite, lost.endEvent
	case own >= 0:
		a.Kind, a.Missed = spec.SessionOrder, missed[own].endEvent
	case earlier >= 0 && o.isRead:
		a.Kind, a.Missed = spec.StaleRead, missed[earlier].endEvent
	default:
		a.Kind = spec.NotLinearizable
	}

	a.ResponseEvent = o.endEvent
	a.IsLocal = o.isLocal
	// A response that may be invented is not allowed either.
	a.IsAllowed = isPossible && o.permitted&a.Kind != 0

	c.Anomalies = append(c.Anomalies, a)
	if a.IsViolation() {
		c.violationCount++
	}
}

// findLostWrite returns a missed write that was on no node when o ended, although no later write had replaced it, or nil.
func findLostWrite(o *op, missed []*op) *op {
	if !slices.ContainsFunc(missed, func(w *op) bool { return w.isGone(o.endedAt) }) {
		return nil
	}
	replacedUntil := 0 // a write that began before this may precede one that is still stored
	for _, w := range o.rivals() {
		// A register drops a value in the normal course of things, so any write may have replaced it. A log does not.
		if w.isStored(o.endedAt) && (w.isForRegister || w.overwrites && slices.Contains(missed, w)) {
			replacedUntil = max(replacedUntil, w.latestEffect(o.endedAt))
		}
	}
	for _, w := range missed {
		if w.isGone(o.endedAt) && w.beganAt > replacedUntil {
			return w
		}
	}
	return nil
}

// latestEffect returns the last moment at which the command can take effect, as far as clients know at the given one.
func (o *op) latestEffect(at int) int {
	if o.hasResult && o.endedAt < at {
		return o.endedAt
	}
	return math.MaxInt
}

// rivals returns the other commands for the same part that began before o ended, the latest first.
func (o *op) rivals() (ops []*op) {
	for _, s := range slices.Backward(o.part.steps) {
		if s.kind == stepBegin && s.op != o && s.op.beganAt < o.endedAt {
			ops = append(ops, s.op)
		}
	}
	return ops
}

// missedByValue returns the commands that wrote or read a newer value before a read began. It returns nil unless all
// writes overwrite, because only then does a value identify the writes that it can come from.
func (c *Checker) missedByValue(read *op) (missed []*op) {
	rivals := slices.DeleteFunc(read.rivals(), func(o *op) bool { return o.wasRefused })
	if !read.isRead || slices.ContainsFunc(rivals, func(o *op) bool { return !o.isRead && !o.overwrites }) {
		return nil
	}

	type span struct{ from, to int }
	m := c.machineType.New()
	written := map[string]span{read.applyTo(m): {}} // when each value can have been written
	for _, w := range slices.Backward(rivals) {
		if w.overwrites {
			w.applyTo(m)
			value := read.applyTo(m)
			s, ok := written[value]
			if !ok {
				s.from = w.beganAt
			}
			written[value] = span{s.from, max(s.to, w.latestEffect(read.endedAt))}
		}
	}

	source, ok := written[read.result]
	var reads []*op
	for _, o := range rivals {
		switch {
		case !ok || !o.hasResult || o.endedAt > read.beganAt:
		case o.overwrites && o.beganAt > source.to:
			missed = append(missed, o)
		case o.command == read.command && written[o.result].from > source.to:
			reads = append(reads, o)
		}
	}
	return append(missed, reads...)
}

// isPossible reports whether some of the submitted commands, in any order, give o its response. Both results are false if
// there are too many orders.
func (c *Checker) isPossible(o *op) (isPossible, isDecided bool) {
	type key struct{ hash, used uint64 } // used has a bit for each of the first 64 updates; the others may repeat
	var updates []*op
	var keys []key
	machines := map[key]consensus.Machine{}
	add := func(m consensus.Machine, from key, bit uint64) {
		k := key{consensus.Hash(consensus.AppendContents(nil, m)), from.used | bit}

		// An update that changes nothing is skipped, because the same state with that update unused allows at least as much.
		if (len(keys) == 0 || k.hash != from.hash) && machines[k] == nil {
			keys, machines[k] = append(keys, k), m
			isPossible = isPossible || o.applyTo(m.Clone()) == o.result
		}
	}

	add(c.machineType.New(), key{}, 0)
	for _, w := range o.rivals() {
		switch {
		case w.isRead || isPossible:
		case w.overwrites: // What came before it does not matter.
			m := c.machineType.New()
			w.applyTo(m)
			add(m, keys[0], 0)
		default:
			updates = append(updates, w)
		}
	}

	for i := 0; i < len(keys) && !isPossible; i++ {
		if (i+1)*len(updates) > orderingStepsMax {
			isPossible = c.fitsSomeLog(o)
			return isPossible, isPossible
		}
		for k, w := range updates {
			if keys[i].used>>k&1 == 0 {
				m := machines[keys[i]].Clone()
				w.applyTo(m)
				add(m, keys[i], 1<<k)
			}
		}
	}
	return isPossible, true
}

// fitsSomeLog reports whether a prefix of a log that some node has or had gives o its response. That finds an order even
// if the response depends on hundreds of commands, as an offset does.
func (c *Checker) fitsSomeLog(o *op) bool {
	for _, d := range slices.Concat(c.disks, c.formerDisks) {
		m, isApplied := c.machineType.New(), map[*op]bool{}
		for _, w := range d.writes {
			if w == nil || w.part != o.part || w.beganAt > o.endedAt || isApplied[w] {
				continue
			}
			isApplied[w] = true
			if result := w.applyTo(m); w == o && result == o.result || o.isRead && o.applyTo(m) == o.result {
				return true
			}
		}
	}
	return false
}
