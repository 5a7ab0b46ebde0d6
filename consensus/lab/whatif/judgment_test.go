package whatif

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim"
	"parley/internal/phrase"
	"parley/internal/tier"
)

// withOutages returns the ending of a script of ten minutes with an outage of some seconds in each of its first minutes.
func withOutages(seconds ...int) *ending {
	e := &ending{isWhole: true, isChecked: true, scriptEnd: 600 * consensus.Second}
	for i, length := range seconds {
		from := consensus.Time(i) * 60 * consensus.Second
		e.findings = append(e.findings, availability.Finding{Outage: availability.Outage{From: from, To: from + consensus.Time(length)*consensus.Second}})
		if length >= 5 {
			e.incidents = []harm{{kind: outage}}
		}
	}
	e.outages = e.findings
	return e
}

func TestJudgment(t *testing.T) {
	none, short, half, whole, double := withOutages(), withOutages(1), withOutages(15), withOutages(30), withOutages(59)
	cutShort, putOff, lossy := &ending{}, withOutages(1), withOutages()
	putOff.scriptEnd = -1
	lossy.breaches = []harm{{kind: lostWrite, line: "A lost write"}}

	for name, c := range map[string]struct {
		changed, prolonged *ending // the same, if the second is nil
		other              pair    // the first few of eight timings; the rest are like the script's
		count              int
		lowersTimeouts     bool
		effect             result.Effect
		want               string
	}{
		"no outage is left":              {changed: none, effect: result.Prevents, want: "[Prevents it]"},
		"a short one is":                 {changed: short, effect: result.Prevents, want: "[Shortens it from 30 s to 1 s No"},
		"a long one is":                  {changed: half, effect: result.Prevents, want: "[Shortens it from 30 s to 15 s No"},
		"one is with another timing":     {changed: none, other: pair{whole, short}, count: 1, effect: result.Prevents, want: "to at most 1 s"},
		"too little is gained":           {changed: withOutages(21), effect: result.Fails},
		"nothing is gained":              {changed: withOutages(29), effect: result.NoDifference},
		"each wait is shorter":           {changed: withOutages(15, 15), lowersTimeouts: true, effect: result.Prevents, want: "longest outage from 30 s to 15 s"},
		"but not by shorter timeouts":    {changed: withOutages(15, 15), effect: result.NoDifference},
		"the outage is put off":          {changed: none, prolonged: putOff, effect: result.Fails},
		"the replay is cut short":        {changed: cutShort, effect: result.Unknown},
		"the longer one is":              {changed: none, prolonged: cutShort, effect: result.Helped},
		"most other timings are":         {changed: none, other: pair{whole, cutShort}, count: 5, effect: result.Helped},
		"other timings are worse":        {changed: half, other: pair{double, whole}, count: 8, effect: result.Prevents},
		"or better, with or without":     {changed: half, other: pair{half, half}, count: 8, effect: result.Lucky},
		"one timing disproves a cure":    {changed: none, other: pair{whole, whole}, count: 1, effect: result.Lucky},
		"a quarter, no gain":             {changed: half, other: pair{whole, whole}, count: 2, effect: result.Prevents},
		"more than that does":            {changed: half, other: pair{whole, whole}, count: 3, effect: result.Lucky},
		"the outage was bad luck":        {changed: none, other: pair{none, none}, count: 7, effect: result.Unknown},
		"the change loses a write":       {changed: none, other: pair{whole, lossy}, count: 1, effect: result.Fails, want: "A lost write"},
		"that timing does so without it": {changed: none, other: pair{lossy, lossy}, count: 1, effect: result.Prevents, want: "Can still happen: A lost write"},
	} {
		e := &evidence{own: pair{whole, c.changed}, prolonged: c.changed, timings: 8, lowersTimeouts: c.lowersTimeouts}
		if c.prolonged != nil {
			e.prolonged = c.prolonged
		}
		for i := range e.timings {
			if e.others = append(e.others, e.own); i < c.count {
				e.others[i] = c.other
			}
		}

		j := judge(e)
		row := j.row(e.own, nil)
		if got := phrase.English(fmt.Sprint(row.Cells()[0])); row.Effect != c.effect || !strings.Contains(got, c.want) {
			t.Errorf("%s: got effect %d and %s, want %d and %s", name, row.Effect, got, c.effect, c.want)
		}
	}
}

// Longer timeouts keep N2 quiet until after the script's end, and then make its outages far longer.
func TestATimeoutThatOutlastsTheScriptIsNoCure(t *testing.T) {
	s := parse("preset etcd\noption pre-vote off\noption leader-stickiness off\nnodes 3\nclients 4\npace 20/s\nfor 20s\n" +
		"at 10ms timeout n1\nat 3s cut n1 > n2\nat 3s cut n3 > n2\nat 3s loss n2 > n1 50%\nat 3s loss n2 > n3 50%")
	var longer Change
	for _, line := range []string{"election-timeout-min 16s", "election-timeout-max 32s", "heartbeat 1600ms"} {
		longer = append(longer, changeOf(s, "option "+line)...)
	}

	if row := rowsOf(s, longer)[1]; row.Effect != result.Fails || !strings.Contains(cells(row), "22.3 s from 1 min 4 s") {
		t.Errorf("got %s", row.Cells())
	}
}

// More heartbeats use up the events before the second of two outages, which must not look like a gain.
func TestAReplayThatIsCutShortHasNoFigures(t *testing.T) {
	sim.ShrinkEventLimit(t, 60_000)
	s := parse("nodes 3\npace 2/s\nfor 60s\nat 10ms timeout n1\nat 2s partition n1 | n2 | n3\nat 8s heal all\nat 40s partition n1 | n2 | n3\nat 55s heal all")
	rows := complete(must(New(s, []Change{changeOf(s, "option heartbeat 5ms")})))

	if got := cells(rows[0]); !strings.Contains(got, "in all") {
		t.Fatalf("the unchanged run has %s", got)
	}
	if row := rows[1]; row.Effect != result.Unknown || cells(row) != "[] []" || row.End < 10*consensus.Second {
		t.Errorf("got %s at %s", row.Cells(), row.End)
	}
	if got := result.Conclusion(rows); !strings.Contains(got, "inconclusive") {
		t.Error(got)
	}
}

func TestExtendedRowsSayWhatWasMeasured(t *testing.T) {
	tier.Extended.Require(t)
	for name, c := range map[string]struct{ want, absent string }{
		"the-controller-misses-heartbeats":    {"| Prevents it", "luck"},
		"the-leader-can-send-but-not-receive": {"CheckQuorum: on | Shortens it from 10 min to 7.2 s", "Prevents it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkAdvice(t, reported(t, "real-scale/"+name), []string{c.want}, c.absent)
		})
	}
}

// BenchmarkRealScale also reports how many checked runs of its script a table costs.
func BenchmarkRealScale(b *testing.B) {
	for _, path := range append(must(filepath.Glob("testdata/real-scale/*.txt")), "../../sim/scenario/testdata/incident.script") {
		b.Run(filepath.Base(path), func(b *testing.B) {
			s := parse(string(must(os.ReadFile(path))))
			start := time.Now()
			withAllRows(must(New(s, nil)))
			run := time.Since(start)

			for b.Loop() {
				complete(must(Advise(s)))
			}
			b.ReportMetric(float64(b.Elapsed())/float64(run)/float64(b.N), "runs/op")
		})
	}
}
