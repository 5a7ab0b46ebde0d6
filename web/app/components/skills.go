package components

import (
	"slices"
	"strconv"

	"parley/consensus/lab/practice/problem"
	"parley/web/app/course"
	"parley/web/lesson"
	"parley/web/texts"
)

// Skill is a row in a list of skills. It leads to the skill's topic.
type Skill struct {
	Topic, Title string
	Shown        []bool // by required case
	ShownText    string // the same in words
	IsEarned     bool
	Status       string // how many tries it took to earn, or else which case comes next
}

func caseTitle(c problem.Case) string { return texts.Get("practice.case." + c.Name()) }

// fillSkills lists skills, and returns a phrase that counts the earned ones.
func (c *Card) fillSkills(kinds []problem.Kind) string {
	progress, earned := c.Course.Skills, 0
	for _, k := range kinds {
		topic := lesson.ProblemKinds[k].Topic
		s := Skill{Topic: topic, Title: texts.Get("practice.topic." + topic), IsEarned: progress.IsEarned(k)}
		cases := k.RequiredCases()
		s.ShownText = texts.Get("practice.cases", "n", strconv.Itoa(len(cases)-progress.Remaining(k)), "all", strconv.Itoa(len(cases)))
		for _, each := range cases {
			s.Shown = append(s.Shown, progress.IsShown(each))
		}
		if next, ok := progress.Next(cases); ok {
			s.Status = texts.Get("practice.up-next", "case", caseTitle(next))
		} else {
			earned++
			s.Status = texts.Get("practice.first-try")
			hardest := slices.MaxFunc(cases, func(a, b problem.Case) int { return progress.Tries(a) - progress.Tries(b) })
			if tries := progress.Tries(hardest); tries > 1 {
				s.Status = texts.Get("practice.tries", "n", strconv.Itoa(tries), "case", caseTitle(hardest))
			}
		}
		c.Practice.Skills = append(c.Practice.Skills, s)
	}
	return texts.Get("practice.skills", "n", strconv.Itoa(earned), "all", strconv.Itoa(len(kinds)))
}

// fillRoundEnd shows where the student stands in the skills of a topic.
func (c *Card) fillRoundEnd(pr *course.Practice) {
	kinds := pr.Topic.Kinds()
	c.ExitURL = "learn#continue"
	c.ExitLabel = texts.Get("learn.resume")
	if pr.Topic.IsSkill {
		kinds, c.ExitURL = problem.Kinds, lesson.CoursePath
	}

	c.Title = c.fillSkills(kinds)
	if followsLesson := !pr.Topic.IsSkill && !slices.Contains(lesson.CoreParts, pr.Topic.Name); followsLesson {
		c.Title = texts.Get("practice.so-far")
		c.addParagraph(texts.Get("practice.rest"))
	} else if len(pr.Round.Open) > 0 {
		c.addParagraph(texts.Get("practice.later"))
	}
}

// fillEnding sums up the core.
func (c *Card) fillEnding(pr *course.Practice) {
	c.Title = c.fillSkills(problem.Kinds)
	c.Practice.IsEnding = true
	if pr.IsCoreFinished {
		c.addParagraph(texts.Get("practice.ending"))
	} else {
		c.addParagraph(texts.Get("practice.overview"))
	}
	c.ExitURL = lesson.ComparisonPath
	c.ExitLabel = texts.Get("practice.comparison")
}

// fillRound fills in the progress through a topic, and what the buttons do in a pair.
func (c *Card) fillRound(pr *course.Practice) {
	r := pr.Round
	for _, each := range pr.Topic.Cases {
		state := ""
		switch {
		case !slices.Contains(r.Open, each):
			state = "right"
		case each == pr.Case && r.IsGraded() && r.IsMissed():
			state = "wrong"
		case each == pr.Case:
			state = "now"
		}
		c.StepStates = append(c.StepStates, state)
	}

	n, isPair := strconv.Itoa(pr.Index+1), pr.Case.Size() > 1
	c.Practice.OffersSkip = len(r.Open) > 0 && !pr.IsLoading()

	// Before the verdict, the name of the case would give the answer away.
	if pr.Verdict == nil {
		c.ProgressText = texts.Get("practice.single")
		if isPair {
			c.ProgressText = texts.Get("practice.pair." + n)
			c.NextLabel = texts.Get("practice.check-both")
		}
		if pr.Case.IsOptional() {
			c.ProgressText = texts.Get("practice.optional", "n", n)
		}
		if pr.IsFirstOfPair() {
			c.NextLabel = texts.Get("practice.next")
		}
		return
	}

	c.ProgressText = texts.Get("practice.shown", "case", caseTitle(pr.Case))
	c.NextLabel = texts.Get("practice.next")
	if slices.Contains(r.Open, pr.Case) {
		key := "practice.missed"
		if c.Course.Skills.IsHalfway(pr.Case) {
			key = "practice.halfway"
		}
		c.ProgressText = texts.Get(key, "case", caseTitle(pr.Case))
	}
	if isPair {
		c.ProgressText = texts.Get("practice.answer", "n", n) + " · " + c.ProgressText
	}

	if pr.IsFirstOfPair() {
		c.NextLabel = texts.Get("practice.other-answer")
	} else if len(r.Open) == 0 {
		c.NextLabel = texts.Get("practice.see-skills")
	}
}
