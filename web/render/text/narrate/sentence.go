package narrate

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// The meaning of the fields A to D and Rule depends on the kind of an event; see trace.Kind.

// Sentence describes event i in a sentence. There is one for every kind of event.
func Sentence(run *view.Run, i int) string {
	if i < 0 || i >= run.Len() {
		return ""
	}

	e := run.Event(i)
	switch e.Kind {
	case trace.Manual:
		return run.Lang.Get("event.manual")
	case trace.Automatic:
		return run.Lang.Get("event.automatic")
	case trace.Remark:
		return run.Lang.Get("list.value", "name", run.Name(e.Node), "value", run.Text(e.TextID()))
	case trace.Rule:
		return ruleSentence(run, e)
	case trace.Register:
		return registerSentence(run, i, e)
	case trace.Hint:
		return hintSentence(run, e)
	case trace.Violation:
		name, _, broken := describeViolation(run, e)
		broken = withConflictingValues(run, i, broken)
		return run.Lang.Get("event.violation", "name", name, "broken", broken)
	case trace.Account:
		return FateSentence(run, e)
	case trace.Byzantine:
		return byzantineNodeChangeSentence(run, e)
	case trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie:
		if view.IsLyingSend(e) {
			return lyingMessageSentence(run, i, e)
		}
		return networkSentence(run, e)
	case trace.Invoke, trace.Retry, trace.Response, trace.Refuse, trace.GiveUp:
		return clientSentence(run, i, e)
	case trace.Boot, trace.Crash, trace.Signal, trace.Cut, trace.Heal, trace.Partition, trace.Clock,
		trace.Parameter, trace.Option, trace.Switch, trace.Refused, trace.Wipe, trace.Added, trace.Removed, trace.Operate:
		return actionSentence(run, i, e)
	case trace.Pause, trace.Wake, trace.Served:
		return serviceSentence(run, e)
	case trace.TimerSet, trace.TimerCancel, trace.TimerFire, trace.Write, trace.Sync, trace.WriteLost:
		return timerOrDiskSentence(run, e)
	}
	return noteSentence(run, i, e)
}

// FateSentence describes an Account event.
func FateSentence(run *view.Run, e *trace.Event) string {
	return run.Lang.Get("fate."+max(e.Fate(), trace.FateConfirmed).String(),
		"client", run.Name(e.Peer), "command", run.Text(e.TextID()), "node", run.Name(e.Node))
}

// networkSentence describes what happens to a message.
func networkSentence(run *view.Run, e *trace.Event) string {
	from, to := e.Node, e.Peer
	if e.Kind == trace.Deliver || e.Kind == trace.Loss {
		from, to = to, from
	}
	args := []string{"from", run.Name(from), "to", run.Name(to), "message", wording.MessageName(run, e.MessageKind()), "number", strconv.Itoa(int(e.ID))}
	switch e.Kind {
	case trace.Deliver:
		return run.Lang.Get("event.deliver", args...)
	case trace.Loss:
		return run.Lang.Get("event.loss", append(args, "cause", wording.CauseText(run, e.Cause(), to))...)
	case trace.Duplicate:
		return run.Lang.Get("event.duplicate", append(args, "of", strconv.Itoa(int(e.OriginalID())))...)
	case trace.Lie:
		return run.Lang.Get("event.lie", args...)
	case trace.Delay:
		return run.Lang.Get("event.delay", append(args, "span", wording.FormatDuration(e.Arrival()-e.T))...)
	}
	switch e.MessageKind() {
	case consensus.KindRequest:
		return run.Lang.Get("event.send-request", args...)
	case consensus.KindReply:
		return run.Lang.Get("event.send-reply", args...)
	}
	return run.Lang.Get("event.send",
		append(args, "termword", run.TermWord(), "term", run.TermText(e.Term), "verdict", yesNoSuffix(run.Lang, e.Flags))...)
}

// yesNoSuffix returns the text for a reply that accepts or rejects, with a space in front. It returns "" for other messages.
func yesNoSuffix(lang *texts.Language, f consensus.MessageFlags) string {
	switch {
	case f&consensus.FlagYes != 0:
		return " " + lang.Get("verdict.yes")
	case f&consensus.FlagNo != 0:
		return " " + lang.Get("verdict.no")
	}
	return ""
}

func timerOrDiskSentence(run *view.Run, e *trace.Event) string {
	node := run.Name(e.Node)
	switch e.Kind {
	case trace.TimerSet:
		return run.Lang.Get("event.timer-set", "node", node, "timer", wording.TimerName(run, e.Timer()), "span", wording.FormatDuration(e.Timeout()))
	case trace.TimerCancel:
		return run.Lang.Get("event.timer-cancel", "node", node, "timer", wording.TimerName(run, e.Timer()))
	case trace.TimerFire:
		return run.Lang.Get("event.timer-fire", "node", node, "timer", wording.TimerName(run, e.Timer()))
	}
	size := wording.FormatSize(int64(e.DiskBytes()))
	switch e.Kind {
	case trace.Write:
		return run.Lang.Get("event.write", "node", node, "size", size)
	case trace.Sync:
		return run.Lang.Get("event.sync", "node", node, "size", size)
	}
	if e.TornBytes() > 0 {
		return run.Lang.Get("event.write-torn", "node", node, "size", size, "kept", wording.FormatSize(int64(e.TornBytes())))
	}
	return run.Lang.Get("event.write-lost", "node", node, "size", size)
}

