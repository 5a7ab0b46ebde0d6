package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/docs"
)

const parleyUsage = `Parley is a playground for consensus: Raft, Paxos and more in the browser.

Without a command, it serves the site. Flags take one dash or two, and go before or after the arguments.

Exit status:
  0 success
  1 an external failure, such as a disk or port error
  2 the command, script or link is invalid
  3 the run violated an invariant, or the cluster stalled
  4 the run does not match the recording
  5 the verdict is unknown: no violation was found, but a check could not decide
`

func init() {
	cobra.EnableCommandSorting = false
	cobra.MousetrapHelpText = "" // A double click on Windows serves the site.
}

// newRootCommand returns all commands, with their flags at the defaults. It is good for one command line.
func newRootCommand() *cobra.Command {
	root := &cobra.Command{Use: "parley", Long: parleyUsage, SilenceErrors: true, SilenceUsage: true}
	root.SetFlagErrorFunc(explainFlagError)
	group := func(title string, commands ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, c := range commands {
			c.GroupID = title
			addCompletions(c)
			root.AddCommand(c)
		}
	}

	group("Serve and publish",
		commandWithFlags("serve [flags]", "Serve the site", serveUsage, newServeFlags),
		commandWithFlags("site [flags] DIR", "Write the site as static files", siteUsage, newSiteFlags),
		commandWithFlags("check [flags] PAGE|DIR…", "Find errors in articles and lessons", checkUsage, newCheckFlags))
	group("Run and replay",
		commandWithFlags("run [flags] [FILE|SCENARIO|LINK]", "Run a cluster without a browser", runUsage, newRunFlags),
		command("scenarios", "List the built-in scenarios", scenariosUsage, scenariosCommand),
		withEngineFlag(command("replay [flags] LINK|FILE", "Replay a recording and verify it", replayUsage, replayCommand)),
		withEngineFlag(command("link [flags] LINK|FILE|SCENARIO", "Convert a recording between link and text", linkUsage, linkCommand)),
		withEngineFlag(commandWithFlags("export [flags] LINK|FILE|SCENARIO\n  parley export --format html --dir DIR [flags] LINK|FILE|SCENARIO…",
			"Export a run as an image or a diagram", exportUsage, newExportFlags)))
	group("Study an algorithm",
		commandWithFlags("fuzz [flags]", "Look for violations under random faults", fuzzUsage, newFuzzFlags),
		commandWithFlags("modelcheck [flags]", "Check every state of a small cluster", modelcheckUsage, newModelcheckFlags),
		withEngineFlag(commandWithFlags("sweep [flags] LINK|FILE",
			"Run an experiment with many seeds and settings", sweepUsage+docs.Experiments, newSweepFlags)))
	group("Test your own Raft",
		commandWithFlags("new engine [flags] DIR", "Create a skeleton for your own Raft", newUsage, newNewFlags),
		commandWithFlags("judge [flags] FILE|DIR\n  parley judge --engine NAME [flags]", "Test your own implementation", judgeUsage, newJudgeFlags))
	root.AddCommand(
		command("licenses", "Print the licenses of Parley and its dependencies", "", licensesCommand),
		command("version", "Print the version", "", versionCommand))
	addHelp(root)
	return root
}

// invocation holds the parsed flags and the standard streams of a command that runs.
type invocation struct {
	flags          *pflag.FlagSet
	stdin          io.Reader
	stdout, stderr io.Writer
}

// command returns a command without flags. It accepts arguments only if its synopsis names some, in uppercase.
func command(synopsis, summary, usage string, run func(context.Context, *invocation) error) *cobra.Command {
	return &cobra.Command{
		Use: synopsis, Short: summary, Long: usage, DisableFlagsInUseLine: true,
		Args: func(c *cobra.Command, args []string) error {
			if len(args) > 0 && synopsis == strings.ToLower(synopsis) {
				return wrongUsage(fmt.Errorf("unexpected argument %q", args[0]))
			}
			return wrongUsage(checkNotNegative(c.Flags()))
		},
		RunE: func(c *cobra.Command, _ []string) error {
			return run(c.Context(), &invocation{c.Flags(), c.InOrStdin(), c.OutOrStdout(), c.ErrOrStderr()})
		},
	}
}

// options is a pointer to the struct that holds the flags of a command.
type options[T any] interface {
	*T
	run(context.Context, *invocation) error
}

