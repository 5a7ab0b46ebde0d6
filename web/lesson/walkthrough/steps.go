package walkthrough

import (
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// step is a step of a walkthrough.
type step struct {
	end         view.Cursor // just after its last event
	title       string
	titleWeight int              // the importance of the title: see titles.go
	leader      consensus.NodeID // the leader that the title names; None: no node
	sentences   []string
}

// addSentence adds a sentence to the step. The step keeps the title with the highest weight.
func (s *step) addSentence(end view.Cursor, text, title string, weight int) {
	s.end = end
	s.sentences = append(s.sentences, text)
	if weight > s.titleWeight {
		s.title, s.titleWeight = title, weight
	}
}

// collectSteps returns the steps that lead to the outcome. If withAttempts is set, it includes attempts to become leader.
func collectSteps(run *view.Run, outcome *Outcome, withAttempts bool) (steps []step) {
	mentioned := map[topic]bool{}
	for _, line := range selectLines(run, outcome, withAttempts) {
		e := run.Event(line.Event)
		role, _ := roleAfter(run, line.Event)
		isMinorRule := e.Kind == trace.Rule && !role.IsLeader && !changesLog(run, line.Event)
		if e.Kind == trace.Send || e.Kind == trace.Retry || isMinorRule { // a walkthrough mentions these once for each topic
			if mentioned[topicOf(e)] {
				continue
			}
			mentioned[topicOf(e)] = true
		}
		lineEnd := cursorAfterLine(run, outcome, line.Line)
		if n := len(steps); n > 0 { // a restart ends after the other actions of its moment
			lineEnd.Events = max(lineEnd.Events, steps[n-1].end.Events)
		}
		if n := len(steps); n == 0 || role.IsLeader || steps[n-1].endsBefore(run, lineEnd, line.weight) {
			steps = append(steps, step{})
		}
		last := &steps[len(steps)-1]
		last.addSentence(lineEnd, line.Text, line.title, line.weight)
		if role.IsLeader {
			last.leader = e.Node
		}
	}
	retitleRepeatedSkips(run.Lang, steps)
	return steps
}

// cursorAfterLine returns the cursor after the events of a line. It is never past an event that breaks a guarantee,
// unless the walkthrough has told of that event.
func cursorAfterLine(run *view.Run, outcome *Outcome, line narrate.Line) view.Cursor {
	first, end := run.StepEvents(line.Event)
	if run.Event(line.Event).Kind == trace.Boot {
		end = endOfRestart(run, line.Event)
	}
	if precursor := outcome.Precursor.Event; outcome.hasPrecursor() && first <= precursor && line.Event != precursor {
		end = min(end, precursor)
	}
	if outcome.violatesInvariant() {
		end = min(end, outcome.Violation.Event)
	}
	return view.Cursor{T: line.T, Events: end}
}

// endOfRestart returns the end of the step in which a node loads its disk after a Boot event. If that step is delayed, it
// returns the end of the Boot event.
func endOfRestart(run *view.Run, boot int) int {
	e := run.Event(boot)
	for i := boot + 1; i < run.Len() && run.Event(i).T == e.T; i++ {
		if next := run.Event(i); next.Node == e.Node && view.IsEffect(next.Kind) {
			_, end := run.StepEvents(i)
			return end
		}
	}
	return boot + 1
}

// describeForgotten returns a sentence about the last command that a node's crash has lost, if the node restarts at an
// event. Otherwise it returns "".
func describeForgotten(run *view.Run, event int) string {
	e := run.Event(event)
	if e.Kind != trace.Boot || !run.HasLostWrite(event, e.Node) {
		return ""
	}
	before := slices.Clone(run.State(event).Node(e.Node).Log)
	after := run.State(endOfRestart(run, event)).Node(e.Node)
	for i, cell := range slices.Backward(before) {
		index := consensus.Index(i + 1)
		if index > after.SnapshotIndex && cell.Client.IsClient() && !view.EqualCommand(cell, after.At(index)) {
			return run.Lang.Get("story.forgot", "value", wording.EntryLabel(run, cell))
		}
	}
	return ""
}

// retitleRepeatedSkips gives each step about a skipped check, except the first, a title that marks it as a repetition.
func retitleRepeatedSkips(lang *texts.Language, steps []step) {
	isRepeat := false
	for i := range steps {
		if steps[i].titleWeight != weightSkippedCheck {
			continue
		}
		if isRepeat {
			steps[i].title = lang.Get("story.missing-again")
		}
		isRepeat = true
	}
}

// endsBefore reports whether a sentence at a cursor, with a title of that weight, must begin a new step.
func (s *step) endsBefore(run *view.Run, at view.Cursor, weight int) bool {
	if at.T-s.end.T > stepGap || len(s.sentences) == stepSentencesMax {
		return true
	}
	isFirstCrash := weight == weightCrash && s.titleWeight != weightCrash
	involvesViolation := weight == weightViolation || s.titleWeight == weightViolation // it gets a step of its own
	return isFirstCrash || involvesViolation || isDeposed(run, s.leader, at)
}

// titledLine is a line of the feed, with the title that it proposes for its step.
type titledLine struct {
	narrate.Line
	title  string
	weight int
}

// selectLines returns the lines of the feed that help to explain the outcome.
func selectLines(run *view.Run, outcome *Outcome, withAttempts bool) (selected []titledLine) {
	from, end := coveredRange(run, outcome)
	lines := narrate.Feed(run, end, narrate.FeedQuery{LinesBefore: feedLinesMax, SeparatesNodes: true})
	relevantAnswers := selectAnswers(run, outcome, lines)
	decisive := decisiveSkippedChecks(run, outcome)
	elected := electedCandidates(run, outcome)

	for _, line := range lines {
		reachesViolation := outcome.violatesInvariant() && line.Event >= outcome.Violation.Event
		if line.T <= from || reachesViolation || run.Event(line.Event).Kind == trace.Violation { // see withPrecursor
			continue
		}

		title, weight := titleOf(run, line, withAttempts, decisive[line.Event])
		if forgotten := describeForgotten(run, line.Event); forgotten != "" {
			line.Text = run.Lang.Join(line.Text, forgotten)
			weight = weightForgotten
		}

		mixedQuorum := describeMixedQuorum(run, line.Event)
		switch c, isVote := voteOf(run, line.Event); {
		case weight > 0: // the line has a title already
		case run.Event(line.Event).Kind == trace.Boot: // the start of the run explains nothing
			continue
		case mixedQuorum != "":
			line.Text = mixedQuorum
			title = run.Lang.Get("story.missing")
			weight = weightSkippedCheck
		case isVote && elected[c]:
			line.Text = run.Lang.Join(line.Text, explainVoteByLogs(run, line.Event))
			voter := run.Event(line.Event).Node
			title = run.Lang.Get("story.votes", "node", voter.String(), "peer", c.node.String())
			weight = weightVote
		case relevantAnswers[line.Event], sendsWronglyAnswered(run, outcome, line.Event), isAboutLogs(run, outcome) && changesLog(run, line.Event):
			title, weight = minorTitle(run, line.Event), weightMinor
		default:
			continue
		}

		if entry := findBeforeRule(run, line.Event, trace.Entry); entry >= 0 && run.HidesSlots() && !decisive[line.Event] {
			line.Text = narrate.Sentence(run, entry) // unlike the rule's sentence, this one names the value
		}
		line.Text = explainPaxosLine(run, line)
		if decisive[line.Event] {
			line.Text = run.Lang.Join(describeTrigger(run, line.Event), line.Text)
		}
		selected = append(selected, titledLine{line, title, weight})
	}
	return withPrecursor(run, outcome, withLostResponse(run, outcome, selected))
}

// describeTrigger returns a sentence about the message that a node handles at a Rule event, if a reader would not expect
// it: the message was delayed, or it is the first from a leader. Otherwise it returns "".
func describeTrigger(run *view.Run, event int) string {
	node := run.Event(event).Node
	isInput := func(e *trace.Event) bool {
		return e.Node == node && (e.Kind == trace.Deliver || e.Kind == trace.TimerFire)
	}
	input := event
	for input > 0 && !isInput(run.Event(input)) {
		input--
	}
	delivery := run.Event(input)
	if delivery.Kind != trace.Deliver {
		return ""
	}
	args := []string{"node", run.Name(delivery.Node), "peer", run.Name(delivery.Peer), "message", wording.MessageName(run, delivery.MessageKind())}
	for i := range input {
		if e := run.Event(i); e.Kind == trace.Delay && e.ID == delivery.ID {
			return run.Lang.Get("story.late", args...)
		}
	}
	if i := findAfterRule(run, event, trace.Leader); i >= 0 && run.Event(i).Peer == delivery.Peer {
		return run.Lang.Get("story.hears", args...)
	}
	return ""
}

// withLostResponse inserts a line if the request whose wrong answer ends the run had been applied before, and the
// response to it was lost.
func withLostResponse(run *view.Run, outcome *Outcome, lines []titledLine) []titledLine {
	answer := wrongResponseOf(run, outcome)
	if answer == nil {
		return lines
	}
	for i := range outcome.Violation.Event {
		e := run.Event(i)
		if e.Kind != trace.Loss || e.MessageKind() != consensus.KindReply || e.Node != answer.Node {
			continue
		}
		sender := run.State(i).Node(e.Peer)
		if applied := sender.At(sender.Applied); applied.Client == answer.Node && applied.Seq == answer.Seq() {
			text := run.Lang.Get("story.lost-response", "node", run.Name(e.Peer), "client", run.Name(e.Node), "command", run.Command(e.Node, answer.Seq()))
			return insertLine(lines, i, titledLine{narrate.Line{Event: i, T: e.T, Text: text}, run.Lang.Get("story.lost"), weightLostResponse})
		}
	}
	return lines
}

// insertLine inserts a line before the first one that is about the given event or a later one.
func insertLine(lines []titledLine, event int, line titledLine) []titledLine {
	at := slices.IndexFunc(lines, func(l titledLine) bool { return l.Event >= event })
	if at < 0 {
		at = len(lines)
	}
	return slices.Insert(lines, at, line)
}

// withPrecursor inserts a line about the invariant that breaks on the way to the outcome, if there is one. The line
// follows all others of its step, because the trace notes a change before the rule that explains it.
func withPrecursor(run *view.Run, outcome *Outcome, lines []titledLine) []titledLine {
	if !outcome.hasPrecursor() {
		return lines
	}
	broken := &outcome.Precursor
	_, end := run.StepEvents(broken.Event)
	line := narrate.Line{Event: broken.Event, T: broken.T, Text: broken.Text}
	return insertLine(lines, max(end, broken.Event), titledLine{line, run.Lang.Get("story.broken", "name", broken.Name), weightViolation})
}

// sendsWronglyAnswered reports whether, at an event, a client sends or repeats the request whose wrong answer ends the run.
func sendsWronglyAnswered(run *view.Run, outcome *Outcome, event int) bool {
	e, answer := run.Event(event), wrongResponseOf(run, outcome)
	isRequest := e.Kind == trace.Invoke || e.Kind == trace.Retry
	return isRequest && answer != nil && e.Node == answer.Node && e.Seq() == answer.Seq()
}

// isAboutLogs reports whether a walkthrough describes how the logs change. It does not if the outcome is a stall or a wrong
// answer without a precursor, because then the logs are correct.
func isAboutLogs(run *view.Run, outcome *Outcome) bool {
	if outcome.StallReason != "" {
		return false
	}
	return !outcome.violatesInvariant() || outcome.hasPrecursor() || run.Event(outcome.Violation.Event).Kind == trace.Violation
}

// selectAnswers returns the indexes of the Answer events that a walkthrough includes: none for a stall, all if the run ends
// with a wrong answer, and otherwise the last one.
func selectAnswers(run *view.Run, outcome *Outcome, lines []narrate.Line) map[int]bool {
	if outcome.StallReason != "" {
		return nil
	}
	answers := map[int]bool{}
	for _, line := range lines {
		if run.Event(line.Event).Kind != trace.Response {
			continue
		}
		if wrongResponseOf(run, outcome) == nil {
			clear(answers)
		}
		answers[line.Event] = true
	}
	return answers
}

// coveredRange returns the part of the run that a walkthrough covers. That part begins after from, which is -1 for the
// whole run. The walkthrough of a stall covers one second from the last answer to a client.
func coveredRange(run *view.Run, outcome *Outcome) (from consensus.Time, end view.Cursor) {
	from = -1
	if outcome.StallReason == "" {
		return from, outcome.End
	}
	for i := range outcome.End.Events {
		if e := run.Event(i); e.Kind == trace.Response {
			from = e.T
		}
	}
	return from, run.CursorAt(min(outcome.End.T, from+consensus.Second))
}
