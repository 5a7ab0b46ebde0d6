package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/lesson"
	"parley/web/player"
	"parley/web/texts"
)

// task is a task that the reader works on.
type task struct {
	judge         *lesson.Judge  // nil while its run is being opened
	givenActions  int            // the number of actions in the script that are not the reader's
	solvedAt      consensus.Time // when the goal was reached
	showsSolution bool           // the run that is being opened shows the solution
}

// solutionMax limits the duration of a solution from a link, counted from the beginning of the task.
const solutionMax = 60 * consensus.Second

// solveAhead is how far the run of a solution is computed before it is shown. The solutions of the lessons reach their
// goals by then.
const solveAhead = 3 * consensus.Second / 2

// skimTime is the real time in which most of a stretch with nothing but heartbeats passes.
const skimTime = consensus.Second / 2

// startTask opens the run of this step's task. If the address has a solution, it shows the end of that solution.
// Otherwise it shows the beginning of the task.
func (l *Lesson) startTask() {
	at := l.place(l.Current).At
	script := lesson.TruncateScript(l.files[l.Plan.Steps[l.Current].Run+".txt"], at)
	l.task, l.locatedRun, l.Actions, l.Copied = &task{givenActions: countActions(script)}, "", 0, false
	goal := player.Goal{Cursor: at, Frontier: at, Playing: true}
	if l.Solution != "" {
		end := min(lesson.ScriptLength(l.Solution), at+solutionMax)
		script, goal = script+l.solutionActions(), player.Goal{Cursor: end, Frontier: end}
	}
	l.reopen(script, goal)
}

// solutionActions returns the lines of the solution that the address has.
func (l *Lesson) solutionActions() string {
	_, actions, _ := strings.Cut(l.Solution, "\n")
	return actions + "\n"
}

// Solve plays the solution of the address, or else that of the lesson.
func (l *Lesson) Solve() {
	s, at := &l.Plan.Steps[l.Current], l.place(l.Current).At
	script := lesson.TruncateScript(l.files[s.Run+".txt"], at)
	if l.Solution != "" {
		script += l.solutionActions()
	} else {
		for _, line := range s.Solution {
			if text, err := lesson.ResolveSolutionLine(line.Text, at); err == nil {
				script += text + "\n"
			}
		}
	}
	l.Revealed, l.task.showsSolution = false, true
	l.reopen(script, player.Goal{Cursor: at, Frontier: at, Ahead: at + solveAhead, Playing: true})
}

// newJudge returns a judge that checks whether the run of a side reaches the goal of the task.
func (l *Lesson) newJudge(s *player.Side) *lesson.Judge {
	return lesson.NewJudge(&s.Run, l.Plan.Steps[l.Current].Goal, s.Run.Moment(l.place(l.Current).At))
}

// demonstrate plays a solution up to the goal, at the pace that is used between two steps. A long solution from another
// reader plays at the normal speed.
func (l *Lesson) demonstrate(s *player.Side) {
	l.task.showsSolution = false
	if until, ok := l.newJudge(s).When(s.Head.Time); ok {
		l.playTo(until, func() {
			l.Playing = true
			l.checkGoal()
		})
	}
}

// skim returns the real time by which to advance a task. It stretches that time while only heartbeats and messages
// to crashed nodes are in flight, so that the reader does not wait long for an election.
func (l *Lesson) skim(real consensus.Duration) consensus.Duration {
	s := l.Sides[0]
	st := s.State()
	for _, f := range st.Messages {
		if to := st.Node(f.To); !s.Run.IsRoutine(f.ID) && (to == nil || to.Up) {
			return real
		}
	}
	next, ok := s.Run.NextChange(s.Cursor.Events)
	if !ok {
		return real
	}
	fast := float64(next-l.T()) / float64(skimTime)
	usual := float64(l.Speed.Virtual(consensus.Second)) / float64(consensus.Second)
	return consensus.Duration(float64(real) * max(1, fast/usual))
}

// checkGoal checks whether the task is solved at the moment that is shown.
func (l *Lesson) checkGoal() {
	if l.Revealed || l.task.judge == nil {
		return
	}
	if at, ok := l.task.judge.When(l.T()); ok {
		l.Revealed, l.Urgent, l.task.solvedAt = true, true, at
		l.Spoken = l.Explain(l.Plan.Steps[l.Current].Text.Done)
	}
}

// RestartTask begins the task again.
func (l *Lesson) RestartTask() {
	l.Solution = ""
	l.GoTo(l.Current)
}

// CopySolution copies a link that shows the reader's solution and the verdict on it.
func (l *Lesson) CopySolution() {
	solution := "for " + scenario.FormatSpan(l.task.solvedAt)
	for i, line := range strings.Split(strings.TrimSpace(l.Sides[0].Script), "\nat ")[1:] {
		if i >= l.task.givenActions {
			solution += "\nat " + line
		}
	}
	p, address := l.page, l.address()+"#"+lesson.Escape(solution)
	p.outside.Show(address, true)
	p.Share.FindSites(func() {
		p.outside.Copy(p.Share.Site()+"/"+address, func(ok bool) {
			l.Copied, l.Spoken, l.Urgent = ok, texts.Get("share.copied"), true
			if !ok {
				l.Fail(texts.Get("learn.not-copied"))
			} else if why := p.Share.WhyUnreachable(); why != "" {
				l.Fail(why)
			}
		})
	})
}

// countActions returns the number of actions of a script.
func countActions(script string) int { return strings.Count(script, "\nat ") }

// usedActions returns how many actions the reader has used so far.
func (l *Lesson) usedActions() int { return countActions(l.Sides[0].Script) - l.task.givenActions }

// HasTask reports whether the reader can act on the cluster.
func (l *Lesson) HasTask() bool { return l.task != nil }

// ShowHint shows the next hint of the task.
func (l *Lesson) ShowHint() { l.Hints = min(l.Hints+1, len(l.Plan.Steps[l.Current].Text.Hints)) }
