package presenter_test

import (
	"regexp"
	"testing"

	"parley/consensus"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

// Below a timeline, the stage is wide and low.
func TestALowStageKeepsItsLabelsApart(t *testing.T) {
	for _, c := range []struct{ script, labels string }{
		{"engine kafka\nat 1s crash n4", `^(in sync|\d+|m\d+|leader .*)$`},
		{"engine kafka\nat 1s crash n2", `^(in sync|\d+|m\d+|leader .*)$`},
		{"engine redis\nat 1s crash n4", `^(voted|primary:|2 of 3 votes) `},
	} {
		run := scenetest.Simulate(t, "clients 2\npace 5/s\n"+c.script, 3*consensus.Second)
		s, isChecked := scenetest.SceneAt(run, 2900*consensus.Millisecond), regexp.MustCompile(c.labels)
		for h := 130.; h < 240; h += 7 {
			var texts []string
			var boxes []display.Box
			for _, shape := range scenetest.Shapes(t, new(cluster.Picture), 882, h, s) {
				if shape.Op != display.OpLabel || !isChecked.MatchString(shape.Text) {
					continue
				}

				size := float64(shape.Style.FontSize)
				width := display.TextWidth(shape.Text, size, shape.Style.Mono)
				b := display.Box{X: shape.Operands[0] - [...]float64{0, width / 2, width}[shape.Style.Align], Y: shape.Operands[1] - .8*size, W: width, H: size}
				for i, other := range boxes {
					if b.X < other.X+other.W && other.X < b.X+b.W && b.Y < other.Y+other.H && other.Y < b.Y+b.H {
						t.Errorf("%q, %v px: %q is printed over %q", c.script, h, shape.Text, texts[i])
					}
				}
				texts, boxes = append(texts, shape.Text), append(boxes, b)
			}
			if len(texts) < 4 {
				t.Errorf("%q, %v px: the only labels are %q", c.script, h, texts)
			}

			if d := new(cluster.Picture).Prepare(nil, 882, h, &s); d.Nodes[0].Y < d.NodeRadius+cluster.ArcGap+1.5 {
				t.Errorf("%q, %v px: the arc of N1 is clipped", c.script, h)
			}
		}
	}
}
