package course_test

import (
	"math"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/components/panels"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// A hint returns to the start of its task. If that is paused, waiting won't bring anything into view.
func TestAPausedTaskShowsWhatItsHintsName(t *testing.T) {
	forTasks(t, nil, func(s *student) {
		if !s.step.StartsPaused {
			return
		}
		for range s.step.Text.Hints {
			s.Acted(s.l.ShowHint)
		}
		s.wait(5 * second)
		hints := strings.Join(s.step.Text.Hints, " ")

		// The last hint spells out the solution. Its later moves may be about messages that don't exist yet.
		line, _ := lesson.ResolveSolutionLine(s.step.Solution[0].Text, 0)
		move, err := scenario.ParseAction(line, &s.Side().Run.Setup)
		if err != nil {
			s.T.Fatal(err)
		}
		if move.NamesNextMessage() && !s.listsMessage(move) {
			s.T.Errorf("the list of waiting messages offers nothing for %q", line)
		}

		for _, isPhone := range []bool{true, false} {
			part := lessonStage(s.Fold, lesson.Do, isPhone)[0]
			for _, name := range regexp.MustCompile(`\b[NC]\d\b|Alice|Bob`).FindAllString(hints, -1) {
				if !s.showsName(part, name) {
					s.T.Errorf("%v does not show %s", part, name)
				}
			}
			if move.Message != 0 && !s.showsMessage(part, move.Message) {
				s.T.Errorf("%v hides message %d", part, move.Message)
			}
		}

		controls := s.controlLabels()
		for _, quoted := range regexp.MustCompile(`“(.*?)”`).FindAllStringSubmatch(hints, -1) {
			if !slices.Contains(controls, quoted[1]) {
				s.T.Errorf("%s is not among %q", quoted[0], controls)
			}
		}
	})
}

// listsMessage reports whether the list of manual delivery has the message that a move is about.
func (s *student) listsMessage(move scenario.Action) bool {
	route := regexp.MustCompile(move.Node.String() + ".*" + move.Peer.String())
	return slices.ContainsFunc(s.Screen().Moves.Messages, func(row panels.WaitingRow) bool {
		return route.MatchString(row.Route) && strings.HasPrefix(row.Label, move.Text)
	})
}

// showsName reports whether a node or client has its name on the stage.
func (s *student) showsName(part stagePart, name string) bool {
	surface := labelBox{right: part.w, bottom: part.h}
	return slices.ContainsFunc(scene.Draw(part.name, s.Scene(s.Side()), part.w, part.h).Shapes, func(o display.Shape) bool {
		return o.Text == name && o.Alpha > 0 && !boxOf(o).within(surface).isEmpty()
	})
}

// showsMessage reports whether the ring has a mark or pill that selects a message, and is clear of all nodes and clients,
// and of their labels.
func (s *student) showsMessage(part stagePart, id uint32) bool {
	shown := s.Scene(s.Side())
	var ring cluster.Picture
	var marks, obstacles []display.Shape
	depth := 0 // messages are in no group
	for _, o := range scene.Draw(part.name, shown, part.w, part.h).Shapes {
		switch {
		case o.Op == display.OpGroup:
			depth++
		case o.Op == display.OpUngroup:
			depth--
		case o.Op != display.OpCircle && o.Op != display.OpRect, o.Style.Fill&0xff < 0x80:
		case depth > 0:
			obstacles = append(obstacles, o)
		default:
			marks = append(marks, o)
		}
	}

	return slices.ContainsFunc(marks, func(mark display.Shape) bool {
		core, radius := coreOf(mark)
		isCovered := slices.ContainsFunc(obstacles, func(o display.Shape) bool {
			other, otherRadius := coreOf(o)
			dx := max(0, core.X-other.X-other.W, other.X-core.X-core.W)
			dy := max(0, core.Y-other.Y-other.H, other.Y-core.Y-core.H)
			return math.Hypot(dx, dy) < radius+otherRadius
		})
		return !isCovered && ring.Pick(core.Center(), 0, part.w, part.h, &shown).Message == id
	})
}

// coreOf describes a circle or a rounded rectangle as the points within a radius of a box.
func coreOf(s display.Shape) (core display.Box, radius float64) {
	o := s.Operands
	if s.Op == display.OpCircle {
		return display.Box{X: o[0], Y: o[1]}, o[2]
	}
	return display.Box{X: o[0], Y: o[1], W: o[2], H: o[3]}.Grown(-o[4]), o[4]
}

// controlLabels returns the labels of the rules and buttons that are on the screen, or one tap away.
func (s *student) controlLabels() (labels []string) {
	for _, rule := range s.Screen().Rules {
		labels = append(labels, rule.Name)
	}
	if acts := s.Screen().Acts; acts.TaskButtons == "" || strings.Contains(acts.TaskButtons, "heal") {
		labels = append(labels, texts.Get("acts.heal"))
	}

	state := s.Side().State()
	var picks []view.Pick
	if exists, _ := s.Side().Run.HasService(state); exists {
		picks = append(picks, view.Pick{Node: consensus.Service})
	}
	for _, n := range state.Nodes {
		picks = append(picks, view.Pick{Node: n.ID})
	}
	for i := range state.Clients {
		picks = append(picks, view.Pick{Node: consensus.Client(i + 1)})
	}
	for _, m := range state.Messages {
		picks = append(picks, view.Pick{Message: m.ID})
	}

	for _, pick := range picks {
		pick.T = -1
		s.Acted(func() { s.Selection.Choose(pick, 0, 0) })
		for _, b := range s.Screen().Popover.Buttons {
			labels = append(labels, b.Label)
		}
	}
	return labels
}
