package lesson

import (
	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// storyStep is a step of a story.
type storyStep struct {
	at        view.Cursor // just after its last event
	title     string
	weight    int              // the importance of the title: see storytitles.go
	leader    consensus.NodeID // the leader that the title names; None: no node
	sentences []string
}

// add adds a sentence to the step. The step keeps the title with the highest weight.
func (s *storyStep) add(at view.Cursor, text, title string, weight int) {
	s.at, s.sentences = at, append(s.sentences, text)
	if weight > s.weight {
		s.title, s.weight = title, weight
	}
}

// collectSteps returns the steps that lead to the outcome. If withAttempts is set, it includes attempts to become leader.
func collectSteps(run *view.Run, outcome *Outcome, withAttempts bool) (steps []storyStep) {
	mentioned := map[topic]bool{}
	for _, l := range selectLines(run, outcome, withAttempts) {
		e := run.Event(l.Event)
		role, _ := roleAfter(run, l.Event)
		if e.Kind == trace.Send || e.Kind == trace.Rule && !role.Leads && !changesLog(run, l.Event) {
			if mentioned[topicOf(e)] {
				continue
			}
			mentioned[topicOf(e)] = true
		}
		at := view.Cursor{T: l.T}
		_, at.Events = run.Block(l.Event)
		if outcome.breaksPromise() {
			at.Events = min(at.Events, outcome.Broken.Event)
		}
		if n := len(steps); n == 0 || role.Leads || steps[n-1].endsBefore(run, at, l.weight) {
			steps = append(steps, storyStep{})
		}
		step := &steps[len(steps)-1]
		step.add(at, l.Text, l.title, l.weight)
		if role.Leads {
			step.leader = e.Node
		}
	}
	missedBefore := false
	for i := range steps {
		if steps[i].weight == weightMissedRule {
			if missedBefore {
				steps[i].title = texts.Get("story.missing-again")
			}
			missedBefore = true
		}
	}
	return steps
}

// endsBefore reports whether a sentence at a cursor, with a title of that weight, must begin a new step.
func (s *storyStep) endsBefore(run *view.Run, at view.Cursor, weight int) bool {
	if at.T-s.at.T > storyStepGap || len(s.sentences) == storySentences {
		return true
	}
	return weight == weightCrash && s.weight != weightCrash || isDeposed(run, s.leader, at)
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
	lines := run.Feed(end, view.FeedQuery{Before: storyLines})
	// If the outcome is a wrong answer or a stall, the logs are correct, and the story leaves out their changes.
	aboutLogs := outcome.Stall == "" && (!outcome.breaksPromise() || run.Event(outcome.Broken.Event).Kind == trace.Violation)
	answers := map[int]bool{} // the events of the answers to clients that matter
	for _, l := range lines {
		if run.Event(l.Event).Kind == trace.Answer && outcome.Stall == "" {
			if aboutLogs {
				clear(answers) // only the last one
			}
			answers[l.Event] = true
		}
	}
	decisive, elected := decisiveMisses(run, outcome), winners(run, outcome)
	for _, l := range lines {
		if l.T <= from || outcome.breaksPromise() && l.Event >= outcome.Broken.Event {
			continue
		}
		title, weight := titleOf(run, l, withAttempts, decisive[l.Event])
		switch c, isVote := voteOf(run, l.Event); {
		case weight > 0:
		case isVote && elected[c]:
			l.Text = texts.Join(l.Text, logsOfVote(run, l.Event))
			title, weight = texts.Get("story.votes", "node", run.Event(l.Event).Node.String(), "peer", c.node.String()), weightVote
		case answers[l.Event] || aboutLogs && changesLog(run, l.Event):
			title, weight = minorTitle(run, l.Event), weightMinor
		default:
			continue
		}
		selected = append(selected, titledLine{l, title, weight})
	}
	return selected
}

// storyRange returns the part of the run that a story covers; it begins after from. The story of a stall covers one
// second from the last answer to a client.
func storyRange(run *view.Run, outcome *Outcome) (from consensus.Time, end view.Cursor) {
	from = -1
	if outcome.Stall == "" {
		return from, outcome.End
	}
	for i := range outcome.End.Events {
		if e := run.Event(i); e.Kind == trace.Answer {
			from = e.T
		}
	}
	return from, run.Moment(min(outcome.End.T, from+consensus.Second))
}
