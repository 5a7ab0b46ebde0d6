package main

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/trace/journal"
	"parley/content/scenarios"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
)

func TestSampledEverythingAgreesOnWhetherAScenarioFails(t *testing.T) {
	all, err := fs.Glob(scenarios.Files, "*.txt") // including the unlisted ones
	if err != nil {
		t.Fatal(err)
	}
	for i := range all {
		all[i] = strings.TrimSuffix(all[i], ".txt")
	}
	for _, name := range tier.Sample([]string{"raft-leader-crash", "raft-figure-8-broken", "raft-lease-drift"}, all) {
		t.Run(name, func(t *testing.T) {
			script, _ := library.Script(name, catalog.Known())
			end := journalEnd(t, parley("", "run", "-format", "json", name).stdout)
			if exported := journalEnd(t, parley("", "export", "-format", "json", name).stdout); exported.Violations != end.Violations {
				t.Errorf("run counts %d violations, and export %d", end.Violations, exported.Violations)
			}
			fails := end.Violations > 0

			p := pagetest.PausedAt(t, script.String(), end.Time)
			p.AwaitVerdict()
			kinds := p.NoticeKinds()
			// A failure that the design allows may get the one-line notice instead of the alarm.
			v := p.Side().Run.Verdict(p.Side().Cursor)
			checks := v.Checks()
			isForbidden := slices.ContainsFunc(checks[:], func(c verdict.Check) bool { return c.IsViolation && !c.IsAllowed })
			isReported := strings.Contains(kinds, "violation") || fails && !isForbidden && strings.Contains(kinds, "incident")
			if isReported != fails {
				t.Errorf("run counts %d violations, and the playground shows %q", end.Violations, kinds)
			}
			marks := p.Side().Run.Scrubber(1000, view.Scale{}, end.Time).Marks
			if slices.ContainsFunc(marks, func(m view.ScrubberMark) bool { return m.Kind == view.MarkViolation }) != fails {
				t.Errorf("run counts %d violations, and the scrubber disagrees", end.Violations)
			}

			f := pagetest.FrameOf(t, "s="+name, snippet.Look{})
			f.Do("seek", fmt.Sprint(int64(end.Time/1000), "us"))
			f.AwaitVerdict()
			f.MetricOf.Report()
			if text := f.Last("violation", "text"); (text != nil) != fails {
				t.Errorf("run counts %d violations, and the figure reports %v", end.Violations, text)
			}
		})
	}
}

// journalEnd returns the last line of a journal.
func journalEnd(t *testing.T, text string) (end journal.End) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if err := json.Unmarshal([]byte(lines[len(lines)-1]), &end); err != nil || end.Digest == "" {
		t.Fatalf("the journal ends with %q: %v", lines[len(lines)-1], err)
	}
	return end
}
