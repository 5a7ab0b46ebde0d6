package judge

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/judge/suite"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

const (
	// contextLines is the number of lines that a summary keeps up to and including an important line.
	contextLines = 24
	// gapLine is the line that replaces the lines that are left out.
	gapLine = "…"
)

// brokenInvariant returns the invariant that the bug breaks, or nil.
func (r *run) brokenInvariant() *spec.Invariant {
	invariants := r.judge.protocol.Invariants
	if i := slices.IndexFunc(invariants, func(inv spec.Invariant) bool { return inv.ID == r.bug.id }); i >= 0 {
		return &invariants[i]
	}
	return nil
}

// violates reports whether the bug is a violation of this kind of invariant.
func (r *run) violates(kind spec.InvariantKind) bool {
	return r.judge.protocol.InvariantKind(r.bug.id) == kind
}

// panicText returns the message of the panic, or "" if the bug is not a panic.
func (r *run) panicText() string {
	for _, e := range slices.Backward(r.events[:r.bug.eventIndex+1]) {
		if e.IsTrap() && r.violates(spec.NoTrap) {
			return trimStack(r.world.Text(e.TextID()))
		}
	}
	return ""
}

// trimStack reduces the report of a Go panic to its message and the frames of the engine's author, without arguments
// and offsets. It returns the report unchanged if there are no such frames.
func trimStack(report string) string {
	message, stack, _ := strings.Cut(report, "\n\ngoroutine ")
	stack, _, _ = strings.Cut(stack, "\n\n")
	lines, frames := strings.Split(stack, "\n"), ""
	for i := 1; i < len(lines); i++ {
		function, _, _ := strings.Cut(lines[i-1], " in goroutine ")
		place, _, _ := strings.Cut(lines[i], " +0x")
		isForeign := slices.ContainsFunc(foreignFrames, func(s string) bool { return strings.Contains("\n"+function+place, s) })
		if isForeign || !strings.HasPrefix(place, "\t") || !strings.Contains(place, ".go:") {
			continue
		}
		if open := strings.LastIndexByte(function, '('); open > 0 && strings.HasSuffix(function, ")") {
			function = function[:open]
		}
		frames += "\n" + function + "\n" + place
	}
	if frames == "" {
		return report
	}
	return message + "\n" + frames
}

// foreignFrames identify the frames of Parley's glue code, and of the standard packages in which an engine's panic tends
// to begin. A newline matches the start of a frame.
var foreignFrames = []string{
	"/labrpc/", "/labgob/", "/parley_glue.go:", "/glue_wasip1.go:",
	"\npanic(", "\nruntime.", "\ninternal/", "\nsync.", "\nreflect.", "\nlog.", "\nmath/",
	"\nencoding/", "\nsort.", "\nslices.", "\ntime.", "\ncreated by time.",
}

// panicKey returns a key that distinguishes panics: their first line without its digits, which are often values,
// and their first frame.
func (r *run) panicKey() string {
	line, rest, _ := strings.Cut(r.panicText(), "\n")
	_, rest, _ = strings.Cut(rest, "\t")
	place, _, _ := strings.Cut(rest, "\n")
	return strings.Join(strings.FieldsFunc(line, func(c rune) bool { return c >= '0' && c <= '9' }), "") + place
}

// bugWithSummary returns the bug with its summary. Its key consists of the clue, if there is one, and the kind of failure.
func (r *run) bugWithSummary() suite.Bug {
	found, cause := r.bugForShrinker(), r.findClue()
	f := suite.Bug{
		Key: found.Failure, Kind: r.bug.id, Script: found.Script.String(), Size: uint32(found.Size()),
		Summary: abridge(append(r.narrate(cause), r.bugLine())), Output: r.panicText(),
	}
	f.Title, _, f.Advice = r.describeBug()
	if cause != nil {
		f.Key, f.Advice = cause.id+" "+f.Key, cause.advice
		if cause.id == "nothing-stored" { // It breaks every invariant, and is certainly a single mistake.
			f.Key = cause.id
		}
	}
	return f
}

// narrate returns the lines for the events up to the bug, with an important line for its cause. cause may be nil.
func (r *run) narrate(cause *clue) (summary []suite.SummaryLine) {
	lastIndex := r.bug.eventIndex
	if cause != nil {
		lastIndex = max(lastIndex, cause.eventIndex)
	}
	n := narrator{run: r, stateBefore: trace.NewState(len(r.state.Nodes), len(r.state.Clients))}
	for i := range r.events[:lastIndex+1] {
		e := &r.events[i]
		text := n.sentence(e)
		n.observe(e)
		isRepeated := len(summary) > 0 && summary[len(summary)-1].Text == text
		if text != "" && !isRepeated {
			summary = append(summary, suite.SummaryLine{At: e.T, Text: text})
		}
		if cause != nil && cause.eventIndex == i {
			summary = append(summary, suite.SummaryLine{At: e.T, Text: cause.text, Important: true})
		}
	}
	return summary
}

