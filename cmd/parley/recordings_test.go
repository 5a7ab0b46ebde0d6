package main

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"image/png"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/server/picture/export"
)

// shortRunLink makes the link of the short run.
func shortRunLink(t *testing.T) string {
	t.Helper()
	r := parley("", "run", "-script", "testdata/short.txt", "-format", "link")
	if r.status != 0 || r.stderr != shortRunWarning || !strings.HasPrefix(r.stdout, "#1") || strings.Count(r.stdout, "\n") != 1 {
		t.Fatalf("parley run -format link: %+v", r)
	}
	return strings.TrimSpace(r.stdout)
}

// TestLinkAndText converts a run to a link, to text, and back to a link. Each form replays as the same run.
func TestLinkAndText(t *testing.T) {
	link := shortRunLink(t)
	text := parley("", "link", link)
	if text.status != 0 || text.stderr != "" {
		t.Fatalf("parley link: %+v", text)
	}
	golden(t, "short.recording", text.stdout)
	dir := t.TempDir()
	write := func(name, content string) string {
		t.Helper()
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
			t.Fatal(err)
		}
		return file
	}
	textFile, linkFile := write("run.txt", text.stdout), write("link", "https://parley.example/"+link+"&t=10ms\n")
	journal := parley("", "run", "-script", link, "-format", "json").stdout
	journalFile, markedFile := write("run.json", journal), write("marked.txt", "\ufeff"+text.stdout)
	for _, args := range [][]string{{"link", textFile}, {"link", "-"}, {"link", journalFile}, {"link", markedFile}} {
		if r := parley(text.stdout, args...); r.status != 0 || r.stdout != link+"\n" {
			t.Errorf("parley %q: %+v", args, r)
		}
	}
	if r := parley("", "link", linkFile); r != text {
		t.Errorf("parley link of a file with a link: %+v", r)
	}
	warnsOnce := func(stderr string) bool {
		return strings.Count(stderr, "\n") == 1 && strings.HasSuffix(stderr, "skipped because N1 is already up\n")
	}
	const equal = "the run is the same as the recorded one: "
	for _, arg := range []string{link, link[1:], "https://parley.example/embed?mode=watch" + link + "&view=ring", textFile, linkFile, journalFile, write("marked.json", "\ufeff"+journal), "-"} {
		if r := parley(text.stdout, "replay", arg); r.status != 0 || !warnsOnce(r.stderr) || !strings.HasPrefix(r.stdout, equal) {
			t.Errorf("parley replay %s: %+v", arg, r)
		}
	}
	if r := parley("", "export", "-format", "json", journalFile); r.stdout != journal {
		t.Errorf("parley export of a journal gives another one: %s", r.stderr)
	}
	// The events of this journal match its digest, but its script gives other ones.
	if r := parley(strings.Replace(journal, "seed 7", "seed 8", 1), "replay", "-"); r.status != 4 {
		t.Errorf("parley replay of a journal with another script: %+v", r)
	}
	// A recording is a script, too, and a link is as good as a file.
	want := parley("", "run", "-script", "testdata/short.txt")
	for _, script := range []string{textFile, linkFile, link, journalFile, write("marked", "\ufeff"+link)} {
		if r := parley("", "run", "-script", script); r.status != 0 || r.stdout != want.stdout || !warnsOnce(r.stderr) {
			t.Errorf("parley run -script %s prints something else: %d, %s", script, r.status, r.stderr)
		}
	}
}

// An earlier version made this link. It has a malformed command, which a script may not have.
func TestAnEarlierLinkStillReplays(t *testing.T) {
	golden(t, "earlier.recording", parley("", "link", "testdata/short.link").stdout)
	for _, file := range []string{"testdata/short.link", "testdata/earlier.recording"} {
		parley("", "replay", file).mustMatch(t, statusOK, "the run is the same")
	}
}

