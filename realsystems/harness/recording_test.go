package harness

import "testing"

func TestDifference(t *testing.T) {
	run := func(first, second string) []Row { return []Row{{"kill", first}, {"heal", second}} }
	r := Recording{Row{"step", "leader"}, [][]Row{run("N1", "N2"), run("N3", "N4")}}
	for _, rows := range r.Runs {
		if got := r.Difference(rows); got != "" {
			t.Errorf("a recorded run: %s", got)
		}
	}
	if got, want := r.Difference(run("N3", "N2")), `step 2 (heal), leader: got "N2", want "N4"`; got != want {
		t.Errorf("a mixture of two runs: got %q, want %q", got, want)
	}
}
