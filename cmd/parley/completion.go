package main

import (
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/spec"
	"parley/server/picture/export"
	"parley/web/render/export/snippet"
)

// complete answers a shell's request for completions. args has Cobra's hidden command, the words before the cursor,
// and the word to complete. Shells drop a completion that does not begin with that word, so -eng has to give -engine.
func complete(root *cobra.Command, args []string) error {
	words, typed := args[1:len(args)-1], args[len(args)-1]
	if len(words) > 0 || strings.HasPrefix(typed, "-") {
		words = normalizeArgs(root, words)
	}
	dashes := "--"
	if len(typed) > 1 && typed[0] == '-' && typed[1] != '-' {
		dashes, typed = "-", "-"+typed
	}
	stdout, answer := root.OutOrStdout(), new(strings.Builder)
	root.SetOut(answer)
	root.SetArgs(slices.Concat(args[:1], words, []string{typed}))
	if err := root.Execute(); err != nil {
		return err
	}
	_, err := io.WriteString(stdout, strings.ReplaceAll("\n"+answer.String(), "\n--", "\n"+dashes)[1:])
	return err
}

// addCompletions lets shells complete the arguments of a command and the values of its flags.
func addCompletions(c *cobra.Command) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		// This fails only for a flag that is unknown or already registered.
		_ = c.RegisterFlagCompletionFunc(f.Name, func(_ *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
			found, directive := matches(flagValues(c, f), typed, f.Name == "script")
			if f.Name == "options" { // A value follows the "=".
				directive = cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
			}
			return found, directive
		})
	})
	c.ValidArgsFunction = func(_ *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		switch {
		case strings.Contains(c.Use, "SCENARIO"):
			return matches(scenarioNames(), typed, true)
		case c.Name() == "new" && len(args) == 0:
			return matches([]string{"engine"}, typed, false)
		}
		return nil, cobra.ShellCompDirectiveDefault
	}
}

// matches completes the last item of a comma-separated list. If no name matches, the shell completes file names.
// withFiles offers them next to the names, too.
func matches(names []string, typed string, withFiles bool) (found []string, _ cobra.ShellCompDirective) {
	earlier := typed[:strings.LastIndex(typed, ",")+1]
	for _, name := range names {
		if strings.HasPrefix(earlier+name, typed) {
			found = append(found, earlier+name)
		}
	}
	if withFiles && len(found) > 0 {
		files, _ := filepath.Glob(typed + "*") // The prefix of a name is a valid pattern.
		found = append(found, files...)
	}
	return found, cobra.ShellCompDirectiveDefault
}

// flagValues returns the names that a flag accepts, if it takes a name.
func flagValues(c *cobra.Command, f *pflag.Flag) (names []string) {
	switch f.Name {
	case "engine":
		if takes, _ := pflag.UnquoteUsage(f); takes == "NAME" { // See withEngineFlag for the other kind.
			for _, p := range catalog.Known().Protocols {
				names = append(names, p.Name)
			}
		}
	case "off":
		return switchableRules(c.Flag("engine").Value.String())
	case "options":
		return optionPrefixes(c.Flag("engine").Value.String())
	case "machine":
		for _, m := range catalog.Known().Machines {
			names = append(names, m.Name)
		}
	case "script":
		return scenarioNames()
	case "lie":
		return spec.LieNames[:]
	case "view":
		return export.Views
	case "snippet":
		return snippet.ElementForms
	case "theme":
		return export.Themes
	case "format":
		switch c.Name() {
		case "export":
			return exportFormats
		case "run":
			return runFormats
		}
		return []string{"text", "json"}
	}
	return names
}

// switchableRules returns the rules that can be switched off in an engine, or in any engine if the name is empty.
func switchableRules(engine string) (names []string) {
	for _, p := range catalog.Known().Protocols {
		for _, r := range p.Rules {
			if r.Switchable && (engine == "" || engine == p.Name) {
				names = append(names, r.ID)
			}
		}
	}
	return names
}

// optionPrefixes returns "NAME=" for each option of an engine, or of all engines if the name is empty.
func optionPrefixes(engine string) (names []string) {
	for _, p := range catalog.Known().Protocols {
		for _, o := range p.Options {
			if (engine == "" || engine == p.Name) && !slices.Contains(names, o.Name+"=") {
				names = append(names, o.Name+"=")
			}
		}
	}
	return names
}

func scenarioNames() (names []string) {
	for _, e := range library.All() {
		names = append(names, e.Name)
	}
	return names
}
