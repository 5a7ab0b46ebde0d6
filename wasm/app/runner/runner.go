// Package runner holds a run, and carries out the commands of a page (package frame) on it. It is the part of
// the Web Worker that needs no browser, so tests run it natively.
//
// runner.go has the commands, link.go opens links and recordings, run.go answers questions about
// a run, and mirror.go repeats the run of a live room to answer the same questions there.
// answers.go checks linearizability.
package runner

import (
	"errors"
	"sort"
	"strconv"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/tracestream"
	"parley/consensus/spec"
	"parley/internal/phrase"
	"parley/live/frame"
)

const (
	// AdvanceEventsMax bounds the work for one Advance, so that the worker can soon handle the next command.
	AdvanceEventsMax = 4 * tracestream.EventsMax
	// textBytesPerFrame is a soft limit: the text that exceeds it is the last one of its frame.
	textBytesPerFrame = frame.SizeMax / 4
)

// Runner has one run and answers frames about it. It is not safe for concurrent use.
type Runner struct {
	post   func([]byte)
	buffer []byte // of the last frame; a new one for each would be as much garbage as the whole trace

	run            *run         // nil: none is open
	recordingCheck *rerun.Check // verifies the open run; nil if that is not a recording
	answers        responseChecker

	sentEvents, sentTexts int // how many events and texts the page has received
}

// New returns a Runner without a run. It sends frames with post, which must not keep the bytes.
func New(post func([]byte)) *Runner { return &Runner{post: post} }

// Ready reports to the page that the worker has started, and which algorithms and machines it has.
func (r *Runner) Ready() {
	ready := frame.Ready{Build: "parley"}
	known := catalog.Known()
	for _, p := range known.Protocols {
		ready.Build += " " + p.Name + "/" + strconv.FormatUint(uint64(p.Epoch), 10)
		if _, err := known.EncodeDisk(p.Name, spec.Disk{}); err == nil {
			ready.DiskAlgorithms = append(ready.DiskAlgorithms, p.Name)
		}
		if p.IsByzantine() {
			ready.ByzantineAlgorithm = p.Name
		}
		if p.Store == spec.StoreRegisters {
			ready.RegisterAlgorithms = append(ready.RegisterAlgorithms, p.Name)
		}
	}

	for _, m := range known.Machines {
		ready.Machines = append(ready.Machines, *m)
	}
	r.send(0 /* no request */, ready)
}

// Do carries out a command and answers it. If the frame is not a command, the answer is Refused.
func (r *Runner) Do(request uint32, command frame.Frame) {
	answer, err := r.dispatch(request, command)
	if err != nil {
		answer = Refusal(err)
	}
	r.send(request, answer)
}

// dispatch carries out a command. If the command has several answers, it sends all but the last, and returns the last.
func (r *Runner) dispatch(request uint32, command frame.Frame) (frame.Frame, error) {
	switch f := command.(type) {
	case frame.Open:
		return r.openScript(request, f)
	case frame.OpenLink:
		return r.openLink(request, f)
	case frame.CheckScript:
		return checkScript(f), nil
	case frame.GetLibrary:
		return listLibrary(), nil
	case frame.Generate:
		if !f.Case.IsValid() || int(f.Index) >= f.Case.Size() {
			return nil, frame.ErrFrame
		}
		return solve(practice.Generate(f.Case, f.Seed)[f.Index])
	case frame.Solve:
		p, err := problem.Parse(f.Problem)
		if err != nil {
			return nil, err
		}
		return solve(p)
	case frame.LoadFile:
		_, err := catalog.FindModule(f.Digest)
		return f, err
	case frame.CheckResponses:
		return r.answers.check(f)
	}

	if r.run == nil {
		return nil, errors.New("no run is open: send Open first")
	}
	switch f := command.(type) {
	case frame.Advance:
		until := min(max(f.Until, 0), scenario.RunMax)
		eventLimit := int(min(max(f.EventLimit, 1), AdvanceEventsMax))
		r.run.history.RunUntil(until, eventLimit)
		return r.sendEvents(request), nil
	case frame.ActLine:
		return r.performAction(request, f)
	case frame.Verify:
		return r.verify(f)
	case frame.GetCutoff:
		return r.run.explainCutoff(f.End), nil
	}
	return r.run.answer(command)
}

func solve(p problem.Problem) (frame.Frame, error) {
	solution, err := practice.Solve(p)
	return frame.Solved{Problem: p, Solution: solution}, err
}

// openScript opens the run of a script. After an error, the old run stays open.
func (r *Runner) openScript(request uint32, f frame.Open) (frame.Frame, error) {
	opened, err := newRun(f.Script)
	if err != nil {
		return refuseRun(err, f.Script, 0 /* until */), nil
	}
	return r.replaceRun(request, opened, nil /* not a recording */), nil
}

