package view

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Link is the link from one node to another. If the second node is None, it means the first node alone.
type Link = [2]consensus.NodeID

// Uneven says which nodes and links differ from the others.
type Uneven struct {
	Notes map[Link][]string // what was set for a node or link, in a few words each: "disk 3 s"
	Links map[Link]uint16   // a bit for each dial in which a link differs, also because of one of its ends
}

// Uneven returns the nodes and links whose dials or clocks differ from those of the whole run. If staged is set, it
// ignores the dials; see Scene.Staged.
func (s *Run) Uneven(st *trace.State, staged bool) Uneven {
	u := Uneven{map[Link][]string{}, map[Link]uint16{}}
	for _, change := range st.Dials {
		d, link := scenario.Dial(change.Which), Link{change.From, change.To}
		if staged || change.From == consensus.None || d.Info() == nil {
			continue
		}
		differs := change.Value != s.Dial(st, d, consensus.None, consensus.None)
		if differs {
			u.Notes[link] = append(u.Notes[link], texts.Get("uneven."+d.String(), "value", FormatDial(d, change.Value)))
		}
		if change.To != consensus.None {
			u.mark(link, d, differs)
		} else if d.Info().Scope == scenario.PerLink {
			for i := range st.Nodes {
				u.mark(Link{change.From, st.Nodes[i].ID}, d, differs)
				u.mark(Link{st.Nodes[i].ID, change.From}, d, differs)
			}
		}
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Offset != 0 || n.Drift != 0 {
			u.Notes[Link{n.ID}] = append(u.Notes[Link{n.ID}], FormatSkew(n.Offset, n.Drift))
		}
	}
	return u
}

// mark notes whether a link differs in a dial.
func (u *Uneven) mark(link Link, d scenario.Dial, differs bool) {
	u.Links[link] &^= 1 << d
	if differs {
		u.Links[link] |= 1 << d
	}
}
