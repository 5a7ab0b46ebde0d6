package runner

import (
	"runtime"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
)

// advance runs up to a moment.
func (v *viewer) advance(until consensus.Time) {
	for v.head.Time < until && v.head.State == frame.Running {
		v.send(frame.Advance{Until: until, EventLimit: AdvanceEventsMax})
	}
}

// verdict continues the comparison until there is a result.
func (v *viewer) verdict(piece uint32) frame.Verdict {
	v.t.Helper()
	for range 10_000 {
		f, ok := v.send(frame.Verify{EventLimit: piece}).(frame.Verdict)
		if !ok {
			v.t.Fatalf("Verify was answered with %.300v", v.last)
		}
		if f.State != frame.Checking {
			return f
		}
	}
	v.t.Fatal("there is no verdict")
	return frame.Verdict{}
}

// share returns a link to the run up to a moment.
func (v *viewer) share(f frame.GetLink) frame.Link {
	v.t.Helper()
	l, ok := v.send(f).(frame.Link)
	if !ok {
		v.t.Fatalf("GetLink was answered with %.300v", v.last)
	}
	return l
}

// openLink opens a link, which must be valid.
func (v *viewer) openLink(f frame.OpenLink) frame.Linked {
	v.t.Helper()
	if _, ok := v.send(f).(frame.Opened); !ok || v.linked == nil {
		v.t.Fatalf("OpenLink was answered with %T: %.300v", v.last, v.last)
	}
	return *v.linked
}

// byHand makes a run like a visitor: acts, goes back, acts there, and goes on.
func byHand(v *viewer) {
	v.t.Helper()
	v.open(opening)
	v.advance(consensus.Second)
	act := func(a scenario.Action) {
		v.t.Helper()
		if _, ok := v.send(frame.NewActLine(a)).(frame.Acted); !ok {
			v.t.Fatalf("Act was answered with %.300v", v.last)
		}
	}
	act(scenario.Action{At: 800_000_000, Kind: scenario.Crash, Node: 1})
	v.advance(1_500_000_000)
	act(scenario.Action{At: 900_000_000, Kind: scenario.Partition, Groups: []consensus.NodeSet{consensus.SetOf(2, 3)}})
	act(scenario.Action{At: 950_000_000, Kind: scenario.Request, Node: consensus.Client(1), Text: "set y 4"})
	v.advance(2 * consensus.Second)
	act(scenario.Action{At: 2 * consensus.Second, Kind: scenario.Heal})
	v.advance(3 * consensus.Second)
}

// A run that was made by hand gives the same events and the same digest when its link is opened,
// and the verdict is Equal.
func TestALinkOpensAsTheSameRun(t *testing.T) {
	v := newViewer(t)
	byHand(v)
	marks := []scenario.Marker{{At: 0, Caption: "here"}, {At: 2 * consensus.Second, Caption: "there"}, {At: 9 * consensus.Second, Caption: "never"}}
	l := v.share(frame.GetLink{Until: 2_500_000_000, Title: "By hand", Markers: marks})
	if !l.FitsInLink || len(l.Code) > 300 {
		t.Errorf("the link has %d characters", len(l.Code))
	}
	w := newViewer(t)
	for _, link := range []string{"#" + l.Code + "&t=1.2s&until=2s&view=ring,logs", l.Text} {
		f := w.openLink(frame.OpenLink{Link: link})
		if !f.IsRecording || f.OtherEpoch || f.End != 2_500_000_000 {
			t.Errorf("%+v", f)
		}
		if strings.HasPrefix(link, "#") && (f.At != 1_200_000_000 || !f.HasAt || f.Until != 2*consensus.Second || strings.Join(f.View, " ") != "ring logs") {
			t.Errorf("%+v", f)
		}
		s, err := scenario.ParseCanonical(w.opened.Script)
		if err != nil || s.Title != "By hand" || len(s.Markers) != 2 || len(s.Actions) != 5 {
			t.Errorf("%v\n%s", err, w.opened.Script)
		}
		w.advance(2_500_000_000)
		for i := range w.log.Len() {
			if *w.log.At(i) != *v.log.At(i) {
				t.Fatalf("event %d is %+v, was %+v", i, w.log.At(i), v.log.At(i))
			}
		}
		if w.log.Len() == 0 || w.log.Len() == v.log.Len() {
			t.Errorf("%d events of %d", w.log.Len(), v.log.Len())
		}
		for _, piece := range []uint32{1000, VerifyEventsMax} {
			got := w.verdict(piece)
			if got.State != frame.Equal || got.At != f.End || got.SameUntil != f.End || int(got.EventCount) != w.log.Len() {
				t.Errorf("%+v", got)
			}
		}
		// Sharing what was opened gives the same link.
		if again := w.share(frame.GetLink{Until: f.End, Title: s.Title, Markers: s.Markers}); again != l {
			t.Errorf("shared again:\n%s\nand not\n%s", again.Text, l.Text)
		}
	}
}

