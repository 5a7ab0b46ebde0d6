package tab

import (
	"slices"

	"parley/consensus/sim/trace"
	"parley/live/frame"
)

// tracePosition records how much of the room's trace the tab has.
type tracePosition struct {
	runNumber                          uint32
	eventCount, textCount, actionCount uint32
	digest                             trace.Digest // the digest of those events
}

// handleFrame handles a frame from the relay. Unless it is meant for the tab itself, the page gets it too.
// It reports and drops types that a relay must not send.
func (t *Tab) handleFrame(request uint32, f frame.Frame, encoded []byte) {
	if request != 0 {
		t.removePending(request)
	}
	switch f := f.(type) {
	case *frame.Work:
		t.handleWork(f)
		return
	case frame.Forget:
		t.removeNode(f.Node)
		return
	case frame.Probe:
		t.platform.Send(frame.Append(nil, 0, frame.ProbeReply{}))
		return
	case frame.Knocked:
		t.connState = connKnocking
		t.startPings(f.PingMillis)
		t.reportConnState(frame.ConnStatus{State: frame.Knocking})
		return
	case frame.Joined:
		t.handleJoined(f)
	case frame.Wanted:
		t.deliverToPage(f, encoded)
		t.platform.Close(codeLeft)
		t.connState = connOutOfRoom // The page needs no frame.ConnStatus, because frame.Wanted has the reason.
		t.dropEngines()
		return
	case frame.Opened:
		t.handleOpened(f)
	case frame.Events:
		t.handleEvents(request, f, encoded)
		return
	case frame.Head:
		if !t.checkHead(f) {
			return
		}
	case frame.Did:
		t.position.actionCount++
	case frame.Room:
		t.runNumber = f.RunNumber
		t.holdsSeat = slices.ContainsFunc(f.Seats, func(s frame.Seat) bool { return s.Member == t.memberNumber })
	case frame.Acted, frame.Refused, frame.Past, frame.Questions, frame.ClosedQuestions, frame.OwnerKey:
	default:
		t.platform.Report("the relay sent a frame that it may not send")
		return
	}
	t.deliverToPage(f, encoded)
}

// handleJoined keeps the token, starts the pings, and reports the connection to the page.
func (t *Tab) handleJoined(f frame.Joined) {
	t.connState = connJoined
	t.joinCommand.Token = f.Token
	t.memberNumber = f.Member
	t.startPings(f.PingMillis)
	t.reportConnState(frame.ConnStatus{State: frame.Connected})
}

// handleOpened handles the description of a run. The number of that run came in the last frame.Room. The relay
// sends the trace from its beginning next.
func (t *Tab) handleOpened(f frame.Opened) {
	t.position = tracePosition{runNumber: t.runNumber}
	t.runAlgorithm = nil
	for i := range t.algorithms {
		if t.algorithms[i].Name == f.Protocol.Name {
			t.runAlgorithm = &t.algorithms[i]
		}
	}
}

// handleEvents passes on new events and drops those that the tab already has.
func (t *Tab) handleEvents(request uint32, f frame.Events, encoded []byte) {
	position := &t.position
	if f.First > position.eventCount || len(f.Texts) > 0 && f.FirstText > position.textCount {
		t.requestWholeTrace("the relay skipped part of the trace")
		return
	}
	if unseen, isTrimmed := position.trimKnown(f); isTrimmed {
		if len(unseen.Events) == 0 && len(unseen.Texts) == 0 {
			return
		}
		f, encoded = unseen, frame.Append(nil, request, unseen)
	}
	position.digest = position.digest.AddAll(f.Events)
	position.eventCount += uint32(len(f.Events))
	position.textCount += uint32(len(f.Texts))
	t.deliverToPage(f, encoded)
}

// trimKnown returns f without the events and texts that the tab already has, and reports whether there were any.
func (p *tracePosition) trimKnown(f frame.Events) (unseen frame.Events, isTrimmed bool) {
	knownEvents := min(int(p.eventCount-f.First), len(f.Events))
	knownTexts := 0
	if len(f.Texts) > 0 {
		knownTexts = min(int(p.textCount-f.FirstText), len(f.Texts))
	}
	if knownEvents <= 0 && knownTexts <= 0 {
		return f, false
	}
	f.First += uint32(knownEvents)
	f.FirstText += uint32(knownTexts)
	f.Events, f.Texts = f.Events[knownEvents:], f.Texts[knownTexts:]
	return f, true
}

// checkHead reports whether a frame.Head fits the trace that the tab has. If not, the tab asks the relay
// for the whole trace again.
func (t *Tab) checkHead(f frame.Head) bool {
	position := &t.position
	if f.EventCount > position.eventCount || f.EventCount == position.eventCount && f.Digest == uint64(position.digest) {
		return true
	}
	t.requestWholeTrace("the relay's run has changed")
	return false
}

// requestWholeTrace connects again and asks for the trace from its beginning.
func (t *Tab) requestWholeTrace(why string) {
	t.position = tracePosition{}
	t.reconnect(why)
}
