package lab_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/lab"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
)

func TestScriptsAsTyped(t *testing.T) {
	const script = "# A comment.\ntitle Two words\nengine multipaxos\nnodes 3\nclients 2\nnames Ann Bo\nfor 1s\n" +
		"at 0s mark A caption\nat 500ms request c1 via n1: set x 1\nat 600ms crash n1\n"
	want, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}

	for _, change := range [][2]string{{"\n", "\r"}, {"\n", "\r\n"}, {" ", "\t"}, {" ", "\u00a0"}, {"Ann ", "Ann  "}} {
		text := strings.ReplaceAll(script, change[0], change[1])
		if got, err := scenario.ParseFor(text, catalog.Known()); err != nil || got.String() != want.String() {
			t.Errorf("ParseFor with %q: %v\n%s", change[1], err, got.String())
		}
		if got, _, err := replay.ReadTextFor(text, catalog.Known()); err != nil || got.Script.String() != want.String() {
			t.Errorf("ReadTextFor with %q: %v\n%s", change[1], err, got.Script.String())
		}
	}
	if _, err := lab.Run("\ufeff" + script); err != nil {
		t.Errorf("with a byte order mark: %v", err)
	}
}

func TestRunNamesTheCause(t *testing.T) {
	for script, want := range map[string]string{
		"# A comment.\rnodes 3\r\n\rat 1s crash n9": "line 4",
		"clients 2\nnames Ann, Bo":                  "separate names with plain spaces",
		"clients 2\nnames Ann\u00a0Bo":              "no-break space",
		"nodes\u202f3":                              "no-break space",
		"for 0,5s":                                  "comma inside a number",
		"clients 1\nat 1s request c1: “set x 1”":    "curly quotation marks",
	} {
		if _, err := lab.Run(script); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", script, err, want)
		}
	}
}

func TestRecordingKeepsCommaInName(t *testing.T) {
	const text = "epoch 1 world 1\nclients 2\nnames Ann, Bo\nend 1s digest 0123456789abcdef\n"
	for _, lineEnd := range []string{"\n", "\r"} {
		r, isRecording, err := replay.ReadTextFor(strings.ReplaceAll(text, "\n", lineEnd), catalog.Known())
		if err != nil || !isRecording || r.Script.Setup.ClientNames[0] != "Ann," {
			t.Errorf("with %q: %v, names %q", lineEnd, err, r.Script.Setup.ClientNames)
		}
	}
}
