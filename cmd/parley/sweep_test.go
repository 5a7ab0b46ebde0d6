package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/consensus/sim/replay"
)

func TestSweep(t *testing.T) {
	const text = "vary size (Nodes): 3, 5\nseeds 500\nmeasure leaderless from 1s\nuntil elected\nnodes {size}\nat 1s crash leader\n"
	csv, svg := filepath.Join(t.TempDir(), "runs.csv"), filepath.Join(t.TempDir(), "plot.svg")
	r := parley(text, "sweep", "-seeds", "4", "-csv", csv, "-svg", svg, "-")
	runs, _ := os.ReadFile(csv)
	golden(t, "sweep.txt", r.stdout+r.stderr+string(runs))
	if picture, _ := os.ReadFile(svg); !strings.Contains(string(picture), "Each curve is the cumulative distribution of 4 runs") {
		t.Errorf("the plot is %s", picture)
	}
	if linked := parley("", "sweep", "-seeds", "4", "https://parley.example/experiments#"+replay.TextCode(text)); linked != r {
		t.Errorf("the link gives %v, and the file %v", linked, r)
	}
	if r := parley(text+"at 2s crash n4", "sweep", "-"); r.status != statusUsage || !strings.HasPrefix(r.stderr, "standard input:7: ") {
		t.Errorf("a mistake gives %v", r)
	}
}

func TestSweepAsTyped(t *testing.T) {
	const text = "# Two rates.\nvary rate: 5, 1,002\nseeds 1\nmeasure throughput\nclients 1\npace {rate}/s\nfor 1s\n"
	spaced := strings.Replace(text, "1,002", "1, 002", 1)
	want := parley(spaced, "sweep", "-")
	for _, change := range [][2]string{{"\n", "\r"}, {"\n", "\r\n"}, {" ", "\t"}, {" ", "\u00a0"}} {
		if got := parley(strings.ReplaceAll(spaced, change[0], change[1]), "sweep", "-"); got != want || got.status != 0 {
			t.Errorf("with %q: got %v, want %v", change[1], got, want)
		}
	}
	if got := parley("", "sweep", "https://parley.example/experiments#"+replay.TextCode(text)); got != want {
		t.Errorf("a link with a comma between digits gives %v, want %v", got, want)
	}

	for _, c := range []struct{ text, seeds, want string }{
		{text, "1", "comma inside a number"},
		{spaced + "seeds 1,000", "1", "comma inside a number"},
		{spaced + "seeds 1000000000", "1", "1 to 2000000"},
		{spaced, "1000000000", "-seeds must be 1 to 2000000"},
	} {
		if r := parley(c.text, "sweep", "-seeds", c.seeds, "-"); r.status != statusUsage || !strings.Contains(r.stderr, c.want) {
			t.Errorf("%q with %s seeds: got %v, want %q", c.text, c.seeds, r, c.want)
		}
	}
}
