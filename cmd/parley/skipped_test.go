package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

// N1 leads at 100ms, so it has no election timer.
const skippedTimeout = "# A comment.\nnodes 3\ndisk n3 1ms\nfor 300ms\nat 1ms timeout n1\nat 50ms mark N1 leads.\nat 100ms timeout n1\n"

func TestSkippedActionIsAWarningInEveryFormat(t *testing.T) {
	const want = `warning: standard input:7: "at 100ms timeout n1": skipped because the election timeout of N1 is not running at 0.100 s` + "\n"
	for _, format := range runFormats {
		if got := parley(skippedTimeout, "run", "-format", format, "-"); got.status != statusOK || got.stderr != want {
			t.Errorf("%s: status %d, standard error %q", format, got.status, got.stderr)
		}
	}
}

func TestWaitingActionIsSkippedOnlyIfItsMessageNeverComes(t *testing.T) {
	const script = "nodes 3\nfor 5s\nat 0s drop next InstallSnapshot n1 > n2\nat 0s drop next AppendEntries n1 > n2\n" +
		"at 1ms timeout n1\nat 2ms restart n2\n"
	const want = `warning: standard input:3: "at 0s drop next InstallSnapshot n1 > n2": skipped because no such message was sent by 5s
warning: standard input:6: "at 2ms restart n2": skipped because N2 is already up
`
	if got := parley(script, "run", "-format", "link", "-"); got.status != statusOK || got.stderr != want {
		t.Errorf("status %d, standard error %q", got.status, got.stderr)
	}
}

func TestCheckWarnsOnceOfASkippedAction(t *testing.T) {
	link := strings.TrimSpace(parley(skippedTimeout, "run", "-format", "link", "-").stdout)
	figure := `<parley-play src="https://parley.example/` + link + `"></parley-play>` + "\n"
	page := filepath.Join(t.TempDir(), "post.html")
	if err := os.WriteFile(page, []byte("<p>Text</p>\n"+figure+figure), 0o644); err != nil {
		t.Fatal(err)
	}

	got := parley("", "check", page)
	got.mustMatch(t, statusOK, `warning: .*post.html:2: "at 100ms timeout n1": skipped because the election timeout`, "no errors")
	if n := strings.Count(got.stdout, "warning:"); n != 1 {
		t.Errorf("%d warnings:\n%s", n, got.stdout)
	}
}

func TestContradictoryLogsAreRefusedButTheirLinkOpens(t *testing.T) {
	const script = "nodes 3\nfor 1ms\nlog n3: 1 set k A\nlog n1: 1 set k A | 1 set k B | 1 set k C\nlog n2: 1 set k A | 1 set k X | 1 set k C\n"
	got := parley(script, "run", "-")
	const want = "entry 2: same index and term as on N1, but different commands"
	if got.status != statusUsage || !strings.Contains(got.stderr, "standard input:5:") || !strings.Contains(got.stderr, want) {
		t.Errorf("status %d, standard error %q", got.status, got.stderr)
	}

	laterTerm := strings.Replace(script, "1 set k X | 1 set k C", "2 set k X", 1)
	parley(laterTerm, "run", "-format", "link", "-").mustMatch(t, statusOK)

	parsed, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	link, err := linkOf(parsed)
	if err != nil {
		t.Fatal(err)
	}
	parley("", "run", "-format", "link", link).mustMatch(t, statusOK)
}

func TestOverriddenOptionIsAWarningInEveryFormat(t *testing.T) {
	const script = "option pre-vote on\noption heartbeat 40ms\noption pre-vote off\noption heartbeat 40ms\nfor 10ms\n"
	const want = `warning: standard input:1: "option pre-vote on": this line has no effect, because line 3 sets the same option` + "\n"
	for _, format := range runFormats {
		if got := parley(script, "run", "-format", format, "-"); got.status != statusOK || got.stderr != want {
			t.Errorf("%s: status %d, standard error %q", format, got.status, got.stderr)
		}
	}
}

func TestAnOptionWithoutEffectIsAWarning(t *testing.T) {
	const script = "preset etcd\noption heartbeat-thread on\nfor 10ms\n"
	for _, c := range []struct{ script, flags, want string }{
		{script, "-", `warning: standard input:2: "option heartbeat-thread on": this has no effect while parallel-write is on` + "\n"},
		{script, "-options parallel-write=off -", ""},
		{"", "-for 10ms -options leader-lease=on", `warning: the flags: "option leader-lease on": this has no effect while check-quorum is off` + "\n"},
	} {
		if got := parley(c.script, strings.Fields("run "+c.flags)...); got.status != statusOK || got.stderr != c.want {
			t.Errorf("%s: status %d, standard error %q", c.flags, got.status, got.stderr)
		}
	}
}

func TestAMomentThatCannotBeReadIsAWarning(t *testing.T) {
	if got := parley("", "export", "-format", "svg", "#s=raft-first-election&t=90"); got.status != statusOK || !strings.Contains(got.stderr, `"t=90" cannot be read`) {
		t.Errorf("status %d, standard error %q", got.status, got.stderr)
	}
}
