package workspace

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/app/player"
	"parley/web/render/text/forms"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
)

// Operate sends several operations to the cluster as one request. It first adds the nodes that they name, if those do not
// exist yet. If the cluster refuses, those nodes are taken back, and the menu opens again and shows the reason.
func (ac *Actions) Operate(operations ...consensus.Operation) {
	menu := ac.ws.Popover
	ac.ws.inTurnOfAlgorithm(func() { ac.operateFrom(menu, operations) })
}

// operateFrom sends operations that were chosen in a menu.
func (ac *Actions) operateFrom(menu Popover, operations []consensus.Operation) {
	s := ac.ws.Side()
	menu.clearRefusal()
	nodesBefore := len(s.State().Nodes)
	scripts := ac.ws.Scripts()

	act := Act{OnRefusal: func(why string) {
		if menu.Problem != "" { // later refusals follow from the first
			return
		}
		menu.showRefusal(why, ac.ws.Player.T())
		show := func() {
			ac.ws.Popover.restore(menu)
			if !menu.IsOpen() {
				ac.ws.Player.Fail(why)
			}
		}

		// Nodes that were added only for the refused operation must not stay in the run.
		addedNodes := s.Run.NodesAfter(s.Run.Len()) > nodesBefore && !slices.Equal(scripts, ac.ws.Scripts())
		if !addedNodes || !ac.ws.History.canGoBack() {
			show()
			return
		}

		selected := s.Selected // reopening the run clears it, but a node's menu needs it
		ac.ws.History.revert(func() {
			s.Selected = selected
			show()
		})
	}}

	// An operation may name a node that does not exist yet. Nodes are numbered without gaps, so all up to it are added first.
	nodeCount := consensus.NodeID(len(s.State().Nodes))
	for _, o := range operations {
		for ; nodeCount < o.Node; nodeCount++ {
			ac.actWithOptions(scenario.Action{Kind: scenario.Add, Node: nodeCount + 1}, act)
		}
	}
	ac.actWithOptions(scenario.NewOperate(s.Run.Protocol, operations...), act)
}

// dropOldRefusal removes the reason for a refusal from the menu once a leader is elected or an entry is committed, because
// it may no longer be true then.
func (ac *Actions) dropOldRefusal() {
	if s := ac.ws.Side(); ac.ws.Popover.problemAt > 0 && metrics.HasProgressed(&s.Run, ac.ws.Popover.problemAt, s.Cursor) {
		ac.ws.Popover.clearRefusal()
	}
}

// SpareNode returns the node that can become a new member: a running non-member with an empty log, or else the next
// unused ID.
func (ac *Actions) SpareNode() consensus.NodeID {
	st := ac.ws.Side().State()
	members := ac.ws.Side().Run.Members(st)
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up && n.LastIndex() == 0 && members.Kind(n.ID) == consensus.NonMember {
			return n.ID
		}
	}
	return consensus.NodeID(len(st.Nodes) + 1)
}

// VoterChanges returns the operations that change the voters to the nodes chosen in the menu.
func (ac *Actions) VoterChanges() (operations []consensus.Operation) {
	run := &ac.ws.Side().Run
	members := run.Members(ac.ws.Side().State())
	chosen := ac.ws.Popover.ChosenNodes
	added := chosen.Minus(members.Voters)
	removed := members.Voters.Minus(chosen)

	for _, id := range added.Union(removed).Members() {
		newKind := consensus.NonMember
		if chosen.Has(id) {
			newKind = consensus.Voter
		}
		operationIndex := slices.IndexFunc(run.Protocol.Operations, func(o spec.OperationInfo) bool {
			return o.ChangesMembers && o.NewKind == newKind && slices.Contains(o.AppliesTo, members.Kind(id))
		})
		if operationIndex >= 0 {
			operations = append(operations, consensus.Operation{Kind: uint8(operationIndex), Node: id})
		}
	}
	return operations
}

// SetOptions sets the algorithm's options. values is indexed like its table of options. The popover stays open.
func (ac *Actions) SetOptions(values []int64) {
	ac.ws.inTurnOfAlgorithm(func() {
		if ac.ws.Forms.OptionsProblem = forms.RequirementProblem(&ac.ws.Side().Run, values); ac.ws.Forms.OptionsProblem != "" {
			return
		}
		for _, a := range forms.OptionChanges(&ac.ws.Side().Run, ac.ws.Side().State(), values) {
			ac.ActInPopover(a)
		}
		clear(ac.ws.Forms.Options)
	})
}

// SuggestedCure returns an option or operation that solves a problem of the visitor's own run. ok is false if there
// is none, or if the visitor has closed the notice about it.
func (ac *Actions) SuggestedCure() (cure narrate.Cure, ok bool) {
	s := ac.ws.Side()
	if !ac.ws.CanExperiment() || ac.ws.Player.Phase() != player.Running {
		return cure, false
	}
	cure, ok = narrate.SuggestCure(&s.Run, s.Cursor)
	return cure, ok && !slices.Contains(ac.declinedCures, cure.Problem)
}

// DeclineCure closes the notice about a cure, for as long as this run is open.
func (ac *Actions) DeclineCure(cure narrate.Cure) {
	ac.declinedCures = append(ac.declinedCures, cure.Problem)
}

// ApplyCure switches an option on just before it is needed, and plays the same faults from there. If the cure is an
// operation, it sends that operation instead.
func (ac *Actions) ApplyCure(cure narrate.Cure) {
	if cure.WouldHelpFrom == nil {
		ac.Operate(cure.Operation)
		return
	}
	ac.ws.Player.RoundCursor()
	s, since := ac.ws.Side(), cure.WouldHelpFrom()
	st := s.Run.State(s.Run.CountEventsUntil(since))
	const optionOn = 1
	changes := forms.OptionChanges(&s.Run, st, forms.OptionsWith(&s.Run, st, cure.Option, optionOn))
	cured := scenario.Edit(s.Script, func(script *scenario.Script) { script.Insert(since, changes...) })
	ac.ws.Replay.open([]string{cured}, player.Goal{Cursor: since, Frontier: since, Playing: true}, func() {})
}

// CanAddNode reports whether the run's algorithm can add a member.
func (ac *Actions) CanAddNode() bool {
	s := ac.ws.Side()
	return s.HasRun() && slices.ContainsFunc(s.Run.Protocol.Operations, func(o spec.OperationInfo) bool {
		return slices.Contains(o.AppliesTo, consensus.NonMember)
	})
}
