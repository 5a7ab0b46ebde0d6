package rerun_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
)

func parse(t *testing.T, text string) scenario.Script {
	t.Helper()
	s, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func config(t *testing.T, s *scenario.Script) sim.Config {
	t.Helper()
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func record(t *testing.T, text string, end consensus.Time) replay.Recording {
	t.Helper()
	s := parse(t, text)
	r, err := rerun.Record(s, config(t, &s), end, 0)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func verify(t *testing.T, r *replay.Recording) rerun.Verdict {
	t.Helper()
	check, err := rerun.New(r, config(t, &r.Script), 0)
	if err != nil {
		t.Fatal(err)
	}
	return check.Run(2 * rerun.EventsMax)
}

const story = `nodes 5
seed 3
clients 2
at 400ms request c1: set x 3
at 500ms crash n1
at 500ms mark N1 is gone
at 600ms partition n1 n2 | n3 n4 n5
at 600ms crash n1
at 900ms heal all
at 1s restart n1
at 1500ms mark the end
at 1500ms crash n2
at 3s crash n3
`

// A recording ends at the given time, and gives the same run again from each of its forms.
func TestRecordAndVerify(t *testing.T) {
	r := record(t, story, 2*consensus.Second)
	if len(r.Script.Actions) != 7 || len(r.Checks) != 7 || len(r.Script.Markers) != 2 || r.KnownDigits != replay.DigestDigits {
		t.Fatalf("%d actions, %d checks, %d markers, %d known", len(r.Script.Actions), len(r.Checks), len(r.Script.Markers), r.KnownDigits)
	}
	// The obvious way: the whole trace, cut where the actions are.
	w, err := sim.New(config(t, &r.Script))
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(r.Script.Actions); err != nil {
		t.Fatal(err)
	}
	for i, a := range r.Script.Actions {
		if i+1 < len(r.Script.Actions) && r.Script.Actions[i+1].At == a.At || a.Kind == scenario.Restart {
			continue // something follows at the same moment
		}
		c := w.Clone()
		c.RunUntil(a.At, 0)
		if c.Digest() != r.Checks[i] {
			t.Errorf("action %d: digest %s, want %s", i+1, r.Checks[i], c.Digest())
		}
	}
	w.RunUntil(r.End, 0)
	if w.Digest() != r.Digest {
		t.Errorf("the digest is %s, want %s", r.Digest, w.Digest())
	}

	code, err := r.Link()
	if err != nil {
		t.Fatal(err)
	}
	linked, err := replay.ReadLink(code)
	if err != nil {
		t.Fatal(err)
	}
	read, recorded, err := replay.ReadTextFor(r.Text(), catalog.Known())
	if err != nil || !recorded {
		t.Fatal(err)
	}
	for _, r := range []replay.Recording{r, linked, read} {
		v := verify(t, &r)
		if v.State != rerun.Equal || v.At != r.End || v.SameUntil != r.End || v.EventCount != w.EventCount() {
			t.Errorf("%+v", v)
		}
		if want := "the run is the same as the recorded one"; !strings.HasPrefix(v.Sentence(), want) {
			t.Errorf("it says %s", v.Sentence())
		}
	}
}

// Running in pieces of any size gives the same verdict, and no piece is longer than asked for.
func TestPieces(t *testing.T) {
	r := record(t, story, 2*consensus.Second)
	whole := verify(t, &r)
	for _, events := range []int{1, 7, 1000} {
		k, err := rerun.New(&r, config(t, &r.Script), 0)
		if err != nil {
			t.Fatal(err)
		}
		last := 0
		for k.Run(0).State == rerun.Running {
			v := k.Run(events)
			if v.EventCount > last+events+200 { // a step is done as a whole
				t.Fatalf("pieces of %d: %d events at once", events, v.EventCount-last)
			}
			last = v.EventCount
		}
		if k.Run(0) != whole || k.Run(10) != whole {
			t.Errorf("pieces of %d: %+v, want %+v", events, k.Run(0), whole)
		}
	}
}

// Each difference is found at the right action.
func TestWhatDiffers(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*replay.Recording)
		action int
		at     consensus.Time
		isTrue consensus.Time
	}{
		{"the seed", func(r *replay.Recording) { r.Script.Setup.Seed++ }, 1, 400_000_000, 0},
		{"a dial", func(r *replay.Recording) { r.Script.Setup.Parameters[scenario.Jitter]++ }, 1, 400_000_000, 0},
		{"a node of an action", func(r *replay.Recording) { r.Script.Actions[2].Groups[0] = consensus.SetOf(1) }, 3, 600_000_000, 500_000_000},
		{"a command", func(r *replay.Recording) { r.Script.Actions[0].Text = "set x 44" }, 1, 400_000_000, 0},
		{"a moment", func(r *replay.Recording) { r.Script.Actions[4].At++ }, 5, 900_000_001, 600_000_000},
		{"a check", func(r *replay.Recording) { r.Checks[4] ^= 1 }, 5, 900_000_000, 600_000_000},
		{"the digest", func(r *replay.Recording) { r.Digest ^= 1 }, 0, 2_000_000_000, 1_500_000_000},
		{"the end", func(r *replay.Recording) { r.End += consensus.Second }, 0, 3_000_000_000, 1_500_000_000},
	} {
		r := record(t, story, 2*consensus.Second)
		c.change(&r)
		v := verify(t, &r)
		if v.State != rerun.Differs || v.ActionNumber != c.action || v.At != c.at || v.SameUntil != c.isTrue {
			t.Errorf("%s: %+v", c.name, v)
		}
		want := "from action " + string(rune('0'+c.action)) + " on (t = " + scenario.FormatSpan(c.at) + ")"
		if c.action == 0 {
			want = "after " + scenario.FormatSpan(c.isTrue)
		}
		if !strings.Contains(v.Sentence(), want) {
			t.Errorf("%s: it says %q, want %q", c.name, v.Sentence(), want)
		}
	}
}

// A short link for a run with a billion events is stopped.
func TestBillions(t *testing.T) {
	s := parse(t, "nodes 9\nclients 32\npace 100000/s\nlatency 0s jitter 0s disk 0s\n")
	r := replay.Recording{Epochs: config(t, &s).Epochs(), Script: s, End: scenario.RunMax, KnownDigits: 16}
	const bound = 200_000
	check, err := rerun.New(&r, config(t, &s), bound)
	if err != nil {
		t.Fatal(err)
	}
	if v := check.Run(rerun.EventsMax); v.State != rerun.Stopped || v.At >= r.End || v.EventCount < bound || v.EventCount > bound+1000 || !strings.Contains(v.Sentence(), "the recording is too large") {
		t.Errorf("%+v: %s", v, v.Sentence())
	}
	_, err = rerun.Record(s, config(t, &s), scenario.RunMax, bound)
	if err == nil || !strings.Contains(err.Error(), "too large for a recording") {
		t.Errorf("recorded: %v", err)
	}
}

// Every step of a World adds an event. Otherwise a limit for events would not limit the run.
func TestEveryStepIsAnEvent(t *testing.T) {
	for _, text := range []string{story, "nodes 1\nclients 3\npace 100000/s\nat 0s crash n1\n", "engine multipaxos\nclients 3\npace 1000/s\n", "engine synod\nat 0s timeout n1\n"} {
		s := parse(t, text)
		w, err := sim.New(config(t, &s))
		if err != nil {
			t.Fatal(err)
		}
		if err := w.Schedule(s.Actions); err != nil {
			t.Fatal(err)
		}
		quiet := 0
		for range 20_000 {
			before := w.EventCount()
			if !w.StepUntil(10 * consensus.Second) {
				break
			}
			if w.EventCount() == before {
				quiet++
			}
		}
		if quiet > w.EventCount()/10 {
			t.Errorf("%d steps without one of %d events\n%s", quiet, w.EventCount(), text)
		}
	}
}

// Only what people write is refused at its line, because a stored room may hold such a script.
func TestAnActionThatALimitPreventsIsNotRecorded(t *testing.T) {
	s := parse(t, "nodes 1\nat 1s crash n1\nat 1h restart n1\n")
	if _, err := rerun.Record(s, config(t, &s), s.End(), 0); err == nil || !strings.Contains(err.Error(), `its limit before "at 3600s restart n1"`) {
		t.Errorf("recorded: %v", err)
	}
}
