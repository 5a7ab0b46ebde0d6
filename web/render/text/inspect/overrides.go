package inspect

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// Overrides lists the nodes and links that have settings of their own.
type Overrides struct {
	Labels              map[view.NetworkLink][]string // what was set for a node or link, in a few words each: "disk 3 s"
	DifferingParameters map[view.NetworkLink]uint16   // a bit for each parameter in which a link differs, including parameters set on either end
}

// FindOverrides returns the nodes and links whose parameters or clocks differ from those of the whole run. If
// ignoreParameters is set, only clocks count; see Scene.HidesOverrides.
func FindOverrides(run *view.Run, st *trace.State, ignoreParameters bool) Overrides {
	overrides := Overrides{Labels: map[view.NetworkLink][]string{}, DifferingParameters: map[view.NetworkLink]uint16{}}
	if !ignoreParameters {
		addParameterOverrides(run, &overrides, st)
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.ClockOffset != 0 || n.ClockDriftPPM != 0 {
			overrides.AddLabel(view.NetworkLink{n.ID}, wording.FormatSkew(run.Lang, n.ClockOffset, n.ClockDriftPPM))
		}
	}
	return overrides
}

// addParameterOverrides adds the parameters that were set for single nodes or links. A per-link parameter that is set
// for a node applies to all its links, in both directions.
func addParameterOverrides(run *view.Run, overrides *Overrides, st *trace.State) {
	for _, change := range st.Parameters {
		parameter := scenario.Parameter(change.Setting)
		link := view.NetworkLink{change.From, change.To}
		if change.From == consensus.None || parameter.Info() == nil {
			continue
		}

		differs := change.Value != run.Parameter(st, parameter, consensus.None, consensus.None)
		if differs {
			overrides.AddLabel(link, run.Lang.Get("uneven."+parameter.String(), "value", wording.FormatParameter(run.Lang, parameter, change.Value)))
		}

		if change.To != consensus.None {
			overrides.setDiffers(link, parameter, differs)
		} else if parameter.Info().Scope == scenario.PerLink {
			for i := range st.Nodes {
				overrides.setDiffers(view.NetworkLink{change.From, st.Nodes[i].ID}, parameter, differs)
				overrides.setDiffers(view.NetworkLink{st.Nodes[i].ID, change.From}, parameter, differs)
			}
		}
	}
}

// AddLabel adds a few words about a node or link.
func (o *Overrides) AddLabel(link view.NetworkLink, label string) {
	o.Labels[link] = append(o.Labels[link], label)
}

// setDiffers sets or clears the link's bit for a parameter.
func (o *Overrides) setDiffers(link view.NetworkLink, parameter scenario.Parameter, differs bool) {
	o.DifferingParameters[link] &^= 1 << parameter
	if differs {
		o.DifferingParameters[link] |= 1 << parameter
	}
}
