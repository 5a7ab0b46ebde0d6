package workspace_test

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"parley/consensus"
	"parley/web/app/page/pagetest"
)

// walk is one visitor in two tabs. The page of one is loaded again and again, and that of the other only for a short link.
type walk struct {
	t                *testing.T
	browsers         [2]*pagetest.Browser
	steady, reloaded *pagetest.Visitor

	left []string // what the visitor has left at each entry of the history
	at   int      // the current entry
}

func newWalk(t *testing.T) *walk {
	w := &walk{t: t}
	w.browsers[0], w.steady = newAuthor(t)
	w.browsers[1], w.reloaded = newAuthor(t)
	w.left = []string{shown(w.steady)}
	return w
}

// shown is like offered, but describes a lesson by its step.
func shown(p *pagetest.Visitor) string {
	if l := p.Course.Lesson(); l != nil {
		return l.Address()
	}
	return offered(p)
}

// do does something in both tabs, and stays at the entry.
func (w *walk) do(what string, act func(p *pagetest.Visitor)) {
	w.t.Helper()
	for _, p := range []*pagetest.Visitor{w.steady, w.reloaded} {
		p.Acted(func() { act(p) })
		p.Pause()
	}

	w.left[w.at] = shown(w.steady)
	if got := shown(w.reloaded); got != w.left[w.at] {
		w.t.Fatalf("after %s, the page that was reloaded has\n%s\nwant\n%s", what, got, w.left[w.at])
	}
}

// goElsewhere is like do, for a step that adds an entry.
func (w *walk) goElsewhere(what string, act func(p *pagetest.Visitor)) {
	w.t.Helper()
	w.at++
	w.left = append(w.left[:w.at], "")
	w.do(what, act)
}

// returnTo goes to another entry, or loads the current one for 0, and expects what the visitor has left there.
func (w *walk) returnTo(what string, by int, act func(p *pagetest.Visitor)) {
	w.t.Helper()
	w.at = min(max(w.at+by, 0), len(w.left)-1)
	want := w.left[w.at]
	w.do(what, act)
	if got := w.left[w.at]; got != want {
		w.t.Fatalf("after %s, entry %d has\n%s\nwant\n%s", what, w.at, got, want)
	}
}

func idle(*pagetest.Visitor) {}

// edit makes a random change in the playground. n is below 1,000.
func (w *walk) edit(dice, n int) {
	w.t.Helper()
	switch {
	case dice < 4:
		w.do("an action", func(p *pagetest.Visitor) { p.Actions.CrashOrRestart(consensus.NodeID(n%2 + 1)) })
		w.do("its disk write", func(p *pagetest.Visitor) { p.Pass(ms) })
	case dice < 7:
		w.do("playing", func(p *pagetest.Visitor) { playOn(p, consensus.Duration(n/10)*ms) })
	case dice < 10:
		w.do("a rewind", func(p *pagetest.Visitor) { p.Seek(p.Player.End() / ms * consensus.Time(n) / 1000 * ms) })
	case dice < 12:
		w.do("Undo", func(p *pagetest.Visitor) { p.History.Undo() })
	case dice < 13:
		w.do("Redo", func(p *pagetest.Visitor) { p.History.Redo() })
	case dice < 14:
		w.do("another branch", func(p *pagetest.Visitor) { p.History.OpenBranch(n % 3) })
	case dice < 15:
		w.do("another run", func(p *pagetest.Visitor) { p.OpenFile(fmt.Sprintf("nodes 3\nseed %d\n", n)) })
	case dice < 17:
		w.do("sharing", func(p *pagetest.Visitor) { p.Acted(p.ToggleShare); p.ToggleShare() })
	case dice < 18:
		w.goElsewhere("another entry", func(p *pagetest.Visitor) {
			p.Navigate("")
			p.OpenFile(fmt.Sprintf("nodes 4\nseed %d\n", n))
		})
	default:
		w.goElsewhere("a lesson", func(p *pagetest.Visitor) {
			p.Navigate("learn/leader-crash/1")
			p.Course.Enter("learn/leader-crash/1")
		})
	}
}

func TestEachEntryKeepsItsWorkInARandomWalk(t *testing.T) {
	_, author := newAuthor(t)
	author.Acted(author.ToggleShare)
	shortLink := pagetest.ShortLink(author.Share.Link.Code + "&t=100ms")

	for seed := range uint64(24) {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(seed, 0))
			w := newWalk(t)
			for range 60 {
				switch n, dice := random.IntN(1000), random.IntN(32); {
				case dice < 19 && w.steady.Course.Lesson() != nil:
					w.goElsewhere("the playground", func(p *pagetest.Visitor) { p.Course.Lesson().OpenPlayground() })
				case dice < 19:
					w.edit(dice, n)
				case dice < 20:
					w.steady, w.reloaded = w.browsers[0].Follow(w.steady, shortLink), w.browsers[1].Follow(w.reloaded, shortLink)
					w.goElsewhere("a short link", idle)
				case dice < 24:
					w.returnTo("Back", -1, func(p *pagetest.Visitor) { p.Go(-1) })
				case dice < 27:
					w.returnTo("Forward", 1, func(p *pagetest.Visitor) { p.Go(1) })
				case dice < 30:
					w.reloaded = w.browsers[1].Unload(w.reloaded, n%2 == 0)
					w.returnTo("losing a copy", 0, idle)
				default:
					w.reloaded = w.browsers[1].Reload(w.reloaded)
					w.returnTo("a reload", 0, idle)
				}
			}

			for w.steady.History.CanUndo() {
				w.do("one of the last Undos", func(p *pagetest.Visitor) { p.History.Undo() })
			}
		})
	}
}