// Replay detects a recording that differs from its run, and says where.
func TestReplayFindsDifferences(t *testing.T) {
	text := parley("", "link", shortRunLink(t)).stdout
	change := func(old, new string) string {
		if strings.Count(text, old) != 1 {
			t.Fatalf("%q is not in the recording once:\n%s", old, text)
		}
		return strings.Replace(text, old, new, 1)
	}
	end := text[strings.LastIndex(text, "end "):]
	for _, c := range []struct{ text, says string }{
		{change("seed 7", "seed 8"), "the run differs from action 1 on (t = 0s)"},
		{change("at 70ms crash n3", "at 71ms crash n3"), "the run differs from action 3 on (t = 71ms)"},
		{change(end, "end 450ms digest 0123456789abcdef\n"), "the run differs from what was recorded after 400ms"},
		{strings.Replace(change("seed 7", "seed 8"), "epoch 1", "epoch 9", 1), "; it was recorded with epoch 9 world 1, but this binary has epoch 1 world 1"},
	} {
		if r := parley(c.text, "replay", "-"); r.status != 4 || r.stderr != "" || !strings.Contains(r.stdout, c.says) {
			t.Errorf("want %q, got %+v", c.says, r)
		}
	}
	// Another epoch need not mean another run.
	if r := parley(change("epoch 1 world", "epoch 9 world"), "replay", "-"); r.status != 0 || !strings.Contains(r.stdout, "recorded with epoch 9") {
		t.Errorf("a recording of another epoch: %+v", r)
	}
}

// A recording that differs from its run is not exported. One of another epoch is exported if it still plays as
// recorded.
func TestNothingIsExportedThatDidNotHappen(t *testing.T) {
	text := parley("", "link", shortRunLink(t)).stdout
	want := parley(text, "export", "-")
	if want.status != 0 || !strings.Contains(want.stdout, "<svg") {
		t.Fatalf("%+v", want)
	}
	other := strings.Replace(text, "epoch 1", "epoch 9", 1)
	if r := parley(other, "export", "-"); r != want {
		t.Errorf("of another epoch: %d, %s", r.status, r.stderr)
	}
	for _, format := range []string{"svg", "mermaid", "json"} {
		r := parley(strings.Replace(other, "seed 7", "seed 8", 1), "export", "-format", format, "-")
		if r.status != 4 || r.stdout != "" || !strings.Contains(r.stderr, "differs from action 1 on") || !strings.Contains(r.stderr, "recorded with epoch 9") {
			t.Errorf("%s: %+v", format, r)
		}
	}
}

// handWritten is the beginning of a journal that no run of Parley has written.
const handWritten = `{"kind":"begin","version":1,"engine":"raft","epoch":1,"script":"nodes 3\nengine raft\n"}
{"kind":"role","event":0,"time":1000000,"node":"N1","role":"candidate"}
`

