package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/whatif"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace/journal"
	"parley/internal/phrase"
	"parley/internal/tier"
)

const (
	// firewall is the manual's outage.txt without its length. It has outages after its last caption.
	firewall = `preset etcd
option pre-vote off
option leader-stickiness off
nodes 3
clients 4
pace 20/s
at 10ms timeout n1
at 3s cut n1 > n2
at 3s cut n3 > n2
at 3s loss n2 > n1 50%
at 3s loss n2 > n3 50%
at 3s mark A firewall isolates N2, but only in one direction.
`
	// lateOutage has more than 10,000 events before its faults.
	lateOutage = "nodes 3\nclients 4\npace 50/s\nfor 12s\nat 10ms timeout n1\nat 9s crash n1\nat 9s crash n2\nat 11s restart n1\n"
)

var (
	outageFinding = regexp.MustCompile(`(?m)^No service.*$`)
	namedPace     = regexp.MustCompile(`pace [\d.]+/s`)
)

func mustParse(t testing.TB, text string) scenario.Script {
	t.Helper()
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	return script
}

// playAlone returns a World that has run a script as far as it can.
func playAlone(t testing.TB, text string) (w *sim.World, isWhole bool) {
	t.Helper()
	script := mustParse(t, text)
	w, err := catalog.Start(script)
	if err != nil {
		t.Fatal(err)
	}
	w.Mute()
	w.RunUntil(script.End(), 0)
	return w, w.Now() == script.End()
}

func TestTheTimelineCoversTheStory(t *testing.T) {
	for name, script := range map[string]string{
		"without for":       firewall,
		"a figure's start":  "figure rack view=ring,timeline t=m1\nfor 30s\n" + firewall,
		"a figure's length": "figure rack view=timeline t=1s until=m1\n" + firewall,
	} {
		want := outageFinding.FindString(parley(script, "run", "-format", "story", "-").stdout)
		if got := timelineTexts(t, script); want == "" || !strings.HasPrefix(got, want) {
			t.Errorf("%s: the story says %q, but the picture %.200s", name, want, got)
		}
	}
}

func TestAnExcerptSaysThatItIsOne(t *testing.T) {
	const want = "This picture shows the chosen time, 0.0 s to 8.0 s, of a run of 12 s. In this time, there was no outage"
	if got := timelineTexts(t, lateOutage, "-until", "8s"); !strings.HasPrefix(got, want) {
		t.Errorf("%.200s", got)
	}
}

func TestWhatNeedsTheRestOfARunIsRefusedWithAPace(t *testing.T) {
	sim.ShrinkEventLimit(t, 10_000)
	for _, command := range []string{"run -format link", "export -view timeline -t 10s -until 11s", "export -t 10s"} {
		parley(lateOutage, append(strings.Fields(command), "-")...).mustMatch(t, statusUsage, `he run ends at .* with “pace \d+/s”`)
	}
}

func TestAnExportThatEndsEarlySaysSoInItsFile(t *testing.T) {
	sim.ShrinkEventLimit(t, 10_000)
	for _, format := range []string{"mermaid", "json"} {
		r := parley(lateOutage, "export", "-format", format, "-")
		if r.status != statusOK || !namedPace.MatchString(r.stderr) || !strings.Contains(r.stdout[:600], "The run ends at") {
			t.Errorf("%s: status %d, %s%.600s", format, r.status, r.stderr, r.stdout)
		}
	}
}

func TestExtendedAnOutageAfterAMillionEvents(t *testing.T) {
	tier.Extended.Require(t)
	const script = "nodes 3\nclients 4\npace 20/s\nfor 900s\nat 10ms timeout n1\nat 90s mark Early.\n" +
		"at 860s crash n1\nat 860s crash n2\nat 880s restart n1\nat 880s restart n2\n"
	story := parley(script, "run", "-format", "story", "-").stdout
	want := strings.TrimSuffix(outageFinding.FindString(story), ".")
	if !strings.HasSuffix(want, "from 14 min 20 s") || !strings.Contains(story, "15 min 0.000 s  The run ends") {
		t.Fatal(story)
	}

	for _, flags := range []string{"", "-t 850s -until 890s"} {
		if got := timelineTexts(t, script, strings.Fields(flags)...); !strings.Contains(got, want) {
			t.Errorf("with %q: %.200s", flags, got)
		}
	}

	table, err := whatif.New(mustParse(t, script), nil)
	for err == nil && !table.Done() {
		_, err = table.Advance()
	}
	if err != nil {
		t.Fatal(err)
	}
	if row := table.Rows[0]; !strings.Contains(phrase.English(strings.Join(row.Harm, "\n")), want) || len(row.Remarks) > 0 {
		t.Errorf("what-if has %q and %q", row.Harm, row.Remarks)
	}
}

