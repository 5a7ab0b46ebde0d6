package e2e

import (
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// still waits until the run of a lesson has arrived at a step that says something. The conditions must hold together:
// the previous card is at rest until the next render, and a new card shows its text while its run is still opening.
func (p *Page) still(says string) {
	p.t.Helper()
	p.Wait(`document.querySelector("#app")?.dataset.phase === "running" &&
		document.querySelector("#card-text")?.dataset.moving === "false" &&
		document.querySelector("#card").textContent.includes(` + quote(says) + `)`)
}

// begin touches the page of a lesson, which starts its program.
func (p *Page) begin() {
	p.t.Helper()
	p.WaitFor("#card-on")
	p.ClickAt(5, 300)
}

// TestExtendedLesson takes the first lesson from the catalog to its end.
func TestExtendedLesson(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	Open(t, "/learn").finishElectionLesson(func() {})
}

// finishElectionLesson does a whole lesson, starting in the library. It calls atStep3 on the way.
func (p *Page) finishElectionLesson(atStep3 func()) {
	p.Wait(`document.readyState === "complete"`)
	p.Click("#part-raft button")
	p.Click(`[data-unit="lesson.leader-election"]`)
	p.Click("#card-on") // begins the program, too
	p.still("Each node waits for a leader")
	p.Click("#card-on")
	atStep3()
	p.Click(`[data-key="n1"]`) // is wrong
	p.WaitFor(`[data-key="n1"][data-state="wrong"] .because`)
	p.WaitFor(`[data-key="n3"][data-state="right"]`)
	p.Click("#card-on")
	p.Click(`[data-key="yes"]`)
	p.WaitFor(`[data-key="yes"][data-state="right"] .because`)
	p.Click("#card-on")
	p.Click(`[data-key="three"]`)
	p.WaitFor(`[data-key="three"][data-state="right"]`)
	p.Click("#card-on")
	p.still("heartbeat")
	p.Click("#card-on")
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(".done")
	p.Click("#card-on")
	p.still("What you learned")
	p.Go("/learn#part-raft")
	p.WaitText(`[data-unit="lesson.leader-election"] .state`, "Done")
	p.WaitText("#up-next", "1 of 17 done")
	p.WaitFor(`#up-next a[href$="/learn/majority"]`)
}

// TestExtendedLessonInputs steps through a lesson with the keys of a presenter's remote, and solves a challenge on a touchscreen.
func TestExtendedLessonInputs(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/learn/leader-crash/1")
	p.begin()
	p.still("N3 is the leader")
	p.Press(kb.PageDown)
	p.still("A value is safe")
	p.Press(kb.PageDown)
	p.still("N3 has crashed")
	p.Press(kb.PageUp)
	p.still("A value is safe")
	p.Wait(`location.pathname === "/learn/leader-crash/2"`)
	p.Click("#explore")
	p.WaitFor("#play")
	p.Back()
	p.still("A value is safe")

	p.Size(390, 664)
	p.fingers()
	p.Go("/learn/all-candidates")
	p.begin()
	p.still("Everyone wants to lead")
	for _, move := range []struct{ node, act, role string }{
		{"node-2", "isolate", "candidate"},
		{"node-3", "isolate", "candidate"},
		{"node-4", "isolate", "candidate"},
		{"node-1", "crash", "down"},
	} {
		node := ByTest(move.node)
		p.WaitFor(node) // the page is ready before it has painted
		p.touch(input.DispatchTouchEventTypeTouchStart, p.middle(node+" circle"))
		p.touch(input.DispatchTouchEventTypeTouchEnd)
		p.Click(`#pop [data-act="` + move.act + `"]`)
		p.Wait(`document.querySelector("#pop") === null`)

		// The menu closes before the worker has answered, but Isolate extends the partition that is shown.
		p.WaitFor(node + `[data-role="` + move.role + `"]`)
	}
	p.Click(`[data-act="restart-all"]`)
	p.WaitText(".done", "Solved with 5 actions")
	p.Size(390, 520) // the text no longer fits
	p.Wait(`document.querySelector(".card .ways").getBoundingClientRect().bottom <= innerHeight`)
	p.Size(664, 360) // sideways, the text and the cluster are both in sight
	p.Wait(`[".card .text", ".rings"].map(s => document.querySelector(s).getBoundingClientRect())
		.every(box => box.top >= 0 && box.height > 100 && box.bottom <= innerHeight)`)
}

// TestExtendedChallengeKeepsItsAnswer: nothing invites the reader to go on before they have tried, also while the page loads.
func TestExtendedChallengeKeepsItsAnswer(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	s, asked, release := without(t, "app.", Serve(t))
	p := New(t, s)
	p.Size(390, 664)
	p.Go("/learn/all-candidates")
	awaitRequest(t, asked) // without a touch
	p.WaitFor(".card h2")
	if Eval[bool](p, `document.querySelector("#card-on").checkVisibility()`) {
		t.Error("the reader can go on before the task is there")
	}
	release()
	p.WaitText("#card-on", "Skip this task")
}
