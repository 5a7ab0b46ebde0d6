package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/journal"
	"parley/consensus/phrase"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/search"
	"parley/consensus/sim"
	"parley/consensus/trace"
)

const runUsage = `usage: parley run [flags]

Runs a cluster without a browser, and prints all events and the digest of the run. The same flags and
the same script give the same digest on every machine. Flags override the script. "parley help script"
explains scripts, and "parley help events" explains the output.

The run lasts at least until the last line of its script. After it, standard error tells which requests
of an operator were refused, and which promises the algorithm no longer makes, for example after a wiped disk.
`

// runOptions are the flags of parley run. Only those that are given override the script.
type runOptions struct {
	engine  string
	machine string
	nodes   int
	seed    uint64
	length  string
	script  string
	format  string
}

func newRunFlags(o *runOptions) *flag.FlagSet {
	f := newFlags("run")
	d := scenario.Defaults()
	f.StringVar(&o.engine, "engine", d.Engine, "`NAME` of the algorithm, or the file of an own engine: my.wasm")
	f.StringVar(&o.machine, "machine", d.Machine, "`NAME` of the state machine, see \"parley help machines\"")
	f.IntVar(&o.nodes, "nodes", d.Nodes, "number of nodes, 1 to "+strconv.Itoa(consensus.NodesMax))
	f.Uint64Var(&o.seed, "seed", d.Seed, "seed of all that is random")
	f.StringVar(&o.length, "for", scenario.ForDefault.String(), "`TIME` to run, in the cluster's own time: 500ms, 10s")
	f.StringVar(&o.script, "script", "", "`FILE` with what to do, - for standard input")
	f.StringVar(&o.format, "format", "text", "text, json (an object a line), or link: the link of the run")
	return f
}

func (o *runOptions) run(ctx context.Context, c *call) error {
	if o.format != "text" && o.format != "json" && o.format != "link" {
		return wrongUsage(fmt.Errorf("-format is text, json or link, not %q", o.format))
	}
	given := map[string]bool{}
	c.flags.Visit(func(f *flag.Flag) { given[f.Name] = true })
	if !given["engine"] {
		o.engine = ""
	}
	s := &source{}
	s.rec.Script.Setup = scenario.Defaults()
	if o.script != "" {
		var err error
		if s, err = c.readSource(ctx, o.script, o.engine); err != nil {
			return err
		}
	}
	script := s.rec.Script
	script.For = cmp.Or(s.end(), script.End())
	if err := o.override(&script, given); err != nil {
		return wrongUsage(err)
	}
	if o.format != "link" {
		return play(ctx, script, o.format, c.stdout, c.stderr)
	}
	link, err := linkOf(script)
	if err == nil {
		_, err = fmt.Fprintln(c.stdout, link)
	}
	return err
}

// override changes a script as the given flags say, and checks the result.
func (o *runOptions) override(s *scenario.Script, given map[string]bool) (err error) {
	if err := chooseEngine(&s.Setup, o.engine); err != nil {
		return err
	}
	if given["machine"] {
		s.Setup.Machine = o.machine
	}
	if given["nodes"] {
		s.Setup.Nodes = o.nodes
	}
	if given["seed"] {
		s.Setup.Seed = o.seed
	}
	if given["for"] {
		if s.For, err = scenario.ParseSpan(o.length); err != nil {
			return fmt.Errorf("-for: %w", err)
		}
		if s.For <= 0 || s.For > scenario.RunMax {
			return fmt.Errorf("-for is more than 0 and at most %s, not %s", scenario.RunMax, s.For)
		}
		if n := len(s.Actions); n > 0 && s.Actions[n-1].At > s.For {
			return fmt.Errorf("-for %s ends the run before its last action, %q", s.For, s.Actions[n-1])
		}
	}
	return checkScript(s)
}

// checkScript returns an error if this program cannot run a script.
func checkScript(s *scenario.Script) error {
	config, err := registry.Config(s.Setup)
	if err != nil {
		return err
	}
	if err := s.Validate(); err != nil {
		return err
	}
	return s.Fits(config.Algorithm.Protocol)
}

// sliceMax is the number of events after which a run prints them, and checks whether it should stop.
const sliceMax = 4096

