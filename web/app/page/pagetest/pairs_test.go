package pagetest

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/web/app/page"
)

// A gesture finds its control on the page as it is now, and returns a function that uses it. So it can be used again before
// the page has been rendered anew.
type gesture func(p *Visitor) (use func())

func key(name string) gesture {
	return func(p *Visitor) func() { return func() { p.PressKey(page.Key{Name: name}) } }
}

// button clicks the first of these buttons that the page has.
func button(names ...string) gesture {
	return func(p *Visitor) func() {
		for _, name := range names {
			if onClick := p.buttons()[name]; onClick != nil {
				return func() { onClick(nil) }
			}
		}
		p.T.Fatalf("the page has none of the buttons %q", names)
		return nil
	}
}

// inOrder joins two gestures. A step shows in a recording only through the action that follows it.
func inOrder(first, second gesture) gesture {
	return func(p *Visitor) func() {
		useFirst, useSecond := first(p), second(p)
		return func() { useFirst(); useSecond() }
	}
}

// gestures are the journey's ways to change a recording, and their close relatives.
var gestures = map[string]gesture{
	"request":          key("r"),
	"crash leader":     button("crash-leader"),
	"crash key":        key("c"),
	"timeout":          key("t"),
	"restart all":      button("restart-all"),
	"split or heal":    button("minority", "heal"),
	"heal":             key("h"),
	"manual":           button("manual"),
	"deliver next":     key("g"),
	"deliver all":      key("a"),
	"undo":             key("z"),
	"redo":             key("y"),
	"step back, crash": inOrder(key("ArrowLeft"), key("c")),
	"step on, crash":   inOrder(key("ArrowRight"), key("c")),
	"compare":          button("compare"),
	"act in the past":  func(p *Visitor) func() { return func() { p.Seek(95 * ms); p.Actions.Split() } },
	"toggle n5":        func(p *Visitor) func() { return func() { p.Actions.CrashOrRestart(5) } },
	"toggle link":      func(p *Visitor) func() { return func() { p.Actions.ToggleNetworkLink(1, 2) } },
	"offline n2":       func(p *Visitor) func() { return func() { p.Actions.ToggleOffline(2) } },
	"isolate n2":       func(p *Visitor) func() { return func() { p.Actions.Isolate(2) } },
	"isolate n3":       func(p *Visitor) func() { return func() { p.Actions.Isolate(3) } },
}

// pausedWithHistory returns a page on which N4 leads and N5 is down, with two actions to undo and one to redo.
func pausedWithHistory(t *testing.T) *Visitor {
	p := PausedAt(t, LedByN4, 100*ms)
	p.Keys("r")
	for _, id := range []consensus.NodeID{5, 1} {
		p.Acted(func() { p.Actions.CrashOrRestart(id) })
	}
	p.Keys("z")
	return p
}

func recordings(p *Visitor) string { return strings.Join(p.Scripts(), "beside\n") }

// The clock is held: nothing here lets real time pass.
func TestSampledQuickClicksRecordTheSameAsSlowOnes(t *testing.T) {
	names, model := slices.Sorted(maps.Keys(gestures)), pausedWithHistory(t)
	history := model.History.Encode()
	stride := tier.Sample(5, 1) // The sample still has each gesture in both places.
	for i, first := range names {
		for j, second := range names {
			if (i+j)%stride != 0 {
				continue
			}
			record := func(between func(*Visitor)) string {
				p := PausedAt(t, model.Side().Script, 100*ms)
				p.History.Decode(history)
				useFirst, useSecond := gestures[first](p), gestures[second](p)
				useFirst()
				between(p)
				p.Acted(useSecond)
				return recordings(p)
			}
			if quick, slow := record(func(*Visitor) {}), record((*Visitor).Pump); quick != slow {
				t.Errorf("%s, then %s, from\n%s\nat once:\n%s\nafter a pause:\n%s", first, second, recordings(model), quick, slow)
			}
		}
	}
}

func TestKeysTypedBeforeTheWorkerAnswers(t *testing.T) {
	const before = "timeout n4; request c1: set x 1; crash n5"
	for keys, want := range map[string]string{
		"z z":       "timeout n4",
		"z z z y":   "timeout n4; request c1: set x 1",
		"z y z":     "timeout n4; request c1: set x 1", // Undo does not cancel a waiting Redo
		"y y z":     before,                            // not even one that will find nothing to redo
		"z c z y":   before,                            // a canceled action leaves Redo alone
		"3 c 2 c 1": before + "; crash n3; crash n2",
		"r r r c":   before + "; request c2: set c 2; crash n4", // two requests wait for a client
	} {
		p := pausedWithHistory(t)
		for name := range strings.FieldsSeq(keys) {
			p.PressKey(page.Key{Name: name})
		}
		p.Pump()
		Expect(t, keys, p.ActionsOf(0), want)
	}
}

func TestADragDuringAReplayEndsWhereItWasReleased(t *testing.T) {
	p := pausedWithHistory(t)
	p.History.Undo()
	for at := range consensus.Time(200) {
		p.Seek(at * ms / 4)
	}
	p.Pump()
	Expect(t, "the moment", p.Player.T(), 199*ms/4)
	Expect(t, "the notices", p.Notices(), "")
}

// An option is named by its number, which means something else in another algorithm, or nothing.
func TestASettingDoesNotReachAnotherAlgorithm(t *testing.T) {
	p := PausedAt(t, "engine synod\n", 0)
	before := recordings(p)
	p.Acted(func() { p.NewRuns.ChooseAlgorithm("raft") })
	p.History.Undo()
	p.Actions.SetOption(len(p.Side().Run.Protocol.Options)-1, "1")
	p.Acted(func() { p.Actions.SwitchRule(1, true /* off */) })
	Expect(t, "the recording", recordings(p), before)
}
