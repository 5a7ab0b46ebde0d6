package sweep_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/sweep"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
)

const ms = consensus.Millisecond

func parse(t *testing.T, text string) *sweep.Sweep {
	t.Helper()
	s, err := sweep.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// scriptOf returns the script in the link of a run.
func scriptOf(t *testing.T, s *sweep.Sweep, run int) scenario.Script {
	t.Helper()
	link, err := s.Link(run, 0)
	if err != nil {
		t.Fatal(err)
	}
	address, _ := replay.ParseAddress(link)
	recording, err := replay.ReadLink(address.Code)
	if err != nil {
		t.Fatal(err)
	}
	return recording.Script
}

func TestLinesBecomeScripts(t *testing.T) {
	s := parse(t, `vary size: 3, 5
		vary kind (Kind): plain, very lossy
		input rtt: 3ms from 1ms to 1s
		seeds 4
		measure elections
		let half: rtt / 2
		nodes {size}
		latency {half + 2 * (1ms - 250us)} jitter {0.5 ^ 2 * 1ms}
		when kind is very lossy: when size is 5: loss {1% * (rtt / 1ms)}
		regions 2 latency 9ms
		for 1s
		at 0s timeout n2
		at 100ms request c1: set leader follower1
		at 200ms cut leader > follower2
		at 500ms crash region2
		at {600ms + random * 100ms} restart leader`)
	if s.RunCount() != 16 || s.Cells[3].Values != [2]string{"5", "very lossy"} {
		t.Fatalf("%d runs in the cells %v", s.RunCount(), s.Cells)
	}
	script := scriptOf(t, s, s.RunNumber(3, 2))
	for _, want := range []string{
		"nodes 5", "seed 2", "latency 3ms jitter 250us loss 3%", "at 0s latency n1 > n2 9ms", "at 0s latency n4 > n5 9ms",
		"c1: set leader follower1", "at 200ms cut n2 > n3", "at 500ms crash n2\nat 500ms crash n4\n", "restart n2",
	} {
		if !strings.Contains(script.String(), want) {
			t.Errorf("there is no %q in\n%s", want, script)
		}
	}
	other := scriptOf(t, s, s.RunNumber(1, 3))
	if strings.Contains(script.String(), "n1 > n3 9ms") || other.Setup.Parameters[scenario.LossRate] != 0 {
		t.Errorf("a line counts where it should not:\n%s\n%s", script, other)
	}
	a, b := script.Actions[len(script.Actions)-1].At, other.Actions[len(other.Actions)-1].At
	if a == b || min(a, b) < 600*ms || max(a, b) > 700*ms {
		t.Errorf("the random moments of two seeds are %v and %v", a, b)
	}
}

// In this cluster each message needs 10 ms, so all values can be worked out by hand.
func TestMeasures(t *testing.T) {
	const cluster = `nodes 3
		latency 10ms jitter 0s disk 0s
		option election-timeout-min 5s
		option heartbeat 10s
		for 2s
		at 0s timeout n1
		at 100ms request c1 via n1: set x 1
		at 300ms request c1 via n2: set x 2
		at 500ms request c1 via n1: set x 3
		at 1s crash leader
		at 1.1s timeout n2
		at 1.1s timeout n3
		at 1.3s timeout n3
		at 1.9s request c1 via n1: set x 4
		measure `
	for measure, want := range map[string]sweep.Point{
		"leaderless":                          {Value: 340 * sweep.One, At: 1000 * ms},
		"leaderless from 1.2s":                {Value: 120 * sweep.One, At: 1200 * ms},
		"leaderless to 1.2s":                  {Value: sweep.Never, At: 1000 * ms},
		"elections":                           {Value: 2 * sweep.One, At: 20 * ms},
		"elections\nuntil elected":            {Value: sweep.One, At: 20 * ms},
		"split-votes":                         {Value: 0, At: 0},
		"split-votes from 1s":                 {Value: 100 * sweep.One, At: 1100 * ms},
		"commit":                              {Value: 30 * sweep.One, At: 500 * ms},
		"latency":                             {Value: 40 * sweep.One, At: 500 * ms},
		"tail":                                {Value: 60 * sweep.One, At: 300 * ms},
		"latency from 1s":                     {Value: sweep.Never, At: 1000 * ms},
		"outage to 600ms":                     {Value: 60 * sweep.One, At: 300 * ms},
		"outage":                              {Value: sweep.Never, At: 1900 * ms},
		"progress to 600ms":                   {Value: 100 * sweep.One, At: 300 * ms},
		"progress":                            {Value: 0, At: 1900 * ms},
		"answered":                            {Value: 75 * sweep.One, At: 1900 * ms},
		"throughput":                          {Value: 1.5 * sweep.One, At: 140 * ms},
		"messages from 90ms to 600ms":         {Value: 4 * sweep.One, At: 140 * ms},
		"messages from 1s":                    {Value: sweep.Never, At: 1000 * ms},
		"leaderless from 1.32s":               {Value: 0, At: 1320 * ms},
		"commit to 100ms":                     {Value: 30 * sweep.One, At: 100 * ms},
		"latency to 100ms":                    {Value: 40 * sweep.One, At: 100 * ms},
		"outage from 130ms to 150ms":          {Value: 10 * sweep.One, At: 130 * ms},
		"outage from 350ms to 730ms":          {Value: 40 * sweep.One, At: 500 * ms},
		"throughput from 20ms\nuntil elected": {Value: 2.307 * sweep.One, At: 140 * ms}, // 3 answers in 1.3 s
		"election-bytes to 1s":                {Value: int64(sweep.One * voteBytes(t, parse(t, cluster+"elections")))},
	} {
		points, err := parse(t, cluster+measure).Run(0)
		if err != nil || points[0] != want {
			t.Errorf("%s: %v, %v; want %v", measure, points, err, want)
		}
	}
}

// voteBytes returns the size of the first four messages of a run: two requests for votes, and their replies.
func voteBytes(t *testing.T, s *sweep.Sweep) (bytes int) {
	w, _ := catalog.Start(scriptOf(t, s, 0))
	for id := uint32(1); id <= 4; id++ {
		w.RunUntil(consensus.Time((id-1)/2)*10*ms+ms, 0)
		m, ok := w.Message(id)
		if !ok {
			t.Fatalf("message %d is not in flight", id)
		}
		bytes += len(m.Data)
	}
	return bytes
}

func TestMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"nodes 3":                                     "a sweep needs a line such as measure",
		"measure speed":                               `line 1: "measure speed": unknown metric "speed"`,
		"measure commit\nseed 3":                      "line 2",
		"vary a: 1\nvary b: 1\nvary c: 1":             "line 3",
		"vary a: 1,,2":                                "one or two settings",
		"input a: 5ms from 1ms to 2ms":                "a must be 1ms to 2ms, not 5ms",
		"measure commit\nlatency {1ms+2ms}":           "put spaces around",
		"measure commit\nlatency {1ms + 2}":           "check the units",
		"measure commit\nlatency {1ms / 0}":           "cannot compute",
		"measure commit\nlatency {(1ms}":              "missing closing bracket",
		"measure commit\nvary a: 1\nwhen a is 2: off": `"2" is not one of the values of a`,
		"measure commit\nvary a: 3, 200\n\nnodes {a}": `line 4: "nodes 200": nodes must be 1 to 100`,
		"measure commit\nvary a: 1, 2\nseeds 2000000": "at most 2000000 runs",
		"measure commit\nnodes 100\nregions 99 latency 1s\nregions 9 latency 2s":           "at most 10000 actions",
		"measure commit\nskip\nnodes 100\nregions 99 latency " + strings.Repeat("1", 1000): "the limit is 1048576",
		"measure commit from 20s": "starts after the run ends",
	} {
		s, err := sweep.Parse(text)
		if err == nil {
			_, err = s.Run(0)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestFiles(t *testing.T) {
	s := parse(t, "vary crash: =\"late\", early, none\nseeds 2\nmeasure leaderless\nmeasure elections\njitter 0s disk 0s\nfor 100ms\n"+
		"when crash is none: skip\nat 0s timeout n1\nwhen crash is early: at 50ms crash leader")
	r := sweep.NewResults(s)
	for run := range s.RunCount() - 2 {
		if err := r.MeasureRun(run); err != nil {
			t.Fatal(err)
		}
	}
	want := "crash,seed,leaderless (ms),elections\n\"'=\"\"late\"\"\",1,20,1\n\"'=\"\"late\"\"\",2,20,1\nearly,1,,1\n"
	if r.CSV() != want {
		t.Errorf("the CSV is\n%swant\n%s", r.CSV(), want)
	}
	if read, err := sweep.ReadResults(s, r.String()); err != nil || !slices.Equal(read.Values, r.Values) {
		t.Errorf("%v was read as %v, %v", r.Values, read.Values, err)
	}
}

func TestTheCSVHasNoFormula(t *testing.T) {
	for value, want := range map[string]string{"a;=1337*3;": "a;'=1337*3;", "＝1": "'＝1", "a\t=1": "a =1", "a-b;c": "a-b;c"} {
		r := sweep.NewResults(parse(t, "vary kind: "+value+", b\nseeds 1\nmeasure leaderless\nfor 400ms"))
		if err := r.MeasureRun(0); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(r.CSV(), "\n"+want+",1,") {
			t.Errorf("no line of %q begins with %q", r.CSV(), want)
		}
	}
}

func FuzzSweep(f *testing.F) {
	f.Add("vary a: 1, 2\ninput b: 1ms from 0s to 2ms\nmeasure tail to {b * (a + random)}\nregions 2 latency 1ms\nfor 9ms\nat 1ms crash leader")
	f.Add("measure leaderless\npaper commit max 1\nuntil elected\nfor 1s\nat 0s add n6\nat 0s pause follower4 1ms")
	f.Fuzz(func(_ *testing.T, text string) {
		if s, err := sweep.Parse(text); err == nil {
			_, _ = s.Link(0, 0) // an error is fine, a panic is not
		}
	})
}

func TestArithmetic(t *testing.T) {
	for expression, want := range map[string]int64{
		"8 - 2 - 1": 5e6, "8 / 4 / 2": 1e6, "1 + 2 * 3 ^ 2": 19e6, "(1 + 2) * 3": 9e6, "5 ^ 0": 1e6,
		"1 - 1": 0, "1s / 4ms": 250e6, "2 * 3ms": 6e6, "1s / 8": 125e6, "50% * 0.5": 25e6,
	} {
		if got := parse(t, "measure commit\npaper commit mean {"+expression+"}").Cells[0].PaperValues[0].Value; got != want {
			t.Errorf("%s is %d millionths, want %d", expression, got, want)
		}
	}
	for _, expression := range []string{"1 - 2", "1ms * 1ms", "1 / 1ms", "1ms - 1", "2ms ^ 2", "2 ^ 0.5", "1 2", "1 +", "9000000 * 9000000", "1kg"} {
		if _, err := sweep.Parse("measure commit\nlet x: " + expression); err == nil {
			t.Errorf("%s is computed", expression)
		}
	}
}

func TestExactLimits(t *testing.T) {
	for most, more := range map[string]string{
		"vary a: 1" + strings.Repeat(", 1", 15): "vary a: 1" + strings.Repeat(", 1", 16),
		strings.Repeat("measure tail\n", 3):     strings.Repeat("measure tail\n", 4),
		"vary a: 1, 2\nseeds 1000000":           "vary a: 1, 2\nseeds 1000001",
		"seeds 1":                               "seeds 0",
		"input a: 2 from 1 to 2":                "input a: 2.1 from 1 to 2",
		"input a: 1 from 1 to 2":                "input a: 0.9 from 1 to 2",
		"input a: 1ms from 1ms to 2ms":          "input a: 1 from 1ms to 2ms",
		"nodes 3\nat 1s partial chained":        "nodes 2\nat 1s partial chained",
		"regions 1 latency 1ms":                 "regions 0 latency 1ms",
		strings.Repeat("#", 16<<10-15):          strings.Repeat("#", 16<<10-14),
	} {
		parse(t, "measure commit\n"+most)
		if _, err := sweep.Parse("measure commit\n" + more); err == nil {
			t.Errorf("%.50q is accepted", more)
		}
	}
}

// A leader counts only while it runs and can exchange messages with a quorum.
func TestWhenALeaderCounts(t *testing.T) {
	const cluster = "nodes 3\nlatency 10ms jitter 0s disk 0s\noption election-timeout-min 5s\noption heartbeat 10s\nfor 1s\n" +
		"measure leaderless from 100ms\nat 0s timeout n1\nat 200ms crash n3\n"
	for faults, want := range map[string]int64{
		"at 300ms cut n2 > n3":                                                                 0,
		"at 300ms cut n1 > n2\nat 350ms heal all":                                              50,
		"at 300ms cut n2 > n1\nat 350ms heal all":                                              50,
		"at 300ms loss n2 > n1 99%":                                                            0,
		"at 300ms loss n2 > n1 100%\nat 360ms loss n2 > n1 0%":                                 60,
		"at 300 ms cut leader <> follower1\nat 350ms heal all":                                 50,
		"at 250ms every 100ms until 500ms heal all\nat 300ms cut leader > follower1 follower2": 50,
		"at 300ms pause n1 70ms":                                                               70,
		"at 200ms restart n3\nat 250ms timeout n2\nat 300ms pause leader c1 70ms":              80,
		"at 300ms pause n2 70ms\nat 500ms pause n1 10ms":                                       80,
		"at 300ms partition n1 | n2 n3\nat 330ms heal all":                                     30,
		"at 300ms crash n2\nat 340ms restart n3":                                               40,
	} {
		if points, err := parse(t, cluster+faults).Run(0); err != nil || points[0].Value != want*sweep.One || want > 0 && points[0].At != 300*ms {
			t.Errorf("%q: %v, %v; want %d ms from 300ms on", faults, points, err, want)
		}
	}
}

// Links that lose every message are as good as cut, so the others need one election to replace the leader.
func TestTotalLossEqualsACut(t *testing.T) {
	const text = "measure leaderless from 500ms\nnodes 3\nfor 2s\nat 1ms timeout n1\n"
	lossy, cut := text, text
	for _, link := range []string{"n1 > n2", "n2 > n1", "n1 > n3", "n3 > n1"} {
		lossy += "at 500ms loss " + link + " 100%\n"
		cut += "at 500ms cut " + link + "\n"
	}
	got, err := parse(t, lossy).Run(0)
	want, _ := parse(t, cut).Run(0)
	if err != nil || !slices.Equal(got, want) || got[0].Value < 150*sweep.One || got[0].Value > 300*sweep.One {
		t.Errorf("with loss: %v, %v; with cuts: %v; want about 200 ms for both", got, err, want)
	}
}

func TestFailoverTime(t *testing.T) {
	const cluster = "nodes 3\nlatency 10ms jitter 0s disk 0s\noption election-timeout-min 5s\nfor 2s\nat 0s timeout n1\n" +
		"at 1s crash leader\nat 1.1s timeout n2\nat 1.2s request c1 via n2: set x 1\nmeasure "
	for measure, want := range map[string]sweep.Point{
		"failover":                         {Value: 240 * sweep.One, At: 1000 * ms},
		"failover to 1.2s":                 {Value: sweep.Never, At: 1000 * ms},
		"failover from 1.1s":               {Value: 0, At: 1100 * ms},
		"throughput from 1s\nuntil served": {Value: 4.166 * sweep.One, At: 1240 * ms}, // one response in 240 ms
	} {
		if points, err := parse(t, cluster+measure).Run(0); err != nil || points[0] != want {
			t.Errorf("%s: %v, %v; want %v", measure, points, err, want)
		}
	}
}

func TestALinkOpensAtTheMomentOfItsMeasure(t *testing.T) {
	s := parse(t, "title Crash\nseeds 1\nmeasure elections\nmeasure leaderless from 30ms\njitter 0s disk 0s\nfor 100ms\n"+
		"at 0s timeout n3\nat 50ms crash leader\nat 50ms crash follower3\nat 50ms crash follower2")
	for measure, want := range []consensus.Time{20 * ms, 50 * ms} {
		link, err := s.Link(0, measure)
		if address, _ := replay.ParseAddress(link); err != nil || address.At != want {
			t.Errorf("measure %d has the link %s, %v", measure, link, err)
		}
	}
	if script := scriptOf(t, s, 0); script.Title != "Crash" || !strings.Contains(script.String(), "crash n3\nat 50ms crash n4\nat 50ms crash n2\n") {
		t.Errorf("the script is\n%s", script)
	}
	for _, c := range [][2]int{{-1, 0}, {1, 0}, {0, -1}, {0, 2}} {
		if _, err := s.Link(c[0], c[1]); err == nil {
			t.Errorf("run %d has a link for measure %d", c[0], c[1])
		}
	}
}

func TestAMalformedLineIsExplained(t *testing.T) {
	for want, lines := range map[string][]string{
		"expected a varied setting":         {"when b is 1: loss 1%", "when a is 1", "when a is 1: seeds 3"},
		"expected a metric, as in":          {"measure commit from", "measure commit to", "measure commit until 1s"},
		"then median, mean or max":          {"paper commit mean", "paper commit mean 1ms 2ms", "paper commit mode 1ms"},
		"at 1s partial chained; the faults": {"at 1s partial unheard-of", "at noon partial chained"},
		"expected a line like input":        {"input b: 1 from 1 to", "input b: 1 since 1 to 2", "input b: 1 from 1 until 2"},
		"a lowercase name":                  {"vary B: 1", "vary : 1", "let b 1"},
		"the plots are":                     {"plot pie", "plot bars linear"},
		"missing closing bracket":           {"latency {1ms"},
		"seeds must be 1 to 2000000":        {"seeds 2000001"},
		"starts after the run":              {"for 1s\nmeasure commit from 1s"},
	} {
		for _, line := range lines {
			s, err := sweep.Parse("measure commit\nvary a: 1\n" + line)
			if err == nil {
				_, err = s.Run(0)
			}
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %v, want %q", line, err, want)
			}
		}
	}
}

func TestRolesAndRegionsStandForNodesOnlyInActions(t *testing.T) {
	s := parse(t, `# a comment with an open {
		measure elections
		nodes 3
		clients 5
		regions 2 latency 9ms
		for 200ms
		at 0s timeout n2
		at 100ms mark the leader of region3
		at 110ms partial chained
		at 150ms crash region1`)
	script := scriptOf(t, s, 0)
	var faults []string
	for _, a := range script.Actions {
		if a.At >= 110*ms {
			faults = append(faults, a.Node.String()+" "+a.Peer.String())
		}
	}
	if len(faults) != 4 || !strings.Contains(faults[0], "N2") || !slices.Equal(faults[2:], []string{"N1 nobody", "N3 nobody"}) {
		t.Errorf("the faults hit %q, want one link of the leader in both directions, then N1 and N3", faults)
	}
	if len(script.Markers) != 1 || script.Markers[0].Caption != "the leader of region3" {
		t.Errorf("the captions are %v", script.Markers)
	}
}

func TestTheResultsOfAnotherSweepAreRefused(t *testing.T) {
	s := parse(t, "seeds 2\nmeasure commit")
	for _, text := range []string{"1\n", "1\n2\n3\n"} {
		if _, err := sweep.ReadResults(s, text); err == nil {
			t.Errorf("%q is read as the results of two runs", text)
		}
	}
}

func TestACandidateThatHasCrashedCostsNoBytes(t *testing.T) {
	const text = "measure election-bytes to 90ms\nmeasure election-bytes\nnodes 3\nlatency 10ms jitter 0s disk 0s\noption election-timeout-min 5s\n" +
		"for 1s\nat 0s timeout n2\nat 30ms cut n1 > n2\nat 30ms cut n1 > n3\nat 50ms timeout n1\nat 51ms crash n1\n"
	if points, err := parse(t, text).Run(0); err != nil || points[0].Value == 0 || points[0] != points[1] {
		t.Errorf("the leader's heartbeats to the crashed node count: %v, %v", points, err)
	}
}

func TestAControllerIsTheLastFollower(t *testing.T) {
	s := parse(t, `title Tiers
		vary delay: 1ms, 2ms
		measure elections
		engine kafka
		regions 2 latency {delay}
		for 1s
		at 500ms cut follower1 > leader
		at 500ms cut follower2 > follower3`)
	script := scriptOf(t, s, 0)
	if want := "at 500ms cut n3 > n2\nat 500ms cut n4 > n1\n"; !strings.Contains(script.String(), want) {
		t.Errorf("there is no %q in\n%s", want, script.String())
	}
}

func TestRegionsCoverOneNodeForEachHost(t *testing.T) {
	for lines, want := range map[string]int{"hosts a b c": 3, "hosts a b c d e f g": 7, "nodes 4\nhosts a b": 4} {
		s := scriptOf(t, parse(t, lines+"\nregions 2 latency 30ms\nfor 1s\nmeasure commit\n"), 0)
		if links := 2 * (want / 2) * (want - want/2); s.Setup.Nodes != want || len(s.Actions) != links {
			t.Errorf("%s: %d nodes and %d slow links, want %d and %d", lines, s.Setup.Nodes, len(s.Actions), want, links)
		}
	}
}
