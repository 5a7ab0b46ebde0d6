package workspace_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/page/pagetest"
)

// offered describes the open run, and all that Undo and Branches offer.
func offered(p *pagetest.Visitor) string {
	return fmt.Sprint(p.Version(), " ", p.Share.Title, " undo: ", p.History.CanUndo(), " redo: ", p.History.CanRedo(), " ", p.History.Branches())
}

// playOn plays for a span of the run, and past the end of a shared link, at which a reloaded page rests.
func playOn(p *pagetest.Visitor, span consensus.Duration) {
	end := p.Player.T() + span
	p.SetSpeed(12)
	p.Until("the time passing", func() bool {
		p.Player.Play()
		return p.Player.T() >= end
	})
	p.Player.Pause()
	p.Player.LimitFrontier(end)
	p.Player.Show(end)
}

func TestAReloadKeepsUndoAndBranches(t *testing.T) {
	for seed := range uint64(12) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			_, steady := newAuthor(t)
			b, reloaded := newAuthor(t)
			both := func(what string, do func(p *pagetest.Visitor)) {
				t.Helper()
				for _, p := range []*pagetest.Visitor{steady, reloaded} {
					p.Acted(func() { do(p) })
					p.Pause()
				}
				if got, want := offered(reloaded), offered(steady); got != want {
					t.Fatalf("after %s, the page that was reloaded has\n%s\nwant\n%s", what, got, want)
				}
			}

			for range 60 {
				switch n, dice := random.IntN(1000), random.IntN(20); {
				case dice < 4:
					both("an action", func(p *pagetest.Visitor) { p.Actions.CrashOrRestart(consensus.NodeID(n%2 + 1)) })
				case dice < 7:
					both("playing", func(p *pagetest.Visitor) { playOn(p, consensus.Duration(n/10)*ms) })
				case dice < 10:
					both("a rewind", func(p *pagetest.Visitor) { p.Seek(p.Player.End() / ms * consensus.Time(n) / 1000 * ms) })
				case dice < 12:
					both("Undo", func(p *pagetest.Visitor) { p.History.Undo() })
				case dice < 13:
					both("Redo", func(p *pagetest.Visitor) { p.History.Redo() })
				case dice < 14:
					both("another branch", func(p *pagetest.Visitor) { p.History.OpenBranch(n % 3) })
				case dice < 15 && n < 500:
					both("another run", func(p *pagetest.Visitor) { p.OpenFile(fmt.Sprintf("nodes 3\nseed %d\n", n)) })
				case dice < 16:
					both("sharing", func(p *pagetest.Visitor) { p.Acted(p.ToggleShare); p.ToggleShare() })
				default:
					reloaded = b.Reload(reloaded)
					both("a reload", func(*pagetest.Visitor) {})
				}
			}
			for steady.History.CanUndo() {
				both("one of the last Undos", func(p *pagetest.Visitor) { p.History.Undo() })
			}
		})
	}
}

// withLongHistory returns a page whose run has 1,000 actions, and as many versions as Undo keeps.
func withLongHistory(t testing.TB, padding string) *pagetest.Visitor {
	var script strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&script, "at %dus request c1: set x%s %d\n", 100*i+1, padding, i)
	}
	p := pagetest.PausedAt(t, "nodes 3\nclients 1\n"+script.String(), 200*ms)
	for range 32 {
		p.Acted(func() { p.Actions.CrashOrRestart(1) })
	}
	return p
}

func TestAReloadKeepsTheNewestVersionsThatFit(t *testing.T) {
	p := withLongHistory(t, strings.Repeat("x", 30))
	p.Save()
	if size := len(p.Stored["run.history"]); size > 1<<20 || size < 1<<19 {
		t.Errorf("the history takes %d bytes", size)
	}

	again, count := pagetest.Load(t, p.Stored), 0
	for ; again.History.CanUndo(); count++ {
		p.Acted(p.History.Undo)
		again.Acted(again.History.Undo)
		pagetest.Expect(t, "it is the same version", again.Version() == p.Version(), true)
	}
	if count < 10 || count >= 32 {
		t.Errorf("%d versions were kept", count)
	}
}

func BenchmarkClickWithALongHistory(b *testing.B) {
	p := withLongHistory(b, "")
	var spent time.Duration
	for b.Loop() {
		start := time.Now()
		p.Acted(func() { p.Actions.CrashOrRestart(1) })
		p.Store.SaveRun()
		spent += time.Since(start)
		p.Acted(p.History.Undo)
	}
	b.ReportMetric(float64(spent.Microseconds())/float64(b.N), "µs/click")
}

func TestATitleSurvivesAReload(t *testing.T) {
	b, p := newAuthor(t)
	p.Acted(p.ToggleShare)
	p.Acted(func() { p.SetRunTitle("Mine") })
	p.Acted(p.ToggleShare)
	p.Press("restart-all")
	want := p.ActionsOf(0)

	p = b.Reload(p)
	pagetest.Expect(t, "the title and the actions", p.Share.Title+p.ActionsOf(0), "Mine"+want)
}

