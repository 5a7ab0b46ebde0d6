package lesson

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// storyStep is a step of a story.
type storyStep struct {
	end         view.Cursor // just after its last event
	title       string
	titleWeight int              // the importance of the title: see storytitles.go
	leader      consensus.NodeID // the leader that the title names; None: no node
	sentences   []string
}

// addSentence adds a sentence to the step. The step keeps the title with the highest weight.
func (s *storyStep) addSentence(end view.Cursor, text, title string, weight int) {
	s.end, s.sentences = end, append(s.sentences, text)
	if weight > s.titleWeight {
		s.title, s.titleWeight = title, weight
	}
}

// collectSteps returns the steps that lead to the outcome. If withAttempts is set, it includes attempts to become leader.
func collectSteps(run *view.Run, outcome *Outcome, withAttempts bool) (steps []storyStep) {
	mentioned := map[topic]bool{}
	for _, line := range selectLines(run, outcome, withAttempts) {
		e := run.Event(line.Event)
		role, _ := roleAfter(run, line.Event)
		isMinorRule := e.Kind == trace.Rule && !role.IsLeader && !changesLog(run, line.Event)
		if e.Kind == trace.Send || isMinorRule { // a story mentions these once for each topic
			if mentioned[topicOf(e)] {
				continue
			}
			mentioned[topicOf(e)] = true
		}
		lineEnd := view.Cursor{T: line.T}
		_, lineEnd.Events = run.Block(line.Event)
		if outcome.breaksPromise() {
			lineEnd.Events = min(lineEnd.Events, outcome.Breach.Event)
		}
		if n := len(steps); n == 0 || role.IsLeader || steps[n-1].endsBefore(run, lineEnd, line.weight) {
			steps = append(steps, storyStep{})
		}
		step := &steps[len(steps)-1]
		step.addSentence(lineEnd, line.Text, line.title, line.weight)
		if role.IsLeader {
			step.leader = e.Node
		}
	}
	hadMissedRule := false
	for i := range steps {
		if steps[i].titleWeight == weightMissedRule {
			if hadMissedRule {
				steps[i].title = texts.Get("story.missing-again")
			}
			hadMissedRule = true
		}
	}
	return steps
}

// endsBefore reports whether a sentence at a cursor, with a title of that weight, must begin a new step.
func (s *storyStep) endsBefore(run *view.Run, at view.Cursor, weight int) bool {
	if at.T-s.end.T > storyStepGap || len(s.sentences) == stepSentencesMax {
		return true
	}
	return weight == weightCrash && s.titleWeight != weightCrash || isDeposed(run, s.leader, at)
}

// titledLine is a line of the feed, with the title that it proposes for its step.
type titledLine struct {
	view.Line
	title  string
	weight int
}

// selectLines returns the lines of the feed that help to explain the outcome.
func selectLines(run *view.Run, outcome *Outcome, withAttempts bool) (selected []titledLine) {
	from, end := storyRange(run, outcome)
	lines := run.Feed(end, view.FeedQuery{LinesBefore: feedLinesMax})
	// If the outcome is a wrong answer or a stall, the logs are correct, and the story leaves out their changes.
	isAboutLogs := outcome.StallReason == "" && (!outcome.breaksPromise() || run.Event(outcome.Breach.Event).Kind == trace.Violation)
	relevantAnswers := map[int]bool{} // the indexes of the Answer events that the story includes
	for _, line := range lines {
		if run.Event(line.Event).Kind == trace.Answer && outcome.StallReason == "" {
			if isAboutLogs {
				clear(relevantAnswers) // keep only the last answer
			}
			relevantAnswers[line.Event] = true
		}
	}
	decisive, elected := decisiveMisses(run, outcome), electedCandidates(run, outcome)
	for _, line := range lines {
		if line.T <= from || outcome.breaksPromise() && line.Event >= outcome.Breach.Event {
			continue
		}
		title, weight := titleOf(run, line, withAttempts, decisive[line.Event])
		switch c, isVote := voteOf(run, line.Event); {
		case weight > 0: // the line has a title already
		case isVote && elected[c]:
			line.Text = texts.Join(line.Text, explainVoteByLogs(run, line.Event))
			title, weight = texts.Get("story.votes", "node", run.Event(line.Event).Node.String(), "peer", c.node.String()), weightVote
		case relevantAnswers[line.Event] || isAboutLogs && changesLog(run, line.Event):
			title, weight = minorTitle(run, line.Event), weightMinor
		default:
			continue
		}
		selected = append(selected, titledLine{line, title, weight})
	}
	return selected
}

// storyRange returns the part of the run that a story covers. That part begins after from, which is -1 for the
// whole run. The story of a stall covers one second from the last answer to a client.
func storyRange(run *view.Run, outcome *Outcome) (from consensus.Time, end view.Cursor) {
	from = -1
	if outcome.StallReason == "" {
		return from, outcome.End
	}
	for i := range outcome.End.Events {
		if e := run.Event(i); e.Kind == trace.Answer {
			from = e.T
		}
	}
	return from, run.Moment(min(outcome.End.T, from+consensus.Second))
}
