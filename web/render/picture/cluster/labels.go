package cluster

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// ActivityText returns the label of a node that is up: its role or its current activity.
func (d *Drawing) ActivityText(n *trace.Node, role spec.RoleInfo) string {
	activity := d.Shape().Activity(d.Moment(), n)
	switch membership := wording.MembershipSymbol(d.Run, d.Scene.Cursor, d.State, n); {
	case n.Pause.IsSet():
		return d.Run.Lang.Get("scene.paused")
	case n.IsShuttingDown():
		return d.Run.Lang.Get("scene.stopping")
	case role.ChangesVote && n.Vote != consensus.None:
		return d.Run.Lang.Get("scene.votes-for", "node", d.Run.Name(n.Vote))
	case role.CollectsVotes: // "prevoted" above a value would read as a vote for that value
		return d.Run.Lang.Or("scene.step."+role.Name, wording.RoleName(d.Run, n.Role))
	case membership != "" && !role.IsLeader:
		label, _ := wording.Symbol(d.Run, membership)
		return label
	case activity != "":
		return activity
	case !role.IsLeader && n.Vote != consensus.None && n.Vote != n.ID && n.Leader == consensus.None: // its own candidacy is over
		return d.Run.Lang.Get("scene.voted") + " " + d.Run.Name(n.Vote)
	}
	return wording.NodeRole(d.Run, d.State, n)
}

// describeNode describes a node in words, for screen readers. It begins with the name in its disc, so that
// users of voice control can say what they see.
func (d *Drawing) describeNode(n *trace.Node, role spec.RoleInfo) string {
	seat := d.SeatStatus(n.ID)
	description := d.Run.Lang.Clauses(d.Run.Name(n.ID), d.Run.Setup.HostName(n.ID), seat.PersonName, seat.AwayLabel, seat.GoneLabel)
	if !n.Up {
		switch {
		case d.Scene.Cursor.Events > 0:
			description = d.Run.Lang.Clauses(description, d.Run.Lang.Get("scene."+d.DownSymbolName(n)))
			return d.Run.Lang.Clauses(description, d.Layout.DescribeCard(n)...)
		case seat.GoneLabel == "":
			return d.Run.Lang.Clauses(description, d.Run.Lang.Get("scene.idle"))
		}
		return description
	}

	roleName := wording.NodeRole(d.Run, d.State, n)
	activity := d.ActivityText(n, role)
	switch {
	case strings.HasPrefix(activity, roleName), role.CollectsVotes && !role.ChangesVote && !n.Pause.IsSet():
		description = d.Run.Lang.Clauses(description, activity)
	default:
		description = d.Run.Lang.Clauses(description, activity, roleName)
	}

	term := d.Run.ShownTerm(d.Scene.Cursor, n)
	main, detail := wording.TermLabel(d.Run, term)
	if d.Run.Protocol.Proposer(term) != consensus.None { // also a timestamp has the name that sentences give it
		main, detail = d.Run.TermWord()+" "+d.Run.TermText(term), ""
	}
	description = d.Run.Lang.Clauses(d.Run.Lang.Clauses(description, main, detail), d.Layout.DescribeCard(n)...)

	if half := d.jointHalfName(n.ID); half != "" {
		description = d.Run.Lang.Clauses(description, d.Run.Lang.Get("scene."+half))
	}
	if n.Writing {
		description = d.Run.Lang.Clauses(description, d.Run.Lang.Get("scene.writes"))
	}
	return d.Run.Lang.Clauses(description, d.Notes(n.ID)...)
}

// Describe describes each node in words, for screen readers.
func Describe(s *view.Scene) (descriptions []string) {
	if s.Run.Protocol == nil {
		return nil
	}
	moment := *s
	moment.Captions = nil // they matter only to places
	d := new(Picture).Prepare(new(display.List), 1, 1, &moment)
	for i := range d.State.Nodes {
		n := &d.State.Nodes[i]
		descriptions = append(descriptions, d.describeNode(n, d.Run.Role(n.Role)))
	}
	return append(descriptions, d.Layout.Describe()...)
}
