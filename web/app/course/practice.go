package course

import (
	"cmp"
	"math/bits"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/lesson"
	"parley/web/texts"
)

// Results has a character for each first answer to homework: '1' if it was right, and '0' otherwise.
type Results string

// Score returns the number of right answers.
func (r Results) Score() int { return strings.Count(string(r), "1") }

func (r *Results) add(isRight bool) {
	if isRight {
		*r += "1"
	} else {
		*r += "0"
	}
}

// Practice is the page as a series of problems, which the worker sets and solves. They are a round of a topic
// (round.go), or homework, in which a wrong answer leads to extra problems that don't count.
type Practice struct {
	workspace.Playground
	player.Playback // the player's, except for Toggle
	Attempt
	demonstration

	Topic    lesson.PracticeTopic // zero for homework, and for the list of skills
	Round    *Round               // nil without a Topic
	Homework *Homework            // nil unless the problems come from a link
	Failure  string               // why there is nothing to show; "" if there is
	Results  Results

	IsCoreFinished bool // every lesson of the core is done; known only at the ending

	ws              *workspace.Workspace
	course          *Course
	address         string
	awaited         awaited
	request         uint32 // the latest request for a problem
	playgroundFolds workspace.Folds
}

// awaited is the problem that will replace the one on the screen.
type awaited uint8

const (
	noProblem awaited = iota
	nextProblem
	extraProblem
)

// Attempt is the student's work on one problem. It is comparable.
type Attempt struct {
	Current     *frame.Solved // nil before the first problem and after the last
	Case        problem.Case  // in homework, the easiest of its kind
	Index       int           // its position in the pair or the homework, from 0; an extra problem has that of the one it follows
	IsExtra     bool
	Selected    problem.Answer
	SelectsNone bool             // "None of them" is selected, so the empty selection is an answer
	Verdict     *problem.Finding // explains the grade; nil until the answer is checked
	Finding     *problem.Finding // the one being shown: Verdict, or that of an option tapped since
}

// IsWrong reports whether the answer has been checked, and is wrong.
func (a *Attempt) IsWrong() bool { return a.Verdict != nil && a.Selected != a.Current.Solution.Right }

// MayBeEmpty reports whether selecting nothing is a plausible answer to the open question.
func (a *Attempt) MayBeEmpty() bool {
	if a.Current == nil || a.Verdict != nil {
		return false
	}
	p := &a.Current.Problem
	return p.Kind == problem.Loss || p.Kind == problem.Append && len(p.Rows[0].Entries) == 0
}

// Practice returns the open practice, or nil if the page is in another mode.
func (c *Course) Practice() *Practice {
	p, _ := c.ws.Mode.(*Practice)
	return p
}

// OpenPractice opens a topic, or the list of skills for "", as a new entry in the browser's history.
func (c *Course) OpenPractice(topic string) {
	if c.ws.CheckCanReplace() {
		address := strings.TrimSuffix(lesson.PracticePath+"/"+topic, "/")
		c.ws.Navigate(address)
		c.enterPractice(address)
	}
}

func (c *Course) enterPractice(address string) {
	if p := c.pausedPractice; p != nil && p.address == address {
		p.enter()
		return
	}
	p := &Practice{Playground: workspace.NewPlayground(c.ws), Playback: c.ws.Player, ws: c.ws, course: c, address: address}
	path, fragment, _ := strings.Cut(address, "#")
	p.Topic = lesson.PracticeTopics()[strings.TrimPrefix(path, lesson.PracticePath+"/")]
	if path == homework.Path {
		if h, err := c.LoadHomework(fragment); err != nil {
			p.Failure = texts.Error(err)
		} else {
			p.Homework, p.awaited = h, nextProblem
		}
	}
	c.loadSkills()
	p.enter()
	if len(p.Topic.Cases) > 0 {
		p.startRound()
	} else if p.Topic.Name == lesson.EndingTopic {
		p.checkCore()
	}
}

func (c *Course) newSeed() uint64 {
	c.Seed++
	return consensus.Mix(c.Seed)
}

func (p *Practice) enter() {
	w := p.ws
	w.Store.SaveRun()
	w.LeaveRun()
	w.Share.ForgetOrigin()
	w.EnterMode(p, p)
	w.History.Clear()
	p.playgroundFolds, w.Fold = w.Fold, lessonFolds
	p.course.pausedLesson, p.course.pausedPractice = nil, nil
	p.show(p.Finding)
}

// Exit switches to the playground, and keeps the run.
func (p *Practice) Exit() {
	p.ws.Player.Pause()
	p.ws.EnterMode(p.Playground, p.ws.Player)
	p.ws.Fold, p.course.pausedPractice = p.playgroundFolds, p
}

// Traits returns the features of practice: its runs are only watched.
func (p *Practice) Traits() workspace.Traits {
	return workspace.Traits{CanEdit: true, CanSimulate: true, IsNarrated: true, IsWatchOnly: true}
}

// Title returns the name of the topic or the homework.
func (p *Practice) Title() string {
	if p.Homework != nil {
		return cmp.Or(p.Homework.Title, texts.Get("practice.title"))
	}
	return p.Topic.Title(texts.Page())
}

// IsComplete reports whether this is homework, and every problem has been answered.
func (p *Practice) IsComplete() bool {
	return p.Homework != nil && len(p.Results) == len(p.Homework.Problems)
}

// IsLoading reports whether a problem is on its way from the worker.
func (p *Practice) IsLoading() bool { return p.awaited != noProblem }