// TestUnreadable checks that each way in which a link or a file can be wrong has its
// sentence, its exit status, and nothing on standard output.
func TestUnreadable(t *testing.T) {
	link := shortRunLink(t)
	text := parley("", "link", link).stdout
	rec, err := replay.ReadLink(link[1:])
	if err != nil {
		t.Fatal(err)
	}
	linkOf := func(change func(*replay.Recording)) string {
		t.Helper()
		r := rec
		change(&r)
		code, err := r.Link()
		if err != nil {
			t.Fatal(err)
		}
		return "#" + code
	}
	for _, c := range []struct {
		args   []string
		stdin  string
		status int
		says   string
	}{
		{[]string{"replay"}, "", 2, "expected a LINK or a FILE"},
		{[]string{"link", link, link}, "", 2, "expected one LINK or FILE"},
		{[]string{"export", link, "svg"}, "", 2, `expected one LINK or FILE, but also got "svg"`},
		{[]string{"replay", "-fast", link}, "", 2, "unknown flag -fast"},
		{[]string{"scenarios", "all"}, "", 2, `unexpected argument "all"`},

		{[]string{"replay", link[:40]}, "", 2, "the link is truncated"},
		{[]string{"replay", link[:40] + "x" + link[41:]}, "", 2, "the link is corrupt"},
		{[]string{"replay", "#2" + link[2:]}, "", 2, "the link starts with"},
		{[]string{"replay", "#1" + strings.Repeat("A", replay.CodeMax)}, "", 2, "at most 65536 can be read"},
		{[]string{"replay", "#"}, "", 2, "has no recording"},
		{[]string{"replay", "no/such/file"}, "", 1, "cannot read no/such/file: no such file"},
		{[]string{"replay", "recording.txt"}, "", 1, "cannot read recording.txt: no such file"},
		{[]string{"link", "."}, "", 1, "is a directory"},
		{[]string{"replay", "nonsense"}, "", 1, "cannot read nonsense: no such file"},
		{[]string{"run", "figure-8"}, "", 1, "no such scenario (see `parley scenarios`)"},
		{[]string{"replay", linkOf(func(r *replay.Recording) { r.Script.Setup.Engine = "abacus" })}, "", 2, `unknown engine "abacus"`},
		{[]string{"replay", linkOf(func(r *replay.Recording) { r.Script.Setup.Machine = "abacus" })}, "", 2, `later version of Parley: unknown state machine "abacus"`},
		{[]string{"replay", linkOf(func(r *replay.Recording) { r.Script.Setup.RulesOff = []string{"raft.gravity"} })}, "", 2, "has no rule"},

		{[]string{"export", "-"}, handWritten, 2, "standard input: the journal is incomplete: it ends after 1 events"},
		{[]string{"replay", "-"}, "epoch 1 world 1\nfly\n", 2, `standard input:2: "fly": `},
		{[]string{"replay", "-"}, strings.Replace(text, "world 1", "world 9", 1), 2, "needs a later version of Parley"},
		{[]string{"replay", "-"}, "nodes 3\nat 1s crash n1\n", 2, "standard input is a script"},
		{[]string{"link", "-"}, "nodes 3\nat 1s crash n1\n", 2, "parley run FILE"},
		{[]string{"replay", "-"}, text + strings.Repeat("# much\n", 400_000), 2, "is 2 MiB"},
		{[]string{"replay", "#s=raft-figure-8"}, "", 2, "the link is a script"},
		{[]string{"link", "#s=nothing"}, "", 2, `unknown scenario "nothing"`},
		{[]string{"run", "-script", "#s=nothing"}, "", 2, `unknown scenario "nothing"`},
		{[]string{"run", "-script", link[:40]}, "", 2, "the link is truncated"},

		{[]string{"export", "-format", "bmp", link}, "", 2, "-format must be one of svg, png, gif, mermaid, json, html"},
		{[]string{"export", "-view", "feed", link}, "", 2, "-view must be one of ring, logs, timeline"},
		{[]string{"export", "-theme", "pink", link}, "", 2, "-theme must be one of auto, light, dark"},
		{[]string{"export", "-width", "9999", link}, "", 2, "must be 200 to 4000 pixels"},
		{[]string{"export", "-t", "soon", link}, "", 2, "a moment is written as"},
		{[]string{"export", "-t", "m1", link}, "", 2, "has no markers"},
		{[]string{"export", "-t", "e2000000", link}, "", 2, "there is no event 2000000"},
		{[]string{"export", "-t", "e2000", "-"}, "nodes 1\nclients 0\nat 0s crash n1\n", 2, "there is no event 2000"},
		{[]string{"export", "-t", "300ms", "-until", "200ms", link}, "", 2, "-until is before -t"},
		{[]string{"export", "-until", "200ms", link}, "", 2, "needs both -t and -until"},
	} {
		r := parley(c.stdin, c.args...)
		if r.status != c.status || r.stdout != "" || !strings.Contains(r.stderr, c.says) || strings.Count(r.stderr, "\n") != 1 {
			t.Errorf("parley %.100q: %+v\nwant status %d and %q", c.args, r, c.status, c.says)
		}
	}
}

// TestBillionEvents checks that a link of a few characters that asks for a billion events is
// stopped and says so.
func TestBillionEvents(t *testing.T) {
	s := "epoch 1 world 1\nnodes 9\nclients 32\npace 100000/s\nlatency 0s jitter 0s disk 0s\nend 3600s digest 0123456789abcdef\n"
	r := parley(s, "replay", "-")
	if r.status != 2 || !strings.Contains(r.stdout, "the recording is too large: it was stopped after") {
		t.Errorf("%+v", r)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var stdout, stderr bytes.Buffer
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"large": s})
	if status := runCommandLine(ctx, []string{"replay", filepath.Join(dir, "large")}, nil, &stdout, &stderr); status != 1 || !strings.Contains(stderr.String(), "stopped at ") {
		t.Errorf("told to stop: %d, %q", status, stderr.String())
	}
	for _, format := range []string{"json", "svg"} {
		if r := parley(s, "export", "-format", format, "-t", "10s", "-"); r.status != 2 || !strings.Contains(r.stderr, "reached the limit of 4000000 events") {
			t.Errorf("exported as %s: %d, %q", format, r.status, r.stderr)
		}
	}
}

