package narrate_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
)

const quorumSetup = "engine quorum\nnodes 3\nclients 2\nseed 1\nlatency 10ms jitter 0s disk 1ms\n"

func TestCoordinatorHeadlinesAndTallies(t *testing.T) {
	const write = "at 0s request c1 via n1: set x 1\n"
	for _, c := range []struct {
		script string
		at     consensus.Time
		want   string
	}{
		{"", 0, "Nothing has been written yet: any node can coordinate a request."},
		{write, 15 * ms, "N1 writes with timestamp 10.N1, and waits for acks. | x = 1: 1 ack, 2 needed"},
		{"option read-level all\nat 0s request c1 via n2: get x\n", 15 * ms, "N2 coordinates a request, and waits for replies. | 1 reply, 3 needed"},
		{"at 0s cut n1 > n3\n" + write, 50 * ms, "The last write, “x = 1”, is on 2 of 3 replicas. | x = 1 is on 2 of 3 nodes"},
		{"at 0s clock n1 offset 1s drift 0ppm\n" + write + "at 50ms request c2 via n2: set x 2\n", 100 * ms, "C2’s acknowledged “set x 2” is lost."},
		{"option write-level all\nat 1ms crash n1\n", 5 * ms, "No write can finish: it needs 3 replicas, but a node reaches at most 2."},
		{"option read-level all\nat 1ms partition n1\n", 5 * ms, "No read can finish: it needs 3 replicas, but a node reaches at most 2."},
		{"at 1ms crash n1\nat 1ms crash n2\n", 5 * ms, "No request can finish: R is 2 and W is 2, but a node reaches at most 1."},
		{"at 0s request c1: cas x 1 2\n", 30 * ms, "“cas x 1 2” was refused: it takes consensus. Try CASPaxos."},
		{"at 0s request c1: delete x\n", 30 * ms, "“delete x” was refused. Turn on “Tombstones” in Settings."},
	} {
		r := viewtest.Open(t, quorumSetup+c.script).Until(c.at)
		at := r.Run.CursorAt(c.at)
		got := narrate.Headline(r.Run, at)
		for _, q := range shape.Tallies(&view.Scene{Run: r.Run, Cursor: at}, r.Run.State(at.Events), strings.TrimSpace) {
			got += " | " + q.Text
		}
		if got = viewtest.Plain(got); got != c.want {
			t.Errorf("%sat %v:\n got %q\nwant %q", c.script, c.at, got, c.want)
		}
	}
}

func TestHeadlinesTellRefusalsAndHints(t *testing.T) {
	const (
		write   = "at 3010ms request c1 via n1: set x b\n"
		healed  = "at 100ms partition n1\nat 3001ms heal all\n" + write
		alone   = "at 100ms crash n2\nat 100ms crash n3\n" + write
		hinted  = "at 100ms crash n3\n" + write
		refused = "N1 refused C1’s request as Unavailable: too few replicas seemed up."
	)
	for _, c := range []struct {
		script string
		at     consensus.Time
		want   string
	}{
		{healed, 3025 * ms, refused},
		{healed, 4000 * ms, refused},
		{"at 100ms partition n1\nat 3s manual\nat 3001ms heal all\n" + write, 4000 * ms, refused},
		{alone, 3050 * ms, refused},
		{alone + "at 4s restart n2\n", 5000 * ms, "Nothing has been written yet: any node can coordinate a request."},
		{healed + "at 4s request c1 via n1: set x c\n", 5000 * ms, "The last write, “x = c”, is on 3 of 3 replicas."},
		{hinted, 4000 * ms, "N1 keeps “set x b” as a hint until N3 acknowledges it."},
		{hinted + "at 4s request c1 via n1: delete x\n", 5000 * ms, "N1 keeps “delete x” as a hint until N3 acknowledges it."},
		{hinted + "at 4s request c2 via n2: set y c\n", 5000 * ms, "2 hints for N3 are waiting on N1 and N2."},
		{hinted + "at 4s restart n3\n", 6000 * ms, "“set x b” has reached N3, so N1 has deleted its hint."},
		{hinted + "at 4s restart n3\nat 6s crash n2\n", 6100 * ms, "No node is coordinating a request."},
	} {
		r := viewtest.Open(t, quorumSetup+"preset cassandra\n"+c.script).Until(c.at)
		if got := viewtest.Plain(narrate.Headline(r.Run, r.Run.CursorAt(c.at))); got != c.want {
			t.Errorf("%sat %v:\n got %q\nwant %q", c.script, c.at, got, c.want)
		}
	}
}

