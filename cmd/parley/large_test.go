package main

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/consensus/sim/tracestream"
	"parley/internal/scripttest"
	"parley/live/frame"
	"parley/server/links"
	"parley/server/picture/poster"
	"parley/wasm/app/runner"
)

// TestALargeRunEndsEverywhereAtTheSameEvent opens a short link to a run that would take gigabytes: in the
// engine of the page, for a picture, and on the command line.
func TestALargeRunEndsEverywhereAtTheSameEvent(t *testing.T) {
	link := "#" + scripttest.LinkWithCopies(t)
	if len(link) > 16<<10 {
		t.Fatalf("the link has %d bytes", len(link))
	}
	var head frame.Head
	page := runner.New(func(b []byte) {
		switch _, f, err := frame.Decode(b); f := f.(type) {
		case frame.Head:
			head = f
		case frame.Refused:
			t.Fatal(f.Why, err)
		}
	})
	page.Do(1, frame.OpenLink{Link: link})
	for head.State == frame.Running {
		page.Do(1, frame.Advance{Until: scenario.RunMax, EventLimit: tracestream.EventsMax})
	}
	if head.State != frame.TooLarge || head.EventCount > 20_000 {
		t.Fatalf("the run ends with %+v", head)
	}

	run, err := links.Read(link[1:])
	if err != nil {
		t.Fatal(err)
	}
	for _, budget := range []poster.Budget{poster.LocalBudget, poster.ServerBudget} {
		picture, err := poster.Open(&run.Script, budget)
		if err != nil {
			t.Fatal(err)
		}
		err = picture.AdvanceUntil(t.Context(), func() bool { return false })
		w := picture.World
		if budget == poster.ServerBudget {
			if !errors.Is(err, poster.ErrBudget) || w.HeldBytes() > 2*budget.Bytes {
				t.Errorf("a picture for a stranger holds %d MB: %v", w.HeldBytes()/1e6, err)
			}
		} else if err != nil || uint64(w.Digest()) != head.Digest || w.EventCount() != int(head.EventCount) {
			t.Errorf("for a picture it has %d events, in the page %d: %v", w.EventCount(), head.EventCount, err)
		}
	}

	r := parley("", "run", "-script", link)
	if end := fmt.Sprintf("# %d events, 0 violations, recovery unknown, until %s\ndigest %016x\n", head.EventCount, scenario.FormatSpan(head.Time), head.Digest); r.status != statusFailed ||
		!strings.HasSuffix(r.stdout, end) || !strings.Contains(r.stderr, "its messages and disks exceed the limit of 64 MiB") {
		t.Errorf("on the command line it ends with %s%s, in the page with %s", r.stdout[max(0, len(r.stdout)-100):], r.stderr, end)
	}
}

func TestAFileAboveItsLimitIsRefusedUnread(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		command, file, beginning string
		limitMiB                 int64
	}{
		{"link", "figure.html", "<!doctype html>", 16},
		{"check", "post.html", "<p>", 16},
		{"check", "post.md", "# Title", 2},
	} {
		writeFiles(t, ".", map[string]string{c.file: c.beginning})
		if err := os.Truncate(c.file, c.limitMiB<<20+1); err != nil {
			t.Fatal(err)
		}

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r := parley("", c.command, c.file)
		runtime.ReadMemStats(&after)

		if r.status == statusOK || !strings.Contains(r.stdout+r.stderr, fmt.Sprintf(" is %d MiB", c.limitMiB)) {
			t.Errorf("%s: %.300v", c.file, r)
		}
		if taken := int64(after.TotalAlloc - before.TotalAlloc); taken > c.limitMiB<<20 {
			t.Errorf("refusing %s takes %d MiB", c.file, taken>>20)
		}
	}
}

func TestAScriptAtItsLimitNeedsNoFinalLineEnd(t *testing.T) {
	const lines = "nodes 3\nfor 1s\n"
	script := lines + strings.Repeat("#", scenario.TextMax-len(lines))
	parley(script, "run", "-").mustMatch(t, statusOK, "0 violations")
	parley(script+"#", "run", "-").mustMatch(t, statusUsage, "the script is 1048577 bytes")
}
