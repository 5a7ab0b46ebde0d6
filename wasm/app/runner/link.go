package runner

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/live/frame"
)

// VerifyEventsMax bounds the work for one Verify, so that the worker can soon handle the next command.
const VerifyEventsMax = 100_000

// ReadLink reads a link, the address of a scenario in the library, or the text of a recording or script. If the
// input is not a recording, only the Script of rec is set. linked has the moment and the view that the link asks for.
func ReadLink(link string) (rec replay.Recording, linked frame.Linked, err error) {
	if strings.Contains(link, "\n") {
		return readRunText(link)
	}
	return readRunAddress(link)
}

// readRunText is ReadLink for the text of a recording or script.
func readRunText(text string) (rec replay.Recording, linked frame.Linked, err error) {
	rec, linked.IsRecording, err = replay.ReadTextFor(text, catalog.Known())
	if !linked.IsRecording && rec.Script.Duration > 0 {
		rec.Script.Duration = rec.Script.End() // A script does not end before its last line.
	}
	linked.End = cmp.Or(rec.End, rec.Script.Duration, rec.Script.LastLineTime())
	if !linked.IsRecording {
		linked.RunEnd = rec.Script.End()
	}
	return rec, linked, err
}

// readRunAddress is ReadLink for a link that has the code of a recording or the name of a scenario.
func readRunAddress(link string) (rec replay.Recording, linked frame.Linked, err error) {
	address, err := replay.ParseAddress(link)
	if err != nil {
		return rec, linked, err
	}
	if address.Scenario == "" {
		rec, err = replay.ReadLink(address.Code)
		linked.IsRecording = true
		linked.End = rec.End
	} else if script, ok := library.Script(address.Scenario, catalog.Known()); ok {
		rec.Script = script
		linked.End = script.Duration
		linked.Until = script.Duration // Playing stops where the scenario ends.
	} else {
		err = phrase.Errorf("there is no scenario {1}: check its name, or open it with the version of Parley that has it",
			address.Scenario)
	}

	address.ResolveTimesOfDay(&rec.Script.Setup)
	linked.At, linked.HasAt, linked.View = address.At, address.HasAt, address.View
	linked.Warning = address.Warning(len(rec.Script.Markers))
	linked.Until = cmp.Or(address.Until, linked.Until)
	if markers := rec.Script.Markers; address.Marker > 0 && address.Marker <= len(markers) {
		linked.At, linked.HasAt = markers[address.Marker-1].At, true
	}
	return rec, linked, err
}

// openLink opens the run of a link or of a text, and begins the check of a recording. After an error, the old run
// stays open.
func (r *Runner) openLink(request uint32, f frame.OpenLink) (frame.Frame, error) {
	rec, linked, err := ReadLink(f.Link)
	if err != nil {
		return nil, err
	}
	linked.OtherEpoch = !catalog.Adapt(&rec)
	if linked.IsRecording {
		if err := catalog.CheckNames(&rec); err != nil {
			return nil, err
		}
	}

	opened, err := newRun(rec.Script.String())
	var check *rerun.Check
	if err == nil && linked.IsRecording {
		check, err = rerun.New(&rec, opened.config, 0 /* default event limit */)
	}
	if err != nil {
		return refuseRun(err, rec.Script.String(), linked.End), nil
	}
	r.send(request|frame.Partial, linked)
	return r.replaceRun(request, opened, check), nil
}

// checkScript finds out whether a text can be run. A missing plugin is no obstacle, because the page asks for its file.
func checkScript(f frame.CheckScript) (checked frame.ScriptChecked) {
	text, read := f.Text, ReadLink
	if f.ListsSkipped {
		read = readRunText
	}

	rec, linked, err := read(text)
	if err == nil {
		catalog.Adapt(&rec)
		checked.Canonical = rec.Script.String()
		checked.Readable = rec.Script.StringFor(catalog.Known())
		if linked.IsRecording {
			err = catalog.CheckNames(&rec)
		} else if f.ListsSkipped {
			err = scenario.CheckHandwritten(text, catalog.Known())
		}
	}
	if e, ok := errors.AsType[*scenario.Error](err); ok {
		checked.Line = uint32(e.Line)
	}

	var opened *run
	if err == nil {
		opened, err = newRun(checked.Canonical)
	}
	if err == nil && linked.IsRecording {
		_, err = rerun.New(&rec, opened.config, 0 /* default event limit */)
	}
	if err == nil && f.ListsSkipped {
		checked.Warnings, err = warnOfSkipped(&rec.Script, text)
	}

	if _, lacksFile := errors.AsType[*catalog.MissingFileError](err); err != nil && !lacksFile {
		checked.Why = phrase.Of(err)
	}
	return checked
}

// warningsMax is the largest number of warnings about one script.
const warningsMax = 20

// warnOfSkipped returns a phrase for each of the first lines of a script that have no effect: options that are overridden or idle,
// and actions that cannot happen. text is its source.
func warnOfSkipped(script *scenario.Script, text string) (warnings []string, err error) {
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}

	skipped, err := rerun.FindSkipped(script, config, scenario.ActionLines(text, catalog.Known()), VerifyEventsMax)
	lines := slices.Concat(scenario.OverriddenLines(text, catalog.Known()), scenario.IdleOptions(text, catalog.Known(), script.Setup.Options), skipped)
	for _, s := range lines[:min(len(lines), warningsMax)] {
		warnings = append(warnings, s.Phrase())
	}
	return warnings, err
}

// verify continues the check of the recording.
func (r *Runner) verify(f frame.Verify) (frame.Frame, error) {
	if r.recordingCheck == nil {
		return nil, errors.New("this run does not come from a recording, so there is nothing to compare it with")
	}
	v := r.recordingCheck.Run(int(min(max(f.EventLimit, 1), VerifyEventsMax)))
	return frame.Verdict{
		State: frame.VerdictState(v.State), Action: uint32(v.ActionNumber), At: v.At, SameUntil: v.SameUntil,
		EventCount: uint32(v.EventCount),
	}, nil
}

// listLibrary lists the scenarios.
func listLibrary() (f frame.Library) {
	for _, e := range library.All() {
		f.Entries = append(f.Entries, frame.LibraryEntry(e))
	}
	return f
}
