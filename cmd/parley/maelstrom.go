package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"parley/cmd/parley/maelstrom"
	"parley/consensus"
)

const maelstromUsage = `usage: parley maelstrom [flags] PROGRAM [ARG…]

Runs a program that speaks the protocol of Maelstrom (JSON lines, workload lin-kv) as a cluster, draws it in
your browser, and judges whether its answers are linearizable. For example:

  parley maelstrom -nodes 5 -nemesis partition python3 raft.py

Each node is a real process, and time is real. So you can look at a run again, but you cannot repeat it,
not even with the same seed. The program runs with your rights, as if you had started it yourself.

The exit status is 3 if the answers are not linearizable. It is 1 if a node has broken the protocol or has
ended, or if no write has succeeded. It is 5 if the check ran out of budget, so that the verdict is unknown.
Ctrl-C ends the run early, and judges what has happened. In scripts, use -check.
`

// maelstromOptions are the flags of parley maelstrom. They have the names and units of Maelstrom.
type maelstromOptions struct {
	maelstrom.Config
	viewer
	checkOnly   bool
	concurrency string
	outDir      string
}

// maelstromNodesMax keeps the number of processes reasonable.
const maelstromNodesMax = 25

func newMaelstromFlags(o *maelstromOptions) *flag.FlagSet {
	o.Config = maelstrom.Config{
		Nodes: 3, TimeLimit: 30 * time.Second, Timeout: time.Second, InitTimeout: 10 * time.Second,
		Latency: 10 * time.Millisecond, Distribution: "constant", FaultInterval: 5 * time.Second,
	}
	f := newFlags("maelstrom")
	o.addFlags(f)
	f.BoolVar(&o.checkOnly, "check", false, "show no page, and end after the verdict")
	numberFlag(f, &o.Nodes, "nodes", 1, maelstromNodesMax, "`NUMBER` of nodes")
	f.BoolVar(&o.FromZero, "from-zero", false, "name the nodes n0, n1, … as Maelstrom's --node-count does, and not n1, n2, …")
	f.StringVar(&o.concurrency, "concurrency", "2n", "`NUMBER` of clients; 2n is two for each node")
	f.Float64Var(&o.Rate, "rate", 10, "`NUMBER` of requests in a second, of all clients together")
	unitDurationFlag(f, &o.TimeLimit, "time-limit", time.Second, "`SECONDS` in which clients send requests")
	unitDurationFlag(f, &o.Timeout, "timeout", time.Second, "`SECONDS` that a client waits for an answer")
	unitDurationFlag(f, &o.InitTimeout, "init-timeout", time.Second, "`SECONDS` that a node may take to start and answer init")
	unitDurationFlag(f, &o.Latency, "latency", time.Millisecond, "mean delay between nodes in `MILLISECONDS`")
	textFlag(f, &o.Distribution, "latency-dist", func(name string) error {
		if maelstrom.Distributions[name] == nil {
			return errors.New("it is constant, uniform or exponential")
		}
		return nil
	}, "`NAME` of the distribution of delays: constant, or uniform or exponential, which reorder messages")
	f.Func("nemesis", "`FAULTS` with commas between them: partition, pause, kill (a node needs its own files to survive that)",
		o.setFaults)
	unitDurationFlag(f, &o.FaultInterval, "nemesis-interval", time.Second, "`SECONDS` that a fault lasts, and between two faults")
	f.Uint64Var(&o.Seed, "seed", 0, "`NUMBER` that decides requests, delays and faults (default: a random one)")
	f.StringVar(&o.outDir, "out", "parley-maelstrom",
		"`DIR` for the trace and the standard error of each node; the next run overwrites them")
	return f
}

// unitDurationFlag defines a flag for *p, which holds the default. It takes a time such as 500ms, or a number of units.
func unitDurationFlag(flags *flag.FlagSet, p *time.Duration, name string, unit time.Duration, usage string) {
	flags.Var(&checkedFlag{strconv.Itoa(int(*p / unit)), func(text string) error {
		d, err := time.ParseDuration(text)
		if err != nil {
			d, err = time.ParseDuration(text + strings.TrimPrefix(unit.String(), "1")) // "1ms" gives the suffix "ms"
		}
		if err != nil || d < 0 || d > 24*time.Hour {
			return errors.New("it is a number or a time such as 500ms, and at most 24h")
		}
		*p = d
		return nil
	}}, name, usage)
}

// setFaults reads the value of -nemesis.
func (o *maelstromOptions) setFaults(list string) error {
	for name := range strings.SplitSeq(list, ",") {
		if maelstrom.Faults[name] == nil {
			return errors.New("the faults are partition, pause and kill")
		}
		if name == "pause" && !maelstrom.CanPause {
			return errors.New("this system cannot pause a process")
		}
		o.Faults = append(o.Faults, name)
	}
	return nil
}