// TestScenarios lists the scenarios, and prints, runs and exports each by its name.
func TestScenarios(t *testing.T) {
	golden(t, "scenarios.txt", parley("", "scenarios").stdout)
	for _, e := range library.All() {
		link := "#s=" + e.Name
		text := parley("", "link", link)
		if _, _, err := replay.ReadTextFor(text.stdout, catalog.Known()); text.status != 0 || err != nil {
			t.Errorf("parley link %s: %v, %+v", link, err, text)
		}
		made := parley("", "run", "-script", link, "-format", "link")
		if made.status != 0 {
			t.Errorf("parley run -script %s: %+v", link, made)
			continue
		}
		// Some scenarios show what breaks without a rule.
		if r := parley("", "replay", strings.TrimSpace(made.stdout)); r.status != 0 && r.status != 3 || !strings.HasPrefix(r.stdout, "the run is the same") {
			t.Errorf("%s: %+v", link, r)
		}
		if r := parley("", "export", "-t", "m2", link); r.status != 0 || !strings.Contains(r.stdout, "<svg") {
			t.Errorf("parley export %s: %d, %s", link, r.status, r.stderr)
		}
	}
}

func TestAStillPictureIgnoresTheEndOfItsLink(t *testing.T) {
	for format, link := range map[string]string{"svg": "#s=raft-minority", "png": "#s=raft-minority&t=80ms"} {
		if r := parley("", "export", "-format", format, link+"&until=200ms"); r != parley("", "export", "-format", format, link) {
			t.Errorf("%s: status %d, %s", format, r.status, r.stderr)
		}
	}
}

func TestAPictureHasTheLanguageOfItsLink(t *testing.T) {
	for _, width := range []string{"0", "500"} {
		if parley("", "export", "-width", width, "/s/raft-minority?lang=zh") == parley("", "export", "-width", width, "/s/raft-minority") {
			t.Errorf("with -width %s the picture is English", width)
		}
	}
}

