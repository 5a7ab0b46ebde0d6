package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/sim/trace/journal"
	"parley/docs"
)

// helpCommand prints the usage, or explains a topic or a command.
func helpCommand(_ context.Context, c *invocation) error {
	switch topic := strings.Join(c.flags.Args(), " "); topic {
	case "":
		fmt.Fprint(c.stdout, usage)
	case "script":
		fmt.Fprint(c.stdout, docs.Scripts)
	case "engines":
		fmt.Fprint(c.stdout, docs.Engines)
	case "events":
		printEventsHelp(c.stdout)
	case "machines":
		printMachinesHelp(c.stdout)
	default:
		sub, ok := findSubcommand(strings.TrimSuffix(topic, " engine"))
		if !ok {
			return wrongUsage(fmt.Errorf("there is no command %q", topic))
		}
		sub.printHelp(c.stdout)
	}
	return nil
}

// printHelp prints what a command is for, and its flags.
func (s subcommand) printHelp(w io.Writer) {
	fmt.Fprint(w, s.usage)
	hasFlags := false
	s.flags.VisitAll(func(*flag.Flag) { hasFlags = true })
	if hasFlags {
		fmt.Fprint(w, "\nflags:\n")
		s.flags.SetOutput(w)
		s.flags.PrintDefaults()
	}
}

const eventsUsage = `What parley run prints: a line for each event, with its time in seconds, the node (N1) or
client (C1) where it happened, what kind of event it is, and what happened in words.

With -format json a line is an object: kind, event (its number, from 0), time and node,
and then the fields of that kind (see below). Times are integers of nanoseconds, numbers are
numbers, nodes are strings, sets of nodes are lists of strings. Empty fields are left out. The first object (kind "begin") has version (of this form), engine,
epoch, script and, where terms are ballots, ballots (a ballot is round*ballots + the
proposer's number); the last one (kind "end") has time, events, violations and digest.
If the linearizability check ran out of budget, it also has unknown, with the reason.
Later versions may add kinds and fields, and keep these names. Programs should read JSON, since the
words of the text may change. The output holds the whole trace: package consensus/sim/trace/journal reads it.

Text ends with the line "digest" and 16 hexadecimal digits, which are the same for the same run on
every machine. Lines that begin with # show the script and the number of events.

events:
`

func printEventsHelp(w io.Writer) {
	fmt.Fprint(w, eventsUsage)
	for _, k := range journal.Kinds() {
		fmt.Fprintf(w, "  %-13s %s\n", k.Kind, k.Description)
		for _, f := range k.Fields {
			fmt.Fprintf(w, "      %-11s %s\n", f.Name, f.Description)
		}
	}
}

const machinesUsage = `A state machine is what the nodes agree on. Choose one with "parley run -machine NAME", or with
the line "machine NAME" in a script. Clients send it commands, as in "at 1s request c1: set x 1".
The line "pace 10/s" makes them send 10 commands a second of the machine's own.

machines:
`

func printMachinesHelp(w io.Writer) {
	fmt.Fprint(w, machinesUsage)
	for _, m := range catalog.Known().Machines {
		fmt.Fprintf(w, "\n  %s: %s\n  %s\n", m.Name, m.Title, m.Description)
		for i := range m.Commands {
			c := &m.Commands[i]
			fmt.Fprintf(w, "      %s\n          %s\n", c.Usage(), c.Description)
			if c.Refusals != "" {
				fmt.Fprintf(w, "          Refuses %s.\n", c.Refusals)
			}
		}
		if m.Service.Name != "" {
			fmt.Fprintf(w, "      With \"service open\" or \"service fenced\" in a script, there is a %s.\n      %s\n",
				m.Service.Name, m.Service.Description)
		}
	}
}
