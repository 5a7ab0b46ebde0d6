package scenario

import (
	"os"
	"path/filepath"
	"testing"

	"parley/consensus"
	"parley/internal/stray"
)

func TestEdit(t *testing.T) {
	const (
		ownSetup = "nodes 3\noption heartbeat 20ms\nstored n1 00\n"
		portable = "at 1s mark Down\nat 1s crash n3\nat 1s timeout n2\nat 1s request c1: get n9\nat 1s manual\nat 1s deliver-all\n"
		lie      = "at 2s lie n2 silent\n"
		specific = "at 3s timeout n2 2\nat 3s drop 7\nat 3s copy 7\nat 3s hold 7 1ms\nat 3s lie 7\nat 3s deliver 7\nat 3s retry c1\n" +
			"at 3s off a\nat 3s on a\nat 3s option heartbeat 30ms\nat 3s add n4\nat 3s operator: add-voter n4\n" +
			"at 4s cut n1 > n4\nat 4s timeout n4\nat 4s partition n1 | n4\n"
	)
	for name, c := range map[string]struct {
		script, want string
		change       func(*Script)
	}{
		"another algorithm": {
			"engine raft epoch 1 world 1\noff a\n" + ownSetup + portable + lie + specific, "engine synod\nnodes 3\n" + portable + lie,
			func(s *Script) { s.ConvertTo("synod") },
		},
		"a plugin": {
			portable + lie, "engine " + PluginAlgorithm(7) + "\n" + portable,
			func(s *Script) { s.ConvertTo(PluginAlgorithm(7)) },
		},
		"other rules": {
			ownSetup + "off a\nat 1s mark Hi\nat 1s on a\nat 2s drop 7\nat 3s off c\n", ownSetup + "off b\nat 2s drop 7\n",
			func(s *Script) { s.SetRulesOff([]string{"b"}) },
		},
		"earlier actions": {
			portable + "at 1.000000001s mark Up\n" + lie, portable + "at 1s crash n1\nat 1s wipe n2\n" + lie,
			func(s *Script) { s.Insert(consensus.Second, Action{Kind: Crash, Node: 1}, Action{Kind: Wipe, Node: 2}) },
		},
	} {
		want, err := ParseCanonical(c.want)
		if got := Edit(c.script, c.change); err != nil || got != want.String() {
			t.Errorf("%s: got\n%swant\n%s%v", name, got, want, err)
		}
	}
}

func TestEditKeepsWhatItCannotResolve(t *testing.T) {
	const deferred, invalid = "preset etcd\nlog n1: 1 | 2\n", "at 1s crash n9\n"
	setup := Defaults()
	for script, want := range map[string]string{deferred + "at 1s crash n1\n": deferred + setup.Text(), invalid: invalid} {
		if got := Edit(script, func(s *Script) { s.CutAfter(0) }); got != want {
			t.Errorf("got\n%swant\n%s", got, want)
		}
	}
}

// The page edits the runs of lessons, and has no catalog.
func TestLessonsCanBeEdited(t *testing.T) {
	files, _ := stray.Glob("../../../content/lessons/*/*.txt")
	scripts := 0
	for _, file := range files {
		if name := filepath.Base(file); name == "lesson.txt" || name == "en.txt" || name == "zh.txt" {
			continue
		}
		text, err := os.ReadFile(file)
		if err == nil {
			err = (&parser{defersLines: true}).parseLines(string(text))
		}
		if scripts++; err != nil {
			t.Errorf("%s: %v", file, err)
		}
	}
	if scripts == 0 {
		t.Error("found no lessons")
	}
}