// bugLine returns the last line of the summary, which describes the bug.
func (r *run) bugLine() suite.SummaryLine {
	line := suite.SummaryLine{At: r.bug.time, Important: true}
	_, line.Text, _ = r.describeBug()
	if r.brokenInvariant() != nil {
		e := &r.events[r.bug.eventIndex]
		line.Node, line.Peer, line.Term, line.A, line.B = e.Node, e.Peer, e.Term, e.A, e.B
	}
	if missed := r.missedWrite(); missed != "" {
		line.Text = phrase.Format("A single copy of the data could not give this response. It ignores \"{1}\", which had "+
			"already completed.", missed)
	}
	return line
}

// missedWrite returns a command that a wrong response ignores, or "".
func (r *run) missedWrite() string {
	v := r.checks.Verdict()
	anomaly := v.FirstWrongResponse()
	if anomaly == nil || int(anomaly.ResponseEvent) != r.bug.eventIndex || len(anomaly.Contradicted) == 0 {
		return ""
	}
	response := &r.events[anomaly.Contradicted[0]]
	for _, e := range r.events {
		if e.Kind == trace.Invoke && e.Node == response.Node && e.Seq() == response.Seq() {
			return r.world.Text(e.TextID())
		}
	}
	return ""
}

// abridge keeps the important lines and those shortly before them. It replaces each sequence of other lines
// by gapLine.
func abridge(summary []suite.SummaryLine) (short []suite.SummaryLine) {
	for i, line := range summary {
		window := summary[i:min(i+contextLines, len(summary))]
		if slices.ContainsFunc(window, func(l suite.SummaryLine) bool { return l.Important }) {
			short = append(short, line)
		} else if len(short) == 0 || short[len(short)-1].Text != gapLine {
			short = append(short, suite.SummaryLine{At: line.At, Text: gapLine})
		}
	}
	return short
}

// describeBug returns the name of the bug, the last sentence of its summary, and advice about its usual cause.
func (r *run) describeBug() (title, sentence, advice string) {
	stall := phrase.Format("The cluster has stalled: {1}.", r.probe.Why)
	switch r.bug.id {
	case bugNoLeader:
		return phrase.Format("Stalled: no leader"), stall,
			phrase.Format("Every node needs a running election timer, with a new random timeout each time it is set. " +
				"Reset it only on a message from the leader or when granting a vote, and always adopt a newer term (section 5.2).")
	case bugUnanswered:
		title = phrase.Format("Stalled: no response")
		sentence = stall
		if !r.judge.respondsToRequests {
			return title, sentence, r.unfinishedEngineAdvice()
		}
		return title, sentence, phrase.Format("Look at the end of the run. Does the leader resend lost entries, and back " +
			"up when a follower rejects them? Does a new leader reset nextIndex? Does a node set its timers after a " +
			"restart? Does a retried request get a response?")
	case bugUnstableLeader:
		return phrase.Format("No stable leader"),
			phrase.Format("There are no faults, but {1} leaders were elected in a row.", electionsMax+1),
			phrase.Format("The leader must send heartbeats well within the election timeout, and each one must reset the follower's election timer (section 5.2).")
	case bugFlood:
		return phrase.Format("Too many messages"), phrase.Format("More than {1} messages are in flight.", inFlightMax),
			phrase.Format("Look for a message that triggers several others, whose replies do the same.")
	case bugInProbe:
		return r.probe.Violation, r.probe.Violation, ""
	case bugHalted:
		return phrase.Format("A step never returns"), r.world.HaltReason(),
			phrase.Format("That node's last message or timer shows which input caused it.")
	}

	invariant := r.brokenInvariant()
	if r.violates(spec.NoTrap) {
		advice = phrase.Format("A message or a reply can arrive late, so an index in it may be outside the log by then.")
		if slices.ContainsFunc(r.events, func(e trace.Event) bool { return isTornWrite(&e) }) {
			advice = phrase.Format("Messages can be delayed or duplicated, so an index in them may be outside the log. After a " +
				"crash, the disk can end with a torn record.")
		}
		return phrase.Format("Panic"), invariant.Violation, advice
	}
	return phrase.Format("“{1}” is violated", invariant.Name), invariant.Sentence(r.events[r.bug.eventIndex].Variant()), r.usualCauseAdvice()
}

