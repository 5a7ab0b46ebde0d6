package share

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// The keys under which this tab stores the origin of its run.
const (
	KeptAddress = "run.address" // the part of its link after the #; "" if it is new
	KeptChanged = "run.changed" // "yes" when the run was changed since
)

// Origin is what a run was opened from: a link, a file, or a scenario that comes with Parley.
// The worker runs it again and compares what happens with what was recorded.
type Origin struct {
	Address string // the part of a link after the #, or the text of a recording
	File    bool   // Address is the text of a recording
	Changed bool   // the run was changed before the page was loaded again

	Linked  frame.Linked
	Script  string // the script of the unchanged run; "" until it is open
	Title   string
	Verdict frame.Verdict

	fromAddressBar bool // the run is the visitor's own, and got its address when it was shared
	verifying      bool // the worker is comparing
}

// verifyStep is how many events are compared at once. Between two steps, the worker answers other commands.
const verifyStep = 20_000

// NoteOpened notes the title of the run that has just been opened.
func (s *Share) NoteOpened(title string) {
	s.Title = title
	if o := s.Origin; o != nil && o.Script == "" && !o.Changed {
		o.Script, o.Title = s.player.Sides[0].Script, title
	}
}

// Changed reports whether the run is no longer what it was opened from.
func (s *Share) Changed() bool {
	o := s.Origin
	return o != nil && (o.Changed || o.Script != s.player.Sides[0].Script)
}

// KeepOrigin stores for this tab where the run came from, and whether it was changed since then. It writes only
// if that has changed, because writing is slow.
func (s *Share) KeepOrigin() {
	address, changed := "", ""
	if s.Origin != nil && !s.Origin.File {
		address = s.Origin.Address
	}
	if s.Changed() {
		changed = "yes"
	}
	if now := [2]string{address, changed}; s.keptOrigin == nil || *s.keptOrigin != now {
		s.keptOrigin = &now
		s.storage.Keep(KeptAddress, address)
		s.storage.Keep(KeptChanged, changed)
	}
}

// OpenCommand returns the command that opens a script on the first side. An unchanged recording is opened
// by its link, so that the worker verifies it again.
func (s *Share) OpenCommand(script string) frame.Frame {
	if o := s.Origin; o != nil && script == o.Script && o.Linked.Recorded {
		o.Verdict, o.verifying = frame.Verdict{}, false
		return frame.OpenLink{Link: o.Address}
	}
	return frame.Open{Script: script}
}

// Verify continues the comparison of the run with what was recorded.
func (s *Share) Verify() {
	o := s.Origin
	if o == nil || s.player.Phase != player.Running || !o.Linked.Recorded || o.verifying || o.Verdict.State != frame.Checking || s.Changed() {
		return
	}
	o.verifying = true
	player.Ask(s.player.Sides[0], frame.Verify{Events: verifyStep}, func(v frame.Verdict) {
		if s.Origin == o && !s.Changed() {
			o.verifying, o.Verdict = false, v
			s.reportVerdict(o)
		}
	}, player.Ignore) // a refusal means that the visitor has changed the run
}

// reportVerdict shows a notice if the run differs from its recording. It continues an unfinished comparison.
func (s *Share) reportVerdict(o *Origin) {
	v := o.Verdict
	at, until := view.FormatTime(v.At), view.FormatTime(v.SameUntil)
	switch v.State {
	case frame.Checking:
		s.Verify()
	case frame.Differs:
		text := texts.Get("link.differs.end", "until", until)
		if v.Action > 0 {
			text = texts.Get("link.differs.action", "n", strconv.Itoa(int(v.Action)), "time", at, "until", until)
		}
		if o.Linked.OtherEpoch {
			text = texts.Join(text, texts.Get("link.epoch"))
		}
		s.player.Fail(text)
	case frame.Stopped:
		s.player.Fail(texts.Get("link.stopped", "time", at))
	}
}

// End returns the moment at which playing stops, or 0 for no stop. That is the end that the link names, or the last
// moment at which the run matches its recording. A comparison has no stop, because the other run may need longer.
func (s *Share) End() consensus.Time {
	switch o := s.Origin; {
	case o == nil || s.Changed() || s.player.Comparing():
		return 0
	case o.Verdict.State == frame.Differs:
		return o.Verdict.SameUntil
	default:
		return o.Linked.Until
	}
}

// Example returns the name of the open scenario if it comes with Parley and is unchanged, otherwise "".
func (s *Share) Example() string {
	if o := s.Origin; o != nil && !s.Changed() && !o.Linked.Recorded && s.Title == o.Title {
		if name, ok := strings.CutPrefix(o.Address, "s="); ok {
			name, _, _ = strings.Cut(name, "&")
			return name
		}
	}
	return ""
}

// address returns the part of the full link after the site's address.
func (s *Share) address() string {
	code := s.Link.Code
	if name := s.Example(); name != "" {
		code = "s=" + name // a name is easier to read than a code
	}
	return "#" + code + "&t=" + scenario.FormatSpan(s.player.T())
}

// setAddress notes that the address bar shows the address of the run as it is.
func (s *Share) setAddress(address string) {
	if o := s.Origin; o == nil || s.Changed() || o.fromAddressBar {
		s.Origin = &Origin{Address: address, fromAddressBar: true, Script: s.player.Sides[0].Script, Title: s.Title}
	}
	s.KeepOrigin()
}
