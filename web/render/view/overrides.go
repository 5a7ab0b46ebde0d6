package view

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// NetworkLink is the link from one node to another. If the second node is None, it means the first node alone.
type NetworkLink = [2]consensus.NodeID

// Overrides lists the nodes and links that have settings of their own.
type Overrides struct {
	Labels         map[NetworkLink][]string // what was set for a node or link, in a few words each: "disk 3 s"
	DifferingDials map[NetworkLink]uint16   // a bit for each dial in which a link differs, including dials set on either end
}

// Overrides returns the nodes and links whose dials or clocks differ from those of the whole run. If ignoreDials is
// set, only clocks count; see Scene.HidesOverrides.
func (run *Run) Overrides(st *trace.State, ignoreDials bool) Overrides {
	overrides := Overrides{Labels: map[NetworkLink][]string{}, DifferingDials: map[NetworkLink]uint16{}}
	if !ignoreDials {
		run.addDialOverrides(&overrides, st)
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.ClockOffset != 0 || n.ClockDriftPPM != 0 {
			overrides.AddLabel(NetworkLink{n.ID}, FormatSkew(run.Lang, n.ClockOffset, n.ClockDriftPPM))
		}
	}
	return overrides
}

// addDialOverrides adds the dials that were set for single nodes or links. A per-link dial that is set for a node
// applies to all its links, in both directions.
func (run *Run) addDialOverrides(overrides *Overrides, st *trace.State) {
	for _, change := range st.Dials {
		dial, link := scenario.Dial(change.Setting), NetworkLink{change.From, change.To}
		if change.From == consensus.None || dial.Info() == nil {
			continue
		}
		differs := change.Value != run.Dial(st, dial, consensus.None, consensus.None)
		if differs {
			overrides.AddLabel(link, run.Lang.Get("uneven."+dial.String(), "value", FormatDial(run.Lang, dial, change.Value)))
		}
		if change.To != consensus.None {
			overrides.setDiffers(link, dial, differs)
		} else if dial.Info().Scope == scenario.PerLink {
			for i := range st.Nodes {
				overrides.setDiffers(NetworkLink{change.From, st.Nodes[i].ID}, dial, differs)
				overrides.setDiffers(NetworkLink{st.Nodes[i].ID, change.From}, dial, differs)
			}
		}
	}
}

// AddLabel adds a few words about a node or link.
func (o *Overrides) AddLabel(link NetworkLink, label string) {
	o.Labels[link] = append(o.Labels[link], label)
}

// setDiffers sets or clears the link's bit for a dial.
func (o *Overrides) setDiffers(link NetworkLink, dial scenario.Dial, differs bool) {
	o.DifferingDials[link] &^= 1 << dial
	if differs {
		o.DifferingDials[link] |= 1 << dial
	}
}
