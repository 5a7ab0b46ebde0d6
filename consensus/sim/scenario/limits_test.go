package scenario

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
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
		"lie":      {FieldLie, value, 0, int64(len(spec.LieNames)) - 1},
		"value":    {FieldOptionValue, value, -OptionValueMax, OptionValueMax},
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
	}{{CheckTitle, TitleMax}, {checkCommand, consensus.CommandMax}, {checkDisk, DiskMax}} {
		longest := strings.Repeat("x", c.most)
		if err := c.check(longest); err != nil {
			t.Error(err)
		}
		if c.check(longest+"x") == nil {
			t.Errorf("%d bytes are accepted", c.most+1)
		}
	}
}

func TestValuesFromAMillisecondOnAreWrittenAsTimes(t *testing.T) {
	for v, want := range map[int64]string{999_000: "999000", 1_000_000: "1ms", -1_000_000: "-1ms", 1_000_001: "1.000001ms"} {
		if got := formatCanonical(v); got != want {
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
		{"at 1s crash n1", "n1", "n0001"},
		{"at 1s request c1: get x\nat 1s crash n5", "n5", "n6"},
		{"nodes 8\nat 1s add n9", "n9", "n9\nat 1s add n10"},
		{"at 1s request c1 via n1: get x", "n1", "n0"},
		{"clients 32\nat 1s request c32: get x", "c32", "c33"},
		{"clients 32\nat 1s request c1: get x", "c1", "c257"},
		{"at 1s lie n1 silent to n2 n3", "silent", "quiet"},
		{"at 1s lie n1 silent to n2 n3", "to", "at"},
		{"at 1s lie n1 silent to n2 n3", "n2", "n1"},
		{"at 1s lie n1 silent to n2 n3", "n2", "n2 |"},
		{"engine own 0123456789abcdef", "0123", "123"},
		{"engine own 0123456789abcdef", "0123456789abcdef", "0000000000000000"},
		{"engine raft epoch 1 world 1", "world", "word"},
		{"engine raft epoch 1 world 1", "world 1", "world 0"},
		{"title a~b", "~", "\x7f"},
		{"title a\u00a0b", "\u00a0", "\u009f"},
		{"title a\ufffdb", "\ufffd", "\xff"},
		{"nodes 3\nstored n3 00", "n3", "n4"},
		{"stored n1 " + strings.Repeat("00", DiskMax), "00", "0000"},
		{strings.Repeat("#", TextMax), "#", "##"},
		{"at 1s crash n1", "n1", "n257"},
		{"at 1s crash n1", "n1", "n+1"},
		{"at 1s cut n1 > n2", "n1 > n2", "all"},
		{"at 1s cut n1 > n2", "n1 > n2", "n1"},
		{"at 1s mark " + strings.Repeat("x", CaptionMax), "x", "xx"},
		{strings.Repeat("at 1s mark x\n", MarkersMax), "\n", "\nat 1s mark x\n"},
	} {
		if _, err := ParseCanonical(c.script); err != nil {
			t.Errorf("%.50q: %v", c.script, err)
		}
		if _, err := ParseCanonical(strings.Replace(c.script, c.right, c.wrong, 1)); err == nil {
			t.Errorf("%.50q is accepted with %q", c.script, c.wrong)
		}
	}
}

func TestAByzantineNodeKeepsItsAudience(t *testing.T) {
	audience := consensus.SetOf(2, 3)
	if a := NewByzantine(1, spec.TwoFaced, audience); len(a.Groups) != 1 || a.Groups[0] != audience {
		t.Errorf("the audience is %v", a.Groups)
	}
	if a := NewByzantine(1, spec.TwoFaced, consensus.NodeSet{}); a.Groups != nil {
		t.Errorf("a liar without an audience has %v", a.Groups)
	}
}

func TestEachListOfAScriptMayHaveItsLargestLengthButNoMore(t *testing.T) {
	for name, c := range map[string]struct {
		most int
		add  func(s *Script, name string)
	}{
		"options": {OptionsMax, func(s *Script, name string) { s.Setup.Options = append(s.Setup.Options, Option{Name: name}) }},
		"rules":   {RulesOffMax, func(s *Script, name string) { s.Setup.RulesOff = append(s.Setup.RulesOff, name) }},
		"markers": {MarkersMax, func(s *Script, _ string) { s.Markers = append(s.Markers, Marker{}) }},
		"actions": {ActionsMax, func(s *Script, _ string) { s.Actions = append(s.Actions, Action{Kind: Crash, Node: 1}) }},
	} {
		s := Script{Setup: Defaults()}
		for i := range c.most {
			c.add(&s, "name"+strconv.Itoa(i))
		}
		if err := s.Validate(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		c.add(&s, "more")
		if s.Validate() == nil {
			t.Errorf("%d %s are accepted", c.most+1, name)
		}
	}
}

func TestWhatAnOperatorCanAskFor(t *testing.T) {
	operable := &spec.Protocol{Title: "Loom", Operations: []spec.OperationInfo{{Name: "rest"}, {Name: "weave"}}}
	most := slices.Repeat([]consensus.Operation{{Kind: 1}}, operationsMax)
	a := NewOperate(operable, most...)
	if got, err := a.Operations(operable); err != nil || !slices.Equal(got, most) {
		t.Errorf("%s is read as %v: %v", a.Text, got, err)
	}
	for text, want := range map[string]string{
		a.Text + ", rest": "at most 16 operations",
		"rest, spin":      `Loom has no operation "spin"; it has rest, weave`,
		"rest n1":         `expected the end of the line before "n1"`,
	} {
		if err := (&Action{Kind: Operate, Text: text}).ValidateFor(operable); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
	if (&Action{Kind: Add, Node: 6}).ValidateFor(&spec.Protocol{}) == nil {
		t.Error("a machine is added to an algorithm whose members never change")
	}
}

func TestARefusedStopPointsToAHandover(t *testing.T) {
	handover := spec.OperationInfo{Name: "yield", MakesLeader: true}
	for _, c := range []struct {
		action    Action
		operation spec.OperationInfo
		ending    string
	}{
		{Action{Kind: Stop, Node: 2}, handover, "write crash n2, and if it leads, hand over first with operator: yield NODE"},
		{Action{Kind: Kill, Node: 2}, handover, "write crash n2"},
		{Action{Kind: Stop, Node: 2}, spec.OperationInfo{Name: "seize", MakesLeader: true, RunsOnNode: true}, "write crash n2"},
		{Action{Kind: Stop, Node: 2}, spec.OperationInfo{Name: "rest"}, "write crash n2"},
	} {
		err := c.action.ValidateFor(&spec.Protocol{Title: "Loom", Operations: []spec.OperationInfo{c.operation}})
		if err == nil || !strings.HasSuffix(err.Error(), c.ending) {
			t.Errorf("with %s: %v, want the ending %q", c.operation.Name, err, c.ending)
		}
	}
}

func TestAnOptionHasItsDefaultUnlessTheSetupNamesIt(t *testing.T) {
	p := &spec.Protocol{Options: []spec.OptionInfo{{Name: "a", Default: 1}, {Name: "b", Default: 2}}}
	s := Setup{Options: []Option{{Name: "a", Value: 7}}}
	for name, want := range map[string]int64{"a": 7, "b": 2, "c": 0} {
		if got := s.OptionValue(p, name); got != want {
			t.Errorf("%s is %d, want %d", name, got, want)
		}
	}
	if got := FormatOption(&p.Options[0], 0) + " " + FormatOption(&p.Options[0], 1); got != "0 1" {
		t.Errorf("plain numbers are written as %s", got)
	}
}
