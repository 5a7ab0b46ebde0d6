package workspace_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/logimport"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/web/app/components/panels"
	"parley/web/app/page/pagetest"
	"parley/web/app/player"
	"parley/web/app/workspace"
	"parley/web/render/export"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// The example has no state machine. A new run after it gets the usual one.
func TestANewRunAfterATrace(t *testing.T) {
	p, _ := pagetest.Open(t, nil).Connect()
	p.DropTrace(pagetest.ExampleTrace(t))
	p.Acted(p.NewRuns.Start)
	pagetest.Expect(t, "a trace is shown", p.Side().IsTrace, false)
	pagetest.Expect(t, "the machine", p.Side().Run.Machine.Name, "kv")
}

// No worker can compute a trace again. So the page keeps it until the run that replaces it is open.
func TestATraceStaysIfTheNextRunIsRefused(t *testing.T) {
	p, _ := pagetest.Open(t, nil).Connect()
	p.DropTrace(pagetest.ExampleTrace(t))
	events := p.Side().Run.Len()
	p.Acted(func() { p.NewRuns.ChooseMachine("unknown") })
	p.Play(second)
	pagetest.Expect(t, "a trace is shown", p.Side().IsTrace, true)
	pagetest.Expect(t, "its events", p.Side().Run.Len(), events)
}

func TestARealTraceIsShownWithItsOwnNames(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace(pagetest.ExampleTrace(t))
	run, ours := &p.Side().Run, regexp.MustCompile(`.{0,80}\bN[1-5]\b.{0,40}`)
	seen := map[trace.Kind]int{}
	for i := range run.Len() {
		at, e := run.CursorAfter(i+1), run.Event(i)
		if seen[e.Kind]++; !tier.Soak.Enabled() && seen[e.Kind] > 20 && i%10 != 0 {
			continue
		}
		said := fmt.Sprint(narrate.Sentence(run, i), narrate.Headline(run, at), inspect.Pick(run, at, view.Pick{Node: e.Node}, nil),
			inspect.Pick(run, at, view.Pick{Message: e.ID}, nil), inspect.Pick(run, at, view.Pick{Node: e.Node, Entry: consensus.Index(e.A)}, nil))
		if wrong := ours.FindString(said); wrong != "" {
			t.Fatalf("at event %d the page says %q", i, wrong)
		}
	}
	p.Selection.Choose(view.Pick{Node: 1, T: -1}, 0, 0)
	if c := p.Screen(); c.Popover.Open || !strings.HasPrefix(c.Inspector.Title, "srv-1") || !c.Acts.HidesClusterFaults {
		t.Errorf("a click on a node shows %q and %q", c.Popover.Title, c.Inspector.Title)
	}
}

func TestAServiceInATraceIsCalledAService(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace(`{"about":{"nodes":["n1"],"services":["lin-kv"]}}
{"node":"n1","sent":{"to":"lin-kv"}}
`)
	run := &p.Side().Run
	end := run.State(run.Len())
	if label, _ := wording.Symbol(run, wording.MembershipSymbol(run, end, end.Node(2))); label != "service" || wording.MembershipSymbol(run, end, end.Node(1)) != "" {
		t.Errorf("lin-kv has the label %q, and n1 the symbol %q", label, wording.MembershipSymbol(run, end, end.Node(1)))
	}
}

func TestTheDiagramFitsTheLatencyOfATrace(t *testing.T) {
	p := pagetest.Open(t, nil)
	usual := p.Diagram.Window().Span
	p.DropTrace(`{"time":"2026-01-31T12:03:07.100Z","node":"al","sent":{"id":"1","to":"bea","kind":"ping"}}
{"time":"2026-01-31T12:03:07.101Z","node":"bea","received":{"id":"1","from":"al","kind":"ping"}}
`)
	pagetest.Expect(t, "the span for a latency of 1 ms", p.Diagram.Window().Span, 10*consensus.Millisecond)
	p.Acted(p.Traces.Close)
	pagetest.Expect(t, "the span after the trace", p.Diagram.Window().Span, usual)
}

