package rerun_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// editedEngine is an engine of a later version, which changes the effects of each step.
type editedEngine struct {
	consensus.Engine
	edit func(out *consensus.Effects)
}

func (e editedEngine) Step(in *consensus.Input, out *consensus.Effects) {
	e.Engine.Step(in, out)
	e.edit(out)
}

func (e editedEngine) Clone() consensus.Engine { return editedEngine{e.Engine.Clone(), e.edit} }

// digestWith returns the digest of a script whose engines are edited.
func digestWith(t *testing.T, s scenario.Script, edit func(out *consensus.Effects)) trace.Digest {
	t.Helper()
	c := config(t, &s)
	newEngine := c.Algorithm.New
	c.Algorithm.New = func(c consensus.Config) consensus.Engine { return editedEngine{newEngine(c), edit} }

	r, err := rerun.Record(s, c, s.Duration, 0)
	if err != nil {
		t.Fatal(err)
	}
	return r.Digest
}

func isExplanation(n consensus.Note) bool { return n.Kind == consensus.NoteRule }

func TestTheDigestFollowsBehaviorAndNotExplanations(t *testing.T) {
	edits := []struct {
		name       string
		isBehavior bool
		edit       func(out *consensus.Effects)
	}{
		{"dropping the outcomes", false, func(out *consensus.Effects) {
			out.Notes = slices.DeleteFunc(out.Notes, isExplanation)
		}},
		{"adding an outcome", false, func(out *consensus.Effects) {
			out.Fire(1, 0, consensus.None, 0)
		}},
		{"changing the numbers of outcomes", false, func(out *consensus.Effects) {
			if i := slices.IndexFunc(out.Notes, isExplanation); i >= 0 {
				out.Notes[i].A++
			}
		}},
		{"changing a message", true, func(out *consensus.Effects) {
			if len(out.Messages) > 0 {
				out.Messages[0].Data = append(slices.Clone(out.Messages[0].Data), 0)
			}
		}},
		{"changing a timer", true, func(out *consensus.Effects) {
			if i := slices.IndexFunc(out.Timers, func(c consensus.TimerChange) bool { return c.After > 0 }); i >= 0 {
				out.Timers[i].After++
			}
		}},
		{"changing the size of a write", true, func(out *consensus.Effects) {
			if len(out.Write) > 0 {
				out.Write = append(out.Write, 0)
			}
		}},
	}

	for _, p := range catalog.Known().Protocols {
		s := scenario.Script{Setup: scenario.Defaults(), Duration: 3 * consensus.Second}
		s.Setup.Engine = p.Name
		s.Setup.Nodes = max(5, p.NodesMin()+1)
		s.Setup.Parameters[scenario.Pace] = 5_000
		original := digestWith(t, s, func(*consensus.Effects) {})

		for _, e := range edits {
			if hasChanged := digestWith(t, s, e.edit) != original; hasChanged != e.isBehavior {
				t.Errorf("%s: %s changes the digest: %v, want %v", p.Name, e.name, hasChanged, e.isBehavior)
			}
		}
	}
}
