package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// traceAddress begins the address of a trace that the server has. The name of the trace follows.
const traceAddress = "trace="

// ExampleTrace is the name of the trace that comes with the site.
const ExampleTrace = "etcd"

// IsTrace reports whether an address is that of a trace on the server.
func IsTrace(address string) bool { return strings.HasPrefix(address, traceAddress) }

// Reading is the state of the worker that reads a trace (wasm/traces).
type Reading struct {
	Waiting bool  // the part to show has not begun yet
	Percent uint8 // how much of the file was read so far

	address     string         // the address of the trace that is read or shown; "" for a file of the visitor
	goal        consensus.Time // the moment to show, counted from the beginning of the trace; 0: the usual one
	earlyFrames []frame.Frame  // the frames that have come before the page was ready for them
}

// OpenTrace opens the trace that the server has under a name.
func (p *Page) OpenTrace(name string) {
	if p.outside != nil && p.mayReplace() {
		p.outside.Show("#"+traceAddress+name, false)
		p.readTrace(name)
	}
}

// readTrace is OpenTrace for an address that the address bar shows already.
func (p *Page) readTrace(name string) {
	p.Popover, p.Reading = Popover{}, Reading{Waiting: true, address: traceAddress + name}
	p.outside.ReadTrace(name, 0)
}

// BeginReading notes that a file of the visitor is being read as a trace.
func (p *Page) BeginReading() { p.Reading = Reading{Waiting: true} }

// StopReading ends the reading of a trace. The part that was read stays open.
func (p *Page) StopReading() {
	p.Reading.Waiting = false
	if p.outside != nil {
		p.outside.StopTrace()
	}
}

// ChooseFile lets the visitor choose a file to open.
func (p *Page) ChooseFile() {
	p.Popover = Popover{}
	if p.outside != nil {
		p.outside.ChooseFile()
	}
}

// ShowPart reads the trace again, and shows the part that begins at a time.
func (p *Page) ShowPart(from consensus.Time) {
	p.Reading = Reading{Waiting: true, address: p.Reading.address}
	p.outside.ReadTrace("", from)
}

// lookBack is the time by which a part begins before the moment that it is read for.
const lookBack = consensus.Second

// ShowTraceAt shows a moment that counts from the beginning of the trace. It may be in another part.
func (p *Page) ShowTraceAt(t consensus.Time) {
	if s := p.Side(); t >= s.Run.Source.From && (t-s.Run.Source.From <= s.Head.Time || !s.Run.Source.Cut) {
		p.Pause()
		p.JumpTo(t - s.Run.Source.From)
		return
	}
	p.ShowPart(max(t-lookBack, 0))
	p.Reading.goal = t
}

// ReceiveTrace handles a frame of the worker that reads a trace. The run can only be watched, because it has no World.
func (p *Page) ReceiveTrace(f frame.Frame) {
	s, r := p.Player.Sides[0], &p.Reading
	p.Player.Changed, p.Player.Moved = true, true
	_, opens := f.(frame.Opened)
	switch source, describes := f.(frame.Source); {
	case r.Waiting && p.Player.Phase != player.Running:
		r.earlyFrames = append(r.earlyFrames, f)
	case r.Waiting && opens && p.mayReplace():
		p.rememberRun()
		p.leaveRun()
		p.beginTrace(f, nil)
		p.Tab = TabTrace
	case r.Waiting && describes:
		r.Percent = source.Percent
		p.Pause() // the worker that reads needs the processor
	case r.Waiting || !s.Traced: // the visitor has opened something else
		p.StopReading()
	default:
		p.takeTrace(f)
	}
}

// receiveEarlyFrames handles the frames of a trace that have come while another run was being opened.
func (p *Page) receiveEarlyFrames() {
	saved := p.Reading.earlyFrames
	p.Reading.earlyFrames = nil
	for _, f := range saved {
		p.ReceiveTrace(f)
	}
}

// beginTrace replaces the run with that of an Opened frame. at is the moment to show; nil: the beginning.
func (p *Page) beginTrace(opened frame.Frame, at *player.Goal) {
	s := p.Player.Sides[0]
	p.Share.Origin, p.pendingOrigin, p.Reading.Waiting = nil, nil, false
	p.Player.Reset(s)
	s.Traced = true
	p.handleFrame(s, opened, player.Request{})
	if p.Player.Goal = at; at == nil {
		p.Player.Goal = &player.Goal{Opening: true, Playing: p.Reading.goal == 0}
	}
}

// takeTrace handles a frame of the trace that is shown.
func (p *Page) takeTrace(f frame.Frame) {
	s := p.Player.Sides[0]
	switch f := f.(type) {
	case frame.Source:
		if f.Real && s.Run.Source.Format == "" {
			p.Player.SetSpeed(speedFor(&f))
		}
		s.Run.SetSource(f)
	case frame.Head:
		p.handleFrame(s, f, player.Request{})
		p.Player.Frontier = f.Time // the visitor may jump to any moment of a trace
		if at := p.Reading.goal - s.Run.Source.From; p.Reading.goal > 0 && (at <= f.Time || f.State == frame.Idle) {
			p.Reading.goal = 0
			p.JumpTo(at)
		}
	default:
		p.handleFrame(s, f, player.Request{})
	}
}

// speedFor returns the speed at which the messages of a real system can be followed. A trace that grows plays in real time.
func speedFor(source *frame.Source) view.Speed {
	switch {
	case source.Growing:
		return view.SpeedOf(uint64(consensus.Second))
	case source.Latency > 0:
		return view.SpeedOf(uint64(2 * source.Latency))
	}
	return view.SpeedDefault
}

// savedTrace is a trace from a file, with the moment that was shown. It must be saved, because no worker can compute it
// again.
type savedTrace struct {
	frames [][]byte
	at     *player.Goal
}

// restoreTrace shows a saved trace again.
func (p *Page) restoreTrace(saved *savedTrace) {
	for i, b := range saved.frames {
		if _, f, _ := frame.Decode(b); i == 0 {
			p.beginTrace(f, saved.at)
		} else {
			p.takeTrace(f)
		}
	}
}

// RefuseTrace says why a file is not shown.
func (p *Page) RefuseTrace(why string) {
	p.Reading.Waiting = false
	p.Player.Fail(texts.Get("link.refused-file", "why", why))
}

// ContinueTrace lets Parley's engine continue a trace from the moment that is shown.
func (p *Page) ContinueTrace() {
	s := p.Side()
	if p.Player.Phase != player.Running || !s.Traced {
		return
	}
	if !s.Run.Source.Foreign { // its script gives the same run
		here := p.Player.CurrentGoal(false)
		p.replace([]string{s.Script})
		p.Player.Goal = here
		return
	}
	if !s.CanContinue() {
		p.Player.Fail(texts.Get("trace.go-on.cannot"))
		return
	}
	notice := texts.Get("trace.gone-on")
	for i, name := range s.Run.Source.Nodes {
		if own := consensus.NodeID(i + 1).String(); own != name && "n"+own[1:] != name {
			notice = texts.Join(notice, texts.Get("trace.renamed", "name", name, "node", own))
		}
	}
	p.replace([]string{s.ContinuationScript()})
	p.Player.SetSpeed(view.SpeedDefault)
	p.Player.Goal = &player.Goal{Playing: true}
	p.Player.Notify(player.Notice{Kind: player.NoticeNote, Text: notice})
}

// CloseTrace returns to the run that was open before the trace.
func (p *Page) CloseTrace() {
	p.Player.SetSpeed(view.SpeedDefault)
	p.Undo()
}
