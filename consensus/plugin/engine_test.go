package plugin

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/internal/phrase"
)

// puppet stands in for an instance of WebAssembly. The data of each input says which imports it calls, as in
// "set_timer 1 50; append | text". After the bar comes the data of a call:
//
//   - "$" is the result of the last call that had one.
//   - "@" is the number of steps that the instance has done.
//   - "#9" is 9 bytes.
//   - For note_log, it is the terms of the entries.
type puppet struct {
	host   Host
	memory []byte
	result []byte
	steps  int
}

var puppetImports = slices.Concat(parleyFunctions, wasiFunctions)

func (*puppet) Instantiate(h Host) (Instance, error) { return &puppet{host: h}, nil }
func (p *puppet) Read(_ uint32, b []byte) bool       { return copy(b, p.memory) == len(b) }
func (p *puppet) Write(_ uint32, b []byte) bool      { p.memory = slices.Clone(b); return true }
func (*puppet) Fuel() int32                          { return 0 }
func (*puppet) SetFuel(int32)                        {}
func (*puppet) Close()                               {}

func (p *puppet) Call(string, ...uint32) error {
	p.steps++
	for line := range strings.SplitSeq(string(p.read()), "; ") {
		if line != "" {
			p.call(line)
		}
	}
	return nil
}

func (p *puppet) read() []byte {
	p.memory = nil
	p.host(0, []uint32{0})
	return p.memory
}

func (p *puppet) call(line string) {
	head, data, _ := strings.Cut(line, " | ")
	name, numbers, _ := strings.Cut(head, " ")
	i := slices.IndexFunc(puppetImports, func(f *hostFunction) bool { return f.name == name })
	f, args := puppetImports[i], parseNumbers(numbers)
	switch p.memory = []byte(data); {
	case data == "$":
		p.memory = p.result
	case data == "@":
		p.memory = []byte(strconv.Itoa(p.steps))
	case strings.HasPrefix(data, "#"):
		p.memory = make([]byte, parseNumbers(data[1:])[0])
	case name == "note_log":
		p.memory = nil
		for _, term := range parseNumbers(data) {
			p.memory = append(binary.LittleEndian.AppendUint32(p.memory, term), make([]byte, logEntrySize-4)...)
		}
	}
	if f.elementSize > 0 {
		args = append(args, 0, uint32(len(p.memory)/f.elementSize))
	}
	p.host(i, args)
	if f.resultCount > 0 {
		p.result = p.read()
	} else if f.runOnProcess != nil {
		p.result = p.memory
	}
}

// parseNumbers reads numbers. "c1" is the number of the first client.
func parseNumbers(text string) (numbers []uint32) {
	for word := range strings.FieldsSeq(text) {
		digits, isClient := strings.CutPrefix(word, "c")
		n, err := strconv.ParseInt(digits, 10, 64)
		if err != nil {
			panic(err)
		}
		if isClient {
			n += int64(consensus.ClientFirst) - 1
		}
		numbers = append(numbers, uint32(n))
	}
	return numbers
}

// newPuppet returns the first of three nodes.
func newPuppet() *engine {
	m, store := &Module{program: &puppet{}, layout: layout{hostFunctions: puppetImports}}, kv.Type()
	return m.New(consensus.Config{ID: 1, Nodes: consensus.FirstNodes(3), Seed: 7, Machine: store.New(), Info: store.Info}).(*engine)
}

// perform lets a puppet make some calls in one step.
func perform(e consensus.Engine, calls string) *consensus.Effects {
	out := new(consensus.Effects)
	e.Step(&consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Command: []byte(calls)}}, out)
	return out
}

