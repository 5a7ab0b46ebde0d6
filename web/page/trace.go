package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// traceAddressPrefix begins the address of a trace on the server. The name of the trace follows.
const traceAddressPrefix = "trace="

// ExampleTrace is the name of the trace that comes with the site.
const ExampleTrace = "etcd"

// IsTraceAddress reports whether an address is that of a trace on the server.
func IsTraceAddress(address string) bool { return strings.HasPrefix(address, traceAddressPrefix) }

// TraceLoad is the progress of the worker that reads a trace (wasm/traces). A long trace is shown one part at a time.
type TraceLoad struct {
	AwaitsPart  bool  // the worker has not reached the part to show yet
	PercentRead uint8 // how much of the file was read so far

	address     string         // the address of the trace that is read or shown; "" for a file of the visitor
	targetTime  consensus.Time // the moment to show, counted from the beginning of the trace; 0: the default
	earlyFrames []frame.Frame  // the frames that arrived before the page was ready for them
}

// OpenTrace opens the trace that the server has under a name.
func (p *Page) OpenTrace(name string) {
	if p.outside != nil && p.checkCanReplace() {
		p.outside.ShowAddress("#"+traceAddressPrefix+name, false)
		p.readTrace(name)
	}
}

// readTrace starts to read a trace from the server. It does not change the address bar.
func (p *Page) readTrace(name string) {
	p.Popover, p.TraceLoad = Popover{}, TraceLoad{AwaitsPart: true, address: traceAddressPrefix + name}
	p.outside.ReadTrace(name, 0)
}

// BeginReading notes that a file of the visitor is being read as a trace.
func (p *Page) BeginReading() { p.TraceLoad = TraceLoad{AwaitsPart: true} }

// StopReading ends the reading of a trace. The part that was read stays open.
func (p *Page) StopReading() {
	p.TraceLoad.AwaitsPart = false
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
	p.TraceLoad = TraceLoad{AwaitsPart: true, address: p.TraceLoad.address}
	p.outside.ReadTrace("", from)
}

// partLeadIn is how long before the requested moment a part begins.
const partLeadIn = consensus.Second

// ShowTraceAt shows a moment that counts from the beginning of the trace. It may be in another part.
func (p *Page) ShowTraceAt(t consensus.Time) {
	s := p.Side()
	if timeInPart := t - s.Run.Source.From; t >= s.Run.Source.From && (timeInPart <= s.Head.Time || !s.Run.Source.Truncated) {
		p.Pause()
		p.JumpTo(timeInPart)
		return
	}
	p.ShowPart(max(t-partLeadIn, 0))
	p.TraceLoad.targetTime = t
}

// ReceiveTrace handles a frame of the worker that reads a trace. The run can only be watched, because it has no World.
func (p *Page) ReceiveTrace(f frame.Frame) {
	s, load := p.Player.Sides[0], &p.TraceLoad
	p.Player.NeedsRender, p.Player.NeedsRedraw = true, true
	_, isOpened := f.(frame.Opened)
	switch source, isSource := f.(frame.Source); {
	case load.AwaitsPart && p.Player.Phase != player.Running:
		load.earlyFrames = append(load.earlyFrames, f)
	case load.AwaitsPart && isOpened && p.checkCanReplace():
		p.rememberRun()
		p.leaveRun()
		p.beginTrace(f, nil)
		p.Tab = TabTrace
	case load.AwaitsPart && isSource:
		load.PercentRead = source.PercentRead
		p.Pause() // the worker that reads needs the processor
	case load.AwaitsPart || !s.IsTrace: // the visitor has opened something else
		p.StopReading()
	default:
		p.handleTraceFrame(f)
	}
}

// receiveEarlyFrames handles the frames of a trace that arrived while another run was being opened.
func (p *Page) receiveEarlyFrames() {
	saved := p.TraceLoad.earlyFrames
	p.TraceLoad.earlyFrames = nil
	for _, f := range saved {
		p.ReceiveTrace(f)
	}
}

// beginTrace replaces the run with that of an Opened frame. at is the moment to show; nil: the beginning.
func (p *Page) beginTrace(opened frame.Frame, at *player.Goal) {
	s := p.Player.Sides[0]
	p.Share.Origin, p.pendingOrigin, p.TraceLoad.AwaitsPart = nil, nil, false
	p.Player.Reset(s)
	s.IsTrace = true
	p.handleRunFrame(s, opened, player.Request{})
	if p.Player.Goal = at; at == nil {
		p.Player.Goal = &player.Goal{AtOpening: true, Playing: p.TraceLoad.targetTime == 0}
	}
}

// handleTraceFrame handles a frame of the trace that is shown.
func (p *Page) handleTraceFrame(f frame.Frame) {
	s := p.Player.Sides[0]
	switch f := f.(type) {
	case frame.Source:
		if f.FromLogs && s.Run.Source.Format == "" {
			p.Player.SetSpeed(speedForTrace(&f))
		}
		s.Run.SetSource(f)
	case frame.Head:
		p.handleRunFrame(s, f, player.Request{})
		p.Player.Frontier = f.Time // the visitor may jump to any moment of a trace
		if at := p.TraceLoad.targetTime - s.Run.Source.From; p.TraceLoad.targetTime > 0 && (at <= f.Time || f.State == frame.Idle) {
			p.TraceLoad.targetTime = 0
			p.JumpTo(at)
		}
	default:
		p.handleRunFrame(s, f, player.Request{})
	}
}

// speedForTrace returns the speed at which the messages of a real system can be followed. A trace that is still being
// written plays in real time.
func speedForTrace(source *frame.Source) view.Speed {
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
	goal   *player.Goal
}

// restoreTrace shows a saved trace again.
func (p *Page) restoreTrace(saved *savedTrace) {
	for i, b := range saved.frames {
		if _, f, _ := frame.Decode(b); i == 0 {
			p.beginTrace(f, saved.goal)
		} else {
			p.handleTraceFrame(f)
		}
	}
}

// RefuseTrace shows a notice with the reason why a file cannot be opened.
func (p *Page) RefuseTrace(why string) {
	p.TraceLoad.AwaitsPart = false
	p.Player.Fail(texts.Get("link.refused-file", "why", why))
}

// ContinueTrace lets Parley's engine continue a trace from the moment that is shown.
func (p *Page) ContinueTrace() {
	s := p.Side()
	if p.Player.Phase != player.Running || !s.IsTrace {
		return
	}
	if !s.Run.Source.Foreign { // its script gives the same run
		goal := p.Player.CurrentGoal(false)
		p.replaceRuns([]string{s.Script})
		p.Player.Goal = goal
		return
	}
	if !s.CanContinue() {
		p.Player.Fail(texts.Get("trace.go-on.cannot"))
		return
	}
	notice := texts.Get("trace.gone-on")
	for i, name := range s.Run.Source.Nodes {
		if parleyName := consensus.NodeID(i + 1).String(); parleyName != name && "n"+parleyName[1:] != name {
			notice = texts.Join(notice, texts.Get("trace.renamed", "name", name, "node", parleyName))
		}
	}
	p.replaceRuns([]string{s.ContinuationScript()})
	p.Player.SetSpeed(view.SpeedDefault)
	p.Player.Goal = &player.Goal{Playing: true}
	p.Player.Notify(player.Notice{Kind: player.NoticeInfo, Text: notice})
}

// CloseTrace returns to the run that was open before the trace.
func (p *Page) CloseTrace() {
	p.Player.SetSpeed(view.SpeedDefault)
	p.Undo()
}