// A slider that is removed during a drag may report its change afterwards, to the component of the new render.
func TestTheSliderOfATraceMayBeRemovedDuringADrag(t *testing.T) {
	p, _ := pagetest.Open(t, nil).Connect()
	p.DropTrace(pagetest.TwoLeaders)
	p.ShowTab(workspace.TabEvents)
	hidden := p.Screen().Trace
	hidden.SlidePart("0")
	pagetest.Expect(t, "a part is read", p.Traces.AwaitsPart, true)
}

func TestAViolationInAnotherPartIsShownWithItsVotes(t *testing.T) {
	p, browser := pagetest.Open(t, nil), &pagetest.Platform{}
	p.SetPlatform(browser)
	p.DropTrace(pagetest.TwoLeaders)
	c := p.Screen().Trace
	if c.Checks[0].Verdict != "Election Safety was violated at 14:03:07.218." || c.PartText == "" || c.Note != "A test has written this." {
		t.Fatalf("the panel says %+v", c)
	}
	p.Traces.ShowAt(c.Checks[0].BrokenAt)
	p.ReadTrace(pagetest.TwoLeaders, browser.From)
	const votes = "bea voted for al at 12:03:07.100 and for cy at 14:03:07.200."
	if now := p.Screen().Transport.TimeText; now != "14:03:07.218" || p.Player.IsPlaying() || !strings.Contains(p.Notices(), votes) {
		t.Errorf("at %s the page says %q", now, p.Notices())
	}
}

func TestATraceOpensAtItsViolation(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace(`{"t":1,"node":"a","term":1,"role":"leader"}
{"t":2,"node":"b","term":1,"role":"leader"}
`)
	pagetest.Contains(t, "the headline", narrate.Headline(&p.Side().Run, p.Side().Cursor), "Election Safety")
}

func TestLargeIndexesAreShownAsTheyAre(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace(`{"node":"a","term":1,"role":"leader","entries":[{"index":7000000001,"term":1}],"commit":7000000001}
{"node":"b","term":2,"role":"leader","last":{"index":7000000000,"term":1}}
`)
	p.JumpTo(p.Side().Head.Time)
	p.Selection.Choose(view.Pick{Node: 1, T: -1}, 0, 0)
	c := p.Screen()
	said := strings.ReplaceAll(fmt.Sprint(c.Top.Headline, c.Why.Lines, c.Inspector.Groups, p.Notices()), "\u202f", "")
	if strings.Count(said, "7000000001") < 5 || regexp.MustCompile(`\b500\d\b`).MatchString(said) {
		t.Error(said)
	}
}

// The trace of `parley open` may be there before the engine, and may go on after the visitor has left it.
func TestATraceThatGrows(t *testing.T) {
	p, browser := pagetest.NewVisitor(t, pagetest.Storage{}), &pagetest.Platform{}
	p.SetPlatform(browser)
	p.StartWith("trace=abc")
	var frames []frame.Frame
	_, _ = logimport.Read(strings.NewReader(pagetest.ExampleTrace(t)), logimport.Options{}, func(f frame.Frame) { frames = append(frames, f) })
	for _, f := range frames[:len(frames)-1] {
		p.Traces.Receive(f)
	}
	p.Traces.Receive(frame.Head{Time: 5 * ms})
	p.Load()
	p.SetSpeed(playback.SpeedMax)
	for range 5 {
		p.Tick(100 * ms)
		p.Pump()
	}
	if browser.Trace != "abc" || p.Player.Phase() != player.Running || p.Player.T() != 5*ms || !p.Player.IsPlaying() || p.HasNoAddress() {
		t.Fatalf("the page is in phase %d at %s: %q", p.Player.Phase(), p.Player.T(), p.Notices())
	}
	p.Acted(p.Traces.Close)
	p.Traces.Receive(frame.Head{Time: 6 * ms, State: frame.Idle})
	if browser.Reading || p.Side().IsTrace || p.Side().Head.State != frame.Running || !p.HasNoAddress() {
		t.Errorf("the trace is still read: %t, or shown: %t", browser.Reading, p.Side().IsTrace)
	}
}

