package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"

	"parley/cmd/parley/mitlab"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/recovery"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
)

const fuzzUsage = `Runs a cluster over and over with random faults until an invariant is violated. It then shrinks the failing
run and prints it, step by step and as a link. Switch a rule off to see what it protects:

  parley fuzz -off raft.commit-only-current-term

Or add Byzantine nodes. A Byzantine fault-tolerant algorithm gets as many as it tolerates, unless you set -byzantine:

  parley fuzz -lie bluff
  parley fuzz -engine tendermint -nodes 4 -byzantine 2

The fuzzer also varies options and changes the membership. It does nothing known to be unsafe unless you ask:

  parley fuzz -wipes
  parley fuzz -options local-reads=on

Every run ends with a fault-free period in which the cluster must recover. Some rules exist for that:

  parley fuzz -off synod.back-off

The exit status is 3 if an invariant was violated or the cluster stalled, 5 if a run's verdict is unknown,
and 0 otherwise. A stall that the run's settings allow, for example without a quorum, is only counted.
`

// clusterOptions are the flags that parley run, fuzz, modelcheck and judge share.
type clusterOptions struct {
	engine, machine, disabledRules, engineOptions, format string
	nodes                                                 int
	part                                                  mitlab.Part
	siteURL                                               string
	open                                                  bool
	viewer                                                viewer

	engineFile wasmFile
}

// addFlags adds -machine and the flags of addEngineFlags.
func (o *clusterOptions) addFlags(f *pflag.FlagSet) {
	f.StringVar(&o.machine, "machine", "", "`NAME` from \"parley help machines\" (default: the algorithm's own)")
	o.addEngineFlags(f)
}

// addEngineFlags adds the flags that choose the algorithm, its rules and options, and -open.
func (o *clusterOptions) addEngineFlags(f *pflag.FlagSet) {
	defaults := scenario.Defaults()
	f.Var((*engineFlag)(&o.engine), "engine",
		"`NAME` of the algorithm, or your own .wasm file or source directory (default: that of the rules in -off, or "+defaults.Engine+")")
	f.StringVar(&o.disabledRules, "off", "", "comma-separated `RULES` to switch off")
	f.StringVar(&o.engineOptions, "options", "", "comma-separated option `VALUES`, such as pre-vote=on,heartbeat=20ms")
	f.BoolVar(&o.open, "open", false, "show the run in the browser")
	o.viewer.addFlags(f)
}

// addReportFlags adds the flags of the commands that report failing runs.
func (o *clusterOptions) addReportFlags(f *pflag.FlagSet) {
	f.StringVar(&o.format, "format", "text", "text or json")
	f.Lookup("open").Usage = "show the shortest failing run in the browser"
	o.siteURL = "http://localhost:8080"
	textFlag(f, &o.siteURL, "site", checkOrigin, "`URL` of the Parley site that links point to")
}

// setup returns the cluster that the flags describe.
func (o *clusterOptions) setup() (scenario.Setup, error) {
	s := scenario.Defaults()
	if o.format != "text" && o.format != "json" {
		return s, fmt.Errorf("-format must be text or json, not %q", o.format)
	}

	var err error
	if o.engineFile, err = chooseEngine(&s, cmp.Or(o.engine, o.engineOfRules()), o.part); err != nil {
		return s, err
	}
	s.Machine = cmp.Or(o.machine, usualMachine(&s))
	s.Nodes = o.nodes
	if err := o.applyRulesAndOptions(&s); err != nil {
		return s, err
	}
	return s, checkScript(&scenario.Script{Setup: s})
}

// engineOfRules returns the prefix of the first rule in -off that has one, or "".
func (o *clusterOptions) engineOfRules() string {
	for rule := range strings.SplitSeq(o.disabledRules, ",") {
		if engine, _, ok := strings.Cut(rule, "."); ok {
			return engine
		}
	}
	return ""
}

// applyRulesAndOptions adds -off and -options to a setup. An option replaces an earlier value.
func (o *clusterOptions) applyRulesAndOptions(s *scenario.Setup) error {
	if o.disabledRules != "" {
		for rule := range strings.SplitSeq(o.disabledRules, ",") {
			if !slices.Contains(s.RulesOff, rule) {
				s.RulesOff = append(s.RulesOff, rule)
			}
		}
	}

	config, err := catalog.Config(*s)
	if err != nil {
		return err
	}

	for text := range strings.FieldsFuncSeq(o.engineOptions, func(r rune) bool { return r == ',' }) {
		name, value, ok := strings.Cut(text, "=")
		if !ok {
			return fmt.Errorf("-options: %q must have the form pre-vote=on or heartbeat=20ms", text)
		}
		option := scenario.Option{Name: strings.TrimSpace(name)}
		p := config.Algorithm.Protocol
		if option.Value, err = scenario.ParseOptionOf(p, option.Name, value); err != nil {
			return fmt.Errorf("-options: %w", err)
		}
		s.Options = append(slices.DeleteFunc(s.Options, func(old scenario.Option) bool { return old.Name == option.Name }), option)
	}
	return nil
}