func TestCallsBecomeEffects(t *testing.T) {
	out := perform(newPuppet(), "append | lost; replace | a; append | b; send 3 2 9 255 | hi; set_timer 1 50; set_timer 2 -7; answer c1 4 | done; refuse c2 5 3")
	got := fmt.Sprint(string(out.Write), out.Replace, out.Messages, out.Timers, out.Replies)
	want := fmt.Sprint("ab", true,
		[]consensus.Message{{From: 1, To: 3, Kind: consensus.KindEngine + 1, Term: 9, Flags: allFlags, Data: []byte("hi")}},
		[]consensus.TimerChange{{Timer: 1, After: 50 * consensus.Microsecond}, {Timer: 2, After: -1}},
		[]consensus.Reply{
			{Client: consensus.ClientFirst, Seq: 4, Status: consensus.StatusDone, Result: []byte("done")},
			{Client: consensus.ClientFirst + 1, Seq: 5, Status: consensus.StatusNotLeader, Leader: 3},
		})
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestACallBeyondALimitCrashesTheNode(t *testing.T) {
	for _, c := range []struct {
		calls       string
		good, wrong int
		says        string
	}{
		{"send %d 1 0 0", 3, 4, "there is no node 4"},
		{"send %d 1 0 0", 2, 1, "must go to another node"},
		{"send %d 1 0 0", 2, 0, "must go to another node"},
		{"send 2 %d 0 0", 1, 0, "message kinds"},
		{"send 2 %d 0 0", KindsMax, KindsMax + 1, "message kinds"},
		{"send 2 1 0 0 | #%d", consensus.MessageMax, consensus.MessageMax + 1, "a message can be at most"},
		{"answer c1 1 | #%d", consensus.MessageMax, consensus.MessageMax + 1, "a message can be at most"},
		{"answer %d 1", int(consensus.ClientFirst), 1, "there is no client 1"},
		{"answer %d 1", int(consensus.ClientFirst), int(consensus.ClientFirst) + 1<<16, "there is no client"},
		{"refuse %d 1 0", int(consensus.ClientFirst), 0, "there is no client 0"},
		{"refuse c1 1 %d", 0, -1, "there is no node -1"},
		{"set_timer %d 1", consensus.TimersMax - 1, consensus.TimersMax, "the timers are"},
		{"apply 1 c1 1 | #%d", consensus.CommandMax, consensus.CommandMax + 1, "a command can be at most"},
		{"apply 1 %d 1", 0, 2, "there is no client 2"},
		{"apply %d 0 0", 1, 0, "log indexes"},
		{"note_apply %d 0 0 0", indexLimit - 1, indexLimit, "log indexes"},
		{"note_log %d", 1, 0, "log indexes"},
		{"note_log %d | 1 1", indexLimit - 2, indexLimit - 1, "log indexes"},
		{"note %d 1 0 0 0", PreCandidate, PreCandidate + 1, "the roles are"},
		{"note 0 1 %d 0 0", 3, 4, "there is no node 4"},
		{"note 0 1 0 %d 0", 3, 4, "there is no node 4"},
		{"print | #%d", StepBytesMax - 1, StepBytesMax, "MiB in one step"},
	} {
		e, calls := newPuppet(), "append | x; "+c.calls
		for range 2 { // The limits are those of one step.
			if out := perform(e, fmt.Sprintf(calls, c.good)); out.Failure.Kind != consensus.NoFailure {
				t.Errorf("%s with %d: %s", c.calls, c.good, out.Failure.Text)
			}
		}
		out := perform(newPuppet(), fmt.Sprintf(calls, c.wrong))
		if out.Failure.Kind != consensus.Trapped || !strings.Contains(phrase.English(out.Failure.Text), c.says) || len(out.Write) > 0 {
			t.Errorf("%s with %d: writes %q, and fails with %.200q", c.calls, c.wrong, out.Write, out.Failure.Text)
		}
	}
}

func TestEachStepMayMakeTheSameNumberOfCalls(t *testing.T) {
	e := newPuppet()
	const reading = 1 + len("save; ")*CallsMax>>14 // what it costs to read the input; each save is followed by a read
	most := strings.Repeat("save; ", (CallsMax-reading)/2)
	for range 2 {
		if out := perform(e, most); out.Failure.Kind != consensus.NoFailure {
			t.Fatal(out.Failure.Text)
		}
	}
	if out := perform(e, strings.Repeat("save; ", CallsMax/2)); out.Failure.Kind != consensus.Halted {
		t.Errorf("too many calls: %+v", out.Failure)
	}
}

func TestACrashShowsOnlyWhatItsStepHasPrinted(t *testing.T) {
	for printed, want := range map[string]string{"now": "now", "noise panic: why": "panic: why"} {
		e := newPuppet()
		perform(e, "print | earlier")
		out := perform(e, "print | "+printed+"; proc_exit 3; print | later; proc_exit 4")
		if got := phrase.English(out.Failure.Text); got != want+"\nthe engine exited with status 3" {
			t.Errorf("after %q: %q", printed, got)
		}
	}
}

func TestASnapshotRestoresValuesAndSessions(t *testing.T) {
	e := newPuppet()
	snapshot := perform(e, "apply 1 c1 1 | set x 1; apply 2 c2 1 | get x; apply 3 c1 2 | set x 2; save; append | $").Write
	restored := newPuppet()
	perform(restored, "load | "+string(snapshot))
	if got, want := fmt.Sprint(restored.Inspect().Machine), fmt.Sprint(e.Inspect().Machine); got != want {
		t.Errorf("the inspector shows %s, want %s", got, want)
	}
	out := perform(restored, "apply 4 c2 1 | get x; append | $; apply 5 c2 2 | get x; append | $")
	if notes := spell(out); string(out.Write) != "12" || notes != "apply 4 of term 0 again, apply 5 of term 0" {
		t.Errorf("a repeated and a new read get %q, with the notes %q", out.Write, notes)
	}
	if out := perform(restored, "load | nonsense"); !strings.Contains(out.Failure.Text, "not a snapshot") {
		t.Errorf("loading nonsense: %+v", out.Failure)
	}
}

// Clones share a tape, and a closed instance repeats it. Neither may show in what a node does.
func TestClonesActLikeNodesThatWereNeverCloned(t *testing.T) {
	choices := []string{
		"append | @", "random_get 0 8; append | $", "poll_oneoff 0 0 0 0; clock_time_get 0 0 0; append | $", "print | @",
		"apply 1 c1 1 | set x 1", "apply 2 c1 2 | set x 2", "apply 3 c2 1 | get x; append | $", "save; append | $",
		"note_log 1 | 1", "note_log 1 | 1 1 1", "note_log 1 | 1 1 1 2", "note_log 1 | 1 1 1 3", "note_log 1 | 1 2", "note_log 3 | 1 2",
		"note 1 2 1 0 0", "note 2 2 1 1 1",
	}
	type branch struct {
		engine consensus.Engine
		past   []string
	}
	for seed := range 30 {
		random, first := consensus.Rand(seed), newPuppet()
		pick := func(n int) int { return int(random.Uint64() % uint64(n)) }
		branches := []*branch{{engine: first}}
		for range 60 {
			b := branches[pick(len(branches))]
			calls := choices[pick(len(choices))]
			switch other := branches[pick(len(branches))]; pick(6) {
			case 0:
				branches = append(branches, &branch{b.engine.Clone(), slices.Clone(b.past)})
				continue
			case 1:
				first.tape.module.CloseIdle()
			case 2, 3:
				if len(other.past) > len(b.past) { // It may follow the tape of the other one.
					calls = other.past[len(b.past)]
				}
			}
			alone := newPuppet()
			for _, earlier := range b.past {
				perform(alone, earlier)
			}
			b.past = append(b.past, calls)
			outcome := func(e consensus.Engine) string {
				out := perform(e, calls)
				return fmt.Sprint(out.Write, out.Notes, out.Failure, e.Inspect())
			}
			if got, want := outcome(b.engine), outcome(alone); got != want {
				t.Fatalf("after %q\ngot  %s\nwant %s", b.past, got, want)
			}
		}
	}
}