// commandWithFlags returns a command that parses its flags into a new T, and calls its run method.
func commandWithFlags[T any, P options[T]](synopsis, summary, usage string, flags func(P) *pflag.FlagSet) *cobra.Command {
	o := P(new(T))
	c := command(synopsis, summary, usage, o.run)
	c.Flags().AddFlagSet(flags(o))
	return c
}

// runCommandLine runs one command line and returns the exit status. Any command fails if a write to stdout did, so
// commands need not check their writes.
func runCommandLine(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	output := &checkedWriter{out: stdout}
	stderr = terminalWriter{stderr}
	name, err := execute(ctx, args, stdin, output, stderr)
	status := reportError(stderr, name, err)

	writeErr := output.firstError()
	if writeErr == nil {
		return status
	}
	if !errors.Is(err, writeErr) {
		reportError(stderr, name, writeErr)
	}
	return statusFailed
}

// execute runs one command line. It returns the name of the command, such as "parley run", and its error.
func execute(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) (string, error) {
	root := newRootCommand()
	root.SetIn(stdin)
	root.SetOut(stdout)
	root.SetErr(stderr)
	if len(args) > 1 && strings.HasPrefix(args[0], cobra.ShellCompRequestCmd) {
		return root.Name(), complete(root, args)
	}
	root.InitDefaultCompletionCmd()
	listSwitchesPlainly(root)
	args = normalizeArgs(root, args)
	// Cobra would answer an unknown shell in "parley completion SHELL" with the help, and status 0.
	if c, rest, _ := root.Find(args); c.HasSubCommands() && len(rest) > 0 && !strings.HasPrefix(rest[0], "-") {
		return c.CommandPath(), unknownCommand(c, rest[0])
	}
	root.SetArgs(args)
	c, err := root.ExecuteContextC(ctx)
	return c.CommandPath(), err
}

// normalizeArgs returns a command line as Cobra expects it. It begins with a command, and long flags have two dashes:
// Cobra would read -off as -o -f -f. The values of flags, and everything after "--", stay as they are.
func normalizeArgs(root *cobra.Command, args []string) []string {
	args = slices.Clone(args)
	switch {
	case len(args) == 0:
		return []string{"serve"}
	case args[0] == "-h", args[0] == "-help", args[0] == "--help":
		args[0] = "help"
	case args[0] == "-version", args[0] == "--version":
		args[0] = "version"
	case strings.HasPrefix(args[0], "-"):
		args = slices.Insert(args, 0, "serve")
	}

	c, _, _ := root.Find(args[:1]) // An unknown command gives root.
	for i := 1; i < len(args) && args[i] != "--"; i++ {
		text := strings.TrimLeft(args[i], "-")
		if text == args[i] || text == "" {
			continue
		}

		name, _, hasValue := strings.Cut(text, "=")
		f, dashes := c.Flags().Lookup(name), "--"
		if len(name) == 1 {
			f, dashes = c.Flags().ShorthandLookup(name), "-"
		}
		args[i] = dashes + text

		if takesValue := f != nil && f.NoOptDefVal == ""; takesValue && !hasValue {
			i++
		}
	}
	return args
}

func unknownCommand(parent *cobra.Command, name string) error {
	return wrongUsage(fmt.Errorf("unknown command %q%s", name, didYouMean(name, commandNames(parent))))
}

// commandNames returns the names of the commands and the help topics.
func commandNames(parent *cobra.Command) (names []string) {
	for _, c := range parent.Commands() {
		if !c.Hidden {
			names = append(names, c.Name())
		}
	}
	return names
}

// explainFlagError marks an error from parsing flags as wrong usage, and says what to do about an unknown flag.
func explainFlagError(c *cobra.Command, err error) error {
	if unknown, ok := errors.AsType[*pflag.NotExistError](err); ok {
		var names []string
		c.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "-"+f.Name) })
		name := unknown.GetSpecifiedName()
		err = fmt.Errorf("unknown flag -%s%s", name, didYouMean("-"+name, names))
	}
	return wrongUsage(err)
}

// didYouMean returns the end of a message that suggests the names close to a typo, or "" if there are none.
func didYouMean(typo string, names []string) string {
	var all cobra.Command // Cobra suggests only commands, so the names pose as commands.
	for _, name := range names {
		all.AddCommand(&cobra.Command{Use: name, Run: func(*cobra.Command, []string) {}})
	}
	for _, all.SuggestionsMinimumDistance = range []int{1, 2} {
		if similar := all.SuggestionsFor(typo); len(similar) > 0 {
			return "; did you mean " + strings.Join(similar, " or ") + "?"
		}
	}
	return ""
}
