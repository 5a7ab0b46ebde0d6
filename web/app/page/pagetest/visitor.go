package pagetest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/live/frame"
	"parley/wasm/app/live"
	"parley/wasm/app/runner"
	"parley/wasm/tools/tester"
	"parley/web/app/components"
	"parley/web/app/jobs"
	"parley/web/app/page"
	"parley/web/app/player"
)

const (
	ms     = consensus.Millisecond
	second = consensus.Second
)

// Visitor is a page with engines behind it. Frames travel through their encoding, and
// answers come when the test pumps.
type Visitor struct {
	*page.Page
	T       testing.TB
	Engines []*engine // of the two sides, and those that search
	Stored  Storage
	Dead    bool // no engine hears anything
	Relay   *Relay
	browser *Browser // nil unless the page is one of its tabs
	history *History // of that tab

	isOffline bool // that tab has silently lost its network
}

// engine plays the part of a browser's worker.
type engine struct {
	p      *Visitor
	side   int
	Runner *runner.Runner
	Tester *tester.Tester // takes the place of Runner in a worker for jobs
	worker *live.Worker   // takes the place of Runner in a Browser
	To     [][]byte       // commands on their way
	From   [][]byte       // answers on their way
	Last   uint32
}

// Send queues a command from the page.
func (e *engine) Send(f frame.Frame) uint32 {
	e.Last++
	if !e.p.Dead {
		e.To = append(e.To, frame.Append(nil, e.Last, f))
	}
	return e.Last
}

// Restart makes a new engine.
func (e *engine) Restart() {
	e.p.Dead = false
	e.To, e.From = nil, nil
	post := func(b []byte) { e.From = append(e.From, append([]byte(nil), b...)) }
	if e.side >= jobs.FirstWorker {
		e.Tester = tester.New(post)
		return
	}
	e.Runner = runner.New(post)
	e.Runner.Ready()
	if e.p.browser != nil {
		e.worker = live.New(post, e.p.newSocket)
	}
}

// Stop ends the engine.
func (e *engine) Stop() { e.To, e.From, e.Runner, e.Tester = nil, nil, nil, nil }

// Storage plays the part of the browser's storage.
type Storage map[string]string

// Refuses is a key of a Storage. If it has a value, nothing more can be stored.
const Refuses = "refuses"

// Store stores a value, unless the storage [Refuses].
func (s Storage) Store(key, value string) bool {
	if s[Refuses] != "" {
		return false
	}
	s[key] = value
	return true
}

func (s Storage) Load(key string) string { return s[key] }

// NewVisitor returns a page that was just loaded with a storage. Its workers have not started yet; one of them is for
// searches.
func NewVisitor(t testing.TB, kept Storage) *Visitor { return newVisitorWith(t, kept, 1) }

// newVisitorWith is NewVisitor with a given number of workers for searches.
func newVisitorWith(t testing.TB, kept Storage, searching int) *Visitor {
	p := &Visitor{T: t, Stored: kept}
	var ports []player.Port
	for side := range 2 + searching {
		e := &engine{p: p, side: side}
		p.Engines, ports = append(p.Engines, e), append(ports, e)
	}
	p.Page = page.New(ports, kept)
	return p
}

// Open opens the page. With the storage of an earlier page, this is a reload.
func Open(t testing.TB, before *Visitor) *Visitor {
	t.Helper()
	kept := Storage{}
	if before != nil {
		before.Store.SaveRun()
		kept = before.Stored
	}
	p := Load(t, kept)
	if p.Player.Phase() != player.Running {
		t.Fatalf("the page is in phase %d after it was opened", p.Player.Phase())
	}
	return p
}

// Load loads the page and lets it open its run.
func Load(t testing.TB, kept Storage) *Visitor {
	t.Helper()
	return NewVisitor(t, kept).Load()
}

// Load lets the page open its run.
func (p *Visitor) Load() *Visitor {
	p.T.Helper()
	p.Engines[0].Restart()
	p.Pump()
	return p
}

// Screen returns what the components show.
func (p *Visitor) Screen() components.Screen { return components.Show(p.Page) }

// Turn lets an engine handle its queued commands, and passes its answers to the page.
func (e *engine) Turn() {
	e.p.T.Helper()
	to, from := e.To, e.From
	e.To, e.From = nil, nil
	for _, b := range to {
		switch {
		case e.Tester != nil:
			e.Tester.Receive(b)
		case e.worker != nil:
			e.worker.Receive(b)
		case e.p.Relay == nil || !e.p.Relay.take(b):
			request, command, err := frame.Decode(b)
			if err != nil {
				e.p.T.Fatal(err)
			}
			e.Runner.Do(request, command)
		}
	}
	for _, b := range from {
		number, f, err := frame.Decode(b)
		if err != nil {
			e.p.T.Fatal(err)
		}
		e.p.Receive(e.side, f, number)
	}
}

