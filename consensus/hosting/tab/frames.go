package tab

import (
	"parley/consensus/frame"
	"parley/consensus/trace"
)

// tracePosition says how much of the room's trace the tab has.
type tracePosition struct {
	run                    uint32       // the number of the run in the room
	events, texts, actions uint32       // how many of each the tab has
	digest                 trace.Digest // the digest of those events
}

// handleFrame handles a frame from the relay and passes it on to the page. It reports and drops types that a relay must not send.
func (t *Tab) handleFrame(request uint32, f frame.Frame, b []byte) {
	if request != 0 {
		t.removeAwaited(request)
	}
	switch f := f.(type) {
	case frame.Joined:
		t.handleJoined(f)
	case frame.Wanted:
		t.page(f, b)
		t.platform.Close(codeLeft)
		t.state = lineOut // The page gets no Line, because Wanted has told it why.
		t.giveUpEngines()
		return
	case frame.Opened:
		t.handleOpened(f, b)
		return
	case frame.Events:
		t.handleEvents(request, f, b)
		return
	case frame.Head:
		if !t.checkHead(f) {
			return
		}
	case frame.Did:
		t.position.actions++
	case frame.Room:
		t.run = f.Run
	case frame.Acted, frame.Refused, frame.Past, frame.Questions:
	default:
		t.platform.Report("the relay sent a frame that it may not send")
		return
	}
	t.page(f, b)
}

// handleJoined keeps the token, starts the pings, and tells the page that the tab is connected.
func (t *Tab) handleJoined(f frame.Joined) {
	t.state = lineJoined
	t.join.Token = f.Token
	t.pingTimer = pingTimer{every: int(f.Ping)}
	t.platform.Alarm(t.pingTimer.next())
	t.reportLineState(frame.Line{State: frame.Connected})
}

// handleOpened takes the description of the run, whose number was in the last Room. The trace begins again
// after it.
func (t *Tab) handleOpened(f frame.Opened, b []byte) {
	t.position = tracePosition{run: t.run}
	t.engine, t.opened = nil, true
	for i := range t.engines {
		if t.engines[i].Name == f.Protocol.Name {
			t.engine = &t.engines[i]
		}
	}
	t.page(f, b)
	early := t.earlyWork
	t.earlyWork = nil
	t.takeDelayedWork(early)
}

// handleEvents passes on new events and drops those that the tab already has.
func (t *Tab) handleEvents(request uint32, f frame.Events, b []byte) {
	have := &t.position
	if f.First > have.events || len(f.Texts) > 0 && f.FirstText > have.texts {
		t.requestWholeTrace("the relay skipped a part of the trace")
		return
	}
	knownEvents := min(int(have.events-f.First), len(f.Events))
	knownTexts := 0
	if len(f.Texts) > 0 {
		knownTexts = min(int(have.texts-f.FirstText), len(f.Texts))
	}
	if knownEvents > 0 || knownTexts > 0 {
		f.First += uint32(knownEvents)
		f.FirstText += uint32(knownTexts)
		f.Events, f.Texts = f.Events[knownEvents:], f.Texts[knownTexts:]
		if len(f.Events) == 0 && len(f.Texts) == 0 {
			return
		}
		b = frame.Append(nil, request, f)
	}
	have.digest = have.digest.AddAll(f.Events)
	have.events += uint32(len(f.Events))
	have.texts += uint32(len(f.Texts))
	t.page(f, b)
}

// checkHead reports whether a Head fits the trace that the tab has. If not, the tab asks the relay
// for the whole trace again.
func (t *Tab) checkHead(f frame.Head) bool {
	have := &t.position
	if f.Events > have.events || f.Events == have.events && f.Digest == uint64(have.digest) {
		return true
	}
	t.requestWholeTrace("the relay has another run than before")
	return false
}

// requestWholeTrace connects again and asks for the trace from its beginning.
func (t *Tab) requestWholeTrace(why string) {
	t.position = tracePosition{}
	t.reconnect(why)
}