// A refused request has certainly not happened. So it is not counted as unknown, and nobody may read its value.
func TestRefusedRequestsOfATrace(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace(`{"about":{"machine":"kv","nodes":["a"]}}
{"time":1,"node":"ann","request":{"to":"a","command":"set x 1"}}
{"time":2,"node":"ann","answer":{"refused":true,"result":"no leader"}}
{"time":3,"node":"bob","request":{"to":"a","command":"get x"}}
{"time":4,"node":"bob","answer":{"result":"1"}}
{"time":5,"node":"a","pause":2}
{"time":6,"node":"a","note":"the end"}
`)
	p.JumpTo(p.Side().Head.Time)
	p.Tab = workspace.TabClients
	p.Screen() // it asks the worker for the verdict
	p.Pump()
	s := p.Side()
	history := inspect.History(&s.Run, s.Cursor, 10)
	if word := history.Lanes[0].Bars[0].Outcome; word != "rejected: no leader" || history.GivenUp != 0 || history.WrongResponses == 0 {
		t.Errorf("%+v", history)
	}
	if verdict := p.Screen().Clients.Verdict; verdict != history.Verdict {
		t.Errorf("the tab says %q", verdict)
	}
	if due := s.State().Nodes[0].Pause.Due; due != 6*consensus.Second {
		t.Errorf("the pause ends at %s", due)
	}
}

// A trace may say anything: that logs shrink, that terms fall, or that nodes vote for strangers.
func TestThePageShowsRandomTraces(t *testing.T) {
	parts := []string{
		`"term":#`, `"commit":#`, `"snapshot":#`, `"role":"leader"`, `"role":"candidate"`, `"role":"pre-candidate"`, `"vote":"n#"`, `"leader":"n#"`,
		`"voters":["n#"]`, `"start":true`, `"crash":true`, `"note":"#"`, `"partition":[["n#"],["n#","n#"]]`, `"partition":[]`,
		`"entries":[{"index":#,"term":#,"data":"#"},{"index":#}]`, `"last":{"index":#}`, `"last":{"index":#0#,"term":#}`,
		`"sent":{"to":"n#"}`, `"received":{"from":"n#"}`, `"sent":{"to":"n#","kind":"RequestVote reply","term":#,"ok":true}`,
		`"node":"c#","request":{"to":"n#","command":"set x #"}`, `"node":"c#","answer":{"result":"#"}`, `"node":"c#","answer":{"refused":true}`,
	}
	p := pagetest.Open(t, nil)
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		file := `{"about":{"machine":"kv"}}` + "\n"
		for i := range 200 {
			file += fmt.Sprintf(`{"time":%d.#,"node":"n#",%s,%s}`+"\n", i/20, parts[random.IntN(len(parts))], parts[random.IntN(len(parts))])
		}
		p.Traces.BeginReading()
		p.ReadTrace(strings.Map(func(r rune) rune {
			if r == '#' {
				return '1' + random.Int32N(6)
			}
			return r
		}, file), consensus.Time(seed%2)*4*second)
		for at := consensus.Time(0); at <= p.Side().Head.Time; at += second {
			p.JumpTo(at)
			p.Selection.Choose(view.Pick{Node: 1, Entry: consensus.Index(random.IntN(2)), T: -1}, 0, 0)
			for _, tab := range p.Tabs() {
				for _, p.Tab = range tab.Pages {
					p.Screen()
				}
			}
			for _, picture := range []string{"ring", "logs", "diagram"} {
				export.Picture(picture, p.Scene(p.Side()), export.Size{W: 600, H: 400}, display.Light)
			}
		}
	}
}

