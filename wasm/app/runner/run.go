package runner

import (
	"errors"
	"strconv"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/initial"
	"parley/consensus/sim"
	"parley/consensus/sim/cutoff"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"
)

// noEventLimit makes RunUntil run to the given time, however many events that takes.
const noEventLimit = 0

// run is a simulation with its history and its script. It answers questions about any moment.
type run struct {
	history *sim.History
	script  scenario.Script // as it was opened; later actions are only in history
	config  sim.Config

	cutoff     *cutoff.Cutoff // nil until the page asks why the run has ended early
	quietUntil consensus.Time // in a room, a link may end this late, beyond the history; see frame.Head
}

// parseScript reads a script, and returns it with the configuration of its World.
func parseScript(script string) (scenario.Script, sim.Config, error) {
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		return s, sim.Config{}, err
	}
	c, err := catalog.Config(s.Setup)
	return s, c, err
}

// newRun opens the run of a script. The error is written for the visitor.
func newRun(script string) (*run, error) {
	s, c, err := parseScript(script)
	if err != nil {
		return nil, err
	}
	if s.Setup.Nodes > scenario.ShownNodesMax {
		return nil, phrase.Errorf(
			"the page shows at most {1} nodes, and this script has {2}: use fewer nodes, or run it with parley run",
			scenario.ShownNodesMax, s.Setup.Nodes)
	}
	history, err := sim.NewHistory(c, s.Actions)
	if err != nil {
		return nil, err
	}
	return &run{history: history, script: s, config: c}, nil
}

// answer answers a question about the run, and refuses all other frames.
func (r *run) answer(f frame.Frame) (frame.Frame, error) {
	switch f := f.(type) {
	case frame.Inspect:
		return r.inspect(f)
	case frame.CheckLogs:
		return r.checkLogs(f)
	case frame.GetLink:
		return r.makeLink(f)
	}
	return nil, errors.New("this frame is not a command")
}

// cutoffStepsMax bounds the work for one GetCutoff, so that the worker can soon handle the next command.
const cutoffStepsMax = 32

// explainCutoff says why the run has ended before a moment. Each further call goes on looking for a pace that fits.
func (r *run) explainCutoff(end consensus.Time) frame.Cutoff {
	if r.cutoff == nil {
		if r.cutoff = cutoff.Of(r.history.Head(), r.config, end); r.cutoff == nil {
			return frame.Cutoff{IsFinal: true}
		}
	}

	isFinal := false
	for step := 0; step < cutoffStepsMax && !isFinal; step++ {
		isFinal = r.cutoff.Advance()
	}
	return frame.Cutoff{Phrase: r.cutoff.Phrase(), IsFinal: isFinal}
}

// checkLogs examines the cells of the log editor, or the logs of this run if there are none yet.
func (r *run) checkLogs(f frame.CheckLogs) (frame.Frame, error) {
	_, config, err := parseScript(f.Setup)
	if err != nil {
		return nil, err
	}
	var caveat string
	if len(f.Rows) == 0 {
		f.Rows, caveat = initial.Rows(r.history.Seek(int(f.AfterEvents)))
	}
	checked, err := initial.Check(config, f.Rows)
	checked.Why = caveat
	if err != nil {
		checked.Why = phrase.Of(err)
	}
	return checked, nil
}

// fieldsMax is the largest number of fields in a Detail.
const fieldsMax = 4096

// inspect returns all fields of a node or a message at a moment.
func (r *run) inspect(f frame.Inspect) (frame.Frame, error) {
	world := r.history.Seek(int(f.AfterEvents))
	detail := frame.Detail{AfterEvents: f.AfterEvents, Node: f.Node, MessageID: f.MessageID}
	switch {
	case f.MessageID != 0:
		m, ok := world.Message(f.MessageID)
		if !ok {
			return nil, phrase.Errorf("message {1} is not in flight at that moment", strconv.FormatUint(uint64(f.MessageID), 10))
		}
		if m.Kind < consensus.KindEngine {
			detail.Fields = sim.DescribeClient(r.config.Algorithm.Protocol, m)
		} else {
			detail.Fields = r.config.Algorithm.Describe(m)
		}
	default:
		state, ok := world.Inspect(f.Node)
		if !ok {
			return nil, phrase.Errorf("{1} is down at that moment, so it has only its disk", f.Node.String())
		}
		detail.Fields = append(detail.Fields, state.Fields...)
		detail.Fields = append(detail.Fields, state.Machine...)
	}
	detail.Fields = detail.Fields[:min(len(detail.Fields), fieldsMax)]
	return detail, nil
}

// makeLink returns a recording of the run up to a moment that the run has reached.
func (r *run) makeLink(f frame.GetLink) (frame.Frame, error) {
	script := r.script
	script.Actions = r.history.Actions()
	script.Title, script.Markers = f.Title, f.Markers
	quietEnd := min(f.Until, r.quietUntil)

	// The history must not run ahead of a room, so lines that are still to come need a run of their own.
	// No run gets beyond a limit, so the link then ends there.
	lastLine := min(f.Until, script.LastLineTime())
	if head := r.history.Head(); lastLine > max(head.Now(), quietEnd) && !head.LimitReached() {
		rec, err := rerun.Record(script, r.config, lastLine, 0 /* default event limit */)
		if err != nil {
			return nil, err
		}
		return LinkOf(&rec), nil
	}

	until := min(max(f.Until, 0), r.history.Head().Now())
	r.history.RunUntil(until, noEventLimit) // run the remaining events of that time
	w := r.history.SeekTime(until)
	actionsDone := w.ActionsDone()
	rec := replay.Recording{
		Epochs: r.config.Epochs(), Script: script, End: max(until, quietEnd),
		Digest: w.Digest(), Checks: r.history.ActionDigests()[:actionsDone], KnownDigits: replay.DigestDigits,
	}
	rec.Script.Actions = r.history.Actions()[:actionsDone]
	rec.Script.CutAfter(until)
	if err := rec.Validate(); err != nil {
		return nil, err
	}
	return LinkOf(&rec), nil
}

// LinkOf returns a valid recording as the code of a link and as text.
func LinkOf(rec *replay.Recording) frame.Link {
	code, err := rec.Link()
	return frame.Link{Code: code, FitsInLink: err == nil, Text: rec.TextFor(catalog.Known())}
}
