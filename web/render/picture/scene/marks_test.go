package scene

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/texts"
)

var phoneAndLaptop = [][2]float64{{390, 278}, {390, 365}, {941, 546}}

// drawStill draws a stage, or the logs.
func drawStill(name string, run *view.Run, at consensus.Time, size [2]float64) []display.Shape {
	s := Still(run, run.CursorAt(at))
	if run.Protocol.Store == spec.StoreBlocks { // An outline has no values, and would hide the messages that do.
		s.FlowDetail = "messages"
	}
	if scenario.IsStage(name) {
		name, s.Stage = "ring", scenario.Stage(name)
	}
	return Draw(name, s, size[0], size[1]).Shapes
}

func TestABallotShowsItsProposer(t *testing.T) {
	const duel = "\nnodes 3\nclients 2\nat 1ms request c1 via n1: set x 1\nat 1ms request c2 via n3: set x 2\nat 11ms timeout n1\nat 11ms timeout n3\n"
	const at = 16 * consensus.Millisecond
	for _, a := range catalog.Algorithms() {
		if a.Protocol.TermFormat != spec.TermBallot {
			continue
		}
		run := scenetest.Simulate(t, scenetest.SteadyNetwork+"engine "+a.Protocol.Name+duel, at)
		for _, lang := range []string{"en", "zh"} {
			run.SetLanguage(texts.For(lang))
			bare := regexp.MustCompile(run.TermWord() + ` \d+($|[ …]|\.N?…)`)
			inDisc := regexp.MustCompile(`^(` + run.TermWord() + ` )?\d\.N3$`)
			for _, name := range []string{"ring", "rows", "flow", "spans", "node3", "logs"} {
				for _, size := range phoneAndLaptop {
					isInDisc := false
					for label := range scenetest.LabelsOf(drawStill(name, run, at, size)) {
						isInDisc = isInDisc || inDisc.MatchString(label)
						if bare.MatchString(label) {
							t.Errorf("%s, %s at %v: %q lacks the proposer", a.Protocol.Name, name, size, label)
						}
					}
					if name == "ring" && !isInDisc {
						t.Errorf("%s, %s, at %v: N3 does not show its ballot", a.Protocol.Name, lang, size)
					}
				}
			}
		}
	}
}

// solidLabels returns the labels that stand on a box in a full hue. Messages and nodes, which are round, do not count.
func solidLabels(shapes []display.Shape) (labels []string) {
	var hues []display.RGBA
	for hue := 1; hue <= view.RedHue; hue++ {
		fill, _ := display.PageTheme(false).ColorsOfHue(hue)
		hues = append(hues, fill)
	}
	var solid display.Box
	for _, s := range shapes {
		switch o := s.Operands; {
		case s.Op == display.OpRect && slices.Contains(hues, s.Style.Fill) && o[4] < o[3]/2:
			solid = display.Box{X: o[0], Y: o[1], W: o[2], H: o[3]}
		case s.Op == display.OpLabel && solid.DistanceTo(display.Pt(o[0], o[1])) == 0:
			labels = append(labels, s.Text)
		}
	}
	return labels
}

func TestSampledSolidMeansDecided(t *testing.T) {
	const end, step = 300 * consensus.Millisecond, 5 * consensus.Millisecond
	const write = "\nat 50ms request c1 via n1: set x red\n"
	for script, pictures := range map[string]string{
		"synod\nat 1ms request c1 via n1: propose 1 red\n": "ring flow spans node1 logs",
		"multipaxos\nat 1ms timeout n1" + write:            "ring flow spans node1 logs",
		"raft\nat 1ms timeout n1" + write:                  "ring flow node1 logs",
		"tendermint" + write:                               "ring flow chain node1 logs",
	} {
		run := scenetest.Simulate(t, scenetest.SteadyNetwork+"clients 1\nengine "+script, end)
		decisions := run.Index.Decisions
		decidedAt := run.Event(int(decisions[len(decisions)-1].Event)).T
		for name := range strings.FieldsSeq(pictures) {
			becomesSolid := false
			for at := step; at < end; at += step {
				for _, size := range tier.Sample(phoneAndLaptop[2:], phoneAndLaptop) {
					for _, label := range solidLabels(drawStill(name, run, at, size)) {
						isValue := strings.HasSuffix(label, "red") || strings.Contains(label, "red ")
						becomesSolid = becomesSolid || isValue
						if isValue && at < decidedAt || label == "promised" {
							t.Fatalf("%s, %s at %v: %q is solid at %v, but not decided", run.Protocol.Name, name, size, label, at)
						}
					}
				}
			}
			// On the ring, a command that is applied moves into the node's data.
			if !becomesSolid && (name != "ring" || run.HidesSlots()) {
				t.Errorf("%s, %s: the decided value is never solid", run.Protocol.Name, name)
			}
		}
	}
}