// Pump passes frames between the page and the engines until none is left.
func (p *Visitor) Pump() {
	p.T.Helper()
	if p.browser != nil {
		p.browser.Pump()
	}
	for p.turn() {
	}
}

// turn gives each engine a turn, and reports whether any had frames.
func (p *Visitor) turn() (busy bool) {
	p.T.Helper()
	for _, e := range p.Engines {
		busy = busy || len(e.To)+len(e.From) > 0
		e.Turn()
	}
	return busy
}

// Play lets real time pass, a sixtieth of a second at a time.
func (p *Visitor) Play(real consensus.Duration) {
	p.T.Helper()
	for ; real > 0; real -= consensus.Second / 60 {
		p.Tick(consensus.Second / 60)
		p.Pump()
	}
}

// Until plays until the condition holds, for a minute of real time at most.
func (p *Visitor) Until(what string, done func() bool) {
	p.T.Helper()
	for range 60 * 60 {
		if done() {
			return
		}
		p.Tick(consensus.Second / 60)
		p.Pump()
	}
	p.T.Fatalf("a minute passed without %s; the headline is %q", what, p.Screen().Top.Headline)
}

// Leads reports whether a node leads at the moment that is shown.
func (p *Visitor) Leads() bool { return p.Side().HasRun() && p.Leader() != consensus.None }

// Leader returns the node that leads at the moment that is shown.
func (p *Visitor) Leader() consensus.NodeID { return p.Side().Leader() }

// Notices returns the texts of the notices.
func (p *Visitor) Notices() string {
	var all []string
	for _, n := range p.Screen().Notices {
		all = append(all, n.Text)
	}
	return strings.Join(all, "\n")
}

// NoticeKinds returns the kinds of the notices, separated by spaces.
func (p *Visitor) NoticeKinds() string {
	var all []string
	for _, n := range p.Screen().Notices {
		all = append(all, n.Kind)
	}
	return strings.Join(all, " ")
}

// AwaitVerdict renders the page until the responses of each side have been checked.
func (p *Visitor) AwaitVerdict() {
	p.T.Helper()
	p.Until("a verdict", func() bool {
		p.Screen()
		return !slices.ContainsFunc(p.Player.Sides[:], func(s *player.Side) bool { return !s.Run.AllResponsesChecked() })
	})
}

// Acted calls a function, and handles all frames that follow from it.
func (p *Visitor) Acted(f func()) {
	p.T.Helper()
	f()
	p.Pump()
}

// Command types these words into the menu of an idle client, or else of the first one, and submits them.
func (p *Visitor) Command(words ...string) {
	p.T.Helper()
	p.RunCommand("type-command")
	p.Requests.Field().Edit(strings.Join(words, " "))
	p.Acted(p.Requests.Submit)
}

// PausedAt loads a page that is paused at a moment of a script.
func PausedAt(t testing.TB, script string, at consensus.Time) *Visitor {
	t.Helper()
	moment := strconv.FormatInt(int64(at), 10)
	return Load(t, Storage{"run.script": script, "run.cursor": moment, "run.frontier": moment, "run.playing": "no"})
}

// ComparedAt is pausedAt for a comparison of two scripts.
func ComparedAt(t testing.TB, first, beside string, at consensus.Time) *Visitor {
	t.Helper()
	kept := PausedAt(t, first, at).Stored
	kept["run.beside"] = beside
	return Load(t, kept)
}

// Connect gives the page a browser.
func (p *Visitor) Connect() (*Visitor, *Platform) {
	out := &Platform{}
	p.SetPlatform(out)
	return p, out
}

// PressNotice presses the button of a notice.
func (p *Visitor) PressNotice(label string) {
	p.T.Helper()
	for _, n := range p.Screen().Notices {
		if n.ButtonLabel == label {
			p.Acted(n.Do)
			return
		}
	}
	p.T.Fatalf("no notice has the button %q: %s", label, p.Notices())
}

// Moment says where the run stands, in whole milliseconds: "100 of 300, paused".
func (p *Visitor) Moment() string {
	state := map[bool]string{true: "playing", false: "paused"}[p.Player.IsPlaying()]
	return fmt.Sprintf("%d of %d, %s", p.Player.T()/ms, p.Player.End()/ms, state)
}

// ActionsOf returns the actions in the recording of a side without their moments: "crash n1; heal".
func (p *Visitor) ActionsOf(side int) string {
	var all []string
	for line := range strings.Lines(p.Player.Sides[side].Script) {
		if words := strings.Fields(line); len(words) > 2 && words[0] == "at" {
			all = append(all, strings.Join(words[2:], " "))
		}
	}
	return strings.Join(all, "; ")
}

// Expect reports an error if a value is not the one that is wanted.
func Expect[T comparable](t testing.TB, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %+v, want %+v", what, got, want)
	}
}
