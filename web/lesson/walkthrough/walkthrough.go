package walkthrough

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Bounds of a walkthrough.
const (
	middleStepsMax   = 9                          // steps between the introduction and the ending
	stallStepsMax    = 5                          // steps of a run that gets stuck; later steps would only repeat them
	feedLinesMax     = 500                        // lines of the feed from which the steps are chosen
	stepSentencesMax = 4                          // sentences in a step
	stepGap          = 15 * consensus.Millisecond // a longer pause between events begins a new step
)

// unusualFactor is how many times its default a parameter may be before a walkthrough names it.
const unusualFactor = 10

// Whether a walkthrough includes the attempts of nodes to become leader.
const (
	includeAttempts = true
	omitAttempts    = false
)

// Outcome is what a walkthrough explains: a run that fails, and how it ends.
type Outcome struct {
	Script      string
	End         view.Cursor
	Violation   narrate.Violation // the invariant that breaks at the end; the zero value if none does
	Precursor   narrate.Violation // an invariant that breaks earlier and leads to Violation; the zero value if none does
	StallReason string            // why the cluster makes no progress at the end; "" if it makes progress
}

// ViolationOutcome returns the outcome of a run that breaks a guarantee. If that guarantee is internal to the algorithm,
// and harm follows before limit, the outcome is that harm. ok is false if the run breaks no guarantee.
func ViolationOutcome(run *view.Run, script string, limit consensus.Time) (outcome Outcome, ok bool) {
	first, ok := narrate.FirstViolation(run)
	if !ok {
		return outcome, false
	}
	outcome = Outcome{Script: script, Violation: first}
	if harm, isHarmed := narrate.FirstHarm(run, run.CursorAt(limit)); isHarmed && harm.Event > first.Event {
		outcome.Violation, outcome.Precursor = harm, first
	}
	outcome.End = run.CursorAfter(outcome.Violation.Event + 1)
	return outcome, true
}

// hasPrecursor reports whether another invariant breaks before the one at the end of the run.
func (o *Outcome) hasPrecursor() bool { return o.Precursor.Name != "" }

// violatesInvariant reports whether a guarantee breaks at the end of the run.
func (o *Outcome) violatesInvariant() bool { return o.Violation.Name != "" }

// topic identifies what a sentence is about, so that a walkthrough does not repeat it.
type topic struct {
	node, peer  consensus.NodeID
	rule        consensus.RuleNumber
	ruleOutcome uint8
}

// topicOf returns the topic of an event.
func topicOf(e *trace.Event) topic { return topic{e.Node, e.Peer, e.RuleNumber(), e.Outcome()} }

// Generate returns the files of a lesson that explains the end of a run: which nodes led, what failed, and where a rule
// that is off would have made a difference. It also returns the cursor of each step, because many events can have
// the same time.
func Generate(run *view.Run, outcome Outcome) (lesson.Files, []view.Cursor) {
	steps := middleSteps(run, &outcome)
	header, first := firstStep(run, &outcome)
	if settings := unusualSettings(run); len(settings) > 0 {
		first.sentences = append(first.sentences, run.Lang.Get("story.settings", "settings", view.List(run.Lang, settings)))
	}
	if len(run.Setup.Disks) > 0 {
		first.sentences = append(first.sentences, run.Lang.Get("story.disks"))
	}
	steps = slices.Insert(steps, 0, first)
	steps = appendEnding(steps, run, &outcome)
	stepsText, sections, cursors := formatSteps(run, steps)
	return lesson.Files{lesson.StepsFile: stepsText, "run.txt": outcome.Script, run.Lang.Code() + ".txt": header + sections}, cursors
}

// middleSteps returns the steps between the introduction and the ending, within the bounds of a walkthrough.
func middleSteps(run *view.Run, outcome *Outcome) []step {
	steps := collectSteps(run, outcome, includeAttempts)
	switch {
	case outcome.StallReason != "":
		return steps[:min(len(steps), stallStepsMax)]
	case len(steps) > middleStepsMax:
		steps = collectSteps(run, outcome, omitAttempts)
		return steps[max(0, len(steps)-middleStepsMax):]
	}
	return steps
}

// appendEnding describes the stall or the broken guarantee at the end of a walkthrough. steps begins with the introduction.
func appendEnding(steps []step, run *view.Run, outcome *Outcome) []step {
	if outcome.StallReason != "" {
		sentences := []string{run.Lang.Get("stall." + outcome.StallReason), run.Lang.Get("story.warning")}
		return append(steps, step{end: outcome.End, title: run.Lang.Get("story.stall"), sentences: sentences})
	}
	title := run.Lang.Get("story.broken", "name", outcome.Violation.Name)
	text := outcome.Violation.Text
	if text == outcome.Precursor.Text {
		text = run.Lang.Get("story.same-conflict")
	}
	text = run.Lang.Join(text, describeConflict(run, outcome))
	text = run.Lang.Join(text, recallResponse(run, outcome))
	last := &steps[len(steps)-1]
	if len(steps) > 1 && last.end.T == outcome.End.T && last.titleWeight < weightSkippedCheck {
		// The guarantee breaks at the time of the last step, so that step also describes the violation.
		last.addSentence(outcome.End, text, title, weightViolation)
		return steps
	}
	return append(steps, step{end: outcome.End, title: title, sentences: []string{text}})
}