func TestATraceOfTheServerHasAnAddress(t *testing.T) {
	p, out := pagetest.PausedAt(t, pagetest.LedByN4, 100*ms).Connect()
	p.TogglePlay()
	p.Traces.Open("abc")
	p.Traces.Receive(frame.Source{PercentRead: 40})
	pagetest.Expect(t, "while it is read", fmt.Sprint(out.Address, " ", out.Trace, " ", p.Traces.PercentRead, " ", p.Moment()), "#trace=abc abc 40 100 of 100, paused")
	p.ReadTrace(pagetest.TwoLeaders, 0)
	_, isSaved := p.UnaddressedVersion()
	pagetest.Expect(t, "it is saved for Back", isSaved, false)
	pagetest.Expect(t, "the panel", string(p.VisibleTab()), "trace")
	pagetest.Expect(t, "the tabs", fmt.Sprint(p.Tabs()), "[{events [events]} {state [trace inspect]}]")

	p.SetSpeed(playback.SpeedMax)
	p.Acted(func() { p.RestoreHistoryEntry("", nil) })
	pagetest.Expect(t, "the run after Back", p.ActionsOf(0)+" at "+p.Moment(), "timeout n4 at 100 of 100, paused")
	pagetest.Expect(t, "its speed", p.Player.Speed, playback.SpeedDefault)
	p.RestoreHistoryEntry("trace=xyz", nil)
	pagetest.Expect(t, "the trace that Forward reads", out.Trace, "xyz")
	p.Acted(func() { p.OpenAddress(figure8) })
	pagetest.Expect(t, "it is read although a link was opened", out.Reading || p.Traces.AwaitsPart, false)
}

func TestAMomentOfATraceIsReadOnlyIfItIsInAnotherPart(t *testing.T) {
	p, out := pagetest.Open(t, nil).Connect()
	p.DropTrace(pagetest.TwoLeaders)
	const late = 2*3600*second + 100*ms
	for _, c := range []struct {
		at    consensus.Time
		reads bool
		now   string
	}{{10 * ms, false, "12:03:07.110"}, {0, false, "12:03:07.100"}, {late, true, "14:03:07.200"}, {late + 18*ms, false, "14:03:07.218"}, {10 * ms, true, "12:03:07.110"}} {
		p.Traces.ShowAt(c.at)
		pagetest.Expect(t, "another part is read for "+c.now, p.Traces.AwaitsPart, c.reads)
		if p.Traces.AwaitsPart {
			p.ReadTrace(pagetest.TwoLeaders, out.From)
		}
		pagetest.Expect(t, "the moment", fmt.Sprint(p.Screen().Transport.TimeText, " ", p.Player.IsPlaying()), c.now+" false")
	}
	p.JumpTo(0)
	p.Traces.Receive(p.Side().Head)
	pagetest.Expect(t, "the moment after more of the trace has come", p.Player.T(), 0)
}

func TestATraceCannotBecomeARoom(t *testing.T) {
	p, _ := pagetest.Open(t, nil).Connect()
	p.DropTrace(pagetest.TwoLeaders)
	p.Classroom.Dialog.Name.Edit("Anna")
	p.Classroom.Dialog.CreateRoom()
	pagetest.Expect(t, "a room of a trace", p.Classroom.Dialog.Problem, texts.Get("room.no-trace"))
}

func TestATraceWithoutTimesGetsVerdictsWithoutTimes(t *testing.T) {
	p := pagetest.Open(t, nil)
	p.DropTrace("a became leader at term 2\nb became leader at term 2\n")
	panel := panels.NewTrace(p.Workspace)
	pagetest.Expect(t, "the verdicts, with one for all skipped checks", len(panel.Checks), 2)
	pagetest.Expect(t, "the first", panel.Checks[0].Verdict, "Election Safety was violated.")
	pagetest.Expect(t, "it has a duration", strings.Contains(panel.SourceText, "Duration"), false)
}
