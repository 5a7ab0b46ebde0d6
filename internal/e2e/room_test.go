package e2e

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"

	"parley/consensus"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/server/relay/bot"
)

// class is a live room with a server, a bot that owns it, and tabs that run its nodes. Each tab has its own origin.
type class struct {
	t      *testing.T
	serve  func(testing.TB, string, ...string) *Server
	server *Server
	data   string
	room   string
	key    string // of its owners
	tabs   []*seat
	wire   *wire // of the conductor
	owner  *bot.Bot
}

// seat is a tab with its wire.
type seat struct {
	*Page
	wire *wire
}

// lesson has something to do for every node, and messages that are lost.
const lesson = "title A lesson\nengine raft\nnodes 5\nseed 11\nclients 2\npace 20/s\nloss 2%\ndisk 1ms\n"

// newClass makes a room on a server that serve starts. Its owner is a bot.
func newClass(t *testing.T, script string, serve func(testing.TB, string, ...string) *Server) *class {
	t.Helper()
	c := &class{t: t, data: t.TempDir(), serve: serve}
	c.server = serve(t, c.data)
	made, err := bot.CreateRoom(nil, c.server.URL, script)
	if err != nil {
		t.Fatal(err)
	}
	c.key, c.room, c.wire = made.Token, made.ID, newWire(t, c.server)
	c.owner = bot.Join(bot.Config{URL: c.wire.Server.URL, Room: made.ID, Token: made.Token, Name: "Teacher"})
	t.Cleanup(c.owner.Leave)
	c.until("the room is there", func(v *bot.View) bool { return len(v.Room.Seats) > 0 })
	return c
}

// until waits until a condition holds for what the owner sees.
func (c *class) until(what string, is func(*bot.View) bool) bot.View {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	v, err := c.owner.WaitUntil(ctx, is)
	if err != nil {
		c.t.Fatalf("%s: %v", what, err)
	}
	return v
}

// do sends a command to the room, and fails the test if it is refused.
func (c *class) do(f frame.Frame) {
	c.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	if why, err := c.owner.Do(ctx, f); err != nil || why != "" {
		c.t.Fatalf("%+v: %s %v", f, why, err)
	}
}

// on waits until the World has advanced by some time and has made progress.
func (c *class) on(d consensus.Duration) {
	c.t.Helper()
	v := c.owner.View()
	c.until("the World goes on", func(w *bot.View) bool {
		return w.Head.Time >= v.Head.Time+d && w.Head.EventCount > v.Head.EventCount
	})
}

// open makes a tab in a browser.
func (c *class) open(browser context.Context, options ...chromedp.ContextOption) *seat {
	c.t.Helper()
	w := newWire(c.t, c.server)
	return &seat{newPage(c.t, w.Server, browser, options...), w}
}

// sit lets a tab take the next seat, as a visitor does.
func (c *class) sit(p *seat, name string) {
	c.t.Helper()
	p.Go("/r/" + c.room)
	p.Wait(ready)
	p.WaitFor(`#rooming[data-kind="join"]`)
	p.Type("#room-name", name)
	p.Click(`#rooming [data-act="join"]`)
	n := len(c.tabs)
	c.until(name+" sits", func(v *bot.View) bool { return v.Room.Seats[n].State == frame.SeatInTab })
	p.WaitFor(inRoom)
	p.WaitText("#room-mine", "You are N"+strconv.Itoa(n+1))
	c.tabs = append(c.tabs, p)
}

// done waits until exactly these actions follow a given number of earlier ones. It returns the new number of actions.
func (c *class) done(before int, deeds ...string) int {
	c.t.Helper()
	v := c.until(fmt.Sprintf("%q", deeds), func(v *bot.View) bool { return len(v.Actions) >= before+len(deeds) })
	var got []string
	for _, d := range v.Actions[before:] {
		_, what, _ := strings.Cut(strings.TrimPrefix(d.Line, "at "), " ")
		got = append(got, what+" "+strconv.Itoa(int(d.Why)))
	}
	if !slices.Equal(got, deeds) {
		c.t.Fatalf("done was %q, want %q", got, deeds)
	}
	return len(v.Actions)
}

func deed(what string, why frame.Reason) string { return what + " " + strconv.Itoa(int(why)) }

// rest pauses the World. It returns the owner's view, and the World that the recording gives when it is run locally.
func (c *class) rest() (bot.View, *sim.World) {
	c.t.Helper()
	c.do(frame.Conduct{Verb: frame.Pause})
	c.until("the World rests", func(v *bot.View) bool { return v.Room.State == frame.Paused })
	v := c.owner.View()
	for settled := false; !settled; { // the last Head comes after what says that it pauses
		before := v.Head
		c.do(frame.Conduct{Verb: frame.Pause})
		v = c.owner.View()
		settled = v.Head == before
	}
	if err := v.VerifyReplay(); err != nil {
		c.t.Fatal(err)
	}
	w, err := v.Replay()
	if err != nil {
		c.t.Fatal(err)
	}
	return v, w
}

