package linearizability

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// slots knows which values the nodes have learned. A slot has several only if Agreement is violated. That invariant
// reports it, so a response may then name any of them.
type slots struct {
	commands    map[requestID]string
	stored      map[nodeSlot]slotEntry
	learnedUpTo map[consensus.NodeID]consensus.Index
	chosen      map[consensus.Index][]slotEntry
}

type nodeSlot struct {
	node consensus.NodeID
	slot consensus.Index
}

type slotEntry struct {
	request requestID // zero for a no-op
	hash    uint32
}

func newSlots() slots {
	return slots{
		commands: map[requestID]string{}, stored: map[nodeSlot]slotEntry{},
		learnedUpTo: map[consensus.NodeID]consensus.Index{}, chosen: map[consensus.Index][]slotEntry{},
	}
}

func (s *slots) observe(e Event) {
	switch {
	case e.Kind == Invoke, e.Kind == Propose:
		s.commands[requestID{e.Client, e.Seq}] = e.Text
	case e.Kind == StoreEntry && e.ValueHash != 0:
		s.stored[nodeSlot{e.Node, e.LogIndex}] = slotEntry{requestID{e.Client, e.Seq}, e.ValueHash}
		// A node that has lost its disk can learn another value.
		s.learnedUpTo[e.Node] = min(s.learnedUpTo[e.Node], e.LogIndex-1)
	case e.Kind == Learn:
		s.learn(e.Node, e.LogIndex)
	case e.Kind == LearnUpTo:
		for s.learnedUpTo[e.Node] < e.LogIndex && s.learn(e.Node, s.learnedUpTo[e.Node]+1) {
			s.learnedUpTo[e.Node]++
		}
	}
}

// learn records a node's entry as chosen. It returns false if the node has none in that slot.
func (s *slots) learn(node consensus.NodeID, slot consensus.Index) bool {
	entry, ok := s.stored[nodeSlot{node, slot}]
	if ok && !slices.Contains(s.chosen[slot], entry) {
		s.chosen[slot] = append(s.chosen[slot], entry)
	}
	return ok
}

// isChosen reports whether a value is chosen in the slot that a command asks for.
func (s *slots) isChosen(proposal, value string) bool {
	slotCommand, slot, _ := splitProposal(proposal)
	for _, entry := range s.chosen[slot] {
		chosen := s.commands[entry.request]
		if entry.hash != uint32(consensus.Hash([]byte(chosen))) {
			return true // A liar has forged the entry, and the trace lacks its text.
		}

		if name, _, proposed := splitProposal(chosen); name == slotCommand && proposed != "" {
			chosen = proposed
		} else if chosen == "" {
			chosen = spec.NoopValue
		}
		if chosen == value {
			return true
		}
	}
	return false
}

// splitProposal returns the parts of a command such as "propose 1 red". The slot is 0 and the value is empty if the command
// has another form.
func splitProposal(command string) (name string, slot consensus.Index, value string) {
	name, arguments, _ := strings.Cut(command, " ")
	digits, value, _ := strings.Cut(strings.Trim(arguments, " "), " ")
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return name, 0, ""
	}
	return name, consensus.Index(number), strings.Trim(value, " ")
}

// checkDecision reports a Decision whose value no node has learned in that slot.
func (c *Checker) checkDecision(e Event) {
	proposal := c.slots.commands[requestID{e.Client, e.Seq}]
	if c.violationCount < anomaliesMax && !c.slots.isChosen(proposal, e.Text) {
		c.Anomalies = append(c.Anomalies, Anomaly{ResponseEvent: e.Index, Kind: spec.InventedValue})
		c.violationCount++
	}
}