// A link can end at each moment of a run, also if only a part of the events of that moment was
// sent.
func TestLinksOfEachMoment(t *testing.T) {
	v := newViewer(t)
	v.open(opening + "at 500ms crash n1\nat 500ms crash n2\n")
	for range 60 {
		v.send(frame.Advance{Until: consensus.Second, EventLimit: 17})
		l := v.share(frame.GetLink{Until: v.head.Time})
		rec, err := replay.ReadLink(l.Code)
		if err != nil {
			t.Fatal(err)
		}
		c, err := catalog.Config(rec.Script.Setup)
		if err != nil {
			t.Fatal(err)
		}
		check, err := rerun.New(&rec, c, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := check.Run(rerun.EventsMax); got.State != rerun.Equal || rec.End != v.head.Time {
			t.Fatalf("at %v: %s", v.head.Time, got.Sentence())
		}
	}
	if l := v.share(frame.GetLink{Until: scenario.RunMax}); !strings.Contains(l.Text, "\nend "+scenario.FormatSpan(v.head.Time)+" ") {
		t.Errorf("a link of what has not happened yet:\n%s", l.Text)
	}
}

// A recording that is too long for a link is returned as text.
func TestWhatDoesNotFit(t *testing.T) {
	v := newViewer(t)
	script := "nodes 3\n"
	draw := consensus.Rand(1)
	for i := range 200 {
		value := make([]byte, 100)
		for j := range value {
			value[j] = byte('a' + draw.Below(26))
		}
		script += "at " + scenario.FormatSpan(consensus.Time(i)*1_234_567) + " request c1: set x " + string(value) + "\n"
	}
	v.open(script)
	v.advance(consensus.Second)
	l := v.share(frame.GetLink{Until: v.head.Time})
	if l.FitsInLink || l.Code == "" || !strings.HasPrefix(l.Text, "epoch ") {
		t.Fatalf("fits: %v, %d characters, %.60q", l.FitsInLink, len(l.Code), l.Text)
	}
	w := newViewer(t)
	w.openLink(frame.OpenLink{Link: l.Text})
	if got := w.verdict(VerifyEventsMax); got.State != frame.Equal {
		t.Errorf("%+v", got)
	}
}

// A recording with wrong digests runs, and the verdict names the first wrong action. Its captions
// can still be read.
func TestALinkThatDiffers(t *testing.T) {
	v := newViewer(t)
	byHand(v)
	l := v.share(frame.GetLink{Until: 3 * consensus.Second, Markers: []scenario.Marker{{At: 1, Caption: "look"}}})
	rec, _, err := replay.ReadTextFor(l.Text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	rec.Checks[3] ^= 0xff << 56
	rec.Epochs.Engine++ // of a version that behaves otherwise
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	if f := v.openLink(frame.OpenLink{Link: code}); !f.OtherEpoch {
		t.Fatalf("opened anyway: %+v", f)
	}
	got := v.verdict(500)
	if got.State != frame.Differs || got.Action != 4 || got.At != 950_000_000 || got.SameUntil != 900_000_000 {
		t.Errorf("%+v", got)
	}
	if !strings.Contains(v.opened.Script, "mark look") {
		t.Errorf("the caption is gone:\n%s", v.opened.Script)
	}
	v.advance(3 * consensus.Second)
	if v.head.Time != 3*consensus.Second {
		t.Errorf("it plays up to %v", v.head.Time)
	}
}

// Each problem of a link has its own sentence. The open run stays open.
func TestBadLinks(t *testing.T) {
	v := newViewer(t)
	v.refused(frame.OpenLink{Link: "#"}, "has no recording")
	byHand(v)
	l := v.share(frame.GetLink{Until: 3 * consensus.Second})
	refused := func(link, want string) {
		t.Helper()
		v.refused(frame.OpenLink{Link: link}, want)
	}
	refused(l.Code[:len(l.Code)/2], "the link is truncated")
	refused(l.Code[:40]+"x"+l.Code[41:], "the link is corrupt")
	refused("9"+l.Code[1:], "the link starts with")
	refused("1"+strings.Repeat("A", replay.CodeMax), "at most 65536 can be read")
	refused("#s=no-such-thing", "there is no scenario no-such-thing")
	refused("epoch 1 world 1\nfly\n", `line 2: "fly": `)
	refused("epoch 1 world 9\nend 1s digest 0000000000000000\n", "needs a later version of Parley")
	rec, _, err := replay.ReadTextFor(l.Text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	link := func() string {
		t.Helper()
		code, err := rec.Link()
		if err != nil {
			t.Fatal(err)
		}
		return code
	}
	rec.Script.Setup.RulesOff = []string{"raft.gravity"}
	refused(link(), "has no rule")
	rec.Script.Setup.RulesOff, rec.Script.Setup.Machine = nil, "abacus"
	refused(link(), "abacus")
	rec.Script.Setup.Machine, rec.Script.Setup.Nodes = "kv", 11
	refused(link(), "at most 10 nodes")
	rec.Script.Setup.Nodes, rec.Script.Setup.Engine = 5, "abacus"
	refused(link(), `unknown engine "abacus"`)
	v.open(opening)
	v.refused(frame.Verify{EventLimit: 1}, "nothing to compare it with")
	v.refused(frame.GetLink{Title: strings.Repeat("x", 200)}, "a title can be at most")
	v.refused(frame.GetLink{Markers: []scenario.Marker{{Caption: "a\nb"}}}, "a caption must be printable text")
}

// A short link for a run with a billion events does not block the worker, and is stopped.
func TestALinkOfABillionEvents(t *testing.T) {
	s, err := scenario.ParseCanonical("nodes 9\nclients 32\npace 100000/s\nlatency 0s jitter 0s disk 0s\n")
	if err != nil {
		t.Fatal(err)
	}
	v := newViewer(t)
	rec := replay.Recording{Epochs: replay.Epochs{Engine: catalog.Known().Protocols[0].Epoch, World: replay.WorldEpochs}, Script: s, End: scenario.RunMax, KnownDigits: replay.DigestDigits}
	code, err := rec.Link()
	if err != nil {
		t.Fatal(err)
	}
	v.openLink(frame.OpenLink{Link: code})
	last := uint32(0)
	for range 3 {
		got := v.send(frame.Verify{EventLimit: 1 << 31}).(frame.Verdict)
		if got.State != frame.Checking || got.EventCount-last > VerifyEventsMax+1000 {
			t.Fatalf("%+v after %d events", got, last)
		}
		last = got.EventCount
	}
	if runtime.GOARCH == "wasm" {
		return // four million events take their time there
	}
	if got := v.verdict(VerifyEventsMax); got.State != frame.Stopped || got.EventCount < rerun.EventsMax {
		t.Errorf("%+v", got)
	}
}

// Every scenario of the library opens by its name, and is listed.
func TestLibrary(t *testing.T) {
	v := newViewer(t)
	f, ok := v.send(frame.GetLibrary{}).(frame.Library)
	if !ok || len(f.Entries) != len(library.All()) {
		t.Fatalf("%.300v", v.last)
	}
	for _, e := range f.Entries {
		l := v.openLink(frame.OpenLink{Link: "#s=" + e.Name})
		if l.IsRecording || !strings.Contains(v.opened.Script, "title "+e.Title+"\n") || v.opened.Protocol.Name != e.Engine {
			t.Errorf("%s: %+v", e.Name, l)
		}
		// Its text is for people, and can be opened again.
		text, script := v.share(frame.GetLink{}).Text, v.opened.Script
		if strings.Contains(text, "\nstored ") {
			t.Errorf("%s has a disk that nobody can read:\n%s", e.Name, text)
		}
		if l := v.openLink(frame.OpenLink{Link: text}); !l.IsRecording || v.opened.Setup.Text() != setupOf(t, script) {
			t.Errorf("%s: its text opens as\n%s", e.Name, v.opened.Script)
		}
	}
}

func setupOf(t *testing.T, script string) string {
	t.Helper()
	s, err := scenario.ParseCanonical(script)
	if err != nil {
		t.Fatal(err)
	}
	return s.Setup.Text()
}

func TestALinkCanNameEachCaption(t *testing.T) {
	s, _ := library.Script("raft-lock-fenced", catalog.Known())
	for marker := 1; marker <= len(s.Markers)+1; marker++ {
		_, linked, err := ReadLink(replay.Address{Scenario: "raft-lock-fenced", Marker: marker}.String())
		if exists := marker <= len(s.Markers); err != nil || linked.HasAt != exists || exists && linked.At != s.Markers[marker-1].At {
			t.Errorf("caption %d of %d opens %+v, %v", marker, len(s.Markers), linked, err)
		}
	}
}

func TestAScriptDoesNotEndBeforeItsLastLine(t *testing.T) {
	for length, want := range map[string]consensus.Time{"": 2 * consensus.Second, "for 1s\n": 2 * consensus.Second, "for 3s\n": 3 * consensus.Second} {
		if _, linked, err := ReadLink("nodes 3\n" + length + "at 2s crash n1\n"); err != nil || linked.End != want {
			t.Errorf("%q: the end is %v, want %v; %v", length, linked.End, want, err)
		}
	}
}

// A later version made these links. They have a new parameter, a new action and a new option.
func TestALinkOfALaterVersionSaysSo(t *testing.T) {
	v := newViewer(t)
	for _, link := range []string{
		"#1GwAAKN8ikgRyYWZ0AQFraGhgYmASZmBgAgAAAAAAAAAAAA",
		"#1GwAAyTjdbwRyYWZ0AQFjEGb85crAyMAEAAAAAAAAAAAAAA",
		"#1IQAAiEV2egRyYWZ0AQFzYGQvzyzJSy0uZmASZmBgAgAAAAAAAAAAAA",
	} {
		v.refused(frame.OpenLink{Link: link}, "may need a later version of Parley")
	}
}
