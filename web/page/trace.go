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
	p.Popover = Popover{}
	p.TraceLoad = TraceLoad{AwaitsPart: true, address: traceAddressPrefix + name}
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
	timeInPart := t - s.Run.Source.From
	isInLaterPart := timeInPart > s.Head.Time && s.Run.Source.Truncated
	if t >= s.Run.Source.From && !isInLaterPart {
		p.Pause()
		p.JumpTo(timeInPart)
		return
	}
	p.ShowPart(max(t-partLeadIn, 0))
	p.TraceLoad.targetTime = t
}

// ReceiveTrace handles a frame of the worker that reads a trace. The run can only be watched, because it has no World.
func (p *Page) ReceiveTrace(f frame.Frame) {
	p.Player.NeedsRender, p.Player.NeedsPaint = true, true
	switch {
	case p.TraceLoad.AwaitsPart:
		p.handleFrameBeforePart(f)
	case p.Player.Sides[0].IsTrace:
		p.handleTraceFrame(f)
	default: // the visitor has opened something else
		p.StopReading()
	}
}

// handleFrameBeforePart handles a frame that arrives while the page waits for the part to show. That part begins with
// an Opened frame.
func (p *Page) handleFrameBeforePart(f frame.Frame) {
	if p.Player.Phase != player.Running {
		p.TraceLoad.earlyFrames = append(p.TraceLoad.earlyFrames, f)
		return
	}
	switch f := f.(type) {
	case frame.Source:
		p.TraceLoad.PercentRead = f.PercentRead
		p.Pause() // the worker that reads needs the processor
	case frame.Opened:
		if !p.checkCanReplace() {
			p.StopReading()
			return
		}
		p.rememberRun()
		p.leaveRun()
		p.beginTrace(f, nil)
		p.Tab = TabTrace
	default:
		p.StopReading()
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
	p.Share.Origin, p.pendingOrigin = nil, nil
	p.TraceLoad.AwaitsPart = false
	p.Player.Reset(s)
	s.IsTrace = true
	p.handleRunFrame(s, opened, player.Request{})
	p.Player.Goal = at
	if at == nil {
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
		p.jumpToTargetIfRead(f)
	default:
		p.handleRunFrame(s, f, player.Request{})
	}
}

// jumpToTargetIfRead shows the moment that the visitor asked for, once the worker has read that far or has finished.
func (p *Page) jumpToTargetIfRead(head frame.Head) {
	if p.TraceLoad.targetTime <= 0 {
		return
	}
	timeInPart := p.TraceLoad.targetTime - p.Player.Sides[0].Run.Source.From
	if timeInPart <= head.Time || head.State == frame.Idle {
		p.TraceLoad.targetTime = 0
		p.JumpTo(timeInPart)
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
	notice := continuationNotice(s.Run.Source.Nodes)
	p.replaceRuns([]string{s.ContinuationScript()})
	p.Player.SetSpeed(view.SpeedDefault)
	p.Player.Goal = &player.Goal{Playing: true}
	p.Player.Notify(player.Notice{Kind: player.NoticeInfo, Text: notice})
}

// continuationNotice returns the text that announces the continuation of a trace, and lists the nodes that get new names.
func continuationNotice(nodeNames []string) string {
	notice := texts.Get("trace.gone-on")
	for i, name := range nodeNames {
		parleyName := consensus.NodeID(i + 1).String()
		lowerCaseName := "n" + parleyName[1:]
		if name != parleyName && name != lowerCaseName {
			notice = texts.Join(notice, texts.Get("trace.renamed", "name", name, "node", parleyName))
		}
	}
	return notice
}

// CloseTrace returns to the run that was open before the trace.
func (p *Page) CloseTrace() {
	p.Player.SetSpeed(view.SpeedDefault)
	p.Undo()
}