// formatSteps returns the contents of lesson.txt, the sections of the texts, and the cursor of each step.
func formatSteps(run *view.Run, steps []step) (stepsText, sectionsText string, cursors []view.Cursor) {
	var stepLines, sections strings.Builder
	stepLines.WriteString("lesson 1 raft\n")
	cursors = make([]view.Cursor, len(steps))
	for i, s := range steps {
		name := "s" + strconv.Itoa(i)
		gap := s.end.T - cursors[max(0, i-1)].T
		stepLines.WriteString("\ntell " + name + "\n  when " + strconv.FormatInt(int64(gap), 10) + "ns passed\n")
		if i == 0 && !shape.Of(run).Traits().StageShowsLogs {
			stepLines.WriteString("  show logs\n")
		}
		cursors[i] = s.end
		sections.WriteString("\n== " + name + "\n# " + s.title + "\n" + strings.Join(s.sentences, "\n") + "\n")
	}
	return stepLines.String(), sections.String(), cursors
}

// firstStep returns the header of the lesson's texts, and the first step. That step names the rules that are off
// and affect the outcome. If no rule is off, it describes the first lie, if there is one.
func firstStep(run *view.Run, outcome *Outcome) (header string, first step) {
	if rule, otherRules := mainDisabledRule(run, outcome); rule.Name != "" {
		return disabledRuleHeader(run.Lang, &rule), disabledRuleStep(run.Lang, &rule, otherRules, outcome)
	}
	if title, lie := firstLie(run, outcome); title != "" {
		header = "title: " + run.Lang.Get("story.liar", "lie", title) + "\n" +
			"about: " + lie + "\n" +
			"learned: " + run.Lang.Get("story.liar.learned") + "\n"
		sentences := []string{lie, run.Lang.Get("story.liar.watch", "name", outcome.Violation.Name)}
		return header, step{title: title, sentences: sentences}
	}
	header = "title: " + run.Lang.Get("story.way") + "\n" +
		"about: " + run.Lang.Get("story.way") + "\n" +
		"learned: " + run.Lang.Get("story.other") + "\n"
	return header, step{title: run.Lang.Get("story.start"), sentences: []string{run.Lang.Get("story.shortest")}}
}

// disabledRuleHeader returns the header of the texts for a walkthrough about a rule that is off.
func disabledRuleHeader(lang *texts.Language, rule *inspect.RuleView) string {
	consequence := lang.Get("wait.without", "without", rule.EffectWhenOff)
	return "title: " + lang.Get("story.title", "rule", rule.Name) + "\n" +
		"about: " + consequence + "\n" +
		"read: " + rule.Source + "\n" +
		"learned: " + consequence + "\n"
}

// disabledRuleStep returns the first step of a walkthrough about a rule that is off.
func disabledRuleStep(lang *texts.Language, rule *inspect.RuleView, otherRules []string, outcome *Outcome) step {
	sentences := []string{lang.Get("story.rule", "name", rule.Name, "says", rule.Description)}
	if rule.Source != "" {
		sentences = append(sentences, lang.Get("story.source", "source", rule.Source))
	}
	switch {
	case outcome.StallReason != "":
		sentences = append(sentences, lang.Get("story.watch-stall"))
	case outcome.violatesInvariant():
		sentences = append(sentences, lang.Get("story.watch", "name", outcome.Violation.Name))
	}
	if len(otherRules) > 0 {
		sentences = append(sentences, lang.Get("story.others", "names", view.List(lang, otherRules)))
	}
	return step{title: lang.Get("story.off"), sentences: sentences}
}

// unusualSettings describes the settings with which a run starts, and which a reader would not assume: each option
// that differs from its default, and each parameter that makes faults much more likely.
func unusualSettings(run *view.Run) (settings []string) {
	add := func(label, value string) {
		settings = append(settings, run.Lang.Get("story.setting", "name", label, "value", value))
	}
	for _, option := range run.Setup.Options {
		if i := run.Protocol.OptionIndex(option.Name); i >= 0 && option.Value != run.Protocol.Options[i].Default {
			label, _ := wording.OptionLabel(run, i)
			add(label, wording.FormatOption(run, i, option.Value))
		}
	}
	for _, info := range scenario.ParameterTable[1:] {
		value := run.Setup.Parameters[info.Parameter]
		isUnusual := value > unusualFactor*info.Default
		if info.Parameter == scenario.Patience { // only an impatient client changes a run
			isUnusual = value < info.Default
		}
		if isUnusual {
			label, _ := wording.ParameterLabel(run.Lang, info.Parameter)
			add(label, wording.FormatParameter(run.Lang, info.Parameter, value))
		}
	}
	return settings
}

// firstLie returns the title of the first kind of lie that was assigned to a node, and a sentence about it. Both are ""
// if no node lies.
func firstLie(run *view.Run, outcome *Outcome) (title, sentence string) {
	for i := range outcome.End.Events {
		if e := run.Event(i); e.Kind == trace.Byzantine {
			title, _ = wording.DescribeLie(run, e.Lie())
			return title, narrate.Sentence(run, i)
		}
	}
	return "", ""
}