// TestExport writes a run in each form.
func TestExport(t *testing.T) {
	const link = "#s=raft-minority"
	out := func(args ...string) string {
		t.Helper()
		r := parley("", append(append([]string{"export"}, args...), link)...)
		if r.status != 0 || r.stderr != "" {
			t.Fatalf("parley export %q: %d, %s", args, r.status, r.stderr)
		}
		return r.stdout
	}
	for _, args := range [][]string{
		{}, {"-t", "150ms"}, {"-t", "m3", "-theme", "dark"}, {"-t", "e40", "-view", "logs"}, {"-view", "timeline"},
		{"-view", "timeline", "-t", "80ms", "-until", "200ms", "-width", "1000"}, {"-t", "80ms", "-until", "200ms"},
	} {
		svg := out(append([]string{"-format", "svg"}, args...)...)
		d := xml.NewDecoder(strings.NewReader(svg))
		d.Strict = true
		for {
			if _, err := d.Token(); errors.Is(err, io.EOF) {
				break
			} else if err != nil {
				t.Fatalf("%q is no XML: %v", args, err)
			}
		}
		if again := out(append([]string{"-format", "svg"}, args...)...); again != svg {
			t.Errorf("%q: another picture each time", args)
		}
	}
	if dark := parley("", "export", "/embed?s=raft-minority&theme=dark"); dark.stdout != out("-theme", "dark") {
		t.Errorf("the theme of a link is ignored: %s", dark.stderr)
	}
	if a, b := out("-t", "60ms"), out("-t", "300ms"); a == b {
		t.Error("two moments are the same picture")
	}
	if moving := out("-t", "80ms", "-until", "200ms"); !strings.Contains(moving, "<animate") && !strings.Contains(moving, "@keyframes") {
		t.Error("the moving picture does not move")
	}
	if f := out("-view", "flow", "-t", "0s", "-until", "200ms"); !strings.Contains(f, ">vote?<") || !strings.Contains(f, ">now leader<") {
		t.Errorf("the message flow lacks the election:\n%s", f)
	}
	if m := out("-format", "mermaid", "-until", "60ms"); !strings.HasPrefix(m, "sequenceDiagram\n") || !strings.Contains(m, ": vote?") {
		t.Errorf("%.300s", m)
	}
	for _, view := range export.Views {
		b := out("-format", "png", "-t", "80ms", "-view", view, "-width", "500", "-height", "300")
		if size, err := png.DecodeConfig(strings.NewReader(b)); err != nil || size.Width != 1000 || size.Height > 600 || size.Height < 600 && view != "flow" {
			t.Errorf("%s as png is %v, %v", view, size, err)
		}
	}
	// A timeline from the very beginning shows all of the stretch, and not only its first moment.
	if d := out("-view", "timeline", "-t", "0s", "-until", "200ms", "-theme", "light"); !strings.Contains(d, ">election<") {
		t.Error("the timeline of a stretch from the beginning has no messages")
	}
	// The journal of all of it is what parley run prints.
	if got, want := out("-format", "json"), parley("", "run", "-script", link, "-format", "json").stdout; got != want {
		t.Error("the journal is another one than parley run prints")
	}
	if with := parley("", "export", "-format", "png", "/embed?s=raft-minority&view=flow&t=60ms&until=200ms&detail=rounds"); with.stdout !=
		out("-format", "png", "-view", "flow", "-t", "60ms", "-until", "200ms", "-detail", "rounds") {
		t.Error("a PNG of the message flow ignores the range or the detail of its link")
	}
	// What the link says of the moment counts where the flags say nothing.
	with := parley("", "export", "-view", "ring", link+"&t=150ms&view=logs")
	if want := out("-t", "150ms"); with.stdout != want {
		t.Error("the moment of the link was not shown")
	}
	if with := parley("", "export", "-format", "mermaid", link+"&until=60ms"); with.stdout != out("-format", "mermaid", "-until", "60ms") {
		t.Error("the end of the link was ignored")
	}
	if with := parley("", "export", "-t", "60ms", "-theme", "light", "/embed?s=raft-minority&t=m3&theme=dark&view=feed,logs,ring"); with.stdout != out("-t", "60ms", "-theme", "light", "-view", "logs") {
		t.Error("the flags do not override the link, or its first view that can be drawn was not shown")
	}
	if with := parley("", "export", link+"&t=m3"); with.stdout != out("-t", "m3") {
		t.Error("the marker of the link was not shown")
	}
	if with := parley("", "export", link+"&t=150ms&view=logs"); with.stdout != out("-t", "150ms", "-view", "logs") {
		t.Error("the view of the link was not shown")
	}
}

// The link of a plugin's run depends on how the host calls the file, and on how it reads the effects.
func TestGoldenPluginRun(t *testing.T) {
	const (
		script = "nodes 3\nclients 2\nloss 2% copies 2% torn 100% disk 4ms pace 40/s\nfor 1500ms\nat 0s timeout n1\n" +
			"at 300ms partition n3\nat 500ms heal all\nat 700ms crash n1\nat 1100ms restart n1\n"
		want = "2872e22fb02665df"
	)
	link := parley(script, "run", "-engine", "../../examples/raft-rust/raft.wasm", "-format", "link", "-script", "-")
	recording := parley(link.stdout, "link", "-")
	if link.status != statusOK || recording.status != statusOK {
		t.Fatalf("parley run: %+v\nparley link: %+v", link, recording)
	}

	_, got, _ := strings.Cut(strings.TrimSpace(recording.stdout), "\nend 1.5s digest ")
	if got != want {
		t.Errorf("the digest is %q, want %q. Old links of plugins now replay differently. "+
			"Replace the digest only if you changed raft.wasm, fixed a bug, or raised the World's epoch.", got, want)
	}
}

func TestAFigureTakesTimesOfDay(t *testing.T) {
	const script = "nodes 3\nstarts 23:59:59\nfor 2s\n"

	for _, view := range []string{"ring", "flow", "timeline"} {
		got := parley("figure t=23:59:59.9 until=00:00:00.1\n"+script, "export", "-view", view, "-")
		want := parley("figure t=900ms until=1.1s\n"+script, "export", "-view", view, "-")
		if got.status != statusOK || got.stdout != want.stdout {
			t.Errorf("the %s differs: status %d, %s", view, got.status, got.stderr)
		}
	}
}
