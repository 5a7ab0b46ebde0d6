package scenario

import (
	"strings"
	"testing"

	"parley/consensus"
)

func TestEachFieldOfAnActionIsValidExactlyWithinItsLimits(t *testing.T) {
	value := func(v int64) Action { return Action{Value: v} }
	text := func(n int64) Action { return Action{Text: strings.Repeat("z", int(n))} }
	setup := Setup{Nodes: 3}
	for name, c := range map[string]struct {
		field       Field
		with        func(int64) Action
		least, most int64
	}{
		"delay":    {FieldDelay, value, 1, int64(LatencyMax)},
		"pause":    {FieldPause, value, 1, int64(RunMax)},
		"offset":   {FieldOffset, value, -int64(OffsetMax), int64(OffsetMax)},
		"lie":      {FieldLie, value, 0, int64(len(consensus.LieNames)) - 1},
		"value":    {FieldOptionValue, value, -ValueMax, ValueMax},
		"name":     {FieldRule, text, 1, NameMax},
		"drift":    {FieldDrift, func(v int64) Action { return Action{Drift: int32(v)} }, -DriftMax, DriftMax},
		"new node": {FieldNewNode, func(v int64) Action { return Action{Node: consensus.NodeID(v)} }, 1, 4},
	} {
		for v, valid := range map[int64]bool{c.least - 1: false, c.least: true, c.most: true, c.most + 1: false} {
			a := c.with(v)
			if err := a.checkField(c.field, &setup); (err == nil) != valid {
				t.Errorf("%s %d: the error is %v", name, v, err)
			}
		}
	}
}

func TestTextsAndDisksMayHaveTheirLargestSizeButNoMore(t *testing.T) {
	checkDisk := func(s string) error {
		return (&Setup{Nodes: 1, Disks: map[consensus.NodeID][]byte{1: []byte(s)}}).checkDisks()
	}
	for _, c := range []struct {
		check func(string) error
		most  int
	}{{checkTitle, TitleMax}, {checkCommand, consensus.CommandMax}, {checkDisk, DiskMax}} {
		longest := strings.Repeat("x", c.most)
		if err := c.check(longest); err != nil {
			t.Error(err)
		}
		if c.check(longest+"x") == nil {
			t.Errorf("%d bytes are accepted", c.most+1)
		}
	}
}

func TestOnlyWholeMicrosecondsFromAMillisecondOnAreWrittenAsTimes(t *testing.T) {
	for v, want := range map[int64]string{999_000: "999000", 1_000_000: "1ms", -1_000_000: "-1ms", 1_000_001: "1000001"} {
		if got := formatValue(v); got != want {
			t.Errorf("%d is written %s, want %s", v, got, want)
		}
	}
}

func TestALineWithOneWrongWordIsRefused(t *testing.T) {
	for _, c := range []struct{ script, right, wrong string }{
		{"at 1s clock n1 offset 5ms drift 9ppm", "drift", "draft"},
		{"at 1s clock n1 offset 5ms drift 9ppm", "9ppm", "4294967305ppm"},
		{"at 1s clock n1 offset 5ms drift 9ppm", "9ppm", "-4294967287ppm"},
		{"at 1s crash n1", "n1", "n0"},
		{"at 1s crash n1", "n1", "n257"},
		{"at 1s crash n1", "n1", "n+1"},
		{"at 1s cut n1 > n2", "n1 > n2", "all"},
		{"at 1s cut n1 > n2", "n1 > n2", "n1"},
		{"at 1s mark " + strings.Repeat("x", CaptionMax), "x", "xx"},
		{strings.Repeat("at 1s mark x\n", MarkersMax), "\n", "\nat 1s mark x\n"},
	} {
		if _, err := Parse(c.script); err != nil {
			t.Errorf("%.50q: %v", c.script, err)
		}
		if _, err := Parse(strings.Replace(c.script, c.right, c.wrong, 1)); err == nil {
			t.Errorf("%.50q is accepted with %q", c.script, c.wrong)
		}
	}
}

func TestALiarKeepsItsAudience(t *testing.T) {
	audience := consensus.SetOf(2, 3)
	if a := NewLiar(1, consensus.TwoFaced, audience); len(a.Groups) != 1 || a.Groups[0] != audience {
		t.Errorf("the audience is %v", a.Groups)
	}
	if a := NewLiar(1, consensus.TwoFaced, consensus.NodeSet{}); a.Groups != nil {
		t.Errorf("a liar without an audience has %v", a.Groups)
	}
}