// fetch asks the worker for the awaited problem. It is called after every frame, because opening a run or losing the
// worker drops pending requests.
func (p *Practice) fetch() {
	if !p.IsLoading() || p.ws.Player.Phase() != player.Running || p.ws.Side().IsPending(p.request) {
		return
	}
	var command frame.Frame
	switch r := p.Round; {
	case r != nil:
		command = frame.Generate{Case: r.Case, Seed: r.seed, Index: uint8(len(r.Answered))}
	case p.awaited == extraProblem:
		command = frame.Generate{Case: problem.Case{Kind: p.Case.Kind, Level: 1}, Seed: p.course.newSeed()}
	case p.IsComplete():
		p.Attempt, p.awaited = Attempt{}, noProblem
		return
	default:
		command = frame.Solve{Problem: p.Homework.Problems[len(p.Results)].String()}
	}
	p.request = player.Ask(p.ws.Side(), command, p.receive, func(why string) {
		p.Attempt, p.awaited, p.Failure = Attempt{}, noProblem, why
	})
}

func (p *Practice) receive(solved frame.Solved) {
	switch i := len(p.Results); {
	case p.Round != nil:
		p.Attempt = Attempt{Current: &solved, Case: p.Round.Case, Index: len(p.Round.Answered)}
	case p.awaited == extraProblem:
		p.Attempt = Attempt{Current: &solved, Case: p.Case, Index: p.Index, IsExtra: true}
	case i < len(p.Homework.Answers): // answered on an earlier visit
		p.Results.add(p.Homework.Answers[i] == solved.Solution.Right)
		return
	default:
		p.Attempt = Attempt{Current: &solved, Case: problem.Case{Kind: solved.Problem.Kind}, Index: i}
	}
	p.awaited = noProblem
}

// Tap selects or deselects an option. Once the answer is checked, it explains that option.
func (p *Practice) Tap(option int) {
	switch {
	case p.Current == nil || p.IsLoading():
	case p.Verdict != nil:
		p.show(&p.Current.Solution.Findings[option])
	default:
		p.Selected, p.SelectsNone = p.Current.Problem.Select(p.Selected, option), false
	}
}

// CanAdvance reports whether there is an answer to check, or a checked one to move on from.
func (p *Practice) CanAdvance() bool {
	return p.Verdict != nil || p.SelectsNone || p.Current != nil && p.Current.Problem.IsAnswered(p.Selected)
}

// Advance handles the card's main button. It checks the answer, or moves on to another problem.
func (p *Practice) Advance() {
	switch {
	case !p.CanAdvance() || p.IsLoading():
	case p.Verdict == nil:
		p.check()
	case p.IsFirstOfPair():
		p.reviewTwin()
	case p.Round != nil:
		p.startTry()
	case p.IsWrong():
		p.await(extraProblem)
	default:
		p.await(nextProblem)
	}
}

// OffersNone reports whether the card's second button is the answer "None of them". Only the problems of a homework's
// link need it, because a generated problem always has something to select.
func (p *Practice) OffersNone() bool {
	return p.Homework != nil && !p.IsExtra && p.MayBeEmpty() && !p.IsLoading()
}

// Alternative returns the label and the action of the card's second button. The label is "" if there is no such button.
func (p *Practice) Alternative() (label string, do func()) {
	switch {
	case p.IsLoading(), p.Failure != "":
	case p.OffersNone():
		return texts.Get("practice.none"), func() { p.Selected, p.SelectsNone = 0, !p.SelectsNone }
	case p.Topic.Name == lesson.EndingTopic:
		if weakest, ok := p.course.Skills.Weakest(); ok {
			kind := lesson.ProblemKinds[weakest]
			return texts.Get("practice.weakest." + kind.Name), func() { p.course.OpenPractice(kind.Topic) }
		}
	case p.Round != nil:
		return p.roundAlternative()
	case p.IsWrong(), p.IsExtra && p.Verdict == nil:
		return texts.Get("practice.skip"), func() { p.await(nextProblem) }
	case p.Current == nil && p.CanStartOver():
		return texts.Get("homework.start-over"), p.StartOver
	}
	return "", func() {}
}

// CanStartOver reports whether this is homework with answers from an earlier visit, which may be someone else's.
func (p *Practice) CanStartOver() bool {
	return p.Homework != nil && p.Homework.isRevisited && p.Verdict == nil && !p.IsLoading()
}

// StartOver deletes the name and the answers, and opens the first problem.
func (p *Practice) StartOver() {
	if p.CanStartOver() {
		p.Homework.forget()
		p.Results = ""
		p.await(nextProblem)
	}
}

func (p *Practice) await(what awaited) {
	p.awaited = what
	p.ws.Player.Pause()
	p.fetch()
}

func (p *Practice) check() {
	if p.Round != nil {
		p.answerInRound()
		return
	}
	if !p.IsExtra {
		p.Homework.Record(p.Index, p.Selected)
		p.Results.add(p.Homework.Answers[p.Index] == p.Current.Solution.Right) // another tab may have answered first
	}
	p.explain()
}

// explain shows the feedback on the selected answer.
func (p *Practice) explain() {
	s := &p.Current.Solution
	// An option whose answer flips within the pair is its point, but a mistake comes first.
	wrong, flipped := p.Selected^s.Right, p.flipped()
	p.Verdict = s.Refute(s.Right ^ cmp.Or(wrong&flipped, wrong, flipped))
	// Any other right answer is explained by its only option, or else by the trap that it has avoided.
	if bits.OnesCount64(uint64(s.Right)) != 1 {
		for _, m := range s.Mistakes {
			p.Verdict = cmp.Or(p.Verdict, s.Refute(m.Answer))
		}
	}
	p.Verdict = cmp.Or(p.Verdict, s.Refute(0), &s.Findings[len(s.Findings)-1])
	p.show(p.Verdict)
}