// lastReportedTerm returns the last term that a node has reported up to event i. It does not call Run.State, because
// that would overwrite the state that a caller still uses.
func lastReportedTerm(run *view.Run, i int, node consensus.NodeID) consensus.Term {
	for ; i >= 0; i-- {
		if e := run.Event(i); e.Kind == trace.Term && e.Node == node {
			return e.Term
		}
	}
	return 0
}

// noteSentence describes a change of state that an engine has reported.
func noteSentence(run *view.Run, i int, e *trace.Event) string {
	node := run.Name(e.Node)
	args := []string{
		"node", node, "peer", run.Name(e.Peer), "termword", run.TermWord(), "term", run.TermText(e.Term),
		"indexword", run.IndexWord(), "index", wording.FormatInt(run.OriginalIndex(e.Index())),
	}
	withCommand := func() []string {
		return append(args, "command", wording.CellText(run, trace.Cell{Client: e.Peer, Seq: e.Seq(), Hash: e.ValueHash()}))
	}

	switch e.Kind {
	case trace.Role:
		// A plugin has no Rule event whose sentence names the term, so this sentence names it.
		if role := run.Role(e.Role()); run.HasPlugin() && (role.CollectsVotes || role.IsLeader) {
			term := lastReportedTerm(run, i, e.Node)
			return run.Lang.Get("event.role.term", "node", node, "role", wording.RoleName(run, e.Role()), "term", run.TermText(term))
		}
		return run.Lang.Get("event.role", append(args, "role", wording.RoleName(run, e.Role()))...)
	case trace.Term:
		if e.Slot() > 0 {
			return run.Lang.Get("event.term-at", args...)
		}
		return run.Lang.Get("event.term", args...)
	case trace.Vote:
		if e.Peer == consensus.None {
			return run.Lang.Get("event.vote-none", args...)
		}
		if shape.Of(run).Traits().VotesChange {
			return run.Lang.Get("event.vote-change", args...)
		}
		return run.Lang.Get("event.vote", args...)
	case trace.Tally:
		return run.Lang.Get("event.tally", append(args, "nodes", run.Names(e.NodeSet()))...)
	case trace.Leader:
		if e.Peer == consensus.None {
			return run.Lang.Get("event.leader-none", "node", node, "leaderword", run.LeaderWord())
		}
		return run.Lang.Get("event.leader", args...)
	case trace.Entry:
		if e.WasLearned() {
			return run.Lang.Get("event.entry-held", withCommand()...)
		}
		return run.Lang.Get("event.entry", withCommand()...)
	case trace.Replicas:
		set := consensus.ReplicaSetNames[int(e.ReplicaSet())%len(consensus.ReplicaSetNames)]
		return run.Lang.Get("event.replicas."+set, "node", node, "nodes", run.Names(e.NodeSet()))
	case trace.Flush:
		return run.Lang.Count("event.flush", int(e.Index()), args...)
	case trace.Truncate:
		if e.IsRecovery() {
			return run.Lang.Get("event.recovered", args...)
		}
		return run.Lang.Get("event.truncate", args...)
	case trace.Commit:
		return run.Lang.Get("event.commit", append(args, "n", wording.FormatInt(int64(e.Index())))...)
	case trace.Chosen:
		return run.Lang.Get("event.chosen", args...)
	case trace.Apply:
		if e.IsRebuilt() {
			return run.Lang.Get("event.rebuild", "node", node)
		}
		if e.IsRepeated() {
			return run.Lang.Get("event.apply-again", withCommand()...)
		}
		return run.Lang.Get("event.apply", withCommand()...)
	case trace.Progress:
		next, match := int64(e.NextIndex()), int64(e.MatchIndex())
		return run.Lang.Get("event.progress", append(args, "next", wording.FormatInt(next), "match", wording.FormatInt(match))...)
	case trace.Compact:
		return run.Lang.Get("event.compact", args...)
	case trace.Members:
		setName := consensus.MembershipSetNames[e.MemberSet()%len(consensus.MembershipSetNames)]
		return run.Lang.Get("event.members", "node", node, "set", run.Lang.Say(setName), "nodes", run.Names(e.NodeSet()))
	}
	return run.Lang.Get("event.unknown", args...)
}

