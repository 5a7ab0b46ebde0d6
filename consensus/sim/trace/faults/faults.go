// Package faults groups the events of a run into the faults that a person would name. The links that are cut and healed together
// are one fault, and so are its repetitions. What is set at time 0 is a setting, and a return to it is a repair. So is a change
// that brings a slow disk or link down to [OrdinaryDelay]. A fault also ends when its node is removed.
//
// It covers changes to the network, disks, clocks, options and rules, and what operators do. A node's crash or pause is
// not among them, because that is a state of the node.
package faults

import (
	"math"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
)

// A Fault is one change, with all the times at which it holds.
type Fault struct {
	Events  []int    // the numbers of the events that begin it for the first time: one for each of its nodes or links
	Periods []Period // in the order of time; at least one
	Actions []uint32 // the numbers, from 1, of all actions that begin it or a repetition

	effects []effect
}

// A Period lasts from a change to its repair. An operation takes no time.
type Period struct{ From, To consensus.Time }

const notEnded consensus.Time = math.MaxInt64

// change is a fault at one place, for one period.
type change struct {
	Period
	effect
	event  int
	action uint32
}

// Index follows the events of a run. The zero value is ready to use.
type Index struct {
	settings []change
	changes  []change // in the order of their beginnings
	lasting  []int    // the indexes of the changes that have not ended
	speedUp  change   // the latest that has brought a disk or link down to OrdinaryDelay

	nodes, removed consensus.NodeSet // those that have started so far, and those among them that are gone
	dormant        *change           // a partition that holds, but separates none of the remaining nodes
}

// Add takes e, which is event number i, and ignores it if it changes nothing. Of a parameter, an option or a rule,
// matchesSetup says whether e gives it the value that it has in the run's setup. Of an operation or a refusal, text is its text.
func (x *Index) Add(e *trace.Event, i int, matchesSetup bool, text string) {
	x.followNodes(e)
	now, ok := effectOf(e, text)
	if !ok {
		return
	}
	if e.Kind == trace.Partition && e.Group() > 0 { // it continues the event before it
		if last := len(x.changes) - 1; last >= 0 && x.changes[last].kind == trace.Partition {
			x.changes[last].text += now.text
		}
		return
	}

	// A line with several nodes is one repair, even if only some of them were slow.
	c := change{Period{e.T, notEnded}, now, i, e.ID}
	if slices.ContainsFunc(x.lasting, func(k int) bool { return now.speedsUp(x.changes[k].effect) }) {
		x.speedUp = c
	}
	x.end(e.T, func(earlier *change) bool { return now.replaces(earlier.effect) || x.isPartOfSpeedUp(earlier) })
	if e.Kind == trace.Partition {
		x.dormant = nil
	}

	isSetting := e.T == 0 && now.isAdjustable()
	if isSetting {
		x.settings = slices.DeleteFunc(x.settings, func(s change) bool { return now.replaces(s.effect) })
	}

	isNormal := matchesSetup || isRepair(e)
	for _, s := range x.settings {
		if s.replaces(now) {
			isNormal = s.value == now.value
		}
	}

	switch {
	case isNormal, x.isPartOfSpeedUp(&c), now.involves(x.removed):
	case isSetting:
		x.settings = append(x.settings, c)
	case now.isInstant():
		c.To = c.From
		x.changes = append(x.changes, c)
	default:
		x.begin(c)
	}
}

func (x *Index) begin(c change) {
	x.lasting = append(x.lasting, len(x.changes))
	x.changes = append(x.changes, c)
}

// end ends the lasting changes for which isOver is true.
func (x *Index) end(t consensus.Time, isOver func(*change) bool) {
	x.lasting = slices.DeleteFunc(x.lasting, func(k int) bool {
		if isOver(&x.changes[k]) {
			x.changes[k].To = t
		}
		return x.changes[k].To != notEnded
	})
}

func (x *Index) isPartOfSpeedUp(c *change) bool {
	s := &x.speedUp
	return c.From == s.From && c.kind == s.kind && c.subject == s.subject && c.value == s.value
}

// followNodes ends the faults of a node that is removed. A partition ends once it separates no nodes, and begins again
// if it cuts off a node that is added.
func (x *Index) followNodes(e *trace.Event) {
	switch e.Kind {
	case trace.Removed:
		x.removed.Add(e.Node)
		x.end(e.T, func(c *change) bool {
			if c.kind == trace.Partition && !c.separates(x.nodes.Minus(x.removed)) {
				x.dormant = new(*c)
				return true
			}
			return c.involves(x.removed)
		})
	case trace.Boot:
		x.nodes.Add(e.Node)
		if c := x.dormant; c != nil && c.separates(x.nodes.Minus(x.removed)) {
			c.From, x.dormant = e.T, nil
			x.begin(*c)
		}
	}
}

// Settings returns what the run has set at time 0, beyond its setup.
func (x *Index) Settings() []Fault { return group(slices.Clone(x.settings)) }

// Between returns the faults that hold at some time of a range, in the order of their beginnings. It knows only the
// first eventCount events, and no period ends after the range.
func (x *Index) Between(from, to consensus.Time, eventCount int) []Fault {
	var visible []change
	for _, c := range x.changes {
		if c.event < eventCount && c.From <= to && c.To >= from && (c.From < c.To || c.isInstant()) {
			c.To = min(c.To, to)
			visible = append(visible, c)
		}
	}
	return group(visible)
}

// group joins the changes that do the same at different places for the same period, and then their repetitions.
// It overwrites its argument.
func group(changes []change) (faults []Fault) {
	for len(changes) > 0 {
		first, end := changes[0], 1
		for end < len(changes) && changes[end].From == first.From {
			end++
		}

		var f Fault
		var actions []uint32
		others := slices.DeleteFunc(slices.Clone(changes[:end]), func(c change) bool {
			isJoined := c.event == first.event || c.To == first.To && c.isLike(first.effect)
			if isJoined {
				actions = append(actions, c.action)
			}
			if isJoined && !slices.Contains(f.effects, c.effect) {
				f.Events, f.effects = append(f.Events, c.event), append(f.effects, c.effect)
			}
			return isJoined
		})
		changes = changes[end-len(others):]
		copy(changes, others)

		k := 0
		for k < len(faults) && !faults[k].isRepeatedBy(&f) {
			k++
		}
		if k == len(faults) {
			faults = append(faults, f)
		}
		faults[k].Periods = append(faults[k].Periods, first.Period)
		faults[k].Actions = append(faults[k].Actions, actions...)
	}
	return faults
}

// isRepeatedBy reports whether two faults have the same effects, in any order.
func (f *Fault) isRepeatedBy(other *Fault) bool {
	for _, e := range other.effects {
		if !slices.Contains(f.effects, e) {
			return false
		}
	}
	return len(f.effects) == len(other.effects)
}

// IsRefusal reports whether the fault is an action that the World did not carry out.
func (f *Fault) IsRefusal() bool { return len(f.effects) > 0 && f.effects[0].kind == trace.Refused }

// Continues reports whether the fault takes over from another without a repair, and only changes its value: a slow disk gets slower.
func (f *Fault) Continues(other *Fault) bool {
	for _, e := range f.effects {
		hasOtherValue := func(o effect) bool { return e.replaces(o) && o.replaces(e) }
		if !e.isAdjustable() || !slices.ContainsFunc(other.effects, hasOtherValue) {
			return false
		}
	}

	takesOver := func(p Period) bool { return p.To == f.Periods[0].From }
	return len(f.effects) > 0 && len(f.effects) == len(other.effects) && slices.ContainsFunc(other.Periods, takesOver)
}
