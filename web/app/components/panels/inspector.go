package panels

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Inspector shows every field of what is selected.
type Inspector struct {
	*workspace.Workspace
	inspect.Inspection
	HasSelection bool
	Lists        []PickList
}

// PickList is a list of nodes or messages that can be selected.
type PickList struct {
	Title    string
	Footnote string // notes that the list is empty or shortened; "" otherwise
	Buttons  []widget.Button
}

// maxFlightsShown is how many messages in flight the inspector lists.
const maxFlightsShown = 10

// NewInspector returns the details of the selection. The focused side must have a run.
func NewInspector(w *workspace.Workspace) Inspector {
	s := w.Side()
	// The engine's previous answer is shown until its answer for this moment arrives.
	detail := s.Detail
	detail.AfterEvents = uint32(s.Cursor.Events)
	inspection := inspect.Pick(&s.Run, s.Cursor, s.Selected, &detail)
	c := Inspector{Workspace: w, Inspection: inspection, HasSelection: inspection.Kind != view.PickNothing}
	if !c.HasSelection {
		c.Lists = []PickList{nodeList(w), flightList(w, consensus.None)}
	} else if n := s.Node(s.Selected.Node); n != nil && inspection.Kind == view.PickNode {
		c.Lists = []PickList{flightList(w, n.ID)}
	}
	return c
}

// nodeList lists all nodes with their roles.
func nodeList(w *workspace.Workspace) PickList {
	s := w.Side()
	list := PickList{Title: texts.Get("inspect.nodes")}
	st := s.State()
	for i := range st.Nodes {
		n := &st.Nodes[i]
		button := widget.Button{
			Name: "node", Label: s.Run.Name(n.ID), SecondaryText: texts.Get("scene.down"), Do: func() { w.Selection.ChooseNode(n.ID) },
		}
		if n.Up {
			button.SecondaryText = s.Run.Lang.Get("inspect.role", "role", wording.NodeRole(&s.Run, s.State(), n),
				"termword", s.Run.TermWord(), "term", s.Run.TermText(n.Term))
		}
		if n.Up && n.Term == 0 && s.Run.LacksRoles() {
			button.SecondaryText = wording.NodeRole(&s.Run, s.State(), n)
		}
		list.Buttons = append(list.Buttons, button)
	}
	return list
}

// flightList lists the messages in flight to a node, or all of them if to is None.
func flightList(w *workspace.Workspace, to consensus.NodeID) PickList {
	s := w.Side()
	list := PickList{Title: texts.Get("inspect.flights")}
	flights := s.State().Messages
	if to != consensus.None {
		list.Title = texts.Get("inspect.inbox", "node", s.Run.Name(to))
		flights = slices.DeleteFunc(slices.Clone(flights), func(f trace.Flight) bool { return f.To != to })
	}
	for i := range flights {
		f := &flights[i]
		if i == maxFlightsShown {
			list.Footnote = texts.Count("inspect.flights-more", len(flights)-maxFlightsShown)
			break
		}
		id := f.ID
		list.Buttons = append(list.Buttons, widget.Button{
			Name: "message", Label: wording.MessageName(&s.Run, f.Kind), Do: func() { w.Selection.ChooseMessage(id) },
			SecondaryText: texts.Get("inspect.way", "from", s.Run.Name(f.From), "to", s.Run.Name(f.To)),
		})
	}
	if len(flights) == 0 {
		list.Footnote = texts.Get("inspect.flights-none")
	}
	return list
}