// completeConfig checks the flags that depend on others, and fills in the rest of the configuration.
func (o *maelstromOptions) completeConfig(command []string) error {
	count, perNode := strings.CutSuffix(o.concurrency, "n")
	clients, err := strconv.Atoi(count)
	switch {
	case len(command) == 0:
		return errors.New("name the program of a node, such as ./my-node")
	case err != nil || clients < 1 || clients > consensus.ClientsMax:
		return fmt.Errorf("-concurrency is a number from 1 to %d, or a number for each node, such as 2n", consensus.ClientsMax)
	case !(o.Rate >= 0.01 && o.Rate <= 10_000): // in this form it also refuses NaN
		return errors.New("-rate is a number from 0.01 to 10000")
	case o.FaultInterval < 100*time.Millisecond:
		return errors.New("-nemesis-interval is at least 100ms")
	}
	if perNode {
		clients = min(clients*o.Nodes, consensus.ClientsMax)
	}
	if o.Seed == 0 {
		o.Seed = 1 + rand.Uint64N(1_000_000)
	}
	o.Command = command
	o.Clients = clients
	o.LogDir = o.outDir
	return nil
}

func (o *maelstromOptions) run(ctx context.Context, c *invocation) error {
	if err := o.completeConfig(c.flags.Args()); err != nil {
		return wrongUsage(err)
	}
	// A closed terminal or pipe must not make this program exit before it has stopped the nodes.
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGHUP)
	defer stop()
	brokenPipes := make(chan os.Signal, 1)
	signal.Notify(brokenPipes, syscall.SIGPIPE)
	defer signal.Stop(brokenPipes)

	if err := os.MkdirAll(o.outDir, 0o755); err != nil {
		return err
	}
	file, err := os.Create(filepath.Join(o.outDir, "trace.ndjson"))
	if err != nil {
		return err
	}
	defer file.Close()
	return o.runWithPage(ctx, c, newSpool(file))
}

// runWithPage calls runAndCheck. Unless -check is set, it also serves a page that shows the trace. The page opens when
// the nodes are ready, and stays until ctx ends.
func (o *maelstromOptions) runWithPage(ctx context.Context, c *invocation, trace *spool) error {
	serveTrace := func(w http.ResponseWriter, r *http.Request) { trace.serveAndFollow(ctx, w, r) }
	var pageServer sync.WaitGroup
	isPageShown := false
	o.OnReady = func() {
		isPageShown = !o.checkOnly
		if isPageShown {
			pageServer.Go(func() { // If the page fails, the run continues without it.
				reportError(c.stderr, "maelstrom", o.show(ctx, c, serveTrace))
			})
		}
	}
	err := o.runAndCheck(ctx, c, trace)
	if !isPageShown {
		return err
	}
	status := reportError(c.stderr, "maelstrom", err)
	if ctx.Err() == nil {
		fmt.Fprintln(c.stdout, "The nodes have ended. The page stays until you press Ctrl-C.")
	}
	pageServer.Wait()
	return &exitError{status: status} // without err, which is printed already
}

// runAndCheck runs the cluster and prints the verdict.
func (o *maelstromOptions) runAndCheck(ctx context.Context, c *invocation, trace *spool) error {
	out := terminalWriter{c.stdout}
	o.Trace = trace
	o.OnProgress = func(sentence string) { fmt.Fprintln(out, sentence) }
	fmt.Fprintf(out, "Nodes: %d. Clients: %d. Time limit: %s. Seed: %d.\n", o.Nodes, o.Clients, o.TimeLimit, o.Seed)
	history, err := maelstrom.Run(ctx, o.Config)
	trace.markComplete()
	if history.IsEmpty() {
		return cmp.Or(err, errors.New("the run was stopped before all nodes had answered init"))
	}
	fmt.Fprintln(out)
	verdictErr := history.Check(out)
	fmt.Fprintf(out, "\nThe logs of the nodes are in %s. "+
		"The run was real, so it cannot be repeated. To look at it again:\n  parley open %s\n", o.outDir, trace.file.Name())
	if errors.Is(verdictErr, maelstrom.ErrNotLinearizable) {
		return &exitError{status: statusViolated, err: errors.Join(verdictErr, err)}
	}
	if errors.Is(verdictErr, maelstrom.ErrUndecided) {
		verdictErr = &exitError{status: statusUnknown, err: verdictErr}
	}
	return cmp.Or(err, verdictErr)
}
