package course

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

// task is the state of a lesson step in which the reader must reach a goal by acting on the cluster.
type task struct {
	initialActionCount int                // how many actions the script had before the reader began
	outcome            lesson.TaskOutcome // how the task ends unless the reader acts again; it may lie ahead of the cursor
	judged             runExtent          // what outcome is based on; zero while the worker computes the consequences of an action
	hasFailed          bool               // the cursor has reached a failure
	showsSolution      bool               // the run is a prepared solution
	pauseAt            consensus.Time     // where the run will wait for the next move; 0 if it plays on
}

// runExtent is how much is known about a run.
type runExtent struct {
	until     consensus.Time
	anomalies int
}

// verdictDelayMax is the longest real time from a move that solves a task to its goal. It leaves a slow device one
// second of the three that a reader should wait at most.
const verdictDelayMax = 2 * consensus.Second

// moveDuration is how far the run plays after a move, in a task that waits between moves. A move's effect appears only
// after its disk write, and this is long enough for a typical one.
const moveDuration = 3 * consensus.Millisecond / 2

// solutionDurationMax limits the duration of a solution from a link, counted from the beginning of the task.
const solutionDurationMax = 60 * consensus.Second

// solutionLookahead is how far the run of a solution is computed before it is shown. The solutions of the lessons reach
// their goals by then.
const solutionLookahead = 3 * consensus.Second / 2

// startTask opens the run of this step's task. If the address has a solution, it shows the end of that solution.
// Otherwise it shows the beginning of the task.
func (l *Lesson) startTask() {
	start := l.Place().Start
	script := lesson.TruncateScript(l.files[l.Plan.Steps[l.StepIndex].Run+".txt"], start)
	l.task = &task{initialActionCount: len(scenario.ActionsOf(script))}
	l.located.invalidate()
	l.ActionsUsed = 0
	l.SolutionCopied = false
	goal := player.Goal{Cursor: start, Frontier: start}
	if l.Solution != "" {
		end := min(lesson.ScriptLength(l.Solution), start+solutionDurationMax)
		script += l.solutionActions()
		goal = player.Goal{Cursor: end, Frontier: end}
	}
	l.openScript(script, goal)
}

// solutionActions returns the action lines of the solution in the address.
func (l *Lesson) solutionActions() string {
	_, actions, _ := strings.Cut(l.Solution, "\n")
	return actions + "\n"
}

// Solve plays the solution in the address, or the lesson's own solution if the address has none.
func (l *Lesson) Solve() {
	step := &l.Plan.Steps[l.StepIndex]
	start := l.Place().Start
	script := lesson.TruncateScript(l.files[step.Run+".txt"], start)
	if l.Solution != "" {
		script += l.solutionActions()
	} else {
		for _, line := range step.Solution {
			if text, err := lesson.ResolveSolutionLine(line.Text, start); err == nil {
				script += text + "\n"
			}
		}
	}

	l.AnswerRevealed = false
	l.motion.stop()
	l.task.showsSolution = true
	l.openScript(script, player.Goal{Cursor: start, Frontier: start, ComputeUntil: start + solutionLookahead, Playing: true})
}

// handleTaskOpened judges the run of the task after it was opened: at its beginning, with a solution, or after Undo.
func (l *Lesson) handleTaskOpened(s *player.Side) {
	l.ActionsUsed = l.usedActions()
	l.AnswerRevealed = false
	l.motion.stop()
	l.task.judged, l.task.hasFailed = runExtent{}, false

	awaitsMove := l.Plan.Steps[l.StepIndex].StartsPaused && l.ActionsUsed == 0
	isLinked := l.Solution != "" && !l.player.IsPlaying()
	l.player.SetPlaying(!isLinked && !awaitsMove)
	l.schedulePause()
	l.judgeTask(s)
	if isLinked && !l.AnswerRevealed {
		l.player.Fail(texts.Get("learn.unsolved"))
	}
}

// schedulePause sets the moment at which the run waits for the next move, if the task does that.
func (l *Lesson) schedulePause() {
	l.task.pauseAt = 0
	playsReadersMove := l.player.IsPlaying() && !l.task.showsSolution
	if playsReadersMove && l.Plan.Steps[l.StepIndex].WaitsBetweenMoves() {
		l.task.pauseAt = l.player.T() + moveDuration
	}
}

// pauseIfDue keeps the run from passing the moment that schedulePause has set. It pauses only once the move is judged,
// because a move that solves the task plays on to the goal.
func (l *Lesson) pauseIfDue() {
	t := l.task
	if t.pauseAt == 0 || l.player.T() < t.pauseAt || t.outcome.IsSolved {
		return
	}
	l.player.ShowAsLatest(t.pauseAt)
	if t.judged != (runExtent{}) {
		l.player.Pause()
		t.pauseAt = 0
	}
}

// lookAhead has the worker compute and check what follows from the reader's moves, and then judges the task.
func (l *Lesson) lookAhead(s *player.Side) {
	if l.AnswerRevealed || l.player.Phase() != player.Running || s.IsBusy() {
		return
	}
	l.player.ComputeAhead()
	s.RequestVerdict()
	if !s.IsBusy() {
		l.judgeTask(s)
	}
}

// judgeTask finds the outcome of the task in the computed part of the run.
func (l *Lesson) judgeTask(s *player.Side) {
	extent := runExtent{s.Head.Time, len(s.Run.CheckedResponses().Anomalies)}
	if s.Head.State == frame.Idle { // time still passes for a goal such as "no node is leader for 1s"
		extent.until += solutionDurationMax
	}
	if extent != l.task.judged {
		l.task.judged = extent
		l.task.outcome = l.Plan.Steps[l.StepIndex].Judge(&s.Run, l.Place().Start, extent.until)
		if l.Setback() != "" {
			l.player.Announcement = texts.Plain(l.Setback())
		}
	}
	l.followOutcome()
}

