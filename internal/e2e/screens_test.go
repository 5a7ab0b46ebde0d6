package e2e

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
	lessons "parley/web/lesson"
)

// shortPhone is a small iPhone with the bars of Safari.
var shortPhone = [2]int{375, 553}

// otherScreens are those that visitors have besides smallScreens: three phones, an upright tablet, a projector and two monitors.
var otherScreens = [][2]int{{412, 839}, {360, 740}, shortPhone, {820, 1106}, {1024, 768}, {1920, 950}, {2560, 1300}}

// croppedParts lists the labels and discs of the loading picture that leave its stage at some moment.
const croppedParts = `(() => {
	const picture = document.querySelector("#ring > svg");
	const stage = picture.parentElement.getBoundingClientRect();
	const cropped = new Set();
	for (let part = 0; part < 1; part += 0.1) {
		picture.setCurrentTime(part * picture.querySelector(".live").dataset.lasts);
		for (const e of picture.querySelectorAll("text, circle")) {
			const r = e.getBoundingClientRect();
			const excess = Math.max(stage.left - r.left, r.right - stage.right, stage.top - r.top, r.bottom - stage.bottom);
			if (r.width > 0 && excess > 1 && e.checkVisibility({opacityProperty: true, visibilityProperty: true})) {
				cropped.add(e.textContent || e.tagName);
			}
		}
	}
	return [...cropped];
})()`

func (p *Page) expectNoSidewaysScrolling(where string) {
	p.t.Helper()
	p.settle()
	if excess := Eval[int](p, `Math.max(document.documentElement.scrollWidth, document.body.scrollWidth) - innerWidth`); excess > 0 {
		p.t.Errorf("%s is %d px wider than the screen", where, excess)
	}
}

// On each screen, the loading picture is whole, and no main page scrolls sideways.
func TestExtendedOtherScreens(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	server := Serve(t)
	link := entryPoints(t, server)[1].path

	for _, size := range otherScreens {
		t.Run(fmt.Sprint(size[0], "x", size[1]), func(t *testing.T) {
			slow, _, release := without(t, "app.", server)
			p := New(t, slow)
			p.Size(size[0], size[1])
			if isUpright := size[0] < size[1]; isUpright {
				p.fingers()
			}

			p.Go("/")
			p.Wait("!!" + steered)
			if cropped := Eval[[]string](p, croppedParts); len(cropped) > 0 {
				t.Errorf("the loading picture is cropped: %q", cropped)
			}
			if scale := Eval[float64](p, `document.querySelector("#ring > svg").getScreenCTM().a`); scale < 0.6 {
				t.Errorf("the loading picture has %.2f of its size", scale)
			}
			p.expectNoSidewaysScrolling("the loading page")

			release()
			p.Wait(drawn)
			p.expectNoSidewaysScrolling("the front page")

			Eval[bool](p, `document.querySelector("#compare").click(), true`) // a phone has it in a menu
			p.WaitFor("#ring-beside [data-node]")
			p.expectNoSidewaysScrolling("Compare")

			p.Go(link)
			p.Wait(drawn)
			p.expectNoSidewaysScrolling("a shared link")

			p.Go("/learn/leader-election")
			p.begin()
			p.Wait(drawn)
			p.expectNoSidewaysScrolling("a lesson")
		})
	}
}

// playUntil starts another run, and plays it without questions up to a moment. The room stops there, and asks from then on.
func (c *class) playUntil(run frame.Load, moment consensus.Time) {
	c.t.Helper()
	c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksNever)})
	c.do(run)
	c.do(frame.Conduct{Verb: frame.SetPace, Value: uint64(10 * consensus.Second)})
	c.do(frame.Conduct{Verb: frame.ExpectStep, Value: uint64(moment)})
	c.do(frame.Conduct{Verb: frame.Play})
	c.until("the run stops", func(v *bot.View) bool { return v.Head.Time == moment })

	c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
}

// expectQuestionInView waits for a question of a kind, and checks that a student can read and answer it without scrolling.
// It then ends the run, so that this question cannot pass for the next one.
func (c *class) expectQuestionInView(student *Page, where string, kind frame.QuestionKind) {
	c.t.Helper()
	c.until(where, func(v *bot.View) bool {
		return slices.ContainsFunc(v.Questions.List, func(q frame.Question) bool { return q.Open && q.Kind == kind })
	})
	student.WaitFor(openAnswer)
	student.WaitFor("#card-title")
	student.settle()
	student.expectInView(where, "#card :is(h2, h3, .answers button:first-child)")

	c.do(frame.Conduct{Verb: frame.Pause}) // so that no other question follows
	student.Click(openAnswer)
	c.until("the answer arrives", func(v *bot.View) bool {
		return slices.ContainsFunc(v.Questions.List, func(q frame.Question) bool { return len(q.Given) > 0 })
	})
	c.do(frame.Load{Script: "nodes 5"})
	student.Wait(`!document.querySelector("#card .answers button")`)
}

// On a short phone, a student sees the countdown, the question and at least its first answer, whatever a room asks.
func TestExtendedRoomQuestionsOnAShortPhone(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const ms = consensus.Millisecond
	// N1 campaigns at 2 ms, gets a write at 110 ms, and commits it at 130 ms.
	const script = "nodes 5\nclients 1\nlatency 10ms jitter 0s\nat 2ms timeout n1\nat 100ms request c1 via n1: set x 1\n"
	goOn := frame.Conduct{Verb: frame.ExpectStep}

	for _, language := range []string{"en", "zh"} {
		t.Run(language, func(t *testing.T) {
			c := newClass(t, script, serve)
			student := New(t, c.server)
			student.preferLanguage(language)
			student.Size(shortPhone[0], shortPhone[1])
			student.fingers()
			student.Go("/r/" + c.room)
			student.Type("#room-name", "Ada")
			student.Click(`#rooming [data-act="watch"]`)
			members := c.until("Ada joins", func(v *bot.View) bool { return len(v.Room.Members) == 2 }).Room.Members

			c.playUntil(frame.Load{Script: script}, 1*ms)
			c.do(goOn)
			c.expectQuestionInView(student, "an election", frame.QuestionWhoLeads)

			c.playUntil(frame.Load{Script: script}, 112*ms)
			c.do(frame.ActLine{Text: "crash n1"})
			c.do(goOn)
			c.expectQuestionInView(student, "a crash", frame.QuestionWillSurvive)

			// Of all questions in the course, the one that begins this run needs the most space.
			bundle := Eval[string](student, `fetch("/learn/generals.en.txt").then(r => r.text())`)
			_, files := lessons.ParseBundle("generals", bundle)
			start := max(files.Moments("three")[0].Start, 1) // 0 would mean no stop
			c.playUntil(frame.Load{Script: files["three.txt"], Lesson: "generals/three"}, start)
			c.do(frame.Conduct{Verb: frame.AskQuestion, Value: 1})
			c.expectQuestionInView(student, "a lesson", frame.QuestionFromLesson)

			c.do(frame.Conduct{Verb: frame.GiveSeat, Node: 2, Member: members[1].Number})
			for _, engine := range []string{"raft", "multipaxos"} {
				for _, moment := range []consensus.Time{1 * ms, 105 * ms} { // before the vote, and before the entry
					c.playUntil(frame.Load{Script: "engine " + engine + "\n" + script}, moment)
					c.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndAppliesAnswers)}) // skips no request
					c.do(goOn)
					c.expectQuestionInView(student, fmt.Sprint(engine, " after ", moment), frame.QuestionWillAccept)
				}
			}
		})
	}
}