// randomLongScript returns a script with load and an outage, which may lie before or after a shrunken limit.
func randomLongScript(r *rand.Rand) string {
	engines := []string{"nodes 3", "preset etcd\nnodes 3", "engine multipaxos\nnodes 3", "engine zab\nnodes 3", "engine kafka\nnodes 4"}
	script := fmt.Sprintf("%s\nseed %d\nclients %d\npace %d/s\n", engines[r.IntN(len(engines))], 1+r.IntN(1000), 1+r.IntN(4), 5<<r.IntN(5))
	if r.IntN(2) == 0 {
		script += "for 12s\n"
	}
	if r.IntN(2) == 0 {
		script += "figure a view=timeline t=m1\n"
	}

	crash := 1000 + r.IntN(7000)
	restart := crash + 600 + r.IntN(2000)
	return script + fmt.Sprintf("at 500ms mark Early.\nat %[1]dms crash n2\nat %[1]dms crash n3\nat %[2]dms restart n2\nat %[2]dms restart n3\n", crash, restart)
}

func TestSampledNoOutputSpeaksOfTimeThatItHasNotComputed(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	scripts := []string{lateOutage}
	for range tier.Sample(6, 60) {
		scripts = append(scripts, randomLongScript(r))
	}

	counts := map[bool]int{}
	for i, script := range scripts {
		t.Run(strconv.Itoa(i), func(t *testing.T) {
			sim.ShrinkEventLimit(t, 10_000-i%3*3000)
			w, isWhole := playAlone(t, script)
			if counts[isWhole]++; isWhole {
				checkWholeRun(t, script)
			} else {
				checkPartialRun(t, script, w.Now())
			}
			if t.Failed() {
				t.Logf("with a limit of %d events:\n%s", sim.EventLimit(), script)
			}
		})
	}
	if counts[true] == 0 || counts[false] < 2 {
		t.Errorf("%d runs were whole, and %d were not", counts[true], counts[false])
	}
}

func checkWholeRun(t *testing.T, script string) {
	story, picture := parley(script, "run", "-format", "story", "-").stdout, timelineTexts(t, script)
	if strings.Contains(story+picture, "The run ends at") || strings.Contains(picture, "chosen time") {
		t.Errorf("a whole run is called partial:\n%s\n%.200s", story, picture)
	}
	if want := outageFinding.FindString(story); want != "" && !strings.Contains(picture, want) || want == "" && strings.Contains(picture, "No service") {
		t.Errorf("the story says %q, but the picture %.200s", want, picture)
	}
}

var (
	// claimAboutTheWhole matches what only a whole run can show.
	claimAboutTheWhole = regexp.MustCompile(`[Rr]ecovery: (works|stalled)|whole run|No outage while|Nothing (goes|went) wrong|Prevents it|` +
		`no setting to try|violated no invariant in \d+ events\.`)
	timeOfFinding = regexp.MustCompile(`(?:from|first at) ([\d.]+) s`)
)

// checkPartialRun checks the outputs of a script whose run reaches the limit at the given time.
func checkPartialRun(t *testing.T, script string, reached consensus.Time) {
	outputs := map[string]string{"picture": timelineTexts(t, script)}
	for _, format := range []string{"story", "text", "json", "what-if"} {
		r := parley(script, "run", "-format", format, "-")
		if outputs[format] = r.stdout; r.status == statusOK && format != "what-if" {
			t.Errorf("%s exits with success", format)
		}
	}

	var begin journal.Begin
	first, _, _ := strings.Cut(outputs["json"], "\n")
	if err := json.Unmarshal([]byte(first), &begin); err != nil || !strings.Contains(outputs["json"], `"recovery":"unknown"`) {
		t.Errorf("the journal claims a recovery, or is invalid: %v", err)
	}
	outputs["json"] = begin.Cutoff

	if want := fmt.Sprintf("The run ends at %s, ", reached-reached%consensus.Millisecond); !strings.HasPrefix(begin.Cutoff, want) {
		t.Fatalf("got %q, want %q", begin.Cutoff, want)
	}
	if pace := namedPace.FindString(begin.Cutoff); pace != "" {
		if w, isWhole := playAlone(t, namedPace.ReplaceAllString(script, pace)); !isWhole {
			t.Errorf("with %s, the run ends at %s", pace, w.Now())
		}
	} else if script == lateOutage {
		t.Errorf("no pace is named: %s", begin.Cutoff)
	}

	for name, output := range outputs {
		output = strings.Join(strings.Fields(strings.TrimLeft(output, "# ")), " ")
		if !strings.HasPrefix(output, begin.Cutoff) {
			t.Errorf("%s begins with %.200q", name, output)
		}
		if claim := claimAboutTheWhole.FindString(output); claim != "" {
			t.Errorf("%s says %q", name, claim)
		}
		for _, match := range timeOfFinding.FindAllStringSubmatch(output, -1) {
			const rounding = 0.05
			if seconds, _ := strconv.ParseFloat(match[1], 64); seconds > float64(reached)/float64(consensus.Second)+rounding {
				t.Errorf("%s says %q, but the run ends at %s", name, match[0], reached)
			}
		}
	}
}
