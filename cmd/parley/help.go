package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/consensus/catalog"
	"parley/consensus/sim/trace/journal"
	"parley/docs"
)

// addHelp adds the help command, and the topics that are not commands.
func addHelp(root *cobra.Command) {
	topic := func(name, summary string, printTo func(io.Writer)) {
		c := &cobra.Command{Use: name, Short: summary}
		c.SetHelpFunc(func(*cobra.Command, []string) { printTo(c.OutOrStdout()) })
		root.AddCommand(c)
	}
	topic("script", "The language of scripts", func(w io.Writer) { fmt.Fprint(w, docs.Scripts) })
	topic("events", "The output of parley run", printEventsHelp)
	topic("machines", "The state machines and their commands", printMachinesHelp)
	topic("timers", "The timers of each algorithm", printTimersHelp)
	topic("engines", "How to write your own implementation", func(w io.Writer) { fmt.Fprint(w, docs.Engines) })

	root.SetUsageTemplate(strings.ReplaceAll(root.UsageTemplate(), ".FlagUsages", ".FlagUsagesWrapped 100"))
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"})
	help.ValidArgsFunction = cobra.FixedCompletions(commandNames(root), cobra.ShellCompDirectiveNoFileComp)
	help.Args = func(_ *cobra.Command, args []string) error { // Cobra would exit with status 0.
		if _, _, err := root.Find(args); err != nil {
			return unknownCommand(root, args[0])
		}
		return nil
	}
}

// listSwitchesPlainly keeps pflag from listing each switch of a command and its subcommands as --name[=true|false].
// It recognizes switches by an extra method of their values, which parsing does not need and the wrapper hides.
func listSwitchesPlainly(c *cobra.Command) {
	c.InitDefaultHelpFlag()
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Value.Type() == "bool" {
			f.Value = struct{ pflag.Value }{f.Value}
		}
	})
	for _, sub := range c.Commands() {
		listSwitchesPlainly(sub)
	}
}

const eventsUsage = `parley run -format text prints one line per event: the time in seconds, the node (N1) or client (C1)
where it happened, the kind of event, and a description.

With -format json, each line is an object with kind, event (its index, from 0), time and node,
followed by the fields of that kind (see below). Times are integer nanoseconds, nodes are strings,
and sets of nodes are arrays of strings. Empty fields are omitted. The first object (kind "begin")
has version (of this format), engine, epoch, script and, if terms are ballots, ballots (a ballot is
round*ballots + the proposer's number). If a limit ends the run before its script, it also has
cutoff, which says where and why. The last one (kind "end") has time, events, violations and
digest. If the linearizability checker ran out of budget, it also has unknown, with the reason.
Unless the cluster still works at the end, "parley run" adds recovery (the outcome) and reason.
Later versions may add kinds and fields, but will keep these names. Programs should read the JSON,
because the text may be reworded. The output is the complete trace, and package
consensus/sim/trace/journal reads it.

Text output ends with "digest" and 16 hexadecimal digits, which are the same for the same run on
every computer. Lines that begin with # show the script and the number of events.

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

const machinesUsage = `The state machine is what the nodes replicate. Choose one with "parley run -machine NAME", or with
the line "machine NAME" in a script. Clients send it commands, as in "at 1s request c1: set x 1".
The line "pace 10/s" makes them send 10 commands per second from its built-in workload.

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

func printTimersHelp(w io.Writer) {
	fmt.Fprintln(w, `In a script, "at 1s timeout n2 3" fires timer 3 of N2. The default is timer 1.`)
	for _, p := range catalog.Known().Protocols {
		fmt.Fprintf(w, "\n%s:\n", p.Name)
		for i, timer := range p.Timers {
			fmt.Fprintf(w, "  %d  %s\n", i+1, timer.Name)
		}
	}
}
