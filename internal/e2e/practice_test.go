package e2e

import (
	"fmt"
	"math"
	"path"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
	"parley/internal/tier"
	lessonformat "parley/web/lesson"
)

// TestExtendedCoreHasAnEnding follows the course through all its practice, on a phone and a static site.
func TestExtendedCoreHasAnEnding(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	host := serveStatic(t)
	p := New(t, host.Server)
	p.Size(390, 664)
	p.fingers()
	p.before(`Math.random = () => 0.5`) // so that the test can generate the same problems

	p.Go("/learn")
	p.WaitFor(".elsewhere")
	Eval[bool](p, `[...document.querySelectorAll('.core [data-unit^="lesson."]')].every((a) => localStorage["parley." + a.dataset.unit] = "done")`)
	stops := Eval[[]string](p, `[...document.querySelectorAll('.core [data-unit^="practice."]')].map((a) => a.href)`)
	p.Go("/learn/consistent#step=old")
	p.WaitText("#card-title", "Your turn")
	p.Click("[data-phase=running] #card-on:enabled")

	skipped, shown := problem.Append.Cases()[2], map[problem.Case]bool{}
	for _, stop := range stops {
		p.Click("#card-all:not([hidden])")
		p.Wait(`location.href.startsWith(` + quote(stop) + `)`)
		seed := math.Float64bits(0.5)
		for _, c := range lessonformat.PracticeTopics()[path.Base(stop)].Cases {
			if c == skipped {
				p.WaitText("#card-progress", "Problem 1")
				p.Click("#practice-skip")
			} else if !shown[c] {
				seed++
				p.solveTry(t, practice.Generate(c, consensus.Mix(seed)))
				shown[c] = true
			}
		}
	}

	all := len(problem.Kinds)
	score := fmt.Sprintf("%d of %d", all-1, all)
	p.WaitText("#card-title", score)
	p.Reload()
	p.WaitText("#card-title", score)
	p.WaitText("#card-back", "repairing a log")
	p.Click("#card-all")
	p.WaitText(".comparison table", "Who can lead")
	p.Wait(`document.documentElement.scrollWidth <= 390`)
	p.Click(".onward .main")
	p.WaitText("#up-next", "You have finished the core")
	p.WaitText("#up-next", score)

	Eval[string](p, `localStorage["parley.skills"] += " {damaged"`)
	p.Reload()
	p.WaitText("#up-next", fmt.Sprint("0 of ", all))
	p.Click("#up-next a")
	p.WaitText("#card-title", fmt.Sprint("0 of ", all))
}

// solveTry gives the right answers to one problem or a pair, and goes through the feedback.
func (p *Page) solveTry(t *testing.T, problems []problem.Problem) {
	questions, answers := []string{"Warm-up"}, []string{"Mastered"}
	if len(problems) > 1 {
		questions, answers = []string{"Problem 1", "Problem 2"}, []string{"Answer 1 of 2 · Mastered", "Answer 2 of 2 · Mastered"}
	}
	for i, asked := range problems {
		solution, err := practice.Solve(asked)
		if err != nil {
			t.Fatal(err)
		}
		p.WaitText("#card-progress", questions[i])
		p.answerProblem(asked, solution.Right)
	}
	for _, progress := range answers {
		p.WaitText("#card-progress", progress)
		p.Click("#card-on:enabled") // a tap so soon would make a double tap
	}
}

func (p *Page) answerProblem(asked problem.Problem, answer problem.Answer) {
	for option := range asked.Options() {
		if answer.Has(option) {
			p.tap(fmt.Sprintf(`#board [data-option="%d"]`, option))
		}
	}
	if answer == 0 {
		p.tap("#card-back:enabled") // None of them
	}
	p.tap("#card-on:enabled")
}

func (p *Page) tap(selector string) {
	p.WaitFor(selector)
	p.touch("touchStart", p.middle(selector))
	p.touch("touchEnd")
}

// BenchmarkPractice measures the time from a click on "Next problem" to the animation frame that shows the problem.
func BenchmarkPractice(b *testing.B) {
	const measure = `(async () => {
		const $ = (selector) => document.querySelector(selector), times = [];
		const until = async (selector) => { do await new Promise(requestAnimationFrame); while (!$(selector)); };
		while (times.length < 20) {
			if (!$("#board")) {
				$("#card-back").click(); // Keep practicing
				await until("#board");
			}
			for (const option of document.querySelectorAll("#board [data-option]")) {
				if ($("#card-on:disabled")) option.click();
				await until("[data-phase=running]");
			}
			const before = $("#card-progress").textContent, start = performance.now();
			$("#card-on").click();
			while ($("#card-progress").textContent === before) await until("#card");
			if ($("#board") && $("#card-on:disabled")) times.push(performance.now() - start);
		}
		window.problemTimes = times;
	})(), true`
	for _, topic := range lessonformat.PracticeTopics() {
		if !topic.IsSkill {
			continue
		}
		b.Run(topic.Name, func(b *testing.B) {
			p := New(b, Serve(b))
			p.Go("/practice/" + topic.Name)
			p.WaitFor("#board")
			Eval[bool](p, "("+measure+")")
			p.Wait(`window.problemTimes !== undefined`)
			times := Eval[[]float64](p, `problemTimes`)
			slices.Sort(times)
			b.ReportMetric(times[len(times)/2], "median-ms")
			b.ReportMetric(slices.Max(times), "worst-ms")
		})
	}
}
