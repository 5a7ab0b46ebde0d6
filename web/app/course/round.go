package course

import (
	"slices"

	"parley/consensus/lab/practice/problem"
	"parley/consensus/lab/practice/skill"
	"parley/live/frame"
	"parley/web/lesson"
	"parley/web/texts"
)

// Keys in the browser's storage. web/static/shared/course.js reads them too.
const (
	storageKeySkills       = "skills"    // holds a skill.Progress
	practiceProgressPrefix = "practice." // followed by a topic; progressDone once the student has finished it or moved on
)

// Round is one visit to a topic. It asks the cases until each is shown, or the student moves on. Only the outcome of a try
// is stored, never its seed, so neither a reload nor another tab offers the same problems again.
type Round struct {
	Open     []problem.Case // still to be shown
	Case     problem.Case   // of the current try
	Answered []Attempt      // the problems of that try that have an answer

	seed uint64 // of that try
}

// IsGraded reports whether every problem of the try has an answer. Until then, there is no feedback.
func (r *Round) IsGraded() bool { return len(r.Answered) == r.Case.Size() }

// IsMissed reports whether some answer of the try is wrong.
func (r *Round) IsMissed() bool { return r.firstMiss() >= 0 }

// firstMiss returns the position of the try's first wrong answer, or -1.
func (r *Round) firstMiss() int {
	return slices.IndexFunc(r.Answered, func(a Attempt) bool { return a.Selected != a.Current.Solution.Right })
}

// opening returns the position of the problem with which the feedback begins.
func (r *Round) opening() int { return max(0, r.firstMiss()) }

// loadSkills picks up what other tabs have stored. If the browser stores nothing, progress lasts as long as the page.
func (c *Course) loadSkills() {
	if text := c.ws.Storage.Load(storageKeySkills); text != "" && !c.areSkillsUnsaved {
		c.Skills = skill.Parse(text)
	}
}

// startRound asks the cases that are not shown yet. A skill that is already earned is reviewed in full.
func (p *Practice) startRound() {
	p.Round = &Round{Open: slices.DeleteFunc(slices.Clone(p.Topic.Cases), p.course.Skills.IsShown)}
	if !p.Topic.IsSkill {
		p.ws.Storage.Store(storageKeyLastLesson, practiceProgressPrefix+p.Topic.Name)
	} else if p.course.Skills.IsEarned(p.Topic.Cases[0].Kind) {
		p.Round.Open = slices.Clone(p.Topic.Cases)
	}
	p.startTry()
}

func (p *Practice) startTry() {
	r := p.Round
	if len(r.Open) == 0 {
		p.EndRound()
		return
	}

	next, ok := p.course.Skills.Next(r.Open)
	if !ok { // a review, or an optional case
		next = r.Open[0]
	}
	r.Case = next
	r.Answered = nil
	r.seed = p.course.newSeed()
	p.await(nextProblem)
}

// answerInRound takes the answer, and then asks the other problem of the pair or begins the feedback.
func (p *Practice) answerInRound() {
	r, c := p.Round, p.course
	wasMissed := r.IsMissed()
	r.Answered = append(r.Answered, p.Attempt)
	if !wasMissed && (r.IsMissed() || r.IsGraded()) { // a miss is stored at once, so that a reload cannot undo it
		c.loadSkills()
		c.Skills.Record(r.Case, !r.IsMissed())
		c.areSkillsUnsaved = !storeProgress(p.ws, storageKeySkills, c.Skills.String())
	}
	if !r.IsGraded() {
		p.await(nextProblem)
		return
	}
	r.Open = slices.DeleteFunc(r.Open, func(open problem.Case) bool { return open == r.Case })
	if r.IsMissed() || !c.Skills.IsShown(r.Case) {
		r.Open = append(r.Open, r.Case)
	}
	p.review(r.opening())
}

// review shows a problem of the graded try, with its feedback.
func (p *Practice) review(index int) {
	p.Attempt = p.Round.Answered[index]
	p.explain()
}

// IsFirstOfPair reports whether another problem of the same try follows the one on the screen.
func (p *Practice) IsFirstOfPair() bool {
	if p.Twin() != nil {
		return p.Index == p.Round.opening()
	}
	return p.Round != nil && p.Index+1 < p.Case.Size()
}

// Twin returns the other problem of the graded pair on the screen, or nil if there is none.
func (p *Practice) Twin() *frame.Solved {
	if p.Round == nil || p.Current == nil || len(p.Round.Answered) < 2 {
		return nil
	}
	return p.Round.Answered[1-p.Index].Current
}

func (p *Practice) reviewTwin() { p.review(1 - p.Index) }

// flipped returns the options that both problems of a graded pair have, and that are right in only one.
func (p *Practice) flipped() (options problem.Answer) {
	twin := p.Twin()
	if twin == nil {
		return 0
	}
	others := twin.Problem.Options()
	for i, o := range p.Current.Problem.Options() {
		if k := slices.Index(others, o); k >= 0 && twin.Solution.Right.Has(k) != p.Current.Solution.Right.Has(i) {
			options |= 1 << i
		}
	}
	return options
}

func (p *Practice) roundAlternative() (label string, do func()) {
	switch {
	case p.Twin() != nil && !p.IsFirstOfPair():
		return texts.Get("learn.back"), p.reviewTwin
	case p.Current == nil && (len(p.Round.Open) > 0 || p.Topic.IsSkill):
		return texts.Get("practice.again"), p.startRound
	}
	return "", func() {}
}

// EndRound shows the topic's skills, whether or not cases are still open. The last part of the core leads to the ending.
func (p *Practice) EndRound() {
	if p.IsLoading() {
		return
	}
	p.ws.Player.Pause()
	p.Attempt = Attempt{}
	if !p.Topic.IsSkill {
		storeProgress(p.ws, practiceProgressPrefix+p.Topic.Name, progressDone)
	}

	if p.Topic.Name == lesson.CoreParts[len(lesson.CoreParts)-1] {
		p.Topic = lesson.PracticeTopic{Name: lesson.EndingTopic}
		p.address = lesson.PracticePath + "/" + lesson.EndingTopic
		p.course.Platform.ShowAddress(p.address)
		p.checkCore()
	}
}

// checkCore finds out whether the student has finished the core. Anyone can open its ending, or skip to it.
func (p *Practice) checkCore() {
	isDue := func(l lesson.Listed) bool {
		return slices.Contains(lesson.CoreParts, l.Part) && p.ws.Storage.Load(lessonProgressPrefix+l.Name) != progressDone
	}
	p.course.Platform.FetchLesson(lesson.ListName, func(text, _ string) {
		list := lesson.ParseList(text)
		p.IsCoreFinished = list != nil && !slices.ContainsFunc(list, isDue)
	})
}
