package course_test

import (
	"testing"

	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/app/page/pagetest"
	"parley/web/lesson"
	"parley/web/texts"
)

// answerProblem checks the right answer, or a single option that is not the right answer.
func answerProblem(p *pagetest.Visitor, isRight bool) {
	p.T.Helper()
	pr := p.Course.Practice()
	answer, grade := pr.Current.Solution.Right, "right"
	if !isRight {
		answer, grade = 1<<(answer&1), "wrong"
		if asked := &pr.Current.Problem; asked.Slots() > 0 { // the other slots need an answer too
			right := pr.Current.Solution.Right
			answer = asked.Select(right, int(right&1))
		}
	}
	for option := range pr.Current.Problem.Options() {
		if answer.Has(option) {
			pr.Tap(option)
		}
	}
	if answer == 0 {
		p.Acted(p.PressCardBack)
	}
	p.Acted(p.PressCardNext)
	if pr.Case.Size() == 1 {
		pagetest.Expect(p.T, "the grade", p.Screen().Card.Grade, grade)
	}
}

func openSet(t *testing.T, kept pagetest.Storage, problems ...problem.Problem) (*pagetest.Visitor, *pagetest.Platform) {
	t.Helper()
	link := homework.Link{Set: homework.Set{Problems: problems}}
	return pagetest.Learn(t, homework.Path+"#"+link.String(), kept)
}

func TestPracticeExplainsEveryKind(t *testing.T) {
	for i, info := range lesson.ProblemKinds {
		t.Run(info.Name, func(t *testing.T) {
			kind := problem.Kind(i)
			for seed := range uint64(8) {
				p, _ := openSet(t, pagetest.Storage{}, practice.Generate(problem.Case{Kind: kind, Level: 1}, seed)[0])
				pr, isRight := p.Course.Practice(), seed%2 == 0
				p.Acted(p.PressCardNext)
				pagetest.Expect(t, "the verdict without an answer", pr.Verdict, nil)
				answerProblem(p, isRight)
				pagetest.Contains(t, "the reason", pagetest.Said(p.Screen().Card.Paragraphs[0]), texts.Plain(texts.Sentence(pr.Verdict.Why)))
				if !isRight {
					pagetest.Expect(t, "the finding", pr.Finding, pr.Current.Solution.Refute(pr.Selected))
				}
				pagetest.Expect(t, "notices", p.Notices(), "")
				pr.Tap(0) // Move on while this finding is still opening.
				p.Acted(p.PressCardNext)
				if isRight {
					p.Says("1 of 1")
				} else {
					pagetest.Expect(t, "another of the kind", pr.IsExtra && pr.Current.Problem.Kind == kind, true)
				}
			}
		})
	}
}

func TestEveryExtraProblemOffersToMoveOn(t *testing.T) {
	for i, info := range lesson.ProblemKinds {
		easiest := problem.Case{Kind: problem.Kind(i), Level: 1}
		p, _ := openSet(t, pagetest.Storage{}, practice.Generate(easiest, 1)[0])
		for range 8 {
			answerProblem(p, false)
			p.Press("card-on")
			pagetest.Expect(t, info.Name+": the second button", p.Screen().Card.BackLabel, "Move on")
			if pr := p.Course.Practice(); !pr.Current.Problem.IsAnswered(pr.Current.Solution.Right) {
				t.Fatalf("%s needs the answer \"None of them\"", pr.Current.Problem.String())
			}
		}
		p.Press("card-back")
		p.Says("0 of 1")
	}
}

func TestPracticeVisitsThePlayground(t *testing.T) {
	p, out := pagetest.Learn(t, "practice/elections", pagetest.Storage{})
	answerProblem(p, false)
	title := p.Screen().Card.Title
	p.Acted(p.Course.Practice().OpenPlayground)
	top := p.Screen().Top
	pagetest.Expect(t, "the way back", top.LessonSwitchLabel, "Back to practice")
	p.Acted(p.ToggleCompare)
	p.Acted(top.ToggleLesson)
	p.Says(title)
	pagetest.Expect(t, "the address", out.Address, "practice/elections")
	pagetest.Expect(t, "the run is open", p.Course.Practice().ShowsRun(), true)
}

