package export_test

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/journal"
	"parley/consensus/spec"
	"parley/web/render/export"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/render/text/narrate"
)

// faultyRun is a run with copies, delays, losses, faults, and commands that contain markup.
const faultyRun = `engine raft
nodes 3
clients 2
seed 4
loss 8% copies 6% reorder 6% pace 30/s
at 5ms request c1: set "end; #35; <b>" "a%%b {\n} \\ ` + "`" + `"
at 220ms crash n1
at 260ms cut n2 > n3
at 330ms heal all
at 340ms restart n1
at 360ms partition n1 | n2 n3
at 420ms heal all
at 430ms off raft.vote-once
`

// run runs a script for some time, and returns its whole trace.
func run(t testing.TB, script string, length consensus.Time) (*view.Run, *trace.Log, *sim.World, scenario.Script) {
	t.Helper()
	s, err := scenario.ParseFor(script, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	c, err := catalog.Config(s.Setup)
	if err != nil {
		t.Fatal(err)
	}
	w, err := sim.New(c)
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Schedule(s.Actions); err != nil {
		t.Fatal(err)
	}
	log := new(trace.Log)
	for done := false; !done; {
		done = w.RunUntil(length, 4096) || w.LimitReached()
		_, events := w.Drain()
		for i := range events {
			log.Append(events[i])
		}
	}
	for i := range w.TextCount() {
		log.AddText(w.Text(uint32(i)))
	}
	run, err := load(w.Protocol(), w.Machine(), s.Setup, log)
	if err != nil {
		t.Fatal(err)
	}
	return run, log, w, s
}

const ms = consensus.Millisecond

// story has characters that are special in Mermaid.
var annotations = export.Annotations{Title: "A <b>storm</b>; #1", Markers: []scenario.Marker{{At: 220 * ms, Caption: "N1 crashes: {why}?"}}}

// These expressions follow Mermaid's grammar (packages/mermaid, sequenceDiagram.jison). Each statement is one line. A
// text extends to the end of its line, and contains # and ; only in entity codes, which are replaced before parsing. %%
// begins a comment.
var (
	mermaidEntity = regexp.MustCompile(`#\w+;`)
	mermaidText   = `[^#;%\n<>{}"\\` + "`" + `]+`
	mermaidLine   = regexp.MustCompile(`^ {4}(title ` + mermaidText + `|participant N\d+|actor C\d+|[NC]\d+(-\)|--\)|-x|--x)[NC]\d+: ` + mermaidText + `|Note over [NC]\d+(,[NC]\d+)?: ` + mermaidText + `)$`)
)

func TestMermaidIsInItsGrammar(t *testing.T) {
	for _, script := range []string{faultyRun, strings.NewReplacer("engine raft", "engine synod", "off raft.vote-once", "off synod.nack").Replace(faultyRun), strings.NewReplacer("engine raft", "engine multipaxos", "off raft.vote-once", "off multipaxos.nack").Replace(faultyRun)} {
		run, _, _, _ := run(t, script, 600*ms)
		for _, r := range []export.Range{{0, 150 * ms}, {200 * ms, 300 * ms}, {300 * ms, 450 * ms}, {0, 600 * ms}, {100 * ms, 99 * ms}, {700 * ms, 800 * ms}} {
			text := string(export.Mermaid(run, r, annotations))
			lines := strings.Split(strings.TrimSuffix(text, "\n"), "\n")
			if lines[0] != "sequenceDiagram" {
				t.Fatalf("it begins with %q", lines[0])
			}
			known, signals := map[string]bool{}, 0
			for _, line := range lines[1:] {
				plain := mermaidEntity.ReplaceAllString(line, "e")
				m := mermaidLine.FindStringSubmatch(plain)
				if m == nil {
					t.Fatalf("%v: not a statement: %q", r, line)
				}
				words := strings.Fields(plain)
				switch words[0] {
				case "participant", "actor":
					known[words[1]] = true
				case "title":
				default:
					signals++
					for _, name := range regexp.MustCompile(`[NC]\d+`).FindAllString(plain[:strings.Index(plain, ":")], -1) {
						if !known[name] {
							t.Errorf("%v: %s takes part and is not declared: %q", r, name, line)
						}
					}
				}
			}
			if signals > export.MermaidMax+1 || r.Until > r.From && r.From < 600*ms && signals == 0 {
				t.Errorf("%v: %d messages and notes", r, signals)
			}
		}
	}
}

func TestMermaidEscapesAnnotations(t *testing.T) {
	run, _, _, _ := run(t, faultyRun, 600*ms)
	text := string(export.Mermaid(run, export.Range{From: 100 * ms, Until: 450 * ms}, annotations))
	for _, want := range []string{"title A #60;b#62;storm#60;/b#62;#59; #35;1\n", "crashes\n    Note over N1,N3: N1 crashes: #123;why#125;?\n"} {
		if !strings.Contains(text, want) {
			t.Errorf("there is no %q in\n%s", want, text)
		}
	}
}

// What is committed has the name of its command, and not only an index.
func TestEntriesHaveNames(t *testing.T) {
	run, _, _, _ := run(t, "engine raft\nnodes 3\nseed 7\nat 400ms request c1: set x 1", 600*ms)
	text := string(export.Mermaid(run, export.Range{Until: 600 * ms}, export.Annotations{}))
	if !strings.Contains(text, "commits x=1") || !strings.Contains(text, "title Raft, ") {
		t.Errorf("the command has no name in\n%s", text)
	}
}

// A journal can be read back completely, and a page can show it.
func TestJournalOfAPageIsReadBack(t *testing.T) {
	run, _, w, s := run(t, faultyRun, 500*ms)
	known := func(string) *spec.Protocol { return w.Protocol() }
	for _, until := range []consensus.Time{0, 123 * ms, 500 * ms} {
		file := export.File{Kind: "json", Scene: view.Scene{Run: run}, Script: s.String(), Range: export.Range{Until: until}}
		encoded, _ := file.Encode()
		j, err := journal.Read(bytes.NewReader(encoded), known)
		if err != nil {
			t.Fatal(err)
		}
		if err := j.Check(); err != nil || j.Log.Len() != run.CountEventsUntil(until) {
			t.Errorf("until %v: %v, %d events of %d", until, err, j.Log.Len(), run.CountEventsUntil(until))
		}
		if until == 500*ms && j.Digest != w.Digest() {
			t.Errorf("the digest is %v, want %v", j.Digest, w.Digest())
		}
		again, err := load(j.Protocol, nil, j.Setup, &j.Log)
		if err != nil {
			t.Fatal(err)
		}
		a, b := run.State(run.CountEventsUntil(until)), again.State(again.Len())
		if len(a.Messages) != len(b.Messages) || a.Nodes[0].Term != b.Nodes[0].Term || a.Nodes[1].Commit != b.Nodes[1].Commit {
			t.Errorf("until %v the page would show something else", until)
		}
		if n := again.Len(); n > 0 && narrate.Sentence(again, n-1) != narrate.Sentence(run, n-1) {
			t.Errorf("until %v: %q, want %q", until, narrate.Sentence(again, n-1), narrate.Sentence(run, n-1))
		}
	}
}

// Control characters of a command stay in one line.
func TestNothingBreaksALine(t *testing.T) {
	run, _, _, _ := run(t, faultyRun, 60*ms)
	annotations := annotations
	annotations.Title = "a\x1b\x7f\u0080\u009b\u009fb"
	for i, c := range string(export.Mermaid(run, export.Range{Until: 60 * ms}, annotations)) {
		if c < ' ' && c != '\n' || c >= 0x7f && c <= 0x9f {
			t.Errorf("the diagram has the character %q at %d", c, i)
		}
	}
}

// load returns a run that holds a trace.
func load(p *spec.Protocol, m *consensus.MachineInfo, setup scenario.Setup, log *trace.Log) (*view.Run, error) {
	s := new(view.Run)
	s.Open(p, m, setup, presenter.For)
	if err := s.AddEvents(0, log.Events(0, log.Len()), 0, log.Texts()); err != nil {
		return nil, err
	}
	return s, nil
}

func TestMermaidOfAShortRange(t *testing.T) {
	run, _, _, _ := run(t, "engine raft\nnodes 3\nclients 1\nlatency 10ms jitter 0s disk 1ms\nat 1ms cut n2 > n3\nat 2ms timeout n2\n", 100*ms)
	markers := []scenario.Marker{{At: 0, Caption: "too early"}, {At: ms, Caption: "first"}, {At: 15 * ms, Caption: "last"}, {At: 16 * ms, Caption: "too late"}}
	const want = `sequenceDiagram
    title Raft, 1.000 ms – 15.000 ms
    participant N1
    participant N2
    participant N3
    Note over N1,N3: The link from N2 to N3 is cut.
    Note over N1,N3: first
    Note over N2: timed out, term 1
    N2-xN3: vote?
    N2-)N1: vote?
    Note over N1: yes
    Note over N1,N3: last
`
	got := string(export.Mermaid(run, export.Range{From: ms, Until: 15 * ms}, export.Annotations{Markers: markers}))
	if !slices.Equal(strings.Fields(got), strings.Fields(want)) { // times contain non-breaking spaces
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestAddedNodesAreExported(t *testing.T) {
	run, _, _, _ := run(t, "nodes 3\nat 1ms timeout n1\nat 100ms add n4\nat 100ms operator: add-voter n4\n", 200*ms)
	all := export.Range{Until: 200 * ms}
	if !strings.Contains(string(export.Mermaid(run, all, export.Annotations{})), "participant N4") {
		t.Error("the diagram lacks N4")
	}
}

// calm has N1 as its leader from 20 ms on.
const calm = "nodes 3\nclients 4\nlatency 10ms jitter 0s disk 0s\nat 0s timeout n1\n"

func TestMermaidLeavesOutHeartbeats(t *testing.T) {
	run, _, _, _ := run(t, calm+"at 900ms request c1 via n1: set x 1\n", consensus.Second)
	text := string(export.Mermaid(run, export.Range{From: 200 * ms, Until: 940 * ms}, export.Annotations{}))
	for _, want := range []string{"actor", "C1-)N1: ", "N1-)N2: ", "N2--)N1: ", "N1--)C1: "} {
		if strings.Count(text, want) != 1 {
			t.Errorf("want one %q in\n%s", want, text)
		}
	}
}

func TestALongMermaidDiagramSaysWhatItLeavesOut(t *testing.T) {
	run, _, _, _ := run(t, calm+"at 0s pace 200/s\nat 2s crash n2\n", 2*consensus.Second)
	_, body, _ := strings.Cut(string(export.Mermaid(run, export.Range{Until: 2 * consensus.Second}, export.Annotations{})), "Not shown: ")
	if strings.Count(body, "\n") != export.MermaidMax+1 || !strings.Contains(body, "N2: crashes") {
		t.Errorf("after the note comes\n%s", body)
	}
}

func TestMermaidCrossesOnlyWhatIsLostWithinItsRange(t *testing.T) {
	run, _, _, _ := run(t, calm+"at 5ms crash n3\n", 20*ms)
	for until, want := range map[consensus.Time]string{10*ms - 1: "vote?", 10 * ms: "N1-xN3"} {
		if text := string(export.Mermaid(run, export.Range{Until: until}, export.Annotations{})); !strings.Contains(text, want) {
			t.Errorf("until %v there is no %s in\n%s", until, want, text)
		}
	}
}

func TestControlCharactersOfATitleBecomeSpaces(t *testing.T) {
	run, _, _, _ := run(t, "nodes 1\n", ms)
	annotations := export.Annotations{Title: "a\nb\x1fc\x7fd", Markers: []scenario.Marker{{Caption: "alone"}}}
	if text := string(export.Mermaid(run, export.Range{Until: ms}, annotations)); !strings.Contains(text, "title a b c d\n") || !strings.Contains(text, "over N1: alone\n") {
		t.Errorf("the diagram is\n%s", text)
	}
}