// urlOf returns the URL of a script's run. It opens at the first marker, if there is one.
func (o *clusterOptions) urlOf(script scenario.Script) (string, error) {
	link, err := linkOf(script)
	address := replay.Address{Code: strings.TrimPrefix(link, "#"), Marker: min(1, len(script.Markers))}
	return o.siteURL + "/" + address.String(), err
}

// openRun shows the run at a link until ctx ends, if there is a link and -open asks for it.
func (o *clusterOptions) openRun(ctx context.Context, c *invocation, link string) error {
	if o.open && link != "" && ctx.Err() == nil {
		return o.viewer.showRun(ctx, c, strings.TrimPrefix(link, o.siteURL+"/"), o.engineFile.content)
	}
	return nil
}

// printResult prints result as json, or else text. If failure is not empty, the error has statusViolated.
// Otherwise it has statusUnknown if isUnknown is set.
func (o *clusterOptions) printResult(stdout io.Writer, result any, text, failure string, isUnknown bool) (err error) {
	if o.format == "json" {
		err = json.NewEncoder(stdout).Encode(result)
	} else {
		_, err = fmt.Fprintln(terminalWriter{stdout}, text) // The responses and panics of an engine can contain any bytes.
	}
	if err == nil && failure != "" {
		return &exitError{status: statusViolated}
	}
	if err == nil && isUnknown {
		return &exitError{status: statusUnknown}
	}
	return err
}

// fuzzOptions are the flags of parley fuzz.
type fuzzOptions struct {
	clusterOptions
	seed           uint64
	timeLimit      time.Duration
	byzantineNodes fuzz.ByzantineNodes
	allowWipes     bool
}

func newFuzzFlags(o *fuzzOptions) *pflag.FlagSet {
	f := newFlags("fuzz")
	o.addFlags(f)
	o.addReportFlags(f)
	f.IntVar(&o.nodes, "nodes", scenario.Defaults().Nodes, "maximum number of nodes")
	o.timeLimit = 30 * time.Second
	durationFlag(f, &o.timeLimit, "for", 0, 10_000*time.Hour, "give up after this much `TIME`")
	f.IntVar(&o.byzantineNodes.Count, "byzantine", 0, "number of Byzantine nodes")
	f.Func("lie", "`NAME` of a Byzantine behavior to use (default: all); implies at least one Byzantine node", o.addLie)
	f.BoolVar(&o.allowWipes, "wipes", false, "also wipe or destroy any disk, which voids most algorithms' guarantees")
	f.Uint64Var(&o.seed, "seed", 1, "seed of the fuzzer")
	return f
}

// addLie adds a value of -lie, and makes sure that at least one node lies.
func (o *fuzzOptions) addLie(name string) error {
	lie, err := scenario.ParseLie(name)
	o.byzantineNodes.Lies = append(o.byzantineNodes.Lies, lie)
	o.byzantineNodes.Count = max(o.byzantineNodes.Count, 1)
	return err
}

// fuzzResult is what parley fuzz prints as json.
type fuzzResult struct {
	Runs, Events  int
	Recoveries    int    // the runs after which the cluster worked
	AllowedStalls int    `json:",omitempty"` // the runs after which it stalled, as their settings allow
	OtherRuns     int    // the rest of Runs: recovery was not tested or is unknown, or the run failed
	Stalled       string `json:",omitempty"` // the symptom of a stall that nothing explains
	UnknownRuns   int    `json:",omitempty"` // runs without a verdict
	Unknown       string `json:",omitempty"` // why, for one of them; without a finding, Script and Link are that run
	finding
}

func (o *fuzzOptions) run(ctx context.Context, c *invocation) error {
	if o.timeLimit == 0 {
		return wrongUsage(errors.New("-for must be positive"))
	}
	campaigns, err := o.newCampaigns(givenFlags(c.flags))
	if err != nil {
		return wrongUsage(err)
	}
	if err := o.runCampaigns(ctx, campaigns, newProgressBar(c.stderr)); err != nil {
		if !slices.ContainsFunc(campaigns, func(h *fuzz.Campaign) bool { return h.Best != nil }) {
			return err
		}
		fmt.Fprintln(terminalWriter{c.stderr}, "The search ended early:", err)
	}
	result, text, err := o.summarizeCampaigns(campaigns)
	if err != nil {
		return err
	}
	if err := o.printResult(c.stdout, result, text, result.Broke+result.Stalled, result.UnknownRuns > 0); err != nil || ctx.Err() == nil {
		return cmp.Or(o.openRun(ctx, c, result.Link), err)
	}
	return errInterrupted
}

