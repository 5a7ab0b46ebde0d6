package workspace

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/app/player"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Selection handles what the visitor points at and selects, and opens the matching [Popover].
type Selection struct {
	ws              *Workspace
	ExplainedKey    string                // the metric or setting whose explanation is open; "" for none
	ShowsAllMetrics bool                  // the table of a comparison is unfolded
	VariantsFault   scenario.PartialFault // the fault that is explained above the variants
}

// HoverOnSide records the object under the pointer on a side.
func (sel *Selection) HoverOnSide(side int, pick view.Pick) {
	if side < len(sel.ws.Player.Sides) {
		sel.ws.Player.Sides[side].Hover = pick
	}
}

// ChooseOnSide gives a side the focus, and then calls Choose.
func (sel *Selection) ChooseOnSide(side int, pick view.Pick, x, y float64) {
	if side < len(sel.ws.Player.Sides) && sel.ws.Player.Phase() == player.Running {
		sel.ws.FocusSide(side)
		sel.Choose(pick, x, y)
		sel.selectOnOtherSide()
	}
}

// selectOnOtherSide selects the same node on the other side. Messages and entries exist on one side only.
func (sel *Selection) selectOnOtherSide() {
	chosen := sel.ws.Side().Selected
	for _, s := range sel.ws.Player.Sides {
		if s != sel.ws.Side() {
			s.Selected = player.NoSelection
			if chosen.Node.IsNode() && chosen.Message == 0 && chosen.Entry == 0 {
				s.Selected = view.Pick{Node: chosen.Node, T: -1}
			}
		}
	}
}

// Choose handles a click at x and y of the window. The click completes a network link, if the popover asks for one,
// makes a move, opens or closes a line of the story, moves the cursor to a time or an event, or selects an object.
func (sel *Selection) Choose(pick view.Pick, x, y float64) {
	switch {
	case sel.ws.Player.Phase() != player.Running:
	case pick.Move != 0:
		sel.ws.Delivery.move(pick)
	case sel.ws.Popover.Kind == PopoverPeerChoice && pick.Node.IsNode() && pick.Node != sel.ws.Popover.Node:
		sel.chooseNetworkLink(sel.ws.Popover.Node, pick.Node, x, y)
	case pick.Line > 0 && pick.Line == sel.ws.Side().Selected.Line:
		sel.Deselect()
	case pick.Line > 0:
		sel.ws.ChooseStage(scenario.StageFlow)
		sel.ws.Side().Selected = pick
		sel.ws.IsSheetUp = false // on a phone, the messages need the room
	case pick.Event > 0:
		sel.ws.Playback.JumpToEvent(sel.ws.Side().Number, pick.Event-1)
		sel.chooseObject(pick, x, y)
	case pick.T >= 0 && isSameObject(pick, view.Pick{}): // a time without an object
		sel.ws.Seek(pick.T)
	default:
		sel.chooseObject(pick, x, y)
	}
}

// isSameObject reports whether two picks name the same node, message, network link, entry or step, at whatever moment.
func isSameObject(a, b view.Pick) bool {
	samePlace := a.Node == b.Node && a.NetworkLink == b.NetworkLink
	sameItem := a.Message == b.Message && a.Entry == b.Entry && a.Step == b.Step
	return samePlace && sameItem
}

// chooseObject selects an object and opens its popover. If the object is selected already and a popover is open, it
// only closes the popover.
func (sel *Selection) chooseObject(pick view.Pick, x, y float64) {
	s := sel.ws.Side()
	if sel.ws.Popover.IsOpen() && isSameObject(pick, s.Selected) {
		sel.ws.Popover.Close()
		return
	}
	s.Selected = pick
	if kind := popoverFor(pick); kind != PopoverNone {
		sel.ws.Popover.openAt(kind, x, y)
	} else {
		sel.ws.Popover.Close()
	}
}