func TestAnomalyHeadlines(t *testing.T) {
	const (
		missed  = "preset abd\nat 0s cut n1 > n3\nat 0s request c1 via n1: set x 1\n"
		read    = "at 200ms request c2 via n3: get x\n"
		relaxed = "option read-level one\n" + missed + read
	)
	for _, c := range []struct{ script, want string }{
		{relaxed, "C2 got a stale “no such key” for “get x”. These settings allow that."},
		{"at 0s request c1 via n1: set x 1\nat 100ms lie n3 invent\n" + read, "C2 got a wrong response: “red” for “get x”."},
		{
			"at 0s clock n1 offset 1s drift 0ppm\nat 0s request c1 via n1: set x 1\nat 100ms request c1 via n2: set x 2\n" + read,
			"C2 got “1”: “set x 2” was lost earlier. These settings allow that.",
		},
		{relaxed + "at 250ms request c1 via n2: set x 2\n", "The last write, “x = 2”, is on 3 of 3 replicas."},
		{missed + "at 100ms crash n2\nat 110ms wipe n2\nat 120ms restart n2\n" + read, "C2 got a wrong response: “no such key” for “get x”."},
	} {
		r := viewtest.Open(t, quorumSetup+c.script).Until(350 * ms)
		r.Run.CheckResponses(r.World.MachineType())
		if got := viewtest.Plain(narrate.Headline(r.Run, r.End())); got != c.want {
			t.Errorf("%s got %q\nwant %q", c.script, got, c.want)
		}
	}
}

func TestUnmetConditionsAreNamed(t *testing.T) {
	for options, want := range map[string]string{
		"":           "“Ask for timestamps first” is off",
		"preset abd": "[]",
		"preset abd\noption read-level all\noption write-level one": "[]",
		"preset abd\noption read-repair off":                        "“Blocking read repair” is off",
		"preset abd\noption write-level one":                        "R + W ≤ N",
		"preset abd\noption read-level one\noption write-level all": "R is less than a majority",
	} {
		r := viewtest.Open(t, quorumSetup+options).Until(ms)
		if got := fmt.Sprint(narrate.LostGuarantees(r.Run, r.End())); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", options, got, want)
		}
	}
}

func TestSampledCoordinatorsAreNotToldAsConsensus(t *testing.T) {
	foreign := regexp.MustCompile(`(?i).{0,40}(‹|vote|elect|commit|leader|ballot|promis|propos|accept|chosen|agreed|\blog\b).{0,40}`)
	r := viewtest.Open(t, quorumSetup+"pace 30/s loss 20%\nat 0s clock n1 offset 1s drift 0ppm\nat 300ms crash n1\n"+
		"at 400ms partition n2\nat 900ms restart n1\nat 900ms heal all\nat 1s option ask-first on\n").Until(2000 * ms)
	seen := map[string]bool{}
	for i := 0; i < r.Run.Len(); i += tier.Sample(5, 1) {
		at := r.Run.CursorAfter(i + 1)
		text := fmt.Sprintln(narrate.Sentence(r.Run, i), narrate.Headline(r.Run, at), inspect.Pick(r.Run, at, view.Pick{Node: 2}, nil),
			narrate.WaitsFor(r.Run, at, view.Pick{Node: 2}))
		for _, match := range foreign.FindAllStringSubmatch(text, -1) {
			if !seen[match[1]] {
				seen[match[1]] = true
				t.Errorf("event %d: %q", i, match[0])
			}
		}
	}
}