// unfinishedEngineAdvice is the advice for an engine that has never answered.
func (r *run) unfinishedEngineAdvice() string {
	hasCommitted := slices.ContainsFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Commit && e.Index() > 0 })
	switch {
	case !r.judge.reportsRole:
		return phrase.Format("Start with elections (section 5.2), and note each node's role, so that the judge can test them.")
	case !r.judge.reportsLog:
		return phrase.Format("Build the log next (section 5.3). The leader appends each request, and sends new entries " +
			"with AppendEntries. When a majority has an entry, the leader commits it, applies it and responds to the " +
			"client. Other nodes refuse requests and point to the leader.")
	case !hasCommitted:
		return phrase.Format("The log grows, but nothing is committed. Have followers acknowledge entries, track " +
			"matchIndex for each, and commit what a majority has (Figure 2, Leaders).")
	}
	return phrase.Format("Entries are committed, but no client is told. Apply each committed entry, and have the leader respond with the client and request number.")
}

// usualCauseAdvice is the advice for a broken invariant without a clue.
func (r *run) usualCauseAdvice() string {
	switch {
	case !r.judge.isLikeRaft:
		return r.brokenInvariant().Description
	case r.violates(spec.ElectionSafety):
		return phrase.Format("Usually a node voted twice in one term, perhaps after a restart, or a candidate counted a " +
			"duplicate vote or one from an older term (section 5.2).")
	case !r.judge.reportsLog:
		return phrase.Format("Usually something was not persisted before a reply, or a stale reply was counted. If your " +
			"implementation notes its state and log, the judge can find the step that went wrong.")
	case r.events[r.bug.eventIndex].Kind == trace.Response:
		return phrase.Format("The logs agree, so look at how entries are applied and responded to: in order, exactly " +
			"once, and again after a restart or from a snapshot.")
	}
	return phrase.Format("Usually an index is off by one, or a node that has stepped down still acts as the leader. Compare the logs just before the end of the run (section 5.3).")
}

// narrator turns events into the sentences of a summary. It cannot use the page's feed, as a walkthrough does: the judge runs
// in a worker that has no translations, and the page never gets the trace of a run that it has not opened.
type narrator struct {
	*run
	stateBefore       *trace.State      // the state before the event that is being described
	restoringNodes    consensus.NodeSet // the nodes that have had no input since their start
	delayedMessageIDs []uint32
	lastInput         *trace.Event // the last input of any node
}

// observe updates the narrator with an event. Call it after sentence, which needs the state before the event.
func (nr *narrator) observe(e *trace.Event) {
	if isInput(e) {
		nr.lastInput = e
	}
	switch e.Kind {
	case trace.Boot:
		nr.restoringNodes.Add(e.Node)
	case trace.Deliver, trace.TimerFire:
		nr.restoringNodes.Remove(e.Node)
	case trace.Delay:
		nr.delayedMessageIDs = append(nr.delayedMessageIDs, e.ID)
	}
	nr.stateBefore.Apply(e)
}

// isIsolated reports whether a partition separates a node from all others.
func (nr *narrator) isIsolated(id node) bool {
	return !slices.ContainsFunc(nr.stateBefore.Nodes, func(n trace.Node) bool { return n.ID != id && !nr.stateBefore.Partitioned(id, n.ID) })
}