func TestPracticeResumesHomework(t *testing.T) {
	kept := pagetest.Storage{}
	set := []problem.Problem{practice.Generate(problem.Case{Kind: problem.Read, Level: 1}, 1)[0], practice.Generate(problem.Case{Kind: problem.Chosen, Level: 1}, 1)[0], practice.Generate(problem.Case{Kind: problem.Read, Level: 1}, 2)[0]}
	for i := range set {
		p, _ := openSet(t, kept, set...)
		pagetest.Expect(t, "the problem", p.Course.Practice().Current.Problem.String(), set[i].String())
		answerProblem(p, i > 0)
	}
	p, _ := openSet(t, kept, set...)
	p.Says("2 of 3")
	pagetest.Expect(t, "it can be handed in", p.Screen().Card.Submission != nil, true)
	_, startOver := p.Course.Practice().Alternative()
	startOver()
	p, _ = openSet(t, kept, set...)
	pagetest.Expect(t, "the next student's problem", p.Course.Practice().Current.Problem.String(), set[0].String())
	p, _ = pagetest.Learn(t, homework.Path+"#hw1-x", kept)
	p.Says("can’t be opened")
}

func TestUnfinishedHomeworkStartsOver(t *testing.T) {
	// The card's second button is taken by "None of them" for a problem about lost entries.
	for _, kind := range []problem.Kind{problem.Read, problem.Loss} {
		var set []problem.Problem
		for seed := range uint64(3) {
			set = append(set, practice.Generate(problem.Case{Kind: kind, Level: 1}, seed)[0])
		}
		kept := pagetest.Storage{}
		p, _ := openSet(t, kept, set...)
		p.Course.Practice().Homework.SetName("Ada")
		answerProblem(p, true)
		p.Press("card-on")
		pagetest.Expect(t, "the offer on the first visit", p.HasButton("start-over"), false)

		p, _ = openSet(t, kept, set...)
		pagetest.Expect(t, "the progress", p.Screen().Card.ProgressText, "Problem 2 of 3")
		p.Press("start-over")
		reloaded, _ := openSet(t, kept, set...)
		for _, p := range []*pagetest.Visitor{p, reloaded} {
			pagetest.Expect(t, "the next student's progress", p.Screen().Card.ProgressText, "Problem 1 of 3")
			pagetest.Expect(t, "the next student's name", p.Course.Practice().Homework.Name, "")
			pagetest.Expect(t, "the offer", p.HasButton("start-over"), false)
		}
	}
}

func TestNoneOfThemWaitsForCheck(t *testing.T) {
	p, _ := openSet(t, pagetest.Storage{}, practice.Generate(problem.Case{Kind: problem.Loss, Level: 1}, 1)[0])
	pr := p.Course.Practice()
	pressNone := func() { p.Press("card-back") }
	tapEntry := func() { pr.Tap(0) }
	for i, c := range []struct {
		do       func()
		pressed  string
		canCheck bool
	}{
		{pressNone, "true", true}, {pressNone, "false", false}, {pressNone, "true", true},
		{tapEntry, "false", true}, {tapEntry, "false", false}, {tapEntry, "false", true}, {pressNone, "true", true},
	} {
		c.do()
		if card := p.Screen().Card; len(pr.Homework.Answers) > 0 || card.BackPressed != c.pressed || card.CanGoNext != c.canCheck {
			t.Fatalf("after press %d: answers %v, pressed %q, Check enabled %v", i+1, pr.Homework.Answers, card.BackPressed, card.CanGoNext)
		}
	}

	p.Press("card-on")
	pagetest.Expect(t, "the answers", len(pr.Homework.Answers), 1)
	pagetest.Expect(t, "the answer", pr.Homework.Answers[0], 0)
}