// popoverFor returns the kind of popover that a click on an object opens.
func popoverFor(pick view.Pick) PopoverKind {
	switch {
	case pick.Step > 0:
		return PopoverStep
	case pick.Entry != 0:
		return PopoverEntry
	case pick.Node == consensus.Service:
		return PopoverService
	case pick.Node.IsClient():
		return PopoverClient
	case pick.Node.IsNode():
		return PopoverNode
	case pick.Message != 0:
		return PopoverMessage
	case pick.NetworkLink != [2]consensus.NodeID{}:
		return PopoverNetworkLink
	}
	return PopoverNone
}

// ChooseNode chooses a node from a list or by its key.
func (sel *Selection) ChooseNode(id consensus.NodeID) {
	if sel.ws.Side().Node(id) != nil {
		sel.ws.Side().Selected = view.Pick{Node: id, T: -1}
		sel.selectOnOtherSide()
		sel.ws.Popover.Close()
		sel.announceSelection()
	}
}

// ChooseMessage chooses a message from a list.
func (sel *Selection) ChooseMessage(id uint32) {
	sel.ws.Side().Selected = view.Pick{Message: id, T: -1}
	sel.ws.Popover.Close()
}

// announceSelection announces the selected node or message to a screen reader.
func (sel *Selection) announceSelection() {
	s := sel.ws.Side()
	sel.ws.Player.Announcement = ""
	if s.Node(s.Selected.Node) != nil {
		sel.ws.Player.Announcement = NodeTitle(s, s.Selected.Node)
	} else if s.Selected.Message != 0 {
		sel.ws.Player.Announcement = MessageTitle(s, s.Selected.Message)
	}
}

// NodeTitle names a node, with its role and term. If the node is not a plain voter, its kind of membership
// replaces the role, for example "learner".
func NodeTitle(s *player.Side, id consensus.NodeID) string {
	n := s.Node(id)
	if s.State().Removed.Has(id) {
		return texts.Get("pop.node-gone", "node", s.Run.Name(id))
	}
	if !n.Up {
		return texts.Get("pop.node-down", "node", s.Run.Name(id))
	}
	role := wording.NodeRole(&s.Run, s.State(), n)
	if standing := wording.MembershipSymbol(&s.Run, s.Cursor, s.State(), n); standing != "" && !s.Run.Role(n.Role).IsLeader {
		role = texts.Get("symbol." + standing)
	}
	return s.Run.Lang.Get("pop.node", "node", s.Run.Name(id), "role", role,
		"termword", s.Run.TermWord(), "term", s.Run.TermText(n.Term))
}

// MessageTitle names a message, with its sender and its receiver.
func MessageTitle(s *player.Side, id uint32) string {
	message := s.State().Flight(id)
	if message == nil {
		return texts.Get("pop.message-gone")
	}
	return texts.Get("pop.message", "name", wording.MessageName(&s.Run, message.Kind),
		"from", s.Run.Name(message.From), "to", s.Run.Name(message.To))
}

// AskForPeer asks for the other end of a network link that begins at a node.
func (sel *Selection) AskForPeer(from consensus.NodeID) {
	sel.ws.Popover.turnTo(PopoverPeerChoice)
	sel.ws.Popover.SetNode(from)
}

// chooseNetworkLink chooses the network link between two nodes.
func (sel *Selection) chooseNetworkLink(from, to consensus.NodeID, x, y float64) {
	sel.ws.Side().Selected = view.Pick{NetworkLink: [2]consensus.NodeID{from, to}, T: -1}
	sel.ws.Popover.openAt(PopoverNetworkLink, x, y)
}

// ChoosePeer selects the network link that AskForPeer has asked about, given its other end.
func (sel *Selection) ChoosePeer(to consensus.NodeID) {
	sel.chooseNetworkLink(sel.ws.Popover.Node, to, sel.ws.Popover.X, sel.ws.Popover.Y)
}

// TogglePopover opens or closes a popover that belongs to no object on the ring.
func (sel *Selection) TogglePopover(kind PopoverKind) {
	if sel.ws.Popover.Kind == kind {
		sel.ws.Popover.Close()
		return
	}
	sel.ws.Popover.open(kind)
	if kind == PopoverPartition {
		if g := sel.ws.Side().Groups(player.SplitMinority); g != nil {
			sel.ws.Popover.setChosenNodes(g[0])
		}
	}
}