// hidden reports whether the browser says that nobody sees the tab.
func (s *seat) hidden() bool {
	s.t.Helper()
	return Eval[string](s.Page, `document.visibilityState`) == "hidden"
}

// launchThrottling starts a Chromium that throttles hidden tabs, as it does for visitors.
func launchThrottling(t *testing.T) context.Context {
	var output logBuffer
	browser, cancel, stop := launch(t, &output,
		chromedp.Flag("disable-background-timer-throttling", false),
		chromedp.Flag("disable-backgrounding-occluded-windows", false),
		chromedp.Flag("disable-renderer-backgrounding", false),
	)
	t.Cleanup(func() { cancel(); stop() })
	return browser
}

// TestExtendedRoomOfFiveTabs has five hidden tabs, which the browser may throttle, run the five nodes. One tab is reloaded, one
// is cut off, one falls silent, one is closed, and the relay is killed. The room's run equals the local run of its
// recording, and a link that a tab makes opens that run.
func TestExtendedRoomOfFiveTabs(t *testing.T) {
	tier.Extended.Require(t)
	c := newClass(t, lesson, serve)
	browser := launchThrottling(t)
	for i := range 5 {
		s := c.open(browser, chromedp.WithNewWindow(false))
		c.sit(s, "Tab "+strconv.Itoa(i+1))
	}
	front := newPage(t, c.server, browser, chromedp.WithNewWindow(false)) // hides the others
	for i, s := range c.tabs {
		if !s.hidden() {
			t.Fatalf("tab %d can be seen: this test tests nothing", i+1)
		}
	}
	c.do(frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)})
	c.do(frame.Conduct{Verb: frame.Play})
	c.on(600 * consensus.Millisecond)
	n := c.done(0)

	c.tabs[2].Reload() // is a restart
	n = c.done(n, deed("crash n3", frame.TabGone), deed("restart n3", frame.TabBack))
	c.on(100 * consensus.Millisecond)

	duringOutage([]*Page{c.tabs[1].Page}, func() {
		c.tabs[1].wire.cut(false) // is nothing: the tab comes back, with all that it had
		c.on(100 * consensus.Millisecond)
	})

	c.tabs[4].wire.muted.Store(true) // like a sleeping phone, which is no crash
	c.until("tab 5 is silent", func(v *bot.View) bool { return v.Room.Seats[4].State == frame.SeatAway })
	c.tabs[3].wire.muted.Store(true)
	if err := chromedp.Cancel(c.tabs[3].Context); err != nil { // is a crash, although no close frame arrives
		t.Fatal(err)
	}
	n = c.done(n, deed("crash n4", frame.TabGone))
	c.until("its seat is empty", func(v *bot.View) bool { return v.Room.Seats[3].State == frame.SeatGone })
	c.do(frame.Conduct{Verb: frame.Release, Node: 4}) // the relay runs the node on, from its disk
	n = c.done(n, deed("restart n4", frame.SeatMoved))
	c.on(100 * consensus.Millisecond)

	before := c.owner.View()
	duringOutage([]*Page{c.tabs[0].Page, c.tabs[1].Page, c.tabs[2].Page, c.tabs[4].Page}, func() {
		c.server.Kill() // and all come back
		c.tabs[4].wire.muted.Store(false)
		c.server = c.serve(t, c.data)
		for _, s := range c.tabs {
			s.wire.lead(c.server)
		}
		c.wire.lead(c.server)
		c.until("all are back", func(v *bot.View) bool {
			return v.Connection.State == frame.Connected && v.Room.Seats[0].State == frame.SeatInTab && v.Room.Seats[1].State == frame.SeatInTab &&
				v.Room.Seats[2].State == frame.SeatInTab && v.Room.Seats[4].State == frame.SeatInTab && v.Head.EventCount >= before.Head.EventCount
		})
		c.on(300 * consensus.Millisecond)
	})
	c.done(n)

	v, w := c.rest()
	if v.Head.EventCount < 1000 || len(v.Errors) > 0 {
		t.Errorf("the room has %d events, and its conductor reports %q", v.Head.EventCount, v.Errors)
	}
	for i, s := range c.tabs {
		if i != 3 && !s.hidden() {
			t.Errorf("tab %d can be seen", i+1)
		}
	}
	c.share(front, v, w)
}

// front brings a tab to the front.
func (p *Page) front() {
	p.t.Helper()
	p.do("bring to front", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, page.BringToFront, cdp.Empty{})
		return err
	}))
}

// recordingOf reads a link.
func recordingOf(link string) (replay.Recording, error) {
	_, code, _ := strings.Cut(link, "#")
	a, err := replay.ParseAddress(code)
	if err != nil {
		return replay.Recording{}, err
	}
	return replay.ReadLink(a.Code)
}

