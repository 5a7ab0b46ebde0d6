package faults

import (
	"slices"
	"strings"

	"parley/consensus"
)

// Places names the nodes and links of a fault briefly: "N1, N3 → N2". Senders with the same receivers share an arrow.
func (f *Fault) Places(name func(consensus.NodeID) string) string {
	// A NodeSet can't hold clients, so these sets are lists, in ascending order. Single nodes are links to None.
	receiversOf := map[consensus.NodeID][]consensus.NodeID{}
	var ends []consensus.NodeID
	for _, e := range f.effects {
		ends, receiversOf[e.node] = withID(ends, e.node), withID(receiversOf[e.node], e.peer)
	}

	names := func(ids []consensus.NodeID) (text string) {
		for _, id := range ids {
			text += ", " + name(id)
		}
		return strings.TrimPrefix(text, ", ")
	}

	var parts []string
	var singles []consensus.NodeID
	for _, id := range ends {
		if receiversOf[id][0] == consensus.None {
			singles, receiversOf[id] = append(singles, id), receiversOf[id][1:]
		}
	}
	if len(singles) > 0 {
		parts = append(parts, names(singles))
	}

	for _, first := range ends {
		receivers := receiversOf[first]
		if len(receivers) == 0 {
			continue
		}

		var senders []consensus.NodeID
		for _, id := range ends {
			if slices.Equal(receiversOf[id], receivers) {
				senders, receiversOf[id] = append(senders, id), nil
			}
		}

		isMutual := true
		for _, id := range receivers {
			isMutual = isMutual && len(withoutIDs(senders, receiversOf[id])) == 0
		}

		arrow := " → "
		if isMutual {
			arrow = " ↔ "
			for _, id := range receivers {
				receiversOf[id] = withoutIDs(receiversOf[id], senders)
			}
		}
		parts = append(parts, names(senders)+arrow+names(receivers))
	}
	return strings.Join(parts, "; ")
}

// withID adds an id to an ascending list, unless it is there.
func withID(ids []consensus.NodeID, id consensus.NodeID) []consensus.NodeID {
	if i, isThere := slices.BinarySearch(ids, id); !isThere {
		return slices.Insert(ids, i, id)
	}
	return ids
}

func withoutIDs(ids, unwanted []consensus.NodeID) (rest []consensus.NodeID) {
	for _, id := range ids {
		if !slices.Contains(unwanted, id) {
			rest = append(rest, id)
		}
	}
	return rest
}
