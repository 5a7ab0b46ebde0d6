package export

import (
	"bytes"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
)

// exportTimeline returns the picture of a script's first three seconds, and the warnings.
func exportTimeline(t *testing.T, format, text string) (file []byte, warnings string) {
	t.Helper()
	script, err := scenario.ParseCanonical("nodes 3\n" + text)
	if err != nil {
		t.Fatal(err)
	}

	o := Options{Format: format, View: "timeline", Until: "3s", Width: 300, Warn: func(sentence string) { warnings += sentence }}
	if file, err = makeBytes(t, &script, 5*consensus.Second, o); err != nil {
		t.Fatal(err)
	}
	return file, warnings
}

func TestATimelineHasTheScriptsTitle(t *testing.T) {
	svg, _ := exportTimeline(t, "svg", "title Down & out")
	for _, want := range []string{">Down &amp; out</title>", ">Down &amp; out</text>"} {
		if !bytes.Contains(svg, []byte(want)) {
			t.Errorf("%q is missing in %.600s", want, svg)
		}
	}
}

func TestPastedCaptionsGetTheirPNG(t *testing.T) {
	plain, _ := exportTimeline(t, "png", "at 1s mark Café at 10:22 AM")
	pasted, warnings := exportTimeline(t, "png", "at 1s mark Cafe\u0301 at\u200b 10:22\u202fAM\nat 4s mark ✅ is outside the range")
	if !bytes.Equal(pasted, plain) || warnings != "" {
		t.Errorf("pasted spaces and accents change the picture; warnings: %q", warnings)
	}

	if _, warnings := exportTimeline(t, "png", "at 1s mark Fixed ✅"); !strings.Contains(warnings, `"✅", so the picture leaves it out of "Fixed ✅"`) {
		t.Errorf("got the warnings %q", warnings)
	}
}

func TestANameThatNoFontHasGetsOneWarning(t *testing.T) {
	script, err := scenario.ParseCanonical("hosts אב-1 b c\nat 10ms crash n1")
	if err != nil {
		t.Fatal(err)
	}

	for _, o := range []Options{{View: "timeline", Until: "10s", Width: 400}, {Captions: true}} {
		var warnings []string
		o.Format, o.Warn = "png", func(sentence string) { warnings = append(warnings, sentence) }
		if _, err := makeBytes(t, &script, 10*consensus.Second, o); err != nil {
			t.Fatal(err)
		}
		if len(warnings) != 1 || !strings.Contains(warnings[0], `no font has "אב", so the picture leaves it out of `) {
			t.Errorf("%q: got the warnings %q", o.View, warnings)
		}
	}
}

func TestATimelineNamesEachSkippedAction(t *testing.T) {
	script, err := scenario.ParseCanonical("at 1s crash n2\nat 2s crash n2\nat 3s kill n2")
	if err != nil {
		t.Fatal(err)
	}

	svg, err := makeBytes(t, &script, 5*consensus.Second, Options{Format: "svg", View: "timeline", Until: "5s"})
	for _, want := range []string{"“crash n2” is skipped: N2 is already down", "“kill n2” is skipped"} {
		if !bytes.Contains(svg, []byte(want)) {
			t.Errorf("%q is missing; error: %v", want, err)
		}
	}
}