// ChosenGroups returns the two groups of the partition that is being put together.
func (sel *Selection) ChosenGroups() (one, other consensus.NodeSet) {
	all := consensus.FirstNodes(len(sel.ws.Side().State().Nodes))
	return all.Intersect(sel.ws.Popover.ChosenNodes), all.Minus(sel.ws.Popover.ChosenNodes)
}

// PartitionGroups partitions the cluster into the two groups.
func (sel *Selection) PartitionGroups() {
	one, other := sel.ChosenGroups()
	if one.Len() > 0 && other.Len() > 0 {
		sel.ws.Actions.Partition(one, other)
	}
}

// Dismiss closes the popover. If none is open, it clears the selection.
func (sel *Selection) Dismiss() {
	if sel.ws.Popover.IsOpen() {
		sel.ws.Popover.Close()
	} else {
		sel.ws.Side().Selected = player.NoSelection
	}
}

// Deselect clears the selection, and closes the popover.
func (sel *Selection) Deselect() {
	sel.ws.Side().Selected = player.NoSelection
	sel.ws.Popover.Close()
}

// Inspect shows the inspector, and closes the popover.
func (sel *Selection) Inspect() {
	sel.ws.Popover.Close()
	sel.ws.ShowTab(TabInspect)
}

// ToggleExplanation shows or hides the explanation of a metric or a setting.
func (sel *Selection) ToggleExplanation(key string) {
	if sel.ExplainedKey == key {
		key = ""
	}
	sel.ExplainedKey = key
}

// OpenLiePopover opens the popover in which the visitor chooses how a node lies.
func (sel *Selection) OpenLiePopover(id consensus.NodeID) {
	sel.ws.Popover.open(PopoverLie)
	sel.ws.Popover.SetNode(id)
}

// AskForNetworkLink asks for the other end of a network link that begins at the selected node, the leader or N1.
func (sel *Selection) AskForNetworkLink() {
	sel.ws.Popover.open(PopoverPeerChoice)
	sel.ws.Popover.SetNode(max(sel.SelectedNodeOrLeader(), 1))
}

// SelectedNodeOrLeader returns the node that is selected, or else the leader.
func (sel *Selection) SelectedNodeOrLeader() consensus.NodeID {
	if id := sel.ws.Side().Selected.Node; id.IsNode() {
		return id
	}
	return sel.ws.Side().Leader()
}

// ActOnNodeOrLeader calls act, in its turn, with the node that is selected now, or else with the one that leads then.
func (sel *Selection) ActOnNodeOrLeader(act func(consensus.NodeID)) {
	id := sel.ws.Side().Selected.Node
	sel.ws.InTurn(func() {
		if !id.IsNode() {
			id = sel.ws.Side().Leader()
		}
		act(id)
	})
}

// CycleMessage selects the next or the previous message in flight.
func (sel *Selection) CycleMessage(forward bool) {
	s := sel.ws.Side()
	flights := s.State().Messages
	if len(flights) == 0 {
		return
	}
	current := slices.IndexFunc(flights, func(f trace.Flight) bool { return f.ID == s.Selected.Message })
	next := current - 1
	if forward {
		next = (current + 1) % len(flights)
	} else if next < 0 {
		next = len(flights) - 1
	}
	sel.ChooseMessage(flights[next].ID)
	sel.announceSelection()
}

// ShowPopoverPage shows another page of a node's menu, in the same place.
func (sel *Selection) ShowPopoverPage(kind PopoverKind) {
	s := sel.ws.Side()
	sel.ws.Popover.turnTo(kind)
	sel.ws.Popover.setChosenNodes(s.Run.Members(s.State()).Voters)
}

// ShowVariants opens the sweep that compares variants of the algorithms, and explains its results for one fault.
func (sel *Selection) ShowVariants(fault scenario.PartialFault) {
	sel.ws.Popover.open(PopoverVariants)
	sel.VariantsFault = fault
}