// summarizeCampaigns returns the totals of all campaigns and the shortest run that they have found, for the formats
// json and text.
func (o *fuzzOptions) summarizeCampaigns(campaigns []*fuzz.Campaign) (result fuzzResult, text string, err error) {
	var best *fuzz.Finding
	var allowedReason string
	var unknownScript scenario.Script
	for _, h := range campaigns {
		result.Runs += h.RunCount
		result.Events += h.EventCount
		result.UnknownRuns += h.UnknownRuns
		if h.UnknownRuns > 0 {
			result.Unknown = phrase.English(h.UnknownReason)
			unknownScript = h.UnknownScript
		}
		result.Recoveries += h.WorkingRuns
		result.AllowedStalls += h.AllowedStalls
		allowedReason = cmp.Or(allowedReason, phrase.English(h.AllowedReason))
		if h.Best != nil && (best == nil || len(h.Best.Script.Actions) < len(best.Script.Actions)) {
			best = h.Best
		}
	}
	result.OtherRuns = result.Runs - result.Recoveries - result.AllowedStalls

	switch {
	case best == nil && result.UnknownRuns > 0:
		result.Script = unknownScript.StringFor(catalog.Known())
		result.Link, err = o.urlOf(unknownScript)
		text = fmt.Sprintf("No violation was found, but the verdict is unknown in %d of %d runs. In this one, %s:\n%s\n%s",
			result.UnknownRuns, result.Runs, result.Unknown, result.Link, `"parley link" prints its script.`)
	case best == nil:
		text = fmt.Sprintf("No violation in %d runs with %d events.", result.Runs, result.Events)
		if a, err := catalog.Algorithm(o.engine); err == nil && a.Protocol.AllowsDuplicates() {
			text += "\nChecked: " + describeChecks(a.Protocol) + "."
		}
	default:
		if best.IsStall() {
			result.Stalled = best.Failure
		}
		result.finding, text, err = o.describeFinding(best.Script, best.Failure, best.IsStall(), fmt.Sprintf("random faults, by run %d", result.Runs))
	}

	if best == nil && result.OtherRuns < result.Runs {
		text += fmt.Sprintf("\nRecovery after the faults:\n%8d  %s", result.Recoveries, recovery.Works)
		if result.AllowedStalls > 0 {
			text += fmt.Sprintf("\n%8d  %s (for example, %s)", result.AllowedStalls, recovery.Allowed, allowedReason)
		}
		if result.UnknownRuns > 0 {
			text += fmt.Sprintf("\n%8d  unknown or not tested", result.OtherRuns)
		} else if result.OtherRuns > 0 {
			text += fmt.Sprintf("\n%8d  not tested (these runs try orders of events, without a clock)", result.OtherRuns)
		}
	}
	return result, text, err
}

// newCampaigns returns an independent campaign for each processor, each with its own seed.
func (o *fuzzOptions) newCampaigns(given map[string]bool) ([]*fuzz.Campaign, error) {
	setup, err := o.setup()
	if err != nil {
		return nil, err
	}
	if !given["nodes"] {
		setup.Nodes = usualNodes(&setup)
	}
	campaigns := make([]*fuzz.Campaign, runtime.GOMAXPROCS(0))
	for i := range campaigns {
		if campaigns[i], err = fuzz.NewCampaign(setup, o.seed+uint64(i)); err != nil {
			return nil, err
		}
		if given["byzantine"] && o.byzantineNodes.Count == 0 {
			campaigns[i].ForbidByzantineNodes()
		} else if err := campaigns[i].SetByzantineNodes(o.byzantineNodes); err != nil {
			return nil, err
		}
		if o.allowWipes {
			campaigns[i].AllowWipes()
		}
	}
	return campaigns, nil
}

// runCampaigns runs the campaigns in parallel, until one of them is done or the time is up.
func (o *fuzzOptions) runCampaigns(ctx context.Context, campaigns []*fuzz.Campaign, showProgress progressFunc) error {
	defer showProgress(0, "")
	start := time.Now()
	var runs atomic.Int64
	ctx, cancel := context.WithTimeout(ctx, o.timeLimit)
	defer cancel()
	errs := make([]error, len(campaigns))
	var workers sync.WaitGroup
	for i, h := range campaigns {
		workers.Go(func() {
			for ctx.Err() == nil && errs[i] == nil && !h.Done {
				before := h.RunCount
				errs[i] = h.Next()
				showProgress(float64(time.Since(start))/float64(o.timeLimit), "%d runs", runs.Add(int64(h.RunCount-before)))
			}
			cancel()
		})
	}
	workers.Wait()
	return errors.Join(errs...)
}