// play runs a script until its time For, and prints the trace as text or json, and then the runNotes. If the run breaks a
// promise, the error has statusViolated.
func play(ctx context.Context, s scenario.Script, format string, stdout, stderr io.Writer) error {
	w, err := registry.Start(s)
	if err != nil {
		return wrongInput(err)
	}
	var p printer = newTextPrinter(w)
	if format == "json" {
		p = jsonPrinter{journal.NewWriter(w.Protocol(), w.Text), w}
	}
	out := bufio.NewWriterSize(stdout, 64<<10) // it keeps its first error until Flush
	out.Write(p.begin(s))
	var notes runNotes
	answers, violations := search.NewJudge(w), 0
	for done := false; !done; {
		if ctx.Err() != nil {
			return fmt.Errorf("stopped at %s of %s", w.Now(), s.For)
		}
		done = w.RunUntil(s.For, sliceMax) || w.Full()
		first, events := w.Drain()
		for i := range events {
			if events[i].Kind == trace.Violation {
				violations++
			}
			notes.observe(&events[i])
			answers.Observe(&events[i], uint32(first+i))
			out.Write(p.Event(out.AvailableBuffer(), &events[i]))
		}
		if err := out.Flush(); err != nil {
			return err
		}
	}
	verdict := fmt.Errorf("invariants broke %d times", violations)
	if promise, event, at := answers.Broken(); promise != nil {
		violations++
		verdict = fmt.Errorf("%s is broken: at %s, in event %d, a client got an answer that no single machine gives", promise.ID, at, event)
	}
	out.Write(p.end(violations))
	if err := errors.Join(out.Flush(), notes.print(w, stderr), checkComplete(w, s.For)); err != nil || violations == 0 {
		return err
	}
	return &exitError{status: statusViolated, err: verdict}
}

// checkComplete returns an error if a run has halted or was full before its end, or if an action still waits for its
// message.
func checkComplete(w *sim.World, end consensus.Time) error {
	switch waiting := w.Waiting(); {
	case w.Halted() != "":
		return fmt.Errorf("the run ends at %s: %s", w.Now(), phrase.English(w.Halted()))
	case w.Heavy():
		return fmt.Errorf("the run is full at %s: its messages and disks take more than %d MiB; a shorter run (-for), or one with fewer and smaller messages, prints all of it",
			w.Now(), sim.HeldMax>>20)
	case w.Now() < end:
		return fmt.Errorf("the run is full at %s: it has %d events; a shorter run (-for) or a lighter load prints all of it", w.Now(), w.Events())
	case len(waiting) > 0:
		return wrongInput(fmt.Errorf("%q was never done: no such message was sent until %s", waiting[0], end))
	}
	return nil
}

// printer makes the lines of a trace in some format.
type printer interface {
	begin(scenario.Script) []byte
	Event(line []byte, e *trace.Event) []byte // appends to line
	end(violations int) []byte
}

// textPrinter makes a line for each event, for people and for grep.
type textPrinter struct {
	world    *sim.World
	lines    trace.Printer
	commands map[request]string // the text of each request so far
}

// request identifies a command of a client.
type request struct {
	client consensus.NodeID
	seq    uint32
}

func newTextPrinter(w *sim.World) *textPrinter {
	p := &textPrinter{world: w, commands: map[request]string{}}
	w.Setup().Commands(func(client consensus.NodeID, seq uint32, command string) { p.commands[request{client, seq}] = command })
	p.lines = trace.Printer{
		Protocol: w.Protocol(),
		Command:  func(client consensus.NodeID, seq uint32) string { return p.commands[request{client, seq}] },
		Dial: func(d uint8, v int64) (name, text string) {
			return scenario.Dial(d).String(), scenario.FormatDial(scenario.Dial(d), v)
		},
	}
	return p
}

// begin returns the script as a comment, so that the output says how to repeat the run.
func (p *textPrinter) begin(s scenario.Script) (text []byte) {
	for line := range strings.Lines(s.StringFor(registry.Known())) {
		text = append(text, "# "+line...)
	}
	return text
}

func (p *textPrinter) Event(line []byte, e *trace.Event) []byte {
	for i := len(p.lines.Texts); i < p.world.Texts(); i++ {
		p.lines.Texts = append(p.lines.Texts, p.world.Text(uint32(i)))
	}
	if e.Kind == trace.Invoke {
		p.commands[request{e.Node, e.B}] = p.lines.Texts[e.D]
	}
	return append(p.lines.Append(line, e), '\n')
}

func (p *textPrinter) end(violations int) []byte {
	w := p.world
	return fmt.Appendf(nil, "# %d events, %d violations, until %s\ndigest %s\n", w.Events(), violations, w.Now(), w.Digest())
}

// jsonPrinter makes a journal, for programs.
type jsonPrinter struct {
	*journal.Writer
	world *sim.World
}

func (p jsonPrinter) begin(s scenario.Script) []byte { return p.Begin(nil, s.String()) }

func (p jsonPrinter) end(violations int) []byte {
	return p.End(nil, p.world.Now(), violations, p.world.Digest())
}