// sentence returns the line for an event, or "" if the summary leaves the event out.
func (nr *narrator) sentence(e *trace.Event) string {
	name, peer := e.Node.String(), e.Peer.String()
	switch e.Kind {
	case trace.Crash:
		if !e.IsTrap() {
			return phrase.Format("{1} crashes.", name)
		}
		if input := nr.lastInput; input.Kind == trace.Deliver && input.Peer.IsNode() {
			return phrase.Format("{1} receives a message for term {2} from {3}: {4}.",
				name, int(input.Term), input.Peer.String(), nr.messageName(input))
		}
	case trace.WriteLost:
		if isTornWrite(e) {
			return phrase.Format("{1} was writing {2} bytes. Only the first {3} "+
				"reached its disk.", name, int(e.DiskBytes()), int(e.TornBytes()))
		}
	case trace.Deliver:
		if slices.Contains(nr.delayedMessageIDs, e.ID) {
			return phrase.Format("The delayed message from {1} reaches {2}.", peer, name)
		}
	case trace.Boot:
		if isCausedByAction := e.ID != 0; isCausedByAction {
			return phrase.Format("{1} restarts.", name)
		}
	case trace.Pause:
		return phrase.Format("{1} pauses for a while.", name)
	case trace.Cut:
		return phrase.Format("Messages from {1} to {2} are lost from now on.", name, peer)
	case trace.Heal, trace.Partition:
		return nr.networkSentence(e)
	case trace.Delay:
		if !slices.Contains(nr.delayedMessageIDs, e.ID) {
			return phrase.Format("A message from {1} to {2} is delayed: {3}.", name, peer, nr.messageName(e))
		}
	case trace.Compact:
		if !nr.restoringNodes.Has(e.Node) {
			return phrase.Format("{1} now has a snapshot up to index {2}.", name, int(e.Index()))
		}
	case trace.Parameter:
		return nr.parameterSentence(e)
	case trace.Vote:
		return nr.voteSentence(e)
	case trace.Role:
		if nr.judge.protocol.Roles[e.Role()].IsLeader {
			return phrase.Format("{1} becomes the leader of term {2}.", name, int(nr.stateBefore.Node(e.Node).Term))
		}
	case trace.TimerFire:
		if isCausedByAction := e.ID != 0; isCausedByAction && !nr.judge.reportsRole {
			return phrase.Format("{1}'s election timer expires.", name)
		}
	case trace.Commit:
		if nr.judge.protocol.Roles[nr.stateBefore.Node(e.Node).Role].IsLeader {
			return phrase.Format("{1} commits up to index {2}.", name, int(e.Index()))
		}
	case trace.Send:
		if c := nr.stateBefore.Client(e.Node); c != nil && c.EarlierAttempts == 0 {
			return phrase.Format("{1} sends \"{2}\" to {3}.", name, nr.world.Text(c.CommandTextID), peer)
		}
	case trace.Response:
		return phrase.Format("{1} gets the response \"{2}\" to \"{3}\" from {4}.",
			name, nr.world.Text(e.TextID()), nr.world.Text(nr.stateBefore.Client(e.Node).CommandTextID), peer)
	}
	return ""
}

// voteSentence describes a new vote. It returns "" if the summary leaves the vote out.
func (nr *narrator) voteSentence(e *trace.Event) string {
	name, peer := e.Node.String(), e.Peer.String()
	switch n := nr.stateBefore.Node(e.Node); {
	case nr.restoringNodes.Has(e.Node): // The node has read the vote from its disk.
	case e.Peer == e.Node && nr.judge.protocol.Roles[n.Role].CollectsVotes && nr.isIsolated(e.Node):
		// An isolated node campaigns again and again.
	case e.Peer == e.Node:
		return phrase.Format("{1} starts an election for term {2}.", name, int(n.Term))
	case e.Peer != consensus.None:
		return phrase.Format("{1} votes for {2} in term {3}.", name, peer, int(n.Term))
	}
	return ""
}

// messageName returns the name of the kind of a message between nodes.
func (nr *narrator) messageName(e *trace.Event) string {
	for _, m := range nr.judge.protocol.Messages {
		if m.Kind == e.MessageKind() {
			return m.Name
		}
	}
	return ""
}

// networkSentence describes the action behind a Heal or a Partition, which can have several events.
func (nr *narrator) networkSentence(e *trace.Event) string {
	a := &nr.world.Actions()[e.ID-1] // e.ID is the number of the action, from 1
	switch {
	case a.Kind == scenario.Partition:
		var groups []string
		rest := consensus.FirstNodes(len(nr.stateBefore.Nodes))
		for _, g := range a.Groups {
			groups = append(groups, g.String())
			rest = rest.Minus(g)
		}
		if rest.Len() > 0 {
			groups = append(groups, rest.String())
		}
		return phrase.Format("The network is partitioned: {1}.", strings.Join(groups, " | "))
	case a.AppliesEverywhere():
		return phrase.Format("All nodes can reach each other again.")
	}
	return phrase.Format("Messages from {1} to {2} arrive again.", e.Node.String(), e.Peer.String())
}

// parameterSentence describes a changed setting. It returns "" for the settings of clients.
func (nr *narrator) parameterSentence(e *trace.Event) string {
	parameter := scenario.Parameter(e.Setting())
	value := scenario.FormatParameter(parameter, e.Value())
	switch {
	case parameter == scenario.Patience, parameter == scenario.Pace:
		return ""
	case parameter == scenario.Latency && e.Peer != consensus.None:
		return phrase.Format("Messages from {1} to {2} take {3} from now on.", e.Node.String(), e.Peer.String(), value)
	case parameter == scenario.Copies && e.Peer != consensus.None:
		return phrase.Format("{1} of the messages from {2} to {3} arrive twice from now on.",
			value, e.Node.String(), e.Peer.String())
	case parameter == scenario.DiskTime && e.Node != consensus.None:
		return phrase.Format("Disk writes on {1} take {2} from now on.", e.Node.String(), value)
	}
	return phrase.Format("The setting {1} is {2} from now on.", parameter.String(), value)
}
