package wording

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// RoleName returns the name of a role: "leader".
func RoleName(run *view.Run, role uint8) string {
	if run.LacksRoles() {
		return run.Lang.Get("role.running")
	}
	if int(role) >= len(run.Protocol.Roles) {
		return run.Lang.Get("role.unknown", "n", strconv.Itoa(int(role)))
	}
	name := run.Protocol.Roles[role].Name
	return run.Lang.Or("role."+name, run.Lang.Say(name)) // A variant can translate the same name differently.
}

// NodeRole is RoleName for a node. If options divide the nodes into tiers, one in the initial role is named after the
// smallest tier that it is in: "proposer".
func NodeRole(run *view.Run, st *trace.State, n *trace.Node) string {
	if n.Role == 0 && !run.Protocol.HasFixedTiers() {
		if tier := NodeTier(run, st, n.ID); tier != "" {
			return tier
		}
	}
	return RoleName(run, n.Role)
}

// NodeTier returns the name of the smallest tier that a node is in, such as "acceptor". It returns "" if all nodes are alike.
func NodeTier(run *view.Run, st *trace.State, id consensus.NodeID) string {
	if tier := run.Protocol.TierOf(id); tier != nil {
		return run.Lang.Say(tier.Name)
	}

	name := run.Lang.Get("role.none")
	smallest := len(st.Nodes) + 1
	isDivided := false
	for i := range run.Protocol.Tiers {
		nodes := run.Cluster().TierNodes(st, i)
		if nodes.Has(id) && nodes.Len() < smallest {
			name = run.Lang.Say(run.Protocol.Tiers[i].Name)
			smallest = nodes.Len()
		}
		isDivided = isDivided || nodes.Len() < len(st.Nodes)
	}
	if !isDivided {
		return ""
	}
	return name
}

var exitKeys = [...]string{trace.ExitCrashed: "scene.lost-power", trace.ExitStopped: "scene.stopped", trace.ExitKilled: "scene.killed"}

// Exit returns how a node went down, in a word or two.
func Exit(run *view.Run, exit trace.Exit) string { return run.Lang.Get(exitKeys[exit]) }

// RoleDescription returns what a node in a role does, in a sentence, or "" for an unknown role.
func RoleDescription(run *view.Run, role uint8) string {
	return run.Lang.Say(run.Role(role).Description)
}

// MessageDescription returns what a kind of message is for, or "" for an unknown one.
func MessageDescription(run *view.Run, kind consensus.MessageKind) string {
	if m := run.MessageInfo(kind); m != nil {
		return run.Lang.Say(m.Description)
	}
	return ""
}

// TimerDescription returns what happens when a timer expires, or "" for an unknown one.
func TimerDescription(run *view.Run, timer consensus.TimerID) string {
	if int(timer) >= len(run.Protocol.Timers) {
		return ""
	}
	return run.Lang.Say(run.Protocol.Timers[timer].Description)
}

// Symbol returns a short label for a symbol of the scene, and a sentence that explains it. args are the names and values
// of the placeholders.
func Symbol(run *view.Run, name string, args ...string) (label, description string) {
	return run.Lang.Get("symbol."+name, args...), run.Lang.Get("symbol."+name+".says", args...)
}

// MessageName returns the name of a kind of message: "AppendEntries".
func MessageName(run *view.Run, kind consensus.MessageKind) string {
	switch kind {
	case consensus.KindRequest:
		return run.Lang.Get("message.request")
	case consensus.KindReply:
		return run.Lang.Get("message.reply")
	}
	if m := run.MessageInfo(kind); m != nil {
		return run.Lang.Say(m.Name)
	}
	return run.Lang.Get("message.unknown", "n", strconv.Itoa(int(kind)))
}

// TimerName returns the name of a timer: "election timeout".
func TimerName(run *view.Run, timer consensus.TimerID) string {
	if int(timer) >= len(run.Protocol.Timers) {
		return run.Lang.Get("timer.unknown", "n", strconv.Itoa(int(timer)))
	}
	return run.Lang.Say(run.Protocol.Timers[timer].Name)
}

// RuleName returns the title of a rule: "One vote per term", or "" for no rule.
func RuleName(run *view.Run, id consensus.RuleNumber) string {
	r := run.Rule(id)
	if r == nil {
		return ""
	}
	return run.Lang.Say(r.Title)
}

// RuleDescription returns what a rule requires, or "" for an unknown rule.
func RuleDescription(run *view.Run, id consensus.RuleNumber) string {
	r := run.Rule(id)
	if r == nil {
		return ""
	}
	return run.Lang.Say(r.Description)
}

// causeKeys holds the end of the text key for each trace.Cause.
var causeKeys = [...]string{
	trace.CauseLoss: "loss", trace.CauseCut: "cut", trace.CausePartition: "partition",
	trace.CauseDown: "down", trace.CauseDropped: "dropped", trace.CauseFull: "full", trace.CauseSilent: "silent",
}

// CauseText returns the reason why a message to a node was lost: "the link is cut".
func CauseText(run *view.Run, c trace.Cause, to consensus.NodeID) string {
	if int(c) >= len(causeKeys) || causeKeys[c] == "" {
		return run.Lang.Get("cause.unknown")
	}
	return run.Lang.Get("cause."+causeKeys[c], "to", run.Name(to))
}

// CauseTextForMany returns the reason why several messages were lost.
func CauseTextForMany(run *view.Run, c trace.Cause) string {
	if c == trace.CauseLoss || c == trace.CauseDropped || c == trace.CauseDown || c == trace.CauseFull {
		return run.Lang.Get("cause." + causeKeys[c] + "-many")
	}
	return CauseText(run, c, consensus.None)
}

// MembershipSymbol returns the name of the symbol for a node, or "" for a plain voter of the configuration in force.
// An "unaware" node was removed, but is still a voter in its own configuration. Until its removal is committed, such a
// node is a plain voter. st is the state at the cursor.
func MembershipSymbol(run *view.Run, at view.Cursor, st *trace.State, n *trace.Node) string {
	m := run.Members(st)
	kind := m.Kind(n.ID)
	if kind == consensus.NonMember && n.Members.HasVote(n.ID) {
		if run.LeavingVoters(at, st).Has(n.ID) {
			return ""
		}
		return "unaware"
	}
	return [...]string{
		consensus.NonMember: "outside", consensus.Learner: "learner", consensus.Voter: "",
	}[kind]
}

// LogsTitle returns the title of the panel that shows logs or registers.
func LogsTitle(run *view.Run) string { return run.Lang.Get("logs.title") }

// LogsDescription describes the logs panel for screen readers.
func LogsDescription(run *view.Run) string { return run.Lang.Get("logs.says") }

// TokenText formats a fencing token with the state machine's word for it, such as "token 33".
func TokenText(run *view.Run, token uint32) string {
	return run.Lang.Say(run.Machine.Service.TokenWord) + " " + strconv.Itoa(int(token))
}
