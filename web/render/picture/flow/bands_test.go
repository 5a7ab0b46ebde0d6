package flow_test

import (
	"math"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/flow"
	"parley/web/render/text/narrate"
)

// actions has scripts whose last action must be drawn with a text, in red or not.
var actions = []struct {
	script, text string
	isRed        bool
}{
	{"crash n2", "crashes", true},
	{"crash n2; restart n2", "starts", false},
	{"stop n2", "shuts down", true},
	{"kill n2", "is killed", true},
	{"pause n2 1s", "pauses", true},
	{"pause c1 1s", "C1 is paused", true},
	{"pause n2 1s; wake n2", "resumes", false},
	{"wipe n2", "disk wiped", true},
	{"add n5", "starts", false},
	{"remove n2", "gone for good", true},
	{"crash n2; remove n2", "gone for good", true},
	{"cut n1 > n2", "from N1 to N2 is cut", true},
	{"cut n1 > n2; heal n1 > n2", "from N1 to N2 is healed", false},
	{"partition n1", "is partitioned", true},
	{"partition n1; heal all", "heals", false},
	{"drop next AppendEntries n1 > n2; request c1 via n1: set x 1", "", true},
	{"lie next AppendEntries-reply n2 > n1", "N2 lies", true},
	{"lie n1 silent", "N1 now lies", true},
	{"lie n1 silent; lie n1 honest", "is honest", false},
	{"disk n1 1s", "1 s at N1", true},
	{"loss n1 100%", "100%", true},
	{"loss n1 100%; loss n1 0%", "now 0%", false},
	{"latency 10ms", "now 10 ms", false},
	{"bandwidth n1 1Mbit/s", "at N1", true},
	{"patience 2s", "now 2 s", false},
	{"clock n1 offset 5s drift 0ppm", "5 s ahead", true},
	{"clock n1 offset 0s drift 0ppm", "clock", false},
	{"option heartbeat 20ms", "now 20 ms", false},
	{"off raft.vote-once", "switched off", true},
	{"off raft.vote-once; on raft.vote-once", "back on", false},
	{"operator: transfer n2", "operator asks", false},
	{"request c1 via n1: set x 1", "C1", false},
}

// exemptActions only decide when a message arrives or a timer fires. The steps that follow show that.
var exemptActions = []scenario.ActionKind{
	scenario.Timeout, scenario.Retry, scenario.Copy, scenario.Hold, scenario.Deliver, scenario.DeliverAll, scenario.Manual, scenario.Automatic,
}

func TestEveryActionIsDrawnOrExempt(t *testing.T) {
	covered := slices.Clone(exemptActions)
	for _, a := range actions {
		script := "nodes 4\nclients 1\nat 1ms timeout n1\n"
		if strings.HasPrefix(a.script, "stop") || strings.HasPrefix(a.script, "kill") {
			script = "engine redis\n"
		}
		for i, action := range strings.Split(a.script, "; ") {
			script += []string{"at 100ms ", "at 110ms "}[i] + action + "\n"
		}
		parsed, err := scenario.ParseFor(script, catalog.Known())
		if err != nil {
			t.Errorf("%s: %v", a.script, err)
			continue
		}
		for _, action := range parsed.Actions {
			covered = append(covered, action.Kind)
		}
		for _, detail := range []flow.Detail{flow.Messages, flow.Rounds} {
			want := a.text
			if want == "" { // Among the messages, a loss is a cross.
				if want = "from N1 to N2"; detail == flow.Messages {
					continue
				}
			}
			shapes, _ := drawStill(flow.Still{Detail: detail}, 1200, 4000, sceneAt(t, script, 200*ms))
			i := slices.IndexFunc(shapes, func(s display.Shape) bool {
				return s.Op == display.OpLabel && strings.Contains(viewtest.Plain(s.Text), want)
			})
			if i < 0 {
				t.Errorf("%s, detail %d: %q is not in %s", a.script, detail, want, textOf(shapes))
			} else if ink := shapes[i].Style.Fill; (ink == display.PageTheme(false).Danger) != a.isRed {
				t.Errorf("%s, detail %d: %q has the color %v", a.script, detail, want, ink)
			}
		}
	}
	var anyField []scenario.Field
	for f := range scenario.Field(math.MaxUint8) {
		anyField = append(anyField, f)
	}
	for kind := scenario.Crash; kind <= scenario.Kill || kind.Has(anyField...); kind++ { // also kinds that are added later
		if !slices.Contains(covered, kind) {
			t.Errorf("the action %v is neither drawn nor exempt", kind)
		}
	}
}

func TestFoldedHeadsKeepTheirDuties(t *testing.T) {
	for _, width := range []float64{390, 900} {
		shapes, _ := drawStill(flow.Still{Detail: flow.Rounds}, width, 600, sceneAt(t, "engine redis", 200*ms))
		if got := textOf(shapes); strings.Count(got, "Sentinel") != 3 {
			t.Errorf("at a width of %v: %s", width, got)
		}
	}
}

func TestStillsNameSeparateRoles(t *testing.T) {
	const setup, request = "engine synod\nnodes 6\n", "at 1ms request c1 via n1: propose 1 red\n"
	const roles = "option proposers 3\noption acceptors 28\noption learners 32\n"
	for _, width := range []float64{358, 640, 900} {
		for _, detail := range []flow.Detail{flow.Auto, flow.Rounds} {
			for script, want := range map[string]string{setup: "", setup + roles: "proposer proposer acceptor acceptor acceptor learner"} {
				shapes, _ := drawStill(flow.Still{Detail: detail}, width, 400, sceneAt(t, script+request, 200*ms))
				var got []string
				for _, s := range shapes {
					if s.Op == display.OpLabel && slices.Contains([]string{"proposer", "acceptor", "learner"}, s.Text) {
						got = append(got, s.Text)
					}
				}
				if strings.Join(got, " ") != want {
					t.Errorf("width %v, detail %d: the roles are %q, want %q", width, detail, got, want)
				}
			}
		}
	}
}

func TestBandsNameFewLinksAndCountMany(t *testing.T) {
	const halfConnected = "4>1 1>4 4>3 3>4 4>5 5>4 5>1 1>5 5>2 2>5"
	for cuts, want := range map[string]string{
		"2>1":                  "The link from N2 to N1 is",
		"2>1 1>2":              "The link between N1 and N2 is",
		"1>2 1>3 2>1":          "The links N1–N2 and N1→N3 are",
		halfConnected:          "The links N1–N4, N3–N4, N4–N5, N1–N5 and N2–N5 are",
		halfConnected + " 1>2": "6 links are",
	} {
		script := "nodes 5\nat 10ms timeout n3\n"
		for _, action := range []string{"at 120ms cut", "at 130ms heal"} {
			for cut := range strings.FieldsSeq(cuts) {
				script += action + " n" + strings.Replace(cut, ">", " > n", 1) + "\n"
			}
		}

		scene := sceneAt(t, script, 140*ms)
		shapes, _ := drawStill(flow.Still{Detail: flow.Rounds}, 1200, 4000, scene)
		shown := map[string]string{"the flow": textOf(shapes)}
		for name, at := range map[string]view.Cursor{"the past feed": scene.Cursor, "the coming feed": {}} {
			for _, line := range narrate.Feed(scene.Run, at, narrate.FeedQuery{LinesBefore: 100, LinesAfter: 100}) {
				shown[name] += line.Text
			}
		}
		for name, text := range shown {
			if !strings.Contains(text, want+" cut") || !strings.Contains(text, want+" healed") {
				t.Errorf("%s: %s lacks %q: %s", cuts, name, want, text)
			}
		}
	}
}