// share makes a link of the room in a tab that ran a node, and opens it elsewhere.
func (c *class) share(front *Page, v bot.View, w *sim.World) {
	c.t.Helper()
	s := c.tabs[0]
	s.front()
	s.Wait(`Number(document.querySelector('[data-testid="scrubber"]')?.getAttribute("aria-valuenow")) >= ` + strconv.Itoa(int(v.Head.Time/consensus.Millisecond)))
	if Eval[bool](s.Page, `document.querySelector("#rooming") !== null`) {
		s.Click("#room-close")
	}
	s.share()
	link := s.value("#share-link")
	front.Server = s.Server
	front.front()
	front.Go(strings.TrimPrefix(link, s.Server.URL))
	front.Wait(ready)
	front.WaitFor(tick)
	if here, there := s.cluster(), front.cluster(); here != there || !strings.Contains(here, "leader") {
		c.t.Errorf("the link shows %s, the room %s", there, here)
	}
	rec, err := recordingOf(link)
	if err != nil {
		c.t.Fatal(err)
	}
	if rec.End != w.Now() || rec.Digest != w.Digest() || len(rec.Script.Actions) != len(v.Actions) {
		c.t.Errorf("the link has %d actions and the digest %v at %s; in the room %d were done, and its digest is %v at %s",
			len(rec.Script.Actions), rec.Digest, scenario.FormatSpan(rec.End), len(v.Actions), w.Digest(), scenario.FormatSpan(w.Now()))
	}
}

// TestExtendedRoomInOneTab runs two of three nodes in one tab, with the Worker as the relay.
// Going to another page is a crash, and coming back is a restart. A second tab with the same token is refused, and
// continues as another member. Leaving the room keeps the run.
func TestExtendedRoomInOneTab(t *testing.T) {
	tier.Extended.Require(t)
	c := newClass(t, "engine raft\nnodes 3\nseed 3\npace 20/s\n", serveWorker)
	s := c.open(fullBrowser.start(t), chromedp.WithNewBrowserContext()) // for its back/forward cache
	s.focus()
	c.sit(s, "Ada")
	c.do(frame.Conduct{Verb: frame.SetRights, Value: uint64(frame.MayAct)})
	s.Click("#room")
	s.WaitFor(`#rooming [data-seat="N2"] [data-act="take"]`)
	s.Click(`#rooming [data-seat="N2"] [data-act="take"]`)
	c.until("Ada has two", func(v *bot.View) bool { return v.Room.Seats[1].State == frame.SeatInTab })
	s.Click("#room-close")
	c.do(frame.Conduct{Verb: frame.SetPace, Value: uint64(100 * consensus.Millisecond)})
	c.do(frame.Conduct{Verb: frame.Play})
	c.on(500 * consensus.Millisecond)
	n := c.done(0)
	s.WaitFor(leads)
	s.Click("#room-mine")
	s.WaitText(".inspector", "currentTerm")

	s.Go("/example.html")
	n = c.done(n, deed("crash n1", frame.TabGone), deed("crash n2", frame.TabGone))
	Eval[chromedp.Void](s.Page, `setTimeout(() => history.back())`)
	n = c.done(n, deed("restart n1", frame.TabBack), deed("restart n2", frame.TabBack))
	c.on(100 * consensus.Millisecond)
	n = c.done(n)
	s.WaitFor(leads)

	token := Eval[string](s.Page, `sessionStorage.getItem("parley.run.room.`+c.room+`")`)
	other := NewInFullBrowser(t, s.Server)
	other.Go("/example.html")
	Eval[chromedp.Void](other, `sessionStorage.setItem("parley.run.room.`+c.room+`", `+quote(token)+`)`)
	other.Go("/r/" + c.room)
	other.WaitText("#room-says", "this room open in another tab")
	other.Click(`#rooming [data-act="somebody-else"]`)
	other.Type("#room-name", "Ben")
	other.Click(`#rooming [data-act="watch"]`)
	other.WaitFor(leads)
	c.until("Ben watches", func(v *bot.View) bool {
		return slices.ContainsFunc(v.Room.Members, func(m frame.Member) bool { return m.Name == "Ben" && m.Connected })
	})
	c.on(100 * consensus.Millisecond)
	n = c.done(n)

	v, w := c.rest()
	s.Wait(`Number(document.querySelector('[data-testid="scrubber"]')?.getAttribute("aria-valuenow")) >= ` + strconv.Itoa(int(v.Head.Time/consensus.Millisecond)))
	for _, button := range []string{"#room", `#rooming [data-act="leave"]`, `#rooming [data-act="leave"].danger`} {
		// Not Click: to what drives the browser this page is not there any more.
		s.WaitFor(button)
		Eval[chromedp.Void](s.Page, `document.querySelector(`+quote(button)+`).click()`)
	}
	c.done(n, deed("crash n1", frame.TabGone), deed("crash n2", frame.TabGone))
	s.WaitFor(tick)
	if at := s.now(); at != int(w.Now()/consensus.Millisecond) {
		t.Errorf("the run that was kept is at %d ms, the room at %d", at, w.Now()/consensus.Millisecond)
	}
}