// foundByASearch breaks a guarantee.
var foundByASearch = frame.Found{Script: pagetest.WithoutMajority + pagetest.TwoCandidates, End: 100 * ms, ViolatesInvariant: true}

func TestAWalkthroughSurvivesAReload(t *testing.T) {
	_, author := newAuthor(t)
	author.Pass(300 * ms)
	linkWithCaptions := captioned(t, openEditor(author), "one", "two", "three")

	for name, open := range map[string]func(p *pagetest.Visitor){
		"a run that a search has found": func(p *pagetest.Visitor) { p.Tests.OpenRun(foundByASearch) },
		"a scenario without a rule":     func(p *pagetest.Visitor) { p.PlayScenario("raft-without-vote-once") },
		"a link with captions":          func(p *pagetest.Visitor) { p.OpenAddress(linkWithCaptions) },
		"a file with captions": func(p *pagetest.Visitor) {
			p.Acted(func() { p.OpenFile("at 1ms mark one\nat 2ms mark two\nat 3ms mark three\n") })
			p.Course.ResumeCaptions()
		},
	} {
		t.Run(name, func(t *testing.T) {
			b, p := newAuthor(t)
			first := p.Version().Scripts
			p.Acted(func() { open(p) })
			p.Until("the walkthrough", p.ShowsWalkthrough)
			p.Acted(func() { p.Course.Lesson().GoTo(1) })
			shown := p.Version().Scripts

			for range 2 {
				p = b.Reload(p)
				p.Until("the walkthrough after a reload", p.ShowsWalkthrough)
				pagetest.Expect(t, "the step and the run", fmt.Sprint(p.Course.Lesson().StepIndex, p.Version().Scripts), fmt.Sprint(1, shown))
			}

			p.Acted(p.Course.Lesson().Offers().Leave)
			for p.Version().Scripts != first && p.History.CanUndo() {
				p.Acted(p.History.Undo)
			}
			pagetest.Expect(t, "the visitor's own run", p.Version().Scripts, first)
			pagetest.Expect(t, "its crash can be undone", p.History.CanUndo(), true)
			pagetest.Expect(t, "a walkthrough after another reload", b.Reload(p).ShowsWalkthrough(), false)
		})
	}
}

func TestTheAddressCarriesARunThatTheStorageRefuses(t *testing.T) {
	for name, open := range map[string]func(p *pagetest.Visitor){
		"the own run": func(p *pagetest.Visitor) { p.Acted(func() { p.Actions.CrashOrRestart(1) }) },
		"a walkthrough": func(p *pagetest.Visitor) {
			p.Acted(func() { p.Tests.OpenRun(foundByASearch) })
			p.Until("the walkthrough", p.ShowsWalkthrough)
		},
	} {
		b, p := newAuthor(t)
		clear(p.Stored)
		p.Stored[pagetest.Refuses] = "yes"
		open(p)

		isReady := false
		p.Acted(func() { p.PrepareReload(func() { isReady = true }) })
		pagetest.Expect(t, name+" is ready", isReady, true)
		pagetest.Expect(t, name, b.Reload(p).ActionsOf(0), p.ActionsOf(0))
	}
}

// newBranchedRun returns a browser whose only tab has a run with two branches.
func newBranchedRun(t *testing.T) (*pagetest.Browser, *pagetest.Visitor) {
	b, p := newAuthor(t)
	p.Acted(func() { p.Seek(50 * ms) })
	p.Acted(func() { p.Actions.CrashOrRestart(1) })
	pagetest.Expect(t, "the branches", len(p.History.Branches()), 2)
	return b, p
}

func TestBackFromALessonsPageKeepsTheBranches(t *testing.T) {
	b, p := newBranchedRun(t)
	want := offered(p)
	pagetest.Expect(t, "after Back", offered(b.LoadEntry(b.Follow(p, "learn/leader-crash"), -1)), want)
}

func TestAnOutdatedHistoryIsNotTakenForThatOfTheRun(t *testing.T) {
	_, p := newBranchedRun(t)
	p.Save()
	p.Acted(p.History.Undo)
	p.Acted(func() { p.Actions.CrashOrRestart(2) })

	crashed := pagetest.Load(t, p.Stored)
	pagetest.Expect(t, "the actions", crashed.ActionsOf(0), p.ActionsOf(0))
	pagetest.Expect(t, "the branches", len(crashed.History.Branches()), 0)
}

func TestATitleThatNoScriptCanHoldIsRefused(t *testing.T) {
	_, p := newAuthor(t)
	before := p.Version().Scripts
	p.Acted(p.ToggleShare)
	p.Acted(func() { p.SetRunTitle("a\u2028b") })
	pagetest.Contains(t, "the problem", p.Share.TitleField.Problem, "one line")
	pagetest.Expect(t, "the run", p.Version().Scripts, before)
}
