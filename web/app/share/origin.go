package share

import (
	"cmp"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// Origin is what a run was opened from: a link, a file, or a scenario that comes with Parley.
// The worker runs it again and compares what happens with what was recorded.
type Origin struct {
	Address             string // the part of a link after the #, or the text of a recording
	IsFile              bool   // Address is the text of a recording, or the link in the page of a figure
	ChangedBeforeReload bool
	StageBeforeReload   scenario.Stage // overrides the view of Address; "" if the page was not reloaded
	Look                string         // becomes Share.Look when the run is opened
	OpensEditor         bool           // the editor of figures opens when the run is shown

	LinkInfo frame.Linked // what the worker has read from Address
	Script   string       // the script of the unchanged run; "" until it is open
	Title    string
	Verdict  frame.Verdict

	fromAddressBar bool   // the visitor made the run, and Address is the link that was created to share it
	sharedAs       string // the link that Share has put into the address bar for the unchanged run, or ""
	isVerifying    bool   // a request to verify is pending
}

// Scenario returns the name of the scenario that the address opens, or "". It reads the address as the worker does,
// because the rest of that text can be anything.
func (o *Origin) Scenario() string {
	address, err := replay.ParseAddress(o.Address)
	if err != nil || strings.Contains(o.Address, "\n") {
		return ""
	}
	return address.Scenario
}

// eventsPerVerifyStep is how many events are compared at once. Between two steps, the worker answers other commands.
const eventsPerVerifyStep = 20_000

// Origin returns what the run was opened from, or nil if that was not a link, a file or a scenario.
func (s *Share) Origin() *Origin { return s.origin }

// ForgetOrigin records that the run no longer stands for a link, a file or a scenario.
func (s *Share) ForgetOrigin() { s.origin = nil }

// RecordLink records that the worker has accepted the address of an origin, and what it has read from it.
func (s *Share) RecordLink(origin *Origin, linked frame.Linked) {
	s.origin, origin.LinkInfo = origin, linked
}

// RecordOpenedRun stores the title of the run that has just been opened, and its script if it is the unchanged origin.
func (s *Share) RecordOpenedRun(title string) {
	s.Title = title
	if o := s.origin; o != nil && o.Script == "" && !o.ChangedBeforeReload {
		o.Script, o.Title = s.player.Sides[0].Script, title
	}
}

// IsRunChanged reports whether the run differs from its origin.
func (s *Share) IsRunChanged() bool {
	return s.origin != nil && !s.origin.Holds(s.player.Sides[0].Script)
}

// Holds reports whether a script is the origin's own, unchanged run.
func (o *Origin) Holds(script string) bool { return !o.ChangedBeforeReload && o.Script == script }

// BeginRun records the origin of a script, which may be nil, and returns the command that opens the script as the player's
// first run. An unchanged recording is opened by its link, so that the worker verifies it again.
func (s *Share) BeginRun(script string, origin *Origin) frame.Frame {
	s.origin = origin
	if o := origin; o != nil && script == o.Script && o.LinkInfo.IsRecording {
		o.Verdict, o.isVerifying = frame.Verdict{}, false
		return frame.OpenLink{Link: o.Address}
	}
	return frame.Open{Script: script}
}

// Verify checks the next events of the run against the recording, and repeats that until there is a verdict.
func (s *Share) Verify() {
	o := s.origin
	if o == nil || s.player.Phase() != player.Running || o.isVerifying {
		return
	}
	isUnverified := o.LinkInfo.IsRecording && o.Verdict.State == frame.Checking
	if !isUnverified || s.IsRunChanged() {
		return
	}
	o.isVerifying = true
	player.Ask(s.player.Sides[0], frame.Verify{EventLimit: eventsPerVerifyStep}, func(v frame.Verdict) {
		if s.origin == o && !s.IsRunChanged() {
			o.isVerifying, o.Verdict = false, v
			if v.State == frame.Checking {
				s.Verify()
			} else {
				s.reportVerdict(o)
			}
		}
	}, player.IgnoreRefusal) // a refusal means that the visitor has changed the run
}

// reportVerdict shows a notice if the run differs from its recording, or if the verification has stopped early.
func (s *Share) reportVerdict(o *Origin) {
	v := o.Verdict
	at := wording.FormatTime(&s.player.Sides[0].Run, v.At)
	until := wording.FormatTime(&s.player.Sides[0].Run, v.SameUntil)
	switch v.State {
	case frame.Differs:
		text := texts.Get("link.differs.end", "until", until)
		if v.Action > 0 {
			text = texts.Get("link.differs.action", "n", strconv.Itoa(int(v.Action)), "time", at, "until", until)
		}
		if o.LinkInfo.OtherEpoch {
			text = texts.Join(text, texts.Get("link.epoch"))
		}
		s.player.Fail(text)
	case frame.Stopped:
		s.player.Fail(texts.Get("link.stopped", "time", at))
	}
}

// ShowsOriginal reports whether the page shows a link, file or scenario as its author made it. Only then do the author's
// stops apply: a changed run has another story, and the second run of a comparison may need longer.
func (s *Share) ShowsOriginal() bool {
	return s.origin != nil && !s.IsRunChanged() && !s.player.IsComparing()
}

// StopTime returns the moment at which playing stops, or 0 for no stop. That is the end that the link names, or the last
// moment at which the run matches its recording.
func (s *Share) StopTime() consensus.Time {
	switch o := s.origin; {
	case !s.ShowsOriginal():
		return 0
	case o.Verdict.State == frame.Differs:
		return o.Verdict.SameUntil
	default:
		return o.LinkInfo.Until
	}
}

// ScenarioName returns the name of the run of Side if that is an unchanged scenario that comes with Parley, otherwise "".
func (s *Share) ScenarioName() string {
	o := s.origin
	isUnchanged := o != nil && s.SideIndex == 0 && !s.IsRunChanged() && s.Title == o.Title
	if isUnchanged && !o.LinkInfo.IsRecording {
		return o.Scenario()
	}
	return ""
}

// linkFragment returns the part of the full link after the site's address.
func (s *Share) linkFragment() string {
	code := s.Link.Code
	if name := s.LinkedName(); name != "" {
		code = "s=" + name // a name is easier to read than a code
	}
	return "#" + code + "&" + s.linkParameters()
}

// recordAddressBar records that the address bar shows the link of the current run. That link becomes the origin,
// unless the run still equals the link or file that it was opened from.
func (s *Share) recordAddressBar(address string) {
	if o := s.origin; o == nil || s.IsRunChanged() || o.fromAddressBar {
		s.origin = &Origin{Address: address, fromAddressBar: true, Script: s.player.Sides[0].Script, Title: s.Title}
	} else {
		o.sharedAs = address
	}
}

// AddressBar returns what the address bar shows while the run is unchanged.
func (o *Origin) AddressBar() string { return cmp.Or(o.sharedAs, o.Address) }