// clientSentence describes a client's request, a retry, or the outcome.
func clientSentence(run *view.Run, i int, e *trace.Event) string {
	args := []string{"client", run.Name(e.Node), "node", run.Name(e.Peer), "n", strconv.Itoa(int(e.Seq()))}
	command := run.Command(e.Node, e.Seq())
	if e.Kind == trace.Invoke {
		command = run.Text(e.TextID())
	}
	if run.HidesSlots() {
		command = wording.CommandText(run, command)
	}
	args = append(args, "command", wording.QuoteText(command))

	switch e.Kind {
	case trace.Invoke:
		if e.Node == consensus.Clock { // the leader proposes this command because a deadline has passed
			return run.Lang.Get("event.passed", args...)
		}
		if e.Peer == consensus.Service { // a write to the service outside the cluster
			write := consensus.ParseServiceWrite(run.Text(e.TextID()))
			return run.Lang.Get("event.write-service", append(args, "what", write.Resource, "token", wording.TokenText(run, write.Token))...)
		}
		return run.Lang.Get("event.invoke", args...)
	case trace.Retry:
		if followsRefusal(run, i) {
			return run.Lang.Get("event.retry-sent-on", args...)
		}
		return run.Lang.Get("event.retry", args...)
	case trace.Response:
		return run.Lang.Get("event.answer", append(args, "result", wording.QuoteText(run.TranslateResponse(run.Text(e.TextID()))))...)
	case trace.GiveUp:
		if e.IsReportedUnknown() {
			return run.Lang.Get("event.outcome-unknown", args...)
		}
		if e.Status() == consensus.StatusUnsupported {
			return run.Lang.Get("event."+wording.UnsupportedKey(run, command), args...)
		}
		if e.IsRefusal() {
			return run.Lang.Get("event.rejected", args...)
		}
		if run.Protocol.SendsOnce(run.Machine, command) {
			return run.Lang.Get("event.give-up-once", args...)
		}
		return run.Lang.Get("event.give-up", append(args, "attempts", strconv.Itoa(int(e.Attempts())))...)
	}

	switch status := e.Status(); {
	case status == consensus.StatusNotLeader && e.LeaderHint() != consensus.None:
		return run.Lang.Get("event.refuse-leader", append(args, "leader", run.Name(e.LeaderHint()))...)
	case status == consensus.StatusNotLeader && run.Protocol.NotServingSentence != "":
		return run.Lang.Say(run.Protocol.NotServingSentence, args...)
	case status == consensus.StatusNotLeader:
		return run.Lang.Get("event.refuse-nobody", append(args, "leaderword", run.LeaderWord())...)
	case status == consensus.StatusDisconnected:
		return run.Lang.Get("event.disconnected", args...)
	case status == consensus.StatusTooFewReplicas:
		return run.Lang.Get("event.refuse-too-few", append(args, "error", run.Protocol.StatusText(status))...)
	case status == consensus.StatusFailed:
		return run.Lang.Get("event.refuse-failed", args...)
	case status == consensus.StatusBehind:
		return run.Lang.Get("event.refuse-behind", args...)
	}
	return run.Lang.Get("event.refuse-busy", args...)
}

// followsRefusal reports whether the client of event i got a refusal in the event before it, at the same time.
func followsRefusal(run *view.Run, i int) bool {
	if i <= 0 {
		return false
	}
	previous, e := run.Event(i-1), run.Event(i)
	return previous.Kind == trace.Refuse && previous.Node == e.Node && previous.T == e.T
}

// ruleSentence returns the sentence of a Rule event.
func ruleSentence(run *view.Run, e *trace.Event) string {
	r := run.Rule(e.RuleNumber())
	if r == nil || int(e.Outcome()) >= len(r.Sentences) {
		return run.Lang.Get("event.rule", "node", run.Name(e.Node), "n", strconv.Itoa(int(e.RuleNumber())))
	}
	values := e.SentenceValues(run.Protocol)
	values.Entry = wording.EntryText(run, e.Peer, e.Seq())
	template := r.Sentences[e.Outcome()]
	if run.HidesSlots() {
		template = run.Lang.Or("single."+r.ID+"-"+strconv.Itoa(int(e.Outcome())), template)
	}
	return wording.ProtocolSentence(run, template, values)
}

// registerSentence describes Register event i.
func registerSentence(run *view.Run, i int, e *trace.Event) string {
	key := "event.register-promised"
	if e.IsAcceptance() {
		key = "event.register-accepted"
	} else if e.IsIgnoredValue() {
		key = "event.register-ignored"
	}
	r := run.RegisterAfter(i)
	return run.Lang.Get(key, "node", run.Name(e.Node), "term", run.TermText(e.Term), "key", r.Key, "value", r.Value)
}

// hintSentence describes a Hint event.
func hintSentence(run *view.Run, e *trace.Event) string {
	key := "event.hint"
	if e.HintedReplica() == consensus.None {
		key = "event.hint-in-memory"
	}
	if e.IsHintRemoved() {
		key += ".removed"
	}
	return run.Lang.Get(key, "node", run.Name(e.Node), "replica", run.Name(e.HintedReplica()), "command", wording.EntryText(run, e.Peer, e.Seq()))
}
