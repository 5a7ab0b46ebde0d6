package view

import "parley/consensus"

// Cursor is the moment that is shown: after the first Events events, at time T. While the run
// plays, T moves between two events and Events is Run.Before(T). A step sets both to an event.
type Cursor struct {
	Events int
	T      consensus.Time
}

// Pick is something that a visitor selects or points at. At most one of Node, Message and
// Link is set. Entry is set only with Node. Event is set when the visitor points at a moment.
type Pick struct {
	Node    consensus.NodeID
	Message uint32 // send number
	Link    [2]consensus.NodeID
	Entry   consensus.Index // in Node's log
	Event   int             // event number + 1; 0: none
	T       consensus.Time  // the time under the pointer on the diagram or the timeline; -1: none
}

// Scene is the input of a painter.
type Scene struct {
	Run      *Run
	Cursor   Cursor
	Selected Pick
	Hover    Pick
	Dark     bool
	Plain    bool           // simplified for early lessons: nodes show their names instead of terms, and messages have no labels
	Staged   bool           // the settings of single nodes and links are hidden, because a lesson uses them only to order events
	Still    bool           // the run is paused, or the visitor prefers reduced motion
	Frontier consensus.Time // the latest moment that the visitor has seen; painters must not show later events
	Span     consensus.Time // time across the width of the diagram
	Left     consensus.Time // time at the diagram's left edge
}

// PickKind says what a Pick selects.
type PickKind uint8

// Kinds of picks.
const (
	PickNothing PickKind = iota
	PickNode
	PickMessage
	PickLink
	PickEntry
	PickEvent
)

// Kind returns what is selected.
func (p Pick) Kind() PickKind {
	switch {
	case p.Entry != 0 && p.Node != consensus.None:
		return PickEntry
	case p.Node != consensus.None:
		return PickNode
	case p.Message != 0:
		return PickMessage
	case p.Link[0] != consensus.None && p.Link[1] != consensus.None:
		return PickLink
	case p.Event > 0:
		return PickEvent
	}
	return PickNothing
}