// refuseRun returns the answer for a script that cannot be opened. If only the file of its plugin is
// missing, the answer has the script, so that the page can ask for the file and try again.
func refuseRun(err error, script string, until consensus.Time) frame.Refused {
	refused := Refusal(err)
	if _, missing := errors.AsType[*catalog.MissingFileError](err); missing {
		refused.Script, refused.Until = script, until
	}
	return refused
}

// replaceRun makes a run the open one, and sends its beginning. check is nil if the run is not a recording.
func (r *Runner) replaceRun(request uint32, opened *run, check *rerun.Check) frame.Head {
	r.run, r.recordingCheck = opened, check
	r.sentEvents, r.sentTexts = 0, 0
	s := &opened.script
	r.send(request|frame.Partial, frame.Opened{
		Protocol: *opened.config.Algorithm.Protocol, Machine: *opened.config.Machine.Info,
		Script: s.String(), Title: s.Title, Setup: s.Setup, Duration: s.Duration, Markers: s.Markers,
	})
	return r.sendEvents(request)
}

// performAction adds an action to the run. If its time is before the head of the run, the run forks.
func (r *Runner) performAction(request uint32, f frame.ActLine) (frame.Frame, error) {
	head := r.run.history.Head()
	a, err := f.Action(head.CurrentSetup(), head.Protocol())
	if err == nil {
		err = r.checkScriptSize(a)
	}
	if err != nil {
		return nil, err
	}

	keptTexts := r.run.history.SeekTime(a.At).TextCount()
	keptEvents, forked, err := r.run.history.Act(a)
	if err != nil {
		return nil, err
	}

	r.run.cutoff = nil
	r.sentEvents = min(r.sentEvents, keptEvents)
	r.sentTexts = min(r.sentTexts, keptTexts)
	r.send(request|frame.Partial, frame.Acted{Line: a.String(), Forked: forked})
	return r.sendEvents(request), nil
}

// checkScriptSize returns an error if the script would be too long with this action.
func (r *Runner) checkScriptSize(a scenario.Action) error {
	s := r.run.script
	actions := r.run.history.Actions()
	keptActions := sort.Search(len(actions), func(i int) bool { return actions[i].At > a.At })
	s.Actions = append(actions[:keptActions:keptActions], a)
	if n := len(s.String()); n > scenario.TextMax {
		return phrase.Errorf("the script is {1} bytes; the limit is {2}", n, scenario.TextMax)
	}
	return nil
}

// sendEvents sends all new events and texts, and returns the Head that follows them.
func (r *Runner) sendEvents(request uint32) frame.Head {
	w := r.run.history.Head()
	firstDrained, events := w.Drain()
	if firstDrained > r.sentEvents {
		panic("runner: some events were drained elsewhere")
	}
	events = events[min(r.sentEvents-firstDrained, len(events)):]
	for len(events) > 0 || r.sentTexts < w.TextCount() {
		f := frame.Events{First: uint32(r.sentEvents), FirstText: uint32(r.sentTexts)}
		f.Texts = textsForFrame(w, r.sentTexts)
		r.sentTexts += len(f.Texts)
		eventCount := 0
		if r.sentTexts == w.TextCount() { // texts come before the events that refer to them
			eventCount = min(len(events), tracestream.EventsMax)
		}
		f.Events = events[:eventCount]
		r.send(request|frame.Partial, f)
		r.sentEvents += eventCount
		events = events[eventCount:]
	}
	return frame.Head{
		Time: w.Now(), EventCount: uint32(w.EventCount()), Digest: uint64(w.Digest()),
		State: headState(w), HaltReason: w.HaltReason(),
	}
}

// textsForFrame returns as many texts of a World as fit in one frame, from number first on.
func textsForFrame(w *sim.World, first int) (batch []string) {
	size := 0
	for i := first; i < w.TextCount() && size < textBytesPerFrame && len(batch) < tracestream.EventsMax; i++ {
		text := w.Text(uint32(i))
		batch = append(batch, text)
		size += len(text)
	}
	return batch
}

// headState reports whether the run can continue, and if not, why.
func headState(w *sim.World) tracestream.HeadState {
	switch {
	case w.HoldsTooMuch():
		return frame.TooLarge
	case w.LimitReached():
		return frame.Full
	case w.Idle():
		return frame.Idle
	}
	return frame.Running
}

// Refusal returns the answer to a command that has failed.
func Refusal(err error) frame.Refused { return frame.Refused{Why: phrase.Of(err)} }

func (r *Runner) send(request uint32, f frame.Frame) {
	r.buffer = frame.Append(r.buffer[:0], request, f)
	r.post(r.buffer)
}