// followOutcome stops the run at the outcome of the task, and reports it. It hurries to a success that the reader has
// made certain, but never to a failure, which another move may still prevent.
func (l *Lesson) followOutcome() {
	t, text := l.task, &l.Plan.Steps[l.StepIndex].Text
	isNews := t.outcome.IsSolved && !l.AnswerRevealed || t.outcome.IsFailed && !t.hasFailed
	switch {
	case !isNews || l.IsMoving():
	case l.player.T() >= t.outcome.At:
		l.player.ShowAsLatest(t.outcome.At)
		l.player.Pause()
		l.AnswerRevealed, t.hasFailed = t.outcome.IsSolved, t.outcome.IsFailed
		if t.outcome.IsSolved {
			l.solvedTasks = append(l.solvedTasks, l.StepIndex)
			l.ws.Storage.Store(l.taskKey(l.StepIndex), progressDone)
		}
		l.player.Announcement = texts.Plain(cmp.Or(l.Setback(), l.FillRevealed(text.SolvedText)))
	case t.outcome.IsFailed || !l.player.IsPlaying():
	case t.showsSolution:
		l.playTo(t.outcome.At, playback.WaitMax, l.followOutcome)
	case l.ActionsUsed > 0:
		l.playTo(t.outcome.At, verdictDelayMax, l.followOutcome)
	}
}

// taskKey returns the storage key that marks the task of a step as solved.
func (l *Lesson) taskKey(step int) string { return "task." + l.Name + "." + l.Plan.Steps[step].ID }

// SkippedTask returns the index of the first task that keeps the lesson from being done, if there is one.
func (l *Lesson) SkippedTask() (step int, ok bool) {
	isDone := func(key string) bool { return l.ws.Storage.Load(key) == progressDone }
	for i, s := range l.Plan.Steps {
		if s.Kind == lesson.Do && !slices.Contains(l.solvedTasks, i) && !isDone(l.taskKey(i)) {
			return i, !isDone(lessonProgressPrefix + l.Name)
		}
	}
	return 0, false
}

// HasFailed reports whether the reader has to start the task over.
func (l *Lesson) HasFailed() bool { return l.task != nil && l.task.hasFailed }

// Setback says why the task has failed, or that the reader's moves do not solve it yet. Otherwise it returns "".
func (l *Lesson) Setback() string {
	switch t := l.task; {
	case t == nil || t.outcome.IsSolved:
	case t.hasFailed:
		return l.Fill(l.Plan.Steps[l.StepIndex].Text.FailedText)
	case l.ActionsUsed > 0 && t.judged != runExtent{} && !t.showsSolution:
		isWaiting := t.pauseAt != 0 || !l.player.IsPlaying()
		if isWaiting && l.Plan.Steps[l.StepIndex].WaitsBetweenMoves() {
			return texts.Get("learn.not-yet.paused")
		}
		if l.HintsShown > 0 {
			return texts.Get("learn.not-yet.hinted")
		}
		return texts.Get("learn.not-yet")
	}
	return ""
}

// HasLeftStart reports whether the task is no longer in the state that its text and hints describe: the reader has
// made a move, or has let time pass where the moment matters.
func (l *Lesson) HasLeftStart() bool {
	if l.task == nil {
		return false
	}
	return l.ActionsUsed > 0 || l.task.hasFailed || l.Plan.Steps[l.StepIndex].StartsPaused && l.player.T() > l.Place().FirstMove()
}

// RestartTask begins the task again. The hints stay open, so that the reader can follow them.
func (l *Lesson) RestartTask() {
	l.Solution = ""
	l.GoTo(l.StepIndex)
}

// CopySolution copies a link that shows the reader's solution and the verdict on it.
func (l *Lesson) CopySolution() {
	w := l.ws
	address := l.Address() + "#" + lesson.Escape(l.readerSolution())
	l.course.Platform.ShowAddress(address, true)
	w.Share.FindSites(func() { l.course.Platform.Copy(w.Share.Site()+"/"+address, l.reportSolutionCopied) })
}

// readerSolution returns the lines of a script with the time at which the task was solved, and the reader's actions until then.
func (l *Lesson) readerSolution() string {
	solution := "for " + scenario.FormatSpan(l.task.outcome.At)
	for i, action := range scenario.ActionsOf(l.player.Sides[0].Script) {
		if own := i - l.task.initialActionCount; own >= 0 && own < l.ActionsUsed {
			solution += "\n" + action.String()
		}
	}
	return solution
}

// reportSolutionCopied shows whether the link was copied, and warns if other people cannot open it.
func (l *Lesson) reportSolutionCopied(ok bool) {
	l.SolutionCopied = ok
	l.player.Announcement = texts.Get("share.copied")
	if !ok {
		l.player.Fail(texts.Get("learn.not-copied"))
	} else if why := l.ws.Share.WhyUnreachable(); why != "" {
		l.player.Fail(why)
	}
}

// usedActions returns how many actions the reader has used so far.
func (l *Lesson) usedActions() int {
	return len(scenario.ActionsOf(l.player.Sides[0].Script)) - l.task.initialActionCount
}

// HasTask reports whether the reader can act on the cluster.
func (l *Lesson) HasTask() bool { return l.task != nil }

// ShowHint shows the next hint of the task. Hints describe the start of the task, so it also returns there.
func (l *Lesson) ShowHint() {
	if hints := l.Plan.Steps[l.StepIndex].Text.Hints; l.HintsShown < len(hints) {
		l.player.Announcement = texts.Plain(l.Fill(hints[l.HintsShown]))
		l.HintsShown++
	}
	if l.HasLeftStart() {
		l.RestartTask()
	}
}
