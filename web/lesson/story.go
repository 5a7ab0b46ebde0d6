package lesson

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
	"parley/web/view"
)

// Bounds of a story.
const (
	storySteps     = 9                          // steps before the end
	stallSteps     = 5                          // steps of a run that gets stuck; later steps would only repeat them
	storyLines     = 500                        // lines of the feed from which the steps are chosen
	storySentences = 4                          // sentences in a step
	storyStepGap   = 15 * consensus.Millisecond // a longer pause between events begins a new step
)

// Outcome is the subject of a story: a run that a search found, and how it ends.
type Outcome struct {
	Script string
	End    view.Cursor
	Broken view.Breach // the promise that breaks at the end; the zero value: none
	Stall  string      // why the cluster makes no progress at the end; "": it does
}

// breaksPromise reports whether a promise breaks at the end of the run.
func (o *Outcome) breaksPromise() bool { return o.Broken.Name != "" }

// topic identifies what a sentence is about, so that a story does not repeat it.
type topic struct {
	node, peer consensus.NodeID
	rule       consensus.RuleID
	outcome    uint8
}

// topicOf returns the topic of an event.
func topicOf(e *trace.Event) topic { return topic{e.Node, e.Peer, e.Rule, e.Sub} }

// Story returns the files of a lesson that explains the end of a run: which nodes led, what failed, and where a rule
// that is off would have made a difference. It also returns the cursor of each step, because many events can have
// the same time.
func Story(run *view.Run, outcome Outcome) (Files, []view.Cursor) {
	steps := collectSteps(run, &outcome, true)
	switch n := len(steps); {
	case outcome.Stall != "":
		steps = steps[:min(n, stallSteps)]
	case n > storySteps: // too long: leave out the attempts to lead
		steps = collectSteps(run, &outcome, false)
		steps = steps[max(0, len(steps)-storySteps):]
	}
	head, first := firstStep(run, &outcome)
	steps = slices.Insert(steps, 0, first)
	broken := texts.Join(outcome.Broken.Text, describeConflict(run, &outcome))
	switch n := len(steps); {
	case outcome.Stall != "":
		sentences := []string{texts.Get("stall." + outcome.Stall), texts.Get("story.warning")}
		steps = append(steps, storyStep{at: outcome.End, title: texts.Get("story.stall"), sentences: sentences})
	case n > 1 && steps[n-1].at.T == outcome.End.T && steps[n-1].weight != weightMissedRule:
		steps[n-1].add(outcome.End, broken, texts.Get("story.broken", "name", outcome.Broken.Name), weightTop)
	default:
		steps = append(steps, storyStep{at: outcome.End, title: texts.Get("story.broken", "name", outcome.Broken.Name), sentences: []string{broken}})
	}

	plan, text, cursors := printSteps(steps)
	return Files{stepsFile: plan, "run.txt": outcome.Script, texts.Language() + ".txt": head + text}, cursors
}

// printSteps returns the contents of lesson.txt, the sections of the texts, and the cursor of each step.
func printSteps(steps []storyStep) (string, string, []view.Cursor) {
	var plan, text strings.Builder
	plan.WriteString("lesson 1 raft\n")
	at := make([]view.Cursor, len(steps))
	for i, s := range steps {
		name := "s" + strconv.Itoa(i)
		gap := s.at.T - at[max(0, i-1)].T
		plan.WriteString("\ntell " + name + "\n  when " + strconv.FormatInt(int64(gap), 10) + "ns passed\n")
		if i == 0 {
			plan.WriteString("  show logs\n")
		}
		at[i] = s.at
		text.WriteString("\n== " + name + "\n# " + s.title + "\n" + strings.Join(s.sentences, "\n") + "\n")
	}
	return plan.String(), text.String(), at
}

// firstStep returns the header of the lesson's texts, and the first step. That step names the rules that are off and matter here.
func firstStep(run *view.Run, outcome *Outcome) (head string, first storyStep) {
	off, others := missedRule(run, outcome)
	if title, lie := firstLie(run, outcome); off.Name == "" && title != "" {
		return "title: " + texts.Get("story.liar", "lie", title) + "\nabout: " + lie + "\nlearned: " + texts.Get("story.liar.learned") + "\n",
			storyStep{title: title, sentences: []string{lie, texts.Get("story.liar.watch", "name", outcome.Broken.Name)}}
	}
	if off.Name == "" {
		return "title: " + texts.Get("story.way") + "\nabout: " + texts.Get("story.way") + "\nlearned: " + texts.Get("story.other") + "\n",
			storyStep{title: texts.Get("story.start"), sentences: []string{texts.Get("story.shortest")}}
	}
	first = storyStep{title: texts.Get("story.off"), sentences: []string{texts.Get("story.rule", "name", off.Name, "says", off.Description)}}
	if off.Source != "" {
		first.sentences = append(first.sentences, texts.Get("story.source", "source", off.Source))
	}
	switch {
	case outcome.Stall != "":
		first.sentences = append(first.sentences, texts.Get("story.watch-stall"))
	case outcome.breaksPromise():
		first.sentences = append(first.sentences, texts.Get("story.watch", "name", outcome.Broken.Name))
	}
	if len(others) > 0 {
		first.sentences = append(first.sentences, texts.Get("story.others", "names", view.List(others)))
	}
	without := texts.Get("wait.without", "without", off.Without)
	return "title: " + texts.Get("story.title", "rule", off.Name) + "\nabout: " + without + "\nread: " + off.Source + "\n" +
		"learned: " + texts.Join(without, texts.Get("story.learned", "says", off.Description)) + "\n", first
}

// firstLie returns the title of the first lie that a node is set to tell, and a sentence about it. Both are "" if no node lies.
func firstLie(run *view.Run, outcome *Outcome) (title, sentence string) {
	for i := range outcome.End.Events {
		if e := run.Event(i); e.Kind == trace.Liar {
			title, _ = run.LieTitle(consensus.Lie(e.Sub))
			return title, run.Sentence(i)
		}
	}
	return "", ""
}
